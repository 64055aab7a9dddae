/** Putting the caller's recalled stock in quarantine. */
import { listRecalledLots } from "@touchmark/api";
import { ApiError, isSafeToSignAgain, op, TransactionError } from "@touchmark/client";
import { quantityText } from "@touchmark/client/text";
import { type Id, must } from "@touchmark/core";
import { distinctIds, type Lot, lots, recallCounts, recalls } from "@touchmark/state";
import { collectPages } from "../../records/pages.ts";
import { batchesOf, rememberIds } from "../../runtime/batches.ts";
import type { TaskClient } from "../../runtime/client.ts";
import { viewerOf } from "../../runtime/input.ts";
import { getIfReadable } from "../../runtime/ledger-reads.ts";
import type { Run } from "../../runtime/run.ts";
import { counted, type Summary } from "../../runtime/summary.ts";

const LISTED_LOTS_MAX = 10_000;

export const OWN_STOCK_NOTE = "Your own affected lots are put in quarantine.";
const FINISH_LATER = "Put the rest in quarantine from the recall's item in your inbox.";

async function stillOpen(client: TaskClient, ids: readonly Id<"lot">[]): Promise<readonly Id<"lot">[]> {
  const { isMe } = await viewerOf(client);
  const records = await Promise.all(ids.map((it) => getIfReadable(client, lots, it)));
  return ids.filter((_, at) => records[at]?.status === "OPEN" && isMe(records[at].owner));
}

/** The node only suggests lots. Proofs must show that each is the caller's, is usable and has a warning. */
export async function findRecalledStock(client: TaskClient, id: Id<"rcll">): Promise<readonly Id<"lot">[]> {
  const { items, next } = await collectPages((page) => client.api.call(listRecalledLots, { id, ...page }), {
    limit: LISTED_LOTS_MAX,
  });
  if (next !== undefined) {
    client.warn(`Only ${LISTED_LOTS_MAX} of the recall's lots were read. Check your stock list for others.`);
  }
  const found: Id<"lot">[] = [];
  for (const batch of batchesOf(items.filter((it) => it.left).map((it) => it.id))) {
    const open = await stillOpen(client, batch);
    const marks = await client.getMany(
      recallCounts,
      open.map((lot) => ({ kind: "lot", id: lot }) as const),
    );
    found.push(...open.filter((_, at) => marks[at]?.open));
  }
  return found;
}

/** A resumed run must pass the same lots. Returns how many are now in quarantine. */
export async function quarantineLots(
  client: TaskClient,
  run: Run,
  all: readonly Id<"lot">[],
  summary?: () => Promise<Summary>,
): Promise<number> {
  let count = 0;
  for (const [at, batch] of batchesOf(all).entries()) {
    const step = `lots ${at}`;
    const open = await stillOpen(client, batch);
    if (open.length === 0 && !(await run.isSigned(step))) continue;
    const isFirst = count === 0;
    const receipt = await run.submit(step, async () => {
      if (isFirst && summary) await client.confirm(await summary());
      return open.map((lot) => op("lot.quarantine", { lot }));
    });
    count += receipt.eventsOf("lot.quarantined").length;
  }
  if (count < all.length) client.warn("Some lots have changed meanwhile. Check your stock list.");
  return count;
}

/**
 * The last steps of opening recalls. `traced` are further lots, such as bought material that the recalls do not mark.
 * The recalls are already open, so a refused quarantine is only a warning.
 */
export async function quarantineOwnStock(
  client: TaskClient,
  run: Run,
  opened: readonly Id<"rcll">[],
  traced: readonly Id<"lot">[] = [],
): Promise<number> {
  const stock = await rememberIds(run, "lot", async () => {
    const found = [...traced];
    for (const id of opened) {
      if ((await client.require(recalls, id)).isSpreading) {
        client.warn(`The recall may still reach more of your lots. ${FINISH_LATER}`);
      }
      found.push(...(await findRecalledStock(client, id)));
    }
    return distinctIds(found);
  }).catch(ignoreMissingIndex);
  try {
    if (stock !== undefined) return await quarantineLots(client, run, stock);
  } catch (error) {
    if (!(error instanceof TransactionError && isSafeToSignAgain(error.outcome))) throw error;
  }
  client.warn(`Not all of your affected lots are in quarantine. ${FINISH_LATER}`);
  return 0;
}

function ignoreMissingIndex(error: unknown): undefined {
  if (error instanceof ApiError && error.code.startsWith("INDEX_")) return undefined;
  throw error;
}

/** For the lots of one batch, for example "879 pcs in quarantine" and "11 pcs not in quarantine". */
export function describeQuarantine(stock: readonly Pick<Lot, "status" | "left" | "unit">[]) {
  const groups = Map.groupBy(stock, (it) => it.status === "QUARANTINED" || it.status === "BLOCKED");
  return Array.from(groups, ([isHeld, all]) => {
    const left = all.reduce((sum, it) => sum + it.left, 0);
    const { unit } = must(all[0], "a lot");
    return { isHeld, text: `${quantityText(left, unit)} ${isHeld ? "in" : "not in"} quarantine` };
  });
}

/** A sentence for the report of a new recall, if it has stopped any stock. */
export function quarantineReport(count: number): readonly string[] {
  return count === 0 ? [] : [`Put ${counted(count, "lot")} in quarantine.`];
}
