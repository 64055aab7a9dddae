import { existsSync, rmSync, writeFileSync } from "node:fs";
import { durationInWords } from "@touchmark/client/text";
import { Duration, MILLISECOND } from "@touchmark/core";
import type { Command } from "commander";
import manifest from "../../package.json" with { type: "json" };
import { Session, type SessionOf } from "../session/session.ts";
import { withCsv } from "../terminal/csv.ts";
import { CliError, EXIT, usageError } from "../terminal/errors.ts";
import { readText } from "../terminal/files.ts";
import { type Flag, withExample, withFlags } from "../terminal/flags.ts";
import { group } from "../terminal/groups.ts";
import { bottleneckOf, METRICS_ADVICE } from "./bottleneck.ts";
import { tearDownCustom } from "./custom.ts";
import { generate, randomOf, type WorkloadPlan, workloadOf } from "./generator.ts";
import { htmlReport, type ReportContext } from "./html-report.ts";
import { retireRecords } from "./manufacturing-setup.ts";
import { Measurements } from "./measurements.ts";
import { type MetricsSource, metricsSources, readMetrics } from "./node-metrics.ts";
import { checkNodes, prepareWorkload, readerOf } from "./prepare.ts";
import { missedTargets, printReport, progressOf, type RunIdentity, warningsOf } from "./report.ts";
import { Resources } from "./resources.ts";
import { durationOf } from "./schedule.ts";
import { closeLine } from "./series.ts";
import {
  CONCURRENCY,
  CONCURRENCY_AT_RATE,
  DEFAULT_SECONDS,
  isWorkloadCode,
  type LoadFlags,
  readSettings,
  type Settings,
} from "./settings.ts";
import { CLEAN_UP_MS } from "./workload.ts";
import { describeFailure } from "./workload-file.ts";

const PROGRESS_MS = 1_000;
const MS_PER_SECOND = 1_000;

const FLAGS: readonly Flag[] = [
  [
    "--rate <rates>",
    "Requests per second: 200, stages such as 50,100,200, or a ramp such as 10..400 (default: the file's stages, or as fast as responses arrive)",
  ],
  ["--seconds <count>", `Duration of each stage (default: as in the file, or ${DEFAULT_SECONDS})`],
  ["--html <file>", "Also write a report with plots"],
  [
    "--metrics <urls>",
    "Comma-separated metrics URLs of the nodes, or none (default: the port after each API port)",
  ],
  ["--seed <number>", "Repeats the random choices of a TypeScript workload (default: a new seed)"],
  ["--processes <count>", "Generator processes (default: 1)"],
  [
    "--concurrency <count>",
    `Maximum requests in flight (default: ${CONCURRENCY_AT_RATE} per node, or ${CONCURRENCY} without a rate, and fewer while orders are slow)`,
  ],
  ["--p50 <duration>", "Fail if the median latency of any action exceeds this"],
  ["--p99 <duration>", "Fail if the 99th percentile latency of any action exceeds this"],
  ["--failed <percent>", "Fail if more than this percentage of requests fails (default: 1)"],
  ["--currency <code>", "Currency to pay in. Required without a file"],
  ["--as <names>", "Payments only: comma-separated key names (default: all keys with a balance)"],
  ["--mix <actions>", "Payments only: weights of pay, hold and read, such as pay=8,read=2 (default: pay)"],
  ["--ops <count>", "Payments only: operations per transaction (default: 1)"],
];

/** An earlier report is replaced. The extension keeps a mistake from replacing a key or the workload file. */
function writeReport(path: string, html: string, flag: "a" | "w"): void {
  if (!path.endsWith(".html")) {
    throw usageError(`--html ${path} does not end in .html`, "Use --html report.html.");
  }
  try {
    writeFileSync(path, html, { flag });
  } catch (cause) {
    throw usageError(`cannot write ${path}`, "Choose another file with --html.", cause);
  }
}

/** An unwritable path must fail before the test, not after it. */
function checkReportPath(path: string): void {
  const isNew = !existsSync(path);
  writeReport(path, "", "a");
  if (isNew) rmSync(path);
}

function shapeOf(workload: WorkloadPlan, seed: number): string {
  switch (workload.kind) {
    case "custom":
      return `${workload.path} with seed ${seed}`;
    case "payments":
      return `${workload.parties.length} keys, ${workload.ops} operations per transaction`;
    case "manufacturing":
      return `each order has ${workload.order.units} units, ${workload.order.telemetry} telemetry reports and ${workload.order.passportReads} passport reads; seals: ${workload.order.seals}`;
    case "series":
      return `each batch has ${workload.line.pieces} pieces, with ${workload.line.perPallet} on a pallet`;
  }
}

/** Returns how many records of the setup remain. */
async function cleanUp({ io }: Session, workload: WorkloadPlan): Promise<number> {
  // A failed teardown must not hide the result of the test.
  if (workload.kind === "custom") {
    await tearDownCustom(workload, io.interrupted).catch((error: Error) =>
      io.err(`Warning: ${error.message}\n`),
    );
  }
  if (workload.kind === "series") return await closeLine(workload);
  return workload.kind === "manufacturing" ? await retireRecords(workload) : 0;
}

function describe(workload: WorkloadPlan, settings: Settings, identity: RunIdentity): ReportContext["about"] {
  const { p50, p99, failedPercent } = settings.targets;
  const limits = Object.entries({ p50, p99 }).filter(([, ms]) => Number.isFinite(ms));
  return [
    ["started", new Date().toISOString()],
    ["release", `nodes ${identity.nodeVersion}, load generator ${identity.version}`],
    ["workload", `${workload.kind}: ${shapeOf(workload, settings.seed)}`],
    ["chain", workload.nodes.chainId],
    ["nodes", workload.nodes.urls.join(", ")],
    ["processes", settings.processes],
    [
      "concurrency",
      settings.stepMs === undefined ? settings.concurrency : `automatic, up to ${settings.concurrency}`,
    ],
    ["targets", [...limits.map(([name, ms]) => `${name} ${ms} ms`), `${failedPercent}% failed`].join(", ")],
  ];
}

/** An aborted request would otherwise be reported as a refusal or as a payment with an unknown outcome. */
function setupFailure({ io }: Session): (error: unknown) => never {
  return (error) => {
    if (!io.interrupted.aborted) throw error;
    throw new CliError("ABORTED", EXIT.missed, "interrupted before the test started", "", error);
  };
}

async function preflight({ io }: Session, plan: WorkloadPlan, seed: number): Promise<void> {
  io.err("Trying the workload once before the test.\n");
  const workload = await workloadOf(plan, io.interrupted);
  await workload.preflight?.(randomOf(seed)).finally(() => workload.finish?.());
}

/** Warns early, so that the user need not repeat a long test. */
async function checkMetrics({ io }: Session, sources: readonly MetricsSource[]): Promise<void> {
  const warnings = (await Promise.all(sources.map(readMetrics))).flatMap((it, at) =>
    typeof it === "string" ? [`Warning: cannot read ${sources[at]?.url}: ${it}.\n`] : [],
  );
  if (warnings.length > 0) io.err(`${warnings.join("")}${METRICS_ADVICE}\n`);
}

/** Prints a progress line every second. */
async function measure({ io }: Session, workload: WorkloadPlan, settings: Settings, resources: Resources) {
  const { stages, targets, concurrency, stepMs, seed } = settings;
  const run = new Measurements(stages, [targets.p50, targets.p99]);
  let timer: NodeJS.Timeout | undefined;
  const onStart = () => {
    const startedAt = performance.now();
    let last = 0;
    timer = setInterval(() => {
      const at = performance.now() - startedAt;
      if (at < run.ms + PROGRESS_MS / 2) io.err(progressOf(run, at, run.takeRecent(), at - last));
      else {
        const limit = `${CLEAN_UP_MS / MS_PER_SECOND} s`;
        io.err(`Finishing the remaining requests and orders. After Ctrl-C, this takes at most ${limit}.\n`);
        clearInterval(timer);
      }
      last = at;
    }, PROGRESS_MS);
  };
  try {
    const { openOrders, errors } = await generate(
      { workload, concurrency, stepMs, seed, interrupted: io.interrupted, onStart },
      run,
      resources,
    );
    return {
      run,
      resources,
      limitedBy: bottleneckOf(run, resources),
      missed: [...missedTargets(run, targets), ...errors],
      warnings: warningsOf(run, resources, openOrders),
    };
  } finally {
    clearInterval(timer);
  }
}

/** Reads the workload file and the flags. */
async function loadSettings(
  { io, apis }: Session,
  file: string | undefined,
  flags: LoadFlags,
): Promise<Settings> {
  if (file === undefined) return readSettings(undefined, flags, apis.length);
  const text = isWorkloadCode(file) ? "" : await readText(io, file);
  return readSettings({ name: file, text }, flags, apis.length);
}

/** Generates load on a network and checks it against latency and failure targets. */
export function addLoadCommand(
  program: Command,
  sessionOf: SessionOf,
  setExit: (code: number) => void,
): void {
  const load = withCsv(
    withFlags(group(program, "node").command("load"), FLAGS),
    "actions",
    "stages",
    "times",
    "resources",
    "nodes",
  )
    .description(
      "Run a load test with orders, batches, payments or your own workload. It spends the money of your keys",
    )
    .argument(
      "[file]",
      "A YAML or TypeScript workload file (default: payments). See docs/guide/load-testing.md",
    )
    .action(async (file: string | undefined, flags: LoadFlags, command: Command) => {
      const session = sessionOf(command);
      const { io, options } = session;
      const settings = await loadSettings(session, file, flags);
      if (settings.workload.kind === "custom") {
        io.superviseUserCode?.((error) =>
          io.err(`The workload failed outside a step: ${describeFailure(error)}. Await every promise.\n`),
        );
      }
      if (flags.html !== undefined) checkReportPath(flags.html);

      const urls = session.apis.map((it) => it.url);
      const sources = metricsSources(settings.metrics, urls, io.env["TOUCHMARK_METRICS_AUTHORIZATION"]);
      // --as can name several keys, but a session signs in with one.
      const readAs = options.readAs ?? (await readerOf(session, settings.workload));
      const reading = readAs === undefined ? session : new Session(io, { ...options, readAs });
      const nodeVersions = await checkNodes(reading).catch(setupFailure(session));
      await checkMetrics(session, sources);

      const seed = settings.workload.kind === "custom" ? settings.seed : undefined;
      const identity = { version: manifest.version, nodeVersion: nodeVersions.join(", "), seed };
      const duration = Duration.of(BigInt(durationOf(settings.stages)) * MILLISECOND);
      io.err(`The test will run for ${durationInWords(duration)}, plus setup and clean-up.\n`);

      const workload = await prepareWorkload(reading, settings.workload).catch(setupFailure(session));
      try {
        await preflight(session, workload, settings.seed).catch(setupFailure(session));
        const about = describe(workload, settings, identity);
        const resources = new Resources(sources, settings.processes);
        const { run, ...findings } = await measure(session, workload, settings, resources);

        printReport(session, run, findings, identity);
        if (flags.html !== undefined) {
          writeReport(flags.html, htmlReport(run, { about, ...findings }), "w");
          session.out.note(`Wrote ${flags.html}.`);
        }
        if (findings.missed.length > 0) setExit(EXIT.missed);
      } finally {
        const remaining = await cleanUp(session, workload);
        if (remaining > 0) io.err(`Warning: ${remaining} machines or other test records were not retired.\n`);
      }
    });
  withExample(
    load,
    "node load examples/load/manufacturing.yaml --html report.html",
    "node load examples/load/manufacturing.yaml --rate 10..400 --seconds 300 --processes 2",
    "node load examples/load/holds.ts --rate 20 --seconds 10",
    "node load --as alice,bob --currency EUR --rate 200 --seconds 60 --mix pay=8,read=2 --p99 250ms",
  );
}
