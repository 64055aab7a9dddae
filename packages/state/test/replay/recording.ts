/** The file format of recorded chains, and their replay. */
import { readFileSync, writeFileSync } from "node:fs";
import { brotliCompressSync, brotliDecompressSync } from "node:zlib";
import {
  binary,
  copyBytes,
  decode,
  Epoch,
  encode,
  equalBytes,
  Height,
  integer,
  isRejection,
  list,
  Nanos,
  optional,
  type Schema,
  toTxid,
  tuple,
  type ValueOf,
} from "@touchmark/core";
import { initialStateOf, MemoryStore, TRANSACTION_BYTES_MAX } from "@touchmark/engine";
import { manufacturingLedger } from "../../src/ledger/ledger.ts";
import { chainOf, PORTS } from "../support/ledger.ts";
import { MerkleLedger } from "../support/merkle-ledger.ts";
import { digestOf } from "../support/parties.ts";

/** A prefix of each state root is enough to detect a change, and keeps the files small. */
export const ROOT_PREFIX_BYTES = 8;
const BLOCK_TRANSACTIONS_MAX = 64;
const GENESIS_BYTES_MAX = 64 * 1024;

const recordedBlock = tuple({
  epoch: Epoch.schema,
  timersUntil: Nanos.schema,
  transactions: list(
    tuple({ time: Nanos.schema, body: binary(1, TRANSACTION_BYTES_MAX) }),
    0,
    BLOCK_TRANSACTIONS_MAX,
  ),
  /** The state root also commits to the block's receipts, through the ledger head (L-34). */
  root: binary(ROOT_PREFIX_BYTES),
});
export type RecordedBlock = ValueOf<typeof recordedBlock>;

const recordedStart = tuple({
  genesis: binary(1, GENESIS_BYTES_MAX),
  blockTimersMax: optional(integer(0, Number.MAX_SAFE_INTEGER)),
});

export interface Recording extends ValueOf<typeof recordedStart> {
  readonly blocks: readonly RecordedBlock[];
}

/** A file is a sequence of length-prefixed values: the start, then each block. */
export function writeRecording(path: string, recording: Recording): void {
  const parts = [
    encode(recordedStart, recording),
    ...recording.blocks.map((it) => encode(recordedBlock, it)),
  ];
  const framed = parts.flatMap((part) => {
    const length = Buffer.alloc(4);
    length.writeUInt32BE(part.length);
    return [length, part];
  });
  writeFileSync(path, brotliCompressSync(Buffer.concat(framed)));
}

export function readRecording(path: string): Recording {
  const bytes = brotliDecompressSync(readFileSync(path));
  let offset = 0;
  const next = <T>(schema: Schema<T>): T => {
    const start = offset + 4;
    offset = start + bytes.readUInt32BE(offset);
    const value = decode(schema, copyBytes(bytes, start, offset));
    if (isRejection(value)) throw new Error(`${path} is damaged at byte ${start}: ${value.code}`);
    return value;
  };
  const start = next(recordedStart);
  const blocks: RecordedBlock[] = [];
  while (offset < bytes.length) blocks.push(next(recordedBlock));
  return { ...start, blocks };
}

/** A ledger at the recording's genesis, and the recorded blocks as the engine takes them. */
export function replayOf({ genesis, blockTimersMax, blocks }: Recording) {
  const initial = initialStateOf(manufacturingLedger, PORTS, genesis);
  if (isRejection(initial)) throw new Error(`the recorded genesis is invalid: ${initial}`);
  if (initial.isEarlierVersion) throw new Error("the chain has an earlier ledger version. Run `pnpm record`");
  const { chainId, writes } = initial;
  return {
    ledger: new MerkleLedger({ chain: chainOf(chainId), store: new MemoryStore(), writes, blockTimersMax }),
    genesisWrites: writes,
    blocks: blocks.map((block, index) => ({
      ...block,
      height: Height.of(index + 1),
      blockHash: digestOf(`block ${index + 1}`),
      transactions: block.transactions.map((it) => ({ ...it, txid: toTxid(PORTS.hasher.sha256(it.body)) })),
    })),
  };
}

/** Executes the blocks from genesis. Returns the first height whose state root differs from the recorded one. */
export function firstDivergence(recording: Recording): number | undefined {
  const { ledger, blocks } = replayOf(recording);
  for (const block of blocks)
    if (!equalBytes(ledger.apply(block).stateRoot.subarray(0, ROOT_PREFIX_BYTES), block.root))
      return block.height;
  return undefined;
}
