/** Prepares records on the shared devnet without the browser. */
import { execFile } from "node:child_process";
import { join } from "node:path";
import { promisify } from "node:util";
import { Actors, existingDevnet } from "@touchmark/cli";
import type { Signer, WorkflowClient } from "@touchmark/client";
import { inject } from "vitest";

const TOUCHMARK = join(import.meta.dirname, "../../../../scripts/touchmark.ts");

/** Runs a command with --json, and returns the last JSON value that it printed. Pass --yes to confirm. */
export async function touchmark<T = Record<string, string>>(...args: readonly string[]): Promise<T> {
  const all = [TOUCHMARK, "--home", inject("devnet").home, "--json", ...args];
  const { stdout } = await promisify(execFile)(process.execPath, all);
  return JSON.parse(stdout.trim().split("\n").at(-1) ?? "");
}

/** A client that runs workflows as a devnet participant. It is much faster than the CLI. */
export function clientOf(name: string, home?: string): Promise<WorkflowClient> {
  return actors(home).as(name);
}

/** A key in the devnet's key store, such as a machine's. */
export function signerNamed(name: string): Promise<Signer> {
  return actors().signer(name);
}

function actors(home = inject("devnet").home): Actors {
  return new Actors(existingDevnet(home), new AbortController().signal);
}
