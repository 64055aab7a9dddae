/** SC-1: offering, cancelling and accepting a service contract. */
import { Amount, Duration, durationToText, equalBytes, Nanos, optional } from "@touchmark/core";
import {
  addAmounts,
  addDependent,
  arbiterRoster,
  type Context,
  check,
  countSchema,
  currencies,
  HOLDING_CODES,
  holdFor,
  includesId,
  isSameId,
  multiplyAmount,
  openObject,
  operation,
  repeatedTimerBytes,
  requireActing,
  requireImpartial,
  requireRole,
  requireVerified,
  requireWithin,
  SINGLETON_KEY,
  timer,
} from "@touchmark/engine";
import type { Unit } from "../../records/units.ts";
import { requireArbiterFee } from "../../shared/arbitration/disputes.ts";
import { contractStarted, offerLapsed } from "../../shared/digital-thread/events.ts";
import {
  endOffer,
  requireOwnUnit,
  requireSellable,
  requireUnit,
  SELLABLE_CODES,
} from "../../shared/digital-thread/transitions.ts";
import { changeUnit, emitUnitEvent } from "../../shared/digital-thread/unit-writer.ts";
import { periodEnd } from "./billing.ts";
import {
  type ContractId,
  changeContract,
  contractField,
  contractObject,
  endContract,
  funded,
  offered,
  partiesOf,
  requireContract,
  statusChanged,
  TIMERS,
} from "./lifecycle.ts";
import { readingOf, requireRecentReading, updateRightOfUse } from "./periods.ts";
import { type ContractAccount, type ContractTerms, contracts, contractTermsFields } from "./records.ts";

/** Why the prices contradict each other, if they do. */
function priceConflict(
  terms: Pick<
    ContractTerms,
    "meter" | "usagePrice" | "periodPrice" | "minimum" | "cap" | "availabilityCredit"
  >,
): string | undefined {
  const { meter, usagePrice, periodPrice, minimum, cap, availabilityCredit } = terms;
  if (cap === 0) return "the cap is zero";
  if (minimum < periodPrice) return "the minimum is below the price per period";
  if (cap < minimum) return "the cap is below the minimum";
  if (availabilityCredit > minimum) return "the availability credit is above the minimum";
  if (meter === undefined && (usagePrice > 0 || cap > minimum)) {
    return "without a meter, usage has no price and the cap equals the minimum";
  }
  return undefined;
}

function checkTerms(ctx: Context, terms: ContractTerms): void {
  const { period, periods, cap, deposit, arbiterFee, meter } = terms;
  const reason = priceConflict(terms);
  check(reason === undefined, "CONTRACT_TERMS_INVALID", { reason: reason ?? "" });

  // Called only to refuse terms whose charges could overflow.
  addAmounts(multiplyAmount(cap, periods), addAmounts(deposit, arbiterFee));

  const periodMin = ctx.parameter("contractPeriodMin");
  const termMax = ctx.parameter("contractTermMax");
  check(period >= periodMin && period * BigInt(periods) <= termMax, "DEADLINE_OUT_OF_BOUNDS", {
    field: "period",
    min: durationToText(periodMin),
    max: durationToText(Duration.of(termMax / BigInt(periods))),
  });

  ctx.require(currencies, terms.currency);
  requireArbiterFee(ctx, terms.currency, arbiterFee);
  check(meter === undefined || readingOf(ctx, terms) !== undefined, "CONTRACT_READING_MISSING");
}

function checkParties(ctx: Context, { provider, customer, arbiter }: ContractTerms): void {
  for (const party of [provider, customer]) requireVerified(ctx, party);
  requireRole(ctx, arbiter, "arbiter");
  check(includesId(ctx.get(arbiterRoster, SINGLETON_KEY) ?? [], arbiter), "ROLE_MISSING", {
    role: "arbiter",
  });
  for (const party of [provider, customer]) requireImpartial(ctx, arbiter, party);
}

/** A third party must not lose custody without its consent. */
function checkCustody({ custodian }: Unit, { provider, customer }: ContractTerms): void {
  check(isSameId(custodian, provider) || isSameId(custodian, customer), "CUSTODY_MISMATCH");
}

export const offer = operation({
  name: "contract.offer",
  number: 1500,
  fields: { ...contractTermsFields, acceptBy: Nanos.schema },
  who: "The unit's owner",
  rights: { staff: [], session: "scoped", essential: false },
  description:
    "Offer a customer the use of a LIVE unit that you or the customer hold. The arbiter's fee is held from your balance. The unit cannot be sold, pledged, scrapped or taken apart until the contract is cancelled or closed.",
  codes: [
    ...SELLABLE_CODES,
    ...HOLDING_CODES,
    "SAME_PARTY",
    "ARBITER_FEE_TOO_LOW",
    "CUSTODY_MISMATCH",
    "CONTRACT_TERMS_INVALID",
    "CONTRACT_READING_MISSING",
  ],
  events: [offered, offerLapsed],
  objects: (fields) => [fields.unit],
  run(ctx, { acceptBy: until, ...fields }) {
    const terms = { ...fields, provider: ctx.acting };
    const unit = requireOwnUnit(ctx, terms.unit);
    requireSellable(unit);
    check(unit.offer === undefined, "WRONG_STATUS", { reason: "the unit is on offer" });
    check(!equalBytes(terms.provider, terms.customer), "SAME_PARTY");
    checkCustody(unit, terms);
    checkTerms(ctx, terms);
    checkParties(ctx, terms);
    requireWithin(ctx, until, "deadlineMax");

    openObject(ctx, terms.provider);
    ctx.chargeLaterWork(terms.provider, repeatedTimerBytes(ctx));

    const id = ctx.newId("ctrt");
    const fees = { provider: holdFor(ctx, id, terms.currency, terms.arbiterFee), customer: undefined };
    const unset = { escrow: undefined, account: undefined, dispute: undefined, outcome: undefined };
    ctx.put(contracts, id, { terms, offeredAt: ctx.now, fees, ...unset, until, status: "OFFERED" });
    ctx.setTimer(TIMERS.offerExpires, until, { contract: id });
    changeUnit(ctx, terms.unit, { contract: id });

    ctx.emit(offered, { ...partiesOf(id, terms), arbiter: terms.arbiter, item: terms.unit, until });
  },
});

function cancelOffer(ctx: Context, id: ContractId): void {
  endContract(ctx, id, { status: "CANCELLED", account: undefined, outcome: undefined });
}

export const cancel = operation({
  name: "contract.cancel",
  number: 1501,
  fields: contractField,
  who: "The provider or the customer",
  rights: { staff: [], session: "scoped", essential: true },
  description: "Withdraw or decline a contract that has not been accepted.",
  events: [statusChanged],
  alwaysAllowed: true,
  objects: contractObject,
  run(ctx, { contract: id }) {
    const { terms } = requireContract(ctx, id, "OFFERED");
    requireActing(ctx, terms.provider, terms.customer);
    cancelOffer(ctx, id);
  },
});

export const offerExpires = timer({
  ...TIMERS.offerExpires,
  number: 1500,
  description: "Cancel a contract that the customer did not accept in time.",
  events: [statusChanged],
  run: (ctx, { contract }) => cancelOffer(ctx, contract),
  refund: (ctx, { contract }) => cancelOffer(ctx, contract),
});

function newAccount(start: Nanos, periods: number, total: number, funds: Amount): ContractAccount {
  const zero = Amount.of(0);
  return {
    start,
    periods,
    endedAt: undefined,
    settled: 0,
    statements: 0,
    billed: { at: start, total, inPeriod: 0 },
    funds,
    held: zero,
    arrears: zero,
    overpaid: zero,
    paid: zero,
    waived: zero,
    outageSince: undefined,
    downtime: Duration.of(0n),
    terminationBy: undefined,
    returnedAt: undefined,
  };
}

export const accept = operation({
  name: "contract.accept",
  number: 1502,
  fields: { ...contractField, funds: Amount.schema, reading: optional(countSchema) },
  who: "The customer",
  rights: { staff: [], session: "scoped", essential: false },
  description:
    "Accept a contract, take custody of its unit and start the first period. The deposit, the arbiter's fee and `funds`, which must cover one period at the cap, go into escrow. `reading` must be the meter's total from a recent signed reading.",
  codes: [
    ...HOLDING_CODES,
    "UNIT_FLAGGED",
    "CUSTODY_MISMATCH",
    "TERMS_CHANGED",
    "CONTRACT_UNDERFUNDED",
    "CONTRACT_READING_MISSING",
  ],
  events: [statusChanged, funded, contractStarted, offerLapsed],
  objects: contractObject,
  run(ctx, { contract: id, funds, reading }) {
    const { terms, fees: offeredFees } = requireContract(ctx, id, "OFFERED");
    const { customer, currency, cap } = terms;
    requireActing(ctx, customer);
    checkParties(ctx, terms);

    const unit = requireUnit(ctx, terms.unit);
    check(unit.flag === "none", "UNIT_FLAGGED");
    checkCustody(unit, terms);

    // Otherwise the customer would pay for the provider's own unreported use.
    const total = requireRecentReading(ctx, terms, Nanos.of(0n))?.total;
    check(reading === total, "TERMS_CHANGED");
    check(funds >= cap, "CONTRACT_UNDERFUNDED", { min: cap });

    for (const party of [customer, terms.arbiter]) addDependent(ctx, party);
    const escrow = holdFor(ctx, id, currency, addAmounts(funds, terms.deposit));
    const fees = { ...offeredFees, customer: holdFor(ctx, id, currency, terms.arbiterFee) };
    const account = newAccount(ctx.now, terms.periods, total ?? 0, funds);
    const status = updateRightOfUse(ctx, id, terms, account);
    changeContract(ctx, id, { escrow, fees, account, status, until: periodEnd(terms, account, 1) });
    ctx.emit(funded, { ...partiesOf(id, terms), currency, amount: funds });

    endOffer(ctx, terms.unit);
    changeUnit(ctx, terms.unit, { custodian: customer });
    emitUnitEvent(ctx, contractStarted, { unit: terms.unit, contract: id });
  },
});
