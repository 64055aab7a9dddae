import { type Digest, Height, type Nanos, Seq, ZERO_DIGEST } from "@touchmark/core";
import { type Candidate, OpenChain } from "../../src/agreement/open-chain.ts";
import { OrderEngine } from "../../src/order/order-engine.ts";
import type { OrderPoint } from "../../src/order/point.ts";
import type { TransactionRecord } from "../../src/order/transaction-table.ts";
import type { ReplicaContext } from "../../src/state/replica-state.ts";
import { T0, txidOf } from "../lanes/lane-world.ts";

/** A point of the order with nothing in it but what a test says. */
export function pointOf(said: Partial<OrderPoint>): OrderPoint {
  const times = { horizon: T0, parentHorizon: T0, lastTime: T0, timersUntil: T0 };
  const nothing = { full: false, transactions: [], stillDue: 0, liveCounts: [], liveAfter: [] };
  return { height: Height.of(1), ...times, ...nothing, ...said };
}

/** Open cuts of a replica that could propose a block of so many transactions on any parent. */
export class FakeChain extends OpenChain {
  prospect = 0;
  horizon: Nanos = T0;
  /** Content without which nothing can be proposed. */
  missing: readonly TransactionRecord[] = [];

  constructor({ state, lanes }: ReplicaContext) {
    const { genesis, params } = state.config;
    const setting = { limits: params, table: state.table, hasher: state.chain.hasher };
    super(state, lanes, OrderEngine.atGenesis(setting, genesis.time, genesis.validators));
  }

  override candidate(height: Height, parent: Digest): Candidate | readonly TransactionRecord[] {
    if (this.missing.length > 0) return this.missing;
    const { horizon } = this;
    const transactions = Array.from({ length: this.prospect }, (_, i) => ({
      txid: txidOf(i),
      time: T0,
      expired: false,
    }));
    const cut = { height, parent, horizon, tips: [{ seq: Seq.min, digest: ZERO_DIGEST }] };
    return { cut, point: pointOf({ height, transactions, horizon }), tipsAdvance: 0 };
  }

  override discard(): void {
    // Nothing was extended.
  }
}
