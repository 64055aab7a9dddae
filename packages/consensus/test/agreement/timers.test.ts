import * as core from "@touchmark/core";
import { executedOf } from "@touchmark/simulator";
import { describe, expect, test } from "vitest";
import { Backoff } from "../../src/agreement/backoff.ts";
import { Complaints } from "../../src/agreement/complaints.ts";
import { Instances } from "../../src/agreement/instance.ts";
import { Pacemaker, type PacemakerContext } from "../../src/agreement/pacemaker.ts";
import { laneCapacity } from "../../src/lanes/lane.ts";
import { LaneSet } from "../../src/lanes/lane-set.ts";
import { PeerClocks } from "../../src/lanes/peer-clocks.ts";
import type { TransactionRecord } from "../../src/order/transaction-table.ts";
import type { MessageOf } from "../../src/protocol/messages.ts";
import { defaultParams } from "../../src/protocol/params.ts";
import { ReplicaState } from "../../src/state/replica-state.ts";
import { at, CHAIN, keyOf, signerOf, T0, txidOf } from "../lanes/lane-world.ts";
import { FakeChain } from "./fakes.ts";

const MS = core.MILLISECOND;
const SIGNERS = [1, 2, 3, 4].map(signerOf).sort((a, b) => core.compareBytes(a.publicKey, b.publicKey));
const PARAMS = defaultParams(4);

class Rig {
  readonly context: PacemakerContext;
  readonly backoff: Backoff;
  readonly pacemaker: Pacemaker;
  readonly complaints: Complaints;
  readonly instances = new Instances();
  private readonly open: FakeChain;

  constructor(nextTimerDue?: core.Nanos) {
    const validators = SIGNERS.map(keyOf);
    const timer = nextTimerDue === undefined ? {} : { nextTimerDue };
    const genesis = { digest: core.ZERO_DIGEST, time: T0, stateRoot: core.ZERO_DIGEST, validators, ...timer };
    const signer = core.must(SIGNERS[1], "signer");
    const state = new ReplicaState({ chain: CHAIN, params: PARAMS, genesis, signer });
    const lanes = new LaneSet(CHAIN, state.table, laneCapacity(state.params), {
      held: () => undefined,
      forked: () => undefined,
    });
    this.open = new FakeChain({ state, lanes });
    this.backoff = new Backoff({ state, lanes });
    const { instances, open, backoff } = this;
    this.context = { state, lanes, clocks: new PeerClocks(PARAMS), instances, open, backoff };
    this.context.clocks.isConfirmed = true;
    this.pacemaker = new Pacemaker(this.context);
    this.complaints = new Complaints(state);
  }

  at(time: bigint): this {
    this.context.state.now = at(time);
    return this;
  }

  /** Advances to the pacemaker's next check. */
  later(): this {
    return this.at(this.context.state.now - T0 + PARAMS.viewTimeout / 16n);
  }

  /** Makes this many transactions due. */
  due(count: number): this {
    this.open.prospect = count;
    this.context.lanes.version++;
    return this;
  }

  /** Makes an empty block with this horizon possible. */
  empty(horizon: core.Nanos): this {
    this.open.horizon = horizon;
    this.context.lanes.version++;
    return this;
  }

  missing(records: readonly TransactionRecord[]): this {
    this.open.missing = records;
    return this;
  }

  tick(quorumHasLeft = false): boolean {
    return this.pacemaker.tick(quorumHasLeft);
  }

  /** Marks the height as delivered and, by default, as executed and final. */
  deliver(height: number, isExecuted = true): void {
    const { state } = this.context;
    state.delivered = { ...state.delivered, height: core.Height.of(height) };
    if (isExecuted) state.executedHeight = core.Height.of(height);
    if (isExecuted) state.finalHeight = core.Height.of(height);
  }

  get complained(): readonly MessageOf<"complaint">[] {
    this.complaints.review(false, () => false);
    const effects = this.context.state.out.take();
    return effects.flatMap((it) =>
      it.kind === "broadcast" && it.message.kind === "complaint" ? [it.message] : [],
    );
  }
}

describe("the view timer", () => {
  test("P-5 runs only while useful work is pending", () => {
    const rig = new Rig().at(0n);
    expect(rig.tick()).toBe(false);
    expect(rig.pacemaker.deadlineAt).toBe(undefined);
    rig
      .at(5_000n * MS)
      .due(1)
      .tick();
    expect(rig.pacemaker.deadlineAt).toBe(at(6_000n * MS));
    expect(rig.at(6_000n * MS - 1n).tick()).toBe(false);
    expect(rig.at(6_000n * MS).tick()).toBe(true);
    expect(rig.pacemaker.nextAt).toBe(undefined);
  });

  test("P-5, P-9 one stall that begins while the timer runs extends it, by at most 1 s", () => {
    const rig = new Rig().at(0n).due(1);
    rig.tick();
    const { lag } = rig.context.state;
    lag.onWake(at(1_500n * MS), at(100n * MS));
    expect(rig.at(1_500n * MS).tick()).toBe(false);
    lag.onWake(at(2_000n * MS), at(1_750n * MS));
    expect(rig.at(2_000n * MS).tick()).toBe(true);
  });

  test("P-5 restarts on every delivery and every new finality certificate", () => {
    const rig = new Rig().at(0n).due(1);
    rig.tick();
    rig.at(900n * MS).deliver(1);
    rig.pacemaker.onDelivered();
    expect(rig.pacemaker.deadlineAt).toBe(at(1_900n * MS));
    rig.at(1_000n * MS).pacemaker.restart();
    expect(rig.pacemaker.deadlineAt).toBe(at(2_000n * MS));
    // It stops if the new height has no useful work.
    rig.due(0).tick();
    expect(rig.pacemaker.deadlineAt).toBe(undefined);
  });

  test("P-5 an idle timer starts no earlier than 1/16 of the base timeout after a delivery", () => {
    const rig = new Rig().at(0n).due(0);
    rig.tick();
    rig.at(100n * MS).deliver(1);
    rig.pacemaker.onDelivered();
    rig.due(1).tick();
    const checkAt = 100n * MS + core.SECOND / 16n;
    expect([rig.pacemaker.deadlineAt, rig.pacemaker.nextAt]).toEqual([undefined, at(checkAt)]);
    rig.at(checkAt).tick();
    expect(rig.pacemaker.deadlineAt).toBe(at(checkAt + core.SECOND));
    expect(rig.pacemaker.nextAt).toBe(rig.pacemaker.deadlineAt);
  });

  test("P-5 stops at the next check once its work is done, so later work gets a full timeout", () => {
    const rig = new Rig().at(0n).due(1);
    rig.tick();
    rig.at(900n * MS).deliver(1);
    rig.pacemaker.onDelivered();
    rig
      .due(0)
      .at(910n * MS)
      .tick();
    const checkAt = 900n * MS + core.SECOND / 16n;
    expect([rig.pacemaker.deadlineAt, rig.pacemaker.nextAt]).toEqual([at(1_900n * MS), at(checkAt)]);
    rig.at(checkAt).tick();
    expect(rig.pacemaker.deadlineAt).toBe(undefined);
    expect(
      rig
        .at(1_900n * MS)
        .due(1)
        .tick(),
    ).toBe(false);
  });

  test("P-2, P-5 does not run while the window is closed", () => {
    const rig = new Rig().at(0n).due(1);
    for (let height = 1; height <= PARAMS.window; height++) rig.deliver(height, false);
    rig.tick();
    expect(rig.pacemaker.deadlineAt).toBe(undefined);
    rig.deliver(PARAMS.window);
    rig.later().tick();
    expect(rig.pacemaker.deadlineAt).toBe(core.Nanos.of(rig.context.state.now + core.SECOND));
  });

  test("P-5 during a view change, starts only once a quorum has left the view", () => {
    const rig = new Rig().at(0n).due(1);
    rig.context.state.viewActive = false;
    rig.backoff.viewFailed(core.View.min);
    rig.pacemaker.viewLeft();
    expect(rig.at(50_000n * MS).tick(false)).toBe(false);
    expect(rig.pacemaker.deadlineAt).toBe(undefined);
    expect(rig.tick(true)).toBe(false);
    expect(rig.pacemaker.deadlineAt).toBe(at(52_000n * MS));
    expect(rig.at(52_000n * MS).tick(true)).toBe(true);
  });
});

describe("pending work", () => {
  const receivePongs = (rig: Rig, offset: bigint) => {
    const { clocks, state } = rig.context;
    const nonce = core.must(clocks.pingDue(state.now), "ping");
    for (const signer of SIGNERS.slice(1)) {
      clocks.onPong(keyOf(signer), nonce, core.Nanos.of(state.now + offset), state.now);
    }
    clocks.review(state.committee, true, state.now);
  };

  test("V-3, P-5 idle time is measured by the (f + 1)-th highest peer clock", () => {
    const rig = new Rig().at(61_000n * MS);
    expect(rig.pacemaker.isIdleBlockDue).toBe(false);
    receivePongs(rig, -900n * MS);
    expect(rig.pacemaker.isIdleBlockDue).toBe(true);
    const slow = new Rig().at(40_000n * MS);
    receivePongs(slow, 20_000n * MS);
    expect(slow.pacemaker.isIdleBlockDue).toBe(true);
  });

  test("P-5, S-7 no idle block is due while the local clock is too far ahead", () => {
    const rig = new Rig().at(90_000n * MS);
    receivePongs(rig, -1_001n * MS);
    expect(rig.pacemaker.isIdleBlockDue).toBe(false);
    expect(rig.tick()).toBe(false);
  });

  test("V-3, P-5 a genesis timer is pending until a later state is executed", () => {
    const rig = new Rig(at(101n)).at(100n);
    expect(rig.pacemaker.isTimerDue).toBe(false);
    expect(rig.at(101n).pacemaker.isTimerDue).toBe(true);
    expect(rig.context.state.timersDue).toEqual([{ height: 0, due: at(101n) }]);
    rig.deliver(1);
    expect(rig.pacemaker.isTimerDue).toBe(false);
    expect(rig.context.state.timersDue).toEqual([]);
  });

  test("P-5, S-7 no state timer is due while the local clock is too far ahead", () => {
    const rig = new Rig(at(10_000n * MS)).at(10_000n * MS);
    receivePongs(rig, -900n * MS);
    expect(rig.pacemaker.isTimerDue).toBe(true);
    const ahead = new Rig(at(10_000n * MS)).at(10_000n * MS);
    receivePongs(ahead, -1_001n * MS);
    expect(ahead.pacemaker.isTimerDue).toBe(false);
  });

  test("V-3, P-5 a block needed only for a state timer stops being pending once that timer has run", () => {
    const rig = new Rig(at(50n)).at(1n);
    rig.empty(at(100n)).tick();
    expect(rig.pacemaker.deadlineAt).not.toBe(undefined);
    // No state has a timer any more, so the leader must not be timed out for it.
    rig.deliver(1);
    rig.context.state.delivered = { ...rig.context.state.delivered, height: core.Height.of(0) };
    rig.later().tick();
    expect(rig.pacemaker.deadlineAt).toBe(undefined);
  });

  test("V-1, P-5 a missing body is pending work until it arrives and turns out not to be due", () => {
    const rig = new Rig().at(1n);
    const record = rig.context.state.table.use(txidOf("missing"));
    rig.missing([record]).tick();
    expect(rig.pacemaker.deadlineAt).not.toBe(undefined);
    rig.missing([]);
    rig.later().tick();
    expect(rig.pacemaker.deadlineAt).not.toBe(undefined);
    const metadata = { txid: record.txid, sender: new Uint8Array(32), validUntil: at(5n), bytes: 100 };
    rig.context.state.table.hold(record, metadata, at(1n));
    rig.tick();
    expect(rig.pacemaker.deadlineAt).toBe(undefined);
  });

  test("V-3, P-5 a due transaction stays pending until the next delivery", () => {
    const rig = new Rig().at(1n).due(1);
    rig.tick();
    rig.due(0).tick();
    expect(rig.pacemaker.deadlineAt).not.toBe(undefined);
    rig.deliver(1);
    rig.later().tick();
    expect(rig.pacemaker.deadlineAt).toBe(undefined);
    // E-1: a new epoch invalidates the cached result.
    rig.due(1).later().tick();
    expect(rig.pacemaker.deadlineAt).not.toBe(undefined);
    rig.due(0);
    rig.context.state.startEpoch(rig.context.state.committee.keys);
    rig.later().tick();
    expect(rig.pacemaker.deadlineAt).toBe(undefined);
  });

  test("V-3, P-5 a timer that is due in the executed state is pending work", () => {
    const rig = new Rig().at(100n);
    const block = { height: core.Height.of(0), blockHash: core.ZERO_DIGEST };
    const executed = { ...executedOf(block as Parameters<typeof executedOf>[0]), nextTimerDue: at(101n) };
    rig.context.state.executed.set(0, executed);
    expect(rig.pacemaker.isTimerDue).toBe(false);
    expect(rig.at(101n).pacemaker.isTimerDue).toBe(true);
    expect(rig.pacemaker.hasPendingWork).toBe(true);
  });
});

describe("complaints", () => {
  const LAMBDA = PARAMS.inclusionDelay;
  const waiting = () => {
    const rig = new Rig().at(0n);
    rig.complaints.trackDue([rig.context.state.table.use(txidOf("old"))]);
    return rig;
  };
  const slow = (rig: Rig, height: number, isFull = false, arrivedAt: bigint | undefined = undefined) => {
    rig.deliver(height);
    rig.complaints.onDelivered(isFull, arrivedAt === undefined ? undefined : at(arrivedAt), LAMBDA);
  };
  /** Delivers a height late enough that it does not belong to the previous stall. */
  const stall = (rig: Rig, height: number) =>
    slow(rig.at(rig.context.state.now - T0 + 2n * LAMBDA + 1n), height);

  test("P-8 three heights with a transaction due for over 2Λ cause exactly one complaint", () => {
    const rig = waiting();
    stall(rig, 1);
    stall(rig, 2);
    expect(rig.complained).toEqual([]);
    stall(rig, 3);
    expect(rig.complained.map((it) => it.view)).toEqual([0]);
    for (const height of [4, 5, 6, 7]) stall(rig, height);
    expect(rig.complained).toEqual([]);
  });

  test("P-8 slow heights within 2Λ count once", () => {
    const rig = waiting();
    for (const height of [1, 4]) {
      stall(rig, height);
      slow(rig, height + 1);
      slow(rig.at(rig.context.state.now - T0 + 2n * LAMBDA), height + 2);
    }
    expect(rig.complained).toEqual([]);
  });

  test("P-8, P-9 local lag does not lengthen the period in which slow heights add up", () => {
    const rig = waiting();
    stall(rig, 1);
    stall(rig, 2);
    const { state } = rig.at(80n * LAMBDA).context;
    state.lag.onWake(state.now, at(79n * LAMBDA));
    slow(rig, 3);
    expect(rig.complained).toEqual([]);
  });

  test("P-8, P-9 slow heights with a grace of 4 s count for 34 s, even if the grace then shrinks", () => {
    const rig = waiting();
    const { lag } = rig.context.state;
    lag.onBlockStarted(T0);
    for (const height of [1, 2]) {
      const { now } = rig.at(BigInt(height) * 9_000n * MS).context.state;
      lag.onWake(now, core.Nanos.of(now - 250n * MS));
      slow(rig, height);
    }
    expect(rig.complained).toEqual([]);
    slow(rig.at(43_000n * MS), 3);
    expect(rig.complained).toHaveLength(1);
  });

  test("P-8 a complaint is resent for 40Λ after the last slow height, and sent again after three more", () => {
    const rig = waiting();
    for (const height of [1, 2, 3]) stall(rig, height);
    expect(rig.complained).toHaveLength(1);
    expect(rig.at(46n * LAMBDA).complained).toEqual([]);
    expect(rig.complaints.own).toBeDefined();
    expect(rig.at(47n * LAMBDA).complained).toEqual([]);
    expect(rig.complaints.own).toBeUndefined();
    for (const height of [4, 5, 6]) stall(rig, height);
    expect(rig.complained).toHaveLength(1);
  });

  test("P-8 a transaction due for at most 2Λ does not make a height slow", () => {
    const rig = waiting().at(2n * LAMBDA);
    slow(rig, 1);
    for (const height of [2, 3]) stall(rig, height);
    expect(rig.complained).toEqual([]);
  });

  test("P-8 fast heights do not clear slow ones, but 40Λ of elapsed time does", () => {
    const complaintsOf = (apart: bigint): number => {
      const rig = new Rig().at(0n);
      for (let height = 1; height < 12; height += 2) {
        const record = rig.context.state.table.use(txidOf(`old ${height}`));
        rig.complaints.trackDue([record]);
        rig.at(BigInt(height) * apart);
        record.orderedAt = core.Height.of(height);
        slow(rig, height);
        // No transaction is due at this height.
        slow(rig, height + 1);
      }
      return rig.complained.length;
    };
    expect(complaintsOf(3n * LAMBDA)).toBe(1);
    expect(complaintsOf(21n * LAMBDA)).toBe(0);
  });

  test("P-8 trace (o): a full block does not count as slow", () => {
    const rig = waiting().at(2n * LAMBDA + 1n);
    slow(rig, 1);
    for (const height of [2, 3, 4, 5]) slow(rig.at(BigInt(height) * 3n * LAMBDA), height, true, 2n * LAMBDA);
    stall(rig, 6);
    expect(rig.complained).toEqual([]);
    stall(rig, 7);
    expect(rig.complained.length).toBe(1);
  });

  test("P-8 trace (r): a full block counts if its PRE-PREPARE arrived over Λ after the previous delivery", () => {
    const rig = waiting().at(3n * LAMBDA);
    for (const height of [1, 2, 3]) {
      const before = rig.context.state.now - T0;
      rig.at(before + 2n * LAMBDA + 1n);
      slow(rig, height, true, before + LAMBDA + 1n);
    }
    expect(rig.complained.length).toBe(1);
  });

  test("P-8 trace (s): time with a closed window does not count", () => {
    const rig = waiting().at(1n);
    const { state } = rig.context;
    for (let height = 1; height <= PARAMS.window; height++) rig.deliver(height, false);
    rig.complaints.tick();
    rig.at(20n * LAMBDA);
    rig.complaints.tick();
    state.executedHeight = core.Height.of(PARAMS.window);
    state.finalHeight = core.Height.of(PARAMS.window);
    rig.complaints.tick();
    slow(rig, 5);
    stall(rig, 6);
    stall(rig, 7);
    expect(rig.complained).toEqual([]);
    stall(rig, 8);
    expect(rig.complained.length).toBe(1);
  });

  test("P-8 a transaction that is no longer referenced does not count against the leader", () => {
    const rig = waiting().at(9n * LAMBDA);
    rig.context.state.table.release(core.must(rig.context.state.table.find(txidOf("old")), "record"));
    for (const height of [1, 2, 3, 4]) stall(rig, height);
    expect(rig.complained.length).toBe(0);
  });

  test("P-8 a full block that is proposed as soon as the window opens does not count as slow", () => {
    const rig = waiting();
    for (const height of [1, 2]) stall(rig, height);
    const last = 2 + PARAMS.window;
    rig.deliver(last, false);
    rig.complaints.tick();
    rig.at(20n * LAMBDA).deliver(last);
    rig.complaints.tick();
    slow(rig, last + 1, true, 20n * LAMBDA);
    expect(rig.complained).toEqual([]);
  });

  test("P-8 the slow heights of the previous view do not count against a new leader", () => {
    const rig = waiting();
    for (const height of [1, 2]) stall(rig, height);
    rig.complaints.enterView();
    rig.complaints.trackDue([rig.context.state.table.use(txidOf("old"))]);
    for (const height of [3, 4]) stall(rig, height);
    expect(rig.complained).toEqual([]);
    stall(rig, 5);
    expect(rig.complained).toHaveLength(1);
  });

  test("P-8 a new view resets the due transactions", () => {
    const rig = waiting().at(9n * LAMBDA);
    rig.complaints.enterView();
    for (const height of [1, 2, 3]) stall(rig, height);
    expect(rig.complained).toEqual([]);
  });
});

describe("leaving a view", () => {
  const LIFETIME = 3n * PARAMS.resendInterval;
  /** The rig is validator 1. */
  const receive = (rig: Rig, validator: number, view = 0) =>
    rig.complaints.onComplaint({
      kind: "complaint",
      epoch: core.Epoch.of(0),
      view: core.View.of(view),
      validator: core.must(rig.context.state.committee.indexes[validator], "index"),
      signature: new Uint8Array(64),
    });
  const review = (rig: Rig, isTimedOut: boolean, left: readonly number[] = []) =>
    rig.complaints.review(isTimedOut, (it) => left.includes(it));
  const finalize = ({ context: { state } }: Rig) => {
    const hashes = { digest: core.ZERO_DIGEST, blockHash: core.ZERO_DIGEST, stateRoot: core.ZERO_DIGEST };
    const rest = {
      validatorsSince: core.Epoch.min,
      nextValidatorsHash: undefined,
      liveHash: undefined,
      signers: [],
    };
    state.highestFinality = { epoch: core.Epoch.of(0), height: core.Height.of(1), ...hashes, ...rest };
  };

  test("P-12 a timeout and f complaints are not enough, and the complaint ends with the timeout", () => {
    const rig = new Rig().at(0n);
    for (const validator of [1, 3, 3]) receive(rig, validator);
    receive(rig, 2, 3);
    expect(review(rig, true)).toBeUndefined();
    expect(rig.complaints.own?.view).toBe(0);
    expect(review(rig, false)).toBeUndefined();
    expect(rig.complaints.own).toBeUndefined();
  });

  test("P-12 a replica joins f + 1 validators that have complained or left, without a timeout", () => {
    const rig = new Rig().at(0n);
    receive(rig, 3);
    expect(review(rig, false, [3])).toBeUndefined();
    expect(review(rig, false, [2])).toBe("P-12 COMPLAINTS");
    expect(rig.complaints.own).toBeDefined();
  });

  test("P-12 a complaint expires after three resend intervals, but only if the chain has advanced", () => {
    const rig = new Rig().at(0n);
    receive(rig, 3);
    expect(review(rig.at(100n * LIFETIME), false, [2])).toBeDefined();
    receive(rig, 3);
    finalize(rig);
    expect(review(rig.at(101n * LIFETIME), false, [2])).toBeDefined();
    expect(review(rig.at(101n * LIFETIME + 1n), false, [2])).toBeUndefined();
  });
});
