/**
 * Turns events into the movements of each account. A movement changes an account's available and held
 * money together, so putting money on hold or releasing it is not one.
 *
 * The state may be later than the event. This file therefore reads only fields that never change.
 */
import type { Movement, MovementReason } from "@touchmark/api";
import { assert, equalBytes, type Id, type IdKind, idToText, toId } from "@touchmark/core";
import {
  chainSpace,
  channelLink,
  currencies,
  files,
  type Job,
  jobs,
  kits,
  type Named,
  orders,
  rfqs,
  royaltyPerUnit,
  SINGLETON_KEY,
  type StateView,
  units,
} from "@touchmark/state";

export interface AccountMovement extends Omit<Movement, "height" | "time" | "txid"> {
  readonly account: Id<"acct">;
  /** The design version that earned the money, if the movement is an earning. */
  readonly version?: Id<"vers"> | undefined;
}

/** Typed access to the fields of an event, or of a tuple in it. */
class Fields {
  private readonly values: Readonly<Record<string, unknown>>;

  constructor(values: unknown) {
    this.values = Object(values);
  }

  id<Kind extends IdKind>(kind: Kind, name: string): Id<Kind> {
    const value = this.values[name];
    assert(value instanceof Uint8Array, "the field of the event must be an id");
    return toId(kind, value);
  }

  account(name: string): Id<"acct"> {
    return this.id("acct", name);
  }

  /** The id in text form. */
  record(kind: IdKind, name: string): string {
    return idToText(kind, this.id(kind, name));
  }

  number(name: string): number {
    return Number(this.values[name]);
  }

  text(name: string): string {
    return String(this.values[name]);
  }

  money(name = "amount"): Money {
    return { currency: this.text("currency"), amount: this.number(name) };
  }

  /** The items of a list, or the value of an optional field. */
  each(name: string): readonly Fields[] {
    return [this.values[name] ?? []].flat().map((it) => new Fields(it));
  }
}

interface Money {
  readonly currency: string;
  readonly amount: number;
}

interface Payment extends Money {
  /** A side is absent if money is created or destroyed, or if another event accounts for that side. */
  readonly from?: Id<"acct"> | undefined;
  readonly to?: Id<"acct"> | undefined;
  readonly reason: MovementReason;
  readonly record?: string;
  readonly version?: Id<"vers"> | undefined;
  /** Set if the payee may be unable to read the record that names the payer (L-37). */
  readonly isPayerHidden?: boolean;
}

type PaymentsOf = (event: Fields, state: StateView) => readonly Payment[];

function fundOf(state: StateView): Id<"acct"> | undefined {
  return state.get(chainSpace, SINGLETON_KEY)?.fund;
}

const settlement: PaymentsOf = (it, state) => {
  const [buyer, maker] = [it.account("buyer"), it.account("maker")];
  const order = { currency: it.text("currency"), record: it.record("ordr", "order") };
  // Under payment terms, the maker's share moves when the invoice is paid.
  const earned = it.each("invoice").length > 0 ? 0 : it.number("earned");
  const price = earned + it.number("fund") + it.number("royalties") + it.number("kitFee");
  const charges = it.each("charges").flatMap((amounts) =>
    (["shipping", "tax"] as const).map((reason) => ({
      ...order,
      reason,
      from: buyer,
      to: maker,
      amount: amounts.number(reason),
    })),
  );
  return [
    { ...order, reason: "order", from: buyer, amount: price },
    { ...order, reason: "order", to: maker, amount: earned },
    ...charges,
    { ...order, reason: "fund", to: fundOf(state), amount: it.number("fund") },
    { ...order, reason: "bond", from: maker, to: buyer, amount: it.number("forfeited") },
  ];
};

const orderPayment: PaymentsOf = (it, state) => {
  const terms = state.get(orders, it.id("ordr", "order"))?.terms;
  const reason =
    (["inspection", "line", "arbiter"] as const).find((name) => name === it.text("what")) ?? "bond";
  const { currency, amount } = it.money();
  const fromBond = it.number("fromBond");
  const record = it.record("ordr", "order");
  const common = {
    currency,
    reason,
    record,
    to: it.account("payee"),
    isPayerHidden: reason === "line",
  } as const;
  return [
    { ...common, from: terms?.buyer, amount: amount - fromBond },
    { ...common, from: terms?.maker, amount: fromBond },
  ];
};

/** The royalties and the kit fee that a maker pays for units that no order pays for. */
function dues(id: Id<"job">, { maker, currency, table, fee }: Job, count: number): Payment {
  const amount = (royaltyPerUnit(table) + fee) * count;
  return { reason: "production", from: maker, currency, amount, record: idToText("job", id) };
}

const stockDues: PaymentsOf = (it, state) => {
  const id = it.id("job", "job");
  const job = state.get(jobs, id);
  return job?.type === "stock" ? [dues(id, job, it.number("units"))] : [];
};

/** The event also follows a settlement. It then names the buyer, who is never the maker. */
const unitDues: PaymentsOf = (it, state) => {
  const unit = state.get(units, it.id("unit", "unit"));
  const job = unit && state.get(jobs, unit.job);
  if (unit === undefined || job === undefined || !equalBytes(unit.maker, it.account("owner"))) return [];
  return [dues(unit.job, job, 1)];
};

const royalties: PaymentsOf = (it) => {
  const version = it.id("vers", "version");
  const common = { currency: it.text("currency"), version, record: idToText("vers", version) };
  return it.each("payees").map((share) => ({
    ...common,
    reason: "royalty",
    to: share.account("payee"),
    amount: share.number("amount"),
  }));
};

const kitFee: PaymentsOf = (it, state) => {
  const version = state.get(kits, it.id("kit", "kit"))?.version;
  return [
    { ...it.money(), reason: "kitFee", to: it.account("payee"), version, record: it.record("kit", "kit") },
  ];
};

const accessFee: PaymentsOf = (it, state) => {
  const subject = state.get(files, it.id("file", "file"))?.attachedTo;
  const version = subject?.kind === "kit" ? state.get(kits, subject.id)?.version : subject?.id;
  const parties = { from: it.account("requester"), to: it.account("payee") };
  const record = it.record("file", "file");
  return it.each("fee").map((fee) => ({ ...fee.money(), ...parties, reason: "accessFee", version, record }));
};

const forfeitedDeposit: PaymentsOf = (it, state) => {
  const agreement = state.get(rfqs, it.id("rfq", "rfq"))?.agreement;
  if (it.text("status") !== "FORFEITED" || agreement === undefined) return [];
  const parties = { from: it.account("bidder"), to: fundOf(state), isPayerHidden: true };
  const { currency, bond: amount } = agreement;
  return [{ ...parties, reason: "bond", currency, amount, record: it.record("rfq", "rfq") }];
};

const compensation: PaymentsOf = (it, state) => {
  const parties = { from: state.get(rfqs, it.id("rfq", "rfq"))?.buyer, to: it.account("bidder") };
  return [{ ...it.money(), ...parties, reason: "compensation", record: it.record("rfq", "rfq") }];
};

const bidBonus: PaymentsOf = (it) => {
  const parties = { from: it.account("buyer"), to: it.account("maker") };
  return [{ ...it.money(), ...parties, reason: "bidBonus", record: it.record("ordr", "order") }];
};

const reward: PaymentsOf = (it) => {
  const parties = { from: it.account("funder"), to: it.account("claimant") };
  return [{ ...it.money(), ...parties, reason: "reward", record: it.record("rwrd", "reward") }];
};

const contestBond: PaymentsOf = (it, state) => {
  const parties = { from: it.account("contester"), to: fundOf(state) };
  return [{ ...it.money("bond"), ...parties, reason: "bond", record: it.record("vers", "version") }];
};

/** A reporter that gets its bond back is its own payee. */
const reportBond: PaymentsOf = (it) => {
  const [from, to] = [it.account("by"), it.account("payee")];
  if (equalBytes(from, to)) return [];
  return [{ ...it.money(), from, to, reason: "bond", record: it.record("seal", "seal") }];
};

function contractPayment(it: Fields, amount: string): Payment {
  const parties = { from: it.account("customer"), to: it.account("provider") };
  return { ...it.money(amount), ...parties, reason: "contract", record: it.record("ctrt", "contract") };
}

const contractClosing: PaymentsOf = (it) => {
  const payment = contractPayment(it, "toProvider");
  if (it.number("fee") === 0) return [payment];
  const fee = { ...it.money("fee"), from: it.account("feeFrom"), to: it.account("arbiter") };
  return [payment, { ...payment, ...fee, reason: "arbiter" }];
};

const recallRefund: PaymentsOf = (it) => {
  const parties = { from: it.account("issuer"), to: it.account("owner") };
  return [{ ...it.money(), ...parties, reason: "recallRefund", record: it.record("rcll", "recall") }];
};

const remanufactureRoyalty: PaymentsOf = (it) => [
  {
    ...it.money("royalty"),
    from: it.account("grantee"),
    reason: "remanufacture",
    record: it.record("licn", "licence"),
  },
];

const forfeitedCoreDeposit: PaymentsOf = (it) => {
  if (it.text("outcome") !== "FORFEITED") return [];
  const parties = { from: it.account("buyer"), to: it.account("seller") };
  return [{ ...it.money(), ...parties, reason: "coreDeposit", record: it.record("core", "deposit") }];
};

const warrantyArbiterFee: PaymentsOf = (it) => {
  const from = it.account(it.text("outcome") === "UNHONOURED" ? "warrantor" : "claimant");
  const common = { from, reason: "arbiter", record: it.record("wclm", "claim") } as const;
  return it
    .each("ruling")
    .flatMap((ruling) =>
      it.each("fee").map((fee) => ({ ...fee.money(), ...common, to: ruling.account("arbiter") })),
    );
};

function channelPayment(it: Fields, reason: MovementReason): Payment {
  return { ...it.money(), reason, record: it.record("chan", "channel") };
}

/** The main chain sends deposits and receives withdrawals, and a channel does the opposite. */
function channelTransfer(side: "from" | "to"): PaymentsOf {
  return (it, state) => {
    const isMain = state.get(channelLink, SINGLETON_KEY) === undefined;
    const reason = isMain === (side === "from") ? "channelDeposit" : "channelWithdrawal";
    return [{ ...channelPayment(it, reason), [side]: it.account("holder") }];
  };
}

/** For an event with `currency` and `amount`. `from` and `to` are the names of its fields. */
function between(reason: MovementReason, { from, to }: { from?: string; to?: string }): PaymentsOf {
  return (it) => [
    {
      currency: it.text("currency"),
      amount: it.number("amount"),
      reason,
      from: from === undefined ? undefined : it.account(from),
      to: to === undefined ? undefined : it.account(to),
    },
  ];
}

/** Like `between`, for a payment about the invoice or the order that the event names. */
function financing(
  reason: MovementReason,
  sides: { from?: string; to?: string; amount?: string },
): PaymentsOf {
  return (it, state) => {
    const record = reason === "advance" ? it.record("ordr", "order") : it.record("inv", "invoice");
    return between(reason, sides)(it, state).map((payment) => ({
      ...payment,
      ...it.money(sides.amount),
      record,
    }));
  };
}

const PAYMENTS_BY_EVENT: ReadonlyMap<string, PaymentsOf> = new Map<string, PaymentsOf>([
  ["pay.transferred", between("transfer", { from: "from", to: "to" })],
  ["pay.posted", between("hold", { from: "payer", to: "payee" })],
  ["currency.minted", between("mint", { to: "to" })],
  ["currency.honoured", between("redemption", { from: "holder" })],
  [
    "currency.burned",
    (it, state) => [
      { ...it.money(), reason: "burn", from: state.get(currencies, it.text("currency"))?.issuer },
    ],
  ],
  [
    "fund.spent",
    (it, state) => [{ ...it.money(), reason: "fund", from: fundOf(state), to: it.account("to") }],
  ],
  ["order.settled", settlement],
  ["order.paid", orderPayment],
  ["invoice.distributed", financing("invoice", { from: "debtor" })],
  ["receivable.paid", financing("invoice", { to: "payee" })],
  ["receivable.sold", financing("receivable", { from: "to", to: "from", amount: "price" })],
  ["receivable.pledged", financing("receivable", { from: "to", to: "from", amount: "price" })],
  ["receivable.redeemed", financing("receivable", { from: "holder", to: "financier" })],
  ["advance.funded", financing("advance", { from: "financier", to: "maker" })],
  ["advance.ended", financing("advance", { from: "maker", to: "financier" })],
  ["job.produced", stockDues],
  ["unit.paid", unitDues],
  ["design.royaltiesPaid", royalties],
  ["kit.feePaid", kitFee],
  ["licence.remanufactured", remanufactureRoyalty],
  ["core.depositEnded", forfeitedCoreDeposit],
  ["warranty.claimEnded", warrantyArbiterFee],
  ["file.accessConfirmed", accessFee],
  ["rfq.bidEnded", forfeitedDeposit],
  ["rfq.compensated", compensation],
  ["order.bonusPaid", bidBonus],
  ["reward.paid", reward],
  ["design.contestDismissed", contestBond],
  ["seal.caseEnded", reportBond],
  ["contract.billed", (it) => [contractPayment(it, "paid")]],
  ["contract.closed", contractClosing],
  ["unit.recallRefunded", recallRefund],
  ["channel.transferSent", channelTransfer("from")],
  ["channel.transferReceived", channelTransfer("to")],
  [
    "channel.transferRefunded",
    (it) => [{ ...channelPayment(it, "channelRefund"), to: it.account("holder") }],
  ],
  ["channel.paidOut", (it) => [{ ...channelPayment(it, "channelPayout"), to: it.account("to") }]],
]);

/** Royalties that a contest withholds leave the payer at once, and reach an author when the contest ends. */
export function movementsOf(events: readonly Named[], state: StateView): readonly AccountMovement[] {
  const movements: AccountMovement[] = [];
  for (const event of events)
    for (const payment of PAYMENTS_BY_EVENT.get(event.kind)?.(new Fields(event), state) ?? [])
      if (payment.amount !== 0) addMovements(movements, payment);
  return movements;
}

function addMovements(movements: AccountMovement[], payment: Payment): void {
  const { from, to, amount, reason, currency, record, version, isPayerHidden } = payment;
  if (from !== undefined)
    movements.push({ account: from, amount: -amount, counterparty: to, reason, currency, record });
  const counterparty = isPayerHidden === true ? undefined : from;
  if (to !== undefined)
    movements.push({ account: to, amount, counterparty, reason, currency, record, version });
}
