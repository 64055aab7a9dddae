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
  toFacts,
} from "@touchmark/state";
import { expect, test } from "vitest";
import { bundle, contentAsk } from "../../src/mempool/formats.ts";
import { Ingress } from "../../src/mempool/ingress.ts";
import type { ContentInput } from "../../src/mempool/ports.ts";
import type { TransactionVerdict } from "../../src/verify/verifier-pool.ts";

const CHAIN_ID = "gate-0011223344556677";
const NOW = 1_790_000_000_000_000_000n;
const schema = envelopeSchema(registry);
const signerOf = (seed: number) => nativeSigner(secretKeyFromSeed("ed25519", new Uint8Array(32).fill(seed)));
const [signer, another] = [signerOf(1), signerOf(2)];

function peerOf(seed: number): PeerKey {
  const key = new Uint8Array(32).fill(seed);
  if (!isValidatorKey(key)) throw new Error("32 bytes");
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

function judge(bytes: Uint8Array): TransactionVerdict {
  const transaction = decodeTransaction(schema, nativeHasher, bytes);
  if (isRejection(transaction)) return { facts: undefined, code: transaction.code };
  const isGood = nativeVerifier.verify(signedItemOf(nativeHasher, transaction, bytes));
  return isGood
    ? { facts: toFacts(transaction), code: undefined }
    : { facts: undefined, code: "BAD_SIGNATURE" };
}

const txidOf = (bytes: Uint8Array): Txid => toTxid(nativeHasher.sha256(bytes));

/** An ingress whose verifier answers, and whose log is durable, when it is told to. */
class Rig {
  readonly inputs: ContentInput[] = [];
  readonly sent: { readonly to: PeerKey; readonly transactions: readonly Uint8Array[] }[] = [];
  readonly paused: PeerKey[] = [];
  readonly faults: string[] = [];
  readonly kept = new Map<string, Uint8Array>();
  readonly inBlocks = new Map<string, Uint8Array>();
  asked: readonly Txid[] = [];
  reply: Uint8Array = encode(bundle, []);
  declines: string | undefined;
  strangers: readonly Uint8Array[] = [];
  now: bigint = NOW;
  readonly stages: string[] = [];
  readonly ingress: Ingress;
  private height = Height.of(1);
  private readonly judging: (() => void)[] = [];
  private readonly durable: (() => void)[] = [];

  constructor() {
    this.ingress = new Ingress({
      chainId: CHAIN_ID,
      params: defaultParams(4),
      hasher: nativeHasher,
      clock: { now: () => Nanos.of(this.now) },
      log: {
        keepContent: (txid, bytes) => this.kept.set(bytesToKey(txid), bytes),
        dropContents: (txids) => txids.forEach((txid) => void this.kept.delete(bytesToKey(txid))),
        whenDurable: (run) => this.durable.push(run),
      },
      verifier: { transaction: (bytes, answer) => this.judging.push(() => answer(judge(bytes))) },
      peers: {
        others: [EVE, BOB],
        send: (to, frame) => this.sent.push({ to, transactions: must(listOf(frame), "a bundle") }),
        ask: (_, body) => {
          const asked = decode(contentAsk, body);
          if (!isRejection(asked)) this.asked = asked;
          return Promise.resolve(this.reply);
        },
        pause: (peer) => {
          if (!this.paused.includes(peer)) this.paused.push(peer);
        },
        resume: (peer) => this.paused.splice(this.paused.indexOf(peer), 1),
        fault: (from, fault) => this.faults.push(`${from === EVE ? "eve" : "?"} ${fault}`),
      },
      blocks: { contentOf: (txid) => this.inBlocks.get(bytesToKey(txid)) },
      stages: {
        begin: () => this.stages.push("begin"),
        passed: (_, stage) => this.stages.push(stage),
        forget: () => this.stages.push("forget"),
      },
      accepts: (sender) => !this.strangers.some((it) => equalBytes(it, sender)),
      step: (input) => {
        this.inputs.push(input);
        if (input.kind !== "checked" || this.declines === undefined) return;
        for (const { transaction } of input.contents)
          this.ingress.declined(must(transaction, "a transaction").txid, this.declines);
      },
    });
  }

  /** In the next block. */
  execute(transactions: readonly Uint8Array[]): void {
    this.height = Height.of(this.height + 1);
    this.ingress.ordered({
      height: this.height,
      transactions: transactions.map((it) => ({ txid: txidOf(it) })),
    });
    this.ingress.executed(this.height);
  }

  /** What the replica was told has arrived, in this order. */
  get arrived(): readonly number[] {
    return this.inputs.flatMap((it) => (it.kind === "arrived" ? it.refs : []));
  }

  /** For each content that was judged, whether it was good. */
  get checked(): readonly boolean[] {
    return this.inputs.flatMap((it) =>
      it.kind === "checked" ? it.contents.map(({ transaction }) => transaction !== undefined) : [],
    );
  }

  kinds(): readonly string[] {
    return this.inputs.map((it) => it.kind);
  }

  /** What has come is read, and goes to the verifier. */
  async read(): Promise<void> {
    await new Promise((resolve) => setImmediate(resolve));
  }

  async judgeAll(): Promise<void> {
    for (await this.read(); this.judging.length > 0; await this.read())
      for (const answer of this.judging.splice(0)) answer();
  }

  async settle(): Promise<void> {
    await this.judgeAll();
    for (const run of this.durable.splice(0)) run();
    await this.read();
  }
}

function listOf(frame: Uint8Array): readonly Uint8Array[] | undefined {
  const found = decode(bundle, frame);
  return isRejection(found) ? undefined : found;
}

test("N-61, S-1 what a client brings is stamped before it is checked, durable before it is received, and shared", async () => {
  const rig = new Rig();
  const bytes = transactionOf(1);
  let answered: unknown;
  void rig.ingress.submit(bytes).then((answer) => {
    answered = answer;
  });
  await rig.read();
  expect(rig.kinds()).toEqual(["arrived"]);
  await rig.judgeAll();
  expect(rig.kinds()).toEqual(["arrived", "checked"]);
  await Promise.resolve();
  expect(answered).toBe(undefined);
  expect(rig.kept.size).toBe(1);
  await rig.settle();
  expect(answered).toEqual({ status: "received", txid: txidOf(bytes) });
  expect(rig.sent).toEqual([EVE, BOB].map((to) => ({ to, transactions: [bytes] })));
  expect(rig.ingress.contentOf(txidOf(bytes))).toEqual(bytes);
  expect(rig.stages).toEqual(["begin", "arrive", "verify"]);
});

test("N-61 the same bytes are one transaction, whoever brings them and however often", async () => {
  const rig = new Rig();
  const bytes = transactionOf(1);
  const answers = [rig.ingress.submit(bytes), rig.ingress.submit(bytes)];
  rig.ingress.receiveBundle(EVE, encode(bundle, [bytes]));
  await rig.settle();
  answers.push(rig.ingress.submit(bytes));
  await rig.settle();
  const received = { status: "received", txid: txidOf(bytes) };
  expect(await Promise.all(answers)).toEqual([received, received, received]);
  expect(rig.kinds()).toEqual(["arrived", "checked"]);
});

test("N-61 what is no transaction of this chain is refused with a code, and changes nothing", async () => {
  const rig = new Rig();
  const forged = transactionOf(1).with(-1, 3);
  const bad = [
    new Uint8Array(70_000),
    transactionOf(1, { chainId: "else-0011223344556677" }),
    Uint8Array.of(1),
    forged,
  ];
  const answers = bad.map((bytes) => rig.ingress.submit(bytes));
  await rig.settle();
  expect((await Promise.all(answers)).map((it) => it.status === "refused" && it.code)).toEqual([
    "TRANSACTION_TOO_LONG",
    "NO_TRANSACTION",
    "NO_TRANSACTION",
    "BAD_SIGNATURE",
  ]);
  expect(rig.checked).toEqual([false]);
  expect([rig.kept.size, rig.sent.length]).toEqual([0, 0]);
});

test("N-61, S-2 a client hears what the replica says of its transaction's validity, and what is of no use isn't shared", async () => {
  const rig = new Rig();
  rig.declines = "WINDOW";
  const answer = rig.ingress.submit(transactionOf(1, { validFor: 1_000_000n }));
  await rig.settle();
  expect(await answer).toEqual({ status: "refused", code: "OUTSIDE_WINDOW" });
  expect(rig.sent).toEqual([]);
  rig.declines = "BUSY";
  const other = rig.ingress.submit(transactionOf(2));
  await rig.settle();
  expect(await other).toEqual({ status: "busy" });
});

test("N-61, S-1 what isn't checked in time loses its stamp, and gets another one once it is checked", async () => {
  const rig = new Rig();
  const answer = rig.ingress.submit(transactionOf(1));
  await rig.read();
  rig.ingress.dropped(rig.arrived);
  await rig.settle();
  expect(rig.kinds()).toEqual(["arrived", "arrived", "checked"]);
  expect((await answer).status).toBe("received");
});

test("N-61, V-1 what a cut waits for has a turn of its own, and is asked of nobody where it is here", async () => {
  const rig = new Rig();
  const flood = Array.from({ length: 1_000 }, (_, i) => transactionOf(i));
  for (const at of [0, 500]) rig.ingress.receiveBundle(EVE, encode(bundle, flood.slice(at, at + 500)));
  const wanted = flood.slice(-10).map(txidOf);
  rig.ingress.fetch(wanted, [BOB]);
  await rig.read();
  expect(rig.asked).toEqual([]);
  await rig.settle();
  const checked = rig.inputs.flatMap((it) => (it.kind === "checked" ? it.contents : []));
  expect(checked).toHaveLength(flood.length);
  const first = new Set(checked.slice(0, 500).map((it) => bytesToKey(must(it.transaction, "facts").txid)));
  expect(wanted.filter((txid) => !first.has(bytesToKey(txid)))).toEqual([]);
});

test("N-68 what waits at the door goes in with a peer's copy, or as soon as a cut wants it, and its client hears of it", async () => {
  const rig = new Rig();
  const all = Array.from({ length: 80 }, (_, i) => transactionOf(i));
  const answers = all.map((bytes) => rig.ingress.submit(bytes));
  await rig.settle();
  const underWay = rig.checked.length;
  expect(underWay).toBeLessThan(78);
  rig.ingress.receiveBundle(EVE, encode(bundle, all.slice(-1)));
  rig.ingress.fetch(all.slice(-2, -1).map(txidOf), [BOB]);
  await rig.settle();
  expect(rig.checked.length).toBe(underWay + 2);
  expect(rig.asked).toEqual([]);
  const told = await Promise.all(answers.slice(-2));
  expect(told.map((it) => it.status)).toEqual(["received", "received"]);
});

test("N-68 whoever waits at the door for a second and a half, or asks about the same too often, hears that the node is busy", async () => {
  const rig = new Rig();
  const all = Array.from({ length: 65 }, (_, i) => transactionOf(i));
  const last = must(all.at(-1), "a transaction");
  const answers = all.map((bytes) => rig.ingress.submit(bytes));
  const again = Array.from({ length: 20 }, () => rig.ingress.submit(last));
  await rig.settle();
  expect((await Promise.all(answers.slice(0, 64))).every((it) => it.status === "received")).toBe(true);
  expect((await Promise.all(again.slice(-5))).map((it) => it.status)).toEqual(Array(5).fill("busy"));
  rig.now += 1_500_000_000n;
  rig.ingress.receiveBundle(EVE, encode(bundle, [transactionOf(900)]));
  await rig.settle();
  expect(await answers.at(-1)).toEqual({ status: "busy" });
  // N-77: it isn't on its way any more.
  expect(rig.stages).toContain("forget");
});

test("N-68 nobody begins to wait behind whoever has waited for long, and the door is open again once that one is in", async () => {
  const rig = new Rig();
  const all = Array.from({ length: 65 }, (_, i) => transactionOf(i));
  const answers = all.map((bytes) => rig.ingress.submit(bytes));
  await rig.settle();
  rig.now += 800_000_000n;
  expect(await rig.ingress.submit(transactionOf(900))).toEqual({ status: "busy" });
  rig.execute(all.slice(0, 64));
  await rig.settle();
  expect(await answers.at(-1)).toMatchObject({ status: "received" });
  const again = rig.ingress.submit(transactionOf(900));
  await rig.settle();
  expect(await again).toMatchObject({ status: "received" });
});

test("N-68 whoever sends little is let in soon, however much another has at the door, and for how long", async () => {
  const rig = new Rig();
  const flood = Array.from({ length: 300 }, (_, i) => transactionOf(i));
  const told = flood.map((bytes) => rig.ingress.submit(bytes));
  await rig.settle();
  rig.now += 800_000_000n;
  expect(await rig.ingress.submit(transactionOf(900))).toEqual({ status: "busy" });
  const lone = rig.ingress.submit(transactionOf(901, { by: another }));
  rig.execute(flood.slice(0, 4));
  await rig.settle();
  expect(await lone).toMatchObject({ status: "received" });
  rig.now += 800_000_000n;
  rig.execute([]);
  await rig.settle();
  expect(await told.at(-1)).toEqual({ status: "busy" });
});

test("N-68, S-2 what strangers bring leaves the others their room", async () => {
  const rig = new Rig();
  rig.strangers = [another.publicKey];
  const junk = Array.from({ length: 30 }, (_, i) => {
    const bytes = new Uint8Array(64 * 1024).fill(i);
    bytes.set(transactionOf(i, { by: another }));
    return bytes;
  });
  const told = junk.map((bytes) => rig.ingress.submit(bytes));
  await rig.read();
  const known = rig.ingress.submit(transactionOf(900));
  await rig.settle();
  expect(await known).toMatchObject({ status: "received" });
  expect(await told[0]).toMatchObject({ status: "refused" });
});

test("N-68 the own clients' transactions wait at the door while many are on their way, and go on as these are ordered", async () => {
  const rig = new Rig();
  const all = Array.from({ length: 200 }, (_, i) => transactionOf(i));
  const answers = all.map((bytes) => rig.ingress.submit(bytes));
  await rig.settle();
  const underWay = rig.checked.length;
  expect(underWay).toBeLessThan(all.length);
  rig.ingress.receiveBundle(EVE, encode(bundle, [transactionOf(900)]));
  await rig.settle();
  expect(rig.checked.length).toBe(underWay + 1);
  while (rig.checked.length <= all.length) {
    const before = rig.checked.length;
    rig.execute(all);
    await rig.settle();
    expect(rig.checked.length).toBeGreaterThan(before);
  }
  expect(new Set((await Promise.all(answers)).map((it) => it.status))).toEqual(new Set(["received"]));
});

test("N-67, N-68 what a node without a seat hands on waits at a door of its own, and keeps the own clients waiting by one each", async () => {
  const rig = new Rig();
  const handed = Array.from({ length: 300 }, (_, i) => transactionOf(i));
  const told = handed.map((bytes) => rig.ingress.submit(bytes, EVE));
  await rig.settle();
  const underWay = rig.checked.length;
  expect(underWay).toBeLessThan(100);
  const own = Array.from({ length: 10 }, (_, i) => rig.ingress.submit(transactionOf(1_000 + i)));
  rig.execute(handed.slice(0, 20));
  await rig.settle();
  expect((await Promise.all(own)).map((it) => it.status)).toEqual(Array(10).fill("received"));
  expect(rig.checked.length).toBeLessThan(underWay + 60);
  rig.now += 1_500_000_000n;
  rig.execute([]);
  await rig.settle();
  const statuses = (await Promise.all(told)).map((it) => it.status);
  expect(statuses.filter((it) => it === "busy").length).toBeGreaterThan(100);
  expect(rig.faults).toEqual([]);
});

test("N-68 whoever waits at two doors with the same transaction hears at both, and no door makes it wait for another's", async () => {
  const rig = new Rig();
  const handed = Array.from({ length: 300 }, (_, i) => transactionOf(i));
  const told = handed.map((bytes) => rig.ingress.submit(bytes, EVE));
  await rig.settle();
  const last = must(handed.at(-1), "the last at its door");
  const own = rig.ingress.submit(last);
  rig.execute(handed.slice(0, 4));
  await rig.settle();
  expect((await own).status).toBe("received");
  expect((await told.at(-1))?.status).toBe("received");
});

test("N-68 whoever comes later with what another door gives up on waits on at its own", async () => {
  const rig = new Rig();
  // Enough is on its way to keep the doors shut.
  for (let i = 0; i < 64; i++) void rig.ingress.submit(transactionOf(i));
  await rig.settle();
  const [before, between, shared] = [transactionOf(900), transactionOf(901), transactionOf(902)];
  void rig.ingress.submit(before, BOB);
  const early = rig.ingress.submit(shared, EVE);
  rig.now += 700_000_000n;
  void rig.ingress.submit(between, BOB);
  const told: string[] = [];
  const late = rig.ingress.submit(shared, BOB).then(({ status }) => told.push(status));
  rig.ingress.receiveBundle(EVE, encode(bundle, [before]));
  await rig.settle();
  rig.now += 900_000_000n;
  rig.execute([]);
  await rig.settle();
  expect((await early).status).toBe("busy");
  expect(told).toEqual([]);
  rig.now += 700_000_000n;
  rig.execute([]);
  await rig.settle();
  await late;
  expect(told).toEqual(["busy"]);
});

test("N-61, N-68 a peer that may be read no further puts out nothing that waits at a door", async () => {
  const rig = new Rig();
  const own = Array.from({ length: 80 }, (_, i) => transactionOf(i));
  const answers = own.map((bytes) => rig.ingress.submit(bytes));
  await rig.settle();
  const flood = Array.from({ length: 8_000 }, (_, i) => transactionOf(1_000 + i));
  for (let at = 0; at < flood.length; at += 500)
    rig.ingress.receiveBundle(EVE, encode(bundle, flood.slice(at, at + 500)));
  expect(rig.paused).toEqual([EVE]);
  rig.ingress.receiveBundle(EVE, encode(bundle, own.slice(-1)));
  await rig.settle();
  expect(await answers.at(-1)).toMatchObject({ status: "received" });
  expect(rig.checked.length).toBeGreaterThanOrEqual(flood.length);
}, 60_000);

test("N-61, S-2 a bundle's transactions are taken and not passed on, and anything else is no bundle", async () => {
  const rig = new Rig();
  expect(rig.ingress.receiveBundle(EVE, encode(bundle, [transactionOf(1), transactionOf(2)]))).toBe(true);
  expect(rig.ingress.receiveBundle(EVE, Uint8Array.of(0x91))).toBe(false);
  await rig.settle();
  // What comes together is read together, and so are the verdicts of a thread.
  expect(rig.kinds()).toEqual(["arrived", "checked"]);
  expect(rig.checked).toEqual([true, true]);
  expect(rig.sent).toEqual([]);
});

test("N-61, S-1 a flooding peer is read no further than there is room, and none of what it sent is lost", async () => {
  const rig = new Rig();
  const flood = Array.from({ length: 12_000 }, (_, i) => transactionOf(i));
  for (let at = 0; at < flood.length; at += 500)
    rig.ingress.receiveBundle(EVE, encode(bundle, flood.slice(at, at + 500)));
  expect(rig.paused).toEqual([EVE]);
  await rig.read();
  expect(rig.arrived.length).toBeLessThan(flood.length);
  const honest = rig.ingress.submit(transactionOf(90_000));
  await rig.settle();
  expect((await honest).status).toBe("received");
  expect(rig.paused).toEqual([]);
  expect(rig.checked).toEqual(Array(flood.length + 1).fill(true));
}, 60_000);

test("N-61, S-2 peers get the contents that they ask for, also of blocks, and only what was asked for is taken of theirs", async () => {
  const rig = new Rig();
  const [held, ordered, missing, other] = [1, 2, 3, 4].map((i) => transactionOf(i)) as [
    Uint8Array,
    Uint8Array,
    Uint8Array,
    Uint8Array,
  ];
  void rig.ingress.submit(held);
  await rig.settle();
  rig.inBlocks.set(bytesToKey(txidOf(ordered)), ordered);
  const asked = encode(contentAsk, [held, ordered, missing].map(txidOf));
  expect(listOf(must(rig.ingress.answer(asked), "answer"))).toEqual([held, ordered]);
  expect(rig.ingress.answer(Uint8Array.of(1))).toBe(undefined);

  const before = rig.inputs.length;
  rig.reply = encode(bundle, [other, missing]);
  rig.ingress.fetch([txidOf(missing)], [EVE]);
  await rig.settle();
  await rig.settle();
  expect(rig.asked).toEqual([txidOf(missing)]);
  expect(rig.inputs.slice(before).map((it) => it.kind)).toEqual(["arrived", "checked"]);
  expect(rig.ingress.contentOf(txidOf(other))).toBe(undefined);
});

test("N-61 a start finds what the log held, and says which of it was let go since", async () => {
  const rig = new Rig();
  const bytes = transactionOf(1);
  const facts = must(judge(bytes).facts, "facts");
  const record = { kind: "content", transaction: facts, arrived: Nanos.of(NOW) } as const;
  // It had expired, say, and was let go.
  expect([...rig.ingress.restore([record], new Map())]).toEqual([bytesToKey(facts.txid)]);
  expect(rig.ingress.contentOf(facts.txid)).toBe(undefined);
  const unnamed = transactionOf(2);
  for (const it of [bytes, unnamed]) rig.kept.set(bytesToKey(txidOf(it)), it);
  expect(rig.ingress.restore([record], new Map(rig.kept)).size).toBe(0);
  expect([...rig.kept.values()]).toEqual([bytes]);
  expect(rig.ingress.contentOf(facts.txid)).toEqual(bytes);
  rig.ingress.release([facts.txid]);
  expect(rig.ingress.contentOf(facts.txid)).toBe(undefined);
  await rig.settle();
});

test("N-56 contents that no honest node has in a bundle count against who sent them, and a client's against nobody", async () => {
  const rig = new Rig();
  const good = transactionOf(1);
  const forged = transactionOf(2);
  forged[forged.length - 1] = (forged.at(-1) ?? 0) ^ 1;
  // A newer program may know what this one can't read.
  const unread = good.slice(0, -10);
  const foreign = transactionOf(3, { chainId: "other-0011223344556677" });
  rig.ingress.receiveBundle(EVE, encode(bundle, [good, unread]));
  await rig.settle();
  expect(rig.faults).toEqual([]);
  rig.ingress.receiveBundle(EVE, encode(bundle, [forged, foreign]));
  void rig.ingress.submit(forged.slice());
  const own = transactionOf(4);
  own[own.length - 1] = (own.at(-1) ?? 0) ^ 1;
  void rig.ingress.submit(own);
  await rig.settle();
  expect(rig.faults).toEqual(["eve CONTENT", "eve CONTENT"]);
  // N-67: a full node judges nothing that it hands on.
  const handed = transactionOf(6);
  handed[handed.length - 1] = (handed.at(-1) ?? 0) ^ 1;
  void rig.ingress.submit(handed, EVE);
  void rig.ingress.submit(Uint8Array.of(1), EVE);
  await rig.settle();
  expect(rig.faults).toHaveLength(2);
  // Under a flood verdicts come too late for the chain, and not for this.
  const late = transactionOf(5);
  late[late.length - 1] = (late.at(-1) ?? 0) ^ 1;
  rig.ingress.receiveBundle(EVE, encode(bundle, [late]));
  await rig.read();
  rig.ingress.dropped(rig.arrived.slice(-1));
  await rig.settle();
  expect(rig.faults).toHaveLength(3);
});
