/** Checks and comparisons that all modules use. */

import { addNanos, bytesToKey, equalBytes, type Id, type Nanos } from "@touchmark/core";
import type { DurationName } from "../records/catalog.ts";
import { hasOptionalDomain } from "../records/enabled-domains.ts";
import type { Context } from "./module.ts";
import { check, refuse } from "./refusal.ts";

/** Refuses with NOT_YOURS unless the acting participant is one of `parties`. */
export function requireActing(ctx: Context, ...parties: readonly (Id<"acct"> | undefined)[]): void {
  for (const party of parties) if (isSameId(party, ctx.acting)) return;
  refuse("NOT_YOURS");
}

export function requireDistinct(values: readonly (string | number)[]): void {
  check(new Set(values).size === values.length, "DUPLICATE");
}

/** The current time plus the value of a duration parameter. */
export function fromNow(ctx: Context, duration: DurationName): Nanos {
  return addNanos(ctx.now, ctx.parameter(duration));
}

/** Refuses a time that is further from now than a duration parameter allows. */
export function requireWithin(ctx: Context, time: Nanos, parameter: DurationName): void {
  const latest = fromNow(ctx, parameter);
  if (time > latest) refuse("DEADLINE_OUT_OF_BOUNDS", { time, latest, parameter });
}

/** Whether both ids are present and equal. */
export function isSameId(a: Uint8Array | undefined, b: Uint8Array | undefined): boolean {
  return a !== undefined && b !== undefined && equalBytes(a, b);
}

export function includesId(ids: readonly Uint8Array[], id: Uint8Array): boolean {
  return ids.some((it) => equalBytes(it, id));
}

/** In the order of `ids`, so the result is deterministic. */
export function distinctIds<T extends Uint8Array>(ids: readonly T[]): T[] {
  return [...new Map(ids.map((it) => [bytesToKey(it), it])).values()];
}

export function withoutId<T extends Uint8Array>(ids: readonly T[], id: T): readonly T[] {
  return ids.filter((it) => !equalBytes(it, id));
}

/** L-60: for terms that only the operations of another, optional domain can settle. */
export function requireDomain(ctx: Context, domain: string): void {
  check(hasOptionalDomain(ctx, domain), "DOMAIN_DISABLED", { domain });
}
