import * as core from "@touchmark/core";
import { describe, expect, test } from "vitest";
import { Backoff } from "../../src/agreement/backoff.ts";
import { Inclusion, type InclusionContext } from "../../src/agreement/inclusion.ts";
import { Lane, laneCapacity } from "../../src/lanes/lane.ts";
import { LaneSet } from "../../src/lanes/lane-set.ts";
import type { Cut, LaneBatch } from "../../src/protocol/messages.ts";
import { defaultParams, type Params } from "../../src/protocol/params.ts";
import { ReplicaState } from "../../src/state/replica-state.ts";
import { at, CHAIN, chainOf, EPOCH, keyOf, signerOf, T0, tipOf } from "../lanes/lane-world.ts";
import { FakeChain, pointOf } from "./fakes.ts";

const MS = core.MILLISECOND;
const SIGNERS = [1, 2, 3, 4].map(signerOf).sort((a, b) => core.compareBytes(a.publicKey, b.publicKey));
const signer = (i: number) => core.must(SIGNERS[i], "signer");
const nth = (chain: readonly LaneBatch[], i: number): LaneBatch => core.must(chain[i], "batch");

class Rig {
  readonly context: InclusionContext;
  readonly backoff: Backoff;
  readonly inclusion: Inclusion;
  readonly params: Params;
  readonly chain = chainOf(signer(1), 12);

  constructor(params: Partial<Params> = {}) {
    this.params = { ...defaultParams(4), ...params };
    const validators = SIGNERS.map(keyOf);
    const genesis = { digest: core.ZERO_DIGEST, time: T0, stateRoot: core.ZERO_DIGEST, validators };
    const state = new ReplicaState({ chain: CHAIN, params: this.params, genesis, signer: signer(0) });
    const lanes = new LaneSet(CHAIN, state.table, laneCapacity(state.params), {
      held: () => undefined,
      forked: () => undefined,
    });
    for (const key of validators) lanes.admit(key, Lane.genesisPosition(T0));
    this.backoff = new Backoff({ state, lanes });
    this.context = { state, lanes, backoff: this.backoff };
    this.inclusion = new Inclusion(this.context);
  }

  at(time: bigint): this {
    this.context.state.now = at(time);
    return this;
  }

  hold(count: number): this {
    for (const batch of this.chain.slice(0, count))
      this.context.lanes.add(batch, EPOCH, this.context.state.now);
    return this;
  }

  failView(): void {
    this.backoff.viewFailed(core.View.min);
    this.inclusion.viewFailed();
  }

  offered(): readonly number[] {
    return this.inclusion.takeDueOffers().map((it) => it.seq);
  }

  /** A cut that advances only lane 1, to this sequence number. */
  cut(seq: number): Cut {
    const tips = SIGNERS.map((_, i) => {
      const isEmpty = i !== 1 || seq === 0;
      return isEmpty ? { seq: core.Seq.of(0), digest: core.ZERO_DIGEST } : tipOf(nth(this.chain, seq - 1));
    });
    return { height: core.Height.of(1), parent: core.ZERO_DIGEST, horizon: at(1), tips };
  }

  /** Whether a PRE-PREPARE with this tip, arriving now, violates the inclusion rule. */
  fallsShort(seq: number, point: { readonly full?: boolean; readonly live?: number } = {}): boolean {
    const from = SIGNERS.map(() => Lane.genesisPosition(T0));
    const open = new FakeChain(this.context).add(this.cut(seq));
    open.from = from;
    const live = SIGNERS.map(() => point.live ?? 0);
    const after = pointOf({ full: point.full ?? false, liveBefore: live });
    return this.inclusion.findOmittedLane(open, after, this.context.state.now) !== undefined;
  }
}

const LAMBDA = 250n * MS;

describe("offers", () => {
  test("V-2 a batch is offered once after Λ/4, unless a proposal in this view covers it", () => {
    const rig = new Rig().at(0n).hold(2);
    expect(rig.offered()).toEqual([]);
    expect(rig.inclusion.nextOffer).toBe(at(LAMBDA / 4n));
    expect(rig.at(LAMBDA / 4n).offered()).toEqual([1, 2]);
    expect(rig.at(LAMBDA).offered()).toEqual([]);
    rig.hold(5).inclusion.onProposal(rig.cut(4));
    expect(rig.at(2n * LAMBDA).offered()).toEqual([5]);
    expect(rig.inclusion.nextOffer).toBe(undefined);
  });

  test("P-6 retransmission repeats the offers that no proposal covers", () => {
    const rig = new Rig().at(0n).hold(2).at(LAMBDA);
    expect(rig.offered()).toEqual([1, 2]);
    expect(rig.at(2n * LAMBDA).offered()).toEqual([]);
    rig.inclusion.offerAgain();
    expect(rig.inclusion.nextOffer).toBeLessThanOrEqual(at(2n * LAMBDA));
    expect(rig.offered()).toEqual([1, 2]);
    rig.inclusion.onProposal(rig.cut(2));
    rig.inclusion.offerAgain();
    expect(rig.inclusion.nextOffer).toBe(undefined);
  });

  test("V-2 a backlog is offered only as far as two cuts reach, and further as blocks are delivered", () => {
    const rig = new Rig({ laneAheadBatches: 2 }).at(0n).hold(8).at(LAMBDA);
    expect(rig.offered()).toEqual([1, 2, 3, 4]);
    expect(rig.inclusion.nextOffer).toBe(undefined);
    rig.context.lanes.settle(keyOf(signer(1)), tipOf(nth(rig.chain, 1)));
    rig.inclusion.onDelivered();
    expect(rig.at(2n * LAMBDA).offered()).toEqual([5, 6]);
  });

  test("V-2 a new view offers all unsettled batches again", () => {
    const rig = new Rig().at(0n).hold(3).at(LAMBDA);
    expect(rig.offered()).toEqual([1, 2, 3]);
    rig.inclusion.enterView();
    expect(rig.at(2n * LAMBDA).offered()).toEqual([1, 2, 3]);
    rig.context.lanes.settle(keyOf(signer(1)), tipOf(nth(rig.chain, 1)));
    rig.inclusion.enterView();
    expect(rig.at(3n * LAMBDA).offered()).toEqual([3]);
  });
});

describe("inclusion rule", () => {
  test("V-2 a cut must cover batches held and offered Λ before the PRE-PREPARE arrived", () => {
    const rig = new Rig().at(0n).hold(2);
    rig.at(LAMBDA / 4n).offered();
    expect(rig.at(LAMBDA / 4n + LAMBDA - 1n).fallsShort(0)).toBe(false);
    rig.at(LAMBDA / 4n + LAMBDA);
    expect([0, 1, 2].filter((seq) => rig.fallsShort(seq))).toEqual([0, 1]);
  });

  test("P-9 Λ is extended by four times the local lag", () => {
    const rig = new Rig().at(0n).hold(2);
    rig.at(LAMBDA / 4n).offered();
    const { lag, now } = rig.context.state;
    lag.onWake(core.Nanos.of(now + 30n * MS), now);
    expect(rig.at(LAMBDA / 4n + LAMBDA + 120n * MS - 1n).fallsShort(0)).toBe(false);
    expect(rig.at(LAMBDA / 4n + LAMBDA + 120n * MS).fallsShort(0)).toBe(true);
  });

  test("V-2 a pause between proposals extends Λ for the next 2Λ, by at most 1 s", () => {
    const afterPause = (length: bigint) => {
      const rig = new Rig().at(0n).hold(2);
      rig.at(LAMBDA / 4n).offered();
      rig.at(length).inclusion.onProposal(rig.cut(0));
      return rig;
    };
    const rig = afterPause(900n * MS);
    expect(rig.fallsShort(0)).toBe(false);
    expect(rig.at(900n * MS + LAMBDA).fallsShort(0)).toBe(false);
    expect(rig.at(900n * MS + LAMBDA + LAMBDA / 4n).fallsShort(0)).toBe(true);
    expect(afterPause(1_400n * MS).fallsShort(0)).toBe(true);
    const later = afterPause(900n * MS).hold(3);
    later.at(900n * MS + LAMBDA / 4n).offered();
    expect(later.at(900n * MS + 2n * LAMBDA).fallsShort(2)).toBe(false);
    expect(later.at(900n * MS + 2n * LAMBDA + 1n).fallsShort(2)).toBe(true);
  });

  test("V-2 trace (e): a cut may omit batches that were never offered to this view's leader", () => {
    const rig = new Rig().at(0n).hold(2);
    expect(rig.at(20n * LAMBDA).fallsShort(0)).toBe(false);
    rig.offered();
    rig.inclusion.enterView();
    expect(rig.at(40n * LAMBDA).fallsShort(0)).toBe(false);
  });

  test("V-2 batches in the leader's earlier proposal count as offered", () => {
    const rig = new Rig().at(0n).hold(3);
    rig.inclusion.onProposal(rig.cut(3));
    rig.at(LAMBDA);
    expect([2, 3].filter((seq) => rig.fallsShort(seq))).toEqual([2]);
  });

  test("V-2 a proposal with invented tips suppresses neither offers nor the inclusion rule", () => {
    const rig = new Rig().at(0n).hold(3);
    const bogus = { seq: core.Seq.of(2 ** 53 - 1), digest: core.ZERO_DIGEST };
    rig.inclusion.onProposal({ ...rig.cut(0), tips: SIGNERS.map(() => bogus) });
    expect(rig.at(LAMBDA).offered()).toEqual([1, 2, 3]);
    expect(rig.at(3n * LAMBDA).fallsShort(2)).toBe(true);
  });

  test("V-2 forked lanes, full blocks and tips at the C-3 limit are exempt", () => {
    const rigWithOffers = () => {
      const rig = new Rig({ laneAheadBatches: 4, liveMax: 2_000 }).at(0n).hold(8);
      rig.at(LAMBDA).offered();
      return rig.at(3n * LAMBDA);
    };
    expect(rigWithOffers().fallsShort(3)).toBe(true);
    expect(rigWithOffers().fallsShort(3, { full: true })).toBe(false);
    expect(rigWithOffers().fallsShort(4)).toBe(false);
    expect(rigWithOffers().fallsShort(3, { live: 2_000 })).toBe(false);
    const forked = rigWithOffers();
    const lane = core.must(forked.context.lanes.get(keyOf(signer(1))), "lane");
    lane.prove();
    expect(forked.fallsShort(3)).toBe(false);
  });
});

describe("Λ", () => {
  test("V-2 after 2n failed views at one height, the rule is waived for 100 heights", () => {
    const rig = new Rig();
    const { state } = rig.context;
    const isShort = () => {
      rig.inclusion.enterView();
      rig.at(state.now - T0 + 100n * LAMBDA).offered();
      return rig.at(state.now - T0 + 100n * LAMBDA).fallsShort(0);
    };
    rig.at(0n).hold(2);
    for (let i = 0; i < 7; i++) rig.failView();
    expect(isShort()).toBe(true);
    rig.failView();
    expect(isShort()).toBe(false);
    const reach = (height: number) => {
      state.delivered = { ...state.delivered, height: core.Height.of(height) };
      rig.inclusion.onDelivered();
    };
    reach(99);
    expect(isShort()).toBe(false);
    reach(100);
    expect(isShort()).toBe(true);
  });
});
