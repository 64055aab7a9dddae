/** Runs episodes, shrinks their failures, and keeps one finding for each signature. */
import { Prng, SECOND } from "@touchmark/core";
import { Attacker } from "./attacker.ts";
import { Coverage } from "./coverage.ts";
import { check, type Failure, GUARANTEES, type Move, play, replay } from "./episode.ts";
import { drawScenario, type Scenario } from "./scenario.ts";

/** The episodes of one seed share the coverage that guides them, so a seed does not depend on earlier seeds. */
const EPISODES_PER_SEED = 50;
/** Trying every right again after two years is expensive, so the other episodes check only money and goods then. */
const FULL_RECHECK_CHANCE = 0.2;
const MONEY_AND_GOODS = [1, 2];

interface Trace {
  readonly scenario: Scenario;
  readonly moves: readonly Move[];
  readonly failure: Failure;
}

export interface Finding extends Trace {
  readonly seed: number;
  readonly episode: number;
}

/** The hostile operations of a trace. With the outcome, they are its signature. */
export function kindsOf(moves: readonly Move[]): string[] {
  return [...new Set(moves.flatMap((it) => it.ops.map((op) => op.kind)))].filter((it) => it !== "pay.cap");
}

function reproduce(trace: Trace): Trace | undefined {
  const { guarantee, isLate } = trace.failure;
  const [now, later] = isLate ? [[], [guarantee]] : [[guarantee], []];
  const failure = check(replay(trace.scenario, trace.moves), now, later).find(
    (it) => it.outcome === trace.failure.outcome,
  );
  return failure && { ...trace, failure };
}

function* simplerMoves(move: Move): Iterable<Move> {
  for (const times of new Set([1, Math.ceil(move.times / 2)]))
    if (times < move.times) yield { ...move, times };
  if (move.pause !== SECOND) yield { ...move, pause: SECOND };
  const removable = move.ops.filter((it) => it.kind !== "pay.cap");
  if (removable.length > 1)
    for (const op of removable) yield { ...move, ops: move.ops.filter((it) => it !== op) };
}

export function shrink(original: Trace): Trace {
  let trace = original;
  const attempt = (changes: Partial<Trace>) => {
    const smaller = reproduce({ ...trace, ...changes });
    trace = smaller ?? trace;
    return smaller !== undefined;
  };
  for (const stage of new Set(trace.moves.map((it) => it.stage)))
    attempt({ moves: trace.moves.filter((it) => it.stage !== stage) });
  for (let previous: Trace | undefined; previous !== trace;) {
    previous = trace;
    for (const move of trace.moves.toReversed()) attempt({ moves: trace.moves.filter((it) => it !== move) });
    for (const [index, move] of trace.moves.entries())
      for (const simpler of simplerMoves(move))
        if (attempt({ moves: trace.moves.with(index, simpler) })) break;
  }
  for (const sequel of trace.scenario.sequels)
    attempt({
      scenario: { ...trace.scenario, sequels: trace.scenario.sequels.filter((it) => it !== sequel) },
    });
  return trace;
}

export class Search {
  readonly findings = new Map<string, Finding>();
  readonly coverage = new Coverage();
  episodes = 0;
  moves = 0;

  run(seed: number, shouldStop: () => boolean): void {
    const coverage = new Coverage();
    for (let episode = 1; episode <= EPISODES_PER_SEED && !shouldStop(); episode++) {
      const prng = new Prng(seed).fork(`episode ${episode}`);
      const scenario = drawScenario(prng);
      const attacker = new Attacker(prng, coverage, scenario);
      const deal = play(scenario, (stage, it) => attacker.movesAt(stage, it));
      coverage.record(deal.world);
      this.episodes++;
      this.moves += attacker.moves.length;
      const later = prng.chance(FULL_RECHECK_CHANCE) ? GUARANTEES : MONEY_AND_GOODS;
      for (const failure of check(deal, GUARANTEES, later)) {
        const unexplained = this.withoutKnownCauses({ scenario, moves: attacker.moves, failure });
        if (unexplained === undefined) continue;
        const trace = shrink(unexplained);
        const signature = `${failure.guarantee} ${failure.outcome}: ${kindsOf(trace.moves).toSorted()}`;
        if (!this.findings.has(signature)) this.findings.set(signature, { ...trace, seed, episode });
      }
    }
    this.coverage.add(coverage);
  }

  /** Shrinking is expensive. So first remove the last operation of each known finding, and see whether the failure stays. */
  private withoutKnownCauses(trace: Trace): Trace | undefined {
    const kinds = kindsOf(trace.moves);
    const known = [...this.findings.values()]
      .filter((it) => it.failure.outcome === trace.failure.outcome)
      .map((it) => kindsOf(it.moves))
      .filter((it) => it.slice(-1).every((kind) => kinds.includes(kind)));
    if (known.length === 0) return trace;
    if (known.some((it) => it.length === 0) && reproduce({ ...trace, moves: [] }) !== undefined)
      return undefined;
    const causes = known.map((it) => it.at(-1));
    return reproduce({
      ...trace,
      moves: trace.moves.filter((it) => !it.ops.some((op) => causes.includes(op.kind))),
    });
  }
}
