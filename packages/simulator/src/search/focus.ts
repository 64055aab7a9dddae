import { Prng } from "@touchmark/core";
import { REPLAYED_TRANSACTIONS } from "../adversaries/registry.ts";
import type { PropertyName } from "../checker/property.ts";
import type { RunOptions } from "../run/run.ts";
import type { Moves } from "./moves.ts";
import { type Restrictions, SHORT_TTL } from "./settings.ts";

/** A first move with the settings that it needs. Independent draws would seldom combine them. */
export interface Focus {
  /** The focus applies only to protocols that guarantee this property. */
  readonly property: PropertyName;
  readonly restrictions?: Restrictions;
  readonly move: (moves: Moves) => Iterable<string>;
}

const FOCUSED_SHARE = 0.25;
const EXPIRING = `${SHORT_TTL}, set snapshotEvery 2`;

const FOCUSES: readonly Focus[] = [
  { property: "complaints", move: (moves) => moves.spreadComplaints() },
  { property: "complaints", move: (moves) => moves.loseComplaints() },
  { property: "checkpoints", restrictions: { settings: EXPIRING }, move: (moves) => moves.outliveTtl() },
  {
    property: "checkpoints",
    restrictions: { settings: EXPIRING, adversary: REPLAYED_TRANSACTIONS },
    move: (moves) => moves.outliveTtl(),
  },
];

/** Returns the focus of this seed's run, if it has one. A focus never replaces the caller's restrictions. */
export function drawFocus(seed: number, options: RunOptions & Restrictions): Focus | undefined {
  const prng = new Prng(seed).fork("focuses");
  const focus = prng.pick(FOCUSES);
  const conflicts = (["adversary", "settings"] as const).some(
    (name) => options[name] !== undefined && focus.restrictions?.[name] !== undefined,
  );
  const applies = !conflicts && options.protocol.properties.includes(focus.property);
  return applies && prng.chance(FOCUSED_SHARE) ? focus : undefined;
}
