import * as core from "@touchmark/core";
import { describe, expect, test } from "vitest";
import * as consensus from "../../src/index.ts";
import {
  batch,
  CHUNK,
  changeTo,
  cutAt,
  digestOf,
  height,
  KEYS,
  newView,
  SAMPLES,
  signersOf,
  snapshot,
  viewChange,
} from "./signed-world.ts";

const validate = (message: unknown): string => {
  const value = core.validate(consensus.message, message);
  return core.isRejection(value) ? value.code : "accepted";
};
const many = <T>(count: number, item: T): T[] => new Array<T>(count).fill(item);

/** The maximum size of each message kind, assuming 5-byte headers, 9-byte integers and 37-byte digests. */
function maxBytesByKind(): Readonly<Record<string, number>> {
  const [header, number, small, digest, signature] = [5, 9, 1, 37, 69];
  const tip = header + number + digest;
  const keyChanges = header + digest + header + 31 * (2 * header + 2 * digest + signature);
  const cut = header + number + digest + number + header + 41 * tip + keyChanges;
  const signers = header + 31 * (header + small + signature);
  const certificate = header + 3 * number + digest + signers;
  const finalBody = 3 * number + 5 * digest;
  const recoveryKeys = header + number + header + 31 * (header + digest + signature);
  const finality = header + finalBody + signers + recoveryKeys + number;
  const sighting = header + digest + number;
  const batchBytes = header + 3 * number + 2 * digest + header + 1_024 * sighting + signature;
  const viewChangeFields =
    2 * number + finality + header + 16 * (header + cut + certificate) + small + signature;
  const chosen = header + 16 * (header + number + digest);
  const names = header + 1_024 * (header + digest + number + digest);
  const key = digest;
  const end = header + key + header + number + digest + number + small;
  const joiners = header + 17 * (header + number + header + 10 * key);
  const lanes = header + 41 * (end + header + 16 * digest);
  const lists = header + 31 * key + joiners + lanes + header + 4_096 * end + header + 65_536 * digest;
  const manifest = header + 5 * number + 2 * digest + lists;
  const setChanges = header + 128 * (header + finality + header + 31 * key);
  const vote = 3 * number + digest + small + signature;
  return {
    batch: batchBytes,
    preprepare: 2 * number + cut + certificate + signature,
    vote,
    final: finalBody + small + signature + number,
    viewChange: viewChangeFields,
    newView: 2 * number + header + 31 * (header + viewChangeFields) + chosen + signature,
    evidence: 2 * batchBytes,
    offer: 2 * number + names,
    getBatches: names + 1_024 * (header + number),
    cut: number + cut,
    block: cut + finality + header + 512 * batchBytes,
    finality,
    snapshot: number + setChanges + finality + manifest,
    chunk: number + small + 4 + header + 4_096 * (header + digest + number),
  };
}

describe("sizes", () => {
  test("W-1 every message kind has a size bound below 64 MiB", () => {
    const sizes = Object.entries(maxBytesByKind()).map(([kind, bytes]) => [kind, bytes + 6] as const);
    for (const [, bytes] of sizes) expect(bytes).toBeLessThan(64 * 1024 * 1024);
    const largest = Math.max(...sizes.map(([, bytes]) => bytes));
    // The 6 extra bytes are the message's own list header and kind number.
    expect(consensus.message.maxBytes).toBe(largest);
    expect(core.ENCODED_BYTES_MAX).toBe(64 * 1024 * 1024);
  });

  test("S-4 a full batch with the default parameters fits the wire format", () => {
    const params = consensus.defaultParams(4);
    expect(params.batchSightingsMax).toBeLessThanOrEqual(consensus.BATCH_SIGHTINGS_FORMAT_MAX);
    expect(consensus.laneBatch.maxBytes).toBeLessThan(64 * 1024);
  });
});

describe("bounds", () => {
  test("W-3 lists are accepted up to their format limits and rejected beyond them", () => {
    const { sightings } = batch();
    const sighting = core.must(sightings[0], "sighting");
    const withSightings = (count: number) => ({
      kind: "batch",
      batch: { ...batch(), sightings: many(count, sighting) },
    });
    expect([0, 1_024, 1_025].map((count) => validate(withSightings(count)))).toEqual([
      "accepted",
      "accepted",
      "CODEC_LENGTH",
    ]);

    const tip = core.must(cutAt(1).tips[0], "tip");
    const withTips = (count: number) => ({
      ...SAMPLES["cut"],
      cut: { ...cutAt(12), tips: many(count, tip) },
    });
    expect([0, 1, 41, 42].map((count) => validate(withTips(count)))).toEqual([
      "CODEC_LENGTH",
      "accepted",
      "accepted",
      "CODEC_LENGTH",
    ]);

    const entry = core.must(CHUNK[0], "entry");
    const withEntries = (count: number) => ({ ...SAMPLES["chunk"], entries: many(count, entry) });
    const withIndexes = (count: number) => ({ ...SAMPLES["getChunks"], indexes: many(count, 1) });
    const withSets = (count: number) => ({ ...snapshot(), changes: many(count, changeTo(KEYS)) });
    const withChunks = (count: number) => snapshot({ remembered: many(count, digestOf("chunk")) });
    const limits = [
      [withEntries, 4_096],
      [withIndexes, 256],
      [withSets, 128],
      [withChunks, 65_536],
    ] as const;
    for (const [build, max] of limits) expect(validate(build(max))).toBe("accepted");
    for (const [build, max] of limits.slice(0, 3)) expect(validate(build(max + 1))).toBe("CODEC_LENGTH");
    expect([0].map((count) => validate(withEntries(count)))).toEqual(["CODEC_LENGTH"]);

    const name = { lane: batch().lane, seq: core.Seq.of(1), digest: digestOf("x") };
    const withIds = (count: number) => ({ ...SAMPLES["offer"], batches: many(count, name) });
    expect([0, 1, 1_024, 1_025].map((count) => validate(withIds(count)))).toEqual([
      "CODEC_LENGTH",
      "accepted",
      "accepted",
      "CODEC_LENGTH",
    ]);

    const prepared = core.must(viewChange(0).prepared[0], "prepared");
    const withPrepared = (count: number) => ({
      kind: "viewChange",
      ...viewChange(0),
      prepared: many(count, prepared),
    });
    expect([0, 16, 17].map((count) => validate(withPrepared(count)))).toEqual([
      "accepted",
      "accepted",
      "CODEC_LENGTH",
    ]);

    const withChanges = (count: number) => ({ ...newView(), viewChanges: many(count, viewChange(0)) });
    expect([0, 31, 32].map((count) => validate(withChanges(count)))).toEqual([
      "CODEC_LENGTH",
      "accepted",
      "CODEC_LENGTH",
    ]);

    const signer = core.must(signersOf(digestOf("x"), [0])[0], "signer");
    const finality = { ...core.must(viewChange(0).finality, "FC") };
    const withSigners = (count: number) => ({
      kind: "finality",
      finality: { ...finality, signers: many(count, signer) },
    });
    expect([0, 31, 32].map((count) => validate(withSigners(count)))).toEqual([
      "CODEC_LENGTH",
      "accepted",
      "CODEC_LENGTH",
    ]);

    const withBatches = (count: number) => ({ ...SAMPLES["block"], batches: many(count, batch()) });
    expect([0, 512, 513].map((count) => validate(withBatches(count)))).toEqual([
      "accepted",
      "accepted",
      "CODEC_LENGTH",
    ]);
  });

  test("W-2, W-4 integers, digests, keys and signatures are checked for range and length", () => {
    const prepare = { ...core.must(SAMPLES["prepare"], "sample") };
    const wrong: readonly (readonly [change: object, code: string])[] = [
      [{ view: -1 }, "CODEC_RANGE"],
      [{ view: 2 ** 53 }, "CODEC_RANGE"],
      [{ height: 1.5 }, "CODEC_TYPE"],
      [{ epoch: 3n }, "CODEC_TYPE"],
      [{ validator: 31 }, "CODEC_RANGE"],
      [{ validator: -1 }, "CODEC_RANGE"],
      [{ digest: new Uint8Array(31) }, "CODEC_LENGTH"],
      [{ signature: new Uint8Array(65) }, "CODEC_LENGTH"],
      [{ kind: "prepared" }, "CODEC_UNKNOWN_KIND"],
      [{ more: 1 }, "CODEC_UNKNOWN_FIELD"],
    ];
    for (const [change, code] of wrong)
      expect([change, validate({ ...prepare, ...change })]).toEqual([change, code]);
    expect(validate({ ...prepare, validator: 30, height: height(Number.MAX_SAFE_INTEGER) })).toBe("accepted");
    expect(validate({ ...SAMPLES["ping"], nonce: 1n << 64n })).toBe("CODEC_RANGE");
    expect(validate({ kind: "batch", batch: { ...batch(), lane: new Uint8Array(33) } })).toBe("CODEC_LENGTH");
  });
});
