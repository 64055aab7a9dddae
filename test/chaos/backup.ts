/** Backs up and restores a main-chain validator with the node's own commands. */
import { execFile } from "node:child_process";
import { rmSync } from "node:fs";
import { join } from "node:path";
import { promisify } from "node:util";
import { writeKeyFile } from "@touchmark/client/native";
import { keyNamed } from "../support/memory-chain.ts";
import type { Host } from "./host.ts";

const PASSPHRASE = "insecure test passphrase";

async function runCommand(host: Host, ...args: readonly string[]): Promise<void> {
  const env = { ...process.env, TOUCHMARK_PASSPHRASE: PASSPHRASE };
  const command = [host.program, ...args, "--home", host.home];
  await host.withLargerDisk(() => promisify(execFile)(process.execPath, command, { env }));
}

/** Backs up the running node, and returns the file's path. */
export async function backUp(host: Host): Promise<string> {
  const file = join("/run", `${host.keyName}.tar.age`);
  await runCommand(host, "backup", "--to", file);
  return file;
}

/** Replaces the home of the stopped node. */
export async function restore(host: Host, backup: string): Promise<void> {
  rmSync(host.home, { recursive: true });
  await runCommand(host, "restore", "--backup", backup, "--insecure-plain-keys");

  // The command generates a random key, but a run derives every key from a name.
  const keyFile = join(host.home, "config", "validator_key.json");
  rmSync(keyFile);
  await writeKeyFile(keyFile, keyNamed(host.keyName), undefined);
}
