import { MessageChannel } from "node:worker_threads";
import { must, type SignedItem, secretKeyFromSeed } from "@touchmark/core";
import { nativeSigner, nativeVerifier } from "@touchmark/core/native";
import { afterEach, expect, test } from "vitest";
import { SharedVerifier } from "../../src/verify/shared-checks.ts";
import { VerifierPool } from "../../src/verify/verifier-pool.ts";
import { ledger } from "../test-ledger.ts";

const failures: unknown[] = [];
let pool: VerifierPool | undefined;

afterEach(async () => {
  await pool?.close();
  pool = undefined;
  expect(failures.splice(0)).toEqual([]);
});

/** Every third item has an invalid signature. */
function itemsOf(count: number): readonly SignedItem[] {
  return Array.from({ length: count }, (_, i) => {
    const algorithm = i % 2 === 0 ? "p256" : "ed25519";
    const signer = nativeSigner(secretKeyFromSeed(algorithm, new Uint8Array(32).fill(1 + (i % 200))));
    const message = new Uint8Array(32).fill(i);
    const signature = signer.sign(i % 3 === 0 ? message.map((it) => it ^ 1) : message);
    return { algorithm, publicKey: signer.publicKey, message, signature };
  });
}

function verifyAll(verifier: SharedVerifier, items: readonly SignedItem[]): readonly boolean[] {
  return items.map((it) => verifier.verify(it));
}

test("N-62 shared verification gives the same results as verifying on one thread", () => {
  pool = new VerifierPool({
    ledger,
    chainId: "x",
    threads: 2,
    onFailure: (error) => failures.push(error),
  });
  const verifier = new SharedVerifier();
  verifier.useVerifiers(pool.executorPorts);
  for (const count of [1, 2, 300]) {
    const items = itemsOf(count);
    verifier.preverify(items);
    expect(verifyAll(verifier, items)).toEqual(items.map((it) => nativeVerifier.verify(it)));
  }
});

test("N-62 verification completes when the helper threads never respond", () => {
  const { port1, port2 } = new MessageChannel();
  const verifier = new SharedVerifier();
  verifier.useVerifiers([port1]);
  const items = itemsOf(40);
  verifier.preverify(items);
  expect(verifyAll(verifier, items.toReversed())).toEqual(
    items.toReversed().map((it) => nativeVerifier.verify(it)),
  );
  port2.close();
});

test("N-62 a shared result is not reused for an item that differs in any field", () => {
  const { port1, port2 } = new MessageChannel();
  const verifier = new SharedVerifier();
  verifier.useVerifiers([port1]);
  const items = itemsOf(5);
  verifier.preverify(items);
  const [good, other] = [must(items[4], "a valid item"), must(items[2], "another")];
  expect(verifier.verify(good)).toBe(true);
  for (const part of ["publicKey", "message", "signature"] as const) {
    expect(verifier.verify({ ...good, [part]: other[part] })).toBe(false);
    // The invalid item's result must not affect the valid one.
    expect(verifier.verify(good)).toBe(true);
  }
  port2.close();
});
