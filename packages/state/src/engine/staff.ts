/**
 * I-21 to I-23: the checks and records that follow the last operation of a staff member's transaction. They run
 * outside the handlers, so a handler that catches a refusal cannot mistake a limit for a failure of its own step.
 */
import {
  Amount,
  addNanos,
  encode,
  equalBytes,
  type Id,
  list,
  must,
  Nanos,
  type Schema,
  valueAt,
} from "@touchmark/core";
import { delegations, SPENDING_STEPS, type Staff } from "../records/identity.ts";
import {
  type ApprovalRequest,
  type Outflow,
  STAFF_ACTIONS_MAX,
  STAFF_LOG_MAX,
  type StaffAction,
  spentBy,
  staffActions,
  staffLog,
} from "../records/staff.ts";
import { staffAccess } from "../store/rights.ts";
import type { Actor } from "./actor.ts";
import type { Context, Operation } from "./module.ts";
import { check, refuse } from "./refusal.ts";
import type { Named, Registry } from "./registry.ts";
import { OPS_MAX } from "./transaction.ts";

export const STAFF_CHECK: Pick<Operation, "name" | "codes"> = {
  name: "staff limit",
  codes: ["APPROVAL_NEEDED", "APPROVAL_MISMATCH", "APPROVER_LIMIT", "COST_ABOVE_CAP", "COST_UNKNOWN"],
};

/** What a staff member's operations have done so far. */
export type StaffEffect =
  | ({ readonly kind: "outflow" } & Outflow)
  | { readonly kind: "unmeasured" }
  | { readonly kind: "onlyUnderCap"; readonly effect: StaffEffect }
  | { readonly kind: "cap"; readonly cost: Outflow | undefined }
  | { readonly kind: "created"; readonly opIndex: number; readonly id: Uint8Array };

/** The kinds of new record that get a list of actions. Other records get one when an operation names them. */
export const TRACKED_ID_KINDS: readonly string[] = ["ordr", "pord", "ship", "crdn", "rfq", "job", "file"];

/** The encoding of the operations in an approval request. The approval itself is one more operation. */
export function requestedOperations(registry: Pick<Registry, "operationSchema">): Schema<readonly Named[]> {
  return list(registry.operationSchema, 0, OPS_MAX - 1);
}

export function finishStaffTransaction(
  ctx: Context,
  registry: Registry,
  { staffRoles, approval, delegate }: Actor,
  ops: readonly Named[],
  effects: readonly StaffEffect[],
): void {
  const cost = totalOutflow(effects);
  const roles = must(staffRoles, "the roles of a staff member");
  const operations = ops.map((it) => registry.operation(it.kind));
  const needsApproval = operations.some(
    (it) => staffAccess(roles, valueAt(it.rights, ctx.version)) === "withApproval",
  );
  for (const cap of effects.filter((it) => it.kind === "cap")) {
    const all = effects.map((it) => (it.kind === "onlyUnderCap" ? it.effect : it));
    check(
      !needsApproval && isMeasured(all) && !operations.some((it) => valueAt(it.isDisposal, ctx.version)),
      "COST_UNKNOWN",
    );
    const total = totalOutflow(all);
    check(isWithin(total, cap.cost), "COST_ABOVE_CAP", { ...total });
  }
  if (approval === undefined) {
    if (needsApproval || !isMeasured(effects) || !chargeLimit(ctx, delegate, cost))
      refuse("APPROVAL_NEEDED", { ...cost });
  } else {
    requireAsRequested(registry, approval, ops.slice(1), cost);
    if (!chargeLimit(ctx, delegate, cost)) refuse("APPROVER_LIMIT", { ...cost });
  }
  const who = {
    by: must(ctx.delegate, "the staff member"),
    approvedBy: approval && (delegate ?? ctx.acting),
    at: ctx.now,
  };
  for (const [opIndex, op] of ops.entries()) {
    const { number: operation, objects } = registry.operation(op.kind);
    const created = effects.flatMap((it) => (it.kind === "created" && it.opIndex === opIndex ? [it.id] : []));
    for (const record of [...(objects?.(op, ctx.version) ?? []), ...created])
      addAction(ctx, record, { ...who, operation });
  }
  const last = operations.findLast((it) => valueAt(it.isUnlogged, ctx.version) !== true);
  if (last === undefined) return;
  const entry = { ...who, operation: last.number, cost, txid: ctx.cause };
  ctx.put(staffLog, ctx.acting, [...(ctx.get(staffLog, ctx.acting) ?? []), entry].slice(-STAFF_LOG_MAX));
}

function isMeasured(effects: readonly StaffEffect[]): boolean {
  return !effects.some((it) => it.kind === "unmeasured");
}

function addAction(ctx: Context, record: Uint8Array, action: StaffAction): void {
  const key = { company: ctx.acting, record };
  ctx.put(staffActions, key, [...(ctx.get(staffActions, key) ?? []), action].slice(-STAFF_ACTIONS_MAX));
}

function totalOutflow(effects: readonly StaffEffect[]): Outflow | undefined {
  const outflows = effects.filter((it) => it.kind === "outflow");
  const currency = outflows[0]?.currency;
  if (currency === undefined) return undefined;
  check(
    outflows.every((it) => it.currency === currency),
    "NOT_PERMITTED",
    { reason: "staff can spend only one currency per transaction" },
  );
  const amount = outflows.reduce((sum, it) => sum + it.amount, 0);
  return Amount.is(amount) ? { currency, amount } : refuse("OVERFLOW");
}

function requireAsRequested(
  registry: Registry,
  request: ApprovalRequest,
  ops: readonly Named[],
  cost: Outflow | undefined,
): void {
  check(equalBytes(encode(requestedOperations(registry), ops), request.operations), "APPROVAL_MISMATCH");
  check(isWithin(cost, request.cost), "APPROVAL_MISMATCH", { ...cost });
}

function isWithin(cost: Outflow | undefined, max: Outflow | undefined): boolean {
  return cost === undefined || (cost.currency === max?.currency && cost.amount <= max.amount);
}

/** Returns false if the limit is too low. The company's own key, which is no delegate, has no limit. */
function chargeLimit(ctx: Context, member: Id<"acct"> | undefined, cost: Outflow | undefined): boolean {
  if (member === undefined || cost === undefined) return true;
  const staff = staffRecord(ctx, ctx.acting, member);
  const spent = withSpent(staff, ctx.now, cost);
  if (spent === undefined) return false;
  updateStaff(ctx, ctx.acting, member, { spent });
  return staff.appointedBy === undefined || chargeCap(ctx, staff.appointedBy.administrator, cost);
}

/** I-31: the administrator's record holds the total, so replacing an appointee does not reset it. */
function chargeCap(ctx: Context, administrator: Id<"acct">, cost: Outflow): boolean {
  const { administers, period } = staffRecord(ctx, ctx.acting, administrator);
  const bounds = must(administers, "the bounds of an administrator");
  const spent = withSpent({ limit: bounds.cap, spent: bounds.spent, period }, ctx.now, cost);
  if (spent !== undefined) updateStaff(ctx, ctx.acting, administrator, { administers: { ...bounds, spent } });
  return spent !== undefined;
}

export function staffRecord(ctx: Context, from: Id<"acct">, to: Id<"acct">): Staff {
  return must(ctx.require(delegations, { from, to }).staff, "the terms of a staff member");
}

export function updateStaff(ctx: Context, from: Id<"acct">, to: Id<"acct">, changes: Partial<Staff>): void {
  const staff = { ...staffRecord(ctx, from, to), ...changes };
  ctx.put(delegations, { from, to }, { ...ctx.require(delegations, { from, to }), staff });
}

/**
 * An amount counts for at least one whole period, so the limit holds in every window of that length. Amounts
 * from the same step of the period share an entry, which bounds the list. Undefined if the limit is too low.
 */
function withSpent(
  { limit, spent, period }: Pick<Staff, "limit" | "spent" | "period">,
  now: Nanos,
  { currency, amount }: Outflow,
): Staff["spent"] | undefined {
  if (limit?.currency !== currency || amount > limit.amount - spentBy({ spent }, now)) return undefined;
  const step = period / BigInt(SPENDING_STEPS) + 1n;
  const until = addNanos(Nanos.of(now - (now % step) + step), period);
  const current = spent.filter((it) => now <= it.until);
  const last = current.at(-1);
  return last?.until === until
    ? current.with(-1, { until, amount: Amount.of(last.amount + amount) })
    : [...current, { until, amount }];
}
