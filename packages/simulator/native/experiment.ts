/** The experiment file of `sim compare`. docs/start/researcher.md describes its fields. */
import { existsSync, readdirSync, readFileSync } from "node:fs";
import { dirname, isAbsolute, join, parse, relative, resolve } from "node:path";
import { fileURLToPath } from "node:url";
import { defaultParams } from "@touchmark/consensus";
import {
  absentValidators,
  type Conditions,
  type Delays,
  defaultJitter,
  healthyValidators,
  type Leader,
  MILLIS,
  maxFaulty,
  type Outage,
  PROTOCOLS,
  SECONDS,
  startOfPair,
  TRANSACTION_BYTES,
} from "../src/index.ts";
import { UsageError } from "./flags.ts";
import { JsonField } from "./json-field.ts";
import { SEED_MAX } from "./options.ts";
import { loadCheckedProtocol } from "./protocol.ts";

export const SIZE_MIN = 4;
export const SIZE_MAX = 31;
const SIZES = [4, 7, 10];
const PAIRS = 30;
const PAIRS_MAX = 100;
const SEEDS = 10;
const SEEDS_MAX = 1_000;
/** A plot has this many colours and markers. */
const PROTOCOLS_MAX = 7;
const DELAY_MS_MIN = 0.001;
const DELAY_MS_MAX = 1_000;
const LOSS_PERCENT_MAX = 50;
const MBPS_MIN = 0.01;
export const MBPS_MAX = 400_000;
/** A run keeps every transaction and its arrival times in memory. */
const TRANSACTIONS_MAX = 20_000;
const FAULTS_MAX = 100;
/** The two transactions of a pair go to different validators. */
const HEALTHY_MIN = 2;
const PERCENT = 100;
const BITS_PER_MEGABIT = 1e6;
const LEADERS: readonly Leader[] = ["honest", "Byzantine"];
const EXAMPLES_DIRECTORY = fileURLToPath(new URL("../experiments", import.meta.url));

interface Region {
  readonly name: string;
  readonly delaysMs: readonly number[];
}

interface ExperimentFault {
  readonly kind: Outage["kind"];
  readonly validators: readonly number[];
  readonly fromMs: number;
  readonly untilMs: number | undefined;
}

/** The fields of the file, with the defaults filled in. */
export interface Experiment {
  readonly name: string;
  readonly regions: readonly Region[];
  readonly jitterMs: number;
  readonly lossPercent: number;
  readonly bandwidthMbps: number | undefined;
  readonly transactionsPerSecond: number;
  readonly transactionBytes: number;
  readonly pairs: number;
  readonly faults: readonly ExperimentFault[];
  readonly leaders: readonly Leader[];
  /** For each name in the results, a name in `KnownProtocols` or the absolute path of a fork. */
  readonly protocols: Readonly<Record<string, string>>;
  readonly validators: readonly number[];
  readonly seeds: readonly number[];
  /** Only in the copy that `sim compare` writes: the code that produced the results. */
  readonly code: string | undefined;
}

/** For each protocol that needs no path in an experiment, its built-in name or its file. */
export type KnownProtocols = ReadonlyMap<string, string>;

export const BUILT_IN_PROTOCOLS: KnownProtocols = new Map([...PROTOCOLS.keys()].map((it) => [it, it]));

const FIELDS = [
  "name",
  "regions",
  "jitterMs",
  "lossPercent",
  "bandwidthMbps",
  "transactionsPerSecond",
  "transactionBytes",
  "pairs",
  "faults",
  "leaders",
  "protocols",
  "validators",
  "seeds",
  "code",
] as const satisfies readonly (keyof Experiment)[];

export function exampleNames(): readonly string[] {
  return readdirSync(EXAMPLES_DIRECTORY).map((it) => parse(it).name);
}

function fromMillis(ms: number): number {
  return Math.round(ms * MILLIS);
}

export function delaysOf(regions: readonly Region[]): Delays {
  return regions.map((it) => it.delaysMs.map(fromMillis));
}

export function outageOf({ kind, validators, fromMs, untilMs }: ExperimentFault): Outage {
  const until = untilMs === undefined ? undefined : fromMillis(untilMs);
  return { kind, validators, from: fromMillis(fromMs), until };
}

export function conditionsOf(experiment: Experiment): Conditions {
  const { bandwidthMbps, transactionsPerSecond, transactionBytes } = experiment;
  return {
    delays: delaysOf(experiment.regions),
    jitter: fromMillis(experiment.jitterMs),
    loss: experiment.lossPercent / PERCENT,
    bitsPerSecond: bandwidthMbps === undefined ? undefined : bandwidthMbps * BITS_PER_MEGABIT,
    transactionsPerSecond,
    transactionBytes,
    outages: experiment.faults.map(outageOf),
  };
}

function readRegions(field: JsonField): readonly Region[] {
  const regions = field.list(1, SIZE_MAX, 'regions such as { "name": "Paris", "delaysMs": [1] }');
  return regions.map((region) => {
    const fields = region.object(["name", "delaysMs"]);
    const delays = fields("delaysMs").list(
      regions.length,
      regions.length,
      "delays, one to each region in their order",
    );
    return {
      name: fields("name").text(),
      delaysMs: delays.map((it) => it.number(DELAY_MS_MIN, DELAY_MS_MAX)),
    };
  });
}

function readIntegers(field: JsonField, lengthMax: number, min: number, max: number): readonly number[] {
  const values = field.list(1, lengthMax, "integers").map((it) => it.integer(min, max));
  return [...new Set(values)].sort((a, b) => a - b);
}

function readSeeds(field: JsonField): readonly number[] {
  if (Array.isArray(field.value)) return readIntegers(field, SEEDS_MAX, 0, SEED_MAX);
  const length = field.optional?.integer(1, SEEDS_MAX) ?? SEEDS;
  return Array.from({ length }, (_, at) => 1 + at);
}

function readLeaders(field: JsonField): readonly Leader[] {
  const chosen = field.optional?.list(1, LEADERS.length, "leaders").map((it) => it.choice(LEADERS));
  return LEADERS.filter((it) => chosen?.includes(it) ?? true);
}

function readRate(field: JsonField, durationMs: number): number {
  const seconds = fromMillis(durationMs) / SECONDS;
  const reason = `A run lasts ${seconds} s, and has at most ${TRANSACTIONS_MAX} transactions. For a higher rate, lower "pairs".`;
  return field.optional?.number(0, Math.floor(TRANSACTIONS_MAX / seconds), reason) ?? 0;
}

function readFault(field: JsonField, smallestSize: number, durationMs: number): ExperimentFault {
  const fields = field.object(["kind", "validators", "fromMs", "untilMs"]);
  const kind = fields("kind").choice(["crash", "partition"] as const);

  const numbering = `Validators are numbered from 0, and the smallest cluster has ${smallestSize}.`;
  const numbers = fields("validators").list(1, smallestSize, "validator numbers");
  const validators = numbers.map((it) => it.integer(0, smallestSize - 1, numbering));

  const duration = `The load ends at ${durationMs} ms. For a longer run, raise "pairs".`;
  const fromMs = fields("fromMs").number(0, durationMs, duration);
  const untilMs = fields("untilMs").optional?.number(fromMs, durationMs, duration);
  return { kind, validators: [...new Set(validators)], fromMs, untilMs };
}

/** Rejects faults that leave no validators for the clients, or that no protocol can tolerate. */
function checkFaults(field: JsonField, { faults, validators, leaders }: Experiment): void {
  const outages = faults.map(outageOf);
  for (const size of validators) {
    const f = maxFaulty(size);
    if (healthyValidators(size, outages).length < HEALTHY_MIN) {
      field.fail(
        `must spare ${HEALTHY_MIN} of the validators ${f} to ${size - 1}, which the clients use. Name fewer validators, or use a larger cluster.`,
      );
    }

    const absent = new Set(absentValidators(outages));
    if (absent.size > f) {
      field.fail(
        `stop ${absent.size} of ${size} validators for ever, but at most ${f} may fail. Add "untilMs".`,
      );
    }

    const hasAbsentCorrect = [...absent].some((it) => it >= f);
    if (hasAbsentCorrect && leaders.includes("Byzantine")) {
      field.fail(
        `stop a correct validator for ever, so with a Byzantine leader more than ${f} of ${size} are faulty. Add "untilMs", or set "leaders": ["honest"].`,
      );
    }
  }
}

async function readProtocols(
  field: JsonField,
  directory: string,
  known: KnownProtocols,
): Promise<Experiment["protocols"]> {
  if (field.optional === undefined) return Object.fromEntries([...known.keys()].map((it) => [it, it]));

  const protocols: [name: string, source: string][] = [];
  const example = '{ "Touchmark": "touchmark", "mine": "./fork.ts" }';
  for (const [name, entry] of field.entries(PROTOCOLS_MAX, example)) {
    const text = entry.text();
    const source = known.has(text) ? text : resolve(directory, text);
    if (!known.has(text) && !existsSync(source)) {
      entry.fail(
        `must be ${[...known.keys()].join(", ")} or the path of a fork from the experiment's directory, but ${source} does not exist.`,
      );
    }
    await loadCheckedProtocol(known.get(source) ?? source);
    protocols.push([name, source]);
  }
  return Object.fromEntries(protocols);
}

function readJson(path: string): JsonField {
  if (!existsSync(path)) {
    throw new UsageError(
      `The experiment file ${path} does not exist. Name a file, or an example: ${exampleNames().join(", ")}.`,
    );
  }
  try {
    return new JsonField(path, "", JSON.parse(readFileSync(path, "utf8")));
  } catch (cause) {
    throw new UsageError(
      `Cannot read ${path} as JSON, which allows no comments or trailing commas: ${cause}`,
      {
        cause,
      },
    );
  }
}

export async function readExperiment(pathOrExample: string, known = BUILT_IN_PROTOCOLS): Promise<Experiment> {
  const isExample = exampleNames().includes(pathOrExample);
  const path = isExample ? join(EXAMPLES_DIRECTORY, `${pathOrExample}.json`) : pathOrExample;
  const fields = readJson(path).object(FIELDS);

  const regions = readRegions(fields("regions"));
  const delays = delaysOf(regions);
  const pairs = fields("pairs").optional?.integer(1, PAIRS_MAX) ?? PAIRS;
  const durationMs = startOfPair(pairs, delays) / MILLIS;
  const sizes = fields("validators").optional;
  const validators = sizes === undefined ? SIZES : readIntegers(sizes, SIZE_MAX, SIZE_MIN, SIZE_MAX);
  const faults = fields("faults").optional?.list(0, FAULTS_MAX, "faults") ?? [];
  const { transactionBytesMax } = defaultParams(SIZE_MIN);

  const experiment: Experiment = {
    name: fields("name").optional?.text() ?? parse(path).name,
    regions,
    jitterMs: fields("jitterMs").optional?.number(0, DELAY_MS_MAX) ?? defaultJitter(delays) / MILLIS,
    lossPercent: fields("lossPercent").optional?.number(0, LOSS_PERCENT_MAX) ?? 0,
    bandwidthMbps: fields("bandwidthMbps").optional?.number(MBPS_MIN, MBPS_MAX),
    transactionsPerSecond: readRate(fields("transactionsPerSecond"), durationMs),
    transactionBytes:
      fields("transactionBytes").optional?.integer(1, transactionBytesMax) ?? TRANSACTION_BYTES,
    pairs,
    faults: faults.map((it) => readFault(it, Math.min(...validators), durationMs)),
    leaders: readLeaders(fields("leaders")),
    protocols: await readProtocols(fields("protocols"), dirname(path), known),
    validators,
    seeds: readSeeds(fields("seeds")),
    code: fields("code").optional?.text(),
  };
  checkFaults(fields("faults"), experiment);
  return experiment;
}

/** The text of a file in `directory` that describes the same experiment. */
export function experimentToText(experiment: Experiment, directory: string): string {
  const pathFrom = (source: string) => (isAbsolute(source) ? `./${relative(directory, source)}` : source);
  const protocols = Object.entries(experiment.protocols).map(([name, source]) => [name, pathFrom(source)]);
  const text = JSON.stringify({ ...experiment, protocols: Object.fromEntries(protocols) }, undefined, 2);

  // A list of numbers is easier to read on one line.
  return `${text.replaceAll(/\[\n[\d\s.,]+\]/g, (list) => list.replaceAll(/\s/g, "").replaceAll(",", ", "))}\n`;
}
