/**
 * I-21 to I-23: the checks and records that follow the last operation of a staff member's transaction. They run
 * outside the handlers, so a handler that catches a refusal cannot mistake a limit for a failure of its own step.
 */
import {
  Amount,
  addNanos,
  assert,
  DAY,
  encode,
  equalBytes,
  type Id,
  list,
  must,
  Nanos,
  Quantity,
  type Schema,
} from "@touchmark/core";
import { delegations, type GoodsEffectName, SPENDING_STEPS, type Staff } from "../records/identity.ts";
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
import type { GoodsEffect } from "./limits/goods-reports.ts";
import type { Context, Operation } from "./module.ts";
import type { Named } from "./named.ts";
import { check, refuse } from "./refusal.ts";
import type { Registry } from "./registry.ts";
import { OPS_MAX } from "./transaction.ts";

export const STAFF_CHECK: Pick<Operation, "name" | "codes"> = {
  name: "staff limit",
  codes: [
    "APPROVAL_NEEDED",
    "APPROVAL_MISMATCH",
    "APPROVER_GRANT",
    "APPROVER_LIMIT",
    "COST_ABOVE_CAP",
    "COST_UNKNOWN",
  ],
};

/** What a staff member's operations have done so far. */
export type StaffEffect =
  | ({ readonly kind: "outflow" } & Outflow)
  | ({ readonly kind: "goods" } & GoodsEffect)
  | { readonly kind: "unmeasured" }
  | { readonly kind: "onlyUnderCap"; readonly effect: StaffEffect }
  | { readonly kind: "cap"; readonly cost: Outflow | undefined }
  | { readonly kind: "created"; readonly opIndex: number; readonly id: Uint8Array };

/** I-21: `effects` are those of one operation. It is a fault if they contradict a declaration of no cost. */
export function assertDeclaredCost({ name, staffCost }: Operation, effects: readonly StaffEffect[]): void {
  const isDeclaredFree = staffCost !== undefined && "none" in staffCost;
  if (!isDeclaredFree) return;

  const isFree = effects.every((it) => it.kind === "cap" || it.kind === "created");
  assert(isFree, `${name} has counted a cost, but declares none. Change its "staffCost"`);
}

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

  // Warnings are the work of the role `quality`, and must not wait for an approver.
  const goods = effects
    .filter((it) => it.kind === "goods")
    .filter((it) => it.effect !== "warning" || !roles.includes("quality"));
  const effect = findUngranted(ctx, goods)?.effect;
  const cause = effect && { effect };
  const needsApproval =
    effect !== undefined || operations.some((it) => staffAccess(roles, it.rights) === "withApproval");

  for (const cap of effects.filter((it) => it.kind === "cap")) {
    const all = effects.map((it) => (it.kind === "onlyUnderCap" ? it.effect : it));
    const isCostKnown = !needsApproval && isMeasured(all) && !operations.some((it) => it.isDisposal);
    check(isCostKnown, "COST_UNKNOWN", { ...cause });
    const total = totalOutflow(all);
    check(isWithin(total, cap.cost), "COST_ABOVE_CAP", { ...total });
  }

  if (approval === undefined) {
    const mayActAlone = !needsApproval && isMeasured(effects);
    if (!mayActAlone || !chargeLimit(ctx, delegate, cost)) {
      refuse("APPROVAL_NEEDED", { ...cost, ...cause, ...totalsOf(goods) });
    }
  } else {
    requireAsRequested(registry, approval, ops.slice(1), cost);
    check(effect === undefined, "APPROVER_GRANT", { ...cause });
    if (!chargeLimit(ctx, delegate, cost)) refuse("APPROVER_LIMIT", { ...cost });
  }

  const who = {
    by: must(ctx.delegate, "the staff member"),
    approvedBy: approval && (delegate ?? ctx.acting),
    at: ctx.now,
  };
  recordActions(ctx, registry, ops, effects, who);

  const last = operations.findLast((it) => it.isUnlogged !== true);
  if (last === undefined) return;
  const entry = { ...who, operation: last.number, cost, txid: ctx.cause };
  const log = ctx.get(staffLog, ctx.acting) ?? [];
  ctx.put(staffLog, ctx.acting, [...log, entry].slice(-STAFF_LOG_MAX));
}

/** Notes who acted on each record that an operation names or has created. */
function recordActions(
  ctx: Context,
  registry: Registry,
  ops: readonly Named[],
  effects: readonly StaffEffect[],
  who: Omit<StaffAction, "operation">,
): void {
  for (const [opIndex, op] of ops.entries()) {
    const { number: operation, objects } = registry.operation(op.kind);
    const created = effects.flatMap((it) => (it.kind === "created" && it.opIndex === opIndex ? [it.id] : []));
    for (const record of [...(objects?.(op) ?? []), ...created]) {
      addAction(ctx, record, { ...who, operation });
    }
  }
}

/** I-22: the totals that a request for approval repeats, such as `writeOff: "3 pcs, 500 mg"`. */
function totalsOf(effects: readonly GoodsEffect[]): Readonly<Record<string, string>> {
  const textOf = (group: readonly GoodsEffect[]) => {
    const sizes = group.flatMap((it) => it.size ?? []);
    if (sizes.length < group.length) return "no quantity";
    return [...Map.groupBy(sizes, (it) => it.unit)]
      .map(([unit, all]) => `${all.reduce((sum, it) => sum + it.quantity, 0)} ${unit}`)
      .join(", ");
  };
  // The order is that of the effects.
  const groups = [...Map.groupBy(effects, (it) => it.effect)];
  return Object.fromEntries(groups.map(([effect, group]) => [effect, textOf(group)]));
}

/** I-34: charges the effects to the signer's grants, and returns the first that they do not cover. */
function findUngranted(ctx: Context, effects: readonly GoodsEffect[]): GoodsEffect | undefined {
  if (effects.length === 0) return undefined;
  const member = ctx.approver ?? must(ctx.delegate, "the staff member");
  const { appointedBy } = staffRecord(ctx, ctx.acting, member);
  // I-31: an administrator's grants bound all its appointees together.
  return (
    chargeGrants(ctx, member, effects) ??
    (appointedBy && chargeGrants(ctx, appointedBy.administrator, effects))
  );
}

function chargeGrants(
  ctx: Context,
  member: Id<"acct">,
  effects: readonly GoodsEffect[],
): GoodsEffect | undefined {
  const { ungranted, grantsUsed } = useGrants(staffRecord(ctx, ctx.acting, member), ctx.now, effects);
  if (grantsUsed !== undefined) updateStaff(ctx, ctx.acting, member, { grantsUsed });
  return ungranted;
}

export function hasOutrightGrant({ grants = [] }: Staff, effect: GoodsEffectName): boolean {
  return grants.some((it) => it.effect === effect && !it.daily);
}

/** I-34: the first effect that the grants do not cover, or else the day's new totals if they change. */
export function useGrants(
  staff: Staff,
  now: Nanos,
  effects: readonly GoodsEffect[],
): { readonly ungranted?: GoodsEffect } & Pick<Staff, "grantsUsed"> {
  const { grants = [], grantsUsed } = staff;
  const counted = effects.filter((it) => !hasOutrightGrant(staff, it.effect));
  if (counted.length === 0) return {};

  const day = Nanos.of(now - (now % DAY));
  const earlier = grantsUsed?.since === day ? grantsUsed.totals : [];
  const accounts = grants.flatMap(({ effect, daily }) => {
    const used = earlier.find((it) => it.effect === effect && it.unit === daily?.unit)?.quantity;
    return daily ? [{ effect, unit: daily.unit, max: daily.quantity, quantity: used ?? Quantity.of(0) }] : [];
  });

  for (const use of counted) {
    const account = accounts.find(({ effect, unit }) => effect === use.effect && unit === use.size?.unit);
    if (account === undefined || use.size === undefined) return { ungranted: use };
    if (use.size.quantity > account.max - account.quantity) return { ungranted: use };
    account.quantity = Quantity.of(account.quantity + use.size.quantity);
  }

  const totals = accounts.map(({ effect, quantity, unit }) => ({ effect, quantity, unit }));
  return { grantsUsed: { since: day, totals } };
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
