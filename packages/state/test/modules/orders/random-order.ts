import { DAY, Duration, equalBytes, HOUR, type Id, must, type Prng } from "@touchmark/core";
import type { Named } from "@touchmark/engine";
import { plantAccount } from "@touchmark/engine/testing";
import { seenUnits } from "../../../src/modules/trade/orders/outcome.ts";
import { type Order, orderProposals, type Ruling } from "../../../src/records/orders.ts";
import { units } from "../../../src/records/units.ts";
import type { Ledger } from "../../support/ledger.ts";
import { amount } from "../../support/money.ts";
import { digestOf } from "../../support/parties.ts";
import { plantRole } from "../certification/world.ts";
import { LARGE_BUDGETS } from "../recalls/recall-fixture.ts";
import { PurchaseFixture } from "../shop/purchase-fixture.ts";
import { type OrderCase, recordOf } from "./notices.ts";
import { OrderFixture } from "./order-fixture.ts";
import { LATE_INTEREST, NET_60 } from "./payment-terms.ts";

/** Buyer, maker, inspector, carrier, financier, both arbiters and a participant without any part in the order. */
export const READERS = ["Cy", "Mia", "Ivo", "Moe", "Max", "Arb", "Backup", "Sue"] as const;
const SIDES = ["Cy", "Mia"] as const;
const digest = digestOf("why");

type Move = () => unknown;

/** An order with random terms, whose parties act at random. The ledger may refuse any of their moves. */
export class RandomOrder implements OrderCase {
  readonly fixture: OrderFixture;
  readonly ledger: Ledger;
  readonly order: Id<"ordr">;
  readonly dismissed = new Set<string>();
  /** The units that the arbiter saw as received when it signed its ruling. */
  seenByArbiter: readonly Id<"unit">[] = [];
  /** The inspector's earnings when the pending proposal was made. */
  earnedAtProposal = 0;
  private readonly random: Prng;

  constructor(random: Prng) {
    this.random = random;
    const options = { ...LARGE_BUDGETS, buyerCash: 100_000, makerCash: 20_000 };
    const shop = random.below(5) === 0 ? new PurchaseFixture(options) : undefined;
    this.fixture = shop ?? new OrderFixture(options);
    this.ledger = this.fixture.ledger;
    plantRole(this.ledger, "Max", "financier");
    this.order = shop?.buy() ?? this.place();
  }

  get record(): Order {
    return recordOf(this);
  }

  nameOf(id: Id<"acct"> | undefined): string | undefined {
    return id && READERS.find((name) => equalBytes(this.ledger.id(name), id));
  }

  /** Makes a move that suits the order's status. */
  move(): void {
    this.random.pick(this.moves())();
  }

  private place(): Id<"ordr"> {
    const { random, ledger } = this;
    const arbiterFee = random.below(700);
    const isInspected = random.below(2) === 0;
    return this.fixture.place({
      quantity: random.between(1, 4),
      unitPrice: amount(random.between(1_200, 9_999)),
      inspector: isInspected ? ledger.id("Ivo") : undefined,
      inspectionFee: amount(isInspected ? random.below(900) : 0),
      requiresInspection: isInspected && random.below(3) === 0,
      activation: "maker",
      carrier: random.pick([undefined, ledger.id("Moe")]),
      paymentTerms: random.pick([undefined, undefined, NET_60]),
      window: Duration.of(random.pick([2n, 20n]) * DAY),
      lateBpsPerDay: random.pick([0, 100, 2_500]),
      lateCapBps: random.below(10_001),
      arbiterFee: amount(arbiterFee),
      bond: amount(arbiterFee + random.below(500)),
    });
  }

  private moves(): readonly Move[] {
    const send = (by: string, kind: string) => () => this.send(by, { kind });
    const often = (move: Move, times: number) => new Array<Move>(times).fill(move);
    const [wait, negotiate, borrow] = [() => this.wait(), () => this.negotiate(), () => this.borrow()];
    const [inspect, handOver] = [() => this.inspect(), () => this.handOver()];
    const dispute = () => this.send(this.random.pick([...SIDES, "Max"]), { kind: "order.dispute", digest });
    const disputeAndRule = () => {
      dispute();
      this.rule();
    };
    const deliver = send("Moe", "order.deliver");
    const transport = [...often(handOver, 6), deliver, wait, negotiate];
    const produce = often(() => this.produce(), 6);
    const canEarn = this.record.terms.inspectionFee > this.record.inspectionEarned;
    const races = often(() => this.raceApproval(), canEarn ? 5 : 0);
    switch (this.record.status) {
      case "PLACED":
        return [
          ...often(send("Mia", "order.accept"), 30),
          send("Mia", "order.decline"),
          send("Cy", "order.withdraw"),
        ];
      case "ACCEPTED":
      case "MAKING":
        return [...produce, inspect, borrow, borrow, wait, negotiate];
      case "READY":
        return [
          ...often(send("Mia", "order.ship"), 4),
          inspect,
          inspect,
          borrow,
          wait,
          wait,
          negotiate,
          ...races,
        ];
      case "SHIPPED":
        return [...transport, deliver, borrow, dispute, ...often(disputeAndRule, 2)];
      case "DISPUTED":
        return [...transport, ...often(() => this.rule(), 3), ...often(() => this.dismiss(), 2)];
      case "RULED":
        return transport;
      default:
        return [...transport, dispute, dispute, send("Cy", "order.confirm")];
    }
  }

  private send(by: string, op: Named): void {
    this.fixture.send(by, { order: this.order, ...op });
  }

  private someUnits(): readonly Id<"unit">[] {
    const { units: all } = this.record;
    return this.random.below(2) === 0 ? all : all.filter(() => this.random.below(2) === 0);
  }

  /** Lets time pass, but stays an hour before the deadline. */
  private wait(): void {
    const left = must(this.record.until, "a deadline") - this.ledger.now - HOUR;
    if (left > 0n) this.ledger.wait((left * BigInt(this.random.between(1, 100))) / 100n);
  }

  private produce(): void {
    const { terms, units: made, jobs } = this.record;
    const missing = terms.quantity - made.length;
    if (jobs.length > 0) this.send("Mia", { kind: "stub.end" });
    this.send("Mia", { kind: "stub.open", quantity: missing });
    this.send("Mia", { kind: "stub.make", count: this.random.pick([1, missing]) });
  }

  private inspect(): void {
    for (const unit of this.someUnits())
      this.send("Ivo", { kind: "stub.inspect", unit, verdict: this.random.below(8) === 0 ? "FAIL" : "PASS" });
  }

  private borrow(): void {
    const { advance } = this.record;
    const repayment = this.random.between(300, 4_000);
    const loan = { financier: this.ledger.id("Max"), amount: 300, repayment, lateInterest: LATE_INTEREST };
    if (advance === undefined) this.send("Mia", { kind: "advance.request", ...loan });
    const kind = this.random.pick(["advance.fund", "advance.fund", "advance.repay"]);
    const current = this.record.advance;
    if (current !== undefined) this.send(kind === "advance.fund" ? "Max" : "Mia", { kind, advance: current });
  }

  /** Each chosen unit is accepted, refused or offered on. The buyer offers units back to the maker. */
  private handOver(): void {
    const isRefusal = this.random.below(5) === 0;
    for (const unit of this.someUnits()) {
      const { offer, custodian } = must(this.ledger.view.get(units, unit), "a unit");
      const by = must(this.nameOf(offer?.to ?? custodian), "a party");
      const [to, until] = [this.ledger.id(by === "Cy" ? "Mia" : "Cy"), this.fixture.after(30n * DAY)];
      if (offer === undefined) this.send(by, { kind: "unit.offer", unit, what: "custody", to, until });
      else this.send(by, { kind: isRefusal ? "unit.rescind" : "unit.accept", unit, what: "custody" });
    }
  }

  private bps(): number {
    return this.random.pick([0, 0, 10_000, this.random.below(10_001)]);
  }

  private ruling(): Ruling {
    const voidUnits = this.random.pick([[], this.someUnits()]);
    const shares = { buyerBps: this.bps(), feeOnBuyerBps: this.bps(), bondBps: this.bps() };
    return { voidUnits, ...shares, waivedBps: this.bps() };
  }

  private negotiate(): void {
    const { random, ledger } = this;
    const { terms, status, advance, inspectionEarned, handovers } = this.record;
    const pending = ledger.view.get(orderProposals, this.order);
    if (pending !== undefined && random.below(2) === 0) {
      if (advance !== undefined) this.send("Max", { kind: "advance.consent", advance, proposal: pending });
      for (const by of SIDES) this.send(by, { kind: "order.approve", proposal: pending });
      return;
    }
    const amended = {
      ...terms,
      quantity: Math.min(terms.quantity, random.between(1, 4)),
      dueAt: this.fixture.after(5n * DAY),
    };
    const proposal = ["ACCEPTED", "MAKING"].includes(status)
      ? random.pick([
          { kind: "cancel", inspectionEarned, handovers },
          { kind: "amend", terms: amended },
        ])
      : { kind: "settle", ruling: this.ruling(), inspectionEarned, handovers };
    this.send(random.pick(SIDES), { kind: "order.propose", proposal });
    this.earnedAtProposal = inspectionEarned;
  }

  /** The inspector works before a proposal to cancel, or between it and its approval. */
  private raceApproval(): void {
    const isInspectedFirst = this.random.below(2) === 0;
    if (isInspectedFirst) this.inspect();

    const { inspectionEarned, handovers } = this.record;
    const proposal = { kind: "cancel", inspectionEarned, handovers };
    this.send("Cy", { kind: "order.propose", proposal });
    this.earnedAtProposal = inspectionEarned;

    if (!isInspectedFirst) this.inspect();
    this.send("Mia", { kind: "order.approve", proposal });
  }

  private rule(): void {
    if (this.record.status !== "DISPUTED") return;

    const ruling = { ...this.ruling(), inspectionBps: this.bps() };
    const seen = seenUnits(this.record);
    this.seenByArbiter = seen.received;

    // Units change hands before the signed ruling is executed.
    for (let moves = this.random.below(3); moves > 0; moves--) this.handOver();
    for (const by of ["Arb", "Backup"]) this.send(by, { kind: "order.rule", ruling, digest, ...seen });
  }

  private dismiss(): void {
    const name = this.random.pick(["Arb", "Backup"]);
    plantAccount(this.ledger, this.ledger.id(name), { roles: [] });
    this.dismissed.add(name);
  }
}
