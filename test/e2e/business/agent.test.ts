/** An agent's decisions, on a devnet in members mode. Mia's agent runs in this process, one idle period at a time. */

import { Agent, type AgentEvent, readPolicy } from "@touchmark/agent";
import { getBill, listAssemblies, listSubOrders } from "@touchmark/api";
import { Api, ApiError, op } from "@touchmark/client";
import { Amount, DAY, Duration, type Id, idToText, must, SECOND } from "@touchmark/core";
import { publishProduct } from "@touchmark/devnet";
import { installedLine, numberOfKey, orders, PAY_IN_FULL, rfqs } from "@touchmark/state";
import { memoryStore } from "@touchmark/tasks";
import { repriceDesign } from "@touchmark/tasks/designs";
import {
  acceptOrder,
  cancelRfq,
  createOrder,
  createRfq,
  readOrderParts,
  receiveOrder,
} from "@touchmark/tasks/internal/trade";
import { finishJob, startJob } from "@touchmark/tasks/production";
import { afterAll, expect, test, vi } from "vitest";
import { inProcessDevnet } from "../../support/devnet.ts";
import { provenBalance, waitFor } from "./support/agent.ts";

const LIMITS = "limits: { per-order: 50.00, per-day: 100.00, open-orders: 3 }";
/** Only the clock can close bidding that has a winner. An agent needs a small part of this time for its bid. */
const BIDDING_SECONDS = 8n;
const devnet = await inProcessDevnet();
const { actors } = devnet;

afterAll(() => devnet.stop());

function policyText(maker: string, designs: readonly Id<"vers">[], rest: string): string {
  return `currency: EUR
machines: [${maker}-printer]
lead-time: 1h
designs: [${designs.map((it) => idToText("vers", it))}]
pricing: { per-unit: 1.00, margin: 20%, materials: { PLA: 25.00/kg } }
${rest}`;
}

function sourcing(supplier: string, bidding: string, delivery = "1d"): string {
  return `simulate: true\n${LIMITS}\nsourcing: { suppliers: [${supplier}], premium: 50%, bidding: ${bidding}, delivery: ${delivery} }`;
}

/** Each `run` is a restart on the same store. */
async function agentOf(maker: string, designs: readonly Id<"vers">[], rest = `simulate: true\n${LIMITS}`) {
  const client = await actors.as(maker);
  const policy = await readPolicy(client, "p.yaml", policyText(maker, designs, rest));
  const events: AgentEvent[] = [];
  const options = { policy, store: memoryStore(), machineKeys: () => actors.signer(`${maker}-printer`) };
  const run = async () => {
    const agent = await Agent.open(client.options, { ...options, onEvent: (it) => events.push(it) });
    await agent.runUntilIdle();
  };
  const actions = () => events.map((it) => it.kind).filter((it) => !["skip", "wait", "alert"].includes(it));
  const runUntil = (kind: string) => waitFor(() => run().then(() => events.some((it) => it.kind === kind)));
  return { run, runUntil, actions, messages: () => events.map((it) => it.message) };
}

async function design(title: string, ...parts: readonly Id<"vers">[]): Promise<Id<"vers">> {
  return (await publishProduct(actors, { title, parts: parts.map((version) => ({ version, quantity: 2 })) }))
    .version;
}

async function order(
  version: Id<"vers">,
  cents: number,
  changes: Partial<Parameters<typeof createOrder>[1]> = {},
): Promise<Id<"ordr">> {
  const deal = {
    version,
    maker: actors.account("mia"),
    quantity: 1,
    currency: "EUR",
    unitPrice: Amount.of(cents),
  };
  return (await createOrder(await actors.as("cy"), { ...deal, ...changes })).order;
}

/** Ends Mia's open RFQ without a winner, so that the test need not wait for its deadline. */
async function cancelSourcing(): Promise<void> {
  const mia = await actors.as("mia");
  const { items } = await mia.api.list(rfqs, { of: idToText("acct", actors.account("mia")), status: "OPEN" });
  await cancelRfq(mia, { rfq: must(items[0], "an open RFQ").id });
}

test.each([
  ["limits: { per-day: 1.00, open-orders: 1 }", "p.yaml: limits.per-order is required"],
  ["limits: { per-day: 1.00, per-order: 2.00, open-orders: 1 }", "p.yaml:6: limits.per-order: 2.00 is above"],
  [`simulate: yes\n${LIMITS}`, 'p.yaml:6: simulate: invalid value "yes"'],
  [sourcing("nobody", "1h"), "p.yaml:8: sourcing.suppliers: no verified participant"],
  [sourcing("max", "2d"), "p.yaml:8: sourcing.delivery: 1d is not longer"],
])("a policy with %j is rejected", async (rest, message) => {
  const text = policyText("mia", [], rest).replace("designs: []", "");
  await expect(readPolicy(await actors.as("mia"), "p.yaml", text)).rejects.toThrow(message);
});

test("an agent skips orders that are too cheap, too urgent, too risky or need a person", async () => {
  const version = await design("Spacer");
  // (1.00 + 22 g at 25.00 per kg) × 1.2 ÷ 0.985 is 1.89.
  await order(version, 188);
  await order(version, 500, { dueIn: Duration.of(600n * SECOND) });
  await order(version, 501, { terms: { bond: Amount.of(5_001) } });
  await order(version, 502, { terms: { requiresSeal: true } });
  await order(version, 189);
  const agent = await agentOf("mia", [version]);
  await agent.run();
  expect(agent.actions()).toEqual(["accept", "book", "start", "finish", "ship"]);
  const reasons = ["and the price is 1.89 EUR", "due too soon", "limits.per-order", 'no price for "seal"'];
  expect(agent.messages()).toEqual(expect.arrayContaining(reasons.map((it) => expect.stringContaining(it))));
});

test("an agent reveals its sealed bid, waits for its machine's reports, and sees its payment", async () => {
  const [version, cy, mia] = [await design("Knob"), await actors.as("cy"), await actors.as("mia")];
  const agent = await agentOf("mia", [version], LIMITS);
  await createRfq(cy, {
    ...{ version, quantity: 1, currency: "EUR", maxUnitPrice: Amount.of(500), isSealed: true },
    ...{ dueIn: Duration.of(9n * DAY), closesIn: Duration.of(BIDDING_SECONDS * SECOND) },
  });
  await agent.runUntil("book");
  await agent.run();
  expect(agent.actions()).toEqual(["bid", "reveal", "won", "book"]);
  const { items } = await cy.api.list(orders, {
    of: idToText("acct", actors.account("cy")),
    status: "MAKING",
  });
  const { id, record } = must(items[0], "the order");
  const job = { job: must(record.jobs[0], "a job") };
  await startJob(mia, { target: job });
  await finishJob(mia, job);
  await agent.run();
  const ruling = { ...PAY_IN_FULL, buyerBps: 5_000 };
  await cy.submit("propose", [id], () => [
    op("order.propose", { order: id, proposal: { kind: "settle", ruling } }),
  ]);
  await agent.runUntil("alert");
  expect(agent.messages()).toContainEqual(expect.stringContaining("Consider a proposal"));
  await receiveOrder(cy, { order: id });
  await agent.run();
  await agent.run();
  expect(agent.actions().slice(4)).toEqual(["ship", "paid"]);
  expect(agent.messages()).toContain("Earned 1.86 EUR for 1 × Knob");
});

test("an agent makes a part itself if its RFQ ends without a bid, and a node that denies the RFQ cannot make it buy twice", async () => {
  const part = await design("Pin");
  const version = await design("Latch", part);
  const id = await order(version, 2_000);
  const agent = await agentOf("mia", [version], sourcing("max", "1h"));
  await agent.run();
  const { proof } = Api.prototype;
  const denial = new ApiError({ status: 403, code: "FORBIDDEN", title: "", detail: undefined });
  const spy = vi.spyOn(Api.prototype, "proof").mockImplementation(function (this: Api, key, options) {
    return numberOfKey(key) === rfqs.number ? Promise.reject(denial) : proof.call(this, key, options);
  });
  await agent.run();
  spy.mockRestore();
  expect(agent.actions(), agent.messages().join("\n")).toEqual(["accept", "source"]);
  expect(agent.messages()).toContain("the node does not show one of the sub-orders");
  await cancelSourcing();
  await agent.runUntil("ship");
  const job = ["book", "start", "finish"];
  expect(agent.actions()).toEqual(["accept", "source", ...job, ...job, "assemble", "ship"]);
  const cy = await actors.as("cy");
  expect(await readOrderParts(cy, { id, record: await cy.require(orders, id) })).toMatchObject([
    { title: "Pin", needed: 2, installed: 2, subOrders: [{ details: undefined }] },
  ]);
  expect(await cy.api.call(getBill, { id: version })).toEqual({
    items: expect.arrayContaining([installedLine({ version: part, quantity: 2 })]),
  });
  expect((await cy.api.call(listAssemblies, { id: part })).items).toEqual([{ version }]);
  expect((await cy.api.call(listSubOrders, { id })).items).toMatchObject([{ version: part }]);
  await expect((await actors.as("max")).api.call(listSubOrders, { id })).rejects.toMatchObject({
    status: 404,
  });
});

test("an agent replaces a supplier that defaults, and both companies' agents alert a person", async () => {
  const part = await design("Spring");
  const version = await design("Catch", part);
  const [mia, max, parent] = [await actors.as("mia"), await actors.as("max"), await order(version, 2_000)];
  await acceptOrder(mia, { order: parent });
  const subOrder = await createOrder(mia, {
    ...{
      parent,
      version: part,
      maker: actors.account("max"),
      quantity: 2,
      currency: "EUR",
      unitPrice: Amount.of(200),
    },
    ...{ dueIn: Duration.of(BIDDING_SECONDS * SECOND), terms: { lateMax: Duration.of(0n) } },
  });
  await acceptOrder(max, subOrder);
  const [buyer, supplier] = [await agentOf("mia", [version]), await agentOf("max", [version])];
  await buyer.runUntil("ship");
  await supplier.runUntil("alert");
  await buyer.runUntil("alert");
  for (const it of [buyer, supplier])
    expect(it.messages()).toContainEqual(
      expect.stringMatching(/must act by .* receives 0\.40 EUR of the maker's bond/),
    );
  expect((await mia.require(orders, subOrder.order)).status).toBe("OVERDUE");
});

test("a designer that raises a part's royalty cannot take more than the limit", async () => {
  const part = await design("Washer");
  const version = await design("Clamp", part);
  await order(version, 2_000);
  const agent = await agentOf("mia", [version], sourcing("max", "1h"));
  await agent.run();
  await repriceDesign(await actors.as("ada"), { version: part, price: Amount.of(100_000) });
  const before = await provenBalance(actors, "mia");
  await cancelSourcing();
  await waitFor(() => agent.run().then(() => agent.messages().some((it) => it.includes("limits.per-order"))));
  const after = await provenBalance(actors, "mia");
  expect(agent.actions()).toEqual(["accept", "source"]);
  expect(after.free + after.held).toBe(before.free + before.held);
});

test("an agent buys a subassembly from an agent that makes its parts", async () => {
  const tooth = await design("Tooth");
  const gear = await design("Gear", tooth);
  const version = await design("Gearbox", gear);
  await order(version, 4_000, { terms: { bond: Amount.of(500) } });
  const [mia, max] = [
    await agentOf("mia", [version], sourcing("max", `${BIDDING_SECONDS}s`)),
    await agentOf("max", [gear]),
  ];
  await Promise.all([mia.runUntil("ship"), max.runUntil("paid")]);
  const job = ["book", "start", "finish"];
  expect(max.actions()).toEqual(["bid", "won", ...job, ...job, "assemble", "ship", "paid"]);
  expect(mia.actions()).toEqual(["accept", "source", "receive", ...job, "assemble", "ship"]);
});
