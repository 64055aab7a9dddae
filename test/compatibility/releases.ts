import { execFileSync } from "node:child_process";
import { readdirSync } from "node:fs";
import { join } from "node:path";
import { RELEASE } from "@touchmark/node";

/** A patch release changes no format, so only minor releases are recorded. */
const MINOR_RELEASE = RELEASE.split(".").slice(0, 2).join(".");
/** The candidates of a minor release share one recording, which each new recording replaces. */
export const CANDIDATE = `${MINOR_RELEASE}-rc`;
export const CURRENT_RELEASE = RELEASE.includes(".0-rc.") ? CANDIDATE : MINOR_RELEASE;
export const RELEASES_DIRECTORY = join(import.meta.dirname, "releases");
/** The lines of `interfaceNames`, compressed with Brotli. */
export const INTERFACES_FILE = "interfaces.txt.br";
/** A tar file, compressed with Brotli. It has the entries below. */
export const FILES_ARCHIVE = "files.tar.br";
export const ENTRIES = {
  home: "node-0",

  /** Decrypted, because an encrypted file does not compress. */
  backup: "backup.tar",
  snapshot: "snapshot",
  proof: "proof.json",
} as const;

export function recordedReleases(): readonly string[] {
  return readdirSync(RELEASES_DIRECTORY);
}

/** Writes a new `age` identity, and returns its recipient. */
export function createIdentity(path: string): string {
  execFileSync("age-keygen", ["-o", path], { stdio: "ignore" });
  return execFileSync("age-keygen", ["-y", path], { encoding: "utf8" }).trim();
}
