/** Generates the files of a node. They differ in every run and are large, so they are not committed. */
import { execFileSync } from "node:child_process";
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { startDevnetWith } from "../support/devnet-process.ts";

/** The paths of the files. */
export interface NodeFiles {
  /** The home of the only validator, which has stopped. */
  readonly home: string;
  /** The home of the `touchmark` command, with the keys of the devnet's participants. */
  readonly clientHome: string;
  readonly backup: string;
  /** The `age` identity that decrypts the backup. */
  readonly identity: string;
  /** A proof of the currency EUR. */
  readonly proof: string;
}

/** The public key of an `age` identity. */
export function recipientOf(identity: string): string {
  return execFileSync("age-keygen", ["-y", identity], { encoding: "utf8" }).trim();
}

/**
 * Runs a devnet in `directory`. `program` is the main file of a `touchmark` command. Only that program writes the
 * files, so it can be of any release.
 */
export async function generateFiles(program: string, directory: string): Promise<NodeFiles> {
  const home = join(directory, "node-0");
  const backup = join(directory, "backup.age");
  const identity = join(directory, "identity");
  const proof = join(directory, "proof.json");
  const touchmark = (...args: readonly string[]) =>
    execFileSync(process.execPath, [program, ...args], { stdio: "pipe" });
  const devnet = await startDevnetWith(program, directory, ["--no-servers"]);
  try {
    execFileSync("age-keygen", ["-o", identity], { stdio: "ignore" });
    touchmark("node", "backup", "--home", home, "--to", backup, "--recipient", recipientOf(identity));
    writeFileSync(
      proof,
      touchmark("chain", "proof", "get", "EUR", "--home", directory, "--node", devnet.url),
    );
  } finally {
    await devnet.stop();
  }
  return { home, clientHome: directory, backup, identity, proof };
}
