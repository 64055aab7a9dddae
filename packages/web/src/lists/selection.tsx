/** The check boxes of a list, and the actions on the selected rows. */

import { type IdKind, idToText } from "@touchmark/core";
import { kindOf, performForEach, recordFieldOf, type TaskClient, viewerOf } from "@touchmark/tasks/internal";
import { useEffect, useRef, useState } from "preact/hooks";
import { useMe } from "../account/account.ts";
import { useRead } from "../account/reads.tsx";
import { valueOfLoad } from "../network/use-load.ts";
import { useIsPermitted } from "../tasks/permission.ts";
import { TaskButton } from "../tasks/task-controls.tsx";
import { Button } from "../ui/button.tsx";
import type { AllRows } from "../ui/tables/download-csv.tsx";
import { type Column, Table } from "../ui/tables/table.tsx";
import { type List, type ListRow, membersOf } from "./list.ts";

interface RowsProps<Kind extends IdKind, V> {
  readonly list: List<Kind, V>;
  readonly rows: readonly ListRow<Kind, V>[];
}

function BulkActions<Kind extends IdKind, V>({
  list,
  rows,
  clear,
}: RowsProps<Kind, V> & { readonly clear: () => void }) {
  const members = rows.flatMap(membersOf);
  const ids = members.map((it) => idToText(kindOf(list.entity), it.id));
  const isPermitted = useIsPermitted();
  const tasks = list.bulkTasks?.filter((it) => isPermitted(it)) ?? [];
  // The list reads its rows again after each block. An open form stays while its task is checked again.
  const latest = useRef(rows);
  latest.current = rows;
  const read = async (client: TaskClient) => {
    const viewer = await viewerOf(client);
    const selected = latest.current;
    const offers = tasks.map(async (task) => {
      const field = recordFieldOf(task);
      // A task on a group's record covers the whole group.
      const fittingIn = async (row: ListRow<Kind, V>) => {
        for (const it of membersOf(row)) {
          if (await field?.control.fits(it.record, viewer, it.id)) return [it.id];
        }
        return [];
      };
      const fitting = (await Promise.all(selected.map(fittingIn))).flat();
      const first = fitting[0] && idToText(kindOf(list.entity), fitting[0]);
      return field && first ? [{ task, fitting, fixed: { [field.name]: first } }] : [];
    });
    return (await Promise.all(offers)).flat();
  };
  const load = useRead(read, [ids.join()]);
  useEffect(load.reload, [rows.at(0)]);
  return (
    <section class="row bulk-actions" aria-label="Selected rows">
      <strong role="status">{rows.length} selected</strong>
      {valueOfLoad(load)?.map(({ task, fitting, fixed }) => (
        <TaskButton
          key={task.name}
          task={task}
          fixed={fixed}
          perform={(client, entries) => performForEach(client, task, fitting, entries)}
          onDone={clear}
        >
          {task.title} ({fitting.length})
        </TaskButton>
      ))}
      {list.selectionActions?.(
        ids,
        members.map((it) => it.record),
      ) ??
        (valueOfLoad(load)?.length === 0 && <span class="muted small">No action applies</span>)}
      <Button variant="quiet" onClick={clear}>
        Clear
      </Button>
    </section>
  );
}

/** Only rows on the page count as selected, so an action never affects a record that the user cannot see. */
export function SelectableTable<Kind extends IdKind, V>({
  list,
  rows,
  allRows,
}: RowsProps<Kind, V> & { readonly allRows: AllRows<ListRow<Kind, V>> }) {
  const [keys, setKeys] = useState<readonly string[]>([]);
  const keyOf = (row: ListRow<Kind, V>) => idToText(kindOf(list.entity), row.id);
  const selected = rows.filter((it) => keys.includes(keyOf(it)));
  const checkbox = (label: string, own: readonly string[]) => {
    const isChecked = own.every((it) => keys.includes(it));
    const toggle = () => setKeys([...keys.filter((it) => !own.includes(it)), ...(isChecked ? [] : own)]);
    return (
      <label class="select-row">
        <input type="checkbox" checked={isChecked} onChange={toggle} />
        <span class="visually-hidden">{label}</span>
      </label>
    );
  };
  const boxes: Column<ListRow<Kind, V>> = {
    header: "",
    control: checkbox("Select all on this page", rows.map(keyOf)),
    cell: (row) => checkbox(`Select row ${rows.indexOf(row) + 1}`, [keyOf(row)]),
  };
  const canSelect = useMe() !== undefined && list.bulkTasks !== undefined;
  const columns = canSelect ? [boxes, ...list.columns] : list.columns;
  return (
    <>
      <Table label={list.title} columns={columns} rows={rows} allRows={allRows} keyOf={keyOf} />
      {selected.length > 0 && <BulkActions list={list} rows={selected} clear={() => setKeys([])} />}
    </>
  );
}
