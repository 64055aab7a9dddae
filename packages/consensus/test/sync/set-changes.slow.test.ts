import * as core from "@touchmark/core";
import { nativeVerifier } from "@touchmark/core/native";
import { expect, test } from "vitest";
import * as consensus from "../../src/index.ts";
import { laneCapacity } from "../../src/lanes/lane.ts";
import { LaneSet } from "../../src/lanes/lane-set.ts";
import { Epochs } from "../../src/state/epochs.ts";
import { ReplicaState } from "../../src/state/replica-state.ts";
import { Archive } from "../../src/sync/archive.ts";
import { Checkpoints } from "../../src/sync/checkpoints.ts";
import { SyncServer } from "../../src/sync/server.ts";
import { SetChangePages } from "../../src/sync/set-change-pages.ts";
import { type FetchedSnapshot, SnapshotFetch } from "../../src/sync/snapshot-fetch.ts";
import * as world from "../wire/signed-world.ts";

const { CHAIN, KEYS } = world;

function createContext(index: number) {
  const params = { ...consensus.defaultParams(4), retainedHeights: 8 };
  const digest = world.digestOf("genesis");
  const genesis = { digest, time: world.at(0), stateRoot: digest, validators: KEYS };
  const state = new ReplicaState({ chain: CHAIN, params, genesis, signer: world.signerAt(index) });
  const listener = { held: () => undefined, forked: () => undefined };
  const lanes = new LaneSet(CHAIN, state.table, laneCapacity(params), listener);
  return { state, lanes };
}

const changes = world.rotations(260);

type Changes = readonly consensus.SetChange[];

function snapshotAfter(history: Changes) {
  const lanes = world.snapshot().manifest.lanes.map((it) => ({ ...it, chunks: [] }));
  return world.snapshot(
    { epoch: core.Epoch.of(history.length + 1), lanes, remembered: [] },
    [0, 1, 2],
    core.Epoch.of(history.length),
  );
}

/** A peer with the snapshot that follows `history`. It claims that the changes were `served`. */
function createPeer(index: number, history: Changes, served = history) {
  const context = createContext(index);
  const [epochs, checkpoints] = [new Epochs(context), new Checkpoints(context)];
  const { manifest, finality } = snapshotAfter(history);
  epochs.restore(served);
  checkpoints.serveRestored({ ...consensus.snapshotOf(CHAIN, manifest, []), finality });
  const server = new SyncServer({ ...context, epochs, checkpoints, archive: new Archive(context) });
  return { state: context.state, server };
}

/** Returns the changes that `fresh` fetches. Every peer sees every request, and they respond in order. */
function sync(
  peersAt: (second: number) => readonly ReturnType<typeof createPeer>[],
  fresh = createContext(0),
  unsolicited: readonly consensus.Message[] = [],
): Changes | undefined {
  const done: FetchedSnapshot[] = [];
  const fetch = new SnapshotFetch(fresh.state, (it) => done.push(it));
  const committees = [fresh.state.committee];
  const verifier = new consensus.MessageVerifier(
    CHAIN,
    (epoch) => committees.find((it) => it.epoch === epoch),
    nativeVerifier,
  );
  const performResponse = (from: consensus.ValidatorKey, effect: consensus.Effect) => {
    if (effect.kind !== "send") return;
    const { message } = effect;
    expect(core.isRejection(core.validate(consensus.message, message))).toBe(false);
    if (!unsolicited.includes(message) && core.isRejection(verifier.verify(message))) return;
    if (message.kind === "snapshot") {
      // All signed samples have the same height, but a later epoch must have a later one.
      const height = world.height(message.manifest.height + message.manifest.epoch);
      fetch.onSnapshot(from, { ...message, manifest: { ...message.manifest, height } });
    }
    // A repeated page must have no effect.
    if (message.kind === "setChanges") for (const page of [message, message]) fetch.onSetChanges(page);
  };
  const performRequest = (second: number, effect: consensus.Effect) => {
    if (effect.kind === "trust") committees.push(new consensus.Committee(effect.epoch, effect.validators));
    if (effect.kind !== "send" || effect.message.kind !== "getSnapshot") return;
    for (const { state, server } of peersAt(second)) {
      state.now = fresh.state.now;
      server.onGetSnapshot(fresh.state.ownKey, effect.message);
      for (const response of state.out.take()) performResponse(state.ownKey, response);
    }
  };
  fetch.onPeerHeight(10);
  for (let second = 0; second < 60 && done.length === 0; second++) {
    fresh.state.now = core.addNanos(fresh.state.now, core.SECOND);
    fetch.tick();
    // The attacker is faster than every peer, and has a new key each time.
    const from = core.must(changes[second]?.validators[3], "key");
    for (const message of unsolicited)
      performResponse(from, { kind: "send", to: fresh.state.ownKey, message });
    for (const effect of fresh.state.out.take()) performRequest(second, effect);
  }
  return done[0]?.changes;
}

test("Y-1 attack: a new replica verifies a snapshot after one validator has rotated its key 260 times", () => {
  const peer = createPeer(1, changes);
  expect(sync(() => [peer])).toEqual(changes);
});

const [few, paged] = [changes.slice(0, 3), changes.slice(0, consensus.SET_CHANGES_PER_MESSAGE + 2)];
const laterEnd = world.changeTo(core.must(few[2], "change").validators, core.Epoch.of(3), [0, 1, 2]);

test.each<readonly [string, Changes, Changes]>([
  ["omits the last change", few, few.slice(0, -1)],
  ["omits a middle change", few, few.toSpliced(1, 1)],
  ["omits every change", few, []],
  ["replaces a change with the end of a later epoch", few, few.with(2, laterEnd)],
  ["omits a change from a page", paged, paged.toSpliced(1, 1)],
])("Y-1 attack: a new replica gets all changes although the fastest peer %s", (_, history, served) => {
  const peers = [createPeer(1, history, served), createPeer(2, history)];
  expect(sync(() => peers)?.map((it) => it.finality.epoch)).toEqual([...history.keys()]);
});

const PAGE = consensus.SET_CHANGES_PER_MESSAGE;

const firstPage: consensus.Message = {
  kind: "setChanges",
  knownEpoch: core.Epoch.min,
  changes: changes.slice(0, PAGE),
};

/** The snapshot after `count` changes, with a proof from the end of the first page. */
function offerAfter(count: number): consensus.Message {
  const history = changes.slice(0, count);
  return { ...snapshotAfter(history), knownEpoch: core.Epoch.of(PAGE), changes: history.slice(PAGE) };
}

test.each<readonly [string, readonly consensus.Message[]]>([
  ["the first page", [firstPage]],
  ["an obsolete snapshot", [firstPage, offerAfter(PAGE + 2)]],
  ["an obsolete snapshot whose changes fill a page", [firstPage, offerAfter(2 * PAGE)]],
])("Y-1 attack: a new replica gets the newest snapshot although unknown peers keep sending %s", (_, sent) => {
  const peer = createPeer(1, changes);
  expect(sync(() => [peer], createContext(0), sent)?.length).toBe(changes.length);
});

test("Y-1 the only peer is used again after an outage between two pages", () => {
  const peer = createPeer(1, paged);
  expect(sync((second) => (second <= 5 || second > 20 ? [peer] : []))).toEqual(paged);
});

test("Y-1 a replica that restarts from a checkpoint needs only the later changes", () => {
  const [peer, restarted] = [createPeer(1, few), createContext(0)];
  const { manifest, finality } = world.snapshot(
    {
      epoch: core.Epoch.of(1),
      height: world.height(1),
      remembered: [],
      lanes: world.manifest().lanes.map((it) => ({ ...it, chunks: [] })),
    },
    [0, 1, 2],
    core.Epoch.of(1),
  );
  restarted.state.startFrom({
    data: consensus.snapshotOf(CHAIN, manifest, []).data,
    finality: { ...finality, height: manifest.height },
  });
  expect(restarted.state.validatorsSince).toBe(1);
  expect(sync(() => [peer], restarted)).toEqual(few.slice(1));
});

test("Y-1 pages stay trusted only while block sync reaches the same validators", () => {
  const { state } = createContext(0);
  const pages = new SetChangePages(state);
  pages.add(core.Epoch.min, changes.slice(0, PAGE));
  state.startEpoch(core.must(changes[0], "change").validators);
  expect(pages.knownEpoch).toBe(PAGE);
  state.startEpoch(KEYS);
  expect(pages.knownEpoch).toBe(2);
});
