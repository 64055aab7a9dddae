/**
 * D-4: who gets how much of a version's price. What comes into a version is shared out among its parents and itself;
 * then what came into each parent, until all is with somebody. The farthest descendants come first, so that all that
 * comes into a version is there when it is shared out, and each version is looked at once, however many ways lead to it.
 */
import { Amount, bytesToKey, compareBytes, type Id, must } from "@touchmark/core";
import { check, refuse } from "../../engine/refusal.ts";
import { split } from "../../engine/split.ts";
import type { StateView } from "../../store/keyspace.ts";
import { addAmounts } from "../payments/money.ts";
import { ANCESTORS_MAX, BPS, DEPTH_MAX, designVersions, type Payout, type Version } from "./records.ts";

/** What the table of a version follows from, beside its ancestors. */
export type Derived = Pick<Version, "parents" | "depth">;

interface Ancestor extends Derived {
  readonly version: Id<"vers">;
}

/** One more generation than any parent has above it. */
export function depthOf(parents: readonly Pick<Version, "depth">[]): number {
  const depth = parents.reduce((most, it) => Math.max(most, it.depth + 1), 0);
  if (depth > DEPTH_MAX) refuse("LINEAGE_TOO_LARGE", { depth });
  return depth;
}

/** Refused with PARENT_TERMS_UNMET where the price is too small for what the ancestors ask. */
export function payoutTable(
  state: StateView,
  version: Id<"vers">,
  derived: Derived,
  price: Amount,
): readonly Payout[] {
  const incoming = new Map([[bytesToKey(version), price]]);
  return lineageOf(state, { version, ...derived }).map((it) => {
    const amount = must(incoming.get(bytesToKey(it.version)), "what comes into a version");
    return { version: it.version, amount: passOn(incoming, it.parents, amount) };
  });
}

/** The version, then its ancestors: each behind all that are derived from it. */
function lineageOf(state: StateView, first: Ancestor): readonly Ancestor[] {
  const known = new Map([[bytesToKey(first.version), first]]);
  for (const { parents } of known.values()) {
    for (const { version } of parents) {
      const name = bytesToKey(version);
      if (known.has(name)) continue;
      if (known.size > ANCESTORS_MAX) refuse("LINEAGE_TOO_LARGE", { ancestors: known.size });
      const { parents: above, depth } = must(state.get(designVersions, version), "a parent");
      known.set(name, { version, parents: above, depth });
    }
  }
  return [...known.values()].sort((a, b) => b.depth - a.depth || compareBytes(a.version, b.version));
}

/** To each parent its share, or the least that it asks for. Gives what is left for the version's own authors. */
function passOn(incoming: Map<string, Amount>, parents: Version["parents"], amount: Amount): Amount {
  const given = parents.reduce((sum, { bps }) => sum + bps, 0);
  const shares = split(amount, [
    { name: undefined, weight: BPS - given },
    ...parents.map((it) => ({ name: it, weight: it.bps })),
  ]);
  let own: number = amount;
  for (const { name: parent, amount: quota } of shares) {
    if (parent === undefined) continue;
    const passed = Amount.of(Math.max(quota, parent.minIn));
    const name = bytesToKey(parent.version);
    incoming.set(name, addAmounts(incoming.get(name) ?? 0, passed));
    own -= passed;
  }
  check(own >= 0, "PARENT_TERMS_UNMET", { amount, missing: -own });
  return Amount.of(own);
}
