/** Anyone can put records into a company's inbox. They must not keep a real deadline from its webhook, email or agent. */
import { DAY, HOUR, idToText, MILLISECOND, must, SECOND } from "@touchmark/core";
import { catalog, type Named } from "@touchmark/state";
import { expect, test, vi } from "vitest";
import { startConsumers, type TestNode } from "../../packages/integrations/test/notices/consumers.ts";
import { FakeChainReader } from "../../packages/services/test/indexer/fake-chain-reader.ts";
import { idIn } from "../../packages/state/test/modules/certification/world.ts";
import { OrderFixture } from "../../packages/state/test/modules/orders/order-fixture.ts";
import { digestOf } from "../../packages/state/test/support/parties.ts";
import { sampleSize } from "../support/sample-size.ts";
import { caughtUp } from "./indexer/indexing-suite.ts";
import { newSqlite } from "./indexer/sqlite-database.ts";

/** The smaller number exceeds a page, the records that a page examines, and the pages of one poll. */
const HOSTILE_HOLDS = sampleSize({ quick: 2_500, full: 100_000 });
const HOLDS_PER_TRANSACTION = 50;
/** With these values of `openObjectsMax` and `dailyBudgetMiB`, one account does the work of many. */
const RAISED_LIMITS = [
  { number: 7, value: { kind: "number", value: 2 * HOSTILE_HOLDS } },
  { number: 18, value: { kind: "number", value: 100_000 } },
] as const;
const SUMMARY_INTERVAL_MS = 15 * 60_000;

/** Cy loses this money unless it collects it in time. */
function holdForCy(it: OrderFixture, amount: number, term: bigint): Named {
  const cy = it.ledger.id("Cy");
  return { kind: "pay.hold", currency: "EUR", amount, releaser: cy, payee: cy, until: it.after(term) };
}

/** Cy has an overdue order, and a real hold whose deadline follows those of all the hostile holds. */
function floodedBuyer() {
  const it = new OrderFixture({ genesis: { parameters: RAISED_LIMITS } });
  const { ledger } = it;
  it.mustSend("Cy", { kind: "notification.set", registrar: ledger.id("Reg") });

  const reserves = { amount: 1_000_000, until: it.after(30n * DAY), digest: digestOf("reserves") };
  it.mustSend("Att", { kind: "currency.attest", currency: "EUR", ...reserves });
  it.mustSend("Iss", { kind: "currency.mint", currency: "EUR", to: ledger.id("Max"), amount: HOSTILE_HOLDS });

  const order = it.accepted();
  ledger.wait(must(it.order(order).until, "a deadline") + HOUR - ledger.now);

  for (let held = 0; held < HOSTILE_HOLDS; held += HOLDS_PER_TRANSACTION) {
    // The deadlines differ, because a registrar cannot count equal items that two polls divide between them.
    const holds = Array.from({ length: HOLDS_PER_TRANSACTION }, (_, at) =>
      holdForCy(it, 1, DAY + BigInt(at)),
    );
    it.mustSend("Max", ...holds);
    ledger.wait(SECOND);
  }

  const receipt = it.mustSend("Mia", holdForCy(it, 500, DAY + HOUR));
  const hold = idIn(receipt, "pay.held", "hold", "hold");

  return { ledger, order: idToText("ordr", order), hold: idToText("hold", hold) };
}

test("a notice and the last item of a flooded inbox reach the webhook, the email and the agent in time", async () => {
  const { ledger, order, hold } = floodedBuyer();
  const snapshot = catalog.keyspaces.flatMap((it) => [...ledger.store.entries(it.number)]);
  const indexed = await caughtUp(new FakeChainReader(snapshot), await newSqlite());
  indexed.now = ledger.now;

  const node: TestNode = {
    state: ledger.view,
    get(path, query) {
      const reader = "registrar" in query ? "Reg" : "Cy";
      return indexed.get(path, { query, as: { kind: "member", participant: ledger.id(reader) } });
    },
  };
  const consumers = await startConsumers(node, ledger.id("Cy"), ledger.id("Reg"), ledger.now);
  const { webhook, email, agent, delivered, alerts } = consumers;

  // Cy has signed the order, so its notice does not wait for the hostile records.
  await webhook.poll();
  await email.poll();
  expect(delivered()[0]).toBe(order);
  expect(delivered()).not.toContain(hold);
  expect(email.messages[0]?.text).toContain("The buyer pays nothing");

  await consumers.readEveryPage();
  await agent.runUntilIdle();
  expect(BigInt(Date.now()) * MILLISECOND).toBeLessThan(ledger.now + DAY / 2n);

  for (const records of [delivered(), alerts()]) {
    expect(records).toContain(order);
    expect(records).toContain(hold);
    expect(records).toHaveLength(HOSTILE_HOLDS + 2);
  }

  vi.setSystemTime(Date.now() + SUMMARY_INTERVAL_MS);
  await email.poll();
  const counts = email.messages.flatMap(({ text }) => /Your money and goods: (\d+)/.exec(text)?.[1] ?? []);
  expect(counts.reduce((sum, it) => sum + Number(it), 0)).toBe(HOSTILE_HOLDS + 1);
  expect(email.messages.length).toBeLessThan(HOSTILE_HOLDS / 100);
});
