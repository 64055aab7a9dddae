/**
 * L-34: ledger headers. Validators certify only state roots, and a node proves only the latest state. The
 * ledger head is the state entry that links that state to the result of every earlier block.
 */
import {
  DIGEST_BYTES,
  type Digest,
  digestSchema,
  Height,
  list,
  Nanos,
  type Txid,
  tuple,
  type ValueOf,
  withEncoded,
  ZERO_DIGEST,
} from "@touchmark/core";
import {
  type AppendedLeaf,
  appendLeaf,
  EMPTY_RANGE,
  type MountainRange,
  PEAKS_MAX,
} from "../merkle/mountain-range.ts";
import { ENGINE_KEYSPACES } from "../records/engine.ts";
import { keyspace, SINGLETON_SCHEMA } from "../store/keyspace.ts";
import { type ChainHasher, chainDigest } from "./module.ts";

export const ledgerHeader = tuple({
  height: Height.schema,
  blockHash: digestSchema,
  /** No transaction up to this block has a later time, and every transaction after this block has. */
  time: Nanos.schema,
  receiptsRoot: digestSchema,
  txidsDigest: digestSchema,
  /** The digest of the previous header, or zeros at height 1. */
  parent: digestSchema,
});
export type LedgerHeader = ValueOf<typeof ledgerHeader>;

/** The latest header, and the peaks of the mountain range over all earlier headers. */
const headRecord = tuple({ header: ledgerHeader, peaks: list(digestSchema, 0, PEAKS_MAX) });
export type LedgerHead = ValueOf<typeof headRecord>;
export const ledgerHead = keyspace(
  "ledgerHead",
  ENGINE_KEYSPACES.ledgerHead,
  SINGLETON_SCHEMA,
  headRecord,
  "public",
);

export function headerDigest(chain: ChainHasher, header: LedgerHeader): Digest {
  return withEncoded(ledgerHeader, header, (bytes) => chainDigest(chain, "header", bytes));
}

export function txidsDigest(chain: ChainHasher, txids: readonly Txid[]): Digest {
  const joined = new Uint8Array(txids.length * DIGEST_BYTES);
  for (const [i, txid] of txids.entries()) joined.set(txid, i * DIGEST_BYTES);
  return chainDigest(chain, "txids", joined);
}

/** The header of height h is the leaf with index h − 1. */
export function leafOfHead(chain: ChainHasher, { header, peaks }: LedgerHead): AppendedLeaf {
  return { before: { size: header.height - 1, peaks }, leaf: headerDigest(chain, header) };
}

/** The mountain range over all headers up to and including the head's. */
export function rangeOfHead(chain: ChainHasher, head: LedgerHead): MountainRange {
  return appendLeaf(chain.hasher, leafOfHead(chain, head));
}

export function nextHead(
  chain: ChainHasher,
  previous: LedgerHead | undefined,
  block: Omit<LedgerHeader, "parent">,
): LedgerHead {
  if (previous === undefined) return { header: { ...block, parent: ZERO_DIGEST }, peaks: EMPTY_RANGE.peaks };
  const appended = leafOfHead(chain, previous);
  // O-4: a full block can push transaction times past the horizon of the empty block that follows it.
  const time = block.time > previous.header.time ? block.time : previous.header.time;
  return {
    header: { ...block, time, parent: appended.leaf },
    peaks: appendLeaf(chain.hasher, appended).peaks,
  };
}
