/** Measures a pause in a new network namespace, where a firewall rule needs no privileges and affects nothing else. */
import { spawn, spawnSync } from "node:child_process";
import { once } from "node:events";
import { delimiter, join } from "node:path";
import { text } from "node:stream/consumers";
import type { PauseTimes } from "./pause.ts";
import type { Pause } from "./report.ts";
import type { SystemId } from "./systems.ts";

const UNSHARE = ["--user", "--map-root-user", "--net"];
const SCRIPT = join(import.meta.dirname, "pause-process.ts");

export interface PauseRequest {
  readonly system: SystemId;
  readonly pause: Pause;
  readonly nodes: number;
  readonly times: PauseTimes;
  /** Chooses the length of the partition. */
  readonly round: number;
}

export interface PauseResult {
  readonly ms: number;
  readonly timeouts: string;
}

/** The PATH of an ordinary user lacks the network tools. */
function environment(): NodeJS.ProcessEnv {
  return { ...process.env, PATH: [process.env["PATH"], "/usr/sbin", "/sbin"].join(delimiter) };
}

export function checkSandbox(): void {
  const probe = [...UNSHARE, "sh", "-c", "ip link set lo up && nft add table inet probe"];
  const { status, stderr, error } = spawnSync("unshare", probe, { env: environment(), encoding: "utf8" });
  if (status === 0) return;

  throw new Error(
    `Cannot create a network namespace with a firewall: ${error?.message ?? stderr.trim()}\n` +
      "The pause rows need user namespaces, util-linux, iproute2 and nftables. Install them, or select other rows with --only.",
  );
}

export async function runPause(request: PauseRequest): Promise<PauseResult> {
  const command = [...UNSHARE, process.execPath, SCRIPT, JSON.stringify(request)];
  const child = spawn("unshare", command, { env: environment() });
  const [output, errors] = await Promise.all([text(child.stdout), text(child.stderr), once(child, "close")]);

  if (child.exitCode !== 0) throw new Error(`The measurement of ${request.pause} failed:\n${errors}`);
  return JSON.parse(output);
}
