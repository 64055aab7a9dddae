/** Chooses the operations of a hostile walk. It knows schemas and valid operations, but no attack. */
import { bytesToKey, DAY, type FieldShapes, HOUR, isRejection, type Shape, validate } from "@touchmark/core";
import { type Named, participants } from "@touchmark/engine";
import { registry } from "../../../src/ledger/ledger.ts";
import { catalog } from "../../../src/records/all.ts";
import { ALL_ACTIONS } from "../actions/all.ts";
import { drawAction, drawRoute, PRELUDE } from "../generator.ts";
import { isRecord, mayBeAltered, type Route } from "../mutations.ts";
import { isSame, type WalkAction, World } from "../world.ts";
import type { Area, Target } from "./areas.ts";
import { idsIn, names, recordsOf } from "./step.ts";

export interface Attempt extends Route {
  readonly op: Named;
}

interface Move {
  readonly weight: number;
  uses: number;
  draw(): Attempt | undefined;
}

/** Swarm testing: each phase of a walk multiplies the weight of each operation by one of these. */
const WEIGHTS = [0.02, 1, 1, 5];
/** These are rare, because many unrelated records would dilute the walk. */
const ADDS_RECORDS = /\.(?:register|import|declare|provision)$/;
const ADDS_RECORDS_WEIGHT = 0.02;
/** More than any limit per record that a few transactions can reach. */
const FLOOD_LENGTH = 20;
/** A refusal changes nothing, so it counts as this many further uses of its move. */
const REFUSAL_USES = 3;
/** After this many draws, a walk stops preferring the targets that it has not reached. */
const GUIDED_DRAWS_MAX = 200;
/** A generator chooses among the uses of its operation at random. */
const TARGET_TRIES = 8;
const CHANCE = {
  guided: 0.8,
  target: 0.5,
  rival: 0.05,
  theme: 0.6,
  otherArea: 0.02,
  newWeights: 0.005,
  mutate: 0.15,
  flood: 0.01,
  recent: 0.6,
} as const;

/** A vote would give the attackers a quorum, and so would the removal of the other validators. */
const NEEDS_OTHER_VALIDATORS = /^(?:proposal\.vote|evidence\.submit)$/;

export class Attackers extends World {
  private readonly accepted = new Map<string, readonly Attempt[]>();
  /** The value of `successes` at which each id last appeared. */
  private readonly lastUse = new Map<string, number>();
  private latest: Attempt | undefined;
  private planned: Attempt[] = [];
  private moves: readonly Move[] = [];
  private move: Move | undefined;
  private successes = 0;
  private draws = 0;
  /** A valid operation that a rival sends first, while the state still allows it. */
  private contested: (Attempt & { readonly target: Target | undefined }) | undefined;
  /** The targets that succeeded directly after a rival had tried the same operation. */
  readonly reached = new Set<Target>();
  area: Area = {};

  /** Prefers the state entries that were used last, so that operations build on each other. */
  override pick<T>(items: readonly T[]): T {
    const lastUseOf = (it: T) =>
      Array.isArray(it) && it[0] instanceof Uint8Array ? (this.lastUse.get(bytesToKey(it[0])) ?? 0) : 0;
    const first = super.pick(items);
    if (lastUseOf(first) === 0 || !this.chance(CHANCE.recent)) return first;
    const uses = items.map(lastUseOf);
    const latest = Math.max(...uses);
    return super.pick(items.filter((_, at) => uses[at] === latest));
  }

  next(): Attempt {
    for (;;) {
      const attempt = this.planned.pop() ?? this.draw();
      if (attempt !== undefined && maySend(attempt)) return attempt;
    }
  }

  /** Sometimes floods the ledger with an accepted operation, until it is refused. */
  learn(attempt: Attempt, isAccepted: boolean, events: readonly Named[]): void {
    if (this.contested !== undefined && attempt !== this.contested) return;
    if (isAccepted && this.contested?.target) this.reached.add(this.contested.target);
    this.contested = undefined;
    if (!isAccepted) this.planned = [];
    if (!isAccepted && this.move) this.move.uses += REFUSAL_USES;
    this.move = undefined;
    if (!isAccepted || attempt === this.latest) return;
    const { op } = attempt;
    this.latest = attempt;
    this.successes++;
    this.accepted.set(op.kind, [...(this.accepted.get(op.kind) ?? []), attempt]);
    for (const id of idsIn([op, events])) this.lastUse.set(bytesToKey(id), this.successes);
    if (this.chance(CHANCE.flood)) this.planned = Array.from({ length: FLOOD_LENGTH }, () => attempt);
  }

  /** The sender is often a participant that the operation's records name. */
  private byAnyone(op: Named): Attempt {
    const ids = idsIn(idsIn(op).map((id) => recordsOf(this.store, id)));
    const parties = this.all(participants).filter(([id]) => names(ids, id));
    const sender = parties.length > 0 && this.chance(0.7) ? this.pick(parties)[0] : this.anyParticipant();
    return { op, sender: this.keyOf(sender), for: undefined };
  }

  /** Returns the operation as another participant sends it, and plans the original next. */
  private contest(action: WalkAction, target?: Target): Attempt | undefined {
    const rival = this.byAnyone(action.op);
    if (isSame(rival.sender, action.sender)) return this.contest(action, target);
    if (!maySend(rival)) return undefined;
    this.contested = { ...action, for: undefined, target };
    this.planned = [this.contested];
    return rival;
  }

  /** Contests a target if possible. Otherwise a valid operation may create the records that one needs. */
  private approach(targets: readonly Target[]): Attempt | undefined {
    const target = this.pick(targets);
    let action = this.chance(CHANCE.target) ? target.draw(this) : undefined;
    for (let tries = 1; action && !target.matches(action.op) && tries < TARGET_TRIES; tries++)
      action = target.draw(this);
    if (action && target.matches(action.op)) return this.contest(action, target);
    const [, [, drawOther]] = this.pick(actionsIn(this.area.operations));
    action ??= drawOther(this);
    if (action === undefined) return this.approach(targets);
    return { ...action, for: undefined };
  }

  private draw(): Attempt | undefined {
    const first = PRELUDE[this.draws++];
    if (first !== undefined) return { ...drawAction(this, first), for: undefined };
    const { operations: area, targets = [] } = this.area;
    const missing = targets.filter((it) => !this.reached.has(it));
    if (missing.length > 0 && this.draws < GUIDED_DRAWS_MAX && this.chance(CHANCE.guided))
      return this.approach(missing);
    if (this.chance(area === undefined ? CHANCE.theme : CHANCE.otherArea))
      return this.routed(drawAction(this));
    if (this.moves.length === 0 || this.chance(CHANCE.newWeights)) this.moves = this.movesIn(area);
    // A move that is rarely possible gets its turn as soon as it is possible.
    const ranked = this.moves.map((move) => ({
      move,
      rank: (-Math.log(1 - this.prng.fraction()) * (1 + move.uses)) / move.weight,
    }));
    for (const { move } of ranked.sort((a, b) => a.rank - b.rank)) {
      const attempt = move.draw();
      if (attempt === undefined || !isWellFormed(attempt)) continue;
      move.uses++;
      this.move = move;
      return attempt;
    }
    return this.routed(drawAction(this));
  }

  /** Three moves for each operation: a valid one, a variation of an accepted one, and one from its schema alone. */
  private movesIn(area: RegExp | undefined): readonly Move[] {
    return actionsIn(area).flatMap(([kind, [usual, drawValid]]) => {
      const weight = this.pick(WEIGHTS) * (ADDS_RECORDS.test(kind) ? ADDS_RECORDS_WEIGHT : Math.sqrt(usual));
      const repeat = () => {
        const earlier = this.accepted.get(kind);
        return earlier && this.mutated(this.pick(earlier));
      };
      const invent = () => {
        const op = { ...this.inventFields(shapesOf(kind)), kind };
        return mayBeAltered(op) ? this.byAnyone(op) : undefined;
      };
      return [
        { uses: 0, weight, draw: () => this.routed(drawValid(this)) },
        { uses: 0, weight: weight / 4, draw: repeat },
        { uses: 0, weight: weight / 4, draw: invent },
      ];
    });
  }

  private routed(action: WalkAction | undefined): Attempt | undefined {
    if (action !== undefined && this.chance(CHANCE.rival)) return this.contest(action);
    const attempt = action && { op: action.op, ...drawRoute(this, registry, action) };
    return attempt && this.chance(CHANCE.mutate) ? this.mutated(attempt) : attempt;
  }

  private mutated(attempt: Attempt): Attempt {
    const { op } = attempt;
    if (this.chance(0.1) || !mayBeAltered(op)) return this.byAnyone(op);
    const other = { ...this.mutateFields(shapesOf(op.kind), op), kind: op.kind };
    const changed = this.chance(0.3) ? this.byAnyone(other) : { ...attempt, op: other };
    return this.chance(0.3) ? this.mutated(changed) : changed;
  }

  private mutateFields(shapes: FieldShapes, fields: Readonly<Record<string, unknown>>): object {
    if (Object.keys(shapes).length === 0) return fields;
    // Another digest or label rarely changes the outcome.
    const isOpaque = (it: Shape): boolean =>
      it.kind === "optional" ? isOpaque(it.of) : it.kind === "binary" || it.kind === "text";
    const [first, second] = [this.pick(Object.entries(shapes)), this.pick(Object.entries(shapes))];
    const [name, shape] = isOpaque(first[1]) ? second : first;
    return { ...fields, [name]: this.mutate(shape, fields[name]) };
  }

  /** Replaces one part of the value, at any depth. */
  private mutate(shape: Shape, value: unknown): unknown {
    if (typeof value === "boolean") return !value;
    if (value === undefined || this.chance(0.2)) return this.invent(shape);
    if (shape.kind === "optional") return this.mutate(shape.of, value);
    if (shape.kind === "tuple" && isRecord(value)) return this.mutateFields(shape.fields, value);
    if (shape.kind === "variant" && isRecord(value) && this.chance(0.5))
      return this.mutateFields(shape.kinds[String(value["kind"])] ?? {}, value);
    if (shape.kind !== "list" || !Array.isArray(value) || value.length === 0) return this.invent(shape);
    const at = this.prng.below(value.length);
    return value.with(at, this.mutate(shape.of, value[at]));
  }

  private inventFields(shapes: FieldShapes): object {
    return Object.fromEntries(Object.entries(shapes).map(([name, it]) => [name, this.invent(it)]));
  }

  /** Uses known ids and few other values, so that values often match or collide. */
  private invent(shape: Shape): unknown {
    switch (shape.kind) {
      case "id": {
        const known = catalog.entities.flatMap((it) => (it.idKind === shape.of ? this.all(it) : []));
        return known.length === 0 ? undefined : this.pick(known)[0];
      }
      case "integer":
        return Math.min(shape.max, Math.max(shape.min, this.pick([0, 1, 1, 2, 3, 20])));
      case "u64":
        return this.after(this.pick([-100n * DAY, 0n, 0n, DAY, 30n * DAY]));
      case "duration":
        return this.pick([0n, HOUR, 30n * DAY]);
      case "boolean":
        return this.chance(0.5);
      case "binary":
        return this.prng.bytes(shape.min);
      case "text":
        return this.currency().padEnd(shape.min, "A").slice(0, shape.max);
      case "choice":
        return this.pick(shape.names);
      case "list":
        return Array.from({ length: shape.min + Number(this.chance(0.2)) }, () => this.invent(shape.of));
      case "optional":
        return this.chance(0.3) ? this.invent(shape.of) : undefined;
      case "tuple":
        return this.inventFields(shape.fields);
      case "variant": {
        const [kind, fields] = this.pick(Object.entries(shape.kinds));
        return { ...this.inventFields(fields), kind };
      }
    }
  }
}

function actionsIn(area: RegExp | undefined) {
  return Object.entries(ALL_ACTIONS).filter(([kind]) => area?.test(kind) ?? true);
}

function maySend(attempt: Attempt): boolean {
  return !NEEDS_OTHER_VALIDATORS.test(attempt.op.kind) && isWellFormed(attempt);
}

function shapesOf(kind: string): FieldShapes {
  const { shape } = registry.operationSchema;
  return (shape.kind === "variant" && shape.kinds[kind]) || {};
}

function isWellFormed({ op }: Attempt): boolean {
  return !isRejection(validate(registry.operationSchema, op));
}
