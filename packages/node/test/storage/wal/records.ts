import {
  type Chain,
  Committee,
  DEFAULT_SETTINGS,
  isValidatorKey,
  PackedChunk,
  SnapshotMaker,
  type WalEntry,
  type WalRecord,
} from "@touchmark/consensus";
import {
  assert,
  Epoch,
  Height,
  must,
  Nanos,
  Seq,
  type Txid,
  toDigest,
  toTxid,
  utf8ToBytes,
  View,
} from "@touchmark/core";
import { nativeHasher } from "@touchmark/core/native";

/** Numbered test records, and checkpoints that share a chunk with their neighbours. */
export const CHAIN: Chain = { chainId: "log-test", hasher: nativeHasher };

const KEYS: readonly Uint8Array[] = [new Uint8Array(32).fill(7)];
const KEY = must(KEYS.find(isValidatorKey), "a key");
const SIGNATURE = new Uint8Array(64);
const INDEX = must(new Committee(Epoch.of(0), [KEY]).indexes[0], "an index");

function digestOf(name: string) {
  return toDigest(nativeHasher.sha256(utf8ToBytes(name)));
}

function txidOf(number: number): Txid {
  return toTxid(digestOf(`transaction ${number}`));
}

export function recordOf(number: number): WalEntry {
  const transaction = { txid: txidOf(number), sender: KEY, validUntil: Nanos.of(9_000n), bytes: number };
  return { kind: "body", transaction, arrived: Nanos.of(BigInt(number)) };
}

export function voteOf(number: number): WalEntry {
  const at = { epoch: Epoch.of(0), view: View.of(0), height: Height.of(number), digest: digestOf("cut") };
  return { kind: "sent", message: { kind: "prepare", ...at, validator: INDEX, signature: SIGNATURE } };
}

function rememberedOf(number: number): PackedChunk {
  return PackedChunk.of([{ txid: txidOf(number), at: Nanos.of(BigInt(number)) }]);
}

/** Shares one chunk with the checkpoint `interval` heights earlier, and carries over `retainedCount` records. */
export function checkpointOf(number: number, retainedCount = 0, interval = 1): WalRecord {
  return checkpointWith(number, [rememberedOf(number - interval), rememberedOf(number)], retainedCount);
}

/** A chunk of the maximum size. */
export function fullChunkOf(number: number): PackedChunk {
  const entry = { txid: txidOf(number), at: Nanos.of(2n ** 40n) };
  return PackedChunk.of(Array.from({ length: 4_096 }, () => entry));
}

export function checkpointWith(
  number: number,
  remembered: readonly PackedChunk[],
  retainedCount = 0,
): WalRecord {
  const [epoch, height, digest] = [Epoch.of(0), Height.of(number), digestOf(`cut ${number}`)];
  const names = { epoch, height, digest, blockHash: digestOf("block") };
  const order = {
    ...names,
    horizon: Nanos.of(2n),
    lastTime: Nanos.of(1n),
    lanes: [{ key: KEY, tip: { seq: Seq.of(0), digest }, head: Nanos.of(0n), dead: false, live: [] }],
    remembered,
  };
  const memory = {
    order,
    validators: [KEY],
    epochEnd: Height.of(number),
    settings: DEFAULT_SETTINGS,
    joiners: [],
    past: [],
  };
  const finality = {
    ...names,
    stateRoot: digest,
    validatorsSince: epoch,
    nextValidatorsHash: digest,
    liveHash: undefined,
    signers: [{ validator: INDEX, signature: SIGNATURE }],
  };
  const retained = Array.from({ length: retainedCount }, (_, i) => recordOf(i));
  const snapshot = new SnapshotMaker(CHAIN).make(memory);
  return { kind: "checkpoint", checkpoint: { ...snapshot, finality, epochEnds: [], retained } };
}

export function numberOf(record: WalRecord): number {
  if (record.kind === "checkpoint") return record.checkpoint.finality.height;
  if (record.kind === "sent" && record.message.kind === "prepare") return record.message.height;
  assert(record.kind === "body", "test records are bodies, votes or checkpoints");
  return record.transaction.bytes;
}
