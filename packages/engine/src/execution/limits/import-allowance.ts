/** L-100, L-101: the one-time allowance of storage and open objects for a business's first import. */
import { addNanos, DAY, Duration, type Id, type Nanos, tuple, type ValueOf } from "@touchmark/core";
import { ENGINE_KEYSPACES } from "../../records/engine.ts";
import { countSchema, rateUsage, withCharge } from "../../records/fields.ts";
import { acct, participants } from "../../records/identity.ts";
import { CHAIN_PARAMETERS, parameters } from "../../records/parameters.ts";
import { keyspace, type StateView } from "../../store/keyspace.ts";
import { keyParties } from "../../store/visibility.ts";
import type { StateWriter } from "../validators.ts";
import { type Budget, budgetUsage } from "./budgets.ts";

const MIB = 1_048_576;

const importAmounts = tuple({ bytes: countSchema, objects: countSchema });
type ImportAmounts = ValueOf<typeof importAmounts>;
const NOTHING: ImportAmounts = { bytes: 0, objects: 0 };

/** How much of its allowance a business has used. Entries are never lowered or removed. */
export const importUsage = keyspace(
  "importUsage",
  ENGINE_KEYSPACES.importUsage,
  acct,
  importAmounts,
  keyParties("the participant", (id) => [id]),
  "blinded",
);

/** N-650: the total that validators charged to a budget on admission, and that an allowance then paid. */
export const importRefunds = keyspace(
  "importRefunds",
  ENGINE_KEYSPACES.importRefunds,
  budgetUsage.key,
  countSchema,
  "operator",
  "blinded",
);

/** Each registrar's recent allowances. The entry follows from public events, so it reveals nothing. */
export const importGrants = keyspace(
  "importGrants",
  ENGINE_KEYSPACES.importGrants,
  acct,
  rateUsage,
  "public",
);

function parameterValue(state: StateView, name: "importMiB" | "importObjects" | "importsPerDay"): number {
  const { number, defaultValue } = CHAIN_PARAMETERS[name];
  return Number(state.get(parameters, number)?.value ?? defaultValue);
}

/** L-101: returns when an allowance starts. Counts it against the registrar's rate, unless it would gain no time. */
export function scheduleImportAllowance(
  state: StateWriter,
  registrar: Id<"acct">,
  scheduled: Nanos | undefined,
  now: Nanos,
): Nanos {
  const rate = parameterValue(state, "importsPerDay");
  const usage = withCharge(state.get(importGrants, registrar), rate, DAY / BigInt(rate), now);
  const start = usage.level > DAY ? addNanos(now, Duration.of(usage.level - DAY)) : now;
  if (scheduled !== undefined && scheduled <= start) return scheduled;
  state.put(importGrants, registrar, usage);
  return start;
}

interface ImportAllowance {
  /** Undefined if the participant has no allowance. */
  readonly startsAt: Nanos | undefined;
  readonly used: ImportAmounts;
  /** The amounts that the participant can use now. */
  readonly left: ImportAmounts;
}

export function importAllowanceOf(state: StateView, account: Id<"acct">, now: Nanos): ImportAllowance {
  const { registrar, memberSince, importsFrom, status } = state.get(participants, account) ?? {};
  // A member without a registrar was added by the genesis or by a vote.
  const startsAt = registrar === undefined ? memberSince : importsFrom;
  const used = state.get(importUsage, account) ?? NOTHING;
  if (status !== "VERIFIED" || startsAt === undefined || now < startsAt) {
    return { startsAt, used, left: NOTHING };
  }
  const left = {
    bytes: Math.max(0, parameterValue(state, "importMiB") * MIB - used.bytes),
    objects: Math.max(0, parameterValue(state, "importObjects") - used.objects),
  };
  return { startsAt, used, left };
}

/** Covers as many of the objects as it can, and all of the bytes or none. Returns whether it has paid the bytes. */
export function chargeImport(
  state: StateWriter,
  account: Id<"acct">,
  cost: ImportAmounts,
  now: Nanos,
): boolean {
  const { used, left } = importAllowanceOf(state, account, now);
  const bytes = cost.bytes <= left.bytes ? cost.bytes : 0;
  const objects = Math.min(cost.objects, left.objects);
  if (bytes > 0 || objects > 0) {
    state.put(importUsage, account, { bytes: used.bytes + bytes, objects: used.objects + objects });
  }
  return bytes > 0;
}

export function refundedBytes(state: StateView, { id }: Budget): number {
  return state.get(importRefunds, id) ?? 0;
}
