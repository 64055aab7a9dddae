import { type IdKind, idToText } from "@touchmark/core";
import { kindOf } from "@touchmark/tasks/internal";
import { columnsIn, type EntityList } from "@touchmark/tasks/internal/reads";
import type { ComponentChildren } from "preact";
import { webColumns } from "../reads/values.tsx";
import { recordPath } from "../records/record-link.tsx";
import type { Column } from "../ui/tables/table.tsx";
import type { ListRow } from "./list.ts";

interface PageColumns<Row> {
  /** Replaces the cells of declared columns, by name. */
  readonly cells?: Readonly<Record<string, (row: Row, declared: ComponentChildren) => ComponentChildren>>;
  /** Go before the last declared column, which is usually an amount. */
  readonly inserted?: readonly Column<Row>[];
  readonly appended?: readonly Column<Row>[];
}

/** The fields of a page's list that the entity's list declares. */
export function declaredList<Kind extends IdKind, V>(
  { columns, ...list }: EntityList<Kind, V>,
  { cells = {}, inserted = [], appended = [] }: PageColumns<ListRow<NoInfer<Kind>, NoInfer<V>>> = {},
) {
  const replacements = columnsIn(columns, "web").map((it) => cells[it.name]);
  const declared = webColumns(columns, undefined, (it) => recordPath(idToText(kindOf(list.entity), it.id)));
  const shown = declared.map((column, at): Column<ListRow<Kind, V>> => {
    const replace = replacements[at];
    return replace ? { ...column, cell: (row) => replace(row, column.cell(row)) } : column;
  });
  return {
    ...list,
    badges: columns["status"]?.definition.badges ?? {},
    columns: [...shown.toSpliced(-1, 0, ...inserted), ...appended],
  };
}
