/** A running contract: its funds, the settlement of each period, the right of use, outages and termination. */

import { Amount, Duration, durationBetween, equalBytes, type Id, must, type Nanos } from "@touchmark/core";
import {
  addAmounts,
  addToHold,
  type Context,
  chargeBudget,
  check,
  companyBudgetOf,
  DEBIT_CODES,
  fromNow,
  isSameId,
  operation,
  postHold,
  repeatedTimerBytes,
  requireActing,
  type StateView,
  takeHold,
  timer,
} from "@touchmark/engine";
import { meterStateOf, NO_UNIT_USAGE, unitUsage } from "../../records/meters.ts";
import { units } from "../../records/units.ts";
import {
  billUsage,
  clampAmount,
  coveredPeriods,
  downtimeAt,
  downtimeCredit,
  type MeterPoint,
  periodEnd,
} from "./billing.ts";
import {
  accountOf,
  billed,
  type ContractId,
  changeContract,
  contractField,
  contractObject,
  funded,
  hasOpenDispute,
  outageReported,
  partiesOf,
  remainingHold,
  requireContract,
  restored,
  statusChanged,
  TIMERS,
  terminationRequested,
} from "./lifecycle.ts";
import {
  type Contract,
  type ContractAccount,
  type ContractTerms,
  contractStatements,
  contracts,
  rightsOfUse,
} from "./records.ts";

const NO_DOWNTIME = Duration.of(0n);

/** SC-5: the longest gap before a device's replacement that does not need certified totals. */
const UNMETERED_SECONDS_MAX = 3_600;

/**
 * SC-5: the meter's total, which includes corrections and carries over to a replacement device. Undefined after a
 * replacement that left a gap, or a customer could shed its unreported usage by breaking the device.
 */
export function readingOf(
  state: StateView,
  { unit, meter }: Pick<ContractTerms, "unit" | "meter">,
): MeterPoint | undefined {
  if (meter === undefined) return undefined;
  // A unit under contract is never installed, so no assembly counts for it.
  const { total, readAt, unmetered } = meterStateOf([state.get(unitUsage, unit) ?? NO_UNIT_USAGE], meter);
  return readAt === undefined || unmetered > UNMETERED_SECONDS_MAX ? undefined : { at: readAt, total };
}

/** Returns the reading of a metered contract. It must be recent, and no older than `notBefore`. */
export function requireRecentReading(
  ctx: Context,
  terms: ContractTerms,
  notBefore: Nanos,
): MeterPoint | undefined {
  if (terms.meter === undefined) return undefined;
  const reading = readingOf(ctx, terms);
  const isRecent =
    reading !== undefined &&
    reading.at >= notBefore &&
    reading.at + ctx.parameter("contractReadingAge") >= ctx.now;
  check(isRecent, "CONTRACT_READING_MISSING");
  return reading;
}

/**
 * SC-6: extends the right of use over the periods that the funds cover, and returns the resulting status. A lock
 * cannot learn of a revocation, so the right never reaches further than money that is already in escrow.
 */
export function updateRightOfUse(
  ctx: Context,
  id: ContractId,
  terms: ContractTerms,
  account: ContractAccount,
): "ACTIVE" | "SUSPENDED" {
  const covered = coveredPeriods(terms, account);
  if (covered === account.settled) return "SUSPENDED";
  const until = periodEnd(terms, account, covered);
  ctx.put(rightsOfUse, terms.unit, { contract: id, holder: terms.customer, until });
  return "ACTIVE";
}

/** Adds a charge, which may be negative, and takes as much of the total owed as the funds allow. */
function payFromFunds(ctx: Context, contract: Contract, account: ContractAccount, charge: bigint) {
  const { terms, escrow } = contract;
  const owed = BigInt(account.arrears) - BigInt(account.overpaid) + charge;
  const taken = Amount.of(Math.min(clampAmount(owed), account.funds));
  // SC-13: held charges leave the funds too, so a dispute never extends the right of use.
  const held = hasOpenDispute(contract) ? taken : Amount.of(0);
  const paid = Amount.of(taken - held);
  if (paid > 0) postHold(ctx, must(escrow, "the escrow of a contract with funds"), terms.provider, paid);
  const after: ContractAccount = {
    ...account,
    funds: Amount.of(account.funds - taken),
    held: Amount.of(account.held + held),
    arrears: clampAmount(owed - BigInt(taken)),
    overpaid: clampAmount(-owed),
    paid: clampAmount(BigInt(account.paid) + BigInt(paid)),
  };
  return { after, paid, held };
}

/**
 * SC-3: bills the time from the end of the last settled period until now, pays the provider and stores the
 * statement. After the term there is no minimum and no availability credit (SC-9).
 */
export function writeStatement(ctx: Context, id: ContractId): ContractAccount {
  const contract = ctx.require(contracts, id);
  const { terms } = contract;
  const account = accountOf(contract);
  const { billed: before, settled, periods } = account;

  const isPeriod = settled < periods;
  const reading = readingOf(ctx, terms) ?? before;
  // L-52: a retried timer runs after the end of its period.
  const end = isPeriod ? periodEnd(terms, account, settled + 1) : ctx.now;
  // No statement follows the final one, so it also covers a device clock that runs ahead.
  const to = isPeriod || reading.at < end ? end : reading.at;

  const bill = billUsage(terms, account, before, reading, to);
  const downtime = isPeriod ? downtimeAt(terms, account, end) : NO_DOWNTIME;
  const credit = downtimeCredit(terms, downtime);
  const charge = BigInt(isPeriod ? terms.minimum : 0) + bill.current.surcharge;

  const number = settled + 1;
  const next = { ...account, billed: bill.billed, settled: Math.min(number, periods), statements: number };
  const total = charge + bill.late.surcharge - bill.correction - BigInt(credit);
  const { after, paid, held } = payFromFunds(ctx, contract, next, total);

  const { funds, arrears } = after;
  ctx.put(
    contractStatements,
    { contract: id, number },
    {
      from: periodEnd(terms, account, settled),
      to,
      before,
      after: bill.billed,
      usage: bill.current.usage,
      charge: clampAmount(charge),
      lateUsage: bill.late.usage,
      lateCharge: clampAmount(bill.late.surcharge),
      correction: clampAmount(bill.correction),
      downtime,
      credit,
      paid,
      held,
      funds,
      arrears,
    },
  );

  const usage = bill.current.usage + bill.late.usage;
  ctx.emit(billed, { ...partiesOf(id, terms), currency: terms.currency, number, usage, paid, arrears });
  changeContract(ctx, id, { account: after, escrow: remainingHold(ctx, contract.escrow) });
  return after;
}

/** Bills the current period, and starts the next one or ends the term. */
export function settlePeriod(ctx: Context, id: ContractId): void {
  const { terms } = ctx.require(contracts, id);
  const account = { ...writeStatement(ctx, id), downtime: NO_DOWNTIME, terminationBy: undefined };
  if (account.settled < account.periods) {
    // L-102: the provider pays, and its debt stops its further offers.
    chargeBudget(ctx, companyBudgetOf(ctx, terms.provider, "queue"), repeatedTimerBytes(ctx), ctx.now);
    const status = updateRightOfUse(ctx, id, terms, account);
    changeContract(ctx, id, { account, status, until: periodEnd(terms, account, account.settled + 1) });
    return;
  }
  ctx.remove(rightsOfUse, terms.unit);
  const until = fromNow(ctx, "contractReturnTerm");
  changeContract(ctx, id, { account: { ...account, outageSince: undefined }, status: "ENDED", until });
}

export const periodEnds = timer({
  ...TIMERS.periodEnds,
  number: 1501,
  description:
    "Settle a period from the meter's latest signed reading and pay the provider, or hold the charge during a dispute. Suspend the contract if its funds do not cover the next period. After the last period, end the right of use and wait for the unit's return.",
  events: [billed, statusChanged],
  run: (ctx, { contract }) => settlePeriod(ctx, contract),
});

export const fund = operation({
  name: "contract.fund",
  number: 1503,
  fields: { ...contractField, amount: Amount.schema },
  who: "The customer",
  rights: { staff: ["finance", "integration"], session: "daily", essential: "basic" },
  staffCost: { counted: "The amount" },
  description:
    "Add funds to a running contract. They extend the right of use, and end a suspension once they cover the arrears and the current period. Unused funds return when the contract is closed.",
  codes: DEBIT_CODES,
  events: [funded, statusChanged],
  alwaysAllowed: true,
  objects: contractObject,
  run(ctx, { contract: id, amount }) {
    const contract = requireContract(ctx, id, "ACTIVE", "SUSPENDED");
    const { terms } = contract;
    const { customer: payer, currency } = terms;
    requireActing(ctx, payer);
    check(amount > 0, "AMOUNT_ZERO");
    if (contract.escrow !== undefined) addToHold(ctx, contract.escrow, amount);
    const escrow =
      contract.escrow ?? takeHold(ctx, { payer, currency, amount, owner: { kind: "object", id } });
    const account = { ...accountOf(contract), funds: addAmounts(accountOf(contract).funds, amount) };
    ctx.emit(funded, { ...partiesOf(id, terms), currency, amount });
    changeContract(ctx, id, { escrow, account, status: updateRightOfUse(ctx, id, terms, account) });
  },
});

// SC-7: outages earn the availability credit.

export const reportOutage = operation({
  name: "contract.reportOutage",
  number: 1504,
  fields: contractField,
  who: "The customer",
  rights: { staff: [], session: "daily", essential: true },
  description:
    "Report that the unit of an ACTIVE contract cannot be used. The availability credit accrues until either party reports that it is restored.",
  events: [outageReported],
  alwaysAllowed: true,
  objects: contractObject,
  run(ctx, { contract: id }) {
    const contract = requireContract(ctx, id, "ACTIVE");
    const account = accountOf(contract);
    requireActing(ctx, contract.terms.customer);
    check(account.outageSince === undefined, "WRONG_STATUS", { reason: "an outage is already reported" });
    changeContract(ctx, id, { account: { ...account, outageSince: ctx.now } });
    ctx.emit(outageReported, { contract: id });
  },
});

export const restore = operation({
  name: "contract.restore",
  number: 1505,
  fields: contractField,
  who: "The customer, or the provider unless it has custody of the unit",
  rights: { staff: [], session: "daily", essential: true },
  description: "Report that an outage is over.",
  codes: ["PROVIDER_HAS_CUSTODY"],
  events: [restored],
  alwaysAllowed: true,
  objects: contractObject,
  run(ctx, { contract: id }) {
    const contract = requireContract(ctx, id, "ACTIVE", "SUSPENDED");
    const { terms } = contract;
    const account = accountOf(contract);
    requireActing(ctx, terms.provider, terms.customer);
    const { outageSince } = account;
    check(outageSince !== undefined, "WRONG_STATUS", { reason: "no outage is reported" });
    // Otherwise the provider could keep the unit, and deny the customer its credit and its early termination.
    if (equalBytes(ctx.acting, terms.provider)) {
      check(!isSameId(ctx.require(units, terms.unit).custodian, terms.provider), "PROVIDER_HAS_CUSTODY");
    }
    const downtime = downtimeAt(terms, account, ctx.now);
    changeContract(ctx, id, { account: { ...account, outageSince: undefined, downtime } });
    ctx.emit(restored, { contract: id, by: ctx.acting, outage: durationBetween(outageSince, ctx.now) });
  },
});

/** SC-8: whether this party's request ends the contract, because it has cause or the other party has agreed. */
export function terminatesAtOnce(contract: Contract, by: Id<"acct">, now: Nanos): boolean {
  const { terms, status } = contract;
  const { terminationBy, outageSince } = accountOf(contract);
  if (terminationBy !== undefined && !equalBytes(terminationBy, by)) return true;
  if (equalBytes(by, terms.provider)) return status === "SUSPENDED";
  return outageSince !== undefined && now - outageSince >= terms.period;
}

export const terminate = operation({
  name: "contract.terminate",
  number: 1506,
  fields: contractField,
  who: "The provider or the customer",
  rights: { staff: [], session: "scoped", essential: true },
  description:
    "End the term with the current period. The provider can do so alone while the contract is SUSPENDED, and the customer once an outage has lasted a whole period. Otherwise both must send this in the same period.",
  events: [terminationRequested],
  alwaysAllowed: true,
  objects: contractObject,
  run(ctx, { contract: id }) {
    const contract = requireContract(ctx, id, "ACTIVE", "SUSPENDED");
    const { terms, until } = contract;
    const before = accountOf(contract);
    const by = ctx.acting;
    requireActing(ctx, terms.provider, terms.customer);
    const periods = before.settled + 1;
    check(periods < before.periods, "WRONG_STATUS", { reason: "this is already the last period" });

    const isFinal = terminatesAtOnce(contract, by, ctx.now);
    const account = isFinal
      ? { ...before, periods, terminationBy: undefined }
      : { ...before, terminationBy: by };
    updateRightOfUse(ctx, id, terms, account);
    changeContract(ctx, id, { account });
    ctx.emit(terminationRequested, { contract: id, by, endsAt: isFinal ? until : undefined });
  },
});
