import { spawnSync } from "node:child_process";
import { type Io, nodeEnv } from "../terminal/io.ts";

/** Runs a short `touchmark-node` command without showing its output. Returns the reason if it fails. */
export function runNodeCommand(io: Io, args: readonly string[], env = nodeEnv(io)): string | undefined {
  const { status, stderr, error } = spawnSync(process.execPath, [io.nodeBinary, ...args], {
    env,
    encoding: "utf8",
  });
  return status === 0 ? undefined : (error?.message ?? stderr.trim());
}
