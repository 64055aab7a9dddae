import * as core from "@touchmark/core";
import { nativeVerifier } from "@touchmark/core/native";
import { expect, test } from "vitest";
import * as consensus from "../../src/index.ts";
import { laneCapacity } from "../../src/lanes/lane.ts";
import { LaneSet } from "../../src/lanes/lane-set.ts";
import { PeerClocks } from "../../src/lanes/peer-clocks.ts";
import { Epochs } from "../../src/state/epochs.ts";
import { type ReplicaContext, ReplicaState } from "../../src/state/replica-state.ts";
import { Archive } from "../../src/sync/archive.ts";
import { Checkpoints } from "../../src/sync/checkpoints.ts";
import { SyncServer } from "../../src/sync/server.ts";
import { type FetchedSnapshot, SnapshotFetch } from "../../src/sync/snapshot-fetch.ts";
import * as world from "../wire/signed-world.ts";

const { CHAIN, KEYS } = world;

function createContext(index: number): ReplicaContext {
  const params = { ...consensus.defaultParams(4), retainedHeights: 8 };
  const digest = world.digestOf("genesis");
  const genesis = { digest, time: world.at(0), stateRoot: digest, validators: KEYS };
  const state = new ReplicaState({ chain: CHAIN, params, genesis, signer: world.signerAt(index) });
  const listener = { held: () => undefined, forked: () => undefined };
  const lanes = new LaneSet(CHAIN, state.table, laneCapacity(params), listener);
  return { state, lanes, clocks: new PeerClocks(params) };
}

const changes = world.rotations(260);

function createServer(context: ReplicaContext): SyncServer {
  const [epochs, checkpoints] = [new Epochs(context), new Checkpoints(context)];
  const lanes = world.snapshot().manifest.lanes.map((it) => ({ ...it, chunks: [] }));
  const { manifest, finality } = world.snapshot(
    { epoch: core.Epoch.of(changes.length), lanes, remembered: [] },
    [0, 1, 2],
  );
  epochs.restore(changes);
  checkpoints.serveRestored({ ...consensus.snapshotOf(CHAIN, manifest, []), finality });
  return new SyncServer({ ...context, epochs, checkpoints, archive: new Archive(context) });
}

test("Y-1 attack: a new replica verifies a snapshot after one validator has rotated its key 260 times", () => {
  const [fresh, source] = [createContext(0), createContext(1)];
  const server = createServer(source);
  const done: FetchedSnapshot[] = [];
  const fetch = new SnapshotFetch(fresh, (it) => done.push(it));
  const committees = [fresh.state.committee];
  const verifier = new consensus.MessageVerifier(
    CHAIN,
    (epoch) => committees.find((it) => it.epoch === epoch),
    nativeVerifier,
  );
  const performRequest = (effect: consensus.Effect) => {
    if (effect.kind === "trust") committees.push(new consensus.Committee(effect.epoch, effect.validators));
    if (effect.kind === "send" && effect.message.kind === "getSnapshot")
      server.onGetSnapshot(fresh.state.ownKey, effect.message);
  };
  const performResponse = (effect: consensus.Effect) => {
    if (effect.kind !== "send") return;
    const { message } = effect;
    expect(core.isRejection(core.validate(consensus.message, message))).toBe(false);
    expect(verifier.verify(message)).toBe(message);
    if (message.kind === "snapshot") fetch.onSnapshot(source.state.ownKey, message);
    // A repeated page must have no effect.
    if (message.kind === "setChanges") for (const page of [message, message]) fetch.onSetChanges(page);
  };
  fetch.onPeerHeight(10);
  for (let second = 0; second < 15 && done.length === 0; second++) {
    for (const { state } of [fresh, source]) state.now = core.addNanos(state.now, core.SECOND);
    fetch.tick();
    fresh.state.out.take().forEach(performRequest);
    source.state.out.take().forEach(performResponse);
  }
  expect(done.map((it) => it.changes)).toEqual([changes]);
});

test("Y-1 attack: a page that is filled with the ends of epochs without a change is ignored", () => {
  const context = createContext(0);
  const { state } = context;
  const fetch = new SnapshotFetch(context, () => undefined);
  fetch.onPeerHeight(10);
  while (state.out.take().length === 0) {
    state.now = core.addNanos(state.now, core.SECOND);
    fetch.tick();
  }
  const effectsOf = (page: readonly consensus.SetChange[]) => {
    fetch.onSetChanges({ kind: "setChanges", knownEpoch: core.Epoch.of(0), changes: page });
    return state.out.take().map((it) => it.kind);
  };
  const honest = changes.slice(0, consensus.SET_CHANGES_PER_MESSAGE);
  expect(effectsOf(honest.map((it) => world.changeTo(KEYS, it.finality.epoch)))).toEqual([]);
  expect(effectsOf(honest)).toEqual(["trust"]);
});
