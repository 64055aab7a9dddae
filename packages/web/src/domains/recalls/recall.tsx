import { type RecalledUnit, SEARCH_PAGE_MAX } from "@touchmark/api";
import { ignoreDenial } from "@touchmark/client";
import { type Id, idToText, must, Quantity } from "@touchmark/core";
import { lots as lotRecords } from "@touchmark/state";
import type { TaskClient } from "@touchmark/tasks";
import { quantityAtHand, reportedBatchesOf } from "@touchmark/tasks/internal/production";
import * as recallTasks from "@touchmark/tasks/internal/recalls";
import { useState } from "preact/hooks";
import { useMe } from "../../account/account.ts";
import { Read, useRead } from "../../account/reads.tsx";
import type { Describe } from "../../declarations/record-view.ts";
import { outputView, recordView } from "../../reads/read-view.tsx";
import { webColumns } from "../../reads/values.tsx";
import { ParticipantLink } from "../../records/links.tsx";
import { INCOMPLETE, isMe } from "../../records/own-records.tsx";
import { TaskButton } from "../../tasks/task-controls.tsx";
import { Badge } from "../../ui/badge.tsx";
import { Card } from "../../ui/card.tsx";
import { lines } from "../../ui/details.tsx";
import { Loaded } from "../../ui/states.tsx";
import { PagedTable } from "../../ui/tables/paged.tsx";
import type { Column } from "../../ui/tables/table.tsx";
import { humanize } from "../../ui/text.ts";
import { PassportLink } from "../units/labels.tsx";
import { RemedyStep } from "../units/remedy-step.tsx";
import { OutsideCustomers } from "./outside-customers.tsx";
import { OverallProgress } from "./recall-progress.tsx";

export const describe: Describe<"rcll"> = async (client, id, me) => {
  const recall = await recallTasks.readRecall(client, id);
  const { record } = recall;
  const page = { ...recall, progress: undefined, lots: undefined, customers: undefined, goods: undefined };
  return {
    ...recordView(recallTasks.showRecall, page),
    ...(record.cause !== "recall" && { description: "Notice" }),
    hiddenTasks: [recallTasks.quarantineAffected],
    bottom: me && record.status === "OPEN" && (
      <>
        <Customers page={page} />
        <Reach page={page} />
      </>
    ),
  };
};

interface PageProps {
  readonly page: Awaited<ReturnType<typeof recallTasks.showRecall>>;
}

function Customers({ page }: PageProps) {
  const [unlocks, setUnlocks] = useState(0);
  const { id } = page;
  const { isSpreading } = page.record;
  return (
    <>
      <Read
        read={(client) => recallTasks.readRecovery(client, id).catch(ignoreDenial)}
        inputs={[idToText("rcll", id), isSpreading, unlocks]}
      >
        {(customers) => outputView(recallTasks.showRecall, { ...page, customers }, "customers")}
      </Read>
      <OutsideCustomers
        recall={id}
        isSpreading={isSpreading}
        unlocks={unlocks}
        onUnlock={() => setUnlocks(unlocks + 1)}
      />
    </>
  );
}

const COLUMNS: readonly Column<RecalledUnit>[] = [
  { header: "Unit", cell: (it) => <PassportLink unit={it.id} serial={it.serial} /> },
  {
    header: "Installed in",
    cell: ({ assemblies }) => lines(assemblies.map((it) => <PassportLink unit={it.id} serial={it.serial} />)),
  },
  {
    header: "Owner",
    cell: ({ owner }) => (owner ? <ParticipantLink id={owner} /> : <span class="muted">Private</span>),
  },
  {
    header: "Held by",
    wideOnly: true,
    cell: ({ custodian }) => custodian && <ParticipantLink id={custodian} />,
  },
  { header: "Sold to", cell: ({ customer }) => customer && <ParticipantLink id={customer} /> },
];

/** One row for each batch and customer. */
async function readBatches(client: TaskClient, recall: Id<"rcll">) {
  const { items, next } = await recallTasks.showRecalledLots(client, { recall, limit: SEARCH_PAGE_MAX });
  const keys = await reportedBatchesOf(
    client,
    items.map((it) => it.id),
  );

  const inStock = items.filter((it) => it.left);
  const records = await client
    .getMany(
      lotRecords,
      inStock.map((it) => it.id),
    )
    .catch(ignoreDenial);

  const groups = Map.groupBy(items, (it, at) => `${keys[at]} ${it.customer}`);
  const rows = Array.from(groups.values(), (all) => {
    const first = must(all.find((it) => it.supplier) ?? all[0], "a lot");
    const left = Quantity.of(all.reduce((sum, it) => sum + (it.left ?? 0), 0));
    const unaccounted = Quantity.of(all.reduce((sum, it) => sum + (it.unaccounted ?? 0), 0));
    const stock = all.flatMap((lot) => {
      const record = records?.[inStock.indexOf(lot)];
      const atHand = record ? quantityAtHand({ left: record.left, unaccounted: lot.unaccounted }) : 0;
      return record && atHand > 0 ? [{ ...record, left: Quantity.of(atHand) }] : [];
    });
    return { ...first, stock, unaccounted, left: first.left === undefined ? undefined : left };
  });
  return { items: rows, next };
}

type Batches = Awaited<ReturnType<typeof readBatches>>;

/** A sum of only some of the lots would mislead. */
const SUMMED_COLUMNS = ["Left", "Unaccounted for"];

function AffectedBatches({
  items,
  next,
  recall,
  onDone,
}: Batches & { readonly recall: string; readonly onDone: () => void }) {
  const me = useMe();
  const isUsable = items.some(({ stock }) => stock.some((it) => it.status === "OPEN" && isMe(me, it.owner)));
  const quarantineCell = ({ stock }: Batches["items"][number]) => {
    const own = next === undefined ? stock.filter((it) => isMe(me, it.owner)) : [];
    const badges = recallTasks
      .describeQuarantine(own)
      .map(({ isHeld, text }) => <Badge tone={isHeld ? "warning" : "danger"}>{text}</Badge>);
    return badges.length > 0 && lines(badges);
  };
  const columns = webColumns(
    recallTasks.RECALLED_LOT_COLUMNS,
    items,
    (it) => `/trace/${idToText("lot", it.id)}`,
  ).filter((it) => next === undefined || !SUMMED_COLUMNS.includes(it.header));
  return (
    <Card
      title="Affected lots"
      description="A recall warns, and a quarantine blocks your stock. Open an item to see where it went."
      actions={
        (isUsable || next !== undefined) && (
          <TaskButton
            variant="danger"
            task={recallTasks.quarantineAffected}
            fixed={{ recall }}
            onDone={onDone}
          />
        )
      }
    >
      <PagedTable
        label="Affected lots"
        columns={[...columns, { header: "Your stock", cell: quarantineCell }]}
        rows={items}
        keyOf={(it) => idToText("lot", it.id)}
      />
    </Card>
  );
}

function readReach(client: TaskClient, id: Id<"rcll">) {
  const query = { recall: id, limit: SEARCH_PAGE_MAX };
  return Promise.all([
    recallTasks.readRecallProgress(client, id),
    readBatches(client, id),
    recallTasks.showRecalledUnits(client, query),
    recallTasks.readWhereabouts(client, id).catch(ignoreDenial),
  ]);
}

/** These queries are costly for a large recall, so they run again with each block only while it spreads. */
function Reach({ page }: PageProps) {
  const { id } = page;
  const { isSpreading, cause } = page.record;
  const me = useMe();
  const recall = idToText("rcll", id);
  const load = useRead((client) => readReach(client, id), [recall], isSpreading);

  const remedyCell = ({ id: unit, remedy, isInPart, owner }: RecalledUnit) => {
    if (remedy !== undefined) return <Badge tone="success">{humanize(remedy)}</Badge>;
    if (isInPart) return <span class="muted">See its part</span>;
    if (cause !== "recall" || !isMe(me, owner)) return <Badge>None yet</Badge>;
    return <RemedyStep recall={id} unit={unit} onDone={load.reload} />;
  };

  return (
    <Loaded load={load}>
      {([progress, lots, units, goods]) => (
        <>
          {outputView(recallTasks.showRecall, { ...page, goods }, "goods")}
          {outputView(recallTasks.showRecall, { ...page, goods }, "goodsNote")}
          {progress.overall !== undefined && (
            <Card
              title="Overall progress"
              description="Among all holders, rounded down to 10% to keep their quantities private."
            >
              <OverallProgress {...progress} />
            </Card>
          )}
          {lots.items.length > 0 && <AffectedBatches {...lots} recall={recall} onDone={load.reload} />}
          {units.items.length > 0 && (
            <Card title="Affected units">
              {!isSpreading && <p>{recallTasks.describeCompletion(progress)}</p>}
              <PagedTable
                label="Affected units"
                columns={[...COLUMNS, { header: "Remedy", cell: remedyCell }]}
                rows={units.items}
                keyOf={(it) => idToText("unit", it.id)}
              />
            </Card>
          )}
          <p class="muted small">
            This page lists the affected lots and units that you may see, as the server reports them. Every
            other member that holds some has the recall in its own inbox.{" "}
            {(lots.next ?? units.next) && INCOMPLETE}
          </p>
        </>
      )}
    </Loaded>
  );
}
