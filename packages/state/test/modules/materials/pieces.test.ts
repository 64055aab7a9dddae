import { DAY, Duration, must, Nanos, Prng } from "@touchmark/core";
import { nativeHasher as hasher } from "@touchmark/core/native";
import { manufacturingLedger } from "@touchmark/state";
import { expect, test } from "vitest";
import {
  batches,
  countPositions,
  listPositions,
  lots,
  lowestPositions,
  PieceTree,
  POSITION_RANGES_MAX,
  parseToken,
  recallCounts,
  serialRanges,
  servicePlans,
  subtractPositions,
  tokenToText,
  toPositions,
  unitePositions,
  unitWarranties,
  verifyPieces,
} from "../../../src/index.ts";
import { digestOf } from "../../support/parties.ts";
import { shipLot } from "../../support/shipments.ts";
import { idIn, REASON } from "../certification/world.ts";
import { FabricationFixture } from "../fabrication/fabrication-fixture.ts";
import { TestBatch } from "./piece-fixture.ts";

function range(count: number, first = 0): readonly number[] {
  return Array.from({ length: count }, (_, at) => first + at);
}

function start(count = 10) {
  const world = new FabricationFixture();
  return { world, batch: new TestBatch(world, { count }) };
}

test("PC-1 operations on ranges agree with operations on lists", () => {
  const prng = new Prng(1);
  const randomList = () => [...prng.bytes(24)].flatMap((byte, at) => (byte < 160 ? [at] : []));
  for (const count of range(100)) {
    const [a, b] = [randomList(), randomList()];
    const [x, y] = [toPositions(a), toPositions(b)];
    expect(listPositions(subtractPositions(x, y))).toEqual(a.filter((it) => !b.includes(it)));
    expect(listPositions(unitePositions(x, y))).toEqual(range(24).filter((it) => [...a, ...b].includes(it)));
    expect(listPositions(lowestPositions(x, count % 20))).toEqual(a.slice(0, count % 20));
    expect(countPositions(x)).toBe(a.length);
  }
});

test("PC-1 attack: repeated or reversed ranges do not count a piece twice", () => {
  const { world, batch } = start();
  const split = (...positions: readonly object[]) =>
    world.trySend("Mia", { ...batch.splitOp([0, 1]), positions });
  expect(split({ first: 1, last: 1 }, { first: 1, last: 1 })).toBe("PIECES_MISMATCH");
  expect(split({ first: 0, last: 2 }, { first: 7, last: 5 })).toBe("PIECES_MISMATCH");
});

test("PC-1 a lot at its limit of ranges still gives up its lowest pieces", () => {
  const { world, batch } = start(600);
  batch.lose(range(POSITION_RANGES_MAX - 1).map((it) => 2 * it + 1));
  expect(world.trySend("Mia", batch.splitOp([550]))).toBe("LIST_FULL");
  world.mustSend("Mia", { kind: "lot.split", lot: batch.id, quantities: [POSITION_RANGES_MAX] });
  expect(world.trySend("Mia", batch.splitOp([550]))).toBe("ok");
});

test("PC-2 every slice verifies, but not with another position, secret or serial number", () => {
  const tree = new PieceTree(
    hasher,
    digestOf("seed"),
    range(7).map((it) => `${it}`.repeat(1 + 10 * it)),
  );
  for (const last of range(7))
    for (const first of range(last + 1))
      expect(verifyPieces(hasher, tree.root, tree.slice(first, last))).toBe(true);
  const slice = tree.slice(0, 0);
  const piece = must(slice.pieces[0], "a piece");
  for (const change of [
    { first: 1 },
    { pieces: [] },
    { pieces: [{ ...piece, serial: "0\0" }] },
    { pieces: [{ ...piece, secret: new Uint8Array(16) }] },
  ])
    expect(verifyPieces(hasher, tree.root, { ...slice, ...change })).toBe(false);
});

test("PC-2 the proofs of two small batches share no padding that would show their size", () => {
  const siblings = ["a", "b"].flatMap(
    (it) => new PieceTree(hasher, digestOf(it), ["1"]).slice(0, 0).siblings,
  );
  expect(new Set(siblings.map(String)).size).toBe(32);
});

test("PC-2 a list of serial numbers must be the maker's own small file, which then cannot be removed", () => {
  const world = new FabricationFixture();
  const listBy = (name: string, size: number) => {
    const receipt = world.mustSend(name, {
      kind: "file.register",
      size,
      mediaType: "text/plain",
      digest: digestOf(`${size}`),
    });
    return { kind: "list", file: idIn(receipt, "file.registered", "file", "file") } as const;
  };
  expect(() => new TestBatch(world, { serials: listBy("Sue", 99) })).toThrow("NOT_YOURS");
  expect(() => new TestBatch(world, { serials: listBy("Mia", 667) })).toThrow("QUANTITY_EXCEEDED");
  const serials = listBy("Mia", 666);
  const token = new TestBatch(world, { serials }).token(300);
  expect(parseToken(tokenToText(token))).toEqual(token);
  expect(world.trySend("Mia", { kind: "file.remove", file: serials.file })).toBe("FILE_IN_USE");
});

test("PC-3 the pages follow each piece through splits, a merge, loss, use and conversion", () => {
  const { world, batch } = start(600);
  const parts = [batch.split(range(300, 250)), batch.split([0, 599])];
  const merged = idIn(
    world.mustSend("Mia", { kind: "lot.merge", lots: parts, digest: REASON }),
    "lot.merged",
    "lot",
    "lot",
  );
  batch.lose([255, 256], merged);
  batch.convert(511);
  batch.consume(7);
  const places = range(600).map((position) => ({ position, ...batch.place(position) }));
  for (const lot of [batch.id, merged, ...parts]) {
    const held = places.filter((it) => it.status === "IN_LOT" && `${it.lot}` === `${lot}`);
    expect(toPositions(held.map((it) => it.position))).toEqual(world.view.get(lots, lot)?.positions);
  }
  expect(places.filter((it) => it.status !== "IN_LOT").map((it) => `${it.position} ${it.status}`)).toEqual([
    "7 CONSUMED",
    "255 LOST",
    "256 LOST",
    "511 UNIT",
  ]);
});

test("PC-3 10,000 pieces on 10 pallets take less than 2 bytes of state each", () => {
  const world = new FabricationFixture();
  const entries = () =>
    manufacturingLedger.keyspaces.flatMap((it) => [...world.ledger.store.entries(it.number)]);
  const size = () => entries().reduce((sum, it) => sum + it.key.length + it.value.length, 0);
  const before = size();
  const batch = new TestBatch(world, { count: 10_000 });
  for (const pallet of range(10)) batch.split(range(1_000, pallet * 1_000));
  expect(size() - before).toBeLessThan(20_000);
});

test("PC-4 a buyer's unit inherits the batch's date, verdict and paid royalty, and its lot's recall", () => {
  const { world, batch } = start();
  const result = { kind: "stated", verdict: "PASS" };
  world.mustSend("Mia", {
    kind: "batch.inspect",
    batch: batch.id,
    result,
    instrument: world.calliper,
    digest: REASON,
  });
  const [lot, owner] = [shipLot(world.ledger, batch.split([3]), "Mia", "Max"), world.ledger.id("Max")];
  batch.recall("Mia", lot);
  world.ledger.wait(2n * DAY);
  expect(world.trySend("Mia", batch.convertOp(3))).toBe("NOT_YOURS");
  const id = batch.convert(3, "Max");
  const { madeOn, maker } = must(world.view.get(batches, batch.id), "the batch");
  expect(world.unit(id)).toMatchObject({
    serial: "PIN-3",
    batch: batch.id,
    madeOn,
    maker,
    owner,
    quality: "PASS",
    isVerdictStated: true,
    royalty: "PAID",
  });
  expect(world.view.get(recallCounts, { kind: "unit", id })?.open).toBe(1);
  world.expectInvariants();
});

test("PC-4 RM-10 a sold piece gets the rest of its warranty, however late it is converted", () => {
  const { world, batch } = start();
  const { version, madeOn } = must(world.view.get(batches, batch.id), "the batch");
  const plan = { meters: [], unmeteredMax: Duration.of(DAY), conditions: [], standard: undefined };
  world.ledger.plant(servicePlans, version, {
    ...plan,
    warranty: Duration.of(30n * DAY),
    declaredAt: Nanos.of(0n),
  });
  shipLot(world.ledger, batch.split([3, 4]), "Mia", "Max");
  const endOfWarranty = (position: number, by: string) =>
    world.view.get(unitWarranties, batch.convert(position, by))?.warranties[0]?.until;
  expect(endOfWarranty(1, "Mia")).toBeUndefined();
  world.ledger.wait(20n * DAY);
  expect(endOfWarranty(3, "Max")).toBe(madeOn + 30n * DAY);
  world.ledger.wait(20n * DAY);
  expect(endOfWarranty(4, "Max")).toBeUndefined();
});

test("PC-4 attack: a piece that is a unit, consumed or lost can be neither converted nor split off for sale", () => {
  const { world, batch } = start();
  batch.convert(1);
  batch.consume(2);
  batch.lose([3]);
  for (const op of [1, 2, 3].flatMap((it) => [batch.convertOp(it), batch.splitOp([it])]))
    expect(world.trySend("Mia", op)).toBe("PIECES_MISMATCH");
});

test("PC-4 attack: a holder cannot give its piece another serial number, or convert another lot's piece", () => {
  const { world, batch } = start();
  const lot = batch.split([1]);
  expect(world.trySend("Mia", { ...batch.convertOp(2), lot, position: 1 })).toBe("PIECES_MISMATCH");
  expect(world.trySend("Mia", { ...batch.convertOp(2), lot })).toBe("PIECES_MISMATCH");
});

test("PC-7 a pattern's range is recorded for the checks of clients", () => {
  const { world } = start();
  const key = { maker: world.ledger.id("Mia"), prefix: "PIN-", suffix: "" };
  expect(world.view.get(serialRanges, key)).toEqual([{ first: 0, last: 9 }]);
});
