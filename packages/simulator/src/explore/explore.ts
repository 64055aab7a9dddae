/**
 * Bounded model checking of a four-validator cluster. A *case* divides a run into *phases*, such as
 * "deliver the PREPAREs". A *schedule* chooses which messages each replica receives in each phase. Every
 * schedule runs on real replicas. To save work, equivalent states are merged and explored only once.
 */
import type { Rules } from "@touchmark/consensus";
import { must, Prng } from "@touchmark/core";
import type { PlantedFault } from "../planted-faults/planted-faults.ts";
import { ByzantineLeader } from "./byzantine-leader.ts";
import type { Case } from "./cases.ts";
import { Explorer } from "./explorer.ts";
import { Fixture } from "./fixture.ts";
import { ScheduleReplay } from "./replay.ts";

export interface Exploration {
  /** Distinct cluster states, summed over all phases. */
  readonly states: number;
  /** Schedules covered. Many schedules reach the same state. */
  readonly schedules: number;
  /** Distinct states after the last phase. */
  readonly ends: number;
  /** How many sampled schedules, when replayed, delivered every height once message loss stopped. */
  readonly healed: number;
  readonly violation: string | undefined;
  /** The schedule that leads to the violation, one line per step. */
  readonly lines: readonly string[];
}

function explorerOf({ hasByzantineLeader, space }: Case, fixture: Fixture): Explorer {
  return new Explorer(
    fixture,
    space,
    hasByzantineLeader ? (localStates) => new ByzantineLeader(fixture, localStates) : undefined,
  );
}

/** Explores a case until the first violation. If there is none, replays `samples` random schedules. */
export function explore(
  testCase: Case,
  plantedFault: PlantedFault | undefined,
  samples: number,
  rules?: Rules,
): Exploration {
  const explorer = explorerOf(testCase, new Fixture(testCase.heights, plantedFault, rules));
  explorer.run();

  const { found } = explorer;
  const last = must(explorer.layers.at(-1), "a layer").states;
  let schedules = 0;
  for (const count of last.values()) schedules += count;
  const counts = { states: explorer.states, schedules, ends: last.size };
  if (found === undefined) return { ...counts, ...replaySamples(explorer, samples) };

  const replay = replayOf(explorer);
  for (const step of explorer.pathTo(found.state, found.phase)) replay.step(step);
  // Confirm the violation on fresh replicas, in case it is an artefact of merging states.
  const violation = replay.firstViolation ?? `merged states only: ${found.description}`;
  return { ...counts, healed: 0, violation, lines: replay.lines };
}

function replayOf(explorer: Explorer): ScheduleReplay {
  return new ScheduleReplay(explorer.fixture, explorer.byzantineLeader?.index);
}

/**
 * Tests the merging of states by replaying random schedules on fresh replicas. After each phase, every
 * replica must match the state that the search computed. Once message loss stops, all must deliver the same
 * blocks.
 */
function replaySamples(
  explorer: Explorer,
  samples: number,
): Pick<Exploration, "healed" | "violation" | "lines"> {
  const prng = new Prng(1);
  for (let sample = 0; sample < samples; sample++) {
    const replay = replayOf(explorer);
    const violation = replaySample(explorer, replay, prng);
    if (violation !== undefined) return { healed: sample, violation, lines: replay.lines };
  }
  return { healed: samples, violation: undefined, lines: [] };
}

function replaySample(explorer: Explorer, replay: ScheduleReplay, prng: Prng): string | undefined {
  const schedule = explorer.randomSchedule(prng);
  for (const { step, state } of schedule) {
    replay.step(step);
    if (replay.firstViolation !== undefined) return replay.firstViolation;
    const other = state.find((it) => {
      return (
        it.replica !== explorer.byzantineLeader?.index &&
        explorer.localStates.fingerprintOf(it) !== replay.fingerprintOf(it.replica)
      );
    });
    if (other !== undefined) return `${step.phase}: replica ${other.replica} does not match its merged state`;
  }
  return replay.heal(must(schedule.at(-1), "a phase").step.now);
}
