/**
 * Schemas for a txid with a time. Every transaction passes through them about a dozen times, and a generic
 * tuple reads and writes fields by name, which is several times slower. These functions handle well-formed
 * values directly, and leave all other input to the generic tuple, which reports the error.
 */
import { DIGEST_BYTES, Nanos, type Schema, toTxid, tuple, txidSchema, type Writer } from "@touchmark/core";

type Reader = Parameters<Schema<unknown>["read"]>[0];

/** The MessagePack markers of a list of two, a short byte string and a 64-bit integer. */
const PAIR = 0x92;
const BIN8 = 0xc4;
const U64 = 0xcf;
const TXID_OFFSET = 3;
const TIME_OFFSET = TXID_OFFSET + DIGEST_BYTES;
const PAIR_BYTES = TIME_OFFSET + 9;

/** Whether the next value is a pair whose time is in canonical form and from 2^56 to 2^63 − 1 ns. */
function isRegularPair({ bytes, offset }: Reader): boolean {
  const highest = bytes[offset + TIME_OFFSET + 1] ?? 0;
  return (
    offset + PAIR_BYTES <= bytes.length &&
    bytes[offset] === PAIR &&
    bytes[offset + 1] === BIN8 &&
    bytes[offset + 2] === DIGEST_BYTES &&
    bytes[offset + TIME_OFFSET] === U64 &&
    highest > 0 &&
    highest < 0x80
  );
}

function writePair(writer: Writer, txid: unknown, time: unknown): boolean {
  const isTxid = txid instanceof Uint8Array && txid.length === DIGEST_BYTES;
  if (!isTxid || typeof time !== "bigint" || !Nanos.is(time)) return false;
  writer.single(PAIR);
  writer.binary(txid);
  writer.u64(time);
  return true;
}

function hasTrustedTxid(writer: Writer, value: unknown): value is { readonly txid: unknown } {
  return !writer.isUntrusted && typeof value === "object" && value !== null && "txid" in value;
}

const genericSighting = tuple({ txid: txidSchema, timestamp: Nanos.schema });

export const sighting: typeof genericSighting = {
  ...genericSighting,
  read(reader) {
    if (!isRegularPair(reader)) return genericSighting.read(reader);
    reader.listLength();
    return { txid: toTxid(reader.binary(DIGEST_BYTES, DIGEST_BYTES)), timestamp: Nanos.of(reader.u64()) };
  },
  write(writer, value) {
    const isWritten =
      hasTrustedTxid(writer, value) && "timestamp" in value && writePair(writer, value.txid, value.timestamp);
    if (!isWritten) genericSighting.write(writer, value);
  },
};

const genericChunkEntry = tuple({ txid: txidSchema, at: Nanos.schema });

export const chunkEntry: typeof genericChunkEntry = {
  ...genericChunkEntry,
  write(writer, value) {
    const isWritten =
      hasTrustedTxid(writer, value) && "at" in value && writePair(writer, value.txid, value.at);
    if (!isWritten) genericChunkEntry.write(writer, value);
  },
};
