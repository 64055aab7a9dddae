/** Shows how a file would be read, without the ledger. */
import type { Table } from "./header.ts";
import { fieldsOf, type Layout, type Source } from "./mapping.ts";
import type { Question } from "./questions.ts";
import { readRows } from "./read-rows.ts";

const SAMPLE_ROWS = 5;

export interface Proposal {
  /** The system that exported the file, such as "KiCad". */
  readonly system: string | undefined;
  /** The names in its header are unique and not empty. */
  readonly table: Table;
  /** Each field uses the first of its columns that has a value. */
  readonly fields: readonly {
    readonly field: string;
    readonly isRequired: boolean;
    readonly columns: readonly string[];
  }[];
  /** The first rows, by field. */
  readonly sample: readonly Readonly<Record<string, string>>[];
  /** Pass each answer to `withAnswer`, and propose again. The result is also the input of the import. */
  readonly questions: readonly Question[];
}

export async function proposeImport(layout: Layout, source: Source): Promise<Proposal> {
  const { rows, table, detection, questions } = await readRows(layout, source);
  return {
    system: detection.system,
    table,
    fields: fieldsOf(layout).map((field) => ({
      field,
      isRequired: layout.required.includes(field),
      columns: detection.columnsFor(field),
    })),
    sample: rows
      .slice(0, SAMPLE_ROWS)
      .map((row) => Object.fromEntries([...row.cells].map(([field, { text }]) => [field, text]))),
    questions,
  };
}
