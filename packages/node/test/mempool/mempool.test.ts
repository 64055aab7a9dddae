import { defaultParams, isValidatorKey, type PeerKey } from "@touchmark/consensus";
import {
  bytesToKey,
  decode,
  encode,
  equalBytes,
  Height,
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
  registry,
  signedItemOf,
  signTransaction,
  toMetadata,
} from "@touchmark/state";
import { expect, test } from "vitest";
import { Mempool } from "../../src/mempool/mempool.ts";
import { bodiesRequest, bundle, type MempoolInput } from "../../src/mempool/ports.ts";
import type { VerificationResult } from "../../src/verify/verifier-pool.ts";

const CHAIN_ID = "gate-0011223344556677";
const NOW = 1_790_000_000_000_000_000n;
const schema = envelopeSchema(registry);
const signerOf = (seed: number) => nativeSigner(secretKeyFromSeed("ed25519", new Uint8Array(32).fill(seed)));
const [signer, another] = [signerOf(1), signerOf(2)];

function peerOf(seed: number): PeerKey {
  const key = new Uint8Array(32).fill(seed);
  if (!isValidatorKey(key)) throw new Error("a validator key must have 32 bytes");
  return key;
}

const [EVE, BOB] = [peerOf(8), peerOf(9)];

function transactionOf(
  number: number,
  { validFor = 60_000_000_000n, chainId = CHAIN_ID, text = "", by = signer } = {},
): Uint8Array {
  const to = toId("acct", new Uint8Array(20).fill(2));
  const ops = [{ kind: "pay.transfer", to, currency: "EUR", amount: number + text.length }];
  const times = { at: Nanos.of(NOW + BigInt(number)), validUntil: Nanos.of(NOW + validFor) };
  return signTransaction(schema, nativeHasher, by, { chainId, for: undefined, ...times, ops });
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
  readonly paused: PeerKey[] = [];
  readonly faults: string[] = [];
  readonly stored = new Map<string, Uint8Array>();
  readonly inBlocks = new Map<string, Uint8Array>();
  requested: readonly Txid[] = [];
  reply: Uint8Array = encode(bundle, []);
  declines: string | undefined;
  unknownSenders: readonly Uint8Array[] = [];
  now: bigint = NOW;
  readonly stages: string[] = [];
  readonly mempool: Mempool;
  private height = Height.of(1);
  private readonly pendingVerifications: (() => void)[] = [];
  private readonly durable: (() => void)[] = [];

  constructor() {
    this.mempool = new Mempool({
      chainId: CHAIN_ID,
      params: defaultParams(4),
      hasher: nativeHasher,
      clock: { now: () => Nanos.of(this.now) },
      wal: {
        storeBody: (bytes) => this.stored.set(bytesToKey(txidOf(bytes)), bytes),
        whenDurable: (run) => this.durable.push(run),
      },
      verifier: {
        verifyTransaction: (bytes, onResult) => this.pendingVerifications.push(() => onResult(verify(bytes))),
      },
      peers: {
        others: [EVE, BOB],
        send: (to, frame) => this.sent.push({ to, transactions: must(listOf(frame), "a bundle") }),
        request: (_, body) => {
          const requested = decode(bodiesRequest, body);
          if (!isRejection(requested)) this.requested = requested;
          return Promise.resolve(this.reply);
        },
        pause: (peer) => {
          if (!this.paused.includes(peer)) this.paused.push(peer);
        },
        resume: (peer) => this.paused.splice(this.paused.indexOf(peer), 1),
        fault: (from, fault) => this.faults.push(`${from === EVE ? "eve" : "?"} ${fault}`),
      },
      blocks: { bodyOf: (txid) => this.inBlocks.get(bytesToKey(txid)) },
      stages: {
        begin: () => this.stages.push("begin"),
        passed: (_, stage) => this.stages.push(stage),
        forget: () => this.stages.push("forget"),
      },
      accepts: (sender) => !this.unknownSenders.some((it) => equalBytes(it, sender)),
      step: (input) => {
        this.inputs.push(input);
        if (input.kind !== "checked" || this.declines === undefined) return;
        for (const { transaction } of input.bodies)
          this.mempool.declined(must(transaction, "a transaction").txid, this.declines);
      },
    });
  }

  /** Orders and executes the transactions in the next block. */
  execute(transactions: readonly Uint8Array[]): void {
    this.height = Height.of(this.height + 1);
    this.mempool.ordered({
      height: this.height,
      transactions: transactions.map((it) => ({ txid: txidOf(it) })),
    });
    this.mempool.executed(this.height);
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
  void rig.mempool.submit(bytes).then((outcome) => {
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
  const results = [rig.mempool.submit(bytes), rig.mempool.submit(bytes)];
  rig.mempool.receiveBundle(EVE, encode(bundle, [bytes]));
  await rig.settle();
  results.push(rig.mempool.submit(bytes));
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
  const results = bad.map((bytes) => rig.mempool.submit(bytes));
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
  const outcome = rig.mempool.submit(transactionOf(1, { validFor: 1_000_000n }));
  await rig.settle();
  expect(await outcome).toEqual({ status: "rejected", code: "OUTSIDE_WINDOW" });
  expect(rig.sent).toEqual([]);
  rig.declines = "BUSY";
  const other = rig.mempool.submit(transactionOf(2));
  await rig.settle();
  expect(await other).toEqual({ status: "busy" });
});

test("N-61, S-1 a transaction that is not verified in time gets a new timestamp", async () => {
  const rig = new Rig();
  const outcome = rig.mempool.submit(transactionOf(1));
  await rig.read();
  rig.mempool.dropped(rig.arrived);
  await rig.settle();
  expect(rig.kinds()).toEqual(["arrived", "arrived", "checked"]);
  expect((await outcome).status).toBe("received");
});

test("N-61, V-1 a body that a cut needs is read early, and is not fetched if it has already arrived", async () => {
  const rig = new Rig();
  const flood = Array.from({ length: 1_000 }, (_, i) => transactionOf(i));
  for (const at of [0, 500]) rig.mempool.receiveBundle(EVE, encode(bundle, flood.slice(at, at + 500)));
  const wanted = flood.slice(-10).map(txidOf);
  rig.mempool.fetch(wanted, [BOB]);
  await rig.read();
  expect(rig.requested).toEqual([]);
  await rig.settle();
  const checked = rig.inputs.flatMap((it) => (it.kind === "checked" ? it.bodies : []));
  expect(checked).toHaveLength(flood.length);
  const first = new Set(checked.slice(0, 500).map((it) => bytesToKey(must(it.transaction, "metadata").txid)));
  expect(wanted.filter((txid) => !first.has(bytesToKey(txid)))).toEqual([]);
});

test("N-68 a queued transaction is admitted when a peer sends a copy or a cut needs it, and its client is notified", async () => {
  const rig = new Rig();
  const all = Array.from({ length: 80 }, (_, i) => transactionOf(i));
  const results = all.map((bytes) => rig.mempool.submit(bytes));
  await rig.settle();
  const inFlight = rig.checked.length;
  expect(inFlight).toBeLessThan(78);
  rig.mempool.receiveBundle(EVE, encode(bundle, all.slice(-1)));
  rig.mempool.fetch(all.slice(-2, -1).map(txidOf), [BOB]);
  await rig.settle();
  expect(rig.checked.length).toBe(inFlight + 2);
  expect(rig.requested).toEqual([]);
  const submissions = await Promise.all(results.slice(-2));
  expect(submissions.map((it) => it.status)).toEqual(["received", "received"]);
});

test("N-68 a client gets busy after waiting 1.5 seconds, or after submitting the same transaction too often", async () => {
  const rig = new Rig();
  const all = Array.from({ length: 65 }, (_, i) => transactionOf(i));
  const last = must(all.at(-1), "a transaction");
  const results = all.map((bytes) => rig.mempool.submit(bytes));
  const again = Array.from({ length: 20 }, () => rig.mempool.submit(last));
  await rig.settle();
  expect((await Promise.all(results.slice(0, 64))).every((it) => it.status === "received")).toBe(true);
  expect((await Promise.all(again.slice(-5))).map((it) => it.status)).toEqual(Array(5).fill("busy"));
  rig.now += 1_500_000_000n;
  rig.mempool.receiveBundle(EVE, encode(bundle, [transactionOf(900)]));
  await rig.settle();
  expect(await results.at(-1)).toEqual({ status: "busy" });
  // N-77: the transaction is no longer tracked.
  expect(rig.stages).toContain("forget");
});

test("N-68 a sender is rejected at once while its oldest transaction has waited long, and accepted after that one is admitted", async () => {
  const rig = new Rig();
  const all = Array.from({ length: 65 }, (_, i) => transactionOf(i));
  const results = all.map((bytes) => rig.mempool.submit(bytes));
  await rig.settle();
  rig.now += 800_000_000n;
  expect(await rig.mempool.submit(transactionOf(900))).toEqual({ status: "busy" });
  rig.execute(all.slice(0, 64));
  await rig.settle();
  expect(await results.at(-1)).toMatchObject({ status: "received" });
  const again = rig.mempool.submit(transactionOf(900));
  await rig.settle();
  expect(await again).toMatchObject({ status: "received" });
});

test("N-68 a light sender is admitted soon, however much a heavy sender has queued", async () => {
  const rig = new Rig();
  const flood = Array.from({ length: 300 }, (_, i) => transactionOf(i));
  const submissions = flood.map((bytes) => rig.mempool.submit(bytes));
  await rig.settle();
  rig.now += 800_000_000n;
  expect(await rig.mempool.submit(transactionOf(900))).toEqual({ status: "busy" });
  const lone = rig.mempool.submit(transactionOf(901, { by: another }));
  rig.execute(flood.slice(0, 4));
  await rig.settle();
  expect(await lone).toMatchObject({ status: "received" });
  rig.now += 800_000_000n;
  rig.execute([]);
  await rig.settle();
  expect(await submissions.at(-1)).toEqual({ status: "busy" });
});

test("N-68, S-2 unknown senders cannot exhaust the buffer reserved for known senders", async () => {
  const rig = new Rig();
  rig.unknownSenders = [another.publicKey];
  const junk = Array.from({ length: 30 }, (_, i) => {
    const bytes = new Uint8Array(64 * 1024).fill(i);
    bytes.set(transactionOf(i, { by: another }));
    return bytes;
  });
  const submissions = junk.map((bytes) => rig.mempool.submit(bytes));
  await rig.read();
  const known = rig.mempool.submit(transactionOf(900));
  await rig.settle();
  expect(await known).toMatchObject({ status: "received" });
  expect(await submissions[0]).toMatchObject({ status: "rejected" });
});

test("N-68 client transactions wait while the in-flight limit is reached, and are admitted as blocks execute", async () => {
  const rig = new Rig();
  const all = Array.from({ length: 200 }, (_, i) => transactionOf(i));
  const results = all.map((bytes) => rig.mempool.submit(bytes));
  await rig.settle();
  const inFlight = rig.checked.length;
  expect(inFlight).toBeLessThan(all.length);
  rig.mempool.receiveBundle(EVE, encode(bundle, [transactionOf(900)]));
  await rig.settle();
  expect(rig.checked.length).toBe(inFlight + 1);
  while (rig.checked.length <= all.length) {
    const before = rig.checked.length;
    rig.execute(all);
    await rig.settle();
    expect(rig.checked.length).toBeGreaterThan(before);
  }
  expect(new Set((await Promise.all(results)).map((it) => it.status))).toEqual(new Set(["received"]));
});

test("N-67, N-68 forwarded transactions have their own queue, which takes turns with local clients", async () => {
  const rig = new Rig();
  const forwarded = Array.from({ length: 300 }, (_, i) => transactionOf(i));
  const submissions = forwarded.map((bytes) => rig.mempool.submit(bytes, EVE));
  await rig.settle();
  const inFlight = rig.checked.length;
  expect(inFlight).toBeLessThan(100);
  const own = Array.from({ length: 10 }, (_, i) => rig.mempool.submit(transactionOf(1_000 + i)));
  rig.execute(forwarded.slice(0, 20));
  await rig.settle();
  expect((await Promise.all(own)).map((it) => it.status)).toEqual(Array(10).fill("received"));
  expect(rig.checked.length).toBeLessThan(inFlight + 60);
  rig.now += 1_500_000_000n;
  rig.execute([]);
  await rig.settle();
  const statuses = (await Promise.all(submissions)).map((it) => it.status);
  expect(statuses.filter((it) => it === "busy").length).toBeGreaterThan(100);
  expect(rig.faults).toEqual([]);
});

test("N-68 a transaction in two queues is admitted through the faster one, and both submitters are notified", async () => {
  const rig = new Rig();
  const forwarded = Array.from({ length: 300 }, (_, i) => transactionOf(i));
  const submissions = forwarded.map((bytes) => rig.mempool.submit(bytes, EVE));
  await rig.settle();
  const last = must(forwarded.at(-1), "the last forwarded transaction");
  const own = rig.mempool.submit(last);
  rig.execute(forwarded.slice(0, 4));
  await rig.settle();
  expect((await own).status).toBe("received");
  expect((await submissions.at(-1))?.status).toBe("received");
});

test("N-68 a timeout in one queue does not affect a later copy of the transaction in another", async () => {
  const rig = new Rig();
  // Reach the in-flight limit.
  for (let i = 0; i < 64; i++) void rig.mempool.submit(transactionOf(i));
  await rig.settle();
  const [before, between, shared] = [transactionOf(900), transactionOf(901), transactionOf(902)];
  void rig.mempool.submit(before, BOB);
  const early = rig.mempool.submit(shared, EVE);
  rig.now += 700_000_000n;
  void rig.mempool.submit(between, BOB);
  const submissions: string[] = [];
  const late = rig.mempool.submit(shared, BOB).then(({ status }) => submissions.push(status));
  rig.mempool.receiveBundle(EVE, encode(bundle, [before]));
  await rig.settle();
  rig.now += 900_000_000n;
  rig.execute([]);
  await rig.settle();
  expect((await early).status).toBe("busy");
  expect(submissions).toEqual([]);
  rig.now += 700_000_000n;
  rig.execute([]);
  await rig.settle();
  await late;
  expect(submissions).toEqual(["busy"]);
});

test("N-61, N-68 a paused peer's copy of a queued transaction does not displace it", async () => {
  const rig = new Rig();
  const own = Array.from({ length: 80 }, (_, i) => transactionOf(i));
  const results = own.map((bytes) => rig.mempool.submit(bytes));
  await rig.settle();
  const flood = Array.from({ length: 8_000 }, (_, i) => transactionOf(1_000 + i));
  for (let at = 0; at < flood.length; at += 500)
    rig.mempool.receiveBundle(EVE, encode(bundle, flood.slice(at, at + 500)));
  expect(rig.paused).toEqual([EVE]);
  rig.mempool.receiveBundle(EVE, encode(bundle, own.slice(-1)));
  await rig.settle();
  expect(await results.at(-1)).toMatchObject({ status: "received" });
  expect(rig.checked.length).toBeGreaterThanOrEqual(flood.length);
}, 60_000);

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

test("N-61, S-1 a flooding peer is paused, and none of its transactions are lost", async () => {
  const rig = new Rig();
  const flood = Array.from({ length: 12_000 }, (_, i) => transactionOf(i));
  for (let at = 0; at < flood.length; at += 500)
    rig.mempool.receiveBundle(EVE, encode(bundle, flood.slice(at, at + 500)));
  expect(rig.paused).toEqual([EVE]);
  await rig.read();
  expect(rig.arrived.length).toBeLessThan(flood.length);
  const honest = rig.mempool.submit(transactionOf(90_000));
  await rig.settle();
  expect((await honest).status).toBe("received");
  expect(rig.paused).toEqual([]);
  expect(rig.checked).toEqual(Array(flood.length + 1).fill(true));
}, 60_000);

test("N-61, S-2 requested bodies are served from memory and from blocks, and unrequested bodies are ignored", async () => {
  const rig = new Rig();
  const [pending, ordered, missing, other] = [1, 2, 3, 4].map((i) => transactionOf(i)) as [
    Uint8Array,
    Uint8Array,
    Uint8Array,
    Uint8Array,
  ];
  void rig.mempool.submit(pending);
  await rig.settle();
  rig.inBlocks.set(bytesToKey(txidOf(ordered)), ordered);
  const requested = encode(bodiesRequest, [pending, ordered, missing].map(txidOf));
  expect(listOf(must(rig.mempool.serveBodies(requested), "a response"))).toEqual([pending, ordered]);
  expect(rig.mempool.serveBodies(Uint8Array.of(1))).toBe(undefined);

  const before = rig.inputs.length;
  rig.reply = encode(bundle, [other, missing]);
  rig.mempool.fetch([txidOf(missing)], [EVE]);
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
  for (const it of [bytes, orphan]) rig.stored.set(bytesToKey(txidOf(it)), it);
  expect(rig.mempool.restore([record], new Map(rig.stored)).size).toBe(0);
  expect(rig.mempool.bodyOf(txidOf(orphan))).toBe(undefined);
  expect(rig.mempool.bodyOf(metadata.txid)).toEqual(bytes);
  rig.mempool.release([metadata.txid]);
  expect(rig.mempool.bodyOf(metadata.txid)).toBe(undefined);
  await rig.settle();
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
  void rig.mempool.submit(forged.slice());
  const own = transactionOf(4);
  own[own.length - 1] = (own.at(-1) ?? 0) ^ 1;
  void rig.mempool.submit(own);
  await rig.settle();
  expect(rig.faults).toEqual(["eve TRANSACTION", "eve TRANSACTION"]);
  // N-67: followers forward transactions unverified.
  const forwarded = transactionOf(6);
  forwarded[forwarded.length - 1] = (forwarded.at(-1) ?? 0) ^ 1;
  void rig.mempool.submit(forwarded, EVE);
  void rig.mempool.submit(Uint8Array.of(1), EVE);
  await rig.settle();
  expect(rig.faults).toHaveLength(2);
  // A verification that is too late for a timestamp still counts for the penalty.
  const late = transactionOf(5);
  late[late.length - 1] = (late.at(-1) ?? 0) ^ 1;
  rig.mempool.receiveBundle(EVE, encode(bundle, [late]));
  await rig.read();
  rig.mempool.dropped(rig.arrived.slice(-1));
  await rig.settle();
  expect(rig.faults).toHaveLength(3);
});
