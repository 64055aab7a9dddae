/** Real orders between two friends, which name other companies without their consent. */
import { DAY, HOUR, type Id, must, SECOND } from "@touchmark/core";
import type { Named } from "@touchmark/state";
import { inboxesOf } from "../../../packages/services/test/indexer/inboxes.ts";
import { OrderFixture } from "../../../packages/state/test/modules/orders/order-fixture.ts";
import { amount } from "../../../packages/state/test/support/money.ts";
import { digestOf } from "../../../packages/state/test/support/parties.ts";

const HOSTILE_ORDERS = 1_050;
const ORDERS_PER_TRANSACTION = 50;
const CASH = 10_000_000;

export function richFixture(): OrderFixture {
  const it = new OrderFixture();
  const reserves = { amount: 10 * CASH, until: it.after(30n * DAY), digest: digestOf("reserves") };
  it.mustSend("Att", { kind: "currency.attest", currency: "EUR", ...reserves });

  for (const name of ["Mia", "Max", "Ben"]) {
    it.mustSend("Iss", { kind: "currency.mint", currency: "EUR", to: it.ledger.id(name), amount: CASH });
  }
  return it;
}

/** Mia orders from her friend Max, and names Cy as inspector. Max accepts each order, and then sends `followUp`. */
export function flood(it: OrderFixture, followUp?: (order: Id<"ordr">) => Named): void {
  const { ledger } = it;
  const parties = { maker: ledger.id("Max"), inspector: ledger.id("Cy") };

  for (let placed = 0; placed < HOSTILE_ORDERS; placed += ORDERS_PER_TRANSACTION) {
    const place = it.placeOp({ ...parties, quantity: 1, bond: amount(600), dueAt: it.after(9n * DAY) });
    const { events } = it.mustSend("Mia", ...new Array<Named>(ORDERS_PER_TRANSACTION).fill(place));
    const orders = events
      .filter(({ kind }) => kind === "order.placed")
      .map(({ order }) => order as Id<"ordr">);

    it.mustSend("Max", ...orders.map((order) => ({ kind: "order.accept", order, licence: undefined })));
    if (followUp !== undefined) it.mustSend("Max", ...orders.map(followUp));
    ledger.wait(60n * SECOND);
  }
}

/** Waits until the order is overdue, and returns the orders whose notices are in the first response for `name`. */
export async function noticesOnceOverdue(it: OrderFixture, order: Id<"ordr">, name: string) {
  const { ledger } = it;
  ledger.wait(must(it.order(order).until, "a deadline") + HOUR - ledger.now);
  // One block runs only a limited number of timers.
  while (it.order(order).status !== "OVERDUE") ledger.wait(SECOND);

  const inboxes = await inboxesOf(ledger, new Map([[name, ledger.id(name)]]), ledger.now);
  const { items } = must(inboxes.get(name), "an inbox");
  return items.filter(({ notice }) => notice !== undefined).map(({ record }) => record);
}
