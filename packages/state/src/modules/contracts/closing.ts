/** The end of a contract: the final reading, the return of the unit, disputes, and the release of the deposit. */
import { Amount, boolean, type Digest, digestSchema, type Id, must } from "@touchmark/core";
import { fromNow, requireActing } from "../../engine/checks.ts";
import { type Context, operation, timer } from "../../engine/module.ts";
import { check } from "../../engine/refusal.ts";
import { postponeUntil } from "../../engine/timers/outages.ts";
import { choice } from "../../records/fields.ts";
import { units } from "../../records/units.ts";
import { type Dispute, deadlineExtended, extendDispute, requireArbiter } from "../arbitration/disputes.ts";
import { granted } from "../file-lifecycle/grants.ts";
import { addDependent, removeDependent } from "../identity/guards.ts";
import { postHold, releaseHold } from "../payments/money.ts";
import { changeUnit, emitUnitEvent } from "../unit-lifecycle/digital-thread.ts";
import { contractEnded } from "../unit-lifecycle/events.ts";
import { endOffer, isHeldBy } from "../unit-lifecycle/transitions.ts";
import { clampAmount, periodEnd, unreadCharges } from "./billing.ts";
import {
  accountOf,
  billed,
  type ContractId,
  changeContract,
  closed,
  contractField,
  contractObject,
  endContract,
  partiesOf,
  requireContract,
  statusChanged,
  TIMERS,
} from "./lifecycle.ts";
import { periodEnds, requireRecentReading, writeStatement } from "./periods.ts";
import { type Contract, type ContractOutcome, contracts, rightsOfUse } from "./records.ts";

const CLOSING_EVENTS = [statusChanged, closed, contractEnded] as const;

interface Closing {
  readonly reason: ContractOutcome["reason"];
  /** What the provider receives in addition to the arrears. */
  readonly award: Amount;
  /** The party that pays the arbiter's fee, if the arbiter ruled. */
  readonly feeFrom?: "provider" | "customer";
  readonly ruling?: Digest;
  readonly isReturned: boolean;
}

/** SC-11: pays the arbiter, then the provider, and refunds the rest of both holds. */
function closeContract(ctx: Context, id: ContractId, closing: Closing): void {
  const { reason, award, feeFrom, ruling, isReturned } = closing;
  const contract = ctx.require(contracts, id);
  const { terms, escrow, bond } = contract;
  const { provider, arbiter, arbiterFee, currency, unit } = terms;
  const account = accountOf(contract);
  const fee = feeFrom === undefined ? Amount.of(0) : arbiterFee;
  if (fee > 0)
    postHold(ctx, must(feeFrom === "provider" ? bond : escrow, "a hold for the fee"), arbiter, fee);
  if (bond !== undefined && feeFrom !== "provider") releaseHold(ctx, bond);
  const held = account.funds + terms.deposit + (feeFrom === "customer" ? 0 : arbiterFee);
  const owed = BigInt(account.arrears) + BigInt(award) - BigInt(account.overpaid);
  const toProvider = Amount.of(Math.min(clampAmount(owed), held));
  const refunded = Amount.of(held - toProvider);
  if (escrow !== undefined && held > 0) {
    postHold(ctx, escrow, provider, toProvider);
    if (refunded > 0) releaseHold(ctx, escrow);
  }
  endContract(ctx, id, {
    status: "CLOSED",
    account: { ...account, funds: Amount.of(0), arrears: clampAmount(owed - BigInt(toProvider)) },
    outcome: { at: ctx.now, reason, toProvider, refunded, ruling },
  });
  const payments = { currency, toProvider, refunded, arbiter, fee, feeFrom: feeFrom && terms[feeFrom] };
  ctx.emit(closed, { ...partiesOf(id, terms), reason, ...payments });
  // A third party, such as a carrier, keeps custody until it hands the unit over itself.
  if (isReturned && isHeldBy(ctx.require(units, unit), terms.customer)) {
    endOffer(ctx, unit);
    changeUnit(ctx, unit, { custodian: provider });
  }
  emitUnitEvent(ctx, contractEnded, { unit, contract: id });
}

/** L-53: the `refund` of an accepted contract. The provider still receives the arrears. */
function refundContract(ctx: Context, { contract: id }: { readonly contract: ContractId }): void {
  ctx.remove(rightsOfUse, ctx.require(contracts, id).terms.unit);
  closeContract(ctx, id, { reason: "refunded", award: Amount.of(0), isReturned: false });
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
  fields: contractField,
  who: "The customer",
  rights: { staff: [], session: "scoped", essential: true },
  description:
    "Declare that you have returned the unit after the term. A metered contract needs a recent reading from after the term, and all usage up to it is billed.",
  codes: ["CONTRACT_READING_MISSING"],
  events: [billed, statusChanged],
  alwaysAllowed: true,
  objects: contractObject,
  run(ctx, { contract: id }) {
    const contract = requireContract(ctx, id, "ENDED");
    const { terms } = contract;
    requireActing(ctx, terms.customer);
    requireRecentReading(ctx, terms, periodEnd(terms, accountOf(contract), accountOf(contract).periods));
    const account = { ...writeStatement(ctx, id), returnedAt: ctx.now };
    changeContract(ctx, id, { account, status: "RETURNED", until: fromNow(ctx, "contractReturnTerm") });
  },
});

export const acceptReturn = operation({
  name: "contract.acceptReturn",
  number: 1508,
  fields: contractField,
  who: "The provider",
  rights: { staff: [], session: "scoped", essential: true },
  description:
    "Accept the returned unit and close the contract, also if the return is disputed. Arrears are paid from the deposit, and the rest of the escrow goes back to the customer.",
  events: CLOSING_EVENTS,
  alwaysAllowed: true,
  objects: contractObject,
  run(ctx, { contract: id }) {
    const contract = requireContract(ctx, id, "RETURNED", "DISPUTED");
    requireActing(ctx, contract.terms.provider);
    check(accountOf(contract).returnedAt !== undefined, "WRONG_STATUS", {
      reason: "the customer has not returned the unit with a final reading",
    });
    closeContract(ctx, id, { reason: "accepted", award: Amount.of(0), isReturned: true });
  },
});

export const reviewEnds = timer({
  ...TIMERS.reviewEnds,
  number: 1503,
  description:
    "Close a contract whose return the provider neither accepted nor disputed, as if it had accepted.",
  events: CLOSING_EVENTS,
  run(ctx, { contract: id }) {
    closeContract(ctx, id, { reason: "unanswered", award: Amount.of(0), isReturned: true });
  },
  postpone: (ctx, { contract }, by) => postponeUntil(ctx, contracts, contract, by),
  refund: refundContract,
});

// SC-10: disputes.

/** Usage reported so far is billed first, so that the amounts before the arbiter can no longer change. */
function openDispute(ctx: Context, id: ContractId, by?: Id<"acct">, digest?: Digest): void {
  if (ctx.require(contracts, id).status === "ENDED") writeStatement(ctx, id);
  const until = fromNow(ctx, "rulingTerm");
  changeContract(ctx, id, { dispute: { by, at: ctx.now, digest }, status: "DISPUTED", until });
}

export const dispute = operation({
  name: "contract.dispute",
  number: 1509,
  fields: { ...contractField, digest: digestSchema },
  who: "The customer before the return, or the provider after it",
  rights: { staff: [], session: "scoped", essential: true },
  description:
    "Ask the arbiter to decide on the deposit. `digest` identifies your statement. The customer disputes if it cannot get a final reading, and the provider if the unit is missing or damaged.",
  events: [billed, statusChanged],
  alwaysAllowed: true,
  objects: contractObject,
  run(ctx, { contract: id, digest }) {
    const { terms, status } = requireContract(ctx, id, "ENDED", "RETURNED");
    // The provider must wait for the return. An earlier dispute would make the default (SC-10) favour it.
    requireActing(ctx, status === "ENDED" ? terms.customer : terms.provider);
    openDispute(ctx, id, ctx.acting, digest);
  },
});

export const returnEnds = timer({
  ...TIMERS.returnEnds,
  number: 1502,
  description: "Open a dispute if the customer has not returned the unit with a final reading in time.",
  events: [billed, ...CLOSING_EVENTS],
  run: (ctx, { contract }) => openDispute(ctx, contract),
  postpone: (ctx, { contract }, by) => postponeUntil(ctx, contracts, contract, by),
  refund: refundContract,
});

/** SC-10: the deposit, and the cap for every period that no reading covers. */
export function awardLimit(contract: Contract): Amount {
  const { terms } = contract;
  return clampAmount(BigInt(terms.deposit) + BigInt(unreadCharges(terms, accountOf(contract))));
}

export const rule = operation({
  name: "contract.rule",
  number: 1510,
  fields: {
    ...contractField,
    award: Amount.schema,
    feeFrom: choice(["provider", "customer"]),
    isReturned: boolean,
    digest: digestSchema,
  },
  who: "The contract's arbiter",
  rights: { staff: [], session: "scoped", essential: true },
  description:
    "Close a disputed contract. The provider receives the arrears and `award`, which is at most the deposit plus the cap for periods without readings. `feeFrom` pays your fee. If `isReturned`, custody passes to the provider. `digest` identifies your reasons.",
  codes: ["AWARD_TOO_HIGH"],
  events: CLOSING_EVENTS,
  alwaysAllowed: true,
  objects: contractObject,
  run(ctx, { contract: id, award, feeFrom, isReturned, digest }) {
    const contract = requireContract(ctx, id, "DISPUTED");
    requireArbiter(ctx, contract.terms.arbiter);
    const max = awardLimit(contract);
    check(award <= max, "AWARD_TOO_HIGH", { max, currency: contract.terms.currency });
    closeContract(ctx, id, { reason: "ruled", award, feeFrom, isReturned, ruling: digest });
  },
});

function disputeOf(ctx: Context, id: ContractId): Dispute {
  const contract = ctx.require(contracts, id);
  const { terms, dispute: opened } = contract;
  return {
    case: { kind: "contract", id },
    sides: [terms.provider, terms.customer],
    arbiter: terms.arbiter,
    documents: opened?.by && opened.digest ? [[opened.by, opened.digest]] : [],
    appoint(arbiter) {
      removeDependent(ctx, terms.arbiter);
      addDependent(ctx, arbiter);
      ctx.put(contracts, id, { ...contract, terms: { ...terms, arbiter } });
    },
  };
}

export const rulingTermEnds = timer({
  ...TIMERS.rulingTermEnds,
  number: 1504,
  description:
    "Close a dispute that the arbiter did not decide. A customer that returned the unit with a final reading gets the deposit back. Otherwise the provider receives it, and the cap for every period without readings.",
  events: [...CLOSING_EVENTS, granted, deadlineExtended],
  run(ctx, { contract: id }): void {
    if (extendDispute(ctx, rulingTermEnds, { contract: id }, disputeOf(ctx, id))) return;
    const contract = ctx.require(contracts, id);
    const award = accountOf(contract).returnedAt === undefined ? awardLimit(contract) : Amount.of(0);
    // The provider has not agreed that it has the unit, so custody stays where it is.
    closeContract(ctx, id, { reason: "undecided", award, isReturned: false });
  },
  postpone: (ctx, { contract }, by) => postponeUntil(ctx, contracts, contract, by),
  refund: refundContract,
});
