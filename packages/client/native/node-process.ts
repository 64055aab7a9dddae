import { spawnSync } from "node:child_process";

/** What a process needs to start `touchmark-node`. */
export interface NodeHost {
  readonly env: Readonly<Record<string, string | undefined>>;
  /** The path of the `touchmark-node` script, which runs as a child process and is never imported. */
  readonly nodeBinary: string;
  /** Aborted on SIGINT or SIGTERM, with the signal's name as the reason, and when the output fails. */
  readonly interrupted: AbortSignal;
}

/** Runs a short `touchmark-node` command without showing its output. Returns the reason if it fails. */
export function runNodeCommand(
  host: NodeHost,
  args: readonly string[],
  env = nodeEnv(host),
): string | undefined {
  const { status, stderr, error } = spawnSync(process.execPath, [host.nodeBinary, ...args], {
    env,
    encoding: "utf8",
  });
  return status === 0 ? undefined : (error?.message ?? stderr.trim());
}

/** Variables that only the CLI reads. The node would reject them as unknown settings. */
const CLI_VARIABLES: readonly string[] = [
  "TOUCHMARK_API_KEY",
  "TOUCHMARK_AS",
  "TOUCHMARK_CHANNEL",
  "TOUCHMARK_METRICS_AUTHORIZATION",
  "TOUCHMARK_NODE",
  "TOUCHMARK_NETWORK",
  "TOUCHMARK_UPGRADED",
];

/**
 * Picks the signal that stops a child node: SIGINT if the CLI received SIGTERM, and SIGTERM otherwise. The
 * child may have received the CLI's signal too, and the same signal twice would kill it without a clean
 * shutdown.
 */
export function stopSignal({ interrupted }: Pick<NodeHost, "interrupted">): "SIGINT" | "SIGTERM" {
  return interrupted.reason === "SIGTERM" ? "SIGINT" : "SIGTERM";
}

/** The environment for a child node. The node stops by itself if this process is killed. */
export function nodeEnv(host: Pick<NodeHost, "env">): Record<string, string> {
  const entries = Object.entries(host.env).flatMap(([name, value]) =>
    value === undefined || CLI_VARIABLES.includes(name) ? [] : [[name, value] as const],
  );
  return { ...Object.fromEntries(entries), STOP_WITH_PARENT_PID: `${process.pid}` };
}
