import { DAY, Duration, type Id, must, Nanos, toId } from "@touchmark/core";
import { currencies, type ParameterName, parameters } from "@touchmark/engine";
import { expect } from "vitest";
import type { Op } from "../../src/ledger/ledger.ts";
import { parameterOf } from "../../src/records/all.ts";
import type { Ruling } from "../../src/records/orders.ts";
import { OrderFixture } from "../modules/orders/order-fixture.ts";
import type { Ledger, LedgerOptions } from "../support/ledger.ts";
import { amount } from "../support/money.ts";
import { digestOf } from "../support/parties.ts";
import { type Case, casesOf, exhaustOpenObjects, unverify } from "./cases.ts";

type Proposal = Extract<Op, { kind: "order.propose" }>["proposal"];

const digest = digestOf("why");
const RULING: Ruling = { voidUnits: [], buyerBps: 0, feeOnBuyerBps: 0, bondBps: 0 };
const SETTLE: Proposal & { kind: "settle" } = {
  kind: "settle",
  ruling: RULING,
  inspectionEarned: amount(1_200),
};
const NO_ORDER = toId("ordr", new Uint8Array(20));
const NO_OFFER = toId("offr", new Uint8Array(20));
const NO_UNIT = toId("unit", new Uint8Array(20));

function place(it: OrderFixture, change: Parameters<OrderFixture["placeOp"]>[0] = {}, by = "Cy") {
  return it.code(by, it.placeOp(change));
}

function accept(order: Id<"ordr">, licence?: Id<"licn">) {
  return { kind: "order.accept", order, licence } as const;
}

function useLicence(order: Id<"ordr">, licence: Id<"licn">) {
  return { kind: "order.useLicence", order, licence } as const;
}

function take(offer: Id<"offr">, quantity = 1) {
  return { kind: "offer.take", offer, quantity, configDigest: undefined } as const;
}

function rule(order: Id<"ordr">, ruling = RULING) {
  return { kind: "order.rule", order, ruling, digest, received: [], tendered: [] } as const;
}

function dispute(order: Id<"ordr">) {
  return { kind: "order.dispute", order, digest } as const;
}

/** Builds an operation whose only field is the order. */
function onOrder(
  kind: "order.decline" | "order.withdraw" | "order.ship" | "order.deliver" | "order.confirm",
) {
  return (order: Id<"ordr">) => ({ kind, order }) as const;
}

export function freeze({ ledger }: { readonly ledger: Ledger }, name: string) {
  const op = { kind: "pay.freeze", currency: "EUR", account: ledger.id(name), order: digest } as const;
  expect(ledger.send("Iss", op).refusal).toBeUndefined();
}

export function pause({ ledger }: { readonly ledger: Ledger }) {
  ledger.plant(currencies, "EUR", { ...must(ledger.view.get(currencies, "EUR"), "EUR"), paused: true });
}

export function setParameter(it: { readonly ledger: Ledger }, name: ParameterName, value: number) {
  it.ledger.plant(parameters, parameterOf(name).number, { kind: "number", value });
}

/** Sends the operation one nanosecond after the order's deadline. The fixture must not run timers. */
function afterDeadline(it: OrderFixture, order: Id<"ordr">, by: string, op: Op) {
  it.codeAt(must(it.order(order).until, "a deadline") + 1n, by, op);
}

const setUp = (options: LedgerOptions) => new OrderFixture(options);
const setUpWithoutTimers = (options: LedgerOptions) => new OrderFixture({ ...options, blockTimersMax: 0 });

const OFFERS = casesOf(setUp, {
  "offer.publish": {
    ok: (it) => it.code("Mia", it.offerOp()),
    INSUFFICIENT_FUNDS: (it) => it.code("Mia", it.offerOp({ maxOrders: undefined })),
    FROZEN: (it) => [freeze(it, "Mia"), it.code("Mia", it.offerOp())],
    CURRENCY_PAUSED: (it) => [pause(it), it.code("Mia", it.offerOp())],
    LICENCE_EXHAUSTED: (it) => it.code("Mia", it.offerOp({ licence: it.plantLicence(4) })),
    LICENCE_MISMATCH: (it) =>
      it.code("Mia", it.offerOp({ licence: it.plantLicence(5, { order: NO_ORDER }) })),
    TERMS_CHANGED: (it) => it.code("Mia", it.offerOp({ maxDuesPerUnit: amount(0) })),
    ROLE_MISSING: (it) => it.code("Sue", it.offerOp()),
    NOT_VERIFIED: (it) => [unverify(it.ledger, "Mia"), it.code("Mia", it.offerOp())],
    WRONG_STATUS: (it) => [it.plantKit({ status: "RETIRED" }), it.code("Mia", it.offerOp())],
    PRICE_TOO_LOW: (it) => it.code("Mia", it.offerOp({ unitPrice: amount(435) })),
    ARBITER_FEE_TOO_LOW: (it) => [setParameter(it, "arbiterFeeMin", 601), it.code("Mia", it.offerOp())],
    BOND_TOO_LOW: (it) => it.code("Mia", it.offerOp({ agreement: { ...it.agreement(), bond: amount(599) } })),
    PENALTY_TOO_HIGH: (it) => [setParameter(it, "lateBpsMax", 999), it.code("Mia", it.offerOp())],
    TERMS_INCOMPLETE: (it) =>
      it.code("Mia", it.offerOp({ agreement: { ...it.agreement(), inspector: undefined } })),
    CURRENCY_MISMATCH: (it) => [it.plantKit({ currency: "USD" }), it.code("Mia", it.offerOp())],
    KIT_MISMATCH: (it) => [it.plantKit({ version: toId("vers", NO_UNIT) }), it.code("Mia", it.offerOp())],
    DEADLINE_PASSED: (it) => it.code("Mia", it.offerOp({ until: it.ledger.now })),
    DEADLINE_OUT_OF_BOUNDS: (it) => it.code("Mia", it.offerOp({ until: it.after(731n * DAY) })),
    TOO_MANY_OPEN: (it) => [exhaustOpenObjects(it.ledger, "Mia"), it.code("Mia", it.offerOp())],
  },
  "offer.withdraw": {
    ok: (it) => it.code("Mia", { kind: "offer.withdraw", offer: it.offer() }),
    NOT_FOUND: (it) => it.code("Mia", { kind: "offer.withdraw", offer: NO_OFFER }),
    NOT_YOURS: (it) => it.code("Max", { kind: "offer.withdraw", offer: it.offer() }),
    WRONG_STATUS: (it) => {
      const offer = it.offer();
      it.ledger.wait(21n * DAY);
      it.code("Mia", { kind: "offer.withdraw", offer });
    },
  },
  "offer.take": {
    ok: (it) => it.code("Cy", take(it.offer())),
    NOT_FOUND: (it) => it.code("Cy", take(NO_OFFER)),
    QUANTITY_EXCEEDED: (it) => it.code("Cy", take(it.offer(), 6)),
    NOT_INDEPENDENT: (it) => it.code("Mia", take(it.offer())),
    TERMS_CHANGED: (it) => {
      const offer = it.offer();
      it.plantKit({ feeSeq: 2 });
      it.code("Cy", take(offer));
    },
    CURRENCY_MISMATCH: (it) => {
      const offer = it.offer();
      it.plantKit({ currency: "USD" });
      it.code("Cy", take(offer));
    },
    PRICE_TOO_LOW: (it) => {
      const offer = it.offer({ unitPrice: amount(436) });
      setParameter(it, "fundBps", 2_000);
      it.code("Cy", take(offer));
    },
    PENALTY_TOO_HIGH: (it) => {
      const offer = it.offer();
      setParameter(it, "lateBpsMax", 999);
      it.code("Cy", take(offer));
    },
    ARBITER_FEE_TOO_LOW: (it) => {
      const offer = it.offer();
      setParameter(it, "arbiterFeeMin", 601);
      it.code("Cy", take(offer));
    },
    INSUFFICIENT_FUNDS: (it) => it.code("Cy", take(it.offer({ unitPrice: amount(40_000) }))),
    FROZEN: (it) => {
      const offer = it.offer();
      freeze(it, "Cy");
      it.code("Cy", take(offer));
    },
    CURRENCY_PAUSED: (it) => {
      const offer = it.offer();
      pause(it);
      it.code("Cy", take(offer));
    },
  },
  "offer.ends": { ok: (it) => [it.offer(), it.ledger.wait(21n * DAY)] },
});

const PLACEMENT = casesOf(setUp, {
  "order.place": {
    ok: (it) => place(it),
    TERMS_CHANGED: (it) => it.code("Cy", { ...it.placeOp(), maxDuesPerUnit: amount(0) }),
    PRICE_TOO_LOW: (it) => place(it, { unitPrice: amount(435) }),
    ARBITER_FEE_TOO_LOW: (it) => [setParameter(it, "arbiterFeeMin", 601), place(it)],
    BOND_TOO_LOW: (it) => place(it, { bond: amount(599) }),
    PENALTY_TOO_HIGH: (it) => [setParameter(it, "lateBpsMax", 999), place(it)],
    TERMS_INCOMPLETE: (it) => place(it, { inspector: undefined }),
    CURRENCY_MISMATCH: (it) => [it.plantKit({ currency: "USD" }), place(it)],
    KIT_MISMATCH: (it) => [it.plantKit({ version: toId("vers", NO_UNIT) }), place(it)],
    WRONG_STATUS: (it) => [it.plantKit({ status: "RETIRED" }), place(it)],
    NOT_FOUND: (it) => place(it, { kit: toId("kit", NO_UNIT) }),
    NOT_VERIFIED: (it) => [unverify(it.ledger, "Cy"), place(it)],
    ROLE_MISSING: (it) => place(it, { maker: it.ledger.id("Sue") }),
    NOT_INDEPENDENT: (it) => place(it, {}, "Mia"),
    DEADLINE_PASSED: (it) => place(it, { acceptBy: it.ledger.now }),
    DEADLINE_OUT_OF_BOUNDS: (it) => place(it, { window: Duration.of(DAY) }),
    OVERFLOW: (it) => place(it, { unitPrice: amount(Number.MAX_SAFE_INTEGER) }),
    TOO_MANY_OPEN: (it) => [exhaustOpenObjects(it.ledger, "Cy"), place(it)],
    INSUFFICIENT_FUNDS: (it) => place(it, { unitPrice: amount(10_000) }),
    FROZEN: (it) => [freeze(it, "Cy"), place(it)],
    CURRENCY_PAUSED: (it) => [pause(it), place(it)],
  },
  "order.accept": {
    ok: (it) => it.code("Mia", accept(it.place(), it.plantLicence(3))),
    NOT_FOUND: (it) => it.code("Mia", accept(NO_ORDER)),
    NOT_YOURS: (it) => it.code("Max", accept(it.place())),
    WRONG_STATUS: (it) => it.code("Mia", accept(it.accepted())),
    NOT_VERIFIED: (it) => {
      const order = it.place();
      unverify(it.ledger, "Mia");
      it.code("Mia", accept(order));
    },
    INSUFFICIENT_FUNDS: (it) => it.code("Mia", accept(it.place({ bond: amount(2_001) }))),
    FROZEN: (it) => {
      const order = it.place();
      freeze(it, "Mia");
      it.code("Mia", accept(order));
    },
    CURRENCY_PAUSED: (it) => {
      const order = it.place();
      pause(it);
      it.code("Mia", accept(order));
    },
    LICENCE_EXHAUSTED: (it) => it.code("Mia", accept(it.place(), it.plantLicence(2))),
    LICENCE_MISMATCH: (it) => it.code("Mia", accept(it.place(), it.plantLicence(3, { order: NO_ORDER }))),
  },
  "order.useLicence": {
    ok: (it) => it.code("Mia", useLicence(it.accepted(), it.plantLicence(3))),
    NOT_FOUND: (it) => it.code("Mia", useLicence(NO_ORDER, it.plantLicence(3))),
    NOT_YOURS: (it) => it.code("Max", useLicence(it.accepted(), it.plantLicence(3))),
    WRONG_STATUS: (it) => it.code("Mia", useLicence(it.place(), it.plantLicence(3))),
    LICENCE_EXHAUSTED: (it) => it.code("Mia", useLicence(it.accepted(), it.plantLicence(2))),
    LICENCE_MISMATCH: (it) =>
      it.code("Mia", useLicence(it.accepted(), it.plantLicence(3, { order: NO_ORDER }))),
  },
  "order.decline": {
    ok: (it) => it.code("Mia", onOrder("order.decline")(it.place())),
    NOT_FOUND: (it) => it.code("Mia", onOrder("order.decline")(NO_ORDER)),
    NOT_YOURS: (it) => it.code("Cy", onOrder("order.decline")(it.place())),
    WRONG_STATUS: (it) => it.code("Mia", onOrder("order.decline")(it.accepted())),
  },
  "order.withdraw": {
    ok: (it) => it.code("Cy", onOrder("order.withdraw")(it.place())),
    NOT_FOUND: (it) => it.code("Cy", onOrder("order.withdraw")(NO_ORDER)),
    NOT_YOURS: (it) => it.code("Mia", onOrder("order.withdraw")(it.place())),
    WRONG_STATUS: (it) => it.code("Cy", onOrder("order.withdraw")(it.accepted())),
  },
  "order.acceptanceEnds": { ok: (it) => [it.place(), it.ledger.wait(2n * DAY)] },
});

const FULFILMENT = casesOf(setUp, {
  "order.periodEnds": { ok: (it) => [it.accepted(), it.ledger.wait(21n * DAY)] },
  "order.ship": {
    ok: (it) => it.code("Mia", onOrder("order.ship")(it.ready())),
    NOT_FOUND: (it) => it.code("Mia", onOrder("order.ship")(NO_ORDER)),
    NOT_YOURS: (it) => it.code("Cy", onOrder("order.ship")(it.ready())),
    WRONG_STATUS: (it) => it.code("Mia", onOrder("order.ship")(it.accepted())),
    NOT_READY_TO_SHIP: (it) => it.code("Mia", onOrder("order.ship")(it.ready({}, ["FAIL"]))),
  },
  "order.deliver": {
    ok: (it) => it.delivered(),
    NOT_FOUND: (it) => it.code("Moe", onOrder("order.deliver")(NO_ORDER)),
    NOT_YOURS: (it) => it.code("Mia", onOrder("order.deliver")(it.shipped())),
    WRONG_STATUS: (it) => it.code("Moe", onOrder("order.deliver")(it.delivered())),
  },
  "order.confirm": {
    ok: (it) => it.code("Cy", onOrder("order.confirm")(it.delivered())),
    NOT_FOUND: (it) => it.code("Cy", onOrder("order.confirm")(NO_ORDER)),
    NOT_YOURS: (it) => it.code("Mia", onOrder("order.confirm")(it.delivered())),
    WRONG_STATUS: (it) => it.code("Cy", onOrder("order.confirm")(it.shipped())),
    WARNING_UNACKNOWLEDGED: (it) => {
      const order = it.ready({ requiresInspection: false }, ["FAIL"]);
      it.mustSend("Mia", onOrder("order.ship")(order));
      it.take(order, 3);
      it.code("Cy", onOrder("order.confirm")(order));
    },
  },
  "order.dispute": {
    ok: (it) => it.code("Cy", dispute(it.delivered())),
    NOT_FOUND: (it) => it.code("Cy", dispute(NO_ORDER)),
    NOT_YOURS: (it) => it.code("Moe", dispute(it.delivered())),
    WRONG_STATUS: (it) => it.code("Cy", dispute(it.ready())),
  },
  "order.rule": {
    ok: (it) => it.code("Arb", rule(it.disputed())),
    NOT_FOUND: (it) => it.code("Arb", rule(NO_ORDER)),
    NOT_YOURS: (it) => it.code("Backup", rule(it.disputed())),
    WRONG_STATUS: (it) => it.code("Arb", rule(it.delivered())),
    INVALID_VOID_UNITS: (it) => it.code("Arb", rule(it.disputed(), { ...RULING, voidUnits: [NO_UNIT] })),
    TERMS_INCOMPLETE: (it) => it.code("Arb", { ...rule(it.disputed()), received: undefined }),
  },
  "order.note": {
    ok: (it) => it.code("Ivo", { kind: "order.note", order: it.place(), digest }),
    NOT_FOUND: (it) => it.code("Ivo", { kind: "order.note", order: NO_ORDER, digest }),
    NOT_YOURS: (it) => it.code("Ada", { kind: "order.note", order: it.place(), digest }),
  },
});

function amendment(it: OrderFixture, order: Id<"ordr">, changes: object = {}): Proposal {
  const { quantity, unitPrice, dueAt, lateMax, inspectionFee, configDigest } = it.terms(order);
  const terms = { quantity, unitPrice, dueAt, lateMax, inspectionFee, configDigest, ...changes };
  return { kind: "amend", terms };
}

/** The buyer proposes, `meanwhile` runs, and the maker approves. */
function agree(
  it: OrderFixture,
  order: Id<"ordr">,
  proposal: Proposal,
  meanwhile: () => unknown = () => undefined,
) {
  it.mustSend("Cy", { kind: "order.propose", order, proposal });
  meanwhile();
  return it.code("Mia", { kind: "order.approve", order, proposal });
}

/** Proposes and approves an amendment to a newly accepted order. */
function amend(
  it: OrderFixture,
  changes: object,
  meanwhile?: () => unknown,
  placing: Parameters<OrderFixture["placeOp"]>[0] = {},
) {
  const order = it.accepted(placing);
  return agree(it, order, amendment(it, order, changes), meanwhile);
}

/** The buyer cannot pay for an amendment that it proposes or approves. */
function unpaidAmendments(kind: "order.propose" | "order.approve") {
  const send = (price: number, prepare?: (it: OrderFixture) => void) => (it: OrderFixture) => {
    const order = it.accepted();
    const proposal = amendment(it, order, { unitPrice: amount(price) });
    it.mustSend("Mia", { kind: "order.propose", order, proposal });
    prepare?.(it);
    it.code("Cy", { kind, order, proposal });
  };
  return {
    INSUFFICIENT_FUNDS: send(1_000_000),
    FROZEN: send(6_000, (it) => freeze(it, "Cy")),
    CURRENCY_PAUSED: send(6_000, pause),
  };
}

/** An order whose inspection fee is earned and that is missing one scrapped unit. */
function inspected(it: OrderFixture): Id<"ordr"> {
  const order = it.ready();
  it.mustSend("Mia", { kind: "stub.scrap", order, unit: must(it.order(order).units[0], "a unit") });
  return order;
}

const AGREEMENTS = casesOf(setUp, {
  "order.propose": {
    ...unpaidAmendments("order.propose"),
    ok: (it) => it.code("Cy", { kind: "order.propose", order: it.accepted(), proposal: { kind: "cancel" } }),
    NOT_FOUND: (it) => it.code("Cy", { kind: "order.propose", order: NO_ORDER, proposal: SETTLE }),
    NOT_YOURS: (it) => it.code("Max", { kind: "order.propose", order: it.delivered(), proposal: SETTLE }),
    WRONG_STATUS: (it) => it.code("Cy", { kind: "order.propose", order: it.accepted(), proposal: SETTLE }),
    TERMS_CHANGED: (it) =>
      it.code("Cy", { kind: "order.propose", order: it.ready(), proposal: { kind: "cancel" } }),
    QUANTITY_EXCEEDED: (it) => {
      const order = it.accepted();
      it.code("Cy", { kind: "order.propose", order, proposal: amendment(it, order, { quantity: 4 }) });
    },
  },
  "order.approve": {
    WARNING_UNACKNOWLEDGED: (it) => agree(it, it.ready({ requiresInspection: false }, ["FAIL"]), SETTLE),
    ok: (it) => agree(it, it.delivered(), SETTLE),
    NOT_FOUND: (it) => it.code("Cy", { kind: "order.approve", order: NO_ORDER, proposal: SETTLE }),
    NOT_YOURS: (it) => {
      const order = it.delivered();
      it.mustSend("Cy", { kind: "order.propose", order, proposal: SETTLE });
      it.code("Cy", { kind: "order.approve", order, proposal: SETTLE });
    },
    WRONG_STATUS: (it) => it.code("Cy", { kind: "order.approve", order: it.place(), proposal: SETTLE }),
    TERMS_CHANGED: (it) => it.code("Cy", { kind: "order.approve", order: it.delivered(), proposal: SETTLE }),
    INVALID_VOID_UNITS: (it) =>
      agree(it, it.delivered(), { ...SETTLE, ruling: { ...RULING, voidUnits: [NO_UNIT] } }),
    FEE_ALREADY_EARNED: (it) => {
      const order = inspected(it);
      agree(it, order, amendment(it, order, { inspectionFee: amount(1) }));
    },
    QUANTITY_EXCEEDED: (it) => {
      const order = inspected(it);
      agree(it, order, amendment(it, order, { quantity: 1 }));
    },
    NOT_VERIFIED: (it) => amend(it, {}, () => unverify(it.ledger, "Cy")),
    PRICE_TOO_LOW: (it) => amend(it, { unitPrice: amount(435) }),
    PENALTY_TOO_HIGH: (it) => amend(it, {}, () => setParameter(it, "lateBpsMax", 999)),
    TERMS_INCOMPLETE: (it) => {
      const none = { inspector: undefined, inspectionFee: amount(0), requiresInspection: false } as const;
      amend(it, { inspectionFee: amount(1) }, undefined, { ...none, activation: "buyer" });
    },
    DEADLINE_PASSED: (it) => amend(it, { dueAt: Nanos.of(0n), lateMax: Duration.of(0n) }),
    DEADLINE_OUT_OF_BOUNDS: (it) => amend(it, { lateMax: Duration.of(731n * DAY) }),
    ...unpaidAmendments("order.approve"),
  },
});

/** L-11: the deadline has passed but the timer is still queued. */
const PAST_DEADLINE = casesOf(setUpWithoutTimers, {
  "order.accept": {
    DEADLINE_PASSED: (it) => {
      const order = it.place();
      afterDeadline(it, order, "Mia", accept(order));
    },
  },
  "order.withdraw": {
    DEADLINE_PASSED: (it) => {
      const order = it.place();
      afterDeadline(it, order, "Cy", onOrder("order.withdraw")(order));
    },
  },
  "order.ship": {
    DEADLINE_PASSED: (it) => {
      const order = it.ready();
      afterDeadline(it, order, "Mia", onOrder("order.ship")(order));
    },
  },
  "order.confirm": {
    DEADLINE_PASSED: (it) => {
      const order = it.delivered();
      afterDeadline(it, order, "Cy", onOrder("order.confirm")(order));
    },
  },
  "order.dispute": {
    DEADLINE_PASSED: (it) => {
      const order = it.delivered();
      afterDeadline(it, order, "Cy", dispute(order));
    },
  },
  "order.rule": {
    DEADLINE_PASSED: (it) => {
      const order = it.disputed();
      afterDeadline(it, order, "Arb", rule(order));
    },
  },
  "offer.take": {
    DEADLINE_PASSED: (it) => {
      const offer = it.offer();
      it.codeAt(it.after(20n * DAY), "Cy", take(offer));
    },
  },
});

export const ORDERS: readonly Case[] = [
  ...OFFERS,
  ...PLACEMENT,
  ...FULFILMENT,
  ...AGREEMENTS,
  ...PAST_DEADLINE,
];
