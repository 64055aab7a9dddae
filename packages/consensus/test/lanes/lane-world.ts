import * as core from "@touchmark/core";
import { nativeHasher, nativeSigner } from "@touchmark/core/native";
import { type HeldBatch, Lane, type LaneCapacity, laneCapacity } from "../../src/lanes/lane.ts";
import { type Evidence, LaneSet } from "../../src/lanes/lane-set.ts";
import { TransactionTable } from "../../src/order/transaction-table.ts";
import { isValidatorKey, type ValidatorKey } from "../../src/protocol/committee.ts";
import type { LaneBatch, Sighting } from "../../src/protocol/messages.ts";
import { defaultParams } from "../../src/protocol/params.ts";
import { batchDigest, type Chain } from "../../src/protocol/signing.ts";

export const CHAIN: Chain = { chainId: "lanes", hasher: nativeHasher };
export const T0 = core.Nanos.of(1_000_000_000_000n);
export const EPOCH = core.Epoch.of(0);

export const at = (offset: bigint | number): core.Nanos => core.Nanos.of(T0 + BigInt(offset));

export function signerOf(seed: number): core.Signer {
  return nativeSigner(core.secretKeyFromSeed("ed25519", new Uint8Array(32).fill(seed)));
}

export function keyOf(signer: core.Signer): ValidatorKey {
  const { publicKey } = signer;
  if (!isValidatorKey(publicKey)) throw new Error("not a valid validator key");
  return publicKey;
}

export function txidOf(name: string | number): core.Txid {
  return core.toTxid(nativeHasher.sha256(core.utf8ToBytes(`tx ${name}`)));
}

export interface Position {
  readonly seq: number;
  readonly digest: core.Digest;
}

export const LANE_START: Position = { seq: 0, digest: core.ZERO_DIGEST };

/** Builds a signed batch. Timestamps and the head are offsets from T0. */
export function batchOf(
  signer: core.Signer,
  prev: Position,
  head: number,
  sightings: readonly (readonly [name: string | number, timestamp: number])[] = [],
  epoch = EPOCH,
): LaneBatch {
  const body = {
    epoch,
    lane: keyOf(signer),
    seq: core.Seq.of(prev.seq + 1),
    prev: prev.digest,
    head: at(head),
    sightings: sightings.map(
      ([name, timestamp]): Sighting => ({ txid: txidOf(name), timestamp: at(timestamp) }),
    ),
  };
  return { ...body, signature: signer.sign(batchDigest(CHAIN, body)) };
}

export function tipOf(batch: LaneBatch): { seq: core.Seq; digest: core.Digest } {
  return { seq: batch.seq, digest: batchDigest(CHAIN, batch) };
}

/** A chain of batches with one transaction each, and heads 10 ns apart. */
export function chainOf(
  signer: core.Signer,
  length: number,
  from: Position = LANE_START,
  label = "",
): LaneBatch[] {
  const chain: LaneBatch[] = [];
  let prev = from;
  for (let i = 0; i < length; i++) {
    const head = (prev.seq + 1) * 10;
    const batch = batchOf(signer, prev, head, [[`${label}${head}`, head - 5]]);
    chain.push(batch);
    prev = tipOf(batch);
  }
  return chain;
}

export interface LaneWorld {
  readonly signer: core.Signer;
  readonly lane: Lane;
  readonly lanes: LaneSet;
  readonly table: TransactionTable;
  readonly held: HeldBatch[];
  readonly evidence: Evidence[];
  add(batch: LaneBatch): ReturnType<LaneSet["add"]>;
}

/** A lane set with one lane, and a record of its listener's calls. */
export function laneWorld(capacity: LaneCapacity = laneCapacity(defaultParams(4))): LaneWorld {
  const signer = signerOf(1);
  const table = new TransactionTable();
  const held: HeldBatch[] = [];
  const evidence: Evidence[] = [];
  const lanes = new LaneSet(CHAIN, table, capacity, {
    held: (_, it) => held.push(it),
    forked: (_, it) => evidence.push(it),
  });
  const lane = lanes.admit(keyOf(signer), Lane.genesisPosition(T0));
  return { signer, lane, lanes, table, held, evidence, add: (batch) => lanes.add(batch, EPOCH, at(0)) };
}

/** An independent check of S-1 over a lane's batches from genesis. Returns the violations. */
export function laneViolations(batches: readonly LaneBatch[], genesis: bigint = T0): readonly string[] {
  const violations: string[] = [];
  let [seq, head, last] = [0, genesis, genesis];
  let prev: Uint8Array = new Uint8Array(32);
  for (const batch of batches) {
    if (batch.seq !== seq + 1) violations.push(`seq ${batch.seq} after ${seq}`);
    if (core.bytesToHex(batch.prev) !== core.bytesToHex(prev)) violations.push(`prev of ${batch.seq}`);
    if (batch.head <= head) violations.push(`head of batch ${batch.seq} does not increase`);
    for (const { timestamp } of batch.sightings) {
      if (timestamp <= last)
        violations.push(`timestamp ${timestamp} in batch ${batch.seq} is not after ${last}`);
      if (timestamp <= head)
        violations.push(`timestamp ${timestamp} in batch ${batch.seq} is not after the previous head`);
      if (timestamp > batch.head)
        violations.push(`timestamp ${timestamp} in batch ${batch.seq} is after its head`);
      last = timestamp;
    }
    [seq, head, prev] = [batch.seq, batch.head, tipOf(batch).digest];
  }
  return violations;
}
