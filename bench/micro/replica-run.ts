import type { Effect, Input, Message, ReplicaConfig, ValidatorKey } from "@touchmark/consensus";
import { assert, must, type Prng } from "@touchmark/core";
import { ReplicaCluster, type Step } from "../replica-cluster.ts";

/** Runs a cluster once and records the inputs of one replica. A benchmark replays them to fresh replicas. */
export interface Load {
  readonly validators: number;
  /** This many transactions arrive at every validator once per `every` steps. */
  readonly transactions: number;
  readonly every: number;
  readonly steps: number;
}

/** `rest` covers proposals, ticks, execution results, pings and the replica's own batches. */
export type InputKind = "arrival" | "sighting" | "vote" | "height" | "rest";

export interface Recorded {
  readonly input: Input;
  readonly kind: InputKind;
  /** The number of items of its kind in the input. */
  readonly items: number;
}

export interface Recording {
  readonly config: ReplicaConfig;
  readonly inputs: readonly Recorded[];
  /** The last delivered height. */
  readonly height: number;
}

/** The index of the recorded validator, which is not the leader. */
const RECORDED = 1;

function kindOf(kind: Message["kind"]): InputKind {
  return kind === "prepare" || kind === "commit" || kind === "final" ? "vote" : "rest";
}

function label(own: ValidatorKey, input: Input, effects: readonly Effect[]): Recorded {
  // Ordering a block counts as the cost of the height, not of the vote that triggered it.
  if (effects.some((it) => it.kind === "deliver")) return { input, kind: "height", items: 1 };
  if (input.kind === "arrived") return { input, kind: "arrival", items: 0 };
  if (input.kind === "checked") return { input, kind: "arrival", items: 1 };
  if (input.kind !== "message") return { input, kind: "rest", items: 1 };
  const { from, message } = input;
  const isSighting = message.kind === "batch" && from !== own && message.batch.sightings.length > 0;
  if (isSighting) return { input, kind: "sighting", items: message.batch.sightings.length };
  return { input, kind: kindOf(message.kind), items: 1 };
}

export function recordRun(prng: Prng, { validators, transactions, every, steps }: Load): Recording {
  const inputs: Recorded[] = [];
  let height = 0;
  const record = ({ validator, input, effects }: Step): number => {
    if (validator === cluster.validators[RECORDED]) {
      inputs.push(label(validator.key, input, effects));
      for (const effect of effects) if (effect.kind === "deliver") height = effect.block.height;
    }
    // No validator is CPU bound in this run.
    return 0;
  };
  const cluster = new ReplicaCluster(prng, validators, record);
  for (let step = 0; step < steps; step++) cluster.step(step % every === 0 ? transactions : 0);
  assert(height > 1, "a recorded run delivers blocks");
  return { config: must(cluster.validators[RECORDED], "the recorded validator").config, inputs, height };
}
