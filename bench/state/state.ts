/** `pnpm bench state`: the memory, restart time and block validation rate of a node, by the size of its state. */
import { execFileSync, fork } from "node:child_process";
import { once } from "node:events";
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { must } from "@touchmark/core";
import { directorySize } from "@touchmark/node";
import { homePaths } from "@touchmark/node/config/home";
import { mean, median } from "@touchmark/report";
import { OPS_MAX } from "@touchmark/state";
import { Accounts, MEDIUM_STATE, SMALL_STATE } from "../block/accounts.ts";
import { type Bench, type Context, type FigureKind, SKIPPED } from "../figure.ts";
import { Load } from "../net/load.ts";
import type { Validation, ValidationPlan } from "./validation-process.ts";

/** `payments` go to random accounts before the memory is read, and fill the caches. */
const FULL = { payments: 256_000, restarts: 3, transactions: 1_000, warmingBlocks: 40, blocksPerTurn: 4 };
const TINY = { payments: OPS_MAX, restarts: 1, transactions: 20, warmingBlocks: 1, blocksPerTurn: 1 };
const TURNS_PER_RUN = 4;
const [NS_PER_MS, NS_PER_SECOND] = [1e6, 1e9];
const MB_PER_KIB = 1_024 / 1e6;

/** The figures at one size. Rates are transfers per second. A figure that is not selected may be NaN. */
export interface StateFigures {
  readonly entries: number;
  readonly buildNanos: number;
  readonly diskBytes: number;
  readonly idleMegabytes: number;
  readonly megabytes: number;
  readonly restartMs: number;
  readonly rate: number;
  readonly executionRate: number;
  readonly coldRate: number;
}

type Resources = { stop(): Promise<void> }[];
type Settings = Pick<Context, "prng" | "plan" | "isTiny" | "isWanted" | "progress">;

/** The figures that need each step. */
const NEED_RESTARTS = ["state.restart"];
const NEED_VALIDATION = ["state.validation", "state.validation.without-signatures", "state.validation.cold"];
const NEED_PAYMENTS = ["state.added-memory", "state.memory", ...NEED_RESTARTS, ...NEED_VALIDATION];

/** Resident memory without mapped files. */
function megabytesOf(pid: number): number {
  const status = readFileSync(`/proc/${pid}/status`, "utf8");
  return [...status.matchAll(/^Rss(?:Anon|Shmem):\s*(\d+)/gm)].reduce(
    (sum, it) => sum + Number(it[1]) * MB_PER_KIB,
    0,
  );
}

/** Moves a chain's files out of the operating system's cache, or into it. */
function setFileCache(home: string, state: "cold" | "warm"): void {
  const command = state === "cold" ? ["dd", "if={}", "iflag=nocache", "count=0", ";"] : ["cat", "{}", "+"];
  const find = [homePaths(home).chain, "-ignore_readdir_race", "-type", "f", "-exec", ...command];
  // `cat` fails on a file that a compaction has just deleted.
  execFileSync("sh", ["-c", state === "cold" ? 'find "$@"' : 'find "$@" || true', "sh", ...find], {
    stdio: "ignore",
  });
}

/** A restart lasts from `kill -9` until a payment is final. */
async function measureNode(load: Load, { accounts, idAt }: Accounts, settings: Settings) {
  const { prng, isTiny, isWanted, progress } = settings;
  const { network } = load;
  const sizes = isTiny ? TINY : FULL;
  const payments = NEED_PAYMENTS.some(isWanted) ? sizes.payments : 0;
  const restarts = NEED_RESTARTS.some(isWanted) ? sizes.restarts : 0;

  const idleMegabytes = megabytesOf(network.pidOf(0));
  let megabytes = idleMegabytes;
  const payees = () => Array.from({ length: OPS_MAX }, () => idAt(prng.below(accounts)));
  for (let sent = 0; sent * OPS_MAX < payments;) {
    progress.count("Payments", sent * OPS_MAX, payments);
    await load.submitAll(
      Array.from({ length: 8 }, () => load.transfersTo(sent++, payees())),
      0,
    );
    megabytes = Math.max(megabytes, megabytesOf(network.pidOf(0)));
  }
  const times: number[] = [];
  for (let i = 0; i < restarts; i++) {
    progress.count("Restarts", i, restarts);
    await network.kill(0);
    const killedAt = performance.now();
    await network.startNodes([0]);
    await load.submit(load.transfer(i), 0);
    times.push(performance.now() - killedAt);
  }
  await network.kill(0, "SIGTERM");
  return { idleMegabytes, megabytes, restartMs: restarts === 0 ? Number.NaN : median(times) };
}

/** Validates blocks in a separate process, so that the sizes do not share a heap. */
function startValidator(plan: ValidationPlan) {
  const child = fork(join(import.meta.dirname, "validation-process.ts"), [JSON.stringify(plan)]);
  const ended = once(child, "exit").then(() => []);
  return {
    async validate(blocks: number): Promise<Validation> {
      child.send(blocks);
      const [result]: Validation[] = await Promise.race([once(child, "message"), ended]);
      return must(result, "a result, but the process exited");
    },
    async stop(): Promise<void> {
      if (child.connected) child.disconnect();
      await ended;
    },
  };
}

async function prepareSize(entries: number, settings: Settings, resources: Resources) {
  const accounts = new Accounts(entries);
  const built = { buildNanos: 0, diskBytes: 0 };
  settings.progress.step(`Building a state of ${entries} entries`);
  const load = await Load.start({
    nodes: 1,
    async prepare(network) {
      const startedAt = performance.now();
      await accounts.writeTo(network.homeOf(0));
      built.buildNanos = ((performance.now() - startedAt) * NS_PER_MS) / entries;
      built.diskBytes = directorySize(homePaths(network.homeOf(0)).chain) / entries;
    },
  });
  resources.push(load);
  const node = await measureNode(load, accounts, settings);
  const figures = { entries, ...built, ...node };
  process.stderr.write(`${JSON.stringify(figures)}\n`);
  return { figures, home: load.network.homeOf(0) };
}

type PreparedSize = Awaited<ReturnType<typeof prepareSize>>;

async function warmUpValidator({ figures, home }: PreparedSize, settings: Settings, resources: Resources) {
  const { transactions, blocksPerTurn, warmingBlocks } = settings.isTiny ? TINY : FULL;
  const { entries } = figures;
  settings.progress.step(`Validating the first blocks on ${entries} entries`);

  setFileCache(home, "cold");
  const validator = startValidator({ home, entries, transactions, seed: settings.prng.below(entries) });
  resources.push(validator);
  const coldRate = NS_PER_SECOND / (await validator.validate(blocksPerTurn)).wholeNanos;

  setFileCache(home, "warm");
  await validator.validate(warmingBlocks);
  const turns: Validation[] = [];
  return { figures: { ...figures, coldRate }, validator, turns };
}

async function measureValidation(
  sizes: readonly PreparedSize[],
  settings: Settings,
  resources: Resources,
): Promise<readonly StateFigures[]> {
  const states: Awaited<ReturnType<typeof warmUpValidator>>[] = [];
  for (const size of sizes) states.push(await warmUpValidator(size, settings, resources));
  for (const { home } of sizes.toReversed()) setFileCache(home, "warm");

  // Alternate between sizes, so that other load on the host affects all of them.
  const turnsOfEach = TURNS_PER_RUN * settings.plan.runs;
  for (let turn = 0; turn < turnsOfEach; turn++) {
    settings.progress.count("Turns of validation", turn, turnsOfEach);
    for (const { validator, turns } of states) {
      // Not measured: this block refills the CPU caches after the other processes ran.
      await validator.validate(1);
      turns.push(await validator.validate((settings.isTiny ? TINY : FULL).blocksPerTurn));
    }
  }

  return states.map(({ figures, turns }) => ({
    ...figures,
    rate: NS_PER_SECOND / mean(turns.map((it) => it.wholeNanos)),
    executionRate: NS_PER_SECOND / mean(turns.map((it) => it.executionNanos)),
  }));
}

export async function measureStates(
  sizes: readonly number[],
  settings: Settings,
): Promise<readonly StateFigures[]> {
  const resources: Resources = [];
  try {
    const prepared: PreparedSize[] = [];
    // The largest comes first, so that a lack of disk space shows early.
    for (const entries of sizes.toReversed())
      prepared.unshift(await prepareSize(entries, settings, resources));
    if (NEED_VALIDATION.some(settings.isWanted))
      return await measureValidation(prepared, settings, resources);

    const noRates = { rate: Number.NaN, executionRate: Number.NaN, coldRate: Number.NaN };
    return prepared.map((it) => ({ ...it.figures, ...noRates }));
  } finally {
    for (const it of resources.toReversed()) await it.stop();
  }
}

function kindOf(name: string, unit: FigureKind["unit"], baselineLabel: string): FigureKind {
  return { bench: `state.${name}`, unit, baselineLabel, isRelative: true };
}

const [AT_SMALL, AT_MEDIUM] = ["with 10,000 entries", "with 1 million entries"];

const COMPARED_WITH_SMALL = ["state.added-memory", "state.memory", ...NEED_VALIDATION];
const COMPARED_WITH_MEDIUM = ["state.restart", "state.build-per-entry", "state.disk-per-entry"];

export const stateBench: Bench = {
  isOnce: true,
  kinds: [
    { ...kindOf("added-memory", "MB", `an idle node ${AT_SMALL}`), target: { of: "value", max: 400 } },
    kindOf("memory", "MB", `the same load ${AT_SMALL}`),
    { ...kindOf("restart", "ms", AT_MEDIUM), target: { of: "ratio", max: 2 } },
    { ...kindOf("validation", "tx/s", AT_SMALL), target: { of: "ratio", min: 0.5 } },
    kindOf("validation.without-signatures", "tx/s", AT_SMALL),
    kindOf("validation.cold", "tx/s", `warm, ${AT_SMALL}`),
    kindOf("build-per-entry", "ns", AT_MEDIUM),
    kindOf("disk-per-entry", "B", AT_MEDIUM),
  ],
  async run(context) {
    const { entries = context.isTiny ? SMALL_STATE : MEDIUM_STATE } = context;
    const mediumEntries = context.isTiny ? SMALL_STATE : MEDIUM_STATE;
    const sizes = [
      ...(COMPARED_WITH_SMALL.some(context.isWanted) ? [SMALL_STATE] : []),
      ...(COMPARED_WITH_MEDIUM.some(context.isWanted) ? [mediumEntries] : []),
      entries,
    ];
    const all = await measureStates([...new Set(sizes)], context);

    const [small, medium, found] = [SMALL_STATE, mediumEntries, entries].map((size) =>
      all.find((it) => it.entries === size),
    );
    const large = must(found, "the measured size");
    const against = (value: number, baseline: number | undefined) =>
      baseline === undefined ? SKIPPED : { value, baseline };
    return [
      against(large.megabytes - (small?.idleMegabytes ?? 0), small?.idleMegabytes),
      against(large.megabytes, small?.megabytes),
      against(large.restartMs, medium?.restartMs),
      against(large.rate, small?.rate),
      against(large.executionRate, small?.executionRate),
      against(large.coldRate, small?.rate),
      against(large.buildNanos, medium?.buildNanos),
      against(large.diskBytes, medium?.diskBytes),
    ];
  },
};
