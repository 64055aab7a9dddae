import { type Message, Replica } from "@touchmark/consensus";
import { assert, bytesToKey, must, type Txid } from "@touchmark/core";
import { nativeHasher } from "@touchmark/core/native";
import { median } from "@touchmark/report";
import type { Bench, Context, FigureKind, Measured } from "../figure.ts";
import { measureTogether } from "../harness.ts";
import { Laps, type Tally } from "../laps.ts";
import { type InputKind, type Load, type Recorded, type Recording, recordRun } from "./replica-run.ts";

/**
 * The cost of the replica itself, without signatures. Recorded inputs are replayed to a fresh replica and
 * timed by kind, including all work that they trigger.
 *
 * Baselines: a sighting is hashed and its txid is looked up, a vote is grouped by digest, and an arrival is
 * added to a table.
 */
const SIGHTING_BASELINE = "hashing its bytes and looking up its txid";
const VOTE_BASELINE = "adding it to a Map by digest";
const ARRIVAL_BASELINE = "adding it to a Map by txid";
const SIGHTING_BYTES = 45;

/** Consecutive inputs of one kind, which are timed together. */
interface Stretch {
  readonly kind: InputKind;
  readonly inputs: readonly Recorded[];
  readonly items: number;
}

function toStretches(inputs: readonly Recorded[]): readonly Stretch[] {
  const stretches: { kind: InputKind; inputs: Recorded[]; items: number }[] = [];
  for (const recorded of inputs) {
    const last = stretches.at(-1);
    const stretch = last?.kind === recorded.kind ? last : { kind: recorded.kind, inputs: [], items: 0 };
    if (stretch !== last) stretches.push(stretch);
    stretch.inputs.push(recorded);
    stretch.items += recorded.items;
  }
  return stretches;
}

function add(tally: Tally, at: number, ms: number, items: number): void {
  tally.ms[at] = (tally.ms[at] ?? 0) + ms;
  tally.items[at] = (tally.items[at] ?? 0) + items;
}

function play({ config, height }: Recording, stretches: readonly Stretch[], kinds: readonly InputKind[]) {
  return (tally: Tally): void => {
    const replica = new Replica(config);
    let delivered = 0;
    for (const { kind, inputs, items } of stretches) {
      const startedAt = performance.now();
      for (const { input } of inputs) {
        for (const effect of replica.step(input)) if (effect.kind === "deliver") delivered += 1;
      }
      const ms = performance.now() - startedAt;
      const at = kinds.indexOf(kind);
      if (at >= 0) add(tally, at, ms, items);
    }
    assert(delivered === height, "a replay delivers the same blocks as the recording");
  };
}

/** The baseline work for one stretch. */
function baselineOf(stretch: Stretch): () => void {
  const messages = stretch.inputs.flatMap(({ input }): Message[] =>
    input.kind === "message" ? [input.message] : [],
  );
  if (stretch.kind === "vote" || stretch.kind === "height") {
    const votes = messages.filter(
      (it) => it.kind === "prepare" || it.kind === "commit" || it.kind === "final",
    );
    const ballot = new Map<string, Message[]>();
    return () => {
      for (const vote of votes) {
        const key = bytesToKey(vote.digest);
        const others = ballot.get(key);
        if (others === undefined) ballot.set(key, [vote]);
        else others[vote.validator] = vote;
      }
    };
  }
  const txids = stretch.inputs.flatMap(({ input }): Txid[] => {
    if (input.kind === "checked") return input.bodies.flatMap(({ transaction }) => transaction?.txid ?? []);
    const isBatch = input.kind === "message" && input.message.kind === "batch";
    return isBatch ? input.message.batch.sightings.map((it) => it.txid) : [];
  });
  const known = new Map<string, Txid>();
  const bytes = new Uint8Array(stretch.kind === "sighting" ? txids.length * SIGHTING_BYTES : 0);
  return () => {
    for (const txid of txids) {
      const key = bytesToKey(txid);
      if (!known.has(key)) known.set(key, txid);
    }
    if (bytes.length > 0) nativeHasher.sha256(bytes);
  };
}

function playBaseline(stretches: readonly Stretch[], kinds: readonly InputKind[]) {
  const measured = stretches.filter(({ kind }) => kinds.includes(kind));
  return (tally: Tally): void => {
    for (const stretch of measured) {
      const baseline = baselineOf(stretch);
      const startedAt = performance.now();
      baseline();
      add(tally, kinds.indexOf(stretch.kind), performance.now() - startedAt, stretch.items);
    }
  };
}

interface Figure {
  readonly kind: InputKind;
  readonly figure: FigureKind;
}

/** Fewer inputs mean a smoke run. */
const FULL_INPUTS = 1_000;

function replicaBench(figures: readonly Figure[], full: Load, tiny: Load): Bench {
  const kinds = figures.map((it) => it.kind);
  return {
    kinds: figures.map((it) => it.figure),
    run({ prng, plan, inputs }: Context): readonly Measured[] {
      const recording = recordRun(prng, inputs < FULL_INPUTS ? tiny : full);
      const stretches = toStretches(recording.inputs);
      const ours = new Laps(kinds.length, play(recording, stretches, kinds));
      const baseline = new Laps(kinds.length, playBaseline(stretches, kinds), plan.runMs / 2);
      measureTogether([ours, baseline], plan);
      return kinds.map((_, at) => ({
        value: median(must(ours.runs[at], "runs")),
        baseline: median(must(baseline.runs[at], "runs")),
      }));
    },
  };
}

const TINY = { transactions: 4, every: 2, steps: 40 } as const;

export const replicaBenches: readonly Bench[] = [
  // About 1,000 sightings per batch.
  replicaBench(
    [
      {
        kind: "sighting",
        figure: {
          bench: "micro.replica.sighting",
          unit: "ns",
          baselineLabel: SIGHTING_BASELINE,
          target: { of: "value", max: 1_000 },
        },
      },
      {
        kind: "arrival",
        figure: { bench: "micro.replica.arrival", unit: "ns", baselineLabel: ARRIVAL_BASELINE },
      },
    ],
    { validators: 4, transactions: 200, every: 1, steps: 60 },
    { validators: 4, ...TINY },
  ),
  // About 25 sightings per batch, as on a loaded node.
  replicaBench(
    [
      {
        kind: "sighting",
        figure: { bench: "micro.replica.sighting-small-batch", unit: "ns", baselineLabel: SIGHTING_BASELINE },
      },
    ],
    { validators: 4, transactions: 5, every: 1, steps: 400 },
    { validators: 4, ...TINY },
  ),
  ...[4, 31].map((validators) =>
    replicaBench(
      [
        {
          kind: "vote",
          figure: {
            bench: `micro.replica.vote-of-${validators}`,
            unit: "ns",
            baselineLabel: VOTE_BASELINE,
            target: { of: "value", max: 5_000 },
          },
        },
        {
          kind: "height",
          figure: {
            bench: `micro.replica.height-of-${validators}`,
            unit: "ns",
            baselineLabel: VOTE_BASELINE,
          },
        },
      ],
      { validators, transactions: 1, every: 7, steps: validators > 4 ? 250 : 2_000 },
      // Recording 31 replicas takes too long for a smoke run.
      { validators: Math.min(validators, 7), ...TINY },
    ),
  ),
];
