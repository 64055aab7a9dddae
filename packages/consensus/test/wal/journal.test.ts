import * as core from "@touchmark/core";
import { describe, expect, test } from "vitest";
import type { SignedOnce, SnapshotData, WalEntry } from "../../src/index.ts";
import { DEFAULT_SETTINGS } from "../../src/protocol/settings.ts";
import { Journal } from "../../src/wal/records.ts";
import * as world from "../wire/signed-world.ts";

const { EPOCH, KEYS } = world;
const OWN = core.must(KEYS[0], "key");
const H = 10;

const tip = { seq: core.Seq.of(5), digest: world.digestOf("tip") };
const data: SnapshotData = {
  order: {
    epoch: EPOCH,
    height: core.Height.of(H),
    digest: world.digestOf("cut"),
    blockHash: world.digestOf("block"),
    horizon: world.at(60),
    lastTime: world.at(55),
    lanes: KEYS.slice(0, 3).map((key) => ({ key, tip, head: world.at(50), dead: false, live: [] })),
    remembered: [],
  },
  validators: KEYS,
  epochEnd: core.Height.of(10_000),
  settings: DEFAULT_SETTINGS,
  joiners: [],
  past: [{ key: core.must(KEYS[3], "key"), tip, head: world.at(50), dead: false }],
};

function body(name: string): WalEntry {
  const txid = core.toTxid(world.digestOf(name));
  const transaction = { txid, sender: new Uint8Array(32), validUntil: world.at(99), bytes: 1 };
  return { kind: "body", transaction, arrived: world.at(1) };
}

const sent = (message: SignedOnce): WalEntry => ({ kind: "sent", message });
const batch = (owner: number, seq: number): WalEntry => ({ kind: "batch", batch: world.batch(owner, seq) });
const vote = (kind: "prepare" | "commit", h: number): WalEntry =>
  sent({ ...world.vote(kind), kind, height: core.Height.of(h) });
const viewChange = (v: number, epoch = EPOCH): WalEntry =>
  sent({ kind: "viewChange", ...world.viewChange(0, v), epoch });
const accepted = (v: number): WalEntry => ({
  kind: "acceptedView",
  newView: { ...world.newView(), view: world.view(v) },
});
const proposal = (h: number): WalEntry => sent({ ...world.preprepare(), cut: world.cutAt(h) });
const final = (h: number): WalEntry => {
  const signature = new Uint8Array(64);
  return sent({ kind: "final", ...world.finalBody(h), validator: world.indexAt(0), signature });
};

function retainedOf(records: readonly WalEntry[], snapshotData: SnapshotData = data): readonly WalEntry[] {
  const journal = new Journal();
  for (const record of records) journal.append(record);
  const context = {
    isSelf: (key: Uint8Array) => core.equalBytes(key, OWN),
  };
  const at = { epoch: EPOCH, height: H, lanes: [...snapshotData.order.lanes, ...snapshotData.past] };
  const retained = journal.compact(at, context);
  // Compaction is idempotent.
  expect(journal.compact(at, context)).toEqual(retained);
  return retained;
}

describe("records that a checkpoint retains", () => {
  test("S-5 retains evidence until its lane is dead", () => {
    const against = (owner: number): WalEntry => {
      const [first, second] = [world.batch(owner), world.batch(owner, 7, 901)];
      return { kind: "evidence", evidence: { kind: "evidence", first, second } };
    };
    const records = [against(1), against(2)];
    expect(retainedOf(records)).toEqual(records);
    const lanes = data.order.lanes.map((lane, i) => ({ ...lane, dead: i === 1 }));
    expect(retainedOf(records, { ...data, order: { ...data.order, lanes } })).toEqual([against(2)]);
  });

  test.each<readonly [string, (h: number) => WalEntry]>([
    ["PRE-PREPAREs", proposal],
    ["PREPAREs", (h) => vote("prepare", h)],
    ["COMMITs", (h) => vote("commit", h)],
    ["FINALs", final],
    ["cuts", (h) => ({ kind: "cut", epoch: EPOCH, cut: world.cutAt(h) })],
    ["PCs", (h) => ({ kind: "certificate", certificate: world.certificate(world.digestOf("c"), h) })],
    ["FCs", (h) => ({ kind: "finality", finality: world.finality(h) })],
  ])("P-7 retains only %s above the checkpoint's height", (_, recordAt) => {
    const [below, at, above, high] = [H - 1, H, H + 1, H + 7].map(recordAt);
    const records = [below, at, above, high].map((it) => core.must(it, "record"));
    expect(retainedOf(records)).toEqual(records.slice(2));
  });

  test("P-7 retains a height's votes from all views, in order", () => {
    const records = [0, 2, 1].map((v) =>
      sent({ ...world.vote("prepare"), kind: "prepare", view: world.view(v), height: core.Height.of(H + 1) }),
    );
    expect(retainedOf(records)).toEqual(records);
  });

  test("P-7 retains only the latest VIEW-CHANGE and accepted NEW-VIEW, and none from past epochs", () => {
    const before = core.Epoch.of(EPOCH - 1);
    const next = core.Epoch.of(EPOCH + 1);
    const records = [
      viewChange(9, before),
      viewChange(1),
      accepted(1),
      viewChange(2),
      accepted(2),
      viewChange(3),
    ];
    expect(retainedOf(records)).toEqual([accepted(2), viewChange(3)]);
    expect(retainedOf([...records, viewChange(1, next)])).toEqual([accepted(2), viewChange(1, next)]);
  });

  test("S-3 retains batches beyond the lane tips, including those of former lanes", () => {
    const records = [batch(1, 5), batch(1, 6), batch(3, 5), batch(3, 6)];
    expect(retainedOf(records)).toEqual([batch(1, 6), batch(3, 6)]);
    const formerLaneBatch: WalEntry = {
      kind: "batch",
      batch: { ...world.batch(1, 1), lane: core.must(data.past[0], "lane").key, seq: core.Seq.of(6) },
    };
    expect(retainedOf([formerLaneBatch])).toEqual([formerLaneBatch]);
  });

  test("S-3 retains the newest own batch even if it is settled, so that no sequence number is reused", () => {
    const records = [batch(0, 3), batch(0, 4), batch(1, 4)];
    expect(retainedOf(records)).toEqual([batch(0, 4)]);
  });

  test("P-7 does not copy body records, which a checkpoint takes from the transaction table", () => {
    expect(retainedOf([body("live")])).toEqual([]);
  });
});

describe("journal compaction", () => {
  const needsNothing = { isSelf: () => false };

  test("P-7 is needed once the journal has grown, and not again immediately", () => {
    const journal = new Journal();
    for (let h = 1; !journal.needsCompaction; h++) journal.append(vote("commit", h));
    const lanes = [...data.order.lanes];
    const retained = journal.compact({ epoch: EPOCH, height: 50, lanes }, needsNothing);
    expect(retained.length).toBeGreaterThan(100);
    expect(journal.needsCompaction).toBe(false);
  });

  test("P-7 intermediate compactions do not change what a checkpoint retains", () => {
    const records = Array.from({ length: 3 * H }, (_, i) => [
      vote("prepare", i),
      proposal(i),
      batch(1, i + 1),
      batch(0, i + 1),
      viewChange(i),
    ]).flat();
    const context = { ...needsNothing, isSelf: (key: Uint8Array) => core.equalBytes(key, OWN) };
    const pointAt = (height: number) => {
      const seq = core.Seq.of(height);
      const lanes = data.order.lanes.map((lane) => ({ ...lane, tip: { ...lane.tip, seq } }));
      return { epoch: EPOCH, height, lanes };
    };
    const [once, often] = [new Journal(), new Journal()];
    for (const [i, record] of records.entries()) {
      once.append(record);
      often.append(record);
      if (i % 7 === 0) often.compact(pointAt(Math.floor(i / 10)), context);
    }
    const retained = once.compact(pointAt(2 * H), context);
    expect(retained.length).toBeGreaterThan(3 * H);
    expect(often.compact(pointAt(2 * H), context)).toEqual(retained);
  });
});
