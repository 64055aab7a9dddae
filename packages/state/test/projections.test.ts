import { bytesToHex, integer, tuple } from "@touchmark/core";
import { keyspace, MemoryStore, withProjection } from "@touchmark/engine";
import { Overlay } from "@touchmark/engine/testing";
import { expect, test, vi } from "vitest";
import { publicJobs, publicLots, publicSeals, unitDetails } from "../src/records/all.ts";
import { FabricationFixture } from "./modules/fabrication/fabrication-fixture.ts";
import { SealFixture } from "./modules/seals/seal-fixture.ts";

const small = integer(0, 100);
const shown = keyspace("shown", 1, small, small, "public");
const records = withProjection(
  keyspace("records", 2, small, tuple({ size: small, price: small }), "operator"),
  shown,
  (it) => it.size,
);

test("L-36 a projection follows its record, in key order, and is written only if it changes", () => {
  const store = new MemoryStore();
  const overlay = new Overlay(store);
  const endBlock = () => {
    overlay.commit();
    const writes = overlay.takeChanges();
    store.write(writes);
    return writes.map(({ key, value }) => `${bytesToHex(key)}=${value ? bytesToHex(value) : "removed"}`);
  };
  overlay.put(records, 7, { size: 1, price: 5 });
  expect(endBlock()).toEqual(["000107=01", "000207=920105"]);
  overlay.put(records, 7, { size: 1, price: 6 });
  expect(endBlock()).toEqual(["000207=920106"]);
  overlay.put(records, 7, { size: 2, price: 6 });
  const mark = overlay.mark();
  overlay.put(records, 7, { size: 3, price: 6 });
  overlay.revert(mark);
  expect(endBlock()).toEqual(["000107=02", "000207=920206"]);
  overlay.remove(records, 7);
  expect(endBlock()).toEqual(["000107=removed", "000207=removed"]);
});

test("L-56 a value and its projection are encoded once, and a restart does not change their growth", () => {
  const schema = tuple({ size: small, price: integer(0, 1_000) });
  const [write, project] = [vi.spyOn(schema, "write"), vi.fn((it: { readonly size: number }) => it.size)];
  const space = withProjection(keyspace("records", 2, small, schema, "operator"), shown, (it) => project(it));
  const store = new MemoryStore();
  const growthOfBlock = (block: Overlay, price: number) => {
    block.put(space, 7, { size: 1, price });
    const growth = block.growthSince(0, () => true);
    block.commit();
    store.write(block.takeChanges());
    return growth;
  };
  const overlay = new Overlay(store);
  // Two entries with three-byte keys, and values of three bytes and one byte.
  expect([5, 1_000].map((it) => growthOfBlock(overlay, it))).toEqual([2 * (64 + 3) + 3 + 1, 2]);
  expect(project).toHaveBeenCalledTimes(2);
  expect([overlay, new Overlay(store)].map((it) => it.sizeOf(space, 7))).toEqual([5, 5]);
  expect(growthOfBlock(new Overlay(store), 5)).toBe(-2);
  expect(write).toHaveBeenCalledTimes(3);
});

test("L-56 a record that is written several times is measured once, and its new projection is not read", () => {
  const project = vi.fn((it: { readonly size: number }) => it.size);
  const space = withProjection(
    keyspace("records", 2, small, tuple({ size: small }), "operator"),
    shown,
    (it) => project(it),
  );
  const store = new MemoryStore();
  const get = vi.spyOn(store, "get");
  const overlay = new Overlay(store);
  overlay.put(space, 7, { size: 1 });
  overlay.remove(space, 7);
  for (const size of [2, 3]) overlay.put(space, 7, { size });
  expect(overlay.growthSince(0, () => true)).toBe(2 * (64 + 3) + 2 + 1);
  overlay.commit();
  expect(overlay.takeChanges()).toHaveLength(2);
  expect(project.mock.calls).toEqual([[{ size: 3 }]]);
  expect(get).toHaveBeenCalledTimes(1);
});

test("L-36 a module that reads a projection fails, because it would see a stale value", () => {
  const overlay = new Overlay(new MemoryStore());
  overlay.put(records, 7, { size: 1, price: 5 });
  overlay.get(shown, 7);
  overlay.commit();
  expect(() => overlay.takeChanges()).toThrow("must not access a projection");
});

test("U-21 the public records of a sold unit name its maker, but neither its owner nor a supplier without consent", () => {
  const fixture = new FabricationFixture();
  const unit = fixture.liveUnit();
  fixture.sell(unit, "Mia", "Cy");
  const { ledger, view } = fixture;
  const { job, head, seq } = fixture.unit(unit);
  const lots = view.get(publicJobs, job)?.lots.map((it) => view.get(publicLots, it));
  expect(view.get(unitDetails, unit)).toMatchObject({ maker: ledger.id("Mia"), head, seq });
  expect(lots).toMatchObject([{ suppliers: [], class: "PA12" }]);
  const textOf = (value: unknown) =>
    JSON.stringify(value, (_, it) => (typeof it === "bigint" ? `${it}` : it));
  const published = textOf([view.get(unitDetails, unit), view.get(publicJobs, job), lots]);
  expect(published).not.toContain(textOf(ledger.id("Cy")));
  expect(textOf(lots)).not.toContain(textOf(ledger.id("Mia")));
});

test("U-21 the public record of a seal does not name the participants that bound or scanned it", () => {
  const fixture = new SealFixture();
  const { unit, chip, seal } = fixture.sealedOrder();
  expect(fixture.prove(chip, seal)).toBe("ok");
  const issuer = fixture.ledger.id("SealIss");
  const expected = { profile: "counter", uid: chip.uid, issuer, unit, slot: "lid", status: "ACTIVE" };
  expect(fixture.ledger.view.get(publicSeals, seal)).toEqual(expected);
});
