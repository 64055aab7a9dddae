import { bytesToHex, Duration, Epoch, isRejection, must, Nanos, toDigest } from "@touchmark/core";
import { OrderEngine } from "../../src/order/order-engine.ts";
import type { Extension, OrderPoint } from "../../src/order/point.ts";
import { TransactionTable } from "../../src/order/transaction-table.ts";
import { FAIR_ORDER, type OrderRules } from "../../src/protocol/rules.ts";
import type { OrderState } from "../../src/protocol/snapshot.ts";
import {
  hasher,
  hashName,
  heightOf,
  keyOf,
  plain,
  setMetadata,
  toAdvance,
  toBatch,
  txidOf,
} from "./fixtures.ts";

export interface HandLimits {
  readonly ttl: bigint;
  readonly transactions: number;
  readonly bytes: number;
}

/** What a cut adds to a lane: its new head and its new sightings, in ascending order. */
export interface LaneUpdate {
  readonly head: bigint;
  readonly sees?: readonly (readonly [transaction: string, timestamp: bigint])[];
  /** Defaults to true. */
  readonly counts?: boolean;
}

export interface HandCut {
  /** Updates by lane name. Other lanes do not advance. */
  readonly lanes: Readonly<Record<string, LaneUpdate>>;
  /** Lanes that leave the roster. */
  readonly without?: readonly string[];
}

interface LaneAt {
  readonly seq: number;
  readonly head: bigint;
  readonly counts: boolean;
}

interface PointAt {
  readonly lanes: ReadonlyMap<string, LaneAt>;
  readonly digest: Uint8Array;
}

const GENESIS = hashName("genesis");

/** Drives an order engine with hand-written cuts that use names for lanes and transactions. */
export class HandChain {
  readonly table = new TransactionTable();
  engine: OrderEngine;
  readonly limits: HandLimits;
  private readonly rules: OrderRules;
  private readonly at = new Map<OrderPoint, PointAt>();
  private readonly names = new Map<string, string>();

  constructor(lanes: number, options: Partial<HandLimits> & { rules?: OrderRules; genesis?: bigint } = {}) {
    const { rules = FAIR_ORDER, genesis = 0n, ...limits } = options;
    this.limits = { ttl: 1_000n, transactions: 1_000, bytes: 1_000_000, ...limits };
    this.rules = rules;
    const names = Array.from({ length: lanes }, (_, i) => `lane ${i}`);
    this.engine = OrderEngine.atGenesis(this.engineOptions(this.table), Nanos.of(genesis), names.map(keyOf));
    const start = names.map((name) => [name, { seq: 0, head: genesis, counts: true }] as const);
    this.at.set(this.engine.settled, { lanes: new Map(start), digest: GENESIS });
  }

  private engineOptions(table: TransactionTable) {
    const { ttl, transactions, bytes } = this.limits;
    const limits = { ttl: Duration.of(ttl), blockTransactionsMax: transactions, blockBytesMax: bytes };
    return { limits, table, hasher, rules: this.rules };
  }

  txid(name: string): string {
    const txid = bytesToHex(hashName(name));
    this.names.set(txid, name);
    return txid;
  }

  idOf(name: string): ReturnType<typeof txidOf> {
    return txidOf(this.txid(name));
  }

  nameOf(txid: Uint8Array): string {
    return must(this.names.get(bytesToHex(txid)), "name");
  }

  /** Makes a transaction's body available. */
  addBody(name: string, validUntil: bigint, bytes = 1): void {
    setMetadata(this.table.use(this.idOf(name)), validUntil, bytes);
  }

  refCountOf(name: string): number {
    return this.table.find(this.idOf(name))?.refCount ?? 0;
  }

  tryExtend(parent: OrderPoint, cut: HandCut): Extension {
    const before = must(this.at.get(parent), "point of this chain");
    const lanes = new Map(before.lanes);
    for (const name of cut.without ?? []) lanes.delete(name);
    for (const [name, update] of Object.entries(cut.lanes)) {
      const seq = (lanes.get(name)?.seq ?? 0) + 1;
      lanes.set(name, { seq, head: update.head, counts: update.counts ?? true });
    }
    const counting = [...lanes.values()].filter(({ counts }) => counts).length;
    const extension = this.engine.extend(parent, {
      height: heightOf(parent.height + 1),
      parentDigest: before.digest,
      f: Math.floor((counting - 1) / 3),
      lanes: [...lanes].map(([name, { seq, head, counts }]) => {
        const sees = (cut.lanes[name]?.sees ?? []).map(([it, timestamp]) => ({
          txid: this.txid(it),
          timestamp,
        }));
        return toAdvance(name, seq, head, sees.length > 0 ? [toBatch(this.table, sees)] : [], counts);
      }),
    });
    if (isRejection(extension) || "missing" in extension) return extension;
    this.at.set(extension, {
      lanes,
      digest: hashName(`${bytesToHex(before.digest)}${JSON.stringify(plain(extension), bigintReplacer)}`),
    });
    return extension;
  }

  extend(parent: OrderPoint, cut: HandCut): OrderPoint {
    const extension = this.tryExtend(parent, cut);
    if (isRejection(extension) || "missing" in extension)
      throw new Error(`the cut could not be ordered: ${JSON.stringify(extension, bigintReplacer)}`);
    return extension;
  }

  /** Extends the settled point and settles the result. */
  deliver(cut: HandCut): OrderPoint {
    const point = this.extend(this.engine.settled, cut);
    this.engine.settle(point);
    return point;
  }

  /** Formats each transaction as `name@time`, with `!` appended if it expired. */
  block(point: OrderPoint): readonly string[] {
    return point.transactions.map(
      ({ txid, time, expired }) => `${this.nameOf(txid)}@${time}${expired ? "!" : ""}`,
    );
  }

  exportState(): OrderState {
    const digest = toDigest(must(this.at.get(this.engine.settled), "settled").digest);
    return this.engine.exportState({ epoch: Epoch.of(0), digest, blockHash: digest });
  }

  /** Returns a new chain that continues from this one's exported state. */
  restart(): HandChain {
    const { lanes, digest } = must(this.at.get(this.engine.settled), "settled");
    const other = new HandChain(0, { ...this.limits, rules: this.rules });
    other.engine = OrderEngine.fromState(other.engineOptions(other.table), this.exportState());
    other.at.set(other.engine.settled, { lanes, digest });
    for (const [txid, name] of this.names) {
      const metadata = this.table.find(txidOf(txid))?.metadata;
      if (metadata !== undefined) other.addBody(name, metadata.validUntil, metadata.bytes);
    }
    return other;
  }
}

function bigintReplacer(_: string, value: unknown): unknown {
  return typeof value === "bigint" ? `${value}` : value;
}

/** A cut that advances every lane to `head`, with the sightings given per lane. */
export function allLanes(
  lanes: number,
  head: bigint,
  sees: (lane: number) => NonNullable<LaneUpdate["sees"]> = () => [],
): HandCut {
  return {
    lanes: Object.fromEntries(
      Array.from({ length: lanes }, (_, i) => [`lane ${i}`, { head, sees: sees(i) }]),
    ),
  };
}
