import { type Digest, Height, type Nanos, Seq, ZERO_DIGEST } from "@touchmark/core";
import { type Candidate, OpenChain } from "../../src/agreement/open-chain.ts";
import type { LaneSet } from "../../src/lanes/lane-set.ts";
import { OrderEngine } from "../../src/order/order-engine.ts";
import type { OrderPoint } from "../../src/order/point.ts";
import type { TransactionRecord } from "../../src/order/transaction-table.ts";
import type { ReplicaState } from "../../src/state/replica-state.ts";
import { T0, txidOf } from "../lanes/lane-world.ts";

/** An empty order point with the given overrides. */
export function pointOf(overrides: Partial<OrderPoint>): OrderPoint {
  const times = { horizon: T0, parentHorizon: T0, lastTime: T0, timersUntil: T0 };
  const empty = { full: false, transactions: [], records: [], stillDue: 0, liveBefore: [], liveAfter: [] };
  return { height: Height.of(1), ...times, ...empty, ...overrides };
}

/** An `OpenChain` whose candidate on any parent has `prospect` transactions. */
export class FakeChain extends OpenChain {
  prospect = 0;
  horizon: Nanos = T0;
  /** If not empty, `candidate` reports these bodies as missing. */
  missing: readonly TransactionRecord[] = [];

  constructor({ state, lanes }: { state: ReplicaState; lanes: LaneSet }) {
    const { genesis, params } = state.config;
    const options = { limits: params, table: state.table, hasher: state.chain.hasher };
    super(state, lanes, OrderEngine.atGenesis(options, genesis.time, genesis.validators));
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
    // The fake candidate holds no order state.
  }
}
