import * as core from "@touchmark/core";
import { describe, expect, test, vi } from "vitest";
import type { Effect, Manifest, MessageOf } from "../../src/index.ts";
import * as consensus from "../../src/index.ts";
import { SnapshotMaker } from "../../src/protocol/snapshot.ts";
import { ReplicaState } from "../../src/state/replica-state.ts";
import { type FetchedSnapshot, SnapshotFetch } from "../../src/sync/snapshot-fetch.ts";
import * as world from "../wire/signed-world.ts";

const { CHAIN, EPOCH, KEYS } = world;
const verifier = world.verifierOf();

function verifyCode(message: consensus.Message): string {
  const verified = verifier.verify(message);
  return core.isRejection(verified) ? verified.code : "verified";
}

/** A validly signed snapshot whose manifest is then altered. */
function forged(change: Partial<Manifest>): consensus.Message {
  const good = world.snapshot();
  return { ...good, manifest: { ...good.manifest, ...change } };
}

const OTHER = world.digestOf("other");

describe("forged snapshots", () => {
  const { manifest } = world.snapshot();
  const [lane] = manifest.lanes;
  test.each<readonly [string, Partial<Manifest>]>([
    ["live sightings", { lanes: manifest.lanes.map((it) => ({ ...it, chunks: [OTHER] })) }],
    ["number of live sightings", { lanes: manifest.lanes.map((it) => ({ ...it, chunks: [] })) }],
    ["lane tips", { lanes: manifest.lanes.map((it) => ({ ...it, tip: core.must(lane, "lane").tip })) }],
    ["remembered transactions", { remembered: manifest.remembered.slice(1) }],
    ["order of remembered transactions", { remembered: manifest.remembered.toReversed() }],
    ["last time", { lastTime: core.Nanos.of(manifest.lastTime + 1n) }],
    ["horizon", { horizon: core.Nanos.of(manifest.horizon - 1n) }],
    ["validator set", { validators: KEYS.slice(1) }],
    ["version", { settings: { ...consensus.DEFAULT_SETTINGS, version: 2 } }],
    ["block limit", { settings: { ...consensus.DEFAULT_SETTINGS, blockTransactionsMax: 1 } }],
    ["epoch end", { epochEnd: core.Height.of(9_999) }],
    ["joiners", { joiners: [] }],
    ["former lanes", { past: [] }],
    ["height", { height: core.Height.of(11) }],
    ["epoch", { epoch: core.Epoch.of(EPOCH + 1) }],
    ["block hash", { blockHash: OTHER }],
  ])("Y-1 rejects a manifest with altered %s", (_, change) => {
    expect(verifyCode(world.snapshot())).toBe("verified");
    expect(verifyCode(forged(change))).toBe("CERTIFICATE_MISMATCH");
  });

  test.each<readonly [string, Partial<consensus.FinalBody>]>([
    ["height", { height: core.Height.of(11) }],
    ["epoch", { epoch: core.Epoch.of(EPOCH + 1) }],
    ["cut", { digest: OTHER }],
    ["block hash", { blockHash: OTHER }],
  ])("Y-1 rejects a certificate that signs the manifest with another %s", (_, change) => {
    const good = world.snapshot();
    const body = { ...good.finality, ...change };
    const signers = world.signersOf(consensus.finalDigest(CHAIN, body), [0, 2, 3]);
    expect(verifyCode({ ...good, finality: { ...body, signers } })).toBe("CERTIFICATE_MISMATCH");
  });

  test("Y-1 rejects a certificate that signs no manifest", () => {
    const good = world.snapshot();
    expect(verifyCode({ ...good, finality: world.finality() })).toBe("CERTIFICATE_MISMATCH");
  });

  test("Y-1 rejects too few signatures, and a proof that starts from an unknown epoch", () => {
    expect(verifyCode(world.snapshot({}, [0, 2]))).toBe("SHORT_QUORUM");
    expect(verifyCode({ ...world.snapshot(), knownEpoch: core.Epoch.of(9) })).toBe("UNKNOWN_EPOCH");
  });
});

describe("validator set changes", () => {
  const later = { epoch: core.Epoch.of(EPOCH + 1) };

  test("Y-1 accepts a proof across a set change, and across epochs with an unchanged set", () => {
    expect(verifyCode(world.snapshotOverChange())).toBe("verified");
    expect(verifyCode(world.snapshot(later))).toBe("verified");
  });

  test("Y-1 rejects a certificate signed by the wrong epoch's set", () => {
    const over = world.snapshotOverChange();
    expect(verifyCode({ ...over, changes: [] })).toBe("SET_CHANGE_MISSING");
    // The old set's signatures are not valid for the new set.
    expect(verifyCode({ ...world.snapshot(later), changes: [world.changeTo(KEYS.slice(1))] })).not.toBe(
      "verified",
    );
    // The certificate's epoch precedes the change.
    expect(verifyCode({ ...world.snapshot({}, [0, 2]), changes: over.changes })).toBe("CERTIFICATE_MISMATCH");
  });

  test("Y-1 attack: a change in the last possible epoch is rejected without an exception", () => {
    const changes = [world.changeTo(KEYS.slice(1), core.Epoch.max, [0, 1, 2], EPOCH)];
    expect(verifyCode({ ...world.snapshot(), changes })).toBe("CERTIFICATE_MISMATCH");
  });

  test("Y-1 attack: the end of an epoch that kept the set cannot pose as a change", () => {
    const changes = [world.changeTo(KEYS)];
    expect(verifyCode({ kind: "setChanges", knownEpoch: EPOCH, changes })).toBe("CERTIFICATE_MISMATCH");
    expect(verifyCode({ ...world.snapshot(later), changes })).toBe("CERTIFICATE_MISMATCH");
  });

  test("Y-1 rejects a set that its certificate does not sign, and an unsorted set", () => {
    const change = world.changeTo(KEYS.slice(0, 3));
    const good = world.snapshotOverChange();
    const wrong = [KEYS.slice(1), KEYS, KEYS.slice(0, 3).toReversed()];
    for (const validators of wrong) {
      expect(verifyCode({ ...good, changes: [{ ...change, validators }] })).toBe("CERTIFICATE_MISMATCH");
    }
    const reversed = world.changeTo(KEYS.slice(0, 3).toReversed());
    expect(verifyCode({ ...good, changes: [reversed] })).toBe("CERTIFICATE_MISMATCH");
  });
});

describe("chunks", () => {
  const [self, byzantine, honest] = [world.signerAt(0), core.must(KEYS[1], "key"), core.must(KEYS[2], "key")];

  function createState(): ReplicaState {
    const params = { ...consensus.defaultParams(4), retainedHeights: 8 };
    const digest = world.digestOf("genesis");
    const genesis = { digest, time: world.at(0), stateRoot: digest, validators: KEYS };
    return new ReplicaState({ chain: CHAIN, params, genesis, signer: self });
  }

  const data: consensus.SnapshotData = {
    order: {
      epoch: core.Epoch.of(0),
      height: core.Height.of(40),
      digest: OTHER,
      blockHash: OTHER,
      horizon: world.at(60),
      lastTime: world.at(55),
      lanes: KEYS.map((key, i) => ({
        key,
        tip: { seq: core.Seq.of(9), digest: OTHER },
        head: world.at(50),
        dead: false,
        live: i === 0 ? [{ txid: core.toTxid(world.digestOf("live")), timestamp: world.at(41) }] : [],
      })),
      remembered: [
        consensus.PackedChunk.of([{ txid: core.toTxid(world.digestOf("old")), at: world.at(99) }]),
      ],
    },
    validators: KEYS,
    epochEnd: core.Height.of(10_000),
    settings: consensus.DEFAULT_SETTINGS,
    joiners: [],
    past: [],
  };
  const snapshot = new SnapshotMaker(CHAIN).make(data);

  function setUp() {
    const state = createState();
    const done: FetchedSnapshot[] = [];
    const snapshotFetch = new SnapshotFetch(state, (it) => done.push(it));
    const sent: (readonly [to: string, MessageOf<"getSnapshot"> | MessageOf<"getChunks">])[] = [];
    const advance = (seconds: bigint): void => {
      state.now = core.Nanos.of(state.now + seconds * core.SECOND);
      snapshotFetch.tick();
      collect(state.out.take());
    };
    const collect = (effects: readonly Effect[]): void => {
      for (const effect of effects) {
        if (effect.kind !== "send") continue;
        const { message, to } = effect;
        if (message.kind === "getSnapshot" || message.kind === "getChunks")
          sent.push([core.bytesToHex(to), message]);
      }
    };
    const offer = (from: consensus.ValidatorKey, height = 40): void => {
      const finality = { ...world.finality(), height: core.Height.of(height) };
      const manifest = { ...snapshot.manifest, height: finality.height };
      snapshotFetch.onSnapshot(from, {
        kind: "snapshot",
        knownEpoch: core.Epoch.of(0),
        changes: [],
        finality,
        manifest,
      });
      collect(state.out.take());
    };
    /** A second validator offers the same snapshot, so that the download starts at once. */
    const sendManifest = (from: consensus.ValidatorKey): void => {
      for (const peer of [from, core.must(KEYS[3], "key")]) offer(peer);
    };
    const sendChunk = (from: consensus.ValidatorKey, index: number, entries: consensus.Chunk): void => {
      snapshotFetch.onChunk(from, { kind: "chunk", height: core.Height.of(40), index, entries });
      snapshotFetch.tick();
      collect(state.out.take());
    };
    advance(0n);
    snapshotFetch.onPeerHeight(40);
    return { advance, offer, sendManifest, sendChunk, sent, done, state };
  }

  const good = snapshot.chunks.map((it) => it.entries());
  const chunkRequests = (sent: ReturnType<typeof setUp>["sent"]) =>
    sent.filter(([, it]) => it.kind === "getChunks");

  test("Y-1 downloaded chunks rebuild the original snapshot data", () => {
    const { advance, sendManifest, sendChunk, sent, done } = setUp();
    sendManifest(honest);
    expect(sent).toEqual([]);
    advance(6n);
    expect(sent.map(([, it]) => it.kind)).toEqual(["getSnapshot"]);
    sendManifest(honest);
    for (const [index, entries] of good.entries()) sendChunk(honest, index, entries);
    expect(done.map((it) => it.snapshot.data)).toEqual([data]);
  });

  test("Y-1 no chunks are requested for a proof that starts before the current epoch", () => {
    const { advance, sendManifest, sent, state } = setUp();
    state.startEpoch(KEYS);
    advance(6n);
    sendManifest(byzantine);
    expect(sent.map(([, it]) => it.kind)).toEqual(["getSnapshot"]);
  });

  test("Y-1 attack: an old snapshot that is offered first does not displace the newest one", () => {
    const { advance, offer, sent } = setUp();
    advance(6n);
    for (const height of [20, 24]) offer(byzantine, height);
    offer(honest);
    expect(chunkRequests(sent)).toMatchObject([[core.bytesToHex(honest), { height: 40 }]]);
  });

  test("Y-1 a single offer is downloaded after the other validators have been asked", () => {
    const { advance, offer, sent } = setUp();
    advance(6n);
    offer(byzantine);
    expect([new Set(sent.map(([to]) => to)).size, chunkRequests(sent)]).toEqual([3, []]);
    advance(2n);
    expect(chunkRequests(sent)).toHaveLength(1);
  });

  test("Y-1 a forged chunk is discarded and the next peer is tried", () => {
    const { advance, sendManifest, sendChunk, sent, done } = setUp();
    advance(6n);
    sendManifest(byzantine);
    expect(chunkRequests(sent).map(([to]) => to)).toEqual([core.bytesToHex(byzantine)]);
    const [first, second] = good;
    sendChunk(byzantine, 0, [...core.must(first, "chunk"), ...core.must(second, "chunk")]);
    const [, [next]] = chunkRequests(sent) as [unknown, [string]];
    expect(next).not.toBe(core.bytesToHex(world.signerAt(0).publicKey));
    // Even a valid chunk is ignored if it comes from a peer that it was not requested from.
    sendChunk(core.bytesToHex(byzantine) === next ? honest : byzantine, 0, core.must(first, "chunk"));
    expect(done).toEqual([]);
    const peer = core.must(
      KEYS.find((key) => core.bytesToHex(key) === next),
      "peer",
    );
    for (const [index, entries] of good.entries()) sendChunk(peer, index, entries);
    expect(done.length).toBe(1);
  });

  test("Y-1 missing chunks are requested from other peers, and finally a new snapshot is requested", () => {
    const { advance, sendManifest, sendChunk, sent, done } = setUp();
    advance(6n);
    sendManifest(honest);
    sendChunk(honest, 0, core.must(good[0], "chunk"));
    for (let second = 0; second < 12; second++) advance(1n);
    expect(new Set(chunkRequests(sent).map(([to]) => to)).size).toBe(3);
    expect(sent.filter(([, it]) => it.kind === "getSnapshot").length).toBeGreaterThan(1);
    // Chunk 0 was already downloaded.
    sendManifest(byzantine);
    const last = core.must(chunkRequests(sent).at(-1), "request")[1];
    expect(last.kind === "getChunks" && last.indexes).toEqual([1]);
    sendChunk(byzantine, 1, core.must(good[1], "chunk"));
    expect(done.map((it) => it.snapshot.data)).toEqual([data]);
  });

  test("Y-1 a replica that gets no snapshot reports it about once a minute", () => {
    const { advance, state } = setUp();
    const observe = vi.spyOn(state.out, "observe");
    for (let second = 0; second < 180; second++) advance(1n);
    expect(observe.mock.calls.flat()).toEqual(Array(2).fill({ kind: "snapshotUnavailable", height: 0 }));
  });

  test("Y-1 the wire format rejects an oversized chunk", () => {
    const entry = core.must(good[0]?.[0], "entry");
    const entries = Array.from({ length: consensus.CHUNK_ENTRIES_MAX + 1 }, () => entry);
    const value = core.validate(consensus.message, { kind: "chunk", height: 40, index: 0, entries });
    expect(core.isRejection(value)).toBe(true);
  });
});
