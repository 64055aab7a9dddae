import { type IdKind, idToText } from "@touchmark/core";
import { kindOf } from "@touchmark/tasks";
import type { EntityList } from "@touchmark/tasks/reads";
import { webColumns } from "../reads/values.tsx";
import { recordPath } from "../records/record-link.tsx";

/** The fields of a page's list that the entity's list declares. */
export function declaredList<Kind extends IdKind, V>({ columns, ...list }: EntityList<Kind, V>) {
  return {
    ...list,
    badge: { statuses: columns["status"]?.definition.badges ?? {} },
    columns: webColumns(columns, undefined, (it) => recordPath(idToText(kindOf(list.entity), it.id))),
  };
}
