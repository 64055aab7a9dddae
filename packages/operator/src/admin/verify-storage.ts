/** N-406: the part of `touchmark-node verify` that checks the indexes and the records that a replay skips. */

import { bytesToHex, equalBytes, Height } from "@touchmark/core";
import { equalKeyLists } from "@touchmark/node/consensus/committees";
import { linkKey, linksOf } from "@touchmark/node/execution/block-records";
import { LaneHistory } from "@touchmark/node/execution/lane-history";
import {
  firstStoredHeight,
  LINK_AUDIENCES,
  LOCATIONS_TABLE,
  type OutcomeRecord,
  type RecordSource,
  readRecord,
  tables,
} from "@touchmark/node/execution/tables";
import { locationWrites } from "@touchmark/node/execution/transaction-index";
import { reportProgress } from "@touchmark/node/runtime/progress";
import { nodeLedger } from "@touchmark/services/ledger/node-ledger";
import { numberOfKey, type Receipt, SINGLETON_KEY } from "@touchmark/state";
import type { StoppedChain } from "./databases.ts";

/** The first height at which the stored chain differs from what was signed. */
export interface Difference {
  readonly height: Height;
  readonly detail: string;
}

/** Every entry of these indexes belongs to one stored block. Links outlive pruned blocks. */
const COUNTED_INDEXES = new Map([[LOCATIONS_TABLE, "transaction index"]]);
const ADVICE = "Run `touchmark-node repair`.";

/** Throws `STORE_CORRUPT` if a checksum does not match. */
export function verifyStorage(chain: StoppedChain, to: Height): Difference | undefined {
  const { source } = chain;
  const stored = new Map<number, number>();
  let read = 0;
  // Reading an entry verifies its checksum.
  for (const number of [LOCATIONS_TABLE, ...Object.values(tables).map((it) => it.number)]) {
    const before = read;
    for (const _ of source.entries(number)) reportProgress("Checking index entries", ++read);
    stored.set(number, read - before);
  }

  const lanes = new LaneHistory(source);
  try {
    for (let height = firstStoredHeight(source); height <= to; height = Height.of(height + 1)) {
      const detail = checkBlock(chain, height, stored) ?? checkLanes(chain, lanes, height);
      if (detail !== undefined) return { height, detail: `${detail}. ${ADVICE}` };
      reportProgress("Checking the indexes of blocks", height, to);
    }
  } finally {
    lanes.close();
  }

  const extra = [...COUNTED_INDEXES].find(([number]) => stored.get(number) !== 0);
  return extra && { height: to, detail: `the ${extra[1]} has entries that belong to no block. ${ADVICE}` };
}

/**
 * Call this during the replay, while the custom modules of the receipts' block are loaded. A link counts under any
 * audience, because the release that wrote it may have given its event another visibility.
 */
export function checkLinks(source: RecordSource, receipts: readonly Receipt[]): string | undefined {
  const lost = linksOf(nodeLedger, receipts).find((link) =>
    [link.audience, ...LINK_AUDIENCES].every(
      (audience) => source.get(linkKey({ ...link, audience })) === undefined,
    ),
  );
  return lost && `entry ${bytesToHex(linkKey(lost))} of the link index is missing. ${ADVICE}`;
}

/** Subtracts the block's index entries from `unmatched`. */
function checkBlock(chain: StoppedChain, height: Height, unmatched: Map<number, number>): string | undefined {
  const { source, blocks } = chain;
  const extent = blocks.segments.locate(height);
  const block = blocks.block(height);
  const outcome = blocks.outcome(height);
  if (extent === undefined || block === undefined || outcome === undefined) return "the block is missing";

  blocks.segments.readAll(extent);
  for (const { key, value = new Uint8Array() } of locationWrites(block, [...blocks.receipts(height)])) {
    const number = numberOfKey(key);
    if (!equalBytes(source.get(key) ?? new Uint8Array(), value)) {
      return `entry ${bytesToHex(key)} of the transaction index is missing or wrong`;
    }
    unmatched.set(number, (unmatched.get(number) ?? 0) - 1);
  }
  return checkSetChange(chain, outcome);
}

function checkSetChange(
  { source, blocks }: StoppedChain,
  { height, epoch, validators }: OutcomeRecord,
): string | undefined {
  const last = blocks.outcome(Height.of(height - 1));
  if (last === undefined || last.epoch === epoch || equalKeyLists(last.validators, validators)) {
    return undefined;
  }
  const change = readRecord(source, tables.setChanges, last.epoch);
  const isStored = change?.height === last.height && equalKeyLists(change.validators, validators);
  return isStored ? undefined : `the validator set change of epoch ${last.epoch} is missing or wrong`;
}

function checkLanes({ source }: StoppedChain, lanes: LaneHistory, height: Height): string | undefined {
  const archived = lanes.archived(height);
  if (archived === undefined || height < (readRecord(source, tables.firstLanes, SINGLETON_KEY) ?? 0)) {
    return undefined;
  }
  if (archived.finality === undefined) return "the certificate that covers the cut is missing";
  const unindexed = archived.batches.find((it) => lanes.batch(it) === undefined);
  return unindexed && `the batch index lacks batch ${unindexed.seq} of lane ${bytesToHex(unindexed.lane)}`;
}
