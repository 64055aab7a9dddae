import {
  Committee,
  isValidatorKey,
  message as messageSchema,
  type ValidatorKey,
  type VerificationResult,
  voteDigest,
} from "@touchmark/consensus";
import {
  compareBytes,
  Epoch,
  encode,
  Height,
  isRejection,
  must,
  Nanos,
  secretKeyFromSeed,
  toDigest,
  toId,
  View,
} from "@touchmark/core";
import { nativeHasher, nativeSigner } from "@touchmark/core/native";
import { decodeTransaction, envelopeSchema, signTransaction } from "@touchmark/engine";
import { afterEach, expect, test } from "vitest";
import { VerifierPool } from "../../src/verify/verifier-pool.ts";
import { ledger } from "../test-ledger.ts";

const CHAIN_ID = "pool-0011223344556677";
const AT = 1_790_000_000_000_000_000n;
const schema = envelopeSchema(ledger.registry);
const signerOf = (seed: number) => nativeSigner(secretKeyFromSeed("ed25519", new Uint8Array(32).fill(seed)));
const failures: unknown[] = [];
let pool: VerifierPool | undefined;

function open(threads: number): VerifierPool {
  pool = new VerifierPool({
    ledger,
    chainId: CHAIN_ID,
    threads,
    onFailure: (error) => failures.push(error),
  });
  return pool;
}

afterEach(async () => {
  await pool?.close();
  expect(failures.splice(0)).toEqual([]);
});

function transactionOf(seed: number, at: number, chainId = CHAIN_ID): Uint8Array {
  const transfer = {
    kind: "pay.transfer",
    to: toId("acct", new Uint8Array(20).fill(2)),
    currency: "EUR",
    amount: at,
  };
  const times = { at: Nanos.of(AT + BigInt(at)), validUntil: Nanos.of(AT + BigInt(at) + 1_000n) };
  return signTransaction(schema, nativeHasher, signerOf(seed), {
    chainId,
    for: undefined,
    ...times,
    ops: [transfer],
  });
}

function verifyAll(all: readonly Uint8Array[]): Promise<readonly VerificationResult[]> {
  return must(pool, "an open pool").verifyTransactions(all);
}

test.each([1, 2])(
  "N-60 a pool of %i threads returns the metadata of each valid transaction and the code of each invalid one",
  async (threads) => {
    open(threads);
    const good = Array.from({ length: 300 }, (_, i) => transactionOf((i % 5) + 1, i));
    const forged = transactionOf(1, 1_000).with(-1, 1);
    const bad = [
      forged,
      transactionOf(1, 2_000, "other-0011223344556677"),
      good[0]?.slice(1) ?? forged,
      new Uint8Array(),
    ];
    const results = await verifyAll([...good.slice(0, 100), ...bad, ...good.slice(100)]);
    expect(results.slice(100, 104).map((it) => it.code)).toEqual([
      "BAD_SIGNATURE",
      "WRONG_CHAIN",
      "CODEC_TYPE",
      "CODEC_TRUNCATED",
    ]);
    const metadata = [...results.slice(0, 100), ...results.slice(104)].map((it) => it.metadata);
    good.forEach((bytes, i) => {
      const transaction = decodeTransaction(schema, nativeHasher, bytes);
      if (isRejection(transaction)) throw new Error("the transaction must decode");
      const { txid, sender, validUntil } = transaction;
      expect(metadata[i]).toEqual({ txid, sender, validUntil, bytes: bytes.length });
    });
  },
);

test("N-60, M-2 a message is verified against the committees that are passed in", async () => {
  const verifiers = open(1);
  const signer = signerOf(1);
  const keys = [signer.publicKey]
    .filter((key): key is ValidatorKey => isValidatorKey(key))
    .sort(compareBytes);
  const set = new Committee(Epoch.of(2), keys);
  const at = {
    epoch: Epoch.of(2),
    view: View.of(1),
    height: Height.of(9),
    digest: toDigest(new Uint8Array(32).fill(3)),
  };
  const chain = { chainId: CHAIN_ID, hasher: nativeHasher };
  const signature = signer.sign(voteDigest(chain, "prepare", at));
  const validator = must(set.indexOf(signer.publicKey), "index");
  const encoded = (changed: Uint8Array) =>
    encode(messageSchema, { kind: "prepare", ...at, validator, signature: changed });
  expect(await verifiers.verifyMessage(encoded(signature), [set])).toBe(undefined);
  expect(await verifiers.verifyMessage(encoded(signature), [])).toBe("UNKNOWN_EPOCH");
  expect(await verifiers.verifyMessage(encoded(signature.with(0, (signature[0] ?? 0) ^ 1)), [set])).toBe(
    "BAD_SIGNATURE",
  );
});

test("N-60, N-411 a few small transactions are verified inline with the same results, unless a thread is busy", async () => {
  const verifiers = open(1);
  const valid = transactionOf(1, 1);
  const bodies = [valid, valid.with(-1, (valid.at(-1) ?? 0) ^ 1), valid.slice(0, -1)];
  const inline = verifiers.verifyInline(bodies);
  expect(inline?.map((it) => it.code === undefined)).toEqual([true, false, false]);
  expect(verifiers.verifyInline([...bodies, ...bodies])).toBe(undefined);
  const threaded = verifiers.verifyTransactions(bodies);
  expect(verifiers.verifyInline(bodies)).toBe(undefined);
  expect(await threaded).toEqual(inline);
});

test("N-60 a closed pool delivers no results and reports no failure", async () => {
  const verifiers = open(2);
  let resultCount = 0;
  void verifiers.verifyTransactions([transactionOf(1, 1)]).then(() => {
    resultCount += 1;
  });
  await verifiers.close();
  await new Promise((resolve) => setTimeout(resolve, 20));
  expect(resultCount).toBe(0);
});
