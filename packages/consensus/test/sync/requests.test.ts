import * as core from "@touchmark/core";
import { describe, expect, test } from "vitest";
import { Lane, laneCapacity } from "../../src/lanes/lane.ts";
import { LaneSet } from "../../src/lanes/lane-set.ts";
import { PeerClocks } from "../../src/lanes/peer-clocks.ts";
import type { TransactionRecord } from "../../src/order/transaction-table.ts";
import { BATCH_IDS_MAX, type BatchId } from "../../src/protocol/messages.ts";
import { defaultParams } from "../../src/protocol/params.ts";
import type { Effect } from "../../src/state/io.ts";
import { ReplicaState } from "../../src/state/replica-state.ts";
import { Requests } from "../../src/sync/requests.ts";
import { at, CHAIN, chainOf, EPOCH, keyOf, placeOf, signerOf, T0 } from "../lanes/lane-world.ts";

const MS = core.MILLISECOND;
const SIGNERS = [1, 2, 3, 4].map(signerOf).sort((a, b) => core.compareBytes(a.publicKey, b.publicKey));
const KEYS = SIGNERS.map(keyOf);
const placeIn = (to: Uint8Array) => KEYS.findIndex((it) => core.equalBytes(it, to));
const key = (i: number) => core.must(KEYS[i], "key");

/** Replica 0, which leads, and holds nothing of lane 3. */
class Rig {
  readonly state: ReplicaState;
  readonly lanes: LaneSet;
  readonly requests: Requests;
  readonly chain = chainOf(core.must(SIGNERS[3], "signer"), 3);

  constructor() {
    const params = defaultParams(4);
    const genesis = {
      digest: core.ZERO_DIGEST,
      time: T0,
      stateRoot: core.ZERO_DIGEST,
      validators: KEYS,
    };
    const signer = core.must(SIGNERS[0], "signer");
    this.state = new ReplicaState({ chain: CHAIN, params, genesis, signer });
    this.lanes = new LaneSet(CHAIN, this.state.table, laneCapacity(params), {
      held: () => undefined,
      forked: () => undefined,
    });
    for (const lane of KEYS) this.lanes.admit(lane, Lane.genesisPosition(T0));
    this.requests = new Requests({ state: this.state, lanes: this.lanes, clocks: new PeerClocks(params) });
  }

  get name(): BatchId {
    return { lane: key(3), ...placeOf(core.must(this.chain[0], "batch")) };
  }

  /** Which of these contents it asks for by then, each as often as it does. */
  fetched(until: bigint, of: readonly TransactionRecord[]): number {
    const keys = new Set(of.map((it) => it.key));
    let count = 0;
    for (const effect of this.effects(until)) {
      if (effect.kind !== "fetch") continue;
      count += effect.txids.filter((txid) => keys.has(core.bytesToKey(txid))).length;
    }
    return count;
  }

  /** Whom it asks for which numbers of lane 3 by then. */
  asks(until: bigint): readonly string[] {
    const asked: string[] = [];
    for (const effect of this.effects(until)) {
      if (effect.kind !== "send" || effect.message.kind !== "getBatches") continue;
      for (const { id: name } of effect.message.batches) asked.push(`${placeIn(effect.to)}: ${name.seq}`);
    }
    return asked;
  }

  /** Which blocks it says by then that nobody gives. */
  blockUnavailable(until: bigint): readonly number[] {
    return [...this.effects(until)].flatMap((it) =>
      it.kind === "observe" && it.event.kind === "blockUnavailable" ? [it.event.height] : [],
    );
  }

  /** Whom it asks for which blocks by then. */
  blocksAsked(until: bigint): readonly string[] {
    return [...this.effects(until)].flatMap((effect) =>
      effect.kind === "send" && effect.message.kind === "getBlock"
        ? [`${placeIn(effect.to)}: ${effect.message.height}`]
        : [],
    );
  }

  private *effects(until: bigint): Iterable<Effect> {
    for (let time = this.state.now; time <= at(until); time = core.Nanos.of(time + 10n * MS)) {
      this.state.now = time;
      this.requests.tick();
      yield* this.state.out.take();
    }
  }
}

/** Records of ids that nobody has content for, or not yet. */
function recordsOf(rig: Rig, count: number, salt: number): TransactionRecord[] {
  return Array.from({ length: count }, (_, i) =>
    rig.state.table.use(
      core.toTxid(Uint8Array.from({ length: 32 }, (__, place) => [salt, i >> 8, i][place] ?? 0)),
    ),
  );
}

/** Names of batches that don't exist. */
function junk(from: number): BatchId[] {
  return Array.from({ length: BATCH_IDS_MAX }, (_, i) => ({
    lane: key(3),
    seq: core.Seq.of(1_000 + from + i),
    digest: core.toDigest(new Uint8Array(32).fill(1 + (i % 200))),
  }));
}

describe("what is offered", () => {
  test("V-2 whoever offers a batch first and doesn't give it keeps nobody from asking the next who offers it", () => {
    const rig = new Rig();
    rig.requests.offered([rig.name], key(3));
    rig.requests.offered([rig.name], key(1));
    rig.requests.offered([rig.name], key(2));
    expect(rig.asks(100n * MS)).toEqual(["3: 1", "1: 1", "2: 1"]);
  });

  test("V-2 one who gives what it offers is the only one who is asked", () => {
    const rig = new Rig();
    rig.requests.offered([rig.name], key(1));
    rig.requests.offered([rig.name], key(2));
    expect(rig.asks(20n * MS)).toEqual(["1: 1"]);
    rig.lanes.add(core.must(rig.chain[0], "batch"), EPOCH, rig.state.now);
    expect(rig.asks(1_000n * MS)).toEqual([]);
  });

  test("V-2 a flood of offers crowds out nobody else's", () => {
    const rig = new Rig();
    for (let from = 0; from < 8 * BATCH_IDS_MAX; from += BATCH_IDS_MAX)
      rig.requests.offered(junk(from), key(3));
    rig.requests.offered([rig.name], key(1));
    expect(rig.asks(0n)).toContain("1: 1");
  });

  test("V-2, V-1 a name that puts the digest into another lane doesn't hide the batch", () => {
    const rig = new Rig();
    rig.requests.offered([{ ...rig.name, lane: key(2), seq: core.Seq.of(9) }], key(3));
    rig.requests.batches([{ ...rig.name, lane: key(2), seq: core.Seq.of(9) }], [key(3)]);
    expect(rig.asks(0n)).toEqual(["3: 9", "3: 9"]);
    rig.requests.offered([rig.name], key(1));
    rig.requests.batches([rig.name], [key(1)]);
    expect(rig.asks(10n * MS)).toEqual(["1: 1", "1: 1"]);
  });
});

describe("what a cut hangs on", () => {
  test("V-1 a batch is asked for of the leader, 50 ms later of f + 1 others, and of none twice before all were asked", () => {
    const rig = new Rig();
    rig.requests.batches([rig.name], [key(2)]);
    expect(rig.asks(40n * MS)).toEqual(["2: 1"]);
    expect(rig.asks(60n * MS)).toEqual(["3: 1", "1: 1"]);
    expect(rig.asks(260n * MS)).toEqual([]);
    expect(rig.asks(270n * MS)).toEqual(["2: 1", "3: 1"]);
  });

  test("V-1 a leader that owns the lane is asked once, like everybody", () => {
    const rig = new Rig();
    rig.requests.batches([rig.name], [key(3)]);
    expect(rig.asks(60n * MS)).toEqual(["3: 1", "1: 1", "2: 1"]);
  });
});

describe("content", () => {
  test("V-1, S-2 what a lane alone names crowds out neither what a cut hangs on nor what another lane names", () => {
    const rig = new Rig();
    const junked = recordsOf(rig, 8_192, 1);
    for (const record of junked) rig.requests.sightedBody(record, key(3));
    const [needed, named] = [recordsOf(rig, 3, 2), recordsOf(rig, 2, 3)];
    for (const record of needed) rig.requests.body(record, [key(1)], 0n);
    for (const record of named) rig.requests.sightedBody(record, key(2));
    expect(rig.fetched(150n * MS, [...needed, ...named])).toBe(5);
    expect(rig.fetched(160n * MS, junked)).toBeLessThanOrEqual(1_024);
  });

  test("S-2 all that a lane names is asked for, also where it is more than one request takes", () => {
    const rig = new Rig();
    const named = recordsOf(rig, 1_000, 1);
    for (const record of named) rig.requests.sightedBody(record, key(3));
    expect(rig.fetched(150n * MS, named)).toBe(1_000);
  });

  test("V-1 what was long asked for in vain is asked for at once when a cut hangs on it", () => {
    const rig = new Rig();
    const [record] = recordsOf(rig, 1, 1);
    const wanted = core.must(record, "record");
    rig.requests.sightedBody(wanted, key(3));
    expect(rig.fetched(60_000n * MS, [wanted])).toBeGreaterThan(10);
    rig.requests.body(wanted, [key(1)], 0n);
    expect(rig.fetched(60_010n * MS, [wanted])).toBe(1);
  });
});

test("S-3 a gap isn't asked for while the lane holds more than half of what it may", () => {
  const rig = new Rig();
  const { batches } = laneCapacity(rig.state.params);
  const chain = chainOf(core.must(SIGNERS[3], "signer"), batches / 2 + 4);
  const lane = core.must(rig.lanes.get(key(3)), "lane");
  const add = (from: number, to: number) => {
    for (const batch of chain.slice(from, to)) rig.lanes.add(batch, EPOCH, at(0n));
  };
  add(0, batches / 2 + 1);
  add(batches / 2 + 2, batches / 2 + 3);
  rig.requests.gap(lane, []);
  expect(rig.asks(1_000n * MS)).toEqual([]);
  // One was delivered.
  rig.lanes.settle(key(3), placeOf(core.must(chain[0], "batch")));
  expect(rig.asks(1_250n * MS)).toEqual([`3: ${batches / 2 + 2}`]);
});

test("Y-1 who let a request for one block run out is asked for the others after everyone else, and once for each", () => {
  const rig = new Rig();
  const asked = (until: bigint) => rig.blocksAsked(until);
  rig.requests.block(core.Height.of(1), true);
  expect(asked(250n * MS)).toEqual(["1: 1", "2: 1"]);
  rig.requests.block(core.Height.of(2), true);
  expect(asked(260n * MS)).toEqual(["2: 2"]);
  // Nobody gives anything: each is asked for each height once, before anyone is asked again.
  const later = asked(700n * MS);
  for (const height of [1, 2]) {
    const of = later.filter((line) => line.endsWith(`: ${height}`)).map((line) => line[0]);
    expect(new Set(of).size).toBe(of.length);
  }
  expect(later.filter((line) => line.startsWith("3")).length).toBe(2);
});

test("Y-1 a block that may not be there yet is asked for anew as soon as it is final, and nobody is blamed for the silence", () => {
  const rig = new Rig();
  rig.requests.block(core.Height.of(1), false);
  expect(rig.blocksAsked(10n * MS)).toEqual(["1: 1"]);
  rig.requests.block(core.Height.of(1), true);
  expect(rig.blocksAsked(20n * MS)).toEqual(["1: 1"]);
  rig.requests.block(core.Height.of(2), true);
  expect(rig.blocksAsked(30n * MS)).toEqual(["1: 2"]);
});

test("Y-1 who gives blocks and keeps back what is in them is asked last, too", () => {
  const rig = new Rig();
  const [record] = recordsOf(rig, 1, 7);
  rig.requests.bodies([core.must(record, "a record")], () => [], 0n, true);
  rig.fetched(250n * MS, []);
  rig.requests.block(core.Height.of(1), true);
  expect(rig.blocksAsked(260n * MS)).toEqual(["2: 1"]);
});

test("P-6 where there is nobody to ask, nothing is waited for", () => {
  const rig = new Rig();
  rig.state.startEpoch([key(0)]);
  rig.requests.block(core.Height.of(1), false);
  expect(rig.blocksAsked(10n * MS)).toEqual([]);
  expect(rig.requests.next).toBe(undefined);
});

test("Y-1 that nobody gives the next final block is told once, and of none behind it", () => {
  const rig = new Rig();
  for (const height of [1, 2]) rig.requests.block(core.Height.of(height), true);
  expect(rig.blockUnavailable(5_000n * MS)).toEqual([]);
  expect(rig.blockUnavailable(60_000n * MS)).toEqual([1]);
});
