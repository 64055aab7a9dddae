import { Amount, idToText } from "@touchmark/core";
import { publishProduct } from "@touchmark/devnet";
import { rfqs } from "@touchmark/state";
import { cancelRfq, createOrder, receiveOrder } from "@touchmark/tasks/trade";
import { expect, onTestFinished, test } from "vitest";
import { inProcessDevnet } from "../../support/devnet.ts";
import { provenBalance, statusesSince, waitFor, waitForStatus } from "./support/agent.ts";
import { AgentProcess } from "./support/agent-process.ts";

const POLICY = `
currency: EUR
machines: [mia-printer]
simulate: true
lead-time: 1h
pricing: { per-unit: 1.00, margin: 20%, materials: { PLA: 25.00/kg } }
sourcing: { suppliers: [max], premium: 50%, bidding: 1h, delivery: 1d }
limits: { per-order: 50.00, per-day: 100.00, open-orders: 3 }`;

/** The agent accepts, asks for quotes, runs two jobs of three steps each, assembles and ships. */
const AGENT_TRANSACTIONS = 10;
/** The order, the cancellation of the RFQ and the two transactions of the receipt. */
const TEST_TRANSACTIONS = 4;

test("an agent that is killed after signing each transaction delivers an assembly, and repeats no step", async () => {
  const devnet = await inProcessDevnet();
  onTestFinished(() => devnet.stop());
  const { actors } = devnet;
  const [cy, mia] = [await actors.as("cy"), await actors.as("mia")];
  const part = await publishProduct(actors, { title: "Pin" });
  const { version } = await publishProduct(actors, {
    title: "Latch",
    parts: [{ version: part.version, quantity: 2 }],
  });
  const before = await provenBalance(actors, "mia");
  const { height } = (await cy.light.readHead()).header;
  const maker = actors.account("mia");
  const { order } = await createOrder(cy, {
    version,
    maker,
    quantity: 1,
    currency: "EUR",
    unitPrice: Amount.of(2_000),
  });

  const agent = new AgentProcess(devnet, "mia", POLICY);
  const killing = agent.runWithKills();
  const buy = async () => {
    // Without a supplier, the agent makes the part itself.
    const { id } = await waitFor(
      async () => (await mia.api.list(rfqs, { of: idToText("acct", maker) })).items[0],
    );
    await cancelRfq(mia, { rfq: id });
    await waitForStatus(cy, order, "SHIPPED");
    await receiveOrder(cy, { order });
    await agent.stop();
  };
  const [kills] = await Promise.all([killing, buy()]);

  expect(kills).toBeGreaterThan(0);
  expect(await statusesSince(cy, height)).toEqual(
    new Array(AGENT_TRANSACTIONS + TEST_TRANSACTIONS).fill("ok"),
  );
  // The community fund takes 1.5%.
  expect(await provenBalance(actors, "mia")).toEqual({ free: before.free + 1_970, held: 0 });
});
