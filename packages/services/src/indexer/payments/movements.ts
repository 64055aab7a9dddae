/**
 * Turns events into the movements of each account. A movement changes an account's available and held
 * money together, so putting money on hold or releasing it is not one.
 *
 * The state may be later than the event. This file therefore reads only fields that never change.
 */
import type { Movement, MovementReason } from "@touchmark/api";
import { equalBytes, type Id, idToText } from "@touchmark/core";
import {
  chainSpace,
  channelLink,
  currencies,
  type EventHandlers,
  type EventName,
  type EventOf,
  files,
  handleEvent,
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

type PaymentsOf<Name extends EventName> = (event: EventOf<Name>, state: StateView) => readonly Payment[];

function money({ currency, amount }: Money): Money {
  return { currency, amount };
}

function fundOf(state: StateView): Id<"acct"> | undefined {
  return state.get(chainSpace, SINGLETON_KEY)?.fund;
}

const settlement: PaymentsOf<"order.settled"> = (it, state) => {
  const { buyer, maker } = it;
  const order = { currency: it.currency, record: idToText("ordr", it.order) };
  // Under payment terms, the maker's share moves when the invoice is paid.
  const earned = it.invoice === undefined ? it.earned : 0;
  const price = earned + it.fund + it.royalties + it.kitFee;
  return [
    { ...order, reason: "order", from: buyer, amount: price },
    { ...order, reason: "order", to: maker, amount: earned },
    { ...order, reason: "shipping", from: buyer, to: maker, amount: it.charges?.shipping ?? 0 },
    { ...order, reason: "tax", from: buyer, to: maker, amount: it.charges?.tax ?? 0 },
    { ...order, reason: "fund", to: fundOf(state), amount: it.fund },
    { ...order, reason: "bond", from: maker, to: buyer, amount: it.forfeited },
  ];
};

const orderPayment: PaymentsOf<"order.paid"> = (it, state) => {
  const terms = state.get(orders, it.order)?.terms;
  const reason = (["inspection", "line", "arbiter"] as const).find((name) => name === it.what) ?? "bond";
  const { currency, amount, fromBond } = it;
  const record = idToText("ordr", it.order);
  const common = { currency, reason, record, to: it.payee, isPayerHidden: reason === "line" } as const;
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

const stockDues: PaymentsOf<"job.produced"> = (it, state) => {
  const job = state.get(jobs, it.job);
  return job?.type === "stock" ? [dues(it.job, job, it.units)] : [];
};

/** The event also follows a settlement. It then names the buyer, who is never the maker. */
const unitDues: PaymentsOf<"unit.paid"> = (it, state) => {
  const unit = state.get(units, it.unit);
  const job = unit && state.get(jobs, unit.job);
  if (unit === undefined || job === undefined || !equalBytes(unit.maker, it.owner)) return [];
  return [dues(unit.job, job, 1)];
};

const royalties: PaymentsOf<"design.royaltiesPaid"> = ({ currency, version, payees }) => {
  const common = { currency, version, record: idToText("vers", version) };
  return payees.map(({ payee, amount }) => ({ ...common, reason: "royalty", to: payee, amount }));
};

const kitFee: PaymentsOf<"kit.feePaid"> = (it, state) => {
  const version = state.get(kits, it.kit)?.version;
  return [{ ...money(it), reason: "kitFee", to: it.payee, version, record: idToText("kit", it.kit) }];
};

const accessFee: PaymentsOf<"file.accessConfirmed"> = (it, state) => {
  const subject = state.get(files, it.file)?.attachedTo;
  const version = subject?.kind === "kit" ? state.get(kits, subject.id)?.version : subject?.id;
  const parties = { from: it.requester, to: it.payee };
  const record = idToText("file", it.file);
  return it.fee === undefined ? [] : [{ ...money(it.fee), ...parties, reason: "accessFee", version, record }];
};

const forfeitedDeposit: PaymentsOf<"rfq.bidEnded"> = (it, state) => {
  const agreement = state.get(rfqs, it.rfq)?.agreement;
  if (it.status !== "FORFEITED" || agreement === undefined) return [];
  const parties = { from: it.bidder, to: fundOf(state), isPayerHidden: true };
  const { currency, bond: amount } = agreement;
  return [{ ...parties, reason: "bond", currency, amount, record: idToText("rfq", it.rfq) }];
};

const compensation: PaymentsOf<"rfq.compensated"> = (it, state) => {
  const parties = { from: state.get(rfqs, it.rfq)?.buyer, to: it.bidder };
  return [{ ...money(it), ...parties, reason: "compensation", record: idToText("rfq", it.rfq) }];
};

const bidBonus: PaymentsOf<"order.bonusPaid"> = (it) => {
  const parties = { from: it.buyer, to: it.maker };
  return [{ ...money(it), ...parties, reason: "bidBonus", record: idToText("ordr", it.order) }];
};

const reward: PaymentsOf<"reward.paid"> = (it) => {
  const parties = { from: it.funder, to: it.claimant };
  return [{ ...money(it), ...parties, reason: "reward", record: idToText("rwrd", it.reward) }];
};

const contestBond: PaymentsOf<"design.contestDismissed"> = (it, state) => {
  const parties = { from: it.contester, to: fundOf(state) };
  return [
    {
      currency: it.currency,
      amount: it.bond,
      ...parties,
      reason: "bond",
      record: idToText("vers", it.version),
    },
  ];
};

/** A reporter that gets its bond back is its own payee. */
const reportBond: PaymentsOf<"seal.caseEnded"> = (it) => {
  const [from, to] = [it.by, it.payee];
  if (equalBytes(from, to)) return [];
  return [{ ...money(it), from, to, reason: "bond", record: idToText("seal", it.seal) }];
};

function contractPayment(it: EventOf<"contract.billed" | "contract.closed">, amount: number): Payment {
  const parties = { from: it.customer, to: it.provider };
  return {
    currency: it.currency,
    amount,
    ...parties,
    reason: "contract",
    record: idToText("ctrt", it.contract),
  };
}

const contractClosing: PaymentsOf<"contract.closed"> = (it) => {
  const payment = contractPayment(it, it.toProvider);
  return [payment, { ...payment, reason: "arbiter", amount: it.fee, from: it.feeFrom, to: it.arbiter }];
};

const recallRefund: PaymentsOf<"unit.recallRefunded"> = (it) => {
  const parties = { from: it.issuer, to: it.owner };
  return [{ ...money(it), ...parties, reason: "recallRefund", record: idToText("rcll", it.recall) }];
};

const remanufactureRoyalty: PaymentsOf<"licence.remanufactured"> = ({
  currency,
  royalty,
  grantee,
  licence,
}) => [
  { currency, amount: royalty, from: grantee, reason: "remanufacture", record: idToText("licn", licence) },
];

const forfeitedCoreDeposit: PaymentsOf<"core.depositEnded"> = (it) => {
  if (it.outcome !== "FORFEITED") return [];
  const parties = { from: it.buyer, to: it.seller };
  return [{ ...money(it), ...parties, reason: "coreDeposit", record: idToText("core", it.deposit) }];
};

const warrantyArbiterFee: PaymentsOf<"warranty.claimEnded"> = (it) => {
  if (it.ruling === undefined || it.fee === undefined) return [];
  const parties = { from: it.outcome === "UNHONOURED" ? it.warrantor : it.claimant, to: it.ruling.arbiter };
  return [{ ...money(it.fee), ...parties, reason: "arbiter", record: idToText("wclm", it.claim) }];
};

function channelPayment(it: Money & { readonly channel: Id<"chan"> }, reason: MovementReason): Payment {
  return { ...money(it), reason, record: idToText("chan", it.channel) };
}

/** The main chain sends deposits and receives withdrawals, and a channel does the opposite. */
function channelTransfer(
  side: "from" | "to",
): PaymentsOf<"channel.transferSent" | "channel.transferReceived"> {
  return (it, state) => {
    const isMain = state.get(channelLink, SINGLETON_KEY) === undefined;
    const reason = isMain === (side === "from") ? "channelDeposit" : "channelWithdrawal";
    return [{ ...channelPayment(it, reason), [side]: it.holder }];
  };
}

function invoicePayment(it: Money & { readonly invoice: Id<"inv"> }, reason: MovementReason): Payment {
  return { ...money(it), reason, record: idToText("inv", it.invoice) };
}

const receivablePrice: PaymentsOf<"receivable.sold" | "receivable.pledged"> = (it) => [
  { ...invoicePayment({ ...it, amount: it.price }, "receivable"), from: it.to, to: it.from },
];

function advancePayment(it: EventOf<"advance.funded" | "advance.ended">): Payment {
  return { ...money(it), reason: "advance", record: idToText("ordr", it.order) };
}

const PAYMENTS_BY_EVENT: EventHandlers<StateView, readonly Payment[]> = {
  "pay.transferred": ({ currency, amount, from, to }) => [{ currency, amount, reason: "transfer", from, to }],
  "pay.posted": (it) => [{ ...money(it), reason: "hold", from: it.payer, to: it.payee }],
  "currency.minted": (it) => [{ ...money(it), reason: "mint", to: it.to }],
  "currency.honoured": (it) => [{ ...money(it), reason: "redemption", from: it.holder }],
  "currency.burned": (it, state) => [
    { ...money(it), reason: "burn", from: state.get(currencies, it.currency)?.issuer },
  ],
  "fund.spent": (it, state) => [{ ...money(it), reason: "fund", from: fundOf(state), to: it.to }],
  "order.settled": settlement,
  "order.paid": orderPayment,
  "invoice.distributed": (it) => [{ ...invoicePayment(it, "invoice"), from: it.debtor }],
  "receivable.paid": (it) => [{ ...invoicePayment(it, "invoice"), to: it.payee }],
  "receivable.sold": receivablePrice,
  "receivable.pledged": receivablePrice,
  "receivable.redeemed": (it) => [{ ...invoicePayment(it, "receivable"), from: it.holder, to: it.financier }],
  "advance.funded": (it) => [{ ...advancePayment(it), from: it.financier, to: it.maker }],
  "advance.ended": (it) => [{ ...advancePayment(it), from: it.maker, to: it.financier }],
  "job.produced": stockDues,
  "unit.paid": unitDues,
  "design.royaltiesPaid": royalties,
  "kit.feePaid": kitFee,
  "licence.remanufactured": remanufactureRoyalty,
  "core.depositEnded": forfeitedCoreDeposit,
  "warranty.claimEnded": warrantyArbiterFee,
  "file.accessConfirmed": accessFee,
  "rfq.bidEnded": forfeitedDeposit,
  "rfq.compensated": compensation,
  "order.bonusPaid": bidBonus,
  "reward.paid": reward,
  "design.contestDismissed": contestBond,
  "seal.caseEnded": reportBond,
  "contract.billed": (it) => [contractPayment(it, it.paid)],
  "contract.closed": contractClosing,
  "unit.recallRefunded": recallRefund,
  "channel.transferSent": channelTransfer("from"),
  "channel.transferReceived": channelTransfer("to"),
  "channel.transferRefunded": (it) => [{ ...channelPayment(it, "channelRefund"), to: it.holder }],
  "channel.paidOut": (it) => [{ ...channelPayment(it, "channelPayout"), to: it.to }],
};

/** Royalties that a contest withholds leave the payer at once, and reach an author when the contest ends. */
export function movementsOf(events: readonly Named[], state: StateView): readonly AccountMovement[] {
  const movements: AccountMovement[] = [];
  for (const event of events)
    for (const payment of handleEvent(PAYMENTS_BY_EVENT, event, state) ?? [])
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
