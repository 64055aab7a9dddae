import type { Options } from "../../walk/options.ts";
import { cpuSeconds } from "../command.ts";
import { Episode, type Failure, type Move } from "./episode.ts";
import { checkHonestWork } from "./oracle.ts";
import * as production from "./production.ts";
import * as trade from "./trade.ts";

const WEIGHTS: readonly (readonly [number, Move])[] = [
  [6, trade.sell],
  [3, trade.discount],
  [3, trade.giveBack],
  [2, trade.sendOutside],
  [3, production.declare],
  [3, production.runJob],
  [2, production.subcontract],
  [2, production.split],
  [1, production.merge],
  [1, production.writeOffByMistake],
  [1, production.declareByMistake],
  [2, production.nameWrongInput],
  [2, production.reportDefect],
  [1, production.raiseFalseAlarm],
];
const MOVES = WEIGHTS.flatMap(([weight, move]) => Array.from({ length: weight }, () => move));
const RAW_LOTS = 4;
const SUPPLIES = Array.from({ length: RAW_LOTS }, () => production.supplyMaterial);

export function playHonestly(seed: number): Episode {
  const episode = new Episode(seed);
  episode.play(SUPPLIES, MOVES);
  checkHonestWork(episode);
  return episode;
}

/** `pnpm walk --honest`. Prints the shortest trace of each outcome, and returns whether the guarantee held. */
export function searchHonestWork({ seed, walks, seconds = Number.POSITIVE_INFINITY }: Options): boolean {
  const failures: (Failure & { readonly seed: number })[] = [];
  let next = seed;
  for (; next < seed + walks && cpuSeconds() < seconds; next++)
    failures.push(...playHonestly(next).failures.map((it) => ({ ...it, seed: next })));
  for (const [outcome, all] of Map.groupBy(failures, (it) => it.outcome)) {
    const shortest = all.reduce((best, it) => (it.trace.length < best.trace.length ? it : best));
    const episodes = new Set(all.map((it) => it.seed)).size;
    console.log(`violation: ${outcome}, in ${episodes} episodes. Seed ${shortest.seed}: ${shortest.details}`);
    for (const line of shortest.trace) console.log(`  ${line}`);
  }
  console.log(`${next - seed} episodes. CPU time: ${cpuSeconds().toFixed(0)} s.`);
  return failures.length === 0;
}
