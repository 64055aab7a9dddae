/** G-5: executes the action of a passed proposal, validating it against the state at execution time. */
import { Amount, compareBytes, digestSchema, equalBytes, Height, type Id, integer } from "@touchmark/core";
import { type Context, type EventDefinition, event } from "../../engine/module.ts";
import { check, refuse } from "../../engine/refusal.ts";
import { ACTIVATIONS_MAX, isWithdrawn, versionAt, versions, withdrawn } from "../../engine/versions.ts";
import type { RefusalCode } from "../../records/all.ts";
import { currencyCode } from "../../records/fields.ts";
import { type Action, ARBITERS_MAX, arbiterRoster } from "../../records/governance.ts";
import { acct } from "../../records/identity.ts";
import {
  findParameterConflict,
  isParameterValue,
  PARAMETER_NAMES,
  PARAMETERS,
  type ParameterName,
  parameterOf,
  parameters,
  parameterValueSchema,
  type StoredParameter,
} from "../../records/parameters.ts";
import { SINGLETON_KEY } from "../../store/keyspace.ts";
import { addDependent, includesId, removeDependent, requireRole, withoutId } from "../identity/guards.ts";
import { recoveryStopped, stopRecovery } from "../identity/participant-keys.ts";
import {
  confirmSuspension,
  endSuspension,
  executeRoleGrant,
  executeRoleWithdraw,
  participantReinstated,
  participantSuspended,
  roleGranted,
  roleWithdrawn,
} from "../identity/participants.ts";
import {
  currencyLicensed,
  currencyPaused,
  currencyResumed,
  licenseCurrency,
  pauseCurrency,
  resumeCurrency,
} from "../payments/currency.ts";
import { DEBIT_CODES, fundAccount, transfer } from "../payments/money.ts";
import {
  executeValidatorAdd,
  executeValidatorRemove,
  validatorAdmitted,
  validatorDropped,
  validatorLeaving,
} from "./validators.ts";

const parameterSet = event("parameter.set", 1020, {
  parameter: integer(1, 65_535),
  value: parameterValueSchema,
});
const versionActivated = event("version.activated", 1021, {
  version: integer(1, 65_535),
  height: Height.schema,
});
const kindWithdrawn = event("kind.withdrawn", 1022, { operation: integer(1, 65_535) });
const kindRestored = event("kind.restored", 1023, { operation: integer(1, 65_535) });
const fundSpent = event("fund.spent", 1024, {
  currency: currencyCode,
  amount: Amount.schema,
  to: acct,
  digest: digestSchema,
});
const arbiterAdded = event("arbiter.added", 1025, { participant: acct });
const arbiterRemoved = event("arbiter.removed", 1026, { participant: acct });

function putParameter(ctx: Context, name: ParameterName, value: StoredParameter): void {
  check(isParameterValue(name, value), "PARAMETER_OUT_OF_BOUNDS");
  const { number, defaultValue } = parameterOf(name);
  // L-17: a parameter at its default value has no state entry.
  if (value.value === defaultValue) ctx.remove(parameters, number);
  else ctx.put(parameters, number, value);
  const conflict = findParameterConflict((it) => ctx.parameter(it));
  if (conflict !== undefined) refuse("PARAMETERS_CONFLICT", { constraint: conflict });
  ctx.emit(parameterSet, { parameter: number, value });
}

/** Executes `params.set`. Refuses parameters that are fixed at genesis or have their own kind of proposal. */
function setParameter(ctx: Context, number: number, value: StoredParameter): void {
  const name = PARAMETER_NAMES.find((it) => parameterOf(it).number === number) ?? refuse("NOT_FOUND");
  check(parameterOf(name).by === "params.set", "PARAMETER_NOT_SETTABLE");
  putParameter(ctx, name, value);
}

function setFundShare(ctx: Context, bps: number): void {
  check(bps <= PARAMETERS.fundBps.max, "PARAMETER_OUT_OF_BOUNDS");
  putParameter(ctx, "fundBps", { kind: "number", value: bps });
}

/**
 * L-18: each activation needs a higher version and a later height. This deliberately does not check that the
 * running binary supports the version, because old and new binaries must reach the same result.
 */
function activateVersion(ctx: Context, version: number, height: Height): void {
  const activations = ctx.get(versions, SINGLETON_KEY) ?? [];
  const last = activations.at(-1) ?? { version: 1, from: 0 };
  check(version > last.version && height > last.from, "VERSION_ORDER");
  check(height > ctx.height, "HEIGHT_PASSED");
  // Prune superseded activations so that the list never fills up.
  const inForce = activations.findLastIndex((it) => it.from <= ctx.height);
  const retained = activations.slice(Math.max(inForce, 0));
  check(retained.length < ACTIVATIONS_MAX, "TOO_MANY_OPEN");
  ctx.put(versions, SINGLETON_KEY, [...retained, { version, from: height }]);
  ctx.emit(versionActivated, { version, height });
}

function withdrawKind(ctx: Context, number: number): void {
  const operation = ctx.operationOf(number);
  // Binaries know different operations, but all know those of the active version.
  if (operation === undefined || operation.since > versionAt(ctx, ctx.height)) return refuse("NOT_FOUND");
  check(operation.alwaysAllowed !== true, "NOT_WITHDRAWABLE");
  check(!isWithdrawn(ctx, number), "WRONG_STATUS");
  const numbers = [...(ctx.get(withdrawn, SINGLETON_KEY) ?? []), number].sort((a, b) => a - b);
  ctx.put(withdrawn, SINGLETON_KEY, numbers);
  ctx.emit(kindWithdrawn, { operation: number });
}

function restoreKind(ctx: Context, number: number): void {
  check(isWithdrawn(ctx, number), "WRONG_STATUS");
  const numbers = (ctx.get(withdrawn, SINGLETON_KEY) ?? []).filter((it) => it !== number);
  if (numbers.length === 0) ctx.remove(withdrawn, SINGLETON_KEY);
  else ctx.put(withdrawn, SINGLETON_KEY, numbers);
  ctx.emit(kindRestored, { operation: number });
}

function spendFund(
  ctx: Context,
  { to, currency, amount, digest }: Extract<Action, { kind: "fund.spend" }>,
): void {
  const fund = fundAccount(ctx);
  check(!equalBytes(fund, to), "SAME_PARTY");
  transfer(ctx, { from: fund, to, currency, amount });
  ctx.emit(fundSpent, { to, currency, amount, digest });
}

function addArbiter(ctx: Context, participant: Id<"acct">): void {
  requireRole(ctx, participant, "arbiter");
  const roster = ctx.get(arbiterRoster, SINGLETON_KEY) ?? [];
  check(!includesId(roster, participant), "DUPLICATE");
  check(roster.length < ARBITERS_MAX, "TOO_MANY_OPEN");
  ctx.put(arbiterRoster, SINGLETON_KEY, [...roster, participant].sort(compareBytes));
  // I-12: orders rely on the arbiter's account staying open.
  addDependent(ctx, participant);
  ctx.emit(arbiterAdded, { participant });
}

function removeArbiter(ctx: Context, participant: Id<"acct">): void {
  const roster = ctx.get(arbiterRoster, SINGLETON_KEY) ?? [];
  const remaining = withoutId(roster, participant);
  check(remaining.length < roster.length, "NOT_FOUND");
  if (remaining.length === 0) ctx.remove(arbiterRoster, SINGLETON_KEY);
  else ctx.put(arbiterRoster, SINGLETON_KEY, remaining);
  removeDependent(ctx, participant);
  ctx.emit(arbiterRemoved, { participant });
}

export const EXECUTION_EVENTS: readonly EventDefinition[] = [
  validatorAdmitted,
  validatorLeaving,
  validatorDropped,
  parameterSet,
  versionActivated,
  kindWithdrawn,
  kindRestored,
  fundSpent,
  arbiterAdded,
  arbiterRemoved,
  roleGranted,
  roleWithdrawn,
  participantSuspended,
  participantReinstated,
  recoveryStopped,
  currencyLicensed,
  currencyPaused,
  currencyResumed,
];

export const EXECUTION_CODES: readonly RefusalCode[] = [
  ...DEBIT_CODES,
  "SAME_PARTY",
  "ROLE_NOT_GRANTABLE",
  "ALREADY_VALIDATOR",
  "LAST_VALIDATOR",
  "PARAMETER_OUT_OF_BOUNDS",
  "PARAMETERS_CONFLICT",
  "PARAMETER_NOT_SETTABLE",
  "VERSION_ORDER",
  "HEIGHT_PASSED",
  "NOT_WITHDRAWABLE",
];

export function execute(ctx: Context, action: Action): void {
  switch (action.kind) {
    case "validator.add":
      return executeValidatorAdd(ctx, action);
    case "validator.remove":
      return executeValidatorRemove(ctx, action.participant);
    case "params.set":
      return setParameter(ctx, action.parameter, action.value);
    case "role.grant":
      return executeRoleGrant(ctx, action);
    case "role.withdraw":
      return executeRoleWithdraw(ctx, action.participant, action.role);
    case "currency.license":
      return licenseCurrency(ctx, { ...action, code: action.currency });
    case "currency.pause":
      return pauseCurrency(ctx, action.currency);
    case "currency.resume":
      return resumeCurrency(ctx, action.currency);
    case "participant.suspend":
      return confirmSuspension(ctx, action.participant);
    case "participant.reinstate":
      return endSuspension(ctx, action.participant);
    case "recovery.stop":
      return stopRecovery(ctx, action.participant);
    case "version.activate":
      return activateVersion(ctx, action.version, action.height);
    case "kind.withdraw":
      return withdrawKind(ctx, action.operation);
    case "kind.restore":
      return restoreKind(ctx, action.operation);
    case "fund.spend":
      return spendFund(ctx, action);
    case "fundBps":
      return setFundShare(ctx, action.bps);
    case "arbiter.add":
      return addArbiter(ctx, action.participant);
    case "arbiter.remove":
      return removeArbiter(ctx, action.participant);
  }
}
