import { DAY, type Id, must } from "@touchmark/core";
import { expect, test } from "vitest";
import { lots } from "../../../src/records/materials.ts";
import { codeOf } from "../../support/ledger.ts";
import { despatchLot, lotDespatchOp } from "../../support/shipments.ts";
import { CertificationWorld, nanos, participantOf, quantity, REASON } from "../certification/world.ts";
import { workshopRegistry } from "./workshop.ts";

function sendStockOp(
  world: CertificationWorld,
  action: "reserve" | "release" | "consume",
  lot: Id<"lot">,
  count: number,
  by = "Sue",
): string {
  const op = { kind: `workshop.${action}`, lot, quantity: quantity(count) };
  return codeOf(world.ledger.sendAny({ by, ops: [op] }));
}

function lotOf(world: CertificationWorld, id: Id<"lot">) {
  return must(world.view.get(lots, id), "a lot");
}

test("B-4 only reserved material can be consumed or released", () => {
  const world = new CertificationWorld({ registry: workshopRegistry });
  const lot = world.register(100);
  expect(sendStockOp(world, "reserve", lot, 60)).toBe("ok");
  expect(lotOf(world, lot)).toMatchObject({ left: 100, reserved: 60 });
  expect(sendStockOp(world, "reserve", lot, 41)).toBe("QUANTITY_EXCEEDED");
  expect(sendStockOp(world, "consume", lot, 61)).toBe("QUANTITY_EXCEEDED");
  expect(sendStockOp(world, "consume", lot, 50)).toBe("ok");
  expect(lotOf(world, lot)).toMatchObject({ left: 50, reserved: 10, consumed: 50 });
  expect(sendStockOp(world, "release", lot, 11)).toBe("QUANTITY_EXCEEDED");
  expect(sendStockOp(world, "release", lot, 10)).toBe("ok");
  expect(sendStockOp(world, "release", lot, 0)).toBe("ok");
  expect(sendStockOp(world, "consume", lot, 1)).toBe("QUANTITY_EXCEEDED");
  world.expectInvariants();
});

test("B-4 consuming everything exhausts a lot and frees its owner's open object", () => {
  const world = new CertificationWorld({ registry: workshopRegistry });
  const lot = world.register(100);
  expect(sendStockOp(world, "reserve", lot, 100)).toBe("ok");
  expect(sendStockOp(world, "consume", lot, 100)).toBe("ok");
  expect(lotOf(world, lot)).toMatchObject({ status: "EXHAUSTED", consumed: 100 });
  expect(participantOf(world.ledger, "Sue")?.openObjects).toBe(0);
  expect(sendStockOp(world, "reserve", lot, 1)).toBe("WRONG_STATUS");
  world.expectInvariants();
});

test("B-4 a reservation needs the lot's owner, a positive quantity and an open lot", () => {
  const world = new CertificationWorld({ registry: workshopRegistry });
  const lot = world.register(100);
  expect(sendStockOp(world, "reserve", lot, 1, "Mia")).toBe("NOT_YOURS");
  expect(sendStockOp(world, "reserve", lot, 0)).toBe("QUANTITY_ZERO");
  expect(sendStockOp(world, "consume", lot, 0)).toBe("QUANTITY_ZERO");
  expect(sendStockOp(world, "reserve", despatchLot(world.ledger, lot, "Sue", "Mia").lot, 1)).toBe(
    "WRONG_STATUS",
  );
});

test("B-4 reserved material cannot be lost, split off, merged, shipped or withdrawn", () => {
  const world = new CertificationWorld({ registry: workshopRegistry });
  const [lot, other] = [world.register(100), world.register(5)];
  expect(sendStockOp(world, "reserve", lot, 60)).toBe("ok");
  expect(world.code("Sue", { kind: "lot.lose", lot, quantity: quantity(41) })).toBe("QUANTITY_EXCEEDED");
  expect(world.code("Sue", { kind: "lot.split", lot, quantities: [quantity(41)] })).toBe("QUANTITY_EXCEEDED");
  const merge = { kind: "lot.merge", lots: [other, lot], digest: REASON } as const;
  expect(world.code("Sue", merge)).toBe("LOT_RESERVED");
  expect(world.code("Sue", lotDespatchOp(world.ledger, lot, "Mia"))).toBe("QUANTITY_EXCEEDED");
  expect(world.code("Sue", { kind: "lot.withdraw", lot })).toBe("LOT_RESERVED");
  expect(world.code("Sue", { kind: "lot.split", lot, quantities: [quantity(40)] })).toBe("ok");
  expect(sendStockOp(world, "consume", lot, 60)).toBe("ok");
  world.expectInvariants();
});

test("B-4 a blocked lot cannot be consumed, but its reservations can be released, even by a timer", () => {
  const world = new CertificationWorld({ registry: workshopRegistry });
  const lot = world.register(100, { programme: world.programme() });
  expect(sendStockOp(world, "reserve", lot, 30)).toBe("ok");
  const due = nanos(world.ledger.now + DAY);
  const open = { kind: "workshop.open", lot, quantity: quantity(20), due };
  expect(codeOf(world.ledger.sendAny({ by: "Sue", ops: [open] }))).toBe("ok");
  expect(world.code("Cert", { kind: "lot.block", lot, reason: REASON })).toBe("ok");
  expect(sendStockOp(world, "consume", lot, 1)).toBe("WRONG_STATUS");
  expect(sendStockOp(world, "reserve", lot, 1)).toBe("WRONG_STATUS");
  expect(sendStockOp(world, "release", lot, 30)).toBe("ok");
  expect(world.code("Sue", { kind: "lot.lose", lot, quantity: quantity(81) })).toBe("QUANTITY_EXCEEDED");
  world.ledger.wait(2n * DAY);
  expect(lotOf(world, lot)).toMatchObject({ reserved: 0, left: 100, status: "BLOCKED" });
  world.expectInvariants();
});

test("B-4 a partly consumed lot cannot be withdrawn", () => {
  const world = new CertificationWorld({ registry: workshopRegistry });
  const lot = world.register(100, { programme: world.programme() });
  expect(sendStockOp(world, "reserve", lot, 10)).toBe("ok");
  expect(sendStockOp(world, "consume", lot, 10)).toBe("ok");
  expect(world.code("Sue", { kind: "lot.withdraw", lot })).toBe("LOT_ALREADY_USED");
});
