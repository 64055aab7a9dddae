/**
 * SC-2: the state machine of a service contract. Every status except CLOSED and CANCELLED expires at `until`. An
 * open dispute has its own timer. All updates go through `changeContract`, which keeps both timers in sync.
 */
import { Amount, Duration, digestSchema, type Id, must, Nanos, optional } from "@touchmark/core";
import {
  acct,
  type Context,
  check,
  choice,
  closeObject,
  countSchema,
  currencyCode,
  event,
  holds,
  readersOf,
  refuse,
  releaseHold,
  removeDependent,
  requireActing,
  type StateView,
  type TimerName,
} from "@touchmark/engine";
import { unitId } from "../../records/units.ts";
import { changeUnit } from "../../shared/digital-thread/unit-writer.ts";
import {
  CONTRACT_STATUSES,
  type Contract,
  type ContractAccount,
  type ContractTerms,
  closingReason,
  contractId,
  contracts,
} from "./records.ts";

export type ContractId = Id<"ctrt">;

export const contractField = { contract: contractId } as const;

/** Timer names only. The handlers are defined next to the related operations. */
export const TIMERS = {
  offerExpires: { name: "contract.offerExpires", fields: contractField },
  periodEnds: { name: "contract.periodEnds", fields: contractField },
  returnEnds: { name: "contract.returnEnds", fields: contractField },
  reviewEnds: { name: "contract.reviewEnds", fields: contractField },
  rulingTermEnds: { name: "contract.rulingTermEnds", fields: contractField },
} as const;

const TIMER_BY_STATUS = {
  OFFERED: TIMERS.offerExpires,
  ACTIVE: TIMERS.periodEnds,
  SUSPENDED: TIMERS.periodEnds,
  ENDED: TIMERS.returnEnds,
  RETURNED: TIMERS.reviewEnds,
  DISPUTED: undefined,
  CLOSED: undefined,
  CANCELLED: undefined,
} as const satisfies Readonly<Record<Contract["status"], TimerName<typeof contractField> | undefined>>;

/** L-8: the `objects` of every operation on an existing contract. */
export function contractObject({ contract }: { readonly contract: ContractId }): readonly Uint8Array[] {
  return [contract];
}

/** A contract past its deadline is refused even if its timer is still queued (L-11). */
export function requireContract(
  ctx: Context,
  id: ContractId,
  ...statuses: readonly Contract["status"][]
): Contract {
  const contract = ctx.require(contracts, id);
  requireActing(ctx, contract.terms.provider, contract.terms.customer, contract.terms.arbiter);
  if (!statuses.includes(contract.status)) {
    refuse("WRONG_STATUS", { status: contract.status, expected: statuses.join(" or ") });
  }
  check(contract.until === undefined || ctx.now <= contract.until, "DEADLINE_PASSED");
  return contract;
}

export function accountOf({ account }: Contract): ContractAccount {
  return must(account, "the account of an accepted contract");
}

/** Whether the term has started and has not ended. */
export function isRunning({ status }: Contract): boolean {
  return status === "ACTIVE" || status === "SUSPENDED";
}

export function hasOpenDispute({ dispute }: Contract): boolean {
  return dispute?.until !== undefined;
}

/** An emptied hold is deleted. */
export function remainingHold(state: StateView, hold: Id<"hold"> | undefined): Id<"hold"> | undefined {
  return hold !== undefined && state.get(holds, hold) !== undefined ? hold : undefined;
}

type Deadline = readonly [timer: TimerName<typeof contractField> | undefined, due: Nanos | undefined];

function moveTimer(ctx: Context, contract: ContractId, [last, was]: Deadline, [next, due]: Deadline): void {
  if (last === next && was === due) return;
  if (last !== undefined && was !== undefined) ctx.cancelTimer(last, was, { contract });
  if (next !== undefined && due !== undefined) ctx.setTimer(next, due, { contract });
}

export function changeContract(ctx: Context, id: ContractId, change: Partial<Omit<Contract, "terms">>): void {
  const before = ctx.require(contracts, id);
  const after = { ...before, ...change };
  const { status, until, dispute } = after;
  const { rulingTermEnds } = TIMERS;
  ctx.put(contracts, id, after);
  moveTimer(ctx, id, [TIMER_BY_STATUS[before.status], before.until], [TIMER_BY_STATUS[status], until]);
  moveTimer(ctx, id, [rulingTermEnds, before.dispute?.until], [rulingTermEnds, dispute?.until]);
  if (before.status !== status) ctx.emit(statusChanged, { ...partiesOf(id, after.terms), status, until });
}

/** Ends the contract and frees its unit, its parties and their prepaid fees. The caller must empty the escrow. */
export function endContract(
  ctx: Context,
  id: ContractId,
  change: Pick<Contract, "outcome" | "account"> & { readonly status: "CLOSED" | "CANCELLED" },
): void {
  const { terms, account, fees } = ctx.require(contracts, id);
  for (const hold of [fees.provider, fees.customer]) if (hold !== undefined) releaseHold(ctx, hold);
  const released = { escrow: undefined, fees: { provider: undefined, customer: undefined } };
  changeContract(ctx, id, { ...change, ...released, until: undefined });
  changeUnit(ctx, terms.unit, { contract: undefined });
  closeObject(ctx, terms.provider);
  if (account !== undefined) for (const party of [terms.customer, terms.arbiter]) removeDependent(ctx, party);
}

export function partiesOf(contract: ContractId, { provider, customer }: ContractTerms) {
  return { contract, provider, customer };
}

const parties = { ...contractField, provider: acct, customer: acct } as const;
const payment = { ...parties, currency: currencyCode } as const;
const readers = readersOf(contracts, "contract");

/** `item` is the unit. An offer is not part of its digital thread, so the field is not called `unit` (U-1). */
export const offered = event(
  "contract.offered",
  1500,
  { ...parties, arbiter: acct, item: unitId, until: Nanos.schema },
  readers,
);
/** `until` is the deadline of the new status. */
export const statusChanged = event(
  "contract.statusChanged",
  1501,
  { ...parties, status: choice(CONTRACT_STATUSES), until: optional(Nanos.schema) },
  readers,
);
export const funded = event("contract.funded", 1502, { ...payment, amount: Amount.schema }, readers);
/** Statement `number` was written, and `paid` went from the customer's funds to the provider. */
export const billed = event(
  "contract.billed",
  1503,
  { ...payment, number: countSchema, usage: countSchema, paid: Amount.schema, arrears: Amount.schema },
  readers,
);
export const outageReported = event("contract.outageReported", 1504, contractField, readers);
export const restored = event(
  "contract.restored",
  1505,
  { ...contractField, by: acct, outage: Duration.schema },
  readers,
);
/** `endsAt` is the new end of the term. It is absent while the other party still has to agree. */
export const terminationRequested = event(
  "contract.terminationRequested",
  1506,
  { ...contractField, by: acct, endsAt: optional(Nanos.schema) },
  readers,
);
const payouts = { ...payment, toProvider: Amount.schema, refunded: Amount.schema } as const;

/** `toProvider` and `refunded` come from the customer's escrow. */
export const closed = event("contract.closed", 1507, { ...payouts, reason: closingReason }, readers);
/** `arbiter` can rule until `until`. Also emitted when a backup takes over, or the deposit joins the dispute. */
export const rulingRequested = event(
  "contract.rulingRequested",
  1508,
  { ...parties, arbiter: acct, until: Nanos.schema },
  readers,
);
/** `toProvider` and `refunded` divide the held charges. `feeFrom` paid `fee` to the arbiter. */
export const disputeEnded = event(
  "contract.disputeEnded",
  1509,
  {
    ...payouts,
    cancelledArrears: Amount.schema,
    arbiter: acct,
    fee: Amount.schema,
    feeFrom: optional(acct),
    ruling: optional(digestSchema),
  },
  readers,
);
