/** What a sale shows to the buyer and to the seller. */
import { encode, must } from "@touchmark/core";
import { allows } from "@touchmark/engine";
import { expect, test } from "vitest";
import {
  isPassportEvent,
  type Keyspace,
  lotProducers,
  lots,
  type Named,
  publicJobs,
  registry,
  services,
  unitDetails,
  units,
} from "../../../src/index.ts";
import { shipmentPrices } from "../../../src/modules/purchasing/records.ts";
import { despatchLot, lotReceiptOp, shipLot } from "../../support/shipments.ts";
import { idIn, plantRole, REASON } from "../certification/world.ts";
import { FabricationFixture } from "../fabrication/fabrication-fixture.ts";

class Sale extends FabricationFixture {
  restrictedUnit() {
    return must(this.produce(this.running(this.stock(), { passport: "restricted" }), 1)[0], "a unit");
  }

  entryReaders<K, V>(space: Keyspace<K, V>, key: K) {
    const entry = { key, value: this.ledger.view.get(space, key) };
    return this.members()
      .filter((it) => allows(space.visibility, it, entry))
      .map((it) => it.name);
  }

  /** Includes the readers of a restricted digital thread. */
  eventReaders({ events }: { readonly events: readonly Named[] }, kind: string) {
    const event = must(
      events.find((it) => it.kind === kind),
      kind,
    );
    const { visibility } = must(
      registry.events.find((it) => it.name === kind),
      kind,
    );
    return this.members()
      .filter((it) => isPassportEvent(kind, "restricted") || allows(visibility, it, event))
      .map((it) => it.name);
  }

  private members() {
    const { ledger } = this;
    return ["Mia", "Cy", "Max"].map((name) => ({
      name,
      id: ledger.id(name),
      state: ledger.view,
      now: ledger.now,
    }));
  }
}

test("U-23 attack: the buyer of a restricted unit reads neither its measurements nor its lots", () => {
  const it = new Sale();
  const unit = it.restrictedUnit();
  const inspection = it.mustSend("Mia", it.inspectOp(unit, 100));
  for (const [sender, op] of [
    ["Mia", it.offerOp(unit)],
    ["Cy", it.acceptOp(unit)],
  ] as const) {
    it.mustSend(sender, op);
    expect(it.eventReaders(inspection, "job.inspected")).toEqual(["Mia"]);
    expect(it.entryReaders(publicJobs, it.unit(unit).job)).toEqual(["Mia"]);
    expect(it.entryReaders(unitDetails, unit)).toEqual(["Mia", "Cy"]);
  }
});

test("U-23 attack: an offer of an assembly does not open the records of its parts", () => {
  const it = new Sale();
  const [unit, into] = [it.restrictedUnit(), it.restrictedUnit()];
  it.mustSend("Mia", { kind: "unit.install", unit, into, slot: "left" });
  it.mustSend("Mia", it.offerOp(into));
  expect(it.entryReaders(unitDetails, unit)).toEqual(["Mia"]);
  it.mustSend("Cy", it.acceptOp(into));
  expect(it.entryReaders(units, unit)).toEqual(["Cy"]);
});

test("U-23 attack: the maker of a restricted unit does not read its service after the sale", () => {
  const it = new Sale();
  const unit = it.restrictedUnit();
  it.mustSend("Mia", it.offerOp(unit));
  it.mustSend("Cy", it.acceptOp(unit));
  const work = { work: "repair", summary: "", removed: [], installed: [], report: REASON, certificates: [] };
  const receipt = it.mustSend("Cy", { kind: "service.record", unit, file: undefined, ...work });
  expect(it.eventReaders(receipt, "service.recorded")).toEqual(["Cy"]);
  expect(it.entryReaders(services, idIn(receipt, "service.recorded", "srvc", "service"))).toEqual(["Cy"]);
});

test("B-3 attack: a sale shows its buyer neither the lot's producer nor who declined it, and its carrier no price", () => {
  const it = new Sale();
  const { ledger } = it;
  const declined = despatchLot(ledger, shipLot(ledger, it.register(5), "Sue", "Mia"), "Mia", "Max", 9);
  plantRole(ledger, "Cy", "carrier");
  const receipt = it.mustSend("Max", lotReceiptOp(declined.shipment, { rejected: 5 }));
  const lot = shipLot(ledger, declined.lot, "Mia", "Cy");
  expect(it.eventReaders(receipt, "shipment.received")).toEqual(["Mia", "Max"]);
  expect(it.entryReaders(lots, declined.lot)).toEqual(["Mia"]);
  const { shipment } = despatchLot(ledger, it.giveLot("Mia", 5), "Mia", "Max", 9);
  it.mustSend("Mia", { kind: "shipment.handOver", shipment, carrier: ledger.id("Cy") });
  expect(it.entryReaders(shipmentPrices, shipment)).toEqual(["Mia", "Max"]);
  const record = Buffer.from(encode(lots.value, must(ledger.view.get(lots, lot), "the lot")));
  expect(record.includes(Buffer.from(ledger.id("Sue")))).toBe(false);
  expect(it.entryReaders(lotProducers, lot)).toEqual([]);
});
