/** The columns that many lists have. A phone hides details, parties and times. */
import { type Id, type IdKind, idToText, type Nanos } from "@touchmark/core";
import type { Entity } from "@touchmark/state";
import { kindOf } from "@touchmark/tasks";
import type { ComponentChildren } from "preact";
import { ParticipantName } from "../records/links.tsx";
import { moneyColumn } from "../records/money.tsx";
import { recordPath } from "../records/record-link.tsx";
import { actionsColumn, type Column } from "../ui/tables/table.tsx";
import { Time } from "../ui/time.tsx";
import type { ListRow } from "./list.ts";

export function columnsOf<Kind extends IdKind, V>(entity: Entity<Id<Kind>, V>) {
  type Row = ListRow<Kind, V>;
  type Cell<T = ComponentChildren> = (record: V, row: Row) => T | undefined;
  const detail = (header: string, cell: Cell): Column<Row> => ({
    header,
    wideOnly: true,
    cell: (row) => cell(row.record, row),
  });
  return {
    detail,
    /** Leads to the record's page. */
    link: (header: string, name: Cell, note?: Cell): Column<Row> => ({
      header,
      cell: (row) => (
        <>
          <a href={recordPath(idToText(kindOf(entity), row.id))}>
            <bdi>{name(row.record, row)}</bdi>
          </a>
          {note && <div class="muted small">{note(row.record, row)}</div>}
        </>
      ),
    }),
    status: (badge: Cell): Column<Row> => ({ ...detail("Status", badge), wideOnly: false }),
    money: moneyColumn<Row>,
    actions: actionsColumn<Row>,
    party: (header: string, of: Cell<Id<"acct">>) =>
      detail(header, (record, row) => {
        const id = of(record, row);
        return id && <ParticipantName id={id} />;
      }),
    time: (header: string, of: Cell<Nanos>, { relative = false } = {}) =>
      detail(header, (record, row) => {
        const value = of(record, row);
        return value !== undefined && <Time value={value} relative={relative} />;
      }),
  };
}
