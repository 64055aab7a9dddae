/** N-40: the index from a txid to its location. It is the only random-key write that a transfer adds. */
import { assert, DIGEST_BYTES, Height, must, Nanos, type Txid } from "@touchmark/core";
import type { Receipt, Write } from "@touchmark/engine";
import { NodeError } from "../runtime/errors.ts";
import { type BlockRecord, LOCATIONS_TABLE, type RecordSource } from "./tables.ts";

export interface TransactionLocation {
  readonly height: Height;
  /** Index among the block's transactions. */
  readonly index: number;
  /** Index among the receipts of the block's transactions and timers. */
  readonly receipt: number;
  readonly time: Nanos;
}

const NUMBER_BYTES = 2;
const KEY_BYTES = NUMBER_BYTES + DIGEST_BYTES;
/** The offsets of a value's fields. The layout is fixed, because a schema would encode them more slowly. */
const HEIGHT = 0;
const INDEX = 8;
const RECEIPT = 12;
const TIME = 16;
const VALUE_BYTES = 24;

function writeKey(bytes: Uint8Array, at: number, txid: Txid): Uint8Array {
  bytes[at] = LOCATIONS_TABLE >> 8;
  bytes[at + 1] = LOCATIONS_TABLE & 255;
  bytes.set(txid, at + NUMBER_BYTES);
  return bytes.subarray(at, at + KEY_BYTES);
}

export function locationKey(txid: Txid): Uint8Array {
  return writeKey(new Uint8Array(KEY_BYTES), 0, txid);
}

/** The keys and values are views of one buffer. */
export function locationWrites(
  { height, transactions }: Pick<BlockRecord, "height" | "transactions">,
  receipts: readonly Pick<Receipt, "kind">[],
): readonly Write[] {
  const bytes = new Uint8Array(transactions.length * (KEY_BYTES + VALUE_BYTES));
  const fields = new DataView(bytes.buffer);
  const writes: Write[] = [];
  for (let receipt = 0; receipt < receipts.length; receipt++) {
    if (receipts[receipt]?.kind !== "transaction") continue;
    const index = writes.length;
    const { txid, time } = must(transactions[index], "the transaction of a receipt");
    const at = index * (KEY_BYTES + VALUE_BYTES) + KEY_BYTES;
    fields.setFloat64(at + HEIGHT, height);
    fields.setUint32(at + INDEX, index);
    fields.setUint32(at + RECEIPT, receipt);
    fields.setBigUint64(at + TIME, time);
    writes.push({ key: writeKey(bytes, at - KEY_BYTES, txid), value: bytes.subarray(at, at + VALUE_BYTES) });
  }
  assert(writes.length === transactions.length, "each transaction must have a receipt");
  return writes;
}

export function readLocation(source: RecordSource, txid: Txid): TransactionLocation | undefined {
  const value = source.get(locationKey(txid));
  if (value === undefined) return undefined;
  const fields = new DataView(value.buffer, value.byteOffset, value.length);
  const height = value.length === VALUE_BYTES ? fields.getFloat64(HEIGHT) : Number.NaN;
  if (!Height.is(height)) {
    throw new NodeError("STORE_CORRUPT", {
      at: source.path,
      detail: "a transaction's index entry is invalid",
    });
  }
  const time = Nanos.of(fields.getBigUint64(TIME));
  return { height, index: fields.getUint32(INDEX), receipt: fields.getUint32(RECEIPT), time };
}
