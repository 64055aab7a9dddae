/** compares what `nextSteps` shows each party with what the ledger then does. */
import { equalBytes, must, Nanos, Prng, toId } from "@touchmark/core";
import { allows, holds, includesId, type Named } from "@touchmark/engine";
import { readAll } from "@touchmark/engine/testing";
import { expect, test } from "vitest";
import { sampleSize } from "../../../../../test/support/sample-size.ts";
import {
  canTakeStep,
  type NextSteps,
  nextSteps,
  type OrderAction,
  type Otherwise,
} from "../../../src/modules/trade/orders/next-steps.ts";
import { PAY_IN_FULL, type Settlement, seenUnits } from "../../../src/modules/trade/orders/outcome.ts";
import { advances, invoices } from "../../../src/records/finance.ts";
import { orderOutcomes } from "../../../src/records/orders.ts";
import { units } from "../../../src/records/units.ts";
import { disputeExtensions } from "../../../src/shared/arbitration/records.ts";
import { free } from "../../support/money.ts";
import { digestOf } from "../../support/parties.ts";
import { moneyOf, nextStepsFor, passDeadline, viewFor } from "./notices.ts";
import { RandomOrder, READERS } from "./random-order.ts";

const ORDERS = sampleSize({ quick: 100, full: 3_000 });
const MOVES_MAX = 24;
/** Enough for every period of an order, including all extensions of a dispute. */
const PERIODS_MAX = 20;
const PAYEES = [...READERS, "Ada", "Ben", "Otto", "Fund"];
const digest = digestOf("why");

/** The situations that the sample has reached. */
type Seen = Set<string>;

/** The operation of each action. Undefined if the order has nothing to which the action could apply. */
const OPERATIONS: Readonly<Record<OrderAction, (it: RandomOrder) => Named | undefined>> = {
  accept: () => ({ kind: "order.accept" }),
  decline: () => ({ kind: "order.decline" }),
  withdraw: () => ({ kind: "order.withdraw" }),
  make: () => ({ kind: "stub.open", quantity: 1 }),
  ship: () => ({ kind: "order.ship" }),
  rule: ({ record }) => ({ kind: "order.rule", ruling: PAY_IN_FULL, digest, ...seenUnits(record) }),
  approveRuling: ({ record: { ruling } }) =>
    ruling && { kind: "order.approve", proposal: { kind: "settle", ruling: ruling.ruling } },
  confirm: () => ({ kind: "order.confirm" }),
  deliver: () => ({ kind: "order.deliver" }),
  receive(it) {
    const found = unitsOf(it).find(({ offer }) => it.nameOf(offer?.to) === "Cy");
    return found && { kind: "unit.accept", unit: found.id, what: "custody" };
  },
  dispute: () => ({ kind: "order.dispute", digest }),
  giveEvidence: () => ({ kind: "order.note", digest }),
  amend: ({ record: { terms } }) => ({ kind: "order.propose", proposal: { kind: "amend", terms } }),
  cancel: ({ fixture, order }) => ({
    kind: "order.propose",
    proposal: fixture.withFacts(order, { kind: "cancel" }),
  }),
  settle: ({ fixture, order }) => ({
    kind: "order.propose",
    proposal: fixture.withFacts(order, { kind: "settle", ruling: PAY_IN_FULL }),
  }),
};
const ACTIONS = Object.keys(OPERATIONS) as readonly OrderAction[];
/** Notes and handovers are also possible when they do not move the order forward, and are then not listed. */
const GENERAL_ACTIONS: readonly OrderAction[] = ["giveEvidence", "receive"];
/** Always refused. It reverts the operation before it, so that a trial changes nothing. */
const REVERT = { kind: "order.dispute", order: toId("ordr", digest.slice(0, 20)), digest };

function unitsOf({ ledger, record }: RandomOrder) {
  return record.units.map((id) => ({ id, ...must(ledger.view.get(units, id), "a unit") }));
}

function carrierHasUnits(it: RandomOrder): boolean {
  const isReceived = (id: Uint8Array) => it.record.received.some((one) => equalBytes(one, id));
  return unitsOf(it).every(({ id, custodian }) => isReceived(id) || it.nameOf(custodian) === "Moe");
}

/** The participant tries every action. Exactly the steps that it was notified of must be open to it. */
function checkSteps(it: RandomOrder, by: string, seen: Seen): void {
  const { ledger, order, record } = it;
  const steps = nextStepsFor(it, by)?.steps ?? [];
  const trials = ACTIONS.flatMap((action, at) => {
    const time = Nanos.of(ledger.now + BigInt(at + 1));
    const [op, isListed] = [OPERATIONS[action](it), canTakeStep(steps, action, ledger.id(by))];
    // A carrier is asked to deliver while it still has to collect the units.
    const isPremature = isListed && action === "deliver" && !carrierHasUnits(it);
    if (op === undefined || isPremature || (!isListed && GENERAL_ACTIONS.includes(action))) return [];
    return [{ action, isListed, by, time, ops: [{ order, ...op }, REVERT] }];
  });
  const receipts = ledger.block(trials).receipts.filter(({ kind }) => kind === "transaction");
  const wrong = trials.flatMap(({ action, isListed }, at) => {
    const { code, opIndex } = must(receipts[at]?.refusal, "a refusal");
    if (opIndex === 1) seen.add(`can ${action}`);
    const isOpen = opIndex === 1 || (code !== "NOT_YOURS" && code !== "WRONG_STATUS");
    return isOpen === isListed ? [] : [`${by} ${action} in ${record.status}: ${opIndex === 1 ? "ok" : code}`];
  });
  expect(wrong).toEqual([]);
}

/** Expects that every party is shown the same as a node, except where it cannot read a record. */
function announcement(it: RandomOrder, seen: Seen): NextSteps {
  const { ledger, order, record } = it;
  const full = must(nextSteps(ledger.view, order, record, "full"), "the next steps");
  const backup = it.nameOf(record.dispute?.backup);
  for (const name of READERS) {
    const shown = nextStepsFor(it, name);
    if (shown === undefined) {
      expect(full.steps.map(({ by }) => by)).not.toContainEqual(ledger.id(name));
      continue;
    }
    expect(shown.until).toBe(full.until);
    if (shown.otherwise.kind === "unknown") {
      seen.add("unknown outcome");
      const member = { id: ledger.id(name), state: ledger.view, now: ledger.now };
      const entry = { key: order, value: ledger.view.get(disputeExtensions, order) };
      expect(allows(disputeExtensions.visibility, member, entry)).toBe(false);
      // That record matters only while the backup cannot rule.
      expect([record.status, it.dismissed.has(backup ?? "")]).toEqual(["DISPUTED", true]);
    } else expect(shown.otherwise).toEqual(full.otherwise);
    if (shown.steps.some(({ by }) => by === "unknown")) {
      seen.add("unknown financier");
      expect(viewFor(ledger, name).get(advances, must(record.advance, "an advance"))).toBeUndefined();
      const ofOthers = ({ steps }: NextSteps) => steps.filter(({ role }) => role !== "financier");
      expect(ofOthers(shown)).toEqual(ofOthers(full));
    } else expect(shown.steps).toEqual(full.steps);
  }
  return full;
}

function balances({ ledger }: RandomOrder): ReadonlyMap<string, number> {
  return new Map(PAYEES.map((name) => [name, moneyOf(ledger, name)]));
}

function invoiced(it: RandomOrder, debtor: string, creditor: string): number {
  return [...readAll(it.ledger.store, invoices)]
    .filter(([, one]) => it.nameOf(one.debtor) === debtor && it.nameOf(one.creditor) === creditor)
    .reduce((sum, [, one]) => sum + one.amount, 0);
}

/** Compares a settlement with the changes of all balances, the invoices and the units' owners. */
function checkSettlement(
  it: RandomOrder,
  { division, payable, inspection, total, forfeited, arbiterFee }: Settlement,
  gain: (name: string) => number,
  loan: number,
  seen: Seen,
): void {
  const { terms, ruling, units: made } = it.record;
  const { earned, charges, royalties, kitFee, fund, penalty } = division;
  const [deferred, shortfall] = [invoiced(it, "Cy", "Mia"), invoiced(it, "Mia", "Max")];
  const extras = charges === undefined ? 0 : charges.shipping + charges.tax;
  const feeOf = (name: string) => (it.nameOf(ruling?.by) === name ? arbiterFee.buyer + arbiterFee.maker : 0);
  expect({
    buyer: gain("Cy") - deferred,
    maker: gain("Mia") + deferred - shortfall,
    financier: gain("Max") + shortfall,
    deferred,
    others: [gain("Ada") + gain("Ben"), ...["Otto", "Fund", "Ivo", "Arb", "Backup", "Moe", "Sue"].map(gain)],
    owners: unitsOf(it).map(({ owner }) => it.nameOf(owner)),
  }).toEqual({
    buyer: forfeited - total - arbiterFee.buyer,
    maker: earned + extras - loan - forfeited - arbiterFee.maker,
    financier: loan,
    deferred: terms.paymentTerms === undefined ? 0 : earned,
    others: [royalties, kitFee, fund, inspection, feeOf("Arb"), feeOf("Backup"), 0, 0],
    owners: made.map((id) => (payable.some((one) => equalBytes(one, id)) ? "Cy" : "Mia")),
  });
  const amounts = { penalty, forfeited, inspection, deferred, shortfall, extras, repayment: gain("Max") };
  for (const [name, value] of Object.entries(amounts)) if (value > 0) seen.add(name);
  seen.add(
    payable.length === 0
      ? "no unit paid"
      : payable.length < terms.quantity
        ? "some units paid"
        : "all units paid",
  );
}

/** no handover after the arbiter's signature makes the buyer pay for the maker's unit, or destroys one. */
function checkRuledUnits(it: RandomOrder, seen: Seen): void {
  for (const { id, owner, custodian, status } of unitsOf(it)) {
    const holder = it.nameOf(custodian);
    if (includesId(it.seenByArbiter, id)) {
      if (holder !== "Mia") continue;
      expect([it.nameOf(owner), status]).toEqual(["Mia", "MADE"]);
      seen.add("returned after the arbiter signed");
    } else {
      expect(status).not.toBe("SCRAPPED");
      if (holder === "Cy" && status === "MADE") seen.add("accepted after the arbiter signed");
    }
  }
}

/** Lets the deadline pass. `earlier` is what was announced before the last deadline, if nobody has acted since. */
function checkTimer(it: RandomOrder, earlier: Otherwise | undefined, seen: Seen): Otherwise {
  const { ledger, record: before } = it;
  const { otherwise, until } = announcement(it, seen);
  const [money, freeBefore] = [balances(it), free(ledger, "Cy")];
  const advance = before.advance && ledger.view.get(advances, before.advance);
  // the deadline ends a proposal, and the money for the buyer's amendment then returns too.
  const proposed = before.proposal?.hold && ledger.view.get(holds, before.proposal.hold);
  ledger.block([], Nanos.of(until - 1n));
  expect(it.record).toEqual(before);
  passDeadline(it);
  const { record: after } = it;
  const gain = (name: string) => moneyOf(ledger, name) - must(money.get(name), name);
  if (otherwise.kind === "settle") {
    seen.add(`settle after ${otherwise.cause}`);
    const cause = after.ruling ? "ruling" : after.dispute ? "noRuling" : "notice";
    expect([after.status, cause]).toEqual(["SETTLED", otherwise.cause]);
    checkSettlement(
      it,
      otherwise.settlement,
      gain,
      advance?.status === "FUNDED" ? advance.repayment : 0,
      seen,
    );
    if (cause === "ruling") checkRuledUnits(it, seen);
    if (earlier?.kind === "overdue") expect(earlier.settlement).toEqual(otherwise.settlement);
    return otherwise;
  }
  seen.add(otherwise.kind);
  expect(balances(it)).toEqual(money);
  const status = {
    cancel: "CANCELLED",
    overdue: "OVERDUE",
    backup: "DISPUTED",
    extend: "DISPUTED",
    unknown: "",
  };
  expect(after.status).toBe(status[otherwise.kind]);
  if (otherwise.kind === "cancel") return otherwise;
  expect(after.until).toBeGreaterThan(until);
  const refund = otherwise.kind === "overdue" ? otherwise.refund : 0;
  expect(free(ledger, "Cy") - freeBefore).toBe(refund + (proposed?.left ?? 0));
  if (refund > 0) seen.add("early refund");
  const isDrawn = before.dispute?.backup === undefined && after.dispute?.backup !== undefined;
  expect(isDrawn).toBe(otherwise.kind === "backup");
  return otherwise;
}

/** an agreement before shipping pays the inspector only what it had earned when the proposal was made. */
function checkAgreedInspection(it: RandomOrder, statusBefore: string, seen: Seen): void {
  const { until, proposal, inspectionEarned } = it.record;
  if (proposal !== undefined && inspectionEarned > it.earnedAtProposal)
    seen.add("inspected after a proposal");
  if (until !== undefined || (statusBefore !== "MAKING" && statusBefore !== "READY")) return;

  expect(moneyOf(it.ledger, "Ivo")).toBe(it.earnedAtProposal);
  if (it.earnedAtProposal > 0) seen.add("agreed inspection");
}

function checkOrder(random: Prng, seen: Seen): void {
  const it = new RandomOrder(random);
  const moves = random.below(MOVES_MAX + 1);
  let earlier: Otherwise | undefined;
  let checked = "";
  for (let turn = 0; turn < moves + PERIODS_MAX && it.record.until !== undefined; turn++) {
    // Every party tries its actions in each new status. In between, one random party does.
    const { status } = it.record;
    for (const name of status === checked ? [random.pick(READERS)] : READERS) checkSteps(it, name, seen);
    checked = status;
    if (turn < moves && random.below(10) > 0) {
      it.move();
      checkAgreedInspection(it, status, seen);
      earlier = undefined;
    } else earlier = checkTimer(it, earlier, seen);
  }
  const outcome = must(it.ledger.view.get(orderOutcomes, it.order), "the outcome of an ended order");
  if (earlier === undefined) seen.add(`${outcome.kind} by a party`);
  expect([...readAll(it.ledger.store, holds)]).toEqual([]);
  it.fixture.expectInvariants();
}

const SITUATIONS = [
  ...["cancel", "overdue", "early refund", "backup", "extend", "unknown outcome", "unknown financier"],
  ...["settle after notice", "settle after ruling", "settle after noRuling"],
  ...["settled by a party", "cancelled by a party", "no unit paid", "some units paid", "all units paid"],
  ...["penalty", "forfeited", "inspection", "deferred", "shortfall", "extras", "repayment"],
  ...["inspected after a proposal", "agreed inspection"],
  ...["returned after the arbiter signed", "accepted after the arbiter signed"],
  ...ACTIONS.map((it) => `can ${it}`),
];

test("A-19 in random orders, each party is shown its real options and what the deadline really does", () => {
  const seen: Seen = new Set();
  for (let seed = 1; seed <= ORDERS; seed++) {
    try {
      checkOrder(new Prng(seed), seen);
    } catch (cause) {
      throw new Error(`The order with seed ${seed} failed`, { cause });
    }
  }
  expect([...seen].sort()).toEqual(SITUATIONS.toSorted());
});
