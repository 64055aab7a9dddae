import { MINUTE, toId } from "@touchmark/core";
import { parameters } from "@touchmark/engine";
import { afterEach, expect, test, vi } from "vitest";
import { PARAMETERS } from "../../src/records/all.ts";
import { JOB_UNITS_MAX } from "../../src/records/fabrication.ts";
import { orders } from "../../src/records/orders.ts";
import { MADE_CHILDREN_MAX } from "../../src/records/units.ts";
import { FabricationFixture } from "../modules/fabrication/fabrication-fixture.ts";
import { code, sendOk } from "../modules/identity/world.ts";
import { OrderFixture } from "../modules/orders/order-fixture.ts";
import { plantParts } from "../modules/units/parts.ts";
import type { Ledger } from "../support/ledger.ts";
import { probe, probeRegistry } from "../support/probe.ts";

afterEach(() => vi.restoreAllMocks());

function setParameter(ledger: Ledger, name: keyof typeof PARAMETERS, value: number): void {
  ledger.plant(parameters, PARAMETERS[name].number, { kind: "number", value });
}

test("L-9 L-12 a large record costs more than a small one, and the same with and without caches", () => {
  const fixture = new OrderFixture({ registry: probeRegistry([]) });
  const { ledger } = fixture;
  const id = fixture.place();
  const costOfReads = () => {
    probe(ledger, "Mia", (ctx) => Array.from({ length: 64 }, () => ctx.get(orders, id)));
    return ledger.lastCost;
  };
  const small = costOfReads();
  ledger.restart();
  expect(costOfReads()).toBe(small);
  const units = Array.from({ length: 256 }, () => toId("unit", id));
  ledger.plant(orders, id, { ...fixture.order(id), units });
  expect(costOfReads()).toBeGreaterThan(small + 40);
});

test("L-9 the largest job can be aborted with the smallest quota, but only in a transaction of its own", () => {
  const fixture = new FabricationFixture();
  const { ledger } = fixture;
  const job = fixture.running(fixture.test(), {
    quantity: JOB_UNITS_MAX,
    lot: fixture.giveLot("Mia", 2_000),
  });
  plantParts(fixture, fixture.produce(job, JOB_UNITS_MAX), MADE_CHILDREN_MAX);
  setParameter(ledger, "quotaOps", PARAMETERS.quotaOps.min);
  const abort = { kind: "job.abort", job } as const;
  expect(code(ledger, "Mia", abort, abort)).toBe("QUOTA");
  ledger.wait(MINUTE);
  sendOk(ledger, "Mia", abort);
  expect(ledger.lastCost).toBeGreaterThan(5_000);
  expect(code(ledger, "Mia", abort)).toBe("QUOTA");
});
