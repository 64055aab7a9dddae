/** L-55, L-56: limits on the bytes that a participant adds to each node's disk. */

import {
  binary,
  boolean,
  DAY,
  equalBytes,
  HOUR,
  ID_BYTES,
  type Id,
  type Nanos,
  optional,
  tuple,
  type ValueOf,
} from "@touchmark/core";
import { ENGINE_KEYSPACES } from "../../records/engine.ts";
import { countSchema, levelAt, rateUsage, withCharge } from "../../records/fields.ts";
import { acct, keys, limitFor, type Participant, participants } from "../../records/identity.ts";
import { type LimitName, RAISED_LIMIT_FIELDS } from "../../records/parameter-definitions.ts";
import { CHAIN_PARAMETERS, parameters } from "../../records/parameters.ts";
import { keyspace, type StateView } from "../../store/keyspace.ts";
import { keyParties, membersAnd } from "../../store/visibility.ts";
import { TRANSACTION_BYTES_MAX } from "../transaction.ts";
import { readValidatorSet, type StateWriter } from "../validators.ts";
import {
  type Charged,
  CUSTOMER_QUOTA,
  chargedSchema,
  groupOf,
  isManaged,
  isShared,
  KEYS_PER_SHARED_QUOTA,
  type Payer,
  payerSchema,
} from "./quota.ts";

const KIB = 1_024;
const MIB = KIB * KIB;

/** The daily size of a reserve, of a budget that cannot be raised, and of a suspended or closed account's. */
export const SMALL_BUDGET_BYTES = 8 * MIB;

/** A validator accepts a client's transaction while the level is at most this. */
export const CLIENT_LEVEL_MAX: bigint = HOUR;

/**
 * The limit for other validators' transactions, and for execution. It is higher, so that a transaction that one
 * validator has accepted is not rejected later because others accepted some at the same time.
 */
export const LEVEL_MAX: bigint = 2n * HOUR;

/** A transaction can cause a block of its own, with a cut, a certificate and batches from every validator. */
const BLOCK_BYTES = 2_048;
const BLOCK_BYTES_PER_VALIDATOR = 1_024;

/** An allowance for the record and the events of one run of a repeating timer, with their copies in the index. */
const TIMER_OUTPUT_BYTES = 4_096;

const budgetId = tuple({
  payer: chargedSchema,
  /** L-57: the budget for essential transactions. */
  isReserve: boolean,
  /** Set for one key's or one managed account's part of a shared budget. */
  key: optional(binary(ID_BYTES, 32)),
});
export type BudgetId = ValueOf<typeof budgetId>;

/** Each budget's level. Its rate is in bytes per day. */
export const budgetUsage = keyspace(
  "budgetUsage",
  ENGINE_KEYSPACES.budgetUsage,
  budgetId,
  rateUsage,
  keyParties("the participant", ({ payer }) => [payer?.account]),
  "blinded",
);

/** L-56: the bytes of state that a participant has added. Unregistered keys share one entry. */
export const stateUsage = keyspace(
  "stateUsage",
  ENGINE_KEYSPACES.stateUsage,
  tuple({ account: optional(acct) }),
  countSchema,
  keyParties("the participant", ({ account }) => [account]),
  "blinded",
);

/** I-26: what each kind of a customer's key may add without the shared budgets. These bytes do not refill with time. */
const CUSTOMER_ALLOWANCE = { anyBytes: 256 * KIB, essentialBytes: 128 * KIB } as const;

/** The last transaction that an allowance pays for can exceed it. */
export const ALLOWANCE_BYTES_MAX: number =
  CUSTOMER_ALLOWANCE.anyBytes + CUSTOMER_ALLOWANCE.essentialBytes + TRANSACTION_BYTES_MAX;

/** I-26: how much of its allowance each kind of a customer's key has used. */
export const allowanceUsage = keyspace(
  "allowanceUsage",
  ENGINE_KEYSPACES.allowanceUsage,
  payerSchema,
  countSchema,
  keyParties("the participant", ({ account }) => [account]),
  "blinded",
);

/** The transactions for which the rest of an allowance pays. */
export function allowanceStageOf(used: number): "any" | "essential" | "none" {
  const { anyBytes, essentialBytes } = CUSTOMER_ALLOWANCE;
  if (used < anyBytes) return "any";
  return used < anyBytes + essentialBytes ? "essential" : "none";
}

/** The limits that governance has raised for one participant. A value below the parameter has no effect. */
export const raisedLimits = keyspace(
  "raisedLimits",
  ENGINE_KEYSPACES.raisedLimits,
  acct,
  tuple(RAISED_LIMIT_FIELDS),
  membersAnd({
    who: "The participant and, for a registrar, the customers that share its budget",
    includes: (member, { key }) =>
      [member.id, member.state.get(participants, member.id)?.registrar].some(
        (it) => it && equalBytes(it, key),
      ),
  }),
);

/** The limit that applies to a participant, in the parameter's unit. */
export function limitOf(
  state: StateView,
  account: Id<"acct"> | undefined,
  name: LimitName,
  participant: Participant | undefined = account && state.get(participants, account),
): number {
  const { number, defaultValue } = CHAIN_PARAMETERS[name];
  const value = Number(state.get(parameters, number)?.value ?? defaultValue);
  if (name !== "quotaOps") {
    return withRaise(state, account, participant, name, limitFor(participant, name, value));
  }
  const quota = withRaise(state, account, participant, name, value);
  return groupOf(participant) === undefined ? quota : Math.min(quota, CUSTOMER_QUOTA.full);
}

/** The `general` limit, unless governance has given the participant a higher one. */
export function withRaise(
  state: Pick<StateView, "get">,
  account: Id<"acct"> | undefined,
  participant: Participant | undefined,
  name: LimitName,
  general: number,
): number {
  if (account === undefined || participant?.hasRaisedLimits !== true) return general;
  return Math.max(general, state.get(raisedLimits, account)?.[name] ?? 0);
}

/** A participant's daily budget or state quota, in bytes. */
export function storageLimitOf(
  state: StateView,
  account: Id<"acct"> | undefined,
  name: "dailyBudgetMiB" | "stateQuotaMiB",
): number {
  return limitOf(state, account, name) * MIB;
}

export interface Budget {
  readonly id: BudgetId;
  readonly bytesPerDay: number;
}

/** The budgets that pay for one key's transactions. */
export interface Allowance {
  /** A transaction is charged to all of these. */
  readonly regular: readonly Budget[];
  /** These replace `regular` for a renewal, so that a server's renewals and its other work cannot stop each other. */
  readonly renewals?: readonly Budget[] | undefined;
  /** L-57: pays for essential transactions while a regular budget is used up. */
  readonly reserve: Budget;
  /** The bytes charged for each transaction and timer, in addition to its own size. */
  readonly overhead: number;
}

/** The other kinds of key can send only a few operations. */
const BUSINESS_KEYS: ReadonlySet<Payer["by"]> = new Set(["key", "session", "machine", "staff", "appointee"]);

/** A company has many more people than servers, and each sends less. */
const APPOINTEES_PER_BUDGET = 8;

/** The daily budget that applies to a participant with this status, whose limit is `limit` bytes. */
function dailyBudgetOf(status: Participant["status"] | undefined, limit: number): number {
  return status === "SUSPENDED" || status === "CLOSED" ? SMALL_BUDGET_BYTES : limit;
}

function bytesPerDayOf(state: StateView, payer: Charged, participant: Participant | undefined): number {
  if (payer !== undefined && !BUSINESS_KEYS.has(payer.by)) return SMALL_BUDGET_BYTES;
  return dailyBudgetOf(
    participant?.status,
    limitOf(state, payer?.account, "dailyBudgetMiB", participant) * MIB,
  );
}

/** The budget that all keys of one kind share. */
export function budgetOf(
  state: StateView,
  payer: Charged,
  participant: Participant | undefined = payer && state.get(participants, payer.account),
): Budget {
  return {
    id: { payer, isReserve: false, key: undefined },
    bytesPerDay: bytesPerDayOf(state, payer, participant),
  };
}

function blockOverhead(state: StateView): number {
  return BLOCK_BYTES + BLOCK_BYTES_PER_VALIDATOR * readValidatorSet(state).current.length;
}

export function allowanceOf(state: StateView, charged: Charged, sender: Uint8Array): Allowance {
  // Anyone can create accounts that no registrar has accepted, so they share the budget of unregistered keys.
  const participant = charged && state.get(participants, charged.account);
  const wasAccepted = participant?.memberSince !== undefined || participant?.registrar !== undefined;
  const payer = wasAccepted ? charged : undefined;
  const budget = budgetOf(state, payer, payer && participant);
  const regular = [budget];
  // L-55: one stolen key must not be able to stop the others.
  if (payer !== undefined && isShared(payer)) {
    regular.push({
      id: { payer, isReserve: false, key: isManaged(payer) ? state.get(keys, sender)?.id : sender },
      bytesPerDay:
        budget.bytesPerDay / (payer.by === "appointee" ? APPOINTEES_PER_BUDGET : KEYS_PER_SHARED_QUOTA),
    });
  }
  const registrar = sharingRegistrarOf(participant);
  const stage = payer && registrar ? allowanceStageOf(state.get(allowanceUsage, payer) ?? 0) : "any";
  const customers = registrar && ({ account: registrar, by: "customers" } as const);
  if (stage !== "any") regular.push(sharedBudgetOf(state, customers));
  const reserve = { payer: stage === "none" ? customers : payer, isReserve: true, key: undefined };
  const renewer = payer?.by === "staff" ? ({ ...payer, by: "renewals" } as const) : undefined;
  return {
    regular,
    renewals: renewer && regular.map((it) => ({ ...it, id: { ...it.id, payer: renewer } })),
    reserve: { id: reserve, bytesPerDay: SMALL_BUDGET_BYTES },
    overhead: blockOverhead(state),
  };
}

function sharedBudgetOf(state: StateView, payer: Charged): Budget {
  const { number, defaultValue } = CHAIN_PARAMETERS.customerBudgetMiB;
  const bytesPerDay = Number(state.get(parameters, number)?.value ?? defaultValue) * MIB;
  return { id: { payer, isReserve: false, key: undefined }, bytesPerDay };
}

/** I-26: the shared budget, if a charge is too large for the rest of a customer's allowance. */
export function overflowBudgetOf(state: StateView, payer: Charged, bytes: number): Budget | undefined {
  if (payer === undefined || bytes <= TRANSACTION_BYTES_MAX) return undefined;
  const account = sharingRegistrarOf(state.get(participants, payer.account));
  const isTooLarge = (state.get(allowanceUsage, payer) ?? 0) + bytes > ALLOWANCE_BYTES_MAX;
  return account && isTooLarge ? sharedBudgetOf(state, { account, by: "customers" }) : undefined;
}

/** I-26: the registrar whose shared budgets limit a participant that was never verified. Closing does not end that. */
function sharingRegistrarOf(participant: Participant | undefined): Id<"acct"> | undefined {
  return participant?.memberSince === undefined ? participant?.registrar : undefined;
}

/** I-26: counts a customer's transaction against its allowance, unless a shared budget has paid for it. */
export function chargeAllowance(
  state: StateWriter,
  payer: Charged,
  paid: readonly Budget[],
  bytes: number,
): void {
  if (payer === undefined || sharingRegistrarOf(state.get(participants, payer.account)) === undefined) return;
  if (paid.some(isSharedByCustomers)) return;
  state.put(allowanceUsage, payer, (state.get(allowanceUsage, payer) ?? 0) + bytes);
}

export function isSharedByCustomers({ id }: Budget): boolean {
  return id.payer?.by === "customers";
}

/** L-57: how much of the reserve a transaction may use. A renewal of devices uses none. */
export type ReserveShare = "all" | "half" | "none" | "renewals";

/** The levels and the limit that the ledger, a validator or a client applies to one transaction. */
export interface BudgetCheck {
  readonly levelMax: bigint;
  levelOf(budget: Budget): bigint;
  /** Called only when needed, because it may decode the transaction. */
  reserveShare(): ReserveShare;
}

/** How far the reserve's level is above its limit. Undefined if the reserve never pays for the transaction. */
function reserveExcess({ regular, reserve }: Allowance, check: BudgetCheck): bigint | undefined {
  const share = check.reserveShare();
  if (share === "none" || share === "renewals") return undefined;
  // I-26: the rest of a customer's allowance does not refill, so it is kept for essential transactions.
  if (share === "half" && regular.some(isSharedByCustomers)) return undefined;
  return check.levelOf(reserve) - (share === "half" ? check.levelMax / 2n : check.levelMax);
}

export function mayUseReserve(allowance: Allowance, check: BudgetCheck): boolean {
  if (check.levelOf(allowance.reserve) > check.levelMax) return false;
  const excess = reserveExcess(allowance, check);
  return excess !== undefined && excess <= 0n;
}

export function regularBudgets({ regular, renewals }: Allowance, check: BudgetCheck): readonly Budget[] {
  return renewals !== undefined && check.reserveShare() === "renewals" ? renewals : regular;
}

/** The budgets that pay for a transaction, or undefined if they are used up. */
export function selectBudgets(allowance: Allowance, check: BudgetCheck): readonly Budget[] | undefined {
  const regular = regularBudgets(allowance, check);
  if (regular.every((it) => check.levelOf(it) <= check.levelMax)) return regular;
  return mayUseReserve(allowance, check) ? [allowance.reserve] : undefined;
}

/** How long it takes until `selectBudgets` accepts the transaction, if nothing else is charged. */
export function budgetWait(allowance: Allowance, check: BudgetCheck): bigint {
  const regular = regularBudgets(allowance, check)
    .map((it) => check.levelOf(it) - check.levelMax)
    .reduce((max, it) => (it > max ? it : max), 0n);
  const reserve = reserveExcess(allowance, check) ?? regular;
  if (reserve <= 0n) return 0n;
  return reserve < regular ? reserve : regular;
}

/** How much a charge of this many bytes raises the budget's level. */
export function levelOfBytes({ bytesPerDay }: Pick<Budget, "bytesPerDay">, bytes: number): bigint {
  return (BigInt(bytes) * DAY) / BigInt(bytesPerDay);
}

export function budgetLevel(state: StateView, { id, bytesPerDay }: Budget, now: bigint): bigint {
  return levelAt(state.get(budgetUsage, id), bytesPerDay, now);
}

export function chargeBudget(state: StateWriter, budget: Budget, bytes: number, now: Nanos): void {
  const { id, bytesPerDay } = budget;
  state.put(
    budgetUsage,
    id,
    withCharge(state.get(budgetUsage, id), bytesPerDay, levelOfBytes(budget, bytes), now),
  );
}

/** The charge for one run of a repeating timer. */
export function repeatedTimerBytes(state: StateView): number {
  return blockOverhead(state) + TIMER_OUTPUT_BYTES;
}
