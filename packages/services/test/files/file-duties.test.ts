import { bytesToKey, encode, isRejection, Nanos, SECOND, toId } from "@touchmark/core";
import { nativeHasher } from "@touchmark/core/native";
import { ValidatorDuties } from "@touchmark/node/membership/validator-duties";
import {
  decodeTransaction,
  encryptionKeys,
  envelopeSchema,
  type Keyspace,
  missingReports,
  registry,
  storeKey,
  viewOf,
} from "@touchmark/state";
import { expect, onTestFinished, test } from "vitest";
import { keyOf, signerOf } from "../../../node/test/p2p/nodes.ts";
import { FileDuties } from "../../src/files/file-duties.ts";
import { nodeLedger } from "../../src/ledger/node-ledger.ts";

const OPERATOR = toId("acct", new Uint8Array(20));

function createValidator(encryptionKey?: Uint8Array) {
  const entries = new Map<string, Uint8Array>();
  const sent: string[] = [];
  let now = 1_790_000_000n * SECOND;
  const duties = new ValidatorDuties({
    ledger: nodeLedger,
    chainId: "chain",
    hasher: nativeHasher,
    signer: signerOf(1),
    view: viewOf({ get: (key) => entries.get(bytesToKey(key)) }),
    clock: { now: () => Nanos.of(now) },
    isCaughtUp: () => true,
    submit: (bytes) => {
      const transaction = decodeTransaction(envelopeSchema(registry), nativeHasher, bytes);
      if (isRejection(transaction)) throw new Error(transaction.code);
      sent.push(...transaction.ops.map((it) => it.kind));
    },
    log: () => undefined,
  });
  onTestFinished(() => duties.close());
  const files = new FileDuties(duties, encryptionKey);
  return {
    files,
    sent,
    store: <K, V>(space: Keyspace<K, V>, key: K, value: V) =>
      entries.set(bytesToKey(storeKey(space, key)), encode(space.value, value)),
    pollAfter(seconds: number): readonly string[] {
      now += BigInt(seconds) * SECOND;
      duties.whileActive(OPERATOR);
      return sent;
    },
  };
}

test("N-191 an active validator submits its encryption key until the ledger has that key", () => {
  const [old, newest] = [new Uint8Array(32).fill(1), new Uint8Array(32).fill(2)];
  const { store, pollAfter } = createValidator(newest);
  store(encryptionKeys, OPERATOR, old);
  expect(pollAfter(1)).toEqual(["custodian.setKey"]);
  expect(pollAfter(29)).toHaveLength(1);
  expect(pollAfter(1)).toHaveLength(2);
  store(encryptionKeys, OPERATOR, newest);
  expect(pollAfter(100)).toHaveLength(2);
});

test("F-12 a validator reports missing files at most every 15 minutes, and none that it has reported", () => {
  const { files, sent, store, pollAfter } = createValidator();
  const id = toId("file", new Uint8Array(20));
  const reportsAfter = (seconds: number) => {
    pollAfter(seconds);
    files.reportMissing([id]);
    return sent.length;
  };
  expect([0, 899, 1].map(reportsAfter)).toEqual([1, 1, 2]);
  store(missingReports, id, [keyOf(1)]);
  expect(reportsAfter(900)).toBe(2);
});
