/** The client's next steps for an order, on records that the real ledger rules produced. */

import { equalBytes, type Id, must } from "@touchmark/core";
import type { Keyspace } from "@touchmark/state";
import { productionSteps, readOrderProduction } from "@touchmark/tasks/internal/production";
import { expect, test } from "vitest";
import { PassportFixture } from "../support/passport-fixture.ts";

const fixture = new PassportFixture();
const reader = {
  get: <K, V>(space: Keyspace<K, V>, key: K) => Promise.resolve(fixture.view.get(space, key)),
  getEntry: (key: Uint8Array) => Promise.resolve(fixture.ledger.store.get(key)),
  require: <K, V>(space: Keyspace<K, V>, key: K) =>
    Promise.resolve(must(fixture.view.get(space, key), "a record")),
};

/** Each step as "NAME KIND", with a question mark if it is optional. */
async function stepsOf(order: Id<"ordr">): Promise<readonly string[]> {
  return productionSteps(await readOrderProduction(reader, order)).map(({ by, kind, isOptional }) => {
    const name = ["Mia", "Ivo", "Cy", "Sue"].find((it) => equalBytes(fixture.ledger.id(it), by));
    return `${name} ${kind}${isOptional === true ? "?" : ""}`;
  });
}

const ship = (order: Id<"ordr">) => fixture.trySend("Mia", { kind: "order.ship", order });

function madeUnit(order: Id<"ordr">): Id<"unit"> {
  const job = fixture.running({ kind: "order", order }, { quantity: 1 });
  const [unit] = fixture.produce(job, 1);
  fixture.mustSend("Mia", { kind: "job.close", job });
  return must(unit, "a unit");
}

test("an order asks for jobs until they cover its quantity", async () => {
  const order = fixture.plantOrder();
  expect(await stepsOf(order)).toEqual(["Mia openJob"]);
  const job = fixture.open({ kind: "order", order }, { quantity: 1 });
  expect(await stepsOf(order)).toEqual(["Mia startJob", "Mia openJob"]);
  fixture.mustSend("printer", fixture.startOp(job));
  fixture.open({ kind: "order", order }, { quantity: 1 });
  expect((await stepsOf(order)).toSorted()).toEqual(["Mia finishJob", "Mia startJob"]);
});

test("shipping is offered only once the ledger accepts it", async () => {
  const order = fixture.plantOrder({}, { quantity: 1, requiresSeal: true, activation: "inspector" });
  const unit = madeUnit(order);
  expect([await stepsOf(order), ship(order)]).toEqual([
    ["Ivo inspect", "Mia attachSeals"],
    "NOT_READY_TO_SHIP",
  ]);
  fixture.mustSend("Ivo", fixture.inspectOp(unit, 100, fixture.gauge));
  const sealed = fixture.bound(unit);
  expect([await stepsOf(order), ship(order)]).toEqual([["Ivo activateSeals"], "NOT_READY_TO_SHIP"]);
  fixture.prove(sealed, "activate");
  expect([await stepsOf(order), ship(order)]).toEqual([["Mia ship"], "ok"]);
  expect(await stepsOf(order)).toEqual(["Cy receive"]);
});

test("steps that the terms do not require are optional, and a carrier delivers", async () => {
  const carrier = fixture.ledger.id("Sue");
  const order = fixture.plantOrder(
    {},
    { quantity: 1, inspector: undefined, requiresInspection: false, carrier },
  );
  madeUnit(order);
  expect([await stepsOf(order), ship(order)]).toEqual([
    ["Mia inspect?", "Mia attachSeals?", "Mia ship"],
    "ok",
  ]);
  expect(await stepsOf(order)).toEqual(["Sue deliver"]);
});

test("a failed unit must be replaced, and a tampered seal should be", async () => {
  const failed = fixture.plantOrder({}, { quantity: 1, requiresSeal: true });
  fixture.mustSend("Ivo", fixture.inspectOp(madeUnit(failed), 200, fixture.gauge));
  expect([await stepsOf(failed), ship(failed)]).toEqual([["Mia replace"], "NOT_READY_TO_SHIP"]);

  const opened = fixture.plantOrder({}, { quantity: 1, activation: "inspector" });
  const unit = madeUnit(opened);
  fixture.mustSend("Ivo", fixture.inspectOp(unit, 100, fixture.gauge));
  fixture.tamper(fixture.sealed(unit));
  expect([await stepsOf(opened), ship(opened)]).toEqual([["Mia unblock"], "ok"]);
});
