/** Replays the EPCIS events of a real ledger as a consumer would, and compares the quantities. */
import { type Id, must, Nanos, SECOND } from "@touchmark/core";
import { indexEvent } from "@touchmark/integrations";
import {
  epcisEventHash,
  isJsonObject,
  itemsOf,
  type JsonObject,
  recordUri,
  validateEpcisDocument,
} from "@touchmark/standards";
import { isEvent, lots } from "@touchmark/state";
import { expect, test } from "vitest";
import { documentOf, TestRepository } from "../../../packages/integrations/test/epcis/support.ts";
import { isAbsent, schemaErrors } from "../../../packages/standards/test/epcis/conformance-data.ts";
import { idIn } from "../../../packages/state/test/modules/certification/world.ts";
import { BatchFixture } from "../../../packages/state/test/modules/fabrication/batch-fixture.ts";
import { difference, OUTSIDE } from "../../../packages/state/test/modules/purchasing/purchasing-fixture.ts";
import { ReturnFixture } from "../../../packages/state/test/modules/purchasing/return-fixture.ts";
import type { Ledger } from "../../../packages/state/test/support/ledger.ts";

const of = (lot: Id<"lot">, quantity: number) => [{ lot, quantity }];
const elements = (event: JsonObject, list: string) => itemsOf(event[list]).filter(isJsonObject);
const quantitiesIn = (event: JsonObject) =>
  ["quantityList", "inputQuantityList", "outputQuantityList"].flatMap((list) =>
    elements(event, list).map((it) => Number(it["quantity"])),
  );

function stockOf(events: readonly JsonObject[], lot: Id<"lot">): number {
  const total = (list: string, action?: string) =>
    events
      .filter((it) => it["action"] === action)
      .flatMap((it) => elements(it, list))
      .filter((it) => it["epcClass"] === recordUri("lot", lot))
      .reduce((sum, it) => sum + Number(it["quantity"]), 0);
  const added = total("quantityList", "ADD") + total("outputQuantityList");
  return added - total("quantityList", "DELETE") - total("inputQuantityList");
}

async function exportEvents(ledger: Ledger): Promise<readonly JsonObject[]> {
  const repository = new TestRepository();
  const entries = ledger.blocks.flatMap(({ height, receipts }) => {
    const origin = { height, time: Nanos.of(BigInt(height) * SECOND), txid: undefined, timer: undefined };
    return receipts
      .flatMap((it) => it.events)
      .map((event, seq) => ({ ...origin, cursor: `${height}.${seq}`, event, seq }));
  });
  for (const entry of entries) {
    await repository.facts.load({ get: (space, key) => Promise.resolve(ledger.view.get(space, key)) }, [
      entry,
    ]);
    indexEvent(repository, { organisation: ledger.id("Mia"), chainId: "test" }, entry);
  }
  const events = repository.find();
  const document = JSON.parse(documentOf(events));
  expect(validateEpcisDocument(document)).toEqual([]);
  if (!isAbsent) expect(schemaErrors("epcisDocument", document)).toEqual([]);
  expect(events.map((it) => epcisEventHash(it))).toEqual(events.map((it) => it["eventID"]));
  // The reason of a correction is free text.
  expect(JSON.stringify(events)).not.toMatch(/Mistake|Cracked/);
  return events;
}

/** Checks the stock of every lot. Each correction is the wrong quantity, followed by those of its corrective events. */
async function replay(ledger: Ledger) {
  const events = await exportEvents(ledger);
  const byId = (id: unknown) =>
    must(
      events.find((it) => it["eventID"] === id),
      "the event",
    );
  const valid = new Map<unknown, JsonObject>();
  const corrections: number[][] = [];
  for (const { errorDeclaration, recordTime: _, ...event } of events) {
    const id = event["eventID"];
    if (isJsonObject(errorDeclaration)) {
      expect(event).toEqual(valid.get(id));
      valid.delete(id);
      const corrective = itemsOf(errorDeclaration["correctiveEventIDs"]).map(byId);
      expect(errorDeclaration["reason"]).toBe(corrective.length > 0 ? "incorrect_data" : "did_not_occur");
      corrections.push([event, ...corrective].flatMap(quantitiesIn));
    } else valid.set(id, event);
    expect(event["eventTime"]).toBe(byId(event["touchmark:corrects"] ?? id)["eventTime"]);
  }
  const current = [...valid.values()];
  const expectStock = (lot: Id<"lot">) =>
    expect(stockOf(current, lot)).toBe(ledger.view.get(lots, lot)?.left);
  for (const event of ledger.blocks.flatMap((it) => it.receipts).flatMap((it) => it.events)) {
    if (isEvent(event, "lot.registered", "batch.made")) expectStock(event.lot);
    if (isEvent(event, "lot.restored", "lot.movedInto")) expectStock(event.into);
    if (isEvent(event, "lot.split")) expectStock(event.part);
  }
  const atStep = (step: string) => current.filter((it) => it["bizStep"] === step).flatMap(quantitiesIn);
  return { corrections, atStep };
}

test("each reversal of an import corrects the previous event, also from a split lot", async () => {
  const world = new BatchFixture();
  const batch = world.imported();
  const part = world.split(batch, 400);
  world.mustSend("Mia", world.reverseOp(batch, 100), world.reverseOp(part, 300));
  expect((await replay(world.ledger)).corrections).toEqual([
    [1_000, 900],
    [900, 600],
  ]);
  world.mustSend("Mia", world.reverseOp(batch, 500), world.reverseOp(part, 100));
  expect((await replay(world.ledger)).corrections.slice(2)).toEqual([[600, 100], [100]]);
});

test("amendments and reversals correct a batch's inputs, and name the lots that replace them", async () => {
  const world = new BatchFixture();
  const [wrong, right] = [world.imported(), world.imported()];
  const batch = world.make(world.declareBatchOp({ version: world.part() }, wrong));
  for (const quantity of [3, 7])
    world.mustSend("Mia", world.amendOp(batch, of(right, quantity), of(wrong, quantity)));
  world.mustSend("Mia", world.reverseOp(batch, 1, of(right, 5)), world.reverseOp(batch, 0, of(right, 4)));
  expect((await replay(world.ledger)).corrections).toEqual([[10, 7, 3], [7, 7], [2, 1], [7, 2], [2], [3, 1]]);
});

test("restored goods correct the write-off of the same quantity, or else the latest ones", async () => {
  const world = new BatchFixture();
  const lot = world.giveLot("Mia", 100);
  for (const quantity of [5, 8, 8]) world.lose(lot, quantity);
  for (const quantity of [5, 10, 1]) world.mustSend("Mia", world.restoreOp(lot, quantity));
  world.mustSend("Mia", world.countOp(lot, 90));
  expect((await replay(world.ledger)).corrections).toEqual([[5], [8], [8, 6], [6, 5], [5]]);
});

test("one restored lot declares a limited number of errors, and adds the rest", async () => {
  const world = new BatchFixture();
  const lot = world.imported();
  for (let count = 0; count < 66; count++) world.lose(lot, 1);
  world.mustSend("Mia", world.restoreOp(lot, 66));
  const { corrections, atStep } = await replay(world.ledger);
  expect([corrections.length, atStep("stocking")]).toEqual([64, [2]]);
});

test("reversing goods from an outside supplier also corrects their receipt", async () => {
  const world = new ReturnFixture();
  const purchase = world.placed(OUTSIDE, "Mia");
  const deliveries = [{ line: 0, quantity: 50, number: "A1" }];
  const lot = idIn(
    world.send("Mia", { kind: "purchase.receive", purchase, deliveries }),
    "batch.made",
    "lot",
    "lot",
  );
  world.mustSend("Mia", { kind: "batch.reverse", lot, reason: "Mistake", quantity: 20, returned: [] });
  expect((await replay(world.ledger)).atStep("receiving")).toEqual([30]);
});

test("raised and lowered receipts add up to the order's received quantity", async () => {
  const world = new ReturnFixture();
  const order = world.confirmed();
  const shipment = world.despatched(100, { order });
  world.mustSend("Cy", world.receiveOp(shipment, difference({ missing: 10, damaged: 5 })));
  const first = world.adjustment(shipment, 6, { purpose: "raise" });
  world.mustSend("Cy", world.receiveOp(first, difference({ missing: 2 })));
  world.mustSend("Cy", world.receiveOp(world.adjustment(shipment, 8, { purpose: "raise" })));
  for (const id of [shipment, shipment, first])
    world.mustSend("Mia", world.receiveOp(world.adjustment(id, 1, { purpose: "lower" })));
  const { corrections, atStep } = await replay(world.ledger);
  expect(corrections).toEqual([
    [10, 6, 4],
    [6, 8],
    [5, 3, 8],
    [85, 84],
    [84, 83],
    [4, 3],
  ]);
  expect(atStep("receiving").reduce((a, b) => a + b)).toBe(world.purchase(order).lines[0]?.received);
  expect(atStep("inspecting")).toEqual([3]);
});

test("a reversed despatch is an error, and a return is not", async () => {
  const world = new ReturnFixture();
  world.creditNote(world.adjustment(world.delivery().shipment, 5));
  world.mustSend("Mia", { kind: "shipment.takeBack", shipment: world.despatched(7), reason: "Mistake" });
  expect((await replay(world.ledger)).corrections).toEqual([[7]]);
});
