import * as core from "@touchmark/core";
import { expect, test } from "vitest";
import * as consensus from "../../src/index.ts";
import { laneCapacity } from "../../src/lanes/lane.ts";
import { LaneSet } from "../../src/lanes/lane-set.ts";
import { SnapshotMaker } from "../../src/protocol/snapshot.ts";
import { initializeFrom } from "../../src/replica/restore.ts";
import { ReplicaState } from "../../src/state/replica-state.ts";
import { Checkpoints } from "../../src/sync/checkpoints.ts";
import * as world from "../wire/signed-world.ts";

const { CHAIN, KEYS } = world;

function keyOf(number: number): consensus.ValidatorKey {
  const key: Uint8Array = CHAIN.hasher.sha256(core.utf8ToBytes(`key ${number}`));
  if (!consensus.isValidatorKey(key)) throw new Error("a key must be 32 bytes");
  return key;
}

test("Y-1, E-1 a snapshot retains the last 4,096 former lanes, and a restart restores the same ones", () => {
  const params = { ...consensus.defaultParams(4), snapshotEvery: 1 };
  const digest = world.digestOf("genesis");
  const genesis = { digest, time: world.at(0), stateRoot: digest, validators: KEYS };
  const state = new ReplicaState({ chain: CHAIN, params, genesis, signer: world.signerAt(0) });
  const listener = { held: () => undefined, forked: () => undefined };
  const lanes = new LaneSet(CHAIN, state.table, laneCapacity(params), listener);
  const engine = initializeFrom(undefined, state, lanes);
  const checkpoints = new Checkpoints({ state, lanes });
  const keys = Array.from({ length: consensus.PAST_LANES_MAX + 2 }, (_, number) => keyOf(number));
  for (const [number, key] of keys.entries()) {
    const position = {
      seq: core.Seq.of(number + 1),
      digest,
      key: core.bytesToKey(digest),
      head: world.at(number),
    };
    lanes.admit(key, position).dead = number % 2 === 0;
  }
  // An empty lane is omitted, because unknown lanes start empty anyway.
  lanes.admit(keyOf(-1), { seq: core.Seq.of(0), digest, key: "", head: genesis.time });
  state.delivered = { ...state.delivered, height: core.Height.of(1) };
  checkpoints.delivered({ ...state.delivered, parent: digest, tips: [] }, engine, 0, 0);
  state.executed.set(1, {
    height: core.Height.of(1),
    stateRoot: digest,
    nextTimerDue: undefined,
    nextValidators: undefined,
    nextSettings: state.settings,
    joiners: [],
    suspends: false,
    suspended: [],
    admission: { accepts: () => true },
  });
  checkpoints.executed(1);
  const finality = { ...world.finality(1), height: core.Height.of(1) };
  const [finalSnapshot] = checkpoints.markFinal(1, finality);
  const { past } = core.must(finalSnapshot, "snapshot").data;
  expect(past.length).toBe(consensus.PAST_LANES_MAX);
  expect(past.map(({ key }) => core.bytesToHex(key))).toEqual(keys.slice(2).map(core.bytesToHex).sort());
  expect(keys.slice(0, 3).map((key) => lanes.get(key)?.settled.seq)).toEqual([undefined, undefined, 3]);
  const other = new LaneSet(CHAIN, state.table, laneCapacity(params), listener);
  const fresh = new ReplicaState({ chain: CHAIN, params, genesis, signer: world.signerAt(0) });
  const { data: original } = core.must(finalSnapshot, "snapshot");
  const data = { ...original, order: { ...original.order, height: core.Height.of(1) } };
  const snapshot = new SnapshotMaker(CHAIN).make(data);
  initializeFrom({ ...snapshot, finality, epochEnds: [], retained: [] }, fresh, other);
  for (const key of keys) {
    const [known, restored] = [lanes.get(key), other.get(key)];
    expect([restored?.settled.seq, restored?.dead]).toEqual([known?.settled.seq, known?.dead]);
  }
});
