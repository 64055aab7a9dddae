/** The settings of a load test, from its workload file and its flags. A flag overrides the file. */
import { randomInt } from "node:crypto";
import { ConfigSection } from "@touchmark/client";
import { DAY, Duration, MILLISECOND, MINUTE, SECOND } from "@touchmark/core";
import { type Companies, DELIVERY_ACTIONS, type SeriesShape } from "@touchmark/devnet/series";
import { OPS_MAX, PIECES_MAX } from "@touchmark/state";
import { usageError } from "../terminal/errors.ts";
import { parseDuration, parseInteger } from "../terminal/flags.ts";
import { SEED_MAX } from "./generator.ts";
import { DEFAULT_ORDER, type OrderShape, type Part } from "./manufacturing-setup.ts";
import { transactionsPerOrder } from "./order-steps.ts";
import { type PaymentsPlan, parseMix } from "./payments.ts";
import { durationOf, requestCountOf, type Stage, steadyStage } from "./schedule.ts";

export interface LoadFlags {
  readonly as?: string;
  readonly currency?: string;
  readonly mix?: string;
  readonly ops?: string;
  readonly rate?: string;
  readonly seconds?: string;
  readonly concurrency?: string;
  readonly processes?: string;
  readonly p50?: string;
  readonly p99?: string;
  readonly failed?: string;
  readonly html?: string;
  readonly metrics?: string;
  readonly seed?: string;
}

/** Key names, with the flag or the line of the file that gave them. */
export interface KeyNames {
  readonly names: readonly string[];
  readonly source: string;
}

export interface PaymentsSettings extends Pick<PaymentsPlan, "kind" | "currency" | "mix" | "ops"> {
  /** Undefined means every key that has a balance. */
  readonly keys: KeyNames | undefined;
}

export interface ManufacturingSettings {
  readonly kind: "manufacturing";
  readonly currency: string;
  readonly keys: Readonly<Record<Part, KeyNames>>;
  readonly arbiter: KeyNames;
  readonly order: OrderShape;
}

export interface SeriesSettings {
  readonly kind: "series";
  readonly currency: string;
  readonly keys: Readonly<Record<keyof Companies, KeyNames>>;
  readonly shape: SeriesShape;
}

interface CustomSettings {
  readonly kind: "custom";
  readonly path: string;
}

/** The limits that a run must meet. Latencies are in milliseconds. */
export interface Targets {
  readonly p50: number;
  readonly p99: number;
  readonly failedPercent: number;
}

export interface Settings {
  readonly workload: PaymentsSettings | ManufacturingSettings | SeriesSettings | CustomSettings;
  readonly stages: readonly Stage[];
  readonly concurrency: number;
  /** Undefined if the concurrency is fixed. */
  readonly stepMs: number | undefined;
  readonly processes: number;
  readonly targets: Targets;
  readonly seed: number;
  /** Undefined means the default metrics port of each node. */
  readonly metrics: readonly string[] | undefined;
}

/** Default requests in flight per node: enough to keep a small network busy without overloading it. */
export const CONCURRENCY = 50;
/** The default with a rate. It is close to a node's limit on concurrent requests per address (N-73). */
export const CONCURRENCY_AT_RATE = 500;
export const DEFAULT_SECONDS = 30;
/** The share of a test that one order may take. About this share of the orders is still open at the end. */
const ORDER_TIME_SHARE = 0.15;
const RATE_MAX = 100_000;
const CONCURRENCY_MAX = 10_000;
const PROCESSES_MAX = 64;
const STAGES_MAX = 100;
const STEPS_MAX = 1_000;
const DURATION_MAX = Duration.of(7n * DAY);
const LATENCY_MAX = Duration.of(10n * MINUTE);
const DEFAULT_BATCH = { pieces: 10_000, perPallet: 1_000 };
const MS_PER_SECOND = 1_000;
const PERCENTAGE = "a percentage from 0 to 100, such as 0.1";
const ADVICE =
  "docs/guide/load-testing.md describes the file, and examples/load/manufacturing.yaml is an example.";
const STAGE_ADVICE = "Write a stage as { rate: 50, duration: 1m } or { ramp-to: 200, duration: 5m }.";

function toMs(duration: Duration): number {
  return Number(duration / MILLISECOND);
}

function toPercent(text: string): number | undefined {
  return /^\d{1,3}(?:\.\d{1,4})?$/.test(text) && Number(text) <= 100 ? Number(text) : undefined;
}

function keyNamesOf(section: ConfigSection, key: string): KeyNames | undefined {
  const names = section.texts(key);
  if (names?.length === 0) section.fail(key, "expected at least one key name", "Run `touchmark key list`.");
  return names && { names: [...new Set(names)], source: section.sourceOf(key) };
}

function readManufacturing(file: ConfigSection, currency: string): ManufacturingSettings {
  const section = file.section("order");
  const keys = file.section("keys");
  const order = {
    units: section.integer("units", 1, OPS_MAX) ?? DEFAULT_ORDER.units,
    telemetry: section.integer("telemetry", 0, STEPS_MAX) ?? DEFAULT_ORDER.telemetry,
    seals: section.choice("seals", ["p256", "ed25519", "none"]) ?? DEFAULT_ORDER.seals,
    passportReads: section.integer("passport-reads", 0, STEPS_MAX) ?? DEFAULT_ORDER.passportReads,
  };
  const part = (name: Part) =>
    keyNamesOf(keys, name) ??
    keys.missing(name, `Add "${name}: KEY" under keys. \`touchmark key list\` shows your keys.`);
  const arbiter =
    file.text("arbiter") ?? file.missing("arbiter", 'Add "arbiter: NAME", with a key name or an account id.');
  const needsIssuer = keys.has("seal-issuer") || order.seals !== "none";
  return {
    kind: "manufacturing",
    currency,
    keys: {
      ...{
        buyer: part("buyer"),
        maker: part("maker"),
        inspector: part("inspector"),
        carrier: part("carrier"),
      },
      "seal-issuer": needsIssuer ? part("seal-issuer") : { names: [], source: keys.sourceOf("seal-issuer") },
      ...{ designer: part("designer"), "standards-body": part("standards-body"), auditor: part("auditor") },
    },
    arbiter: { names: [arbiter], source: file.sourceOf("arbiter") },
    order,
  };
}

function readSeries(file: ConfigSection, currency: string): SeriesSettings {
  const batch = file.section("batch");
  const keys = file.section("keys");
  const company = (name: keyof Companies) => ({
    names: [keys.text(name) ?? keys.missing(name, `Add "${name}: KEY" under keys.`)],
    source: keys.sourceOf(name),
  });
  return {
    kind: "series",
    currency,
    keys: { supplier: company("supplier"), maker: company("maker"), buyer: company("buyer") },
    shape: {
      pieces: batch.integer("pieces", 1, PIECES_MAX) ?? DEFAULT_BATCH.pieces,
      perPallet: batch.integer("per-pallet", 1, PIECES_MAX) ?? DEFAULT_BATCH.perPallet,
      prefix: file.text("prefix") ?? file.missing("prefix", "Add the maker's confirmed GS1 Company Prefix."),
    },
  };
}

function stepCountOf(workload: ManufacturingSettings | SeriesSettings): number {
  return workload.kind === "series" ? DELIVERY_ACTIONS.length : transactionsPerOrder(workload.order);
}

function readPayments(file: ConfigSection, currency: string, flags: LoadFlags): PaymentsSettings {
  const keys = keyNamesOf(file, "keys");
  const mix = file.text("mix");
  const ops = file.integer("ops", 1, OPS_MAX);
  return {
    kind: "payments",
    currency,
    keys: flags.as === undefined ? keys : { names: [...new Set(flags.as.split(","))], source: "--as" },
    mix: flags.mix === undefined ? parseMix(mix ?? "pay", file.sourceOf("mix")) : parseMix(flags.mix),
    ops: flags.ops === undefined ? (ops ?? 1) : parseInteger("--ops", flags.ops, 1, OPS_MAX),
  };
}

/** Whether a file holds a workload's code instead of YAML. */
export function isWorkloadCode(path: string): boolean {
  return /\.m?[jt]s$/.test(path);
}

function customSettings(path: string, flags: LoadFlags): CustomSettings {
  const misplaced = (["as", "mix", "ops", "currency"] as const).find((it) => flags[it] !== undefined);
  if (misplaced === undefined) return { kind: "custom", path };
  throw usageError(`--${misplaced} applies only to built-in workloads`, `Edit ${path} instead.`);
}

function readWorkload(file: ConfigSection, flags: LoadFlags, name: string | undefined): Settings["workload"] {
  const code = [name, file.path("workload")].find((it) => it !== undefined && isWorkloadCode(it));
  if (code !== undefined) return customSettings(code, flags);
  const hasFile = name !== undefined;
  const kind = hasFile
    ? (file.choice("workload", ["manufacturing", "payments", "series"]) ??
      file.missing(
        "workload",
        'Add the line "workload: manufacturing", "workload: payments", "workload: series" or "workload: FILE.ts".',
      ))
    : "payments";
  const written = file.parsed("currency", "a currency code in capitals, such as EUR", (it) =>
    it === it.toUpperCase() ? it : undefined,
  );
  if (!hasFile && flags.currency === undefined) {
    throw usageError(
      "a load test needs a workload file or --currency",
      "Run `touchmark node load FILE` for manufacturing orders, or `touchmark node load --currency EUR` for payments.",
    );
  }
  const currency =
    flags.currency ?? written ?? file.missing("currency", 'Add a line such as "currency: EUR".');
  if (kind === "payments") return readPayments(file, currency, flags);
  const misplaced = (["as", "mix", "ops"] as const).find((it) => flags[it] !== undefined);
  if (misplaced === undefined) {
    return kind === "series" ? readSeries(file, currency) : readManufacturing(file, currency);
  }
  throw usageError(
    `--${misplaced} applies only to the payments workload`,
    "Edit keys and order in the file.",
  );
}

function readStages(file: ConfigSection): readonly Stage[] {
  const sections = file.sections("stages");
  if (sections.length > STAGES_MAX) {
    file.fail("stages", `expected at most ${STAGES_MAX} stages`, STAGE_ADVICE);
  }
  let previous = 0;
  return sections.map((stage) => {
    const rate = stage.integer("rate", 0, RATE_MAX);
    const rampTo = stage.integer("ramp-to", 0, RATE_MAX);
    if (rate !== undefined && rampTo !== undefined) {
      stage.fail("ramp-to", "a stage has either rate or ramp-to", STAGE_ADVICE);
    }
    const duration =
      stage.duration("duration", SECOND, DURATION_MAX) ?? stage.missing("duration", STAGE_ADVICE);
    if (rate === undefined && rampTo === undefined) stage.rejectUnknownKeys();
    const rates = { from: rate ?? previous, to: rate ?? rampTo ?? stage.missing("rate", STAGE_ADVICE) };
    previous = rates.to;
    return { ms: toMs(duration), rates };
  });
}

/** `--rate` replaces the file's stages. `--seconds` sets the length of every stage. */
function stagesOf(written: readonly Stage[], { rate, seconds }: LoadFlags): readonly Stage[] {
  const given =
    seconds && MS_PER_SECOND * parseInteger("--seconds", seconds, 1, Number(DURATION_MAX / SECOND));
  const ms = given || MS_PER_SECOND * DEFAULT_SECONDS;
  if (rate === undefined) {
    return written.length === 0
      ? [{ ms, rates: undefined }]
      : written.map((it) => ({ ...it, ms: given || it.ms }));
  }
  return rate.split(",").map((text) => {
    const [, from, to] = /^(\d+)\.\.(\d+)$/.exec(text) ?? [];
    if (from === undefined || to === undefined) {
      return steadyStage(parseInteger("--rate", text, 1, RATE_MAX), ms);
    }
    const parse = (end: string) => parseInteger("--rate", end, 0, RATE_MAX);
    return { ms, rates: { from: parse(from), to: parse(to) } };
  });
}

function checkStages(stages: readonly Stage[]): void {
  if (stages.every((it) => it.rates !== undefined) && requestCountOf(stages) === 0) {
    throw usageError("every stage has a rate of 0", "Give a stage a rate above 0.");
  }
  if (durationOf(stages) > toMs(DURATION_MAX)) {
    throw usageError(`the stages last longer than ${DURATION_MAX / DAY} days`, "Shorten the stages.");
  }
}

function readTargets(section: ConfigSection, flags: LoadFlags): Targets {
  const latency = (name: "p50" | "p99") => {
    const written = section.duration(name, MILLISECOND, LATENCY_MAX);
    const flag = flags[name];
    const limit = flag === undefined ? written : parseDuration(`--${name}`, flag, MILLISECOND, LATENCY_MAX);
    return limit === undefined ? Number.POSITIVE_INFINITY : toMs(limit);
  };
  const failed = section.parsed("failed", PERCENTAGE, toPercent) ?? 1;
  const failedPercent = flags.failed === undefined ? failed : toPercent(flags.failed);
  if (failedPercent === undefined) {
    throw usageError(
      `--failed must be ${PERCENTAGE}, got ${JSON.stringify(flags.failed)}`,
      "Leave out the % sign.",
    );
  }
  return { p50: latency("p50"), p99: latency("p99"), failedPercent };
}

export function readSettings(
  source: { readonly name: string; readonly text: string } | undefined,
  flags: LoadFlags,
  nodeCount: number,
): Settings {
  const file = ConfigSection.parse(source?.name ?? "", source?.text ?? "", ADVICE);
  const integer = (name: "concurrency" | "processes" | "seed", max: number) => {
    const written = file.integer(name, 1, max);
    const flag = flags[name];
    return flag === undefined ? written : parseInteger(`--${name}`, flag, 1, max);
  };
  const workload = readWorkload(file, flags, source?.name);
  const stages = stagesOf(readStages(file), flags);
  const perNode = stages.some((it) => it.rates === undefined) ? CONCURRENCY : CONCURRENCY_AT_RATE;
  const fixed = integer("concurrency", CONCURRENCY_MAX);
  const concurrency = fixed ?? Math.min(CONCURRENCY_MAX, perNode * nodeCount);
  const stepMs =
    workload.kind !== "payments" && workload.kind !== "custom" && fixed === undefined
      ? (ORDER_TIME_SHARE * durationOf(stages)) / stepCountOf(workload)
      : undefined;
  const processes = Math.min(concurrency, integer("processes", PROCESSES_MAX) ?? 1);
  const targets = readTargets(file.section("targets"), flags);
  const seed = integer("seed", SEED_MAX) ?? randomInt(1, SEED_MAX);
  const metrics = file.texts("metrics");
  file.rejectUnknownKeys();
  checkStages(stages);
  return {
    workload,
    stages,
    concurrency,
    stepMs,
    processes,
    targets,
    seed,
    metrics: flags.metrics?.split(",") ?? metrics,
  };
}
