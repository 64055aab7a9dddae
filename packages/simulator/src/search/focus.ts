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

const FOCUSED_SHARE = 1 / 3;
const EXPIRING = `${SHORT_TTL}, set snapshotEvery 2`;
const REPLAYING: Restrictions = { settings: EXPIRING, adversary: REPLAYED_TRANSACTIONS };

const FOCUSES: readonly Focus[] = [
  { property: "complaints", move: (moves) => moves.spreadComplaints() },
  { property: "complaints", move: (moves) => moves.loseComplaints() },
  { property: "checkpoints", restrictions: { settings: EXPIRING }, move: (moves) => moves.outliveTtl() },
  { property: "checkpoints", restrictions: REPLAYING, move: (moves) => moves.outliveTtl() },
  // With four validators, a host that joins f + 1 complaints completes a quorum.
  { property: "complaints", restrictions: { validators: 5 }, move: (moves) => moves.complainToIdleHost() },
  {
    property: "checkpoints",
    restrictions: { settings: EXPIRING },
    move: (moves) => moves.expireOutOfOrder(),
  },
  { property: "checkpoints", restrictions: REPLAYING, move: (moves) => moves.expireGradually() },
];

/** Returns the focus of this seed's run, if it has one. A focus never replaces the caller's restrictions. */
export function drawFocus(seed: number, options: RunOptions & Restrictions): Focus | undefined {
  const prng = new Prng(seed).fork("focuses");
  const focus = prng.pick(FOCUSES);
  const conflicts = (["adversary", "settings", "validators"] as const).some(
    (name) => options[name] !== undefined && focus.restrictions?.[name] !== undefined,
  );
  const applies = !conflicts && options.protocol.properties.includes(focus.property);
  return applies && prng.chance(FOCUSED_SHARE) ? focus : undefined;
}
