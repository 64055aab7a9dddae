/** N-1070: anyone can name a company in small orders. They must not hide the notice of an order that it has signed. */
import { DAY, HOUR, type Id, idToText, must, SECOND } from "@touchmark/core";
import type { Named } from "@touchmark/state";
import { expect, test } from "vitest";
import { inboxesOf } from "../../../packages/services/test/indexer/inboxes.ts";
import { idIn, plantRole } from "../../../packages/state/test/modules/certification/world.ts";
import { OrderFixture } from "../../../packages/state/test/modules/orders/order-fixture.ts";
import { amount } from "../../../packages/state/test/support/money.ts";
import { digestOf } from "../../../packages/state/test/support/parties.ts";

const HOSTILE_ORDERS = 1_050;
const ORDERS_PER_TRANSACTION = 50;
const CASH = 10_000_000;

function requestOp(it: OrderFixture, order: Id<"ordr">, price: number): Named {
  const terms = { amount: price, repayment: price, lateInterest: { bpsPerYear: 0, capBps: 0 } };
  return { kind: "advance.request", order, financier: it.ledger.id("Ben"), ...terms };
}

/** Mia orders from her friend Max and names Cy as inspector. Max asks Ben to finance each order. */
function flood(it: OrderFixture): void {
  const { ledger } = it;
  const parties = { maker: ledger.id("Max"), inspector: ledger.id("Cy") };

  for (let placed = 0; placed < HOSTILE_ORDERS; placed += ORDERS_PER_TRANSACTION) {
    const place = it.placeOp({ ...parties, quantity: 1, bond: amount(600), dueAt: it.after(9n * DAY) });
    const { events } = it.mustSend("Mia", ...new Array<Named>(ORDERS_PER_TRANSACTION).fill(place));
    const orders = events
      .filter(({ kind }) => kind === "order.placed")
      .map(({ order }) => order as Id<"ordr">);

    it.mustSend("Max", ...orders.map((order) => ({ kind: "order.accept", order, licence: undefined })));
    it.mustSend("Max", ...orders.map((order) => requestOp(it, order, 1)));
    ledger.wait(60n * SECOND);
  }
}

test("N-1070 a thousand orders that only name a buyer and a financier do not hide the notice of their real order", async () => {
  const it = new OrderFixture();
  const { ledger } = it;
  plantRole(ledger, "Ben", "financier");
  const reserves = { amount: 10 * CASH, until: it.after(30n * DAY), digest: digestOf("reserves") };
  it.mustSend("Att", { kind: "currency.attest", currency: "EUR", ...reserves });
  for (const name of ["Mia", "Max", "Ben"]) {
    it.mustSend("Iss", { kind: "currency.mint", currency: "EUR", to: ledger.id(name), amount: CASH });
  }

  const order = it.accepted();
  const advance = idIn(
    it.mustSend("Mia", requestOp(it, order, 5_000)),
    "advance.requested",
    "advn",
    "advance",
  );
  it.mustSend("Ben", { kind: "advance.fund", advance });

  flood(it);
  ledger.wait(must(it.order(order).until, "a deadline") + HOUR - ledger.now);
  // One block runs only a limited number of timers.
  while (it.order(order).status !== "OVERDUE") ledger.wait(SECOND);

  const people = new Map(["Cy", "Ben"].map((name) => [name, ledger.id(name)]));
  const inboxes = await inboxesOf(ledger, people, ledger.now);
  const notices = [...inboxes.values()].map(({ items }) => items.find(({ notice }) => notice)?.record);
  expect(notices).toEqual([idToText("ordr", order), idToText("ordr", order)]);
});
