import { bytesToHex, Duration, Epoch, isRejection, must, Nanos, Prng, toDigest } from "@touchmark/core";
import { OrderEngine } from "../../src/order/order-engine.ts";
import type { OrderPoint } from "../../src/order/point.ts";
import type { SightedBatch } from "../../src/order/step.ts";
import { TransactionTable } from "../../src/order/transaction-table.ts";
import { FAIR_ORDER, type OrderRules } from "../../src/protocol/rules.ts";
import type { OrderState } from "../../src/protocol/snapshot.ts";
import {
  hasher,
  hashName,
  heightOf,
  keyOf,
  type PlainSighting,
  plain,
  releaseBatch,
  setMetadata,
  toAdvance,
  toBatch,
  txidOf,
} from "./fixtures.ts";
import { type OracleCut, type OracleLimits, type OracleResult, orderByOracle } from "./oracle.ts";

/** Thrown when the engine and the oracle disagree. */
export class Difference extends Error {}

function check(label: string, actual: unknown, expected: unknown): void {
  const text = (value: unknown): string =>
    JSON.stringify(value, (_, it: unknown) => (typeof it === "bigint" ? `${it}` : it));
  if (text(actual) !== text(expected))
    throw new Difference(`${label}: engine ${text(actual)}, oracle ${text(expected)}`);
}

interface LaneState {
  readonly name: string;
  /** S-2: the transactions that a correct lane has already sighted. */
  readonly sighted: ReadonlySet<string>;

  readonly seq: number;
  readonly head: bigint;
  readonly counts: boolean;
}

interface LaneMove extends LaneState {
  readonly parts: readonly (readonly PlainSighting[])[];
}

/** One cut in the random tree. */
interface Node {
  parent: Node | undefined;
  readonly children: Node[];
  readonly lanes: readonly LaneState[];
  readonly moves: readonly LaneMove[];
  readonly history: readonly OracleCut[];
  readonly digest: Uint8Array;
  readonly f: number;
  readonly height: number;
  point: OrderPoint;
  batches: readonly (readonly SightedBatch[])[];
}

interface Transaction {
  readonly txid: string;
  readonly validUntil: bigint;
  readonly bytes: number;
}

export interface WorldShape {
  readonly lanes: number;
  readonly ttl: bigint;
  readonly genesisTime: bigint;
  readonly transactionsMax: number;
  readonly bytesMax: number;
  /** The maximum clock advance per cut. */
  readonly clockStep: number;
  readonly steps: number;
  /** Whether the roster changes. */
  readonly epochs: boolean;
  /** The maximum depth of open cuts. */
  readonly depth: number;
  /** The number of transactions in circulation, and the probability that a lane sights a new one. */
  readonly pool: number;
  readonly fresh: number;
  /** The maximum number of sightings per lane and cut. */
  readonly burst: number;
  /**
   * S-2: all but f lanes sight only valid transactions, once each. An oracle that never drops anything must
   * then produce the same blocks.
   */
  readonly followsS2?: boolean;
}

export function drawShape(prng: Prng): WorldShape {
  return {
    lanes: prng.chance(0.03) ? prng.between(8, 31) : prng.between(1, 7),
    ttl: BigInt(prng.pick([3, 8, 20, 60, 100_000])),
    genesisTime: prng.pick([0n, 10n, 1_000n, 1_790_000_000_000_000_000n]),
    transactionsMax: prng.pick([1, 2, 3, 1_000]),
    bytesMax: prng.pick([10, 15, 1_000_000]),
    clockStep: prng.pick([2, 5, 20]),
    steps: prng.between(4, 22),
    epochs: prng.chance(0.3),
    depth: prng.pick([1, 4, 16]),
    pool: prng.pick([2, 5, 14]),
    fresh: prng.pick([0.05, 0.2]),
    burst: prng.pick([2, 5, 12]),
  };
}

/**
 * Grows a random tree of cuts and compares the engine with the oracle. Timestamps come from a small range, so
 * that ties, late sightings, duplicates and expiry are common.
 */
export class RandomWorld {
  readonly shape: WorldShape;
  private readonly prng: Prng;
  private readonly rules: OrderRules;
  private readonly limits: OracleLimits;
  private table = new TransactionTable();
  private engine: OrderEngine;
  private root: Node;
  private readonly all = new Map<string, Transaction>();
  /** The transactions in circulation. */
  private readonly pool: Transaction[] = [];
  /** The transactions whose bodies are available. */
  private readonly known = new Map<string, Transaction>();
  private transactionCount = 0;
  /** Coverage counts, so that tests can assert that every case was reached. */
  readonly coverage = new Map<string, number>();

  constructor(seed: number, rules: OrderRules = FAIR_ORDER, shape?: WorldShape) {
    this.prng = new Prng(seed);
    this.shape = shape ?? drawShape(this.prng);
    this.rules = rules;
    const { ttl, transactionsMax, bytesMax, genesisTime } = this.shape;
    this.limits = { ttl, transactions: transactionsMax, bytes: bytesMax };
    const lanes = Array.from({ length: this.shape.lanes }, (_, i): LaneState => {
      return { name: `lane ${i}`, sighted: new Set(), seq: 0, head: genesisTime, counts: true };
    });
    this.engine = OrderEngine.atGenesis(
      this.engineOptions(),
      Nanos.of(genesisTime),
      lanes.map(({ name }) => keyOf(name)),
    );
    this.root = {
      parent: undefined,
      children: [],
      lanes,
      moves: [],
      history: [],
      digest: hashName("genesis"),
      f: Math.floor((lanes.length - 1) / 3),
      height: 0,
      point: this.engine.settled,
      batches: [],
    };
  }

  private engineOptions() {
    const { ttl, transactionsMax, bytesMax } = this.shape;
    const limits = {
      ttl: Duration.of(ttl),
      blockTransactionsMax: transactionsMax,
      blockBytesMax: bytesMax,
    };
    return { limits, table: this.table, hasher, rules: this.rules };
  }

  private count(label: string, times = 1): void {
    this.coverage.set(label, (this.coverage.get(label) ?? 0) + times);
  }

  run(): void {
    for (let step = 0; step < this.shape.steps; step++) this.step();
    this.drain();
  }

  private step(): void {
    const draw = this.prng.below(100);
    const open = this.openNodes();
    if (draw < 60) this.grow(this.prng.pick(open));
    else if (draw < 75) this.grow(must(open.at(-1), "open"));
    else if (draw < 90) this.settle();
    else if (draw < 95) this.restart();
    else if (draw < 98) this.dropSome();
    else this.countSome();
  }

  private openNodes(): readonly Node[] {
    const nodes = [this.root];
    for (const node of nodes) {
      for (const child of node.children)
        if (child.height - this.root.height <= this.shape.depth) nodes.push(child);
    }
    const { depth } = this.shape;
    return nodes.filter((node) => node.height - this.root.height < depth || node === this.root);
  }

  private drawTransaction(now: bigint): Transaction {
    const { prng } = this;
    const { ttl } = this.shape;
    const ahead = ttl > 1_000n ? BigInt(prng.below(200)) : BigInt(prng.below(Number(ttl) + 4));
    const transaction = {
      txid: bytesToHex(hashName(`transaction ${this.transactionCount++}`)),
      validUntil: now + (prng.chance(0.1) ? 0n : ahead),
      bytes: prng.between(1, 10),
    };
    this.all.set(transaction.txid, transaction);
    return transaction;
  }

  private pickTxid(now: bigint): string {
    if (this.pool.length < this.shape.pool || this.prng.chance(this.shape.fresh)) {
      this.pool.push(this.drawTransaction(now));
      if (this.pool.length > this.shape.pool) this.pool.shift();
    }
    return this.prng.pick(this.pool).txid;
  }

  private nextLanes(parent: Node): readonly LaneState[] {
    const { prng } = this;
    let { lanes } = parent;
    if (!this.shape.epochs || !prng.chance(0.25)) return lanes;
    for (let changes = prng.between(1, 3); changes > 0; changes--)
      lanes = this.changeLanes(lanes, parent.lanes);
    return lanes.some((it) => it.counts) ? lanes : parent.lanes;
  }

  private changeLanes(lanes: readonly LaneState[], before: readonly LaneState[]): readonly LaneState[] {
    const { prng } = this;
    const isSmall = lanes.filter((it) => it.counts).length <= 2;
    switch (prng.below(isSmall ? 2 : 4)) {
      case 0: {
        const name = `joiner ${prng.below(3)}`;
        if ([...lanes, ...before].some((it) => it.name === name)) return lanes;
        this.count("joiner");
        const head = this.shape.genesisTime;
        return [...lanes, { name, sighted: new Set(), seq: 0, head, counts: prng.chance(0.2) }];
      }
      case 1:
        this.count("joiner counts");
        return lanes.map((it) => ({ ...it, counts: true }));
      case 2: {
        this.count("lane leaves");
        const leaving = prng.pick(lanes);
        return lanes.filter((it) => it !== leaving);
      }
      default: {
        this.count("lane dies");
        const dead = prng.pick(lanes);
        return lanes.map((it) => (it === dead ? { ...it, counts: false } : it));
      }
    }
  }

  /** E-1: f normally changes only with the committee, but may change independently here. */
  private drawF(counting: number): number {
    const maxF = Math.floor((counting - 1) / 3);
    return this.shape.epochs && this.prng.chance(0.1) ? this.prng.between(0, maxF) : maxF;
  }

  private move(lane: LaneState, now: bigint): LaneMove {
    const { prng } = this;
    if (prng.chance(0.2)) return { ...lane, parts: [] };
    const target =
      now + BigInt(prng.below(this.shape.clockStep) - (prng.chance(0.15) ? this.shape.clockStep : 0));
    const sighted = new Set(lane.sighted);
    const minHead = lane.head + 1n;
    // A new or lagging lane may jump ahead.
    const head = target > minHead ? target : minHead;
    const span = head - lane.head > 60n ? 60 : Number(head - lane.head);
    const count = Math.min(span, prng.between(0, this.shape.burst));
    const offsets = new Set<number>();
    while (offsets.size < count) offsets.add(prng.below(span));
    const timestamps = [...offsets].sort((a, b) => b - a).map((offset) => head - BigInt(offset));
    const all = timestamps.map((timestamp) => ({ txid: this.pickTxid(timestamp), timestamp }));
    const sightings = this.isFaulty(lane) ? all : all.filter((it) => this.isProper(it, sighted));
    const split = prng.below(sightings.length + 1);
    return {
      ...lane,
      sighted,
      seq: lane.seq + 1,
      head,
      parts: [sightings.slice(0, split), sightings.slice(split)],
    };
  }

  private isFaulty({ name }: LaneState): boolean {
    const f = Math.floor((this.shape.lanes - 1) / 3);
    return this.shape.followsS2 !== true || Number(name.slice("lane ".length)) < f;
  }

  /** S-2 (a) */
  private isProper({ txid, timestamp }: PlainSighting, sighted: Set<string>): boolean {
    const { validUntil } = must(this.all.get(txid), "transaction");
    if (sighted.has(txid) || validUntil <= timestamp || validUntil > timestamp + this.shape.ttl) return false;
    sighted.add(txid);
    return true;
  }

  private grow(parent: Node): void {
    const now = (parent.point.horizon as bigint) + BigInt(this.prng.below(this.shape.clockStep) + 1);
    const moves = this.nextLanes(parent).map((lane) => this.move(lane, now));
    this.extend(parent, moves);
  }

  /** Orders one more cut with both implementations, supplying missing bodies a few at a time. */
  private extend(parent: Node, moves: readonly LaneMove[]): Node | undefined {
    const f = this.drawF(moves.filter((it) => it.counts).length);
    const cut: OracleCut = {
      parentDigest: parent.digest,
      f,
      lanes: moves.map(({ name, head, counts, parts }) => ({
        name,
        head,
        counts,
        batches: parts.length,
        sightings: parts.flat(),
      })),
    };
    const history = [...parent.history, cut];
    const node: Omit<Node, "point"> = {
      parent,
      children: [],
      lanes: moves.map(({ parts: _, ...lane }) => lane),
      moves,
      history,
      digest: hashName(`cut ${this.prng.u32()}`),
      f,
      height: parent.height + 1,
      batches: this.toBatches(moves),
    };
    for (;;) {
      const expected = this.oracle(history);
      const actual = this.engine.extend(parent.point, this.advanceOf(parent, node));
      if (isRejection(actual)) {
        check("rejected", "rejected", expected.kind);
        this.count("rejected");
        this.release(node);
        return undefined;
      }
      if ("missing" in actual) {
        const txids = actual.missing.map(({ txid }) => bytesToHex(txid)).sort();
        check("missing", { kind: "missing", txids }, expected);
        this.count("missing");
        const some = txids.filter(() => this.prng.chance(0.6));
        for (const txid of some.length > 0 ? some : txids) this.learn(txid);
        continue;
      }
      this.checkPoint(actual, expected);
      const same = parent.children.find(({ point }) => point === actual);
      if (same !== undefined) {
        this.count("same cut");
        this.release(node);
        return same;
      }
      const child: Node = { ...node, point: actual };
      parent.children.push(child);
      return child;
    }
  }

  private advanceOf(parent: Node, node: Omit<Node, "point">) {
    return {
      height: heightOf(node.height),
      parentDigest: parent.digest,
      f: node.f,
      lanes: node.moves.map(({ name, seq, head, counts }, i) =>
        toAdvance(name, seq, head, node.batches[i] ?? [], counts),
      ),
    };
  }

  private toBatches(moves: readonly LaneMove[]): readonly (readonly SightedBatch[])[] {
    return moves.map(({ parts }) => parts.map((part) => this.toBatch(part)));
  }

  private toBatch(part: readonly PlainSighting[]): SightedBatch {
    const batch = toBatch(this.table, part);
    for (const record of batch.records) {
      const txid = bytesToHex(record.txid);
      if (this.prng.chance(0.85) || this.known.has(txid)) this.learn(txid);
    }
    return batch;
  }

  private learn(txid: string): void {
    const transaction = must(this.all.get(txid), "transaction");
    this.known.set(txid, transaction);
    const record = this.table.find(txidOf(txid));
    if (record !== undefined) setMetadata(record, transaction.validUntil, transaction.bytes);
  }

  private oracle(history: readonly OracleCut[]): OracleResult {
    return orderByOracle(history, {
      genesisTime: this.shape.genesisTime,
      limits: this.limits,
      metadata: (txid) => this.known.get(txid),
      dropsNothing: this.shape.followsS2 === true,
    });
  }

  private checkPoint(point: OrderPoint, expected: OracleResult): void {
    if (expected.kind !== "block")
      throw new Difference(`the engine made a block, but the oracle returned ${JSON.stringify(expected)}`);
    const { kind: _, live, remembered: __, ...rest } = expected;
    const { liveAfter, ...actual } = plain(point);
    const { liveBefore, ...others } = rest;
    if (this.shape.followsS2 === true) {
      const { stillDue: ___, liveBefore: ____, ...block } = actual;
      const { stillDue: _____, ...expectedBlock } = others;
      check("block", block, expectedBlock);
    } else {
      check("point", { ...actual }, { ...others, liveBefore });
      check(
        "liveAfter",
        liveAfter,
        live.map((it) => it.length),
      );
    }
    this.count("block");
    this.count("ordered", expected.transactions.length);
    if (expected.full) this.count("full");
    if (expected.stillDue > 0) this.count("still due");
    if (expected.transactions.some((it) => it.expired)) this.count("expired");
    if (expected.transactions.length > 1) this.count("several");
  }

  private settle(): void {
    const { root } = this;
    if (root.children.length === 0) return;
    const next = this.prng.pick(root.children);
    this.engine.settle(next.point);
    for (const child of root.children) if (child !== next) this.releaseTree(child);
    this.release(next);
    this.root = { ...next, parent: undefined, batches: [] };
    for (const child of this.root.children) child.parent = this.root;
    check("settled", this.engine.settled === this.root.point, true);
    this.count("settled");
    if (this.prng.chance(0.3)) this.checkState(this.exportState());
  }

  private release(node: Omit<Node, "point">): void {
    for (const batch of node.batches.flat()) releaseBatch(this.table, batch);
  }

  private releaseTree(node: Node): void {
    this.release(node);
    for (const child of node.children) this.releaseTree(child);
  }

  private exportState(): OrderState {
    const digest = toDigest(this.root.digest);
    return this.engine.exportState({ epoch: Epoch.of(1), digest, blockHash: digest });
  }

  private checkState(state: OrderState): void {
    const result = this.oracle(this.root.history);
    if (result.kind !== "block" || this.shape.followsS2 === true) return;
    const live = state.lanes.map((lane) =>
      lane.live.map(({ txid, timestamp }) => ({ txid: bytesToHex(txid), timestamp })),
    );
    // Y-1: a chunk is retained whole until its last transaction is forgotten.
    const remembered = state.remembered
      .flatMap((chunk) => chunk.entries())
      .filter(({ at }) => state.horizon < at + this.limits.ttl)
      .map(({ txid, at }) => ({ txid: bytesToHex(txid), validUntil: at }));
    check("exported live sightings", live, result.live);
    check("exported remembered transactions", remembered, result.remembered);
    check("exported horizon", [state.horizon, state.lastTime], [result.horizon, result.lastTime]);
  }

  /** Y-1: restarts from the exported state with a new table, and orders the open cuts again. */
  private restart(): void {
    const state = this.exportState();
    this.checkState(state);
    this.table = new TransactionTable();
    this.engine = OrderEngine.fromState(this.engineOptions(), state);
    for (const txid of this.known.keys()) this.learn(txid);
    this.root.point = this.engine.settled;
    this.count("from exported state");
    this.reorder(this.root);
  }

  private reorder(node: Node): void {
    for (const child of node.children) {
      child.batches = this.toBatches(child.moves);
      const actual = this.engine.extend(node.point, this.advanceOf(node, child));
      if (isRejection(actual) || "missing" in actual)
        throw new Difference("a cut could not be ordered after a restart");
      this.checkPoint(actual, this.oracle(child.history));
      child.point = actual;
      this.reorder(child);
    }
  }

  private dropSome(): void {
    const node = this.prng.pick(this.openNodes());
    const { parent } = node;
    if (parent === undefined) return;
    this.engine.drop(node.point);
    this.releaseTree(node);
    parent.children.splice(parent.children.indexOf(node), 1);
    this.count("dropped");
  }

  /** C-3: checks `countLive` against the count of a real cut. */
  private countSome(): void {
    const node = this.prng.pick(this.openNodes());
    const lane = must(node.lanes[0], "lane");
    const move = this.move(lane, (node.point.horizon as bigint) + 1n);
    const batches = must(this.toBatches([move])[0], "batches");
    const count = this.engine.countLive(node.point, batches);
    const moves = node.lanes.map((it) =>
      it === lane ? { ...move, head: 1n << 63n } : { ...it, head: 1n << 63n, parts: [] },
    );
    const before = node.point.liveAfter[0] ?? 0;
    const child = this.extend(node, moves);
    if (child !== undefined) {
      check("countLive", count, (child.point.liveBefore[0] ?? 0) - before);
      this.engine.drop(child.point);
      node.children.splice(node.children.indexOf(child), 1);
      this.release(child);
    }
    for (const batch of batches) releaseBatch(this.table, batch);
    this.count("counted");
  }

  /** Checks that the engine holds no records once everything is ignored and forgotten. */
  private drain(): void {
    while (this.root.children.length > 0) this.settle();
    const { ttl } = this.shape;
    for (let i = 0; i < 5; i++) {
      const head = (this.root.point.horizon as bigint) + 3n * ttl + 1_000n;
      const moves = this.root.lanes.map((lane) => ({ ...lane, seq: lane.seq + 1, head, parts: [] }));
      while (this.extend(this.root, moves) === undefined);
      this.settle();
      // Small blocks need extra heights to drain the due transactions.
      if (this.root.point.full) i--;
    }
    check("drained", this.table.size, 0);
  }
}
