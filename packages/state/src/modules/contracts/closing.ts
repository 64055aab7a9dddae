/** The end of a contract: the final reading, the return of the unit, and the release of the escrow. */
import { Amount, type Digest, must, trailing } from "@touchmark/core";
import {
  type Context,
  check,
  countSchema,
  fromNow,
  operation,
  postHold,
  postponeUntil,
  releaseHold,
  requireActing,
  timer,
} from "@touchmark/engine";
import { units } from "../../records/units.ts";
import { resetExtensions } from "../../shared/arbitration/disputes.ts";
import { contractEnded } from "../../shared/digital-thread/events.ts";
import { endOffer, isHeldBy } from "../../shared/digital-thread/transitions.ts";
import { changeUnit, emitUnitEvent } from "../../shared/digital-thread/unit-writer.ts";
import { clampAmount, periodEnd } from "./billing.ts";
import {
  accountOf,
  billed,
  type ContractId,
  changeContract,
  closed,
  contractField,
  contractObject,
  disputeEnded,
  endContract,
  hasOpenDispute,
  partiesOf,
  remainingHold,
  requireContract,
  statusChanged,
  TIMERS,
} from "./lifecycle.ts";
import { periodEnds, requireRecentReading, writeStatement } from "./periods.ts";
import {
  type Contract,
  type ContractAccount,
  type ContractOutcome,
  contracts,
  rightsOfUse,
} from "./records.ts";

export const CLOSING_EVENTS = [statusChanged, disputeEnded, closed, contractEnded] as const;

const ZERO = Amount.of(0);

/** SC-13: a waiver cancels the arrears first. Its rest refunds held charges, and the provider gets the others. */
export function divideCharges({ arrears, held }: Pick<ContractAccount, "arrears" | "held">, waiver: number) {
  const cancelledArrears = Amount.of(Math.min(waiver, arrears));
  const refunded = Amount.of(Math.min(waiver - cancelledArrears, held));
  return { cancelledArrears, refunded, toProvider: Amount.of(held - refunded) };
}

interface Ruling {
  readonly waiver: Amount;
  readonly feeFrom: keyof Contract["fees"];
  readonly digest: Digest;
}

/** Pays out the held charges. Without a ruling, the provider gets them all and nobody pays a fee. */
export function endDispute(ctx: Context, id: ContractId, ruling?: Ruling): void {
  const contract = ctx.require(contracts, id);
  const { terms, escrow, fees } = contract;
  const { provider, arbiter, currency } = terms;
  const before = accountOf(contract);
  const division = divideCharges(before, ruling?.waiver ?? 0);
  const { cancelledArrears, refunded, toProvider } = division;
  if (escrow !== undefined) {
    postHold(ctx, escrow, provider, toProvider);
    releaseHold(ctx, escrow, refunded);
  }
  // SC-15: the other side never pays for a ruling that it has won.
  const payer = ruling && fees[ruling.feeFrom] !== undefined ? ruling.feeFrom : undefined;
  const fee = payer === undefined ? ZERO : terms.arbiterFee;
  if (payer !== undefined) postHold(ctx, must(fees[payer], "a prepaid fee"), arbiter, fee);
  resetExtensions(ctx, id);
  changeContract(ctx, id, {
    escrow: remainingHold(ctx, escrow),
    fees: payer === undefined ? fees : { ...fees, [payer]: undefined },
    account: {
      ...before,
      held: ZERO,
      arrears: Amount.of(before.arrears - cancelledArrears),
      paid: clampAmount(BigInt(before.paid) + BigInt(toProvider)),
      waived: clampAmount(BigInt(before.waived) + BigInt(cancelledArrears) + BigInt(refunded)),
    },
    dispute: { ...must(contract.dispute, "an open dispute"), until: undefined, ruling: ruling?.digest },
  });
  const arbitration = { arbiter, fee, feeFrom: payer && terms[payer], ruling: ruling?.digest };
  ctx.emit(disputeEnded, { ...partiesOf(id, terms), currency, ...division, ...arbitration });
}

interface Closing {
  readonly reason: ContractOutcome["reason"];
  /** What the provider receives in addition to the arrears. */
  readonly award: Amount;
  readonly isReturned: boolean;
}

/** SC-11: ends any open dispute, pays the provider, and refunds the rest. */
export function closeContract(ctx: Context, id: ContractId, { reason, award, isReturned }: Closing): void {
  if (hasOpenDispute(ctx.require(contracts, id))) endDispute(ctx, id);
  const contract = ctx.require(contracts, id);
  const { terms, escrow } = contract;
  const { provider, currency, unit } = terms;
  const account = accountOf(contract);
  const left = account.funds + terms.deposit;
  const owed = BigInt(account.arrears) + BigInt(award) - BigInt(account.overpaid);
  const toProvider = Amount.of(Math.min(clampAmount(owed), left));
  const refunded = Amount.of(left - toProvider);
  if (escrow !== undefined) {
    postHold(ctx, escrow, provider, toProvider);
    releaseHold(ctx, escrow, refunded);
  }
  endContract(ctx, id, {
    status: "CLOSED",
    account: { ...account, funds: ZERO, arrears: clampAmount(owed - BigInt(toProvider)) },
    outcome: { at: ctx.now, reason, toProvider, refunded },
  });
  ctx.emit(closed, { ...partiesOf(id, terms), reason, currency, toProvider, refunded });
  // A third party, such as a carrier, keeps custody until it hands the unit over itself.
  if (isReturned && isHeldBy(ctx.require(units, unit), terms.customer)) {
    endOffer(ctx, unit);
    changeUnit(ctx, unit, { custodian: provider });
  }
  emitUnitEvent(ctx, contractEnded, { unit, contract: id });
}

/** L-53: the `refund` of an accepted contract. The provider still receives the arrears and held charges. */
export function refundContract(ctx: Context, { contract: id }: { readonly contract: ContractId }): void {
  ctx.remove(rightsOfUse, ctx.require(contracts, id).terms.unit);
  closeContract(ctx, id, { reason: "refunded", award: ZERO, isReturned: false });
}

/** The handler is in periods.ts, which cannot import this file. */
export const refundablePeriodEnds = timer({
  ...periodEnds,
  events: [billed, ...CLOSING_EVENTS],
  refund: refundContract,
});

// SC-9: the deposit returns only after a final reading and a return that the provider does not dispute.

export const returnUnit = operation({
  name: "contract.return",
  number: 1507,
  fields: { ...contractField, reading: trailing(countSchema) },
  who: "The customer",
  rights: { staff: [], session: "scoped", essential: true },
  description:
    "Declare that you have returned the unit after the term. A metered contract needs a recent reading from after the term, and all usage up to it is billed and paid. `reading`, if set, must be the meter's total.",
  codes: ["TERMS_CHANGED", "CONTRACT_READING_MISSING"],
  events: [billed, statusChanged],
  alwaysAllowed: true,
  objects: contractObject,
  run(ctx, { contract: id, reading }) {
    const contract = requireContract(ctx, id, "ENDED");
    const { terms } = contract;
    requireActing(ctx, terms.customer);
    const termEnd = periodEnd(terms, accountOf(contract), accountOf(contract).periods);
    const total = requireRecentReading(ctx, terms, termEnd)?.total;
    // A provider that has the unit could otherwise add usage after the customer has signed.
    check(reading === undefined || reading === total, "TERMS_CHANGED");
    const account = { ...writeStatement(ctx, id), returnedAt: ctx.now };
    changeContract(ctx, id, { account, status: "RETURNED", until: fromNow(ctx, "contractReturnTerm") });
  },
});

/** SC-14: the provider can give up its dispute of the return, but must not take charges that are in dispute. */
export function canAcceptReturn({ account, dispute }: Contract): boolean {
  const returnedAt = account?.returnedAt;
  return returnedAt !== undefined && (dispute?.until === undefined || dispute.at >= returnedAt);
}

export const acceptReturn = operation({
  name: "contract.acceptReturn",
  number: 1508,
  fields: contractField,
  who: "The provider",
  rights: { staff: [], session: "scoped", essential: true },
  description:
    "Accept the returned unit and close the contract, also if you disputed the return. A dispute from the term must end first. Arrears are paid from the deposit, and the rest of the escrow goes back to the customer.",
  events: CLOSING_EVENTS,
  alwaysAllowed: true,
  objects: contractObject,
  run(ctx, { contract: id }) {
    const contract = requireContract(ctx, id, "RETURNED", "DISPUTED");
    requireActing(ctx, contract.terms.provider);
    check(canAcceptReturn(contract), "WRONG_STATUS", {
      reason: "the customer has not returned the unit, or a dispute from before the return is still open",
    });
    closeContract(ctx, id, { reason: "accepted", award: ZERO, isReturned: true });
  },
});

export const reviewEnds = timer({
  ...TIMERS.reviewEnds,
  number: 1503,
  description:
    "Close a contract whose return the provider neither accepted nor disputed, as if it had accepted. While a dispute from the term is open, start another review period instead.",
  events: CLOSING_EVENTS,
  run(ctx, { contract: id }) {
    if (hasOpenDispute(ctx.require(contracts, id))) {
      changeContract(ctx, id, { until: fromNow(ctx, "contractReturnTerm") });
    } else {
      closeContract(ctx, id, { reason: "unanswered", award: ZERO, isReturned: true });
    }
  },
  postpone: (ctx, { contract }, by) => postponeUntil(ctx, contracts, contract, by),
  refund: refundContract,
});
