import type { SubmitResponse } from "@touchmark/api";
import { isValidatorKey } from "@touchmark/consensus";
import {
  Amount,
  bytesToHex,
  Duration,
  Epoch,
  ID_BYTES,
  Nanos,
  Prng,
  portableHasher,
  type Signer,
  toId,
  utf8ToBytes,
} from "@touchmark/core";
import type { TrustPoint } from "@touchmark/light";
import { keyFromSeed, signerOf } from "@touchmark/light";
import { afterEach, expect, test, vi } from "vitest";
import { sampleSize } from "../../../test/support/sample-size.ts";
import { ApiError, isOutcomeUnknown } from "../src/errors.ts";
import { Api, type Wait } from "../src/http/api.ts";
import { type Outcome, Submitter } from "../src/submission/submit.ts";
import { op, type SignedTransaction, TransactionBuilder } from "../src/submission/transaction.ts";
import { FakeLedger, FakeNode } from "./fake-nodes.ts";

const nodes: FakeNode[] = [];

afterEach(async () => {
  await Promise.all(nodes.splice(0).map((it) => it.stop()));
});

const ACCOUNT = toId("acct", portableHasher.sha256(utf8ToBytes("a")).slice(0, ID_BYTES));

function transfer() {
  return op("pay.transfer", { to: ACCOUNT, currency: "EUR", amount: Amount.of(5) });
}

/** A signer that counts its signatures. */
function countingSigner(seed: number): { readonly signer: Signer; readonly count: () => number } {
  const signer = signerOf(keyFromSeed(new Uint8Array(32).fill(seed)));
  let signatures = 0;
  const sign = (message: Uint8Array) => {
    signatures++;
    return signer.sign(message);
  };
  return { signer: { ...signer, sign }, count: () => signatures };
}

async function network(seed: number, faultRate: number, count: number) {
  const prng = new Prng(seed);
  const ledger = new FakeLedger(prng.fork("ledger"));
  const fakeNodes = Array.from(
    { length: count },
    (_, i) => new FakeNode(ledger, prng.fork(`node ${i}`), faultRate),
  );
  nodes.push(...fakeNodes);
  await Promise.all(fakeNodes.map((it) => it.start()));
  // Only a faulty node hangs. An early timeout is then one more fault that the submitter must tolerate.
  const timeoutMs = faultRate > 0 ? 60 : 60_000;
  const apis = fakeNodes.map((it) => new Api({ url: it.url, timeoutMs, waitTimeoutMs: timeoutMs }));
  const retryTimer = {
    sleep: (_ms: number) => {
      ledger.tick();
      return new Promise<void>((resolve) => setImmediate(resolve));
    },
    random: () => prng.fraction(),
  };
  return { prng, ledger, submitter: new Submitter({ apis, retryTimer }) };
}

function describeOutcome(outcome: Outcome, executions: number): string {
  const happened = executions === 1 ? "done once" : executions === 0 ? "never done" : "done twice";
  return `${outcome.kind}, ${happened}`;
}

const CONSISTENT_OUTCOMES = ["ok, done once", "expired, never done"];

test.each(Array.from({ length: sampleSize({ quick: 2, full: 8 }) }, (_, i) => i + 1))(
  "N-83 with faulty nodes, a transaction is signed once and its reported outcome is true (seed %i)",
  async (seed) => {
    const { prng, ledger, submitter } = await network(seed, 0.5, 4);
    const { signer, count } = countingSigner(seed);
    const results: { readonly transaction: SignedTransaction; readonly outcome: Outcome }[] = [];
    for (let i = 0; i < 16; i++) {
      const validFor = Duration.of(BigInt(prng.between(0, 60)) * 1_000_000_000n);
      const now = () => Nanos.of(ledger.horizon);
      const builder = new TransactionBuilder({ chainId: "story-0011223344556677", signer, validFor, now });
      const transaction = builder.build(transfer());
      results.push({ transaction, outcome: await submitter.submit(transaction) });
    }
    ledger.tick(1_000);
    for (const { transaction, outcome } of results) {
      const executions = ledger.executed.get(bytesToHex(transaction.txid)) ?? 0;
      expect(CONSISTENT_OUTCOMES, `seed ${seed}`).toContain(describeOutcome(outcome, executions));
    }
    expect(count()).toBe(results.length);
    expect(new Set(results.map((it) => bytesToHex(it.transaction.txid))).size).toBe(results.length);
  },
);

test("N-83 if no node responds before the timeout, submit fails with OUTCOME_PENDING", async () => {
  const { ledger, submitter } = await network(8, 0, 1);
  await nodes[0]?.stop();
  const now = () => Nanos.of(ledger.horizon);
  const transaction = new TransactionBuilder({ chainId: "c", signer: countingSigner(8).signer, now }).build(
    transfer(),
  );
  const pending = submitter.submit(transaction, { timeoutMs: 200 });
  await expect(pending).rejects.toMatchObject({
    code: "OUTCOME_PENDING",
    subject: bytesToHex(transaction.txid),
  });
});

/** Submits to nodes that respond only when the test says so. */
function submitToManualNodes(count: number, wait: Wait, trusted?: TrustPoint) {
  const transaction = new TransactionBuilder({ chainId: "c", signer: countingSigner(1).signer }).build(
    transfer(),
  );
  const asked = new Map<number, AbortSignal | undefined>();
  const responses = Array.from({ length: count }, () => Promise.withResolvers<SubmitResponse>());
  const apis = responses.map(({ promise }, node) => {
    const api = new Api({ url: "http://127.0.0.1:1" });
    vi.spyOn(api, "submit").mockImplementation((_, { signal }) => {
      asked.set(node, signal);
      return promise;
    });
    return api;
  });
  const retryTimer = { sleep: () => new Promise<void>(() => undefined), random: () => 0 };
  const onOutcome = vi.fn();
  void new Submitter({ apis, trusted, retryTimer }).submit(transaction, { wait }).then(onOutcome);
  const respond = (node: number, status: "received" | "ok" | "busy") => {
    if (status === "busy")
      responses[node]?.reject(new ApiError({ code: "NODE_BUSY", status: 503, title: "", detail: "" }));
    else responses[node]?.resolve({ txid: transaction.txid, status, height: undefined, failure: undefined });
    return new Promise((resolve) => setImmediate(resolve));
  };
  return { asked, onOutcome, respond };
}

test.each([
  [1, 4, 1],
  [2, 4, 2],
  [3, 3, 1],
  [5, 7, 3],
  [4, 1, 2],
])(
  "N-83 a client with %i nodes that knows of %i validators sends to %i before any responds",
  async (count, length, expected) => {
    const keys: Uint8Array[] = Array.from({ length }, (_, i) => new Uint8Array(32).fill(i));
    const validators = keys.filter(isValidatorKey);
    const { asked } = submitToManualNodes(count, "final", { chainId: "c", epoch: Epoch.of(0), validators });
    await expect.poll(() => asked.size).toBeGreaterThan(0);
    expect(asked.size).toBe(expected);
  },
);

test.each([0, 1])(
  "N-83 if node %i is busy, a third node is asked while the other holds the transaction",
  async (busy) => {
    const { asked, respond } = submitToManualNodes(4, "final");
    await respond(busy, "busy");
    expect(new Set(asked.keys())).toEqual(new Set([0, 1, 2]));
  },
);

test("N-83 one node's claim to have received a transaction does not cancel the other request", async () => {
  const { asked, onOutcome, respond } = submitToManualNodes(4, "received");
  await respond(0, "received");
  expect(asked.get(1)?.aborted).toBe(false);
  expect(onOutcome).not.toHaveBeenCalled();
  await respond(1, "received");
  expect(onOutcome).toHaveBeenCalledWith(expect.objectContaining({ kind: "received" }));
});

test("N-83 a final outcome does not wait for a silent node, and cancels its request", async () => {
  const { asked, onOutcome, respond } = submitToManualNodes(4, "final");
  await respond(0, "ok");
  expect(onOutcome).toHaveBeenCalledWith(expect.objectContaining({ kind: "ok" }));
  expect(asked.get(1)?.aborted).toBe(true);
});

/** Each node gives one error to its first 20 requests. The next request ends the submission. */
async function submitToFailingNodes(...codes: readonly string[]) {
  const stop = new AbortController();
  const apis = codes.map((code) => {
    const api = new Api({ url: "http://127.0.0.1:1" });
    const error = new ApiError({ code, status: code === "NODE_BUSY" ? 503 : 422, title: code, detail: "" });
    const submit = vi.spyOn(api, "submit").mockImplementation(() => {
      if (submit.mock.calls.length > 20) stop.abort();
      return Promise.reject(error);
    });
    return api;
  });
  const submitter = new Submitter({ apis, retryTimer: { sleep: () => Promise.resolve(), random: () => 0 } });
  const builder = new TransactionBuilder({ chainId: "c", signer: countingSigner(1).signer });
  return await submitter
    .submit(builder.build(transfer()), { signal: stop.signal })
    .catch((it: unknown) => it);
}

test.each([
  [["BUDGET_EXCEEDED"], "BUDGET_EXCEEDED"],
  [["BUDGET_EXCEEDED", "NODE_BUSY", "BUDGET_EXCEEDED"], "BUDGET_EXCEEDED"],
  [["BUDGET_EXCEEDED", "NODE_BUSY"], "OUTCOME_PENDING"],
])("N-83 if the nodes respond with %j, submit fails with %s and reports no outcome", async (codes, code) => {
  const error = await submitToFailingNodes(...codes);
  expect(error).toMatchObject({ code, advice: expect.stringContaining("may still execute") });
  expect(isOutcomeUnknown(error)).toBe(true);
});
