/** RC-32: ends the quarantine of the lots that a withdrawn recall had marked. */
import { listRecalledLots } from "@touchmark/api";
import { InputError, op } from "@touchmark/client";
import { equalBytes, type Id } from "@touchmark/core";
import { lots, recallCounts, recalls } from "@touchmark/state";
import { field } from "../fields/field.ts";
import { task } from "../reads/task.ts";
import { collectPages } from "../records/pages.ts";
import { batchesOf, rememberIds } from "../runtime/batches.ts";
import type { TaskClient } from "../runtime/client.ts";
import { getIfReadable } from "../runtime/ledger-reads.ts";
import { counted } from "../runtime/summary.ts";
import { describeStock } from "./affected-goods.ts";

const LISTED_LOTS_MAX = 2_000;

/** The node only suggests lots. Proofs must show that each has had a warning, and has none now. */
async function provenReleasable(
  client: TaskClient,
  ids: readonly Id<"lot">[],
): Promise<readonly Id<"lot">[]> {
  const me = await client.me();
  const records = await Promise.all(ids.map((it) => getIfReadable(client, lots, it)));
  const marks = await client.getMany(
    recallCounts,
    ids.map((id) => ({ kind: "lot", id }) as const),
  );
  return ids.filter((_, at) => {
    const lot = records[at];
    const counts = marks[at];
    return (
      lot?.status === "QUARANTINED" && equalBytes(lot.owner, me) && counts?.open === 0 && !counts.isPending
    );
  });
}

async function findReleasable(client: TaskClient, id: Id<"rcll">): Promise<readonly Id<"lot">[]> {
  const { items, next } = await collectPages((page) => client.api.call(listRecalledLots, { id, ...page }), {
    limit: LISTED_LOTS_MAX,
  });
  if (next !== undefined) {
    client.warn(`Only ${LISTED_LOTS_MAX} lots were read. Repeat the request for the rest.`);
  }
  const found: Id<"lot">[] = [];
  for (const batch of batchesOf(items.map((it) => it.id))) {
    found.push(...(await provenReleasable(client, batch)));
  }
  if (found.length > 0) return found;
  throw new InputError(
    "this recall has no lot of yours to release",
    "The recall must be cancelled, and a lot must be in quarantine with no other warning.",
    "NOT_FOUND",
  );
}

async function confirmRelease(client: TaskClient, ids: readonly Id<"lot">[]): Promise<void> {
  const lines: { readonly label: string; readonly value: string }[] = [];
  for (const id of ids) {
    lines.push({ label: `Lot ${lines.length + 1}`, value: await describeStock(client, id) });
  }
  await client.confirm({
    title: `Release ${counted(ids.length, "lot")} from quarantine`,
    lines,
    notes: [
      "The ledger does not always record why a lot is in quarantine. If you have another reason for one, release the others singly.",
    ],
  });
}

export const releaseRecalled = task({
  name: "service.recall.release",
  operations: ["lot.release"],
  title: "Release the stock",
  summary: "Release your lots from quarantine after their recall was cancelled",
  details: "A lot that has another warning stays in quarantine.",
  examples: ['"May crack in frost" --as mia'],
  inbox: ["recall.release"],
  input: { recall: field.record(recalls, { where: (it) => it.status === "WITHDRAWN" }).positional() },
  async execute(client, { recall }, run) {
    // A tab that was closed at the confirmation leaves an outdated list.
    if (client.options.idempotencyKey === undefined) await run.removeIfWithoutEffects();
    const all = await rememberIds(run, "lot", () => findReleasable(client, recall));
    let count = 0;
    for (const [at, batch] of batchesOf(all).entries()) {
      const step = `lots ${at}`;
      const ready = await provenReleasable(client, batch);
      if (ready.length === 0 && !(await run.isSigned(step))) continue;
      const isFirst = count === 0;
      const receipt = await run.submit(step, async () => {
        if (isFirst) await confirmRelease(client, all);
        return ready.map((lot) => op("lot.release", { lot }));
      });
      count += receipt.eventsOf("lot.quarantineEnded").length;
    }
    return { count };
  },
  report: ({ result }) => `Released ${counted(result.count, "lot")}.`,
});
