import { type Id, toId } from "@touchmark/core";
import { describe, expect, test } from "vitest";
import { publicJobs } from "../../../src/records/fabrication.ts";
import { accessTerms } from "../../../src/records/files.ts";
import { licences } from "../../../src/records/licences.ts";
import { lots } from "../../../src/records/materials.ts";
import { idIn, quantity } from "../certification/world.ts";
import { FabricationFixture } from "./fabrication-fixture.ts";

function declare(it: FabricationFixture, order: Id<"ordr">, count = 2): Id<"job"> {
  return idIn(it.mustSend("Mia", it.declareOp(order, count)), "job.declared", "job", "job");
}

function restrictFile(it: FabricationFixture): void {
  const restriction = { kind: "machine", standard: it.standard } as const;
  it.ledger.plant(accessTerms, { kind: "version", id: it.version }, { fee: undefined, restriction });
}

describe("declared units", () => {
  test("J-7 declared units use licence quota, owe royalties, and have a public job without a machine", () => {
    const it = new FabricationFixture();
    it.plantVersion({ policy: "licensed" });
    const licence = it.plantLicence({ reserved: 2 });
    const order = it.plantPurchase({ licence, quota: 2 });
    const job = declare(it, order);
    expect(it.order(order)).toMatchObject({ status: "READY", jobs: [], quota: 0 });
    expect(it.view.get(licences, licence)).toMatchObject({ used: 2, reserved: 0 });
    expect(it.view.get(publicJobs, job)).toMatchObject({ machine: undefined, lots: [] });
    const due = { job, royalty: "DUE", status: "MADE" };
    expect(it.order(order).units.map((unit) => it.unit(unit))).toMatchObject([due, due]);
    it.expectInvariants();
  });

  test("J-7 a maker declares only the units that no job has planned, and never reuses a serial", () => {
    const it = new FabricationFixture();
    const order = it.plantPurchase({}, { quantity: 3 });
    it.open({ kind: "order", order }, { quantity: 1 });
    expect(it.trySend("Mia", it.declareOp(order, 3))).toBe("QUANTITY_EXCEEDED");
    expect(
      it.trySend("Mia", { ...it.declareOp(order), output: { kind: "units", order, serials: ["A", "A"] } }),
    ).toBe("DUPLICATE");
    declare(it, order);
    expect(it.order(order).status).toBe("MAKING");
    it.expectInvariants();
  });

  test("J-7 a declaration consumes the lots that it names, which must be the maker's own", () => {
    const it = new FabricationFixture();
    const lot = it.giveLot("Mia", 100);
    const job = idIn(it.mustSend("Mia", it.declareFromOp(lot, 10)), "job.declared", "job", "job");
    expect(it.view.get(publicJobs, job)?.lots).toEqual([lot]);
    expect(it.view.get(lots, lot)).toMatchObject({ left: 90, consumed: 10, reserved: 0 });
    expect(it.trySend("Mia", it.declareFromOp(it.giveLot("Max", 100), 10))).toBe("NOT_YOURS");
    it.expectInvariants();
  });

  const DEMANDS: Readonly<Record<string, (it: FabricationFixture) => Id<"ordr">>> = {
    "an order that is not on a rate card": (it) => it.plantPurchase({ purchase: undefined }),
    "an order for certified material": (it) => it.plantPurchase({}, { lotStandards: [it.standard] }),
    "an order with machine settings": (it) => it.plantPurchase({}, { kit: toId("kit", new Uint8Array(20)) }),
    "a licence for one machine": (it) =>
      it.plantPurchase({ licence: it.plantLicence({ machine: it.printer }) }),
    "a design with required steps": (it) => {
      const order = it.plantPurchase();
      it.plantVersion({ requiredSteps: ["print"] });
      return order;
    },
    "a design of another material": (it) => {
      it.plantVersion({ materials: [{ class: "steel", unit: "mg", min: quantity(4), max: quantity(6) }] });
      return it.plantPurchase();
    },
    "a design for certified machines": (it) => {
      restrictFile(it);
      return it.plantPurchase();
    },
  };

  test.each(Object.entries(DEMANDS))("J-7 a maker cannot skip the job for %s", (_, plant) => {
    const it = new FabricationFixture();
    expect(it.trySend("Mia", it.declareOp(plant(it)))).toBe("JOB_REQUIRED");
  });

  test("J-7 a declared unit does not skip an inspection that the order requires", () => {
    const it = new FabricationFixture();
    const order = it.plantPurchase({}, { requiresInspection: true });
    declare(it, order);
    expect(it.trySend("Mia", { kind: "order.ship", order })).toBe("NOT_READY_TO_SHIP");
    for (const unit of it.order(order).units) it.mustSend("Mia", it.inspectOp(unit));
    expect(it.trySend("Mia", { kind: "order.ship", order })).toBe("ok");
  });

  test("J-7 no machine can report on a declared job", () => {
    const it = new FabricationFixture();
    const job = declare(it, it.plantPurchase());
    expect(it.trySend("printer", it.stepOp(job))).toBe("NOT_YOURS");
  });
});
