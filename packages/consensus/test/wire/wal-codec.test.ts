import * as core from "@touchmark/core";
import { Cluster, quietPlan } from "@touchmark/simulator";
import { describe, expect, test } from "vitest";
import { expectGolden } from "../../../../test/support/golden.ts";
import * as consensus from "../../src/index.ts";
import { Replica } from "../../src/replica/replica.ts";
import { at, batch, CHAIN, cutAt, digestOf, EPOCH, SAMPLES } from "./signed-world.ts";

const GOLDEN = new URL("golden.json", import.meta.url);

function sample<K extends consensus.Message["kind"]>(kind: K): consensus.MessageOf<K> {
  const found = Object.values(SAMPLES).find((it): it is consensus.MessageOf<K> => it.kind === kind);
  return core.must(found, kind);
}

const TXID = core.toTxid(digestOf("tx a"));
const LIVE = [
  { txid: TXID, timestamp: at(700) },
  { txid: core.toTxid(digestOf("tx b")), timestamp: at(800) },
];
const certificate = core.must(sample("preprepare").parentCertificate, "certificate");
const { finality } = sample("finality");
const lane = { key: batch().lane, tip: core.must(cutAt(12).tips[0], "tip"), head: at(1), dead: false };
const order = {
  epoch: EPOCH,
  height: core.Height.of(10),
  digest: digestOf("cut"),
  blockHash: digestOf("block"),
  horizon: at(1_010),
  lastTime: at(1_000),
  lanes: [{ ...lane, live: LIVE }],
  remembered: [consensus.PackedChunk.of([{ txid: TXID, at: at(9_000) }])],
};
const data = {
  order,
  validators: [lane.key],
  epochEnd: core.Height.of(99),
  settings: consensus.DEFAULT_SETTINGS,
  joiners: [],
  past: [],
};
const snapshot = new consensus.SnapshotMaker(CHAIN).make(data);
const body = {
  kind: "body",
  transaction: { txid: TXID, sender: lane.key, validUntil: at(9_000), bytes: 300 },
  arrived: at(5),
} as const;

const RECORDS: Readonly<Record<string, consensus.WalRecord>> = {
  body,
  batch: { kind: "batch", batch: batch() },
  evidence: { kind: "evidence", evidence: sample("evidence") },
  cut: { kind: "cut", epoch: EPOCH, cut: cutAt(12) },
  certificate: { kind: "certificate", certificate },
  finality: { kind: "finality", finality },
  sent: { kind: "sent", message: sample("prepare") },
  acceptedView: { kind: "acceptedView", newView: sample("newView") },
  checkpoint: {
    kind: "checkpoint",
    checkpoint: { ...snapshot, finality, epochEnds: [], retained: [body] },
  },
};

const codec = new consensus.WalCodec(CHAIN);

/** Stores chunks by digest, as a host's WAL does. */
class Stored {
  readonly chunks = new Map<string, Uint8Array>();

  encode(record: consensus.WalRecord): readonly Uint8Array[] {
    const { records, chunks } = codec.encode(record);
    for (const chunk of chunks) this.chunks.set(core.bytesToKey(chunk.digest), chunk.bytes());
    return records;
  }

  decode(
    ...entries: readonly Uint8Array[]
  ): core.Result<readonly consensus.WalRecord[], consensus.WalErrorCode> {
    return codec.decode(entries, (digest) => this.chunks.get(core.bytesToKey(digest)));
  }
}

describe("WAL records", () => {
  test("P-7 every record matches its golden vector and round-trips", () => {
    const stored = new Stored();
    const encoded = Object.entries(RECORDS).map(([name, it]) => [name, stored.encode(it)] as const);
    const hexes = encoded.map(([name, it]) => [name, it.map((bytes) => core.bytesToHex(bytes))]);
    expectGolden(GOLDEN, "records", Object.fromEntries(hexes));
    for (const [name, bytes] of encoded) expect(stored.decode(...bytes)).toEqual([RECORDS[name]]);
    expect(stored.decode(...encoded.flatMap(([, bytes]) => bytes))).toEqual(Object.values(RECORDS));
  });

  test("Y-1 a checkpoint holds the recent epoch ends in addition to every stored validator set change", () => {
    const length = consensus.SET_CHANGES_MAX + 64;
    const epochEnds = Array.from({ length }, () => ({ finality, validators: [lane.key] }));
    const record: consensus.WalRecord = {
      kind: "checkpoint",
      checkpoint: { ...snapshot, finality, epochEnds, retained: [] },
    };
    const stored = new Stored();
    expect(stored.decode(...stored.encode(record))).toHaveProperty("0.checkpoint.epochEnds.length", length);
  });

  test("Y-1 a checkpoint with a missing or altered chunk is rejected", () => {
    const stored = new Stored();
    const records = stored.encode(core.must(RECORDS["checkpoint"], "checkpoint"));
    const [header = new Uint8Array()] = records;
    const [[key, chunk] = ["", header]] = stored.chunks;
    stored.chunks.set(key, header);
    expect(stored.decode(...records)).toMatchObject({ code: "WAL_CHUNK_INVALID" });
    stored.chunks.delete(key);
    expect(stored.decode(...records)).toMatchObject({ code: "WAL_CHUNK_MISSING" });
    stored.chunks.set(key, chunk);
    expect(core.isRejection(stored.decode(...records))).toBe(false);
  });

  test("P-7 a checkpoint without all its retained records is rejected as truncated", () => {
    const stored = new Stored();
    const [header = new Uint8Array(), ...retained] = stored.encode(
      core.must(RECORDS["checkpoint"], "checkpoint"),
    );
    expect(retained.length).toBe(1);
    expect(stored.decode(header)).toMatchObject({
      code: "WAL_RECORD_INVALID",
      data: { code: "CHECKPOINT_TRUNCATED" },
    });
    expect(stored.decode(header, header)).toMatchObject({ code: "WAL_RECORD_INVALID" });
  });

  test("P-7 malformed records are rejected", () => {
    const stored = new Stored();
    const [bytes = new Uint8Array()] = stored.encode(body);
    for (const bad of [
      bytes.slice(1),
      bytes.slice(0, -1),
      core.concatBytes(bytes, bytes),
      new Uint8Array(),
    ]) {
      expect(stored.decode(bad)).toMatchObject({ code: "WAL_RECORD_INVALID" });
    }
    const other = core.encode(consensus.message, sample("ping"));
    const prepare = core.encode(consensus.message, sample("prepare"));
    const [sent = bytes] = stored.encode(core.must(RECORDS["sent"], "sent"));
    const swapped = core.bytesToHex(sent).replace(core.bytesToHex(prepare), core.bytesToHex(other));
    expect(stored.decode(core.must(core.hexToBytes(swapped), "hex"))).toMatchObject({
      code: "WAL_RECORD_INVALID",
    });
  });

  test("P-7, Y-1 the complete WALs of a simulated cluster round-trip, including checkpoints", () => {
    const quiet = quietPlan({ seed: 3, validators: 4, transactions: 120 });
    const plan = { ...quiet, params: { ...quiet.params, snapshotEvery: 5 } };
    const cluster = new Cluster({ plan, createReplica: (config, rules) => new Replica(config, rules) });
    cluster.runToEnd();
    const kinds = new Set<string>();
    const clusterCodec = new consensus.WalCodec(cluster.world.chain);
    for (const host of cluster.hosts) {
      const log = host.disk.read();
      const encodedRecords = log.map((record) => clusterCodec.encode(record));
      const chunks = encodedRecords
        .flatMap((it) => it.chunks)
        .map((it) => [core.bytesToKey(it.digest), it.bytes()] as const);
      const byDigest = new Map(chunks);
      const entries = encodedRecords.flatMap((it) => it.records);
      expect(clusterCodec.decode(entries, (digest) => byDigest.get(core.bytesToKey(digest)))).toEqual(log);
      for (const it of log.flatMap((record) =>
        record.kind === "checkpoint" ? [record, ...record.checkpoint.retained] : record,
      ))
        kinds.add(it.kind);
    }
    expect([...kinds]).toEqual(expect.arrayContaining(["body", "batch", "cut", "sent", "checkpoint"]));
  });
});
