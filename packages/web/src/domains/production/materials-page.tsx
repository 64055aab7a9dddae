import { BATCH_LOTS_MAX, type StockBatch } from "@touchmark/api";
import { quantityText } from "@touchmark/client/text";
import { equalBytes, idToText } from "@touchmark/core";
import { batches, type Lot, lots } from "@touchmark/state";
import type { TaskClient } from "@touchmark/tasks";
import {
  createBatch,
  createLot,
  decideLot,
  type HeldLot,
  importLot,
  lotList,
  mergeLots,
  proveBatch,
  quarantineLot,
  readBatches,
  releaseLot,
  totalsOf,
} from "@touchmark/tasks/internal/production";
import { Layers, Plus } from "lucide-preact";
import { declaredList } from "../../lists/declared-list.ts";
import { ANY, type List, type ListRow, membersOf } from "../../lists/list.ts";
import { listPage } from "../../lists/record-list.tsx";
import { RowLink } from "../../lists/row-link.tsx";
import { DesignTitle } from "../../records/links.tsx";
import { RecordTasks, TaskButton } from "../../tasks/task-controls.tsx";
import { actionsColumn, TwoLines } from "../../ui/tables/table.tsx";
import { PrintLabels } from "../units/print-labels.tsx";
import { BatchStatus, LotStatus } from "./lot-status.tsx";
import { WORKSHOP_TABS } from "./workshop.ts";

const ROW_TASKS = [decideLot, releaseLot];

async function batchNumbers(client: TaskClient, records: readonly Lot[]) {
  const ids = records.flatMap((it) => (it.batch ? [it.batch] : []));
  const found = await client.getMany(batches, ids);
  return records.map((it) => it.batch && found[ids.indexOf(it.batch)]?.number);
}

type Row = ListRow<"lot", Lot>;

/** The same lot stands for a batch on every page of a list, so that the batch appears only once. */
function leadingLot({ stock, entries }: StockBatch, statuses: readonly string[]) {
  const fitting = stock.find((it) => statuses.length === 0 || statuses.includes(it.status));
  return fitting?.id ?? (stock.length === 0 ? entries[0] : undefined);
}

/** Keeps the rows that `leadOf` chooses, and adds the other lots of their batches. */
function byBatch(leadOf: typeof leadingLot): NonNullable<List<"lot", Lot>["group"]> {
  return async (client, rows, statuses) => {
    const owner = await client.me();
    const found = await readBatches(
      client,
      owner,
      rows.map((it) => it.id),
    );
    const kept: Row[] = [];
    for (const row of rows) {
      const batch = found.get(idToText("lot", row.id));
      if (batch === undefined) kept.push(row);
      else if (leadOf(batch, statuses)?.join() === row.id.join()) {
        const hasOthers = batch.stock.some((it) => !equalBytes(it.id, row.id));
        const hasMissingGoods = batch.stock.some((it) => it.unaccounted !== undefined || it.isUnchecked);
        const whole =
          (hasOthers || hasMissingGoods) &&
          (await proveBatch(client, owner, row.record, { ...batch, entries: [] }));
        kept.push(whole ? { ...row, members: whole.stock } : row);
      }
    }
    return kept;
  };
}

/** A node lists a limited number of a batch's lots, whose sum is not the batch's stock. */
function isPartial(row: Row): boolean {
  return membersOf(row).length >= BATCH_LOTS_MAX;
}

function totalsOfRow(row: Row) {
  return totalsOf(membersOf(row).map((it) => it.record));
}

function Status({ row }: { readonly row: Row }) {
  const { left, reserved, held, inTransit, unaccounted } = totalsOfRow(row);
  const text = (quantity: number, state: string) =>
    quantity > 0 && `${quantityText(quantity, row.record.unit)} ${state}`;
  const shares = [
    text(reserved, "reserved"),
    held < left && text(held, "on hold"),
    inTransit < left && text(inTransit, "in transit"),
    text(unaccounted, "unaccounted for"),
  ];
  const badge = row.members ? <BatchStatus stock={row.members} /> : <LotStatus {...row} />;
  return <TwoLines first={badge} second={!isPartial(row) && shares.filter(Boolean).join(", ")} />;
}

function canMerge(selected: readonly Lot[]): boolean {
  const kinds = new Set(selected.map((it) => `${it.class} ${it.batch?.join()}`));
  return selected.length > 1 && kinds.size === 1 && selected.every((it) => it.status === "OPEN");
}

/** The actions are for the goods that wait for them. */
const ACTIONS = actionsColumn((row: Row) => {
  const isWaiting = (lot: HeldLot) => lot.status === "QUARANTINED" && lot.unaccounted === undefined;
  const { id, record } = membersOf(row).find((it) => isWaiting(it.record)) ?? row;
  return <RecordTasks small entity={lots} id={id} record={record} tasks={ROW_TASKS} primary={[decideLot]} />;
});

const STOCK: List<"lot", Lot> = {
  ...declaredList(lotList, {
    cells: {
      name: ({ id, record, name }) => (
        <RowLink id={idToText("lot", id)} note={record.version && <DesignTitle version={record.version} />}>
          {name || (record.batch ? "No batch number" : record.class)}
        </RowLink>
      ),
      quantity: (row) =>
        isPartial(row)
          ? `Over ${BATCH_LOTS_MAX - 1} lots`
          : quantityText(totalsOfRow(row).left, row.record.unit),
      status: (row) => <Status row={row} />,
    },
    appended: [{ ...ACTIONS, wideOnly: true }],
  }),
  title: "Stock",
  roles: { batchOwner: "Owned by you" },
  group: byBatch(leadingLot),
  tabs: () => WORKSHOP_TABS,
  actions: ({ roles }) => (
    <>
      <PrintLabels />
      <TaskButton task={importLot} />
      {roles.includes("maker") && <TaskButton task={createBatch} />}
      {roles.includes("supplier") && <TaskButton task={createLot} icon={Plus} variant="primary" />}
    </>
  ),
  description: "Your stock, with one row for each part and batch.",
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
  // Only a batch's first lot has the role "maker".
  group: byBatch((it) => it.entries[0]),
  statuses: { [ANY]: "Any status" },
  empty: { icon: Layers, title: "No batches yet" },
});
