/** Shows how a file would be read, without the ledger. */
import { type Layout, readRows, type Source } from "./mapping.ts";
import type { Answers, Question } from "./questions.ts";
import { readTable, type Table } from "./table.ts";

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

export async function proposeImport(layout: Layout, source: Source & Answers): Promise<Proposal> {
  const { rows } = await readRows(layout, source);
  return {
    system: undefined,
    table: await readTable(source.file, source.headerRow),
    fields: [...layout.required, ...layout.optional].map((field) => ({
      field,
      isRequired: layout.required.includes(field),
      columns: rows.slice(0, 1).flatMap((it) => it.cells.get(field)?.column ?? []),
    })),
    sample: rows
      .slice(0, SAMPLE_ROWS)
      .map((row) => Object.fromEntries([...row.cells].map(([field, { text }]) => [field, text]))),
    questions: [],
  };
}
