/** Plays a deal with hostile moves between its stages, and asks the oracles before and after two years pass. */
import { DAY, MINUTE } from "@touchmark/core";
import type { Named } from "@touchmark/engine";
import { Deal } from "./deal.ts";
import { claims } from "./oracles/claims.ts";
import { authority } from "./oracles/goods.ts";
import { money } from "./oracles/money.ts";
import type { Oracle, Violation } from "./oracles/oracle.ts";
import { rights } from "./oracles/rights.ts";
import { usable } from "./oracles/usable.ts";
import { warnings } from "./oracles/warnings.ts";
import { work } from "./oracles/work.ts";
import type { Scenario } from "./scenario.ts";
import { digest, mapScalars } from "./values.ts";
import type { Request } from "./world.ts";

/** In the order of the guarantees. */
const ORACLES: readonly Oracle[] = [money, authority, warnings, usable, claims, rights, work];
export const GUARANTEES = ORACLES.map((_, index) => index + 1);
/** In two steps, so that a payment on a short deadline is not hidden by an opposite one on a long deadline. */
const TWO_YEARS = [30n * DAY, 701n * DAY];
const BURST = 4;
const UNIQUE_TEXTS = ["reference", "number", "serial"];

export interface Move extends Request {
  /** The stage of the deal that it follows. */
  readonly stage: string;
  readonly times: number;
  /** The time that passes afterwards. With zero, the next transaction overtakes the queued work. */
  readonly pause: bigint;
}

export interface Failure extends Violation {
  readonly guarantee: number;
  readonly isLate: boolean;
}

/** A copy of the move with new values in the fields that must be unique. */
function repetition(move: Move, index: number): Request {
  const ops = mapScalars(move.ops, (value, name) => {
    if (typeof value !== "string") return value;
    if (name === "token") return digest(`${value} ${index}`);
    return UNIQUE_TEXTS.includes(name) && !value.startsWith("0x") ? `${value}.${index}` : value;
  });
  return { ...move, label: `${move.label}.${index}`, ops: ops as readonly Named[] };
}

function apply(deal: Deal, move: Move): void {
  const { world } = deal;
  world.submit(move);
  // Repetitions come in bursts, and end once a whole burst is refused.
  for (let sent = 1; sent < move.times; sent += BURST) {
    if (move.pause > 0n) world.wait(MINUTE);
    const burst = Array.from({ length: Math.min(BURST, move.times - sent) }, (_, index) =>
      repetition(move, sent + index),
    );
    if (world.block(burst).every((it) => it.refusal !== undefined)) break;
  }
  if (move.pause === 0n) return;
  world.settle();
  deal.react();
  if (move.pause >= MINUTE) world.wait(move.pause);
}

export function play(scenario: Scenario, movesAt: (stage: string, deal: Deal) => Iterable<Move>): Deal {
  const deal = new Deal(scenario);
  for (const stage of deal.stages()) {
    const before = deal.world.fork();
    for (const move of movesAt(stage, deal)) apply(deal, move);
    if (deal.world.height === before.height) deal.world.settle();
    else deal.attacks.push({ before, after: deal.world.fork() });
  }
  // The second call sends what the first has prepared.
  deal.react();
  deal.react();
  deal.world.wait(10n * MINUTE);
  return deal;
}

export function replay(scenario: Scenario, moves: readonly Move[]): Deal {
  return play(scenario, (stage) => moves.filter((it) => it.stage === stage));
}

/** One failure for each outcome. The arguments select the guarantees to check now and two years later. */
export function check(deal: Deal, now = GUARANTEES, later = GUARANTEES): Failure[] {
  const failures = new Map<string, Failure>();
  for (const isLate of later.length > 0 ? [false, true] : [false]) {
    for (const duration of isLate ? TWO_YEARS : []) deal.world.wait(duration);
    deal.isOver = isLate;
    for (const [index, oracle] of ORACLES.entries()) {
      const guarantee = index + 1;
      if (!(isLate ? later : now).includes(guarantee)) continue;
      for (const it of oracle(deal))
        if (!failures.has(it.outcome)) failures.set(it.outcome, { ...it, guarantee, isLate });
    }
  }
  return [...failures.values()];
}
