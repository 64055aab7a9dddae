import { Prng } from "@touchmark/core";
import { FORGED_SNAPSHOTS, REPLAYED_TRANSACTIONS } from "../adversaries/registry.ts";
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
/** The share of the remaining seeds that focus on checkpoints. */
const CHECKPOINT_SHARE = 1 / 2;
/** The share of the seeds without another focus that start in a later epoch. */
const LATER_EPOCH_SHARE = 1 / 3;
/** Sets of four to six validators all tolerate one fault. */
const REMAINING_VALIDATORS = 4;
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
  if (applies && prng.chance(FOCUSED_SHARE)) return focus;
  return drawCheckpointFocus(seed, options) ?? drawLaterEpochFocus(seed, options);
}

/** M-5: the moves start after the first epoch has ended, when the adversaries hold its keys. */
function drawLaterEpochFocus(seed: number, options: RunOptions & Restrictions): Focus | undefined {
  const prng = new Prng(seed).fork("later epoch focus");
  const applies = options.protocol.hasEpochs && options.epochs !== false && options.settings === undefined;
  if (!applies || !prng.chance(LATER_EPOCH_SHARE)) return undefined;
  const removes = options.validators === undefined && prng.chance(0.5);
  const validators = options.validators ?? REMAINING_VALIDATORS + (removes ? 1 : 0);
  const settings = removes ? `remove ${REMAINING_VALIDATORS} at height 1` : "suspension at height 1";
  return {
    property: "agreement",
    restrictions: { validators, epochs: false, settings },
    move: (moves) => moves.inLaterEpoch(),
  };
}

/** Y-1: frequent checkpoints and few retained blocks, often with short epochs and a shrinking validator set. */
function drawCheckpointFocus(seed: number, options: RunOptions & Restrictions): Focus | undefined {
  const prng = new Prng(seed).fork("checkpoint focus");
  const { properties, hasEpochs, hasSnapshots = true } = options.protocol;
  const applies = properties.includes("checkpoints") && hasSnapshots && options.settings === undefined;
  if (!applies || !prng.chance(CHECKPOINT_SHARE)) return undefined;
  const syncs = prng.chance(0.5);
  const window = options.window ?? prng.pick(syncs ? [1, 2] : [2, 3]);
  const every = prng.between(2, 3);
  const settings = [`set snapshotEvery ${every}`, `set retainedHeights ${Math.max(2 * window, every)}`];
  const changesEpoch = hasEpochs && options.epochs !== false && prng.chance(0.6);
  if (changesEpoch) settings.push(`set epochHeights ${window + prng.between(1, 4)}`);
  if (changesEpoch && prng.chance(0.4)) {
    settings.push(`change blockTransactionsMax to ${prng.between(1, 3)} at height ${prng.between(1, 4)}`);
  }
  const removals = changesEpoch && options.validators === undefined ? prng.pick([0, 1, 1, 2]) : 0;
  const validators = options.validators ?? REMAINING_VALIDATORS + removals;
  for (let i = 0; i < removals; i++) {
    settings.push(`remove ${validators - 1 - i} at height ${1 + i * (window + 1)}`);
  }
  const adversary = options.adversary ?? (syncs && prng.chance(0.8) ? FORGED_SNAPSHOTS : undefined);
  return {
    property: "checkpoints",
    restrictions: { validators, window, adversary, epochs: false, settings: settings.join(", ") },
    move: (moves) => (syncs ? moves.syncFromSnapshot() : moves.crashAtCheckpoint()),
  };
}
