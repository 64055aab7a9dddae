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
import { Engine } from "../../src/engine/engine.ts";
import { initialStateOf } from "../../src/engine/genesis.ts";
import { TRANSACTION_BYTES_MAX } from "../../src/engine/transaction.ts";
import { registry } from "../../src/modules/all.ts";
import { TreeCommitment } from "../../src/store/commitment.ts";
import { MemoryStore } from "../../src/store/store.ts";
import { LATER_SECRETS, SECRET } from "../support/genesis.ts";
import { digestOf } from "../support/parties.ts";
import { PORTS } from "../walk/ledger.ts";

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

/** Executes the blocks from genesis. Returns the first height whose state root differs from the recorded one. */
export function firstDivergence({ genesis, blockTimersMax, blocks }: Recording): number | undefined {
  const initial = initialStateOf(PORTS, genesis);
  if (isRejection(initial)) return 0;
  const chain = { ...PORTS, chainId: initial.chainId, secret: SECRET, laterSecrets: LATER_SECRETS };
  const [store, commitment] = [new MemoryStore(), new TreeCommitment(chain)];
  store.write(initial.writes);
  commitment.update(initial.writes);
  const limits = blockTimersMax === undefined ? {} : { blockTimersMax };
  const recentList = () => undefined;
  const engine = new Engine({ registry, chain, reader: store, commitment, recentList, ...limits });
  for (const [index, { epoch, timersUntil, transactions, root }] of blocks.entries()) {
    const height = Height.of(index + 1);
    const { stateRoot, writes } = engine.applyBlock({
      height,
      epoch,
      blockHash: digestOf(`block ${height}`),
      timersUntil,
      transactions: transactions.map((it) => ({ ...it, txid: toTxid(PORTS.hasher.sha256(it.body)) })),
    });
    if (!equalBytes(stateRoot.subarray(0, ROOT_PREFIX_BYTES), root)) return height;
    store.write(writes);
  }
  return undefined;
}
