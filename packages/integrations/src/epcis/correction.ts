/**
 * Turns a correction on the ledger into error declarations and corrective events. An event's id is the hash of its
 * content, and other systems use it to remove duplicates, so no event is ever rewritten.
 */
import type { FeedEvent } from "@touchmark/api";
import { equalBytes, type Id, must } from "@touchmark/core";
import {
  correctiveEvent,
  errorDeclaration,
  type JsonObject,
  RECEIPT_DIFFERENCES,
  receiptGoods,
  withLotQuantity,
} from "@touchmark/standards";
import { type EventOf, isEvent, type Named } from "@touchmark/state";
import { type Correctable, type CorrectableEvents, subjectOf } from "./correctable-events.ts";
import type { EventStore } from "./event-store.ts";
import type { StoredFacts } from "./ledger-facts.ts";

/** One returned lot can undo any number of consumptions or write-offs. Beyond these, its goods are an `ADD`. */
const DECLARATIONS_PER_LOT_MAX = 64;

export interface LedgerStores {
  readonly store: EventStore;
  readonly facts: StoredFacts;
  readonly correctable: CorrectableEvents;
}

export class Correction {
  private readonly stores: LedgerStores;
  private readonly entry: FeedEvent;
  private readonly chainId: string;

  constructor(stores: LedgerStores, entry: FeedEvent, chainId: string) {
    this.stores = stores;
    this.entry = entry;
    this.chainId = chainId;
  }

  /** Corrects the earlier events, if any. Returns the ledger events that describe the rest of the entry's effect. */
  apply(): readonly Named[] {
    const { event } = this.entry;
    const { correctable } = this.stores;
    if (isEvent(event, "batch.reversed")) return this.reverseBatch(event);
    if (isEvent(event, "lot.restored")) return this.restoreLot(event);
    if (isEvent(event, "job.amended")) correctable.startAmendment(event.job);
    if (isEvent(event, "shipment.adjusted") && event.purpose === "lower") this.lowerReceipt(event);
    if (isEvent(event, "shipment.adjusted") && event.purpose === "raise") this.raiseReceipt(event);
    if (isEvent(event, "shipment.takenBack") && event.reason !== undefined) {
      const despatch = correctable.find(subjectOf("despatched", event.shipment));
      if (despatch !== undefined) this.retract(despatch, []);
    }
    return [event];
  }

  private reverseBatch(event: EventOf<"batch.reversed">): readonly Named[] {
    const { lot, batch, quantity } = event;
    this.stores.correctable.startReversal(batch);
    const rest = this.reduce(subjectOf("made", batch), batch, quantity, []);
    this.reduce(subjectOf("purchased", batch), batch, quantity, []);
    // The declaration takes the goods from the batch's first lot, so they must move back there.
    return remainingEvents(event, rest, { lot, into: batch, quantity: quantity - rest });
  }

  private restoreLot(event: EventOf<"lot.restored">): readonly Named[] {
    const { lot, into, owner, quantity } = event;
    const { correctable } = this.stores;
    const job = event.job ?? correctable.correctedJob();
    let rest: number = quantity;
    if (event.wasLost) {
      rest = this.reduce(subjectOf("lost", owner, lot), lot, quantity, []);
    } else if (job !== undefined) {
      rest = this.reduce(subjectOf("consumed", job, lot), lot, quantity, correctable.addedInputs());
    }
    // The declarations put the goods back in their source, but CO-2 gives them a new lot.
    return remainingEvents(event, rest, { lot, into, quantity: quantity - rest });
  }

  /** Takes a quantity out of the subject's events. Returns the part that it could not take. */
  private reduce(subject: string, lot: Id<"lot">, quantity: number, related: readonly string[]): number {
    const { correctable, facts } = this.stores;
    let rest = quantity;
    for (let count = 0; count < DECLARATIONS_PER_LOT_MAX && rest > 0; count++) {
      const wrong = correctable.find(subject, rest);
      if (wrong === undefined) break;
      const stated = must(wrong.quantities[0], "the event's quantity");
      const left = Math.max(0, stated - rest);
      rest -= stated - left;
      this.restate(wrong, [left], related, (it) => withLotQuantity(it, left, facts.lotUnit(lot) ?? ""));
    }
    return rest;
  }

  private lowerReceipt({ shipment, received: quantities }: EventOf<"shipment.adjusted">): void {
    const { correctable, facts } = this.stores;
    const wrong = correctable.find(subjectOf("accepted", shipment));
    if (wrong === undefined) return;
    const record = must(facts.shipment(shipment), "the shipment");
    const goods = receiptGoods(facts, record, { outcome: "accepted", quantities });
    this.restate(wrong, quantities, [], (it) => ({ ...it, ...goods }));
  }

  /** RT-4: the goods are a further receipt, so the wrong events are those that reported them as a difference. */
  private raiseReceipt({ shipment, adjustment }: EventOf<"shipment.adjusted">): void {
    const { correctable, facts } = this.stores;
    const receipt = correctable.find(subjectOf("accepted", adjustment));
    if (receipt === undefined) return;
    const record = must(facts.shipment(shipment), "the shipment");
    const { items } = must(facts.shipment(adjustment)?.adjusts, "the adjustment");
    let raised = record.items.map((_, item) =>
      receipt.quantities.reduce((sum, quantity, at) => (items[at] === item ? sum + quantity : sum), 0),
    );
    for (const outcome of RECEIPT_DIFFERENCES) {
      const wrong = correctable.find(subjectOf(outcome, shipment));
      if (wrong === undefined) continue;
      const quantities = subtract(wrong.quantities, raised);
      if (quantities.every((it, item) => it === wrong.quantities[item])) continue;
      raised = subtract(raised, wrong.quantities);
      const goods = receiptGoods(facts, record, { outcome, quantities });
      this.restate(wrong, quantities, [receipt.id], (it) => ({ ...it, ...goods }));
    }
  }

  /** `related` has the ids of stored events that also replace the wrong one. */
  private restate(
    wrong: Correctable,
    quantities: readonly number[],
    related: readonly string[],
    edit: (event: JsonObject) => JsonObject,
  ): void {
    if (quantities.every((it) => it === 0)) {
      this.retract(wrong, related);
      return;
    }

    const { store, facts, correctable } = this.stores;
    const event = correctiveEvent(edit(store.ledgerEvent(wrong.id)), this.entry, this.chainId);
    const id = String(event["eventID"]);
    const terms = [
      ...new Map([...wrong.terms, ...facts.recordTerms(event)].map((it) => [it.join(), it])).values(),
    ];

    store.declareError(wrong.id, errorDeclaration(this.entry, [id, ...related]), wrong.terms);
    store.addLedgerEvent(event, terms);
    correctable.replace(wrong, { id, quantities, terms });
  }

  private retract(wrong: Correctable, related: readonly string[]): void {
    this.stores.store.declareError(wrong.id, errorDeclaration(this.entry, related), wrong.terms);
    this.stores.correctable.remove(wrong);
  }
}

/** Item by item, and not below zero. */
function subtract(from: readonly number[], taken: readonly number[]): number[] {
  return from.map((it, item) => Math.max(0, it - (taken[item] ?? 0)));
}

/** The move of the goods that declarations cover, and the original event for the `rest`. */
function remainingEvents(
  event: Named,
  rest: number,
  move: { readonly lot: Id<"lot">; readonly into: Id<"lot">; readonly quantity: number },
): readonly Named[] {
  const isMoved = move.quantity > 0 && !equalBytes(move.lot, move.into);
  return [
    ...(isMoved ? [{ kind: "lot.movedInto", ...move }] : []),
    ...(rest > 0 ? [{ ...event, quantity: rest }] : []),
  ];
}
