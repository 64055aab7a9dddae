/** N-407: the request with which `touchmark-node repair` fetches stored blocks from a peer. */

import { cut, finalityCertificate } from "@touchmark/consensus";
import { decode, encode, Height, integer, isRejection, packList, tuple, type ValueOf } from "@touchmark/core";
import { choice } from "@touchmark/engine";
import type { ChainReader } from "./chain-reader.ts";
import { PAGE_BYTES } from "./read-budget.ts";
import { blockRecord } from "./tables.ts";

export const HISTORY_REQUEST = "history";
/** More than any block has receipts or batches. */
export const HISTORY_ITEMS_MAX = 120_000;

/**
 * Each part of a height is a list of byte strings. `lanes` is the cut and then the batches. `results` is the outcome,
 * the ledger head, and then the receipts with their events. The response is a packed list of the items from index
 * `from` on, and is empty after the last one.
 */
export const historyRequest = tuple({
  part: choice(["block", "bodies", "lanes", "certificate", "results"] as const),
  height: Height.schema,
  from: integer(0, HISTORY_ITEMS_MAX),
});
type HistoryRequest = ValueOf<typeof historyRequest>;
export type HistoryPart = HistoryRequest["part"];

/**
 * Answers a history request with one page of items. Returns undefined if the request is malformed, and throws if
 * the stored data is damaged.
 */
export async function serveHistory(chain: ChainReader, body: Uint8Array): Promise<Uint8Array | undefined> {
  const request = decode(historyRequest, body);
  if (isRejection(request)) return undefined;
  const page: Uint8Array[] = [];
  let bytes = 0;
  for (const item of await readItems(chain, request)) {
    page.push(item);
    bytes += item.length;
    if (bytes >= PAGE_BYTES) break;
  }
  return packList(page);
}

function* laneItems(chain: ChainReader, height: Height, from: number): Iterable<Uint8Array> {
  const found = from === 0 ? chain.archived(height) : undefined;
  if (found !== undefined) yield encode(cut, found.cut);
  yield* chain.encodedBatches(height, Math.max(0, from - 1));
}

async function readItems(
  chain: ChainReader,
  { part, height, from }: HistoryRequest,
): Promise<Iterable<Uint8Array>> {
  switch (part) {
    case "block": {
      const block = from === 0 ? chain.block(height) : undefined;
      return block === undefined ? [] : [encode(blockRecord, block)];
    }
    case "bodies":
      return chain.bodies(height, from);
    case "lanes":
      return laneItems(chain, height, from);
    case "results":
      return chain.encodedResults(height, from);
    case "certificate": {
      const found = from === 0 ? await chain.finality(height) : undefined;
      return found?.height === height ? [encode(finalityCertificate, found)] : [];
    }
  }
}
