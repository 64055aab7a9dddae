/** The second part of the factory demo. An agent without material takes a shop order to a sealed product. */

import { getInbox, type InboxAction } from "@touchmark/api";
import { parseMaterial, parseProcessStep } from "@touchmark/client/files";
import { NodePassportSource, readPassport } from "@touchmark/client/light";
import { Amount, bytesToHex, equalBytes, type Id, idToText, must } from "@touchmark/core";
import { isEventName, orders, purchaseReferences } from "@touchmark/state";
import type { AgentEvent } from "@touchmark/tasks/agent";
import { readUnitProcess, TaskClient, unitProcessLines } from "@touchmark/tasks/internal";
import { buyPart, designGoods, Market } from "@touchmark/tasks/internal/shop";
import { inspectUnits } from "@touchmark/tasks/production";
import { confirmPurchase, despatchShipment } from "@touchmark/tasks/purchasing";
import { recordService } from "@touchmark/tasks/service";
import { receiveOrder } from "@touchmark/tasks/trade";
import { acceptUnit, attachSeals, createSeals, transferUnit } from "@touchmark/tasks/units";
import { watchBalances } from "../demos/balances.ts";
import { type Demo, expectEqual, formatCents, itemOf, mismatchError } from "../demos/demo.ts";
import { PRODUCT_MEASUREMENTS, publishProduct } from "../demos/products.ts";
import { CURRENCY } from "../devnet-home.ts";
import { addGauge, chipsNamed, setUpStandard } from "../equipment.ts";
import { publishRateCards } from "../rate-cards.ts";
import { appointAgent, offerMaterial, waitFor, withAgents } from "./agents.ts";

const CHOICE = { quantity: 1, material: "PETG", colour: "black" };
const ADDRESS = {
  name: "Cy Young",
  street: "Torstrasse 1",
  postcode: "10119",
  town: "Berlin",
  country: "DE",
};
const STEPS = ["print=machine:fdm", "anneal=service:oven", "inspect=inspection", "seal=seal"];
const PART = "PETG-BLACK";
const CENTS = { royalty: 150, material: 60, inspection: 100, perDay: 10_000 } as const;
const WAIT_MS_MAX = 300_000;

function policyText({ actors }: Demo, maker: string, version: Id<"vers">): string {
  const idOf = (name: string) => idToText("acct", actors.account(name));
  return `
currency: ${CURRENCY}
machines: [${maker}-printer]
simulate: true
lead-time: 12h
designs: [${idToText("vers", version)}]
pricing: { per-unit: 1.00, margin: 20%, materials: { PETG: 30.00/kg }, services: { oven: 0.30, seal: 0.50 } }
purchasing: { materials: { black PETG: ${idOf("sue")}/${PART} }, delivery: 1d }
inspection: { laboratory: ${idOf("ivo")}, fee: 1.00, lead-time: 12h }
limits: { per-order: 20.00, per-day: 100.00, open-orders: 3 }`;
}

async function cheapestMaker({ actors }: Demo, version: Id<"vers">) {
  const cy = await actors.as("cy");
  const [{ part }, market] = await Promise.all([designGoods(cy, version), Market.load(cy)]);
  for (const price of await market.quotes(part, {
    ...CHOICE,
    country: ADDRESS.country,
    currency: CURRENCY,
  })) {
    const maker = ["mia", "max"].find((it) => equalBytes(actors.account(it), price.card.maker));
    if (maker !== undefined) return { maker, price };
  }
  throw mismatchError("neither Mia nor Max has a rate card for black PETG");
}

/** The supplier, a worker, the laboratory and the customer each act only when their inbox asks them to. */
async function playPeople(
  { actors, out }: Demo,
  maker: string,
  order: Id<"ordr">,
  events: readonly AgentEvent[],
) {
  const worker = await actors.as(maker);
  const deadline = performance.now() + WAIT_MS_MAX;
  const event = (kind: AgentEvent["kind"]) =>
    waitFor(worker, { deadline, goal: `report "${kind}"` }, async () =>
      events.find((it) => it.kind === kind),
    );
  const whenAsked = async (name: string, action: InboxAction, record: string) => {
    const client = await actors.as(name);
    await waitFor(client, { deadline, goal: `give ${name} the inbox item ${action}` }, async () => {
      const { items } = await client.api.call(getInbox, { participant: actors.account(name) });
      return items.some((it) => it.action === action && it.record === record);
    });
    return client;
  };
  const reference = itemOf((await event("buy")).message.split(" as "), 1);
  const purchase = must(
    await worker.get(purchaseReferences, { buyer: actors.account(maker), reference }),
    "the purchase order",
  );
  const sue = await whenAsked("sue", "purchase.confirm", idToText("pord", purchase));
  await confirmPurchase(sue, { purchase });
  out.note("  sue   Confirms the purchase order, and despatches the material");
  await despatchShipment(sue, { reference: reference.replace("PO", "DN"), purchase });

  await event("finish");
  const unit = itemOf((await worker.require(orders, order)).units);
  await whenAsked(maker, "unit.performStep", idToText("unit", unit));
  out.note("        A worker sees the next step in the inbox, and anneals the bushing");
  await recordService(worker, { unit, work: "process", summary: "anneal" });

  const instrument = await addGauge(actors, "ivo", await setUpStandard(actors));
  const ivo = await whenAsked("ivo", "unit.accept", idToText("unit", unit));
  out.note("  ivo   Accepts the bushing, inspects it, and hands it back");
  await acceptUnit(ivo, { unit });
  await inspectUnits(ivo, { units: [unit], instrument, measurements: PRODUCT_MEASUREMENTS });
  await transferUnit(ivo, { unit, to: actors.account(maker), only: "custody" });
  await event("collect");

  const chips = await chipsNamed(actors, `factory-${bytesToHex(unit)}`, 1);
  await createSeals(await actors.as("sealer"), { chips });
  await whenAsked(maker, "order.attachSeals", idToText("ordr", order));
  out.note("        The worker fits a seal");
  await attachSeals(worker, { order, chips });

  const cy = await whenAsked("cy", "shop.receive", idToText("ordr", order));
  out.note("  cy    Scans the seal, and releases the payment");
  await receiveOrder(new TaskClient({ ...cy.options, chips: async () => chips }), { order });
  await event("paid");
  return unit;
}

/** A participant that has only the label reads the passport. */
async function checkPassport({ actors, out }: Demo, unit: Id<"unit">): Promise<void> {
  const reader = await actors.as("bob");
  const { authenticity, product } = await readPassport(new NodePassportSource(reader.api, reader.light), {
    unit,
  });
  expectEqual("the passport's result", authenticity.result, "genuine");
  expectEqual("the new product's services", product?.usage.services.length, 0);
  expectEqual(
    "a cancelled handover",
    product?.timeline.some((it) => isEventName(it.kind, "unit.rescinded")),
    false,
  );
  expectEqual(
    "the steps",
    (await readUnitProcess(reader, unit)).map((it) => it.status),
    STEPS.map(() => "done"),
  );
  const lines = await unitProcessLines(reader, unit);
  out.note(
    "",
    `The passport of ${idToText("unit", unit)} is genuine, and its seal is active:`,
    "",
    ...lines.map((it) => `  ${it}`),
  );
}

export async function runSealedOrder(demo: Demo): Promise<void> {
  const { actors, out } = demo;
  out.note(
    "",
    "Ada's licensed bushing must be printed, annealed, inspected and sealed. No maker has its PETG.",
    "",
  );
  const [{ version }] = await Promise.all([
    publishProduct(actors, {
      ...{ title: "Rover bushing", policy: "licensed", price: Amount.of(CENTS.royalty) },
      ...{ materials: [parseMaterial("PETG=20g")], steps: STEPS.map(parseProcessStep) },
    }),
    publishRateCards(actors),
  ]);
  const { maker, price } = await cheapestMaker(demo, version);
  const [{ client }] = await Promise.all([
    appointAgent(actors, maker, CENTS.perDay),
    offerMaterial(actors, maker, CHOICE.material, PART),
  ]);
  const balances = await watchBalances(actors, ["cy", maker, "sue", "ivo", "ada"]);
  const { order } = await buyPart(await actors.as("cy"), {
    version,
    card: price.cardId,
    ...CHOICE,
    ...ADDRESS,
  });
  out.note(
    `  cy    Orders one in black PETG in the shop, where ${maker} is cheapest at ${formatCents(price.total)}`,
  );
  const agent = { maker, client, policy: policyText(demo, maker, version) };
  await checkPassport(
    demo,
    await withAgents(demo, [agent], (events) => playPeople(demo, maker, order, events)),
  );
  const { making, shipping, tax } = price.lines;
  await balances.check(out, {
    cy: [-price.total, "the shop's price"],
    [maker]: [
      making + shipping + tax - CENTS.material - CENTS.inspection,
      "making, shipping and tax, less its purchases",
    ],
    sue: [CENTS.material, "20 g of PETG at 30.00 per kg"],
    ivo: [CENTS.inspection, "one inspection"],
    ada: [CENTS.royalty, "royalty"],
  });
}
