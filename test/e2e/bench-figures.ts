import { spawn } from "node:child_process";
import { join } from "node:path";
import { onTestFinished } from "vitest";

const MAIN = join(import.meta.dirname, "../../bench/main.ts");

/** Runs are compared by these names, so renaming one makes earlier results incomparable. */
export const FIGURE_NAMES = [
  "block.one-core",
  "block.two-core",
  "block.no-verify",
  "envelope.64",
  "block.stage.decode",
  "block.stage.verify",
  "block.stage.order",
  "block.stage.execute",
  "block.stage.tree",
  "block.stage.durable",
  "scale.keys-10000",
  "scale.keys-100000",
  "scale.keys-1000000",
  "scale.keys-10000000",
  "scale.keys-10000.whole",
  "scale.keys-100000.whole",
  "scale.keys-1000000.whole",
  "scale.keys-10000000.whole",
  "scale.keys-100000.memory",
  "scale.keys-1000000.memory",
  "scale.keys-10000000.memory",
  "scale.validators-4",
  "scale.validators-7",
  "scale.validators-13",
  "scale.validators-31",
  "scale.heights",
  "net.four-validators",
  "net.memory",
  "net.transfers.cpu",
  "net.transfers.cpu.loop",
  "net.transfers.cpu.executor",
  "net.transfers.cpu.verifier",
  "net.transfers.cpu.api",
  "net.transfers.cpu.indexer",
  "net.transfers.cpu.runtime",
  "net.transfers.cpu.files",
  "net.transfers.cpu.client",
  "net.transfers.loop-delay-p99",
  "net.latency-100",
  "net.latency-100-p99",
  "net.latency-unloaded",
  "net.latency-unloaded-p99",
  "net.idle.cpu",
  ...["one-op", "8-ops", "64-ops", "large-op"].flatMap((shape) => [
    `net.${shape}.peak`,
    ...[25, 50, 75, 90, 100].flatMap((share) => {
      const parts = ["p50", "p99", ...(shape === "one-op" && share === 50 ? ["loop-delay-p99"] : [])];
      return parts.map((part) => `net.${shape}.at-${share}-percent.${part}`);
    }),
    `net.${shape}.offered-3-times.sent`,
    `net.${shape}.offered-3-times`,
    `net.${shape}.offered-3-times.p99`,
    `net.${shape}.offered-3-times.light-served`,
    `net.${shape}.offered-3-times.light-p50`,
  ]),
  ...[0, 20, 100].flatMap((ms) => [`net.apart-${ms}ms.latency`, `net.apart-${ms}ms.peak`]),
  "net.alone.peak",
  "net.alone.loop-delay-p99",
  "net.replay.certified",
  "net.replay.signatures",
  "net.alone.memory-1000000-keys",
  "fairness.apart-1ms",
  "fairness.apart-5ms",
  "fairness.apart-25ms",
  "fairness.apart-25ms-half-load",
  "fairness.half-load.sent",
  "fairness.byzantine-leader",
  "soak.finality.p50",
  "soak.finality.p99",
  "soak.longest-gap",
  "soak.view-changes",
  "soak.memory",
  "soak.handles",
  "soak.disk-per-transfer",
  ...[
    "all",
    "common-word",
    "rare-word",
    "several-words",
    "word-and-tag",
    "word-and-price-limit",
    "designer",
    "word-by-price",
    "common-word-by-price",
    "everything-by-price",
  ].map((it) => `search.${it}.p95`),
];

/** All suites except `micro`, which has its own test. */
export const SUITES = ["block", "scale", "net", "fairness", "soak", "search"] as const;

export function figureNamesOf(suite: (typeof SUITES)[number]): readonly string[] {
  // `envelope.64` belongs to the block suite.
  const isOf = (name: string) =>
    name.startsWith(`${suite}.`) || (suite === "block" && name === "envelope.64");
  return FIGURE_NAMES.filter(isOf);
}

export interface BenchFigure {
  readonly bench: string;
  readonly value: number;
  readonly baseline: number;
  readonly met: boolean | null;
}

/** Runs the benchmarks and returns their figures. Progress output goes to the test's stderr. */
export async function runBench(...args: readonly string[]): Promise<readonly BenchFigure[]> {
  const child = spawn(process.execPath, [MAIN, ...args, "--json"], { stdio: ["ignore", "pipe", "inherit"] });
  // On SIGTERM the benchmark also stops its nodes.
  onTestFinished(() => void child.kill("SIGTERM"));
  let out = "";
  child.stdout.on("data", (chunk: Buffer) => {
    out += chunk.toString("utf8");
  });
  const code = await new Promise((resolve) => child.once("close", resolve));
  if (code !== 0) throw new Error(`the benchmark exited with code ${code}`);
  const lines = out.trimEnd().split("\n");
  return lines.map((line) => JSON.parse(line) as BenchFigure);
}
