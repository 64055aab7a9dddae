/** `pnpm bench state`: the memory, restart time and block validation rate of a node, by the size of its state. */
import { execFileSync, fork } from "node:child_process";
import { once } from "node:events";
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { must } from "@touchmark/core";
import { mean, median } from "@touchmark/core/report";
import { directorySize } from "@touchmark/node";
import { homePaths } from "@touchmark/node/config/home";
import { OPS_MAX } from "@touchmark/state";
import type { Bench, Context, FigureKind } from "../figure.ts";
import { Load } from "../net/load.ts";
import { Accounts } from "./accounts.ts";
import type { Validation, ValidationPlan } from "./validation-process.ts";

/** The sizes that the targets compare with. */
export const [SMALL_STATE, MEDIUM_STATE] = [10_000, 1_000_000];
/** `payments` go to random accounts before the memory is read, and fill the caches. */
const FULL = { payments: 256_000, restarts: 3, transactions: 1_000, warmingBlocks: 40, blocksPerTurn: 4 };
const TINY = { payments: OPS_MAX, restarts: 1, transactions: 20, warmingBlocks: 1, blocksPerTurn: 1 };
const TURNS_PER_RUN = 4;
const [NS_PER_MS, NS_PER_SECOND] = [1e6, 1e9];
const MB_PER_KIB = 1_024 / 1e6;

/** The figures at one size. Rates are transfers per second. */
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

type Settings = Pick<Context, "prng" | "plan" | "isTiny">;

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
async function measureNode(load: Load, { accounts, idAt }: Accounts, { prng, isTiny }: Settings) {
  const { network } = load;
  const { payments, restarts } = isTiny ? TINY : FULL;
  const idleMegabytes = megabytesOf(network.pidOf(0));
  let megabytes = idleMegabytes;
  const payees = () => Array.from({ length: OPS_MAX }, () => idAt(prng.below(accounts)));
  for (let sent = 0; sent * OPS_MAX < payments; ) {
    await load.submitAll(
      Array.from({ length: 8 }, () => load.transfersTo(sent++, payees())),
      0,
    );
    megabytes = Math.max(megabytes, megabytesOf(network.pidOf(0)));
  }
  const times: number[] = [];
  for (let i = 0; i < restarts; i++) {
    await network.kill(0);
    const killedAt = performance.now();
    await network.startNodes([0]);
    await load.submit(load.transfer(i), 0);
    times.push(performance.now() - killedAt);
  }
  await network.kill(0, "SIGTERM");
  return { idleMegabytes, megabytes, restartMs: median(times) };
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

async function prepareSize(entries: number, settings: Settings, resources: { stop(): Promise<void> }[]) {
  const { transactions, blocksPerTurn, warmingBlocks } = settings.isTiny ? TINY : FULL;
  const accounts = new Accounts(entries);
  const built = { buildNanos: 0, diskBytes: 0 };
  process.stderr.write(`Building a state of ${entries} entries.\n`);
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
  const home = load.network.homeOf(0);
  setFileCache(home, "cold");
  const validator = startValidator({ home, entries, transactions, seed: settings.prng.below(entries) });
  resources.push(validator);
  const coldRate = NS_PER_SECOND / (await validator.validate(blocksPerTurn)).wholeNanos;
  setFileCache(home, "warm");
  await validator.validate(warmingBlocks);
  const figures = { entries, ...built, ...node, coldRate };
  process.stderr.write(`${JSON.stringify(figures)}\n`);
  const turns: Validation[] = [];
  return { figures, home, validator, turns };
}

export async function measureStates(
  sizes: readonly number[],
  settings: Settings,
): Promise<readonly StateFigures[]> {
  const resources: { stop(): Promise<void> }[] = [];
  try {
    const states: Awaited<ReturnType<typeof prepareSize>>[] = [];
    // The largest comes first, so that a lack of disk space shows early.
    for (const entries of sizes.toReversed()) states.unshift(await prepareSize(entries, settings, resources));
    for (const { home } of states.toReversed()) setFileCache(home, "warm");
    // Alternate between sizes, so that other load on the host affects all of them.
    for (let i = 0; i < TURNS_PER_RUN * settings.plan.runs; i++) {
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
  } finally {
    for (const it of resources.toReversed()) await it.stop();
  }
}

function kindOf(name: string, unit: FigureKind["unit"], baselineLabel: string): FigureKind {
  return { bench: `state.${name}`, unit, baselineLabel, isRelative: true };
}

const [AT_SMALL, AT_MEDIUM] = ["with 10,000 entries", "with 1 million entries"];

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
    const sizes = [SMALL_STATE, context.isTiny ? SMALL_STATE : MEDIUM_STATE, entries];
    const all = await measureStates([...new Set(sizes)], context);
    const at = (i: number) =>
      must(
        all.find((it) => it.entries === sizes[i]),
        "a measured size",
      );
    const [small, medium, large] = [at(0), at(1), at(2)];
    return [
      { value: large.megabytes - small.idleMegabytes, baseline: small.idleMegabytes },
      { value: large.megabytes, baseline: small.megabytes },
      { value: large.restartMs, baseline: medium.restartMs },
      { value: large.rate, baseline: small.rate },
      { value: large.executionRate, baseline: small.executionRate },
      { value: large.coldRate, baseline: small.rate },
      { value: large.buildNanos, baseline: medium.buildNanos },
      { value: large.diskBytes, baseline: medium.diskBytes },
    ];
  },
};
