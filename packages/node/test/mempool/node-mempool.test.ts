import {
  defaultParams,
  isValidatorKey,
  type MempoolInput,
  type PeerKey,
  type SubmitResult,
  type VerificationResult,
} from "@touchmark/consensus";
import {
  bytesToKey,
  decode,
  encode,
  isRejection,
  must,
  Nanos,
  secretKeyFromSeed,
  type Txid,
  toId,
  toTxid,
} from "@touchmark/core";
import { nativeHasher, nativeSigner, nativeVerifier } from "@touchmark/core/native";
import {
  decodeTransaction,
  envelopeSchema,
  signedItemOf,
  signTransaction,
  toMetadata,
} from "@touchmark/engine";
import { expect, test } from "vitest";
import { NodeMempool } from "../../src/mempool/node-mempool.ts";
import { bodiesRequest, bundle } from "../../src/mempool/ports.ts";
import { ledger } from "../test-ledger.ts";

const CHAIN_ID = "gate-0011223344556677";
const NOW = 1_790_000_000_000_000_000n;
const schema = envelopeSchema(ledger.registry);
const signerOf = (seed: number) => nativeSigner(secretKeyFromSeed("ed25519", new Uint8Array(32).fill(seed)));
const signer = signerOf(1);

function peerOf(seed: number): PeerKey {
  const key = new Uint8Array(32).fill(seed);
  if (!isValidatorKey(key)) throw new Error("a validator key must have 32 bytes");
  return key;
}

const BUDGET = { id: { payer: undefined, isReserve: false, key: undefined }, bytesPerDay: 2 ** 40 };
const ALLOWANCE = { regular: [BUDGET], reserve: BUDGET, overhead: 0 };

const [EVE, BOB] = [peerOf(8), peerOf(9)];

function transactionOf(number: number, { validFor = 60_000_000_000n, chainId = CHAIN_ID } = {}): Uint8Array {
  const to = toId("acct", new Uint8Array(20).fill(2));
  const ops = [{ kind: "pay.transfer", to, currency: "EUR", amount: number }];
  const times = { at: Nanos.of(NOW + BigInt(number)), validUntil: Nanos.of(NOW + validFor) };
  return signTransaction(schema, nativeHasher, signer, { chainId, for: undefined, ...times, ops });
}

function verify(bytes: Uint8Array): VerificationResult {
  const transaction = decodeTransaction(schema, nativeHasher, bytes);
  if (isRejection(transaction)) return { metadata: undefined, code: transaction.code };
  const isValid = nativeVerifier.verify(signedItemOf(nativeHasher, transaction, bytes));
  return isValid
    ? { metadata: toMetadata(transaction), code: undefined }
    : { metadata: undefined, code: "BAD_SIGNATURE" };
}

const txidOf = (bytes: Uint8Array): Txid => toTxid(nativeHasher.sha256(bytes));

/** A mempool whose verifier and WAL make progress only when the test says so. */
class Rig {
  readonly inputs: MempoolInput[] = [];
  readonly sent: { readonly to: PeerKey; readonly transactions: readonly Uint8Array[] }[] = [];
  readonly faults: string[] = [];
  readonly stored = new Map<string, Uint8Array>();
  readonly inBlocks = new Map<string, Uint8Array>();
  requested: readonly Txid[] = [];
  reply: Uint8Array = encode(bundle, []);
  declines: string | undefined;
  isReplicaRunning = true;
  readonly stages: string[] = [];
  readonly mempool: NodeMempool;
  private readonly pendingVerifications: (() => void)[] = [];
  private readonly durable: (() => void)[] = [];

  constructor() {
    this.mempool = new NodeMempool({
      registry: ledger.registry,
      chainId: CHAIN_ID,
      params: defaultParams(4),
      hasher: nativeHasher,
      clock: { now: () => Nanos.of(NOW) },
      wal: {
        storeBody: (bytes) => this.stored.set(bytesToKey(txidOf(bytes)), bytes),
        afterNextWrite: (run) => this.durable.push(run),
      },
      verifier: {
        size: 1,
        verifyInline: () => undefined,
        verifyTransactions: (bodies) =>
          new Promise((resolve) => this.pendingVerifications.push(() => resolve(bodies.map(verify)))),
      },
      peers: {
        others: [EVE, BOB],
        send: (to, frame) => this.sent.push({ to, transactions: must(listOf(frame), "a bundle") }),
        request: (_, body) => {
          const requested = decode(bodiesRequest, body);
          if (!isRejection(requested)) this.requested = requested;
          return Promise.resolve(this.reply);
        },
        pause: () => undefined,
        resume: () => undefined,
        fault: (from, fault) => this.faults.push(`${from === EVE ? "eve" : "?"} ${fault}`),
      },
      blocks: { bodyOf: (txid) => this.inBlocks.get(bytesToKey(txid)) },
      stages: {
        begin: () => this.stages.push("begin"),
        passed: (_, stage) => this.stages.push(stage),
        forget: () => this.stages.push("forget"),
      },
      ledger: {
        allowanceOf: () => ALLOWANCE,
        budgetLevel: () => 0n,
        refundedBytes: () => 0,
      },
      isReplicaRunning: () => this.isReplicaRunning,
      step: (input) => {
        this.inputs.push(input);
        if (input.kind !== "checked" || this.declines === undefined) return;
        for (const { transaction } of input.bodies)
          this.mempool.core.declined(must(transaction, "a transaction").txid, this.declines);
      },
    });
  }

  async submit(bytes: Uint8Array, from?: PeerKey): Promise<SubmitResult> {
    const [result] = await this.mempool.submit([bytes], from);
    return must(result, "a result");
  }

  /** The references that the replica received as arrived, in order. */
  get arrived(): readonly number[] {
    return this.inputs.flatMap((it) => (it.kind === "arrived" ? it.refs : []));
  }

  /** For each verified transaction, whether it was valid. */
  get checked(): readonly boolean[] {
    return this.inputs.flatMap((it) =>
      it.kind === "checked" ? it.bodies.map(({ transaction }) => transaction !== undefined) : [],
    );
  }

  kinds(): readonly string[] {
    return this.inputs.map((it) => it.kind);
  }

  /** Lets the mempool read what has arrived and send it to the verifier. */
  async read(): Promise<void> {
    await new Promise((resolve) => setImmediate(resolve));
  }

  async verifyAll(): Promise<void> {
    for (await this.read(); this.pendingVerifications.length > 0; await this.read())
      for (const finish of this.pendingVerifications.splice(0)) finish();
  }

  async settle(): Promise<void> {
    await this.verifyAll();
    for (const run of this.durable.splice(0)) run();
    await this.read();
  }
}

function listOf(frame: Uint8Array): readonly Uint8Array[] | undefined {
  const found = decode(bundle, frame);
  return isRejection(found) ? undefined : found;
}

test("N-61, S-1 a client's transaction is timestamped before verification, acknowledged once durable, and gossiped", async () => {
  const rig = new Rig();
  const bytes = transactionOf(1);
  let result: unknown;
  void rig.submit(bytes).then((outcome) => {
    result = outcome;
  });
  await rig.read();
  expect(rig.kinds()).toEqual(["arrived"]);
  await rig.verifyAll();
  expect(rig.kinds()).toEqual(["arrived", "checked"]);
  await Promise.resolve();
  expect(result).toBe(undefined);
  expect(rig.stored.size).toBe(1);
  await rig.settle();
  expect(result).toEqual({ status: "received", txid: txidOf(bytes) });
  expect(rig.sent).toEqual([EVE, BOB].map((to) => ({ to, transactions: [bytes] })));
  expect(rig.mempool.bodyOf(txidOf(bytes))).toEqual(bytes);
  expect(rig.stages).toEqual(["begin", "arrive", "verify"]);
});

test("N-61 identical bytes are processed once, however often and from wherever they arrive", async () => {
  const rig = new Rig();
  const bytes = transactionOf(1);
  const results = [rig.submit(bytes), rig.submit(bytes)];
  rig.mempool.receiveBundle(EVE, encode(bundle, [bytes]));
  await rig.settle();
  results.push(rig.submit(bytes));
  await rig.settle();
  const received = { status: "received", txid: txidOf(bytes) };
  expect(await Promise.all(results)).toEqual([received, received, received]);
  expect(rig.kinds()).toEqual(["arrived", "checked"]);
});

test("N-61 invalid transactions are rejected with a code and are neither stored nor gossiped", async () => {
  const rig = new Rig();
  const forged = transactionOf(1).with(-1, 3);
  const bad = [
    new Uint8Array(70_000),
    transactionOf(1, { chainId: "else-0011223344556677" }),
    Uint8Array.of(1),
    forged,
  ];
  const results = bad.map((bytes) => rig.submit(bytes));
  await rig.settle();
  expect((await Promise.all(results)).map((it) => it.status === "rejected" && it.code)).toEqual([
    "TRANSACTION_TOO_LONG",
    "NO_TRANSACTION",
    "NO_TRANSACTION",
    "BAD_SIGNATURE",
  ]);
  expect(rig.checked).toEqual([false]);
  expect([rig.stored.size, rig.sent.length]).toEqual([0, 0]);
});

test("N-61, S-2 a client gets the replica's reason for declining, and an expiring transaction is not gossiped", async () => {
  const rig = new Rig();
  rig.declines = "WINDOW";
  const outcome = rig.submit(transactionOf(1, { validFor: 1_000_000n }));
  await rig.settle();
  expect(await outcome).toEqual({ status: "rejected", code: "OUTSIDE_WINDOW" });
  expect(rig.sent).toEqual([]);
  rig.declines = "BUSY";
  const other = rig.submit(transactionOf(2));
  await rig.settle();
  expect(await other).toEqual({ status: "busy" });
});

test("N-61, S-1 a transaction that is not verified in time gets a new timestamp", async () => {
  const rig = new Rig();
  const outcome = rig.submit(transactionOf(1));
  await rig.read();
  rig.mempool.core.dropped(rig.arrived);
  await rig.settle();
  expect(rig.kinds()).toEqual(["arrived", "arrived", "checked"]);
  expect((await outcome).status).toBe("received");
});

test("N-61, S-2 transactions from a bundle are accepted but not gossiped again, and a malformed bundle is rejected", async () => {
  const rig = new Rig();
  expect(rig.mempool.receiveBundle(EVE, encode(bundle, [transactionOf(1), transactionOf(2)]))).toBe(true);
  expect(rig.mempool.receiveBundle(EVE, Uint8Array.of(0x91))).toBe(false);
  await rig.settle();
  // Transactions that arrive together reach the replica in one step, and so do their results.
  expect(rig.kinds()).toEqual(["arrived", "checked"]);
  expect(rig.checked).toEqual([true, true]);
  expect(rig.sent).toEqual([]);
});

test("N-61, S-2 requested bodies are served from memory and from blocks, and unrequested bodies are ignored", async () => {
  const rig = new Rig();
  const [pending, ordered, missing, other] = [1, 2, 3, 4].map((i) => transactionOf(i)) as [
    Uint8Array,
    Uint8Array,
    Uint8Array,
    Uint8Array,
  ];
  void rig.submit(pending);
  await rig.settle();
  rig.inBlocks.set(bytesToKey(txidOf(ordered)), ordered);
  const requested = encode(bodiesRequest, [pending, ordered, missing].map(txidOf));
  expect(listOf(must(rig.mempool.serveBodies(requested), "a response"))).toEqual([pending, ordered]);
  expect(rig.mempool.serveBodies(Uint8Array.of(1))).toBe(undefined);

  const before = rig.inputs.length;
  rig.reply = encode(bundle, [other, missing]);
  rig.mempool.core.fetch([txidOf(missing)], [EVE]);
  await rig.settle();
  await rig.settle();
  expect(rig.requested).toEqual([txidOf(missing)]);
  expect(rig.inputs.slice(before).map((it) => it.kind)).toEqual(["arrived", "checked"]);
  expect(rig.mempool.bodyOf(txidOf(other))).toBe(undefined);
});

test("N-61 recovery loads the bodies from the WAL and reports those that were released", async () => {
  const rig = new Rig();
  const bytes = transactionOf(1);
  const metadata = must(verify(bytes).metadata, "metadata");
  const record = { kind: "body", transaction: metadata, arrived: Nanos.of(NOW) } as const;
  // The body was released, for example because it expired.
  expect([...rig.mempool.restore([record], new Map())]).toEqual([bytesToKey(metadata.txid)]);
  expect(rig.mempool.bodyOf(metadata.txid)).toBe(undefined);
  const orphan = transactionOf(2);
  const recovered = new Map([bytes, orphan].map((it) => [bytesToKey(txidOf(it)), it]));
  expect(rig.mempool.restore([record], recovered).size).toBe(0);
  expect(rig.mempool.bodyOf(txidOf(orphan))).toBe(undefined);
  expect(rig.mempool.bodyOf(metadata.txid)).toEqual(bytes);
  rig.mempool.core.release([metadata.txid]);
  await rig.settle();
  expect(rig.mempool.bodyOf(metadata.txid)).toBe(undefined);
});

test("N-56 invalid transactions in a bundle penalise the peer, and invalid client transactions do not", async () => {
  const rig = new Rig();
  const good = transactionOf(1);
  const forged = transactionOf(2);
  forged[forged.length - 1] = (forged.at(-1) ?? 0) ^ 1;
  // A transaction that does not decode may come from a newer version.
  const undecodable = good.slice(0, -10);
  const foreign = transactionOf(3, { chainId: "other-0011223344556677" });
  rig.mempool.receiveBundle(EVE, encode(bundle, [good, undecodable]));
  await rig.settle();
  expect(rig.faults).toEqual([]);
  rig.mempool.receiveBundle(EVE, encode(bundle, [forged, foreign]));
  void rig.submit(forged.slice());
  const own = transactionOf(4);
  own[own.length - 1] = (own.at(-1) ?? 0) ^ 1;
  void rig.submit(own);
  await rig.settle();
  expect(rig.faults).toEqual(["eve TRANSACTION", "eve TRANSACTION"]);
  // N-67: followers forward transactions unverified.
  const forwarded = transactionOf(6);
  forwarded[forwarded.length - 1] = (forwarded.at(-1) ?? 0) ^ 1;
  void rig.submit(forwarded, EVE);
  void rig.submit(Uint8Array.of(1), EVE);
  await rig.settle();
  expect(rig.faults).toHaveLength(2);
  // A verification that is too late for a timestamp still counts for the penalty.
  const late = transactionOf(5);
  late[late.length - 1] = (late.at(-1) ?? 0) ^ 1;
  rig.mempool.receiveBundle(EVE, encode(bundle, [late]));
  await rig.read();
  rig.mempool.core.dropped(rig.arrived.slice(-1));
  await rig.settle();
  expect(rig.faults).toHaveLength(3);
});

test("N-412 a transaction is not acknowledged if the replica stops while it is being verified", async () => {
  const rig = new Rig();
  const result = rig.submit(transactionOf(1));
  await rig.read();
  rig.isReplicaRunning = false;
  await rig.settle();
  expect(await result).toEqual({ status: "busy" });
});
