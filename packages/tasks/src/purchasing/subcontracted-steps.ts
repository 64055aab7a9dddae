/** Which subcontracted steps goods have had. Goods that keep their part look alike in every other record. */
import { listHistory, REVERSAL_PREFIX, SEARCH_PAGE_MAX } from "@touchmark/api";
import { withinRateLimit } from "@touchmark/client";
import { subcontractOf } from "@touchmark/client/light";
import { equalBytes, type Id, idToText } from "@touchmark/core";
import {
  batchDetails,
  deliveredLots,
  isEvent,
  jobs,
  type Lot,
  lots,
  outsideDeliveries,
} from "@touchmark/state";
import { unlessUnindexed } from "../reads/read-fields.ts";
import type { TaskClient } from "../runtime/client.ts";
import { getIfReadable } from "../runtime/ledger-reads.ts";

/** The earlier lots that are read for one lot. A subcontracted step adds two or three. */
const SOURCES_MAX = 32;

export const SCRAPPED = "Scrapped by the subcontractor";

/** The take-backs of a delivered lot in which no goods came back. Unproven, because only an event has the reason. */
export async function takeBacksOf({ api, signal }: TaskClient, delivered: Id<"lot">) {
  const query = { id: idToText("lot", delivered), limit: SEARCH_PAGE_MAX, signal };
  const history = await withinRateLimit(() => api.call(listHistory, query)).catch(unlessUnindexed);
  const events = (history?.items ?? []).flatMap(({ event }) =>
    isEvent(event, "delivery.reduced") ? [event] : [],
  );
  return {
    reversals: events.filter((it) => it.reason.startsWith(REVERSAL_PREFIX)),
    writeOffs: events.filter((it) => it.reason === SCRAPPED),
  };
}

async function stepBetween(client: TaskClient, source: Id<"lot">, lot: Id<"lot">) {
  const company = await client.me();
  const index = (await getIfReadable(client, deliveredLots, { company, lot: source }))?.index;
  const delivery = index === undefined ? undefined : await client.get(outsideDeliveries, { company, index });
  const step = delivery && subcontractOf(delivery.note);
  if (step === undefined) return undefined;
  const { reversals } = await takeBacksOf(client, source);
  return reversals.some((it) => equalBytes(it.into, lot)) ? undefined : step;
}

/** All inputs of a batch that came back from a subcontractor are of one part, so the first represents them. */
async function sourcesOf(client: TaskClient, { parents, batch }: Lot): Promise<readonly Id<"lot">[]> {
  if (parents.length > 0 || batch === undefined) return parents;
  const job = (await getIfReadable(client, batchDetails, batch))?.job;
  const inputs = job && (await getIfReadable(client, jobs, job))?.lots;
  return inputs?.slice(0, 1).map((it) => it.lot) ?? [];
}

/** For example "after Plating". Undefined if the caller has not had the goods processed as this part. */
export async function describeSteps(client: TaskClient, id: Id<"lot">, record: Lot) {
  const steps = new Set<string>();
  const queue = [{ id, record }];
  for (const lot of queue) {
    for (const source of (await sourcesOf(client, lot.record)).slice(0, SOURCES_MAX - queue.length)) {
      const earlier = await getIfReadable(client, lots, source);
      if (earlier === undefined || earlier.version?.join() !== record.version?.join()) continue;
      queue.push({ id: source, record: earlier });
      const step = earlier.status === "EXHAUSTED" ? await stepBetween(client, source, lot.id) : undefined;
      if (step !== undefined) steps.add(step);
    }
  }
  return steps.size === 0
    ? undefined
    : `after ${[...steps].sort((a, b) => a.localeCompare(b)).join(" and ")}`;
}
