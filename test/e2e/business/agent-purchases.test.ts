/** Mia's agent buys material and inspections with a limited key, on an in-process chain in members mode. */

import { Agent, type AgentEvent, readPolicy } from "@touchmark/agent";
import { getInbox } from "@touchmark/api";
import { Api } from "@touchmark/client";
import { bytesSource, parseMaterial, parseProcessStep } from "@touchmark/client/files";
import { parseMeasurement } from "@touchmark/client/text";
import { Amount, bytesToHex, DAY, Duration, type Id, idToText, must, utf8ToBytes } from "@touchmark/core";
import { appointAgent, offerMaterial, publishProduct, publishRateCards } from "@touchmark/devnet";
import { lots, type Op, orders, purchaseOrders, purchaseReferences, standardCodes } from "@touchmark/state";
import { memoryStore, TaskClient } from "@touchmark/tasks";
import { createCertificate } from "@touchmark/tasks/certification";
import { createDesign, grantLicence } from "@touchmark/tasks/designs";
import { inspectUnits } from "@touchmark/tasks/production";
import { confirmPurchase, despatchShipment, receiveShipment } from "@touchmark/tasks/purchasing";
import { createRecall } from "@touchmark/tasks/recalls";
import { buyPart } from "@touchmark/tasks/shop";
import { acceptOrder, createOrder, createRfq } from "@touchmark/tasks/trade";
import { acceptUnit, scrapUnit, transferUnit } from "@touchmark/tasks/units";
import { afterAll, expect, onTestFinished, test, vi } from "vitest";
import { inProcessDevnet } from "../../support/devnet.ts";
import { stl } from "../../support/guides/sample-files.ts";
import { provenBalance } from "./support/agent.ts";

const KEY_LIMIT_CENTS = 50_000;
const ADDRESS = { name: "Cy Young", street: "Torstrasse 1", town: "Berlin", country: "DE" };
const devnet = await inProcessDevnet();
afterAll(() => devnet.stop());
const { actors } = devnet;
const [ada, cy, ivo, mia, sue] = await Promise.all([
  actors.as("ada"),
  actors.as("cy"),
  actors.as("ivo"),
  actors.as("mia"),
  actors.as("sue"),
]);
const { client: limited } = await appointAgent(actors, "mia", KEY_LIMIT_CENTS);
const newBatch = (part = "BLACK") => offerMaterial(actors, "mia", "PETG", part);
const [black, white] = [await newBatch(), await newBatch("WHITE")];

const POLICY = {
  currency: "EUR",
  machines: "[mia-printer]",
  simulate: "true",
  "lead-time": "1h",
  standards: "[DEV-1]",
  pricing:
    "{ per-unit: 1.00, margin: 20%, materials: { PETG: 30.00/kg }, services: { seal: 0.50, oven: 0.30 } }",
  purchasing: "{ materials: { black PETG: sue/BLACK, white PETG: sue/WHITE }, delivery: 1d }",
  inspection: "{ laboratory: ivo, fee: 2.00, lead-time: 1d }",
  limits: "{ per-order: 50.00, per-day: 500.00, open-orders: 9 }",
};
const policyText = (keys: Readonly<Record<string, string>>) =>
  Object.entries({ ...POLICY, ...keys })
    .map((it) => it.join(": "))
    .join("\n");

/** Each `run` is a restart. With `crashes`, the agent also stops as soon as any transaction has executed. */
async function agentFor(
  designs: readonly Id<"vers">[],
  changes: Partial<typeof POLICY> = {},
  crashes = false,
) {
  const text = policyText({ ...changes, designs: `[${designs.map((it) => idToText("vers", it))}]` });
  const options = { policy: await readPolicy(limited, "p.yaml", text), store: memoryStore() };
  const [signed, executed] = [[] as Op[], new Set<string>()];
  /** Returns the log. It omits alerts, because each run repeats those of the earlier tests. */
  const run = async (): Promise<string> => {
    const [crash, events] = [new AbortController(), [] as AgentEvent[]];
    const agent = await Agent.open(
      {
        ...limited.options,
        signal: crash.signal,
        onSigned: (ops) => signed.push(...ops),
        onOutcome({ txid }) {
          if (!crashes || executed.has(bytesToHex(txid))) return Promise.resolve();
          executed.add(bytesToHex(txid));
          crash.abort();
          return Promise.reject(new Error("crashed"));
        },
      },
      { ...options, machineKeys: () => actors.signer("mia-printer"), onEvent: (it) => events.push(it) },
    );
    await agent.runUntilIdle().catch((error: unknown) => crash.signal.aborted || Promise.reject(error));
    const log = events
      .filter((it) => it.kind !== "alert" && !it.message.includes("not in the policy"))
      .map((it) => `${it.kind}: ${it.message}\n`);
    return log.join("") + (crash.signal.aborted ? await run() : "");
  };
  const purchases = () => signed.filter((it) => it.kind === "purchase.create");
  const lastPurchase = async () =>
    must(
      await mia.get(purchaseReferences, {
        buyer: actors.account("mia"),
        reference: must(purchases().at(-1), "a purchase").reference,
      }),
      "the purchase order",
    );
  return { run, purchases, lastPurchase, kinds: () => signed.map((it) => it.kind) };
}

async function design(
  title: string,
  steps: readonly string[] = [],
  more: Partial<Parameters<typeof publishProduct>[1]> = {},
) {
  const usual = { title, materials: [parseMaterial("PETG=20g")], steps: steps.map(parseProcessStep) };
  return (await publishProduct(actors, { ...usual, ...more })).version;
}

async function order(version: Id<"vers">, more: Partial<Parameters<typeof createOrder>[1]> = {}) {
  const deal = {
    version,
    maker: actors.account("mia"),
    quantity: 1,
    currency: "EUR",
    unitPrice: Amount.of(2_000),
  };
  return (await createOrder(cy, { ...deal, ...more })).order;
}

let deliveries = 0;
async function deliver(purchase: Id<"pord">, lot = black): Promise<void> {
  const { status, lines } = await sue.require(purchaseOrders, purchase);
  if (status === "PLACED") await confirmPurchase(sue, { purchase });
  const goods = { id: lot, amount: parseMeasurement(`${lines[0]?.quantity}mg`) };
  await despatchShipment(sue, { reference: `DN-${++deliveries}`, purchase, lots: [goods] });
}

const firstUnit = async (id: Id<"ordr">) => must((await mia.require(orders, id)).units[0], "a unit");
const inspect = (unit: Id<"unit">, mass: string) =>
  inspectUnits(ivo, { units: [unit], measurements: [{ name: "mass", measurement: parseMeasurement(mass) }] });
const money = async (name: string) =>
  Object.values(await provenBalance(actors, name)).reduce((a, b) => a + b);

function inboxAbout(name: string, record: string) {
  return expect.poll(async () => {
    const { items } = await (await actors.as(name)).api.call(getInbox, { participant: actors.account(name) });
    return items.filter((it) => it.record === record).map((it) => it.action);
  });
}

test("a policy that buys is refused with the company's own key, an unknown part or no appointment", async () => {
  await expect(readPolicy(mia, "p", policyText({}))).rejects.toThrow("needs a key with a spending limit");
  const purchasing = "{ materials: { PETG: sue/NONE }, delivery: 1d }";
  await expect(readPolicy(limited, "p", policyText({ purchasing }))).rejects.toThrow(
    "sue/NONE is not a supplier's part",
  );
  const inspection = "{ laboratory: max, fee: 1.00, lead-time: 1d }";
  await expect(readPolicy(limited, "p", policyText({ inspection }))).rejects.toThrow(
    "you have not appointed max",
  );
});

test("an agent that stops after each transaction completes a private, certified and sealed order, and buys nothing twice", async () => {
  const terms = { policy: "private", price: Amount.of(100), accessFee: Amount.of(300) } as const;
  const version = await design("Valve", ["print=machine:fdm", "check=inspection"], terms);
  const lotStandards = [must(await cy.get(standardCodes, "DEV-1"), "the standard")];
  const id = await order(version, { terms: { requiresSeal: true, activation: "maker", lotStandards } });
  const agent = await agentFor([version], {}, true);
  expect(await agent.run()).toContain("must first grant a licence");
  await grantLicence(ada, { version, grantee: actors.account("mia"), quota: 1 });
  const before = { sue: await money("sue"), ivo: await money("ivo") };
  expect(await agent.run()).toMatch(/wait: sue must deliver PO-\w+-1 certified to DEV-1/);
  await deliver(await agent.lastPurchase());
  expect(await agent.run()).toContain("sue must deliver");
  expect(await money("sue")).toBe(before.sue);
  const certified = await newBatch();
  await createCertificate(await actors.as("certifier"), { kind: "lot", subject: certified, verdict: "pass" });
  await deliver(await agent.lastPurchase(), certified);
  expect(await agent.run()).toContain("wait: ivo must inspect");
  const unit = await firstUnit(id);
  await inboxAbout("ivo", idToText("unit", unit)).toEqual(["unit.accept"]);
  await expect(inspect(unit, "20g")).rejects.toThrow("you have not accepted VALVE-1 yet");
  await acceptUnit(ivo, { unit });
  await inboxAbout("ivo", idToText("unit", unit)).toEqual(["unit.inspect"]);
  await inspect(unit, "20g");
  await inboxAbout("ivo", idToText("unit", unit)).toEqual(["unit.handBack"]);
  expect(await devnet.run("inbox --as ivo")).toContain("--only custody");
  expect(await agent.run()).toContain("the laboratory must hand back VALVE-1");
  await inboxAbout("mia", idToText("unit", unit)).toEqual(["unit.getBack"]);
  await transferUnit(ivo, { unit, to: actors.account("mia"), only: "custody" });
  expect(await agent.run()).toContain("wait: a person must attach the seals");
  await inboxAbout("mia", idToText("ordr", id)).toEqual(["order.attachSeals"]);
  await devnet.run(`unit seal attach --order ${idToText("ordr", id)} --as mia`);
  await agent.run();
  expect(agent.kinds()).toEqual([
    ...["order.accept", "file.request", "purchase.create", "shipment.receive", "shipment.receive"],
    ...["job.open", "job.start", "job.step", "job.produce", "job.close"],
    ...["unit.offer", "unit.accept", "pay.transfer", "order.ship"],
  ]);
  expect({ sue: await money("sue"), ivo: await money("ivo") }).toEqual({
    sue: before.sue + 60,
    ivo: before.ivo + 200,
  });
});

test("a bid includes the cost and the lead time of the material and the inspection", async () => {
  const version = await design("Nozzle", ["check=inspection", "seal=seal"]);
  const rfq = {
    version,
    quantity: 1,
    currency: "EUR",
    maxUnitPrice: Amount.of(900),
    closesIn: Duration.of(DAY),
  };
  for (const days of [3n, 9n]) await createRfq(cy, { ...rfq, dueIn: Duration.of(days * DAY) });
  const log = await (await agentFor([version])).run();
  // (1.00 + 0.60 + 2.00 + 0.50) × 1.2 ÷ 0.985 is 5.00.
  expect(log).toContain("Bid 5.00 EUR each");
  expect(log).toMatch(/due too soon for the lead time of (49h|2d ?1h)/);
});

test("a late supplier is replaced, and the last one's delay appears in the inbox", async () => {
  const version = await design("Flap");
  await order(version);
  const agent = await agentFor([version], {
    purchasing: "{ materials: { PETG: [sue/BLACK, sue/WHITE] }, delivery: 1ms }",
  });
  expect(await agent.run()).toMatch(/buy: .*\nwithdraw: .*it is late\nbuy: .*\nwait: sue is late/);
  await inboxAbout("mia", idToText("pord", await agent.lastPurchase())).toEqual(["purchase.overdue"]);
  await deliver(await agent.lastPurchase(), white);
  expect(await agent.run()).toContain("ship: ");
});

test("attack: neither a lost home nor a node that hides the stock makes the agent buy again", async () => {
  const version = await design("Cap");
  await order(version);
  const first = await agentFor([version]);
  await first.run();
  await deliver(await first.lastPurchase());
  const { list } = Api.prototype;
  const spy = vi.spyOn(Api.prototype, "list").mockImplementation(async function (this: Api, entity, query) {
    const page = await list.call(this, entity, query);
    return entity.number === lots.number ? { ...page, items: [] } : page;
  });
  onTestFinished(() => spy.mockRestore());
  const second = await agentFor([version]);
  expect(await second.run()).toContain("ship: ");
  expect(second.purchases()).toEqual([]);
});

test("recalled material is rejected in transit, replaced before its job starts, and never shipped in a product", async () => {
  const version = await design("Spout");
  const id = await order(version);
  const agent = await agentFor([version], { simulate: "false" });
  const recall = async (lot: Id<"lot">) => (await createRecall(sue, { lot, reason: "Contaminated" })).recall;
  const deliverNew = async () => {
    const lot = await newBatch();
    await deliver(await agent.lastPurchase(), lot);
    return lot;
  };
  await agent.run();
  const before = await money("sue");
  await recall(await deliverNew());
  expect(await agent.run()).toMatch(/reject: .*it has a warning/);
  expect(await money("sue")).toBe(before);
  const reserved = await deliverNew();
  expect(await agent.run()).toContain("book: ");
  await recall(reserved);
  expect(await agent.run()).toMatch(/withdraw: Cancelled job.*\nbuy: /);
  const consumed = await deliverNew();
  await agent.run();
  const job = idToText("job", must((await mia.require(orders, id)).jobs[0], "the job"));
  for (const verb of ["start", "finish"]) await devnet.run(`production job ${verb} ${job} --as mia`);
  await inboxAbout("mia", idToText("rcll", await recall(consumed))).toEqual(["recall.read"]);
  expect(await agent.run()).toContain("a person must decide about SPOUT-1, which has a warning");
  await inboxAbout("mia", idToText("ordr", id)).toEqual(["order.reviewWarning"]);
  expect(agent.kinds()).not.toContain("order.ship");
});

test("a failed inspection is paid and appears in the inbox, and a cancelled order ends its next purchase", async () => {
  const version = await design("Plug", ["check=inspection"]);
  const funds = await provenBalance(actors, "cy");
  const id = await order(version);
  const agent = await agentFor([version]);
  await agent.run();
  await deliver(await agent.lastPurchase());
  await agent.run();
  const unit = await firstUnit(id);
  await acceptUnit(ivo, { unit });
  await inspect(unit, "30g");
  await transferUnit(ivo, { unit, to: actors.account("mia"), only: "custody" });
  expect(await agent.run()).toMatch(
    /verdict FAIL, and paid 2.00 EUR\nwait: a person must scrap or rework PLUG-1/,
  );
  await inboxAbout("mia", idToText("unit", unit)).toEqual(["unit.replace"]);
  await scrapUnit(mia, { unit, how: "recycled" });
  expect(await agent.run()).toContain("buy: ");
  await devnet.run(`order propose ${idToText("ordr", id)} --cancel --as mia`);
  await devnet.run(`order approve ${idToText("ordr", id)} --as cy`);
  expect(await agent.run()).toMatch(/withdraw: .*no longer needs it\ncancelled: /);
  expect(await provenBalance(actors, "cy")).toEqual(funds);
});

test("a laboratory is asked once despite the maker's own pass or a refusal, and is paid after a cancellation", async () => {
  const version = await design("Disc", ["oven=service", "check=inspection"]);
  const id = idToText("ordr", await order(version, { quantity: 3 }));
  const agent = await agentFor([version]);
  await agent.run();
  await deliver(await agent.lastPurchase());
  await agent.run();
  for (const it of [1, 2, 3])
    await devnet.run(`service record DISC-${it} --work process --summary oven --as mia`);
  await devnet.run("production machine create SCALE --model S1 --type instrument --as mia");
  await devnet.run("production machine calibrate SCALE --as auditor");
  await devnet.run("unit inspect DISC-1 --measure mass=20g --instrument SCALE --as mia");
  expect(await agent.run()).toMatch(/^inspect: .* 3 units\nwait: ivo must inspect the units\n$/);
  await devnet.run("unit accept DISC-1 --as ivo");
  await devnet.run("unit reject DISC-2 --as ivo");
  expect(await devnet.run("inbox --as ivo")).toContain("Inspect a unit for its maker: DISC-1");
  expect(await agent.run()).toMatch(/^wait: a person must arrange the inspection/);
  await devnet.run(`order propose ${id} --cancel --as mia`);
  await devnet.run(`order approve ${id} --as cy`);
  expect(await agent.run()).toBe("collect: Got DISC-3 back from ivo with no verdict\n");
  await devnet.run("unit inspect DISC-1 --measure mass=20g --as ivo");
  await devnet.run("unit transfer DISC-1 --to mia --only custody --as ivo");
  expect(await agent.run()).toMatch(/paid 2.00 EUR\ncancelled: /);
});

test("attack: the agent risks no bond on stock that it has promised, or on a licence for another machine", async () => {
  const goods = [{ id: await offerMaterial(actors, "mia", "POM", "POM") }];
  const { id: shipment } = await despatchShipment(sue, {
    reference: "POM",
    to: actors.account("mia"),
    lots: goods,
  });
  await receiveShipment(mia, { shipment });
  const slab = await design("Slab", [], { materials: [parseMaterial("POM=400g")] });
  const bound = await design("Latch", [], { policy: "licensed" });
  await devnet.run("production machine create SPARE --model MK4 --as mia");
  await devnet.run("design licence grant Latch --to mia --quantity 1 --machine SPARE --as ada");
  for (const [at, it] of [slab, slab, slab, bound].entries())
    await order(it, { unitPrice: Amount.of(900 + at) });
  const pricing = "{ per-unit: 1.00, margin: 20%, materials: { PETG: 30.00/kg, POM: 1.00/kg } }";
  const log = await (await agentFor([slab, bound], { pricing })).run();
  expect(log.match(/^(accept|ship)/gm)).toEqual(["accept", "accept", "ship", "ship"]);
  expect(log).toContain("200g of POM is missing from stock");
  expect(log).toContain("your licence is for a machine that the agent cannot use");
});

test("shop orders get material in the colour that each customer chose, also for a design without a bill", async () => {
  await publishRateCards(actors);
  const version = await design("Ring", [], { materials: [] });
  const buy = async (colour: string) =>
    (await buyPart(cy, { version, maker: actors.account("mia"), material: "PETG", colour, ...ADDRESS }))
      .order;
  const { id: shipment } = await despatchShipment(sue, {
    reference: "STOCK",
    to: actors.account("mia"),
    lots: [{ id: await newBatch() }],
  });
  await receiveShipment(mia, { shipment });
  await Promise.all([buy("white"), buy("clear")]);
  const agent = await agentFor([version]);
  const log = await agent.run();
  expect(log).toContain("does not say which part is clear PETG");
  expect(log).toContain("of white PETG from sue");
  await deliver(await agent.lastPurchase(), white);
  expect(await agent.run()).toMatch(/book: .* in white PETG.*ship: /s);
});

test("a shop order whose file is larger than stated is refunded before anything is bought", async () => {
  await publishRateCards(actors);
  const model = (text: string) => ({ name: "shell.stl", source: bytesSource(utf8ToBytes(text)) });
  const liar = new TaskClient({ ...ada.options, readModel: () => ada.readModel(model(stl("shell"))) });
  const { version } = await createDesign(liar, {
    file: model(stl("shell").replaceAll("40", "90")),
    title: "Shell",
    policy: "open",
    currency: "EUR",
  });
  const funds = await provenBalance(actors, "cy");
  await buyPart(cy, { version, maker: actors.account("mia"), material: "PETG", colour: "white", ...ADDRESS });
  expect(await (await agentFor([version])).run()).toMatch(/^accept: .*\nwithdraw: .*\ncancelled: /);
  expect(await provenBalance(actors, "cy")).toEqual(funds);
});

test("attack: a design cannot make the agent spend beyond its policy, or beyond its key's limit", async () => {
  const unitPrice = Amount.of(100_000);
  const heavy = await design("Anvil", [], { materials: [parseMaterial("PETG=1g..20kg")] });
  const dear = await design("Key", [], { policy: "licensed", accessFee: Amount.of(6_000) });
  const exotic = await design("Coil", ["gild=service:gilding"]);
  const milled = await design("Block", ["mill=machine:cnc"]);
  const recalled = await design("Hook");
  const before = await money("mia");
  const id = await order(heavy, { unitPrice, terms: { bond: Amount.of(500) } });
  for (const it of [dear, exotic, milled, recalled]) await order(it, { unitPrice: Amount.of(9_000) });
  await createRecall(ada, { design: recalled, reason: "It breaks" });
  const agent = await agentFor([heavy, dear, exotic, milled, recalled]);
  const log = await agent.run();
  for (const it of [
    "of the key's limit is left",
    "limits.per-order",
    'no price for "gilding"',
    "no machine",
    "has a recall",
  ])
    expect(log).toContain(it);
  await acceptOrder(mia, { order: id });
  expect(await agent.run()).toMatch(/it can cost \d{3}.\d+ EUR, and limits.per-order/);
  expect(agent.kinds()).toEqual([]);
  const careless = await agentFor([heavy], {
    limits: "{ per-order: 9000.00, per-day: 9000.00, open-orders: 9 }",
  });
  expect(await careless.run()).toContain("exceeds the limit or the roles of the agent's key");
  await expect(careless.lastPurchase()).rejects.toThrow();
  expect(await money("mia")).toBe(before);
});
