/** Successful transactions of every operation: those of the stories, and some on the largest records. */

import { assert, DAY, must, toId } from "@touchmark/core";
import { seenUnits } from "../../src/modules/trade/orders/outcome.ts";
import {
  ANCESTORS_MAX,
  CHARACTERISTICS_MAX,
  designVersions,
  VERSION_PARENTS_MAX,
  type Version,
} from "../../src/records/designs.ts";
import { JOB_UNITS_MAX } from "../../src/records/fabrication.ts";
import { PARTS_MAX } from "../../src/records/materials.ts";
import { ORDER_UNITS_MAX } from "../../src/records/orders.ts";
import { INHERITED_MARKS_MAX, RECALL_UNITS_MAX } from "../../src/records/recalls.ts";
import { MADE_CHILDREN_MAX } from "../../src/records/units.ts";
import { idIn } from "../modules/certification/world.ts";
import { FabricationFixture } from "../modules/fabrication/fabrication-fixture.ts";
import { OrderFixture } from "../modules/orders/order-fixture.ts";
import { RecallFixture } from "../modules/recalls/recall-fixture.ts";
import { plantParts } from "../modules/units/parts.ts";
import { load, STORIES } from "../stories/files.ts";
import { runStory } from "../stories/run.ts";
import { Ledger } from "../support/ledger.ts";
import { amount, fundedLedger } from "../support/money.ts";
import { digestOf } from "../support/parties.ts";
import { COST_DOMAINS } from "./domains.ts";
import { Recorder } from "./recorder.ts";
import type { Sample } from "./trial.ts";

export function storySamples(): ReadonlyMap<string, Sample> {
  const recorder = new Recorder();
  for (const file of STORIES) {
    const failure = runStory(load(file), load, undefined, (options) => recorder.watch(new Ledger(options)));
    assert(failure === undefined, `story ${file} failed: ${failure}`);
  }
  return recorder.samples;
}

/** The cheapest transfer: signed with the payer's own key, to an account that has a balance. */
export function transferSample(): Sample {
  const recorder = new Recorder();
  const ledger = recorder.watch(fundedLedger({ Mia: 100, Max: 100 }));
  ledger.send("Mia", { kind: "pay.transfer", to: ledger.id("Max"), currency: "EUR", amount: amount(1) });
  return must(recorder.samples.get("pay.transfer"), "the transfer");
}

function recordJobs(recorder: Recorder): void {
  const it = new FabricationFixture();
  const limits = { nominal: 100, lower: 95, upper: 105, unit: "um" } as const;
  const characteristics = Array.from({ length: CHARACTERISTICS_MAX }, (_, i) => ({
    code: `D${i}`,
    ...limits,
  }));
  it.plantVersion({ characteristics });
  const job = it.running(it.test(), { quantity: JOB_UNITS_MAX, lot: it.giveLot("Mia", 2_000) });
  const [unit, purchase] = [it.liveUnit(), it.plantPurchase({}, { quantity: JOB_UNITS_MAX })];
  recorder.watch(it.ledger);
  it.mustSend("Mia", {
    ...it.inspectOp(unit),
    values: characteristics.map(({ code }) => ({ code, value: 100 })),
  });
  it.mustSend("Mia", it.declareOp(purchase, JOB_UNITS_MAX));
  plantParts(it, it.produce(job, JOB_UNITS_MAX), MADE_CHILDREN_MAX);
  recorder.watch(it.ledger);
  it.mustSend("Mia", { kind: "job.abort", job });
}

function recordOrder(recorder: Recorder, end: "confirmation" | "agreement"): void {
  const it = new FabricationFixture();
  const [quantity, zero, digest] = [ORDER_UNITS_MAX, amount(0), digestOf("reasons")];
  const free = {
    inspector: undefined,
    inspectionFee: zero,
    requiresInspection: false,
    bond: zero,
    arbiterFee: zero,
  };
  const terms = {
    ...free,
    version: it.version,
    quantity,
    kit: undefined,
    activation: "buyer",
    unitPrice: amount(200),
  } as const;
  it.mustSend("Iss", {
    kind: "currency.mint",
    currency: "EUR",
    to: it.ledger.id("Cy"),
    amount: amount(60_000),
  });
  const order = idIn(it.mustSend("Cy", new OrderFixture().placeOp(terms)), "order.placed", "ordr", "order");
  it.mustSend("Mia", { kind: "order.accept", order });
  const job = it.running(
    { kind: "order", order },
    { quantity, lot: it.giveLot("Mia", 2_000), dueBy: it.after(DAY) },
  );
  const units = it.produce(job, quantity);
  it.mustSend("Mia", { kind: "job.close", job });
  recorder.watch(it.ledger);
  it.mustSend("Mia", { kind: "order.ship", order });
  for (const unit of units) it.mustSend("Cy", it.acceptOp(unit, { what: "custody" }));
  if (end === "confirmation") {
    it.mustSend("Cy", { kind: "order.confirm", order });
    return;
  }
  const ruling = { voidUnits: units, buyerBps: 0, feeOnBuyerBps: 0, bondBps: 0 };
  it.mustSend("Cy", { kind: "order.dispute", order, digest });
  it.mustSend("Arb", { kind: "order.rule", order, ruling, digest, ...seenUnits(it.order(order)) });
  const proposal = {
    kind: "settle",
    ruling: { ...ruling, buyerBps: 1 },
    handovers: it.order(order).handovers,
  };
  it.mustSend("Mia", { kind: "order.propose", order, proposal });
  it.mustSend("Cy", { kind: "order.approve", order, proposal });
}

function recordRecalls(recorder: Recorder): void {
  const it = new RecallFixture();
  const [ids, lot, part] = [it.made(RECALL_UNITS_MAX), it.giveLot("Mia", 1_000), it.liveUnit()];
  const assembly = it.liveUnit();
  it.flood("Sue", { kind: "lot", id: lot }, INHERITED_MARKS_MAX);
  it.flood("Mia", { kind: "units", ids: [part] }, INHERITED_MARKS_MAX);
  recorder.watch(it.ledger);
  it.fanOut("Mia", lot, PARTS_MAX);
  it.mustSend("Mia", it.installOp(part, assembly, INHERITED_MARKS_MAX));
  it.mustSend("Mia", { kind: "unit.remove", unit: part });
  it.mustSend("Mia", { kind: "recall.withdraw", recall: it.recall("Mia", { kind: "units", ids }) });
}

function recordLineage(recorder: Recorder): void {
  const it = new FabricationFixture();
  const record = must(it.view.get(designVersions, it.version), "the version");
  const levels = ANCESTORS_MAX / VERSION_PARENTS_MAX;
  let parents: Version["parents"] = [];
  for (let depth = 0; depth < levels; depth++) {
    const ids = Array.from({ length: VERSION_PARENTS_MAX }, (_, i) =>
      toId("vers", digestOf(`ancestor ${depth} ${i}`).slice(0, 20)),
    );
    for (const id of ids) it.ledger.plant(designVersions, id, { ...record, parents, depth });
    parents = ids.map((version) => ({ version, bps: 1_001, minIn: amount(0) }));
  }
  it.plantVersion({ parents, depth: levels });
  recorder.watch(it.ledger);
  it.mustSend("Ada", { kind: "design.reprice", version: it.version, price: amount(99_999) });
}

/** The operations whose largest input or work needs a state that no story has. */
export function largeSamples(): ReadonlyMap<string, Sample> {
  const recorder = new Recorder();
  recordJobs(recorder);
  recordOrder(recorder, "confirmation");
  recordOrder(recorder, "agreement");
  for (const { record } of COST_DOMAINS) record(recorder);
  recordLineage(recorder);
  recordRecalls(recorder);
  return recorder.samples;
}
