import type { LaneBatch, MessageOf } from "@touchmark/consensus";
import {
  addNanos,
  bytesToKey,
  compareBytes,
  Epoch,
  encode,
  Height,
  isRejection,
  Nanos,
  Seq,
  toId,
  toTxid,
  ZERO_DIGEST,
} from "@touchmark/core";
import { nativeHasher } from "@touchmark/core/native";
import {
  decodeTransaction,
  envelopeSchema,
  ONLY_KEY,
  registry,
  storeKey,
  TIMESTAMP_TTL,
  validatorSet,
  validators,
  viewOf,
} from "@touchmark/state";
import { afterEach, beforeEach, expect, test, vi } from "vitest";
import { Declarations } from "../../src/membership/declarations.ts";
import { keyOf, signerOf } from "../p2p/nodes.ts";

const BEGUN = Nanos.of(1_790_000_000_000_000_000n);
const READY_AT = addNanos(BEGUN, TIMESTAMP_TTL) + 1n;
const schema = envelopeSchema(registry);
const leaves = new Map<string, Uint8Array>();
let now: bigint = BEGUN;
let isCaughtUp = true;
let sent: unknown[] = [];
let declarations: Declarations;

type Status = "JOINING" | "READY" | "ACTIVE";

function plant(n: number, status: Status, suspendedAt?: Height): void {
  const runsSince = status === "JOINING" ? BEGUN : undefined;
  const record = { participant: toId("acct", new Uint8Array(20)), status, since: BEGUN, runsSince };
  const value = encode(validators.value, { ...record, replaces: undefined, suspendedAt });
  leaves.set(bytesToKey(storeKey(validators, keyOf(n))), value);
}

/** The node of number 1. */
beforeEach(() => {
  vi.useFakeTimers();
  [now, isCaughtUp, sent] = [BEGUN, true, []];
  leaves.clear();
  const current = [1, 2].map(keyOf).sort(compareBytes);
  const set = encode(validatorSet.value, { epoch: Epoch.of(0), current, members: current });
  leaves.set(bytesToKey(storeKey(validatorSet, ONLY_KEY)), set);
  declarations = new Declarations({
    chainId: "chain",
    hasher: nativeHasher,
    signer: signerOf(1),
    view: viewOf({ get: (key) => leaves.get(bytesToKey(key)), entries: () => [] }),
    clock: { now: () => Nanos.of(now) },
    isCaughtUp: () => isCaughtUp,
    submit: (bytes) => {
      const transaction = decodeTransaction(schema, nativeHasher, bytes);
      if (isRejection(transaction)) throw new Error(transaction.code);
      sent.push(...transaction.ops.map((it) => it.kind));
    },
    said: () => undefined,
  });
});

afterEach(() => {
  declarations.close();
  vi.useRealTimers();
});

function after(seconds: number): readonly unknown[] {
  for (let i = 0; i < seconds; i++) {
    now += 1_000_000_000n;
    vi.advanceTimersByTime(1_000);
  }
  return sent;
}

test("E-2 a joiner declares itself ready once its lane has run for the life of a stamp and it lacks no height", () => {
  plant(1, "JOINING");
  now = READY_AT - 2_000_000_000n;
  expect(after(1)).toEqual([]);
  isCaughtUp = false;
  expect(after(5)).toEqual([]);
  isCaughtUp = true;
  expect(after(10)).toEqual(["validator.ready"]);
  // It had no effect, so it is said again; and no more once it has.
  expect(after(30)).toHaveLength(2);
  plant(1, "READY");
  expect(after(100)).toHaveLength(2);
});

function batchOf(sightings: number, head: bigint): LaneBatch {
  const all = Array.from({ length: sightings }, (_, i) => ({
    txid: toTxid(new Uint8Array(32).fill(i)),
    timestamp: Nanos.of(BEGUN + BigInt(i)),
  }));
  const place = { epoch: Epoch.of(0), lane: keyOf(2), seq: Seq.of(1), prev: ZERO_DIGEST };
  return { ...place, head: Nanos.of(head), sightings: all, signature: new Uint8Array(64) };
}

function evidence(sightings: number): MessageOf<"evidence"> {
  return { kind: "evidence", first: batchOf(sightings, 1n), second: batchOf(sightings, 2n) };
}

test("S-5, G-6 evidence comes to the chain in each validator's turn, and in two pieces where it is long", () => {
  plant(1, "ACTIVE");
  plant(2, "ACTIVE");
  declarations.accuse(keyOf(2), evidence(1));
  expect(after(10)).toEqual(["evidence.submit"]);
  plant(2, "ACTIVE", Height.of(7));
  expect(after(100)).toHaveLength(1);
  plant(2, "ACTIVE");
  declarations.accuse(keyOf(2), evidence(1_000));
  expect(after(10).slice(1)).toEqual(["evidence.deposit", "evidence.submit"]);
});
