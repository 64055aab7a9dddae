import type { ComponentChildren } from "preact";

export const NO_VALUE = "–";

export interface Column<Row> {
  readonly header: string;
  /** Replaces `header` in CSV. */
  readonly csvHeader?: string;
  /** Shown instead of `header`. The CSV file leaves such a column out. */
  readonly control?: ComponentChildren;
  readonly cell: (row: Row) => ComponentChildren;
  /** Aligns the column to the right. */
  readonly number?: boolean;
  /** Hides the column on a phone. */
  readonly wideOnly?: boolean;
}
