import { quantityText } from "@touchmark/client/text";
import { idToText } from "@touchmark/core";
import { batches, type Lot, lots } from "@touchmark/state";
import type { Found, TaskClient } from "@touchmark/tasks";
import {
  createBatch,
  createLot,
  decideLot,
  importLot,
  lotList,
  mergeLots,
  quarantineLot,
  releaseLot,
} from "@touchmark/tasks/internal/production";
import { Layers, Plus } from "lucide-preact";
import { declaredList } from "../lists/declared-list.ts";
import { ANY, type List } from "../lists/list.ts";
import { listPage } from "../lists/record-list.tsx";
import { RowLink } from "../lists/row-link.tsx";
import { DesignTitle } from "../records/links.tsx";
import { RecordTasks, TaskButton } from "../tasks/task-controls.tsx";
import { actionsColumn, TwoLines } from "../ui/tables/table.tsx";
import { PrintLabels } from "../units/print-labels.tsx";
import { LotStatus } from "./lot-status.tsx";
import { WORKSHOP_TABS } from "./workshop.ts";

const ROW_TASKS = [decideLot, releaseLot];

async function batchNumbers(client: TaskClient, records: readonly Lot[]) {
  const ids = records.flatMap((it) => (it.batch ? [it.batch] : []));
  const found = await client.getMany(batches, ids);
  return records.map((it) => it.batch && found[ids.indexOf(it.batch)]?.number);
}

function Reservation({ reserved, unit }: Lot) {
  return <>{reserved > 0 && `${quantityText(reserved, unit)} reserved`}</>;
}

function canMerge(selected: readonly Lot[]): boolean {
  const kinds = new Set(selected.map((it) => `${it.class} ${it.batch?.join()}`));
  return selected.length > 1 && kinds.size === 1 && selected.every((it) => it.status === "OPEN");
}

const ACTIONS = actionsColumn(({ id, record }: Found<"lot", Lot>) => (
  <RecordTasks small entity={lots} id={id} record={record} tasks={ROW_TASKS} primary={[decideLot]} />
));

const STOCK: List<"lot", Lot> = {
  ...declaredList(lotList, {
    cells: {
      name: ({ id, record, name }) => (
        <RowLink id={idToText("lot", id)} note={record.version && <DesignTitle version={record.version} />}>
          {name || (record.batch ? "No batch number" : record.class)}
        </RowLink>
      ),
      quantity: ({ record }) => quantityText(record.left, record.unit),
      status: (row) => <TwoLines first={<LotStatus {...row} />} second={<Reservation {...row.record} />} />,
    },
    appended: [{ ...ACTIONS, wideOnly: true }],
  }),
  tabs: () => WORKSHOP_TABS,
  actions: ({ roles }) => (
    <>
      <PrintLabels />
      <TaskButton task={importLot} />
      {roles.includes("maker") && <TaskButton task={createBatch} />}
      {roles.includes("supplier") && <TaskButton task={createLot} icon={Plus} variant="primary" />}
    </>
  ),
  searchHint: "Batch, part or material",
  labelRoles: ["seller", "certifier"],
  isProven: true,
  proveNames: batchNumbers,
  bulkTasks: [quarantineLot, releaseLot],
  selectionActions: (ids, records) => (
    <>
      <PrintLabels selected={ids} />
      {canMerge(records) && <TaskButton task={mergeLots} fixed={{ lots: ids }} />}
    </>
  ),
  empty: {
    icon: Layers,
    title: "No stock yet",
    text: (
      <>
        The lots that you make or receive appear here.{" "}
        <a href="/import?kind=stock">Import your stock from a file</a>.
      </>
    ),
  },
};

export const MaterialsPage = listPage(STOCK);

export const BatchesPage = listPage({
  ...STOCK,
  title: "Batches",
  description: "The batches that you have made.",
  roles: { maker: "Made by you" },
  statuses: { [ANY]: "Any status", ...STOCK.statuses },
  empty: { icon: Layers, title: "No batches yet" },
});
