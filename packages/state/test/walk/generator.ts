/**
 * Generates the transactions of a walk: picks operations by weight, groups them, and sometimes corrupts them.
 */

import { addNanos, Duration, type Id, must, Nanos } from "@touchmark/core";
import type { Envelope, Named, Registry } from "@touchmark/engine";
import type { Op } from "../../src/ledger/ledger.ts";
import { ALL_ACTIONS } from "./actions/all.ts";
import { delegatedRoute, keyOwner, mutateOp, type Route, wrongRoute } from "./mutations.ts";
import { themeOf } from "./themes/all.ts";
import { ActionPicker, type WeightedAction } from "./themes/picker.ts";
import { advanceOrder, advanceSeal } from "./themes/workflows.ts";
import { isSame, type WalkAction, type World } from "./world.ts";

const ANY_ACTION = new ActionPicker(ALL_ACTIONS);

const THEME_CHANCE = 0.7;

/** The first operations of every walk. They create standards, accreditations, money and programmes. */
export const PRELUDE: readonly Op["kind"][] = [
  "standard.publish",
  "currency.attest",
  "currency.setMinimum",
  "accreditation.grant",
  "accreditation.grant",
  "accreditation.grant",
  "accreditation.grant",
  "currency.mint",
  "currency.mint",
  "currency.mint",
  "currency.mint",
  "programme.apply",
  "programme.apply",
  "audit.record",
  "audit.record",
  "audit.record",
  "audit.record",
  "programme.certify",
  "programme.certify",
  "programme.certify",
  "programme.certify",
];

function pickAction(world: World): WeightedAction {
  if (world.focus !== undefined) return world.focus.draw(world);
  return (world.chance(THEME_CHANCE) ? themeOf(world.theme).actions : ANY_ACTION).draw(world);
}

function advanceWorkflow(world: World): WalkAction | undefined {
  const advance = themeOf(world.theme).advance ?? advanceOrder;
  return world.chance(0.45) ? advance(world) : world.chance(0.1) ? advanceSeal(world) : undefined;
}

/**
 * Draws an action of the given kind, if possible. Retries with random kinds until one applies to the current
 * state.
 */
export function drawAction(world: World, kind?: Op["kind"]): WalkAction {
  const next = world.focus === undefined ? advanceWorkflow(world) : undefined;
  const wanted = kind === undefined ? next : ALL_ACTIONS[kind][1](world);
  for (let action = wanted; ; action = pickAction(world)[1](world)) if (action !== undefined) return action;
}

/** Operations in a flood transaction. Two floods exceed the smallest quota (L-9). */
const FLOOD_OPS = 52;

function drawLength(world: World, left: number): number {
  const drawn = world.prng.below(1_000);
  const max = drawn < 600 ? 1 : drawn < 940 ? 4 : drawn < 999 ? 12 : FLOOD_OPS;
  return Math.min(left, max === FLOOD_OPS ? FLOOD_OPS : world.prng.between(1, max));
}

/** Draws up to `count` more operations from the same sender. Usually finds fewer. */
function drawMoreOps(world: World, first: WalkAction, count: number): readonly Named[] {
  const ops: Named[] = [];
  while (ops.length < count) {
    if (count >= FLOOD_OPS - 1 || world.chance(0.05)) {
      ops.push(first.op);
      continue;
    }
    const candidates = Array.from({ length: 8 }, () => drawAction(world));
    const own = candidates.find((it) => isSame(it.sender, first.sender));
    if (own !== undefined) ops.push(own.op);
    // Sometimes add another sender's operation, whose refusal must revert the whole transaction.
    else if (world.chance(0.1)) ops.push(must(candidates[0], "an action").op);
    else break;
  }
  return ops;
}

/** Probabilities of a mutated operation, an unauthorised sender, and a session or delegate as sender. */
const MUTATION_CHANCE = 0.1;
const WRONG_ROUTE_CHANCE = 0.06;
const DELEGATED_ROUTE_CHANCE = 0.35;

export function drawRoute(world: World, registry: Registry, { sender, op }: WalkAction): Route {
  const direct = { sender, for: undefined };
  if (world.chance(WRONG_ROUTE_CHANCE)) return wrongRoute(world, direct);
  if (!world.chance(DELEGATED_ROUTE_CHANCE)) return direct;
  const own: Id<"acct"> | undefined = keyOwner(world, sender);
  return (own === undefined ? undefined : delegatedRoute(world, registry, own, op)) ?? direct;
}

type Times = Pick<Envelope, "at" | "validUntil">;

/** Draws the sender timestamp and expiry. Most are valid; some are at a limit or just past it. */
function drawTimes(world: World): Times {
  const { now } = world;
  const at = world.after(-BigInt(world.prng.below(1_000_000_000)));
  const valid = (from: Nanos, duration: bigint) => addNanos(from, Duration.of(duration));
  if (world.chance(0.97)) return { at, validUntil: valid(at, 60_000_000_000n) };
  const [skew, window] = [world.parameter("skew"), world.parameter("window")];
  const early = world.after(skew + BigInt(world.prng.below(3)) - 1n);
  return world.pick<Times>([
    { at: early, validUntil: valid(early, window) },
    { at, validUntil: valid(at, window + BigInt(world.prng.below(2))) },
    { at, validUntil: Nanos.of(now - BigInt(world.prng.below(2))) },
    { at: world.after(-window), validUntil: Nanos.of(now) },
  ]);
}

/** L-9: repeats a flood transaction with new times, to exceed the sender's quota. */
export function repeatFlood(world: World, envelope: Envelope): Envelope | undefined {
  if (envelope.ops.length < FLOOD_OPS) return undefined;
  return { ...envelope, ...drawTimes(world) };
}

/** Draws an unsigned transaction with at most `left` operations. */
export function drawTransaction(world: World, registry: Registry, left: number, kind?: Op["kind"]): Envelope {
  const first = drawAction(world, kind);
  const length = kind === undefined ? drawLength(world, left) : 1;
  const drawn = [first.op, ...drawMoreOps(world, first, length - 1)];
  const isPrelude = kind !== undefined;
  const ops = drawn.map((op) =>
    !isPrelude && world.chance(MUTATION_CHANCE) ? mutateOp(world, registry, op) : op,
  );
  const route = isPrelude ? { sender: first.sender, for: undefined } : drawRoute(world, registry, first);
  const chainId = isPrelude || world.chance(0.995) ? world.chain.chainId : "story-0123456789abcdef";
  return { chainId, ...route, ...drawTimes(world), ops, signature: new Uint8Array(64) };
}
