/** Runs one seed in new user, network, mount and process namespaces, and checks its history. */
import { spawn, spawnSync } from "node:child_process";
import { once } from "node:events";
import { appendFileSync, existsSync, mkdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { delimiter, join } from "node:path";
import { acknowledgedWork, check, type Violation } from "./checker.ts";
import { buildSyncRecorder, SYNC_RECORDS } from "./disk.ts";
import { emptyHistory, type FaultRecord, type History } from "./history.ts";
import type { Plan } from "./plan.ts";

const UNSHARE = "--user --map-root-user --net --mount --pid --fork --kill-child --mount-proc".split(" ");
const COMPILE_CACHE = join(import.meta.dirname, "../../node_modules/.cache/compiled");
/** The PATH of an ordinary user lacks the network tools. Settings for the user's own node must not apply. */
const ENV = {
  PATH: [process.env["PATH"], "/usr/sbin", "/sbin"].join(delimiter),
  NODE_COMPILE_CACHE: COMPILE_CACHE,
};

interface SeedOptions {
  /** The bundle of `touchmark-node`. */
  readonly program: string;
  /** Receives the plan, the logs and the history. */
  readonly directory: string;
  readonly keepsFiles: boolean;
  readonly plant: string | undefined;
  onProgress(text: string): void;
}

export interface SeedResult {
  readonly seed: number;
  readonly validators: number;
  readonly seconds: number;
  readonly work: ReturnType<typeof acknowledgedWork>;
  readonly faults: readonly FaultRecord[];
  readonly violations: readonly Violation[];
  /** Where the files are, if they were kept. */
  readonly directory: string | undefined;
}

/** Why this host cannot run chaos tests, or undefined if it can. */
export function missingRequirement(): string | undefined {
  const probe = "ip link add name a type veth && tc qdisc add dev a root tbf rate 1mbit burst 4kb limit 4kb";
  const script = `${probe} && nft add table inet test && nsenter --version && cc --version`;
  const { status, stderr, error } = spawnSync("unshare", [...UNSHARE, "sh", "-c", script], { env: ENV });
  return status === 0 ? undefined : `${error?.message ?? stderr}`.trim();
}

export async function runSeed(plan: Plan, options: SeedOptions): Promise<SeedResult> {
  const { program, directory, plant = "" } = options;
  const start = performance.now();
  rmSync(directory, { recursive: true, force: true });
  mkdirSync(directory, { recursive: true });
  writeFileSync(join(directory, "plan.json"), JSON.stringify(plan, undefined, 2));
  const runner = [process.execPath, join(import.meta.dirname, "run.ts"), directory, program, plant];
  // The runner creates the homes, so its syncs count too.
  const env = { ...ENV, SYNC_RECORDS, LD_PRELOAD: buildSyncRecorder() };
  const child = spawn("unshare", [...UNSHARE, ...runner], { env });
  for (const stream of [child.stdout, child.stderr])
    stream.setEncoding("utf8").on("data", (text: string) => {
      appendFileSync(join(directory, "run.log"), text);
      options.onProgress(text);
    });
  const [code] = await once(child, "close");

  const file = join(directory, "history.json");
  const history: History = existsSync(file) ? JSON.parse(readFileSync(file, "utf8")) : emptyHistory();
  if (code !== 0)
    history.incidents.push({ kind: "error", message: `the runner exited with ${code}: see run.log` });
  const violations = check(history);
  const isKept = options.keepsFiles || violations.length > 0;
  if (!isKept) rmSync(directory, { recursive: true });
  return {
    seed: plan.seed,
    validators: plan.validators.length,
    seconds: Math.round((performance.now() - start) / 1_000),
    work: acknowledgedWork(history),
    faults: history.faults,
    violations,
    directory: isKept ? directory : undefined,
  };
}
