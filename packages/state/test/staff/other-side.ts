/** What the other participants do after a staff action. Each of them is the clerk's accomplice. */
import { isDeepStrictEqual } from "node:util";
import { addNanos, DAY, equalBytes, type Id, MICROSECOND, must } from "@touchmark/core";
import { holds, type Named, participants } from "@touchmark/engine";
import {
  purchaseOrders,
  shipmentPrices,
  shipments,
  totalPrice,
} from "../../src/modules/purchasing/records.ts";
import { offers, orderProposals, orders } from "../../src/records/orders.ts";
import { remedyOffers } from "../../src/records/recalls.ts";
import { holdersOf, units } from "../../src/records/units.ts";
import type { Ledger } from "../support/ledger.ts";
import type { Answer, Changed } from "./domain.ts";
import { STAFF_DOMAINS } from "./domains.ts";
import type { Scene } from "./scenes.ts";

/** Longer than any chain of deadlines in a scene. */
const TIMERS_END = 1_000n * DAY;

function* answersAboutUnits(changed: Changed, { view }: Ledger): Iterable<Answer> {
  for (const [unit, { offer, partChanges }] of changed(units)) {
    if (offer === undefined) continue;
    yield { by: offer.to, op: { kind: "unit.accept", unit, partChanges, ...offer } };
  }

  for (const [key, { remedy, partChanges }] of changed(remedyOffers)) {
    const { owner } = holdersOf(view, must(view.get(units, key.unit), "the recalled unit"));
    yield { by: owner, op: { kind: "recall.acceptRemedy", ...key, remedy, partChanges } };
  }
}

function* answersAboutOrders(changed: Changed, ledger: Ledger, scene: Scene): Iterable<Answer> {
  const { view } = ledger;

  // An offer is open to everyone. Cy is the stories' buyer.
  for (const [offer, { status }] of changed(offers)) {
    if (status === "OPEN") yield { by: ledger.id("Cy"), op: { kind: "offer.take", offer, quantity: 1 } };
  }

  for (const [order, { status, terms }] of changed(orders)) {
    if (status === "PLACED") yield { by: terms.maker, op: { kind: "order.accept", order } };
  }

  // A financier's consent changes only the order's record of the proposal.
  for (const [order, { terms, proposal: pending }] of changed(orders)) {
    const proposal = view.get(orderProposals, order);
    const isNew = !isDeepStrictEqual(pending, scene.ledger.view.get(orders, order)?.proposal);
    if (proposal === undefined || !isNew) continue;

    for (const by of [terms.buyer, terms.maker]) yield { by, op: { kind: "order.approve", order, proposal } };
  }
}

function* answersAboutPurchases(changed: Changed, { view }: Ledger): Iterable<Answer> {
  for (const [purchase, { status, buyer, supplier, proposal, revision }] of changed(purchaseOrders)) {
    if (status === "PLACED") yield { by: supplier, op: { kind: "purchase.confirm", purchase } };
    if (proposal === undefined) continue;
    for (const by of [buyer, supplier]) yield { by, op: { kind: "purchase.agree", purchase, revision } };
  }

  for (const [shipment, { status, receiver, order }] of changed(shipments)) {
    if (status !== "IN_TRANSIT") continue;
    const asked = order === undefined ? view.get(shipmentPrices, shipment) : undefined;
    const price = asked && totalPrice(asked);
    yield { by: receiver, op: { kind: "shipment.receive", shipment, differences: [], price } };
  }
}

function sendAs(ledger: Ledger, by: Id<"acct">, op: Named): boolean {
  const { key } = must(ledger.view.get(participants, by), "the sender");
  const time = addNanos(ledger.now, MICROSECOND);
  return ledger.sendAny({ by: "", sender: key, ops: [op], time }).refusal === undefined;
}

/** Accepts everything that the staff action has offered. Returns the operations that succeeded. */
export function acceptOffers(ledger: Ledger, scene: Scene): readonly string[] {
  // A copy of a ledger shares the decoded records that nobody has written since.
  const changed: Changed = (space) =>
    ledger.store.all(space).filter(([key, record]) => record !== scene.ledger.store.find(space, key));

  const answers = [
    ...STAFF_DOMAINS.flatMap((it) => [...(it.answers?.(changed) ?? [])]),
    ...answersAboutUnits(changed, ledger),
    ...answersAboutOrders(changed, ledger, scene),
    ...answersAboutPurchases(changed, ledger),
  ];

  const accepted: string[] = [];
  for (const { by, op } of answers) {
    if (by === undefined || equalBytes(by, scene.company)) continue;
    if (sendAs(ledger, by, op)) accepted.push(op.kind);
  }
  return accepted;
}

/** Pays out the money that is set aside for a payee, and then lets every deadline pass. */
export function finish(ledger: Ledger): void {
  for (const [hold, { owner, left }] of ledger.store.all(holds)) {
    if (owner.kind === "parties") sendAs(ledger, owner.releaser, { kind: "pay.post", hold, amount: left });
  }

  // A block runs a limited number of timers.
  let applied = ledger.wait(TIMERS_END);
  while (applied.receipts.length > 0) applied = ledger.wait(DAY);
}
