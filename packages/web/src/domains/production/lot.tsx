import { type FeedEvent, listBatchHistory } from "@touchmark/api";
import { equalBytes, type Id, idToText, toId } from "@touchmark/core";
import { isEvent } from "@touchmark/state";
import { UNCHECKED_WARNING } from "@touchmark/tasks/internal/production";
import * as tasks from "@touchmark/tasks/production";
import { createRecall, recallAffected } from "@touchmark/tasks/recalls";
import { useState } from "preact/hooks";
import { useLocation } from "preact-iso";
import { useRead } from "../../account/reads.tsx";
import type { Describe } from "../../declarations/record-view.ts";
import { valueOfLoad } from "../../network/use-load.ts";
import { factsOf, outputView } from "../../reads/read-view.tsx";
import { DesignTitle } from "../../records/links.tsx";
import { isMe } from "../../records/own-records.tsx";
import { LockedPartnerNames } from "../../records/partner-names.tsx";
import { PassportButton } from "../../records/passport-link.tsx";
import { TaskButton } from "../../tasks/task-controls.tsx";
import { Notice } from "../../ui/notice.tsx";
import { Time } from "../../ui/time.tsx";
import { History, type MergedHistory } from "../../views/history.tsx";
import { Certificates, Certify } from "../certification/certificate.tsx";
import { QualityBadge } from "../units/labels.tsx";
import { BatchStatus, LotStatus } from "./lot-status.tsx";
import { UnaccountedGoods } from "./unaccounted-goods.tsx";

const BATCH_TASKS = [
  [tasks.quarantineLot, "OPEN"],
  [tasks.releaseLot, "QUARANTINED"],
] as const;

/** Reads the lot again once the user has unlocked the name of its outside supplier. */
function BoughtFrom({ page }: { readonly page: Awaited<ReturnType<typeof tasks.showLot>> }) {
  const [isUnlocked, setUnlocked] = useState(false);
  const load = useRead(
    async (client) => (isUnlocked ? await tasks.showLot(client, { lot: page.id }) : undefined),
    [isUnlocked],
  );
  const shown = valueOfLoad(load) ?? page;
  return (
    <>
      {outputView(tasks.showLot, shown, "boughtFrom")}
      {shown.receipts?.isLocked && <LockedPartnerNames onUnlock={() => setUnlocked(true)} />}
    </>
  );
}

function RecallButton({ lot }: { readonly lot: string }) {
  const { route } = useLocation();
  return <TaskButton task={recallAffected} fixed={{ goods: lot }} onDone={() => route(`/trace/${lot}`)} />;
}

function batchHistory(owner: Id<"acct">, lot: Id<"lot">): MergedHistory {
  return {
    async read({ api }, query) {
      const page = await api.call(listBatchHistory, { owner, lot, ...query });
      const note = page.hasAllLots
        ? "It covers all lots of the batch."
        : "It covers only this lot, because the batch has too many.";
      const isFind = (event: FeedEvent["event"]) =>
        isEvent(event, "lot.split") && page.foundLots?.includes(idToText("lot", event.part));
      return { ...page, note, titleOf: (event) => (isFind(event) ? "Missing goods found" : undefined) };
    },
    recordOf: ({ lot: named }: Readonly<Record<string, unknown>>) =>
      named instanceof Uint8Array ? idToText("lot", toId("lot", named)) : undefined,
  };
}

export const describe: Describe<"lot"> = async (client, id, me) => {
  const page = await tasks.showLot(client, { lot: id });
  const { stock, lot, batch } = page;
  const firstLot = stock?.batch ?? id;
  const isMine = isMe(me, stock?.owner);
  const others = page.whole?.stock ?? [];

  // The page's own buttons act on the whole batch, but appear only if they apply to this lot.
  const batchTasks = BATCH_TASKS.flatMap(([task, status]) => {
    const fitting = others.filter(
      ({ record }) => record.status === status && record.unaccounted === undefined,
    );
    const other = fitting.some((it) => equalBytes(it.id, id)) ? undefined : fitting[0];
    return other && isMine ? [<TaskButton task={task} fixed={{ lot: idToText("lot", other.id) }} />] : [];
  });

  const statusBadge = () => {
    if (page.whole) return <BatchStatus stock={others} />;
    if (stock) return <LotStatus id={id} record={stock} />;
    return batch?.verdict === "FAIL" && <QualityBadge status="FAIL" />;
  };
  const hasStockLeft = stock !== undefined && ((page.inStock ?? stock).left > 0 || others.length > 0);

  return {
    ...(batch?.number && hasStockLeft && { name: `Batch ${batch.number}` }),
    status: statusBadge(),
    description: batch && <DesignTitle version={batch.version} />,
    hasTrace: me !== undefined,
    actions: (
      <>
        {batchTasks}
        {isMine && <RecallButton lot={idToText("lot", id)} />}
        <Certify kind="lot" subject={idToText("lot", id)} />
        {batch && <PassportButton of={idToText("lot", firstLot)} />}
      </>
    ),
    top: page.isUnchecked && <Notice tone="warning">{UNCHECKED_WARNING}</Notice>,
    primaryTasks: [tasks.decideLot],
    frequentTasks: [tasks.releaseLot, tasks.quarantineLot],
    hiddenTasks: isMine ? [createRecall] : [],
    hasOwnNumber: Boolean(batch?.number),
    hasFactsFirst: true,
    // The history must cover the same lots as the totals beside it.
    history: stock && page.totals && (
      <History id={idToText("lot", id)} merged={batchHistory(stock.owner, id)} />
    ),
    facts: [
      ...factsOf(tasks.showLot.outputs, page, ["status"]),
      ["Inspection", batch && <QualityBadge status={batch.verdict} />],
      ["Produced", <Time value={lot.producedAt} isDate />],
      ["Best before", lot.bestBefore !== undefined && <Time value={lot.bestBefore} isDate />],
    ],
    main: (
      <>
        <UnaccountedGoods stock={others} pieces={page.missingPieces} isMine={isMine} />
        {outputView(tasks.showLot, page, "madeFrom")}
        <BoughtFrom page={page} />
        {outputView(tasks.showLot, page, "lotsInStock")}
        <Certificates ids={lot.certificates} />
      </>
    ),
  };
};
