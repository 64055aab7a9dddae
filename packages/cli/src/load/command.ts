import { bytesToHex, Duration, type Id, MILLISECOND, MINUTE } from "@touchmark/core";
import { OPS_MAX } from "@touchmark/state";
import type { Command } from "commander";
import { accountOfKey } from "../session/accounts.ts";
import type { Session, SessionOf } from "../session/session.ts";
import { withCsv } from "../terminal/csv.ts";
import { EXIT, toCliError, usageError } from "../terminal/errors.ts";
import { parseDuration, parseInteger, requiredOption, withExample } from "../terminal/flags.ts";
import type { Latencies } from "./latencies.ts";
import { LoadMix, type Party, parseMix } from "./load-mix.ts";
import { LoadRun } from "./load-run.ts";

interface LoadOptions {
  readonly as?: string;
  readonly currency: string;
  readonly rate?: string;
  readonly concurrency?: string;
  readonly seconds: string;
  readonly mix: string;
  readonly ops: string;
  readonly p50?: string;
  readonly p99?: string;
  readonly failed: string;
}

const PROGRESS_MS = 1_000;
const [RATE_MAX, SECONDS_MAX] = [100_000, 604_800];
const LATENCY_MAX = Duration.of(10n * MINUTE);

/** Undefined if the key has no account on this network. */
async function accountOf(session: Session, publicKey: string): Promise<Id<"acct"> | undefined> {
  try {
    // These accounts receive the payments, so a node must not be able to choose them.
    return await accountOfKey(session, Buffer.from(publicKey, "hex"));
  } catch (error) {
    if (toCliError(error)?.exit === EXIT.notFound) return undefined;
    throw error;
  }
}

async function loadParties(session: Session, names: string | undefined): Promise<readonly Party[]> {
  const { keys, io } = session;
  const parties = new Map<string, Party>();
  // Sequential, because each key may prompt for its passphrase.
  for (const name of new Set(names?.split(",") ?? keys.names())) {
    const id = await accountOf(session, await keys.publicKey(name));
    if (id !== undefined) parties.set(bytesToHex(id), { name, id, key: await keys.read(name) });
    else if (names === undefined) io.err(`Skipping key ${name}: it has no account on this network.\n`);
    else
      throw usageError(
        `key ${name} has no account on this network`,
        "Run `touchmark key list` to see your keys.",
      );
  }
  if (parties.size < 2)
    throw usageError("a load test needs at least two keys with accounts", "Choose them with --as alice,bob.");
  return [...parties.values()];
}

/** The targets that a run must meet. */
interface Limits {
  readonly p50: number;
  readonly p99: number;
  readonly failedPercent: number;
}

function parsePercent(name: string, text: string): number {
  const value = /^\d{1,3}(?:\.\d{1,4})?$/.test(text) ? Number(text) : Number.NaN;
  if (value <= 100) return value;
  throw usageError(
    `${name} must be a percentage from 0 to 100, got ${JSON.stringify(text)}`,
    `For example: ${name} 0.1`,
  );
}

function parseLimits({ p50, p99, failed }: LoadOptions): Limits {
  const parseMs = (name: string, text: string | undefined) =>
    text === undefined
      ? Number.POSITIVE_INFINITY
      : Number(parseDuration(name, text, MILLISECOND, LATENCY_MAX) / MILLISECOND);
  return {
    p50: parseMs("--p50", p50),
    p99: parseMs("--p99", p99),
    failedPercent: parsePercent("--failed", failed),
  };
}

/** Default requests in flight per node: enough to keep a small network busy without overloading it. */
const CONCURRENCY = 50;
/** The default with --rate. It is close to a node's limit on concurrent requests per address (N-73). */
const CONCURRENCY_AT_RATE = 500;
const CONCURRENCY_MAX = 10_000;

function missedTargets(run: LoadRun, { p50, p99, failedPercent }: Limits): readonly string[] {
  const { succeeded, seconds, failedPercent: percent } = run;
  const slow = [...run.latencies].flatMap(([action, latencies]) => [
    ...(latencies.fractionAbove(p50) > 0.5 ? [`${action}: p50 latency exceeded ${p50} ms`] : []),
    ...(latencies.fractionAbove(p99) > 0.01 ? [`${action}: p99 latency exceeded ${p99} ms`] : []),
  ]);
  return [
    ...slow,
    ...(percent > failedPercent
      ? [`${percent.toFixed(2)}% of requests failed (limit ${failedPercent}%)`]
      : []),
    ...(succeeded === 0 ? ["no request succeeded"] : []),
    // A partial run does not show that the targets are met.
    ...(run.isInterrupted ? [`interrupted after ${seconds.toFixed(0)} s`] : []),
  ];
}

function summarise(latencies: Latencies) {
  const ms = (fraction: number) => Number(latencies.quantile(fraction).toFixed(1));
  return { count: latencies.count, p50: ms(0.5), p90: ms(0.9), p99: ms(0.99), max: ms(1) };
}

function reportOf(run: LoadRun) {
  const { completed, succeeded, seconds, delayed, clientCpuPercent } = run;
  return {
    seconds: Number(seconds.toFixed(1)),
    completed,
    succeeded,
    rate: run.rate === undefined ? undefined : Number(run.rate.toFixed(1)),
    // Requests that were sent late because of --concurrency.
    delayed: delayed === 0 ? undefined : delayed,
    clientCpuPercent,
  };
}

function printReport({ out }: Session, run: LoadRun, missed: readonly string[]): void {
  out.record(reportOf(run));
  const rows = [...run.latencies].map(([action, latencies]) => ({ action, ...summarise(latencies) }));
  out.list(["action", "count", "p50", "p90", "p99", "max"], rows, "No successful requests.");
  for (const [code, count] of sortedResults(run)) out.note(`${code}: ${count}`);
  for (const [action, latencies] of run.latencies) {
    out.note(`${action}:`);
    for (const line of latencies.render()) out.note(line);
  }
  out.unproven();
  for (const line of missed) out.note(`MISSED: ${line}`);
}

function sortedResults(run: LoadRun): readonly (readonly [string, number])[] {
  return [...run.results].sort(([, a], [, b]) => b - a);
}

/** Generates load on a network and checks it against latency and failure targets. */
export function addLoadCommand(
  program: Command,
  sessionOf: SessionOf,
  setExit: (code: number) => void,
): void {
  const load = withCsv(program.command("load"))
    .description("Run a load test with payments between your keys")
    .option("--as <names>", "Comma-separated key names (default: all keys with an account)")
    .addOption(requiredOption("--currency <code>", "Currency to pay in, one minor unit per payment"))
    .option("--rate <count>", "Requests per second (default: as fast as responses arrive)")
    .option(
      "--concurrency <count>",
      `Maximum requests in flight (default: ${CONCURRENCY} per node, or ${CONCURRENCY_AT_RATE} with --rate)`,
    )
    .option("--seconds <count>", "Duration of the test", "30")
    .option("--mix <actions>", "Weighted mix of pay, hold and read, such as pay=8,read=2", "pay")
    .option("--ops <count>", "Operations per transaction", "1")
    .option("--p50 <duration>", "Fail if the median latency of any action exceeds this")
    .option("--p99 <duration>", "Fail if the 99th percentile latency of any action exceeds this")
    .option("--failed <percent>", "Fail if more than this percentage of requests fails", "1")
    .action(async (options: LoadOptions, command: Command) => {
      const session = sessionOf(command);
      const { apis, io, out, isJson } = session;
      const limits = parseLimits(options);
      const perNode = options.rate === undefined ? CONCURRENCY : CONCURRENCY_AT_RATE;
      const concurrency = options.concurrency ?? `${Math.min(CONCURRENCY_MAX, perNode * apis.length)}`;
      const timing = {
        rate: options.rate === undefined ? undefined : parseInteger("--rate", options.rate, 1, RATE_MAX),
        concurrency: parseInteger("--concurrency", concurrency, 1, CONCURRENCY_MAX),
        ms: 1_000 * parseInteger("--seconds", options.seconds, 1, SECONDS_MAX),
      };
      const ops = parseInteger("--ops", options.ops, 1, OPS_MAX);
      const { currency } = options;
      const mix = parseMix(options.mix);
      const parties = await loadParties(session, options.as);
      const chainId = await session.chainId();
      const stopped = io.interrupted;
      const workload = new LoadMix({ apis, chainId, parties, currency, mix, ops, signal: stopped });
      await workload.preflight();
      const run = new LoadRun({
        ...timing,
        limits: [limits.p50, limits.p99],
        actionOf: (seq) => workload.actionOf(seq),
        stopped,
      });
      const timer = setInterval(() => io.err(progressOf(run)), PROGRESS_MS);
      try {
        await run.run((seq) => workload.request(seq));
      } finally {
        clearInterval(timer);
      }
      const missed = missedTargets(run, limits);
      if (isJson) {
        const times = [...run.latencies].map(
          ([action, it]) => [action, { ...summarise(it), buckets: it.buckets }] as const,
        );
        const [results, latencies] = [Object.fromEntries(sortedResults(run)), Object.fromEntries(times)];
        out.record({ ...reportOf(run), results, missed, latencies });
      } else printReport(session, run, missed);
      if (missed.length > 0) setExit(EXIT.missed);
    });
  withExample(
    load,
    "load --as alice,bob --currency EUR --rate 200 --seconds 60 --mix pay=8,read=2 --p99 250ms",
  );
}

/** Latencies cover the last second, so that a slowdown is visible. The failure count is cumulative. */
function progressOf(run: LoadRun): string {
  const { seconds, completed, succeeded } = run;
  const summaries = [...run.takeRecent()].map(([action, recent]) => {
    const [p50, p99] = [0.5, 0.99].map((fraction) => recent.quantile(fraction).toFixed(0));
    return `${recent.count} ${action}, p50 ${p50} ms, p99 ${p99} ms; `;
  });
  return `${seconds.toFixed(0)} s: ${summaries.join("")}${completed - succeeded} failed\n`;
}
