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
  SINGLETON_KEY,
  storeKey,
  TIMESTAMP_TTL,
  validatorSet,
  validators,
  viewOf,
} from "@touchmark/engine";
import { afterEach, beforeEach, expect, test, vi } from "vitest";
import { ValidatorDuties } from "../../src/membership/validator-duties.ts";
import { keyOf, signerOf } from "../p2p/nodes.ts";
import { ledger } from "../test-ledger.ts";

const START = Nanos.of(1_790_000_000_000_000_000n);
const READY_AT = addNanos(START, TIMESTAMP_TTL) + 1n;
const schema = envelopeSchema(ledger.registry);
const entries = new Map<string, Uint8Array>();
let now: bigint = START;
let isCaughtUp = true;
let sent: unknown[] = [];
let duties: ValidatorDuties;

type Status = "JOINING" | "READY" | "ACTIVE";

function setValidator(n: number, status: Status, suspendedAt?: Height): void {
  const runsSince = status === "JOINING" ? START : undefined;
  const record = { participant: toId("acct", new Uint8Array(20)), status, since: START, runsSince };
  const value = encode(validators.value, { ...record, replaces: undefined, suspendedAt });
  entries.set(bytesToKey(storeKey(validators, keyOf(n))), value);
}

/** Runs as node 1. */
beforeEach(() => {
  vi.useFakeTimers();
  [now, isCaughtUp, sent] = [START, true, []];
  entries.clear();
  const current = [1, 2].map(keyOf).sort(compareBytes);
  const set = encode(validatorSet.value, { epoch: Epoch.of(0), current, members: current });
  entries.set(bytesToKey(storeKey(validatorSet, SINGLETON_KEY)), set);
  duties = createDuties();
});

function createDuties(): ValidatorDuties {
  return new ValidatorDuties({
    ledger,
    chainId: "chain",
    hasher: nativeHasher,
    signer: signerOf(1),
    view: viewOf({ get: (key) => entries.get(bytesToKey(key)) }),
    clock: { now: () => Nanos.of(now) },
    isCaughtUp: () => isCaughtUp,
    submit: (bytes) => {
      const transaction = decodeTransaction(schema, nativeHasher, bytes);
      if (isRejection(transaction)) throw new Error(transaction.code);
      sent.push(...transaction.ops.map((it) => it.kind));
    },
    log: () => undefined,
  });
}

afterEach(() => {
  duties.close();
  vi.useRealTimers();
});

function after(seconds: number): readonly unknown[] {
  for (let i = 0; i < seconds; i++) {
    now += 1_000_000_000n;
    vi.advanceTimersByTime(1_000);
  }
  return sent;
}

test("E-2 a joiner submits validator.ready once its lane has run for the timestamp lifetime and it is caught up", () => {
  setValidator(1, "JOINING");
  now = READY_AT - 2_000_000_000n;
  expect(after(1)).toEqual([]);
  isCaughtUp = false;
  expect(after(5)).toEqual([]);
  isCaughtUp = true;
  expect(after(10)).toEqual(["validator.ready"]);
  // It is resubmitted until it takes effect.
  expect(after(30)).toHaveLength(2);
  setValidator(1, "READY");
  expect(after(100)).toHaveLength(2);
});

function batchOf(sightings: number, head: bigint): LaneBatch {
  const all = Array.from({ length: sightings }, (_, i) => ({
    txid: toTxid(new Uint8Array(32).fill(i)),
    timestamp: Nanos.of(START + BigInt(i)),
  }));
  const header = { epoch: Epoch.of(0), lane: keyOf(2), seq: Seq.of(1), prev: ZERO_DIGEST };
  return { ...header, head: Nanos.of(head), sightings: all, signature: new Uint8Array(64) };
}

function evidence(sightings: number): MessageOf<"evidence"> {
  return { kind: "evidence", first: batchOf(sightings, 1n), second: batchOf(sightings, 2n) };
}

test("S-5, G-6 evidence is submitted in the validator's turn, in two transactions if it is large", () => {
  setValidator(1, "ACTIVE");
  setValidator(2, "ACTIVE");
  duties.reportEvidence(keyOf(2), evidence(1));
  expect(after(10)).toEqual(["evidence.submit"]);
  setValidator(2, "ACTIVE", Height.of(7));
  expect(after(100)).toHaveLength(1);
  setValidator(2, "ACTIVE");
  duties.reportEvidence(keyOf(2), evidence(1_000));
  expect(after(10).slice(1)).toEqual(["evidence.deposit", "evidence.submit"]);
});

test("a domain's duties run only while the validator is active and caught up", () => {
  duties.whileActive = () => void sent.push("duty");
  setValidator(1, "READY");
  expect(after(5)).toEqual([]);
  setValidator(1, "ACTIVE");
  isCaughtUp = false;
  expect(after(5)).toEqual([]);
  isCaughtUp = true;
  expect(after(1)).toEqual(["duty"]);
});
