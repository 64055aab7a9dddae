import { readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { RELEASE } from "@touchmark/node";

/** A patch release changes no format, so only minor releases are recorded. */
const MINOR_RELEASE = RELEASE.split(".").slice(0, 2).join(".");
/** The candidates of a minor release share one recording, which each new recording replaces. */
const CANDIDATE = `${MINOR_RELEASE}-rc`;
export const CURRENT_RELEASE = RELEASE.includes(".0-rc.") ? CANDIDATE : MINOR_RELEASE;
export const RELEASES_DIRECTORY = join(import.meta.dirname, "releases");
/** The lines of `interfaceNames`. */
export const INTERFACES_FILE = "interfaces.txt";
/** The latest ledger version that the release supports. */
export const LEDGER_VERSION_FILE = "ledger-version.txt";

export function recordedReleases(): readonly string[] {
  return readdirSync(RELEASES_DIRECTORY);
}

/** False for the recording of a candidate or of a version before 1.0, whose formats can still change. */
export function isReleased(recording: string): boolean {
  return /^[1-9]\d*\.\d+$/.test(recording);
}

/** Which fixtures a recorded release depends on. `pnpm record` must not replace them. */
export function releasedFixtures(directory: string, release: string, ledgerVersion: number) {
  const released = readdirSync(directory).filter(isReleased);
  const versions = released.map((it) =>
    Number(readFileSync(join(directory, it, LEDGER_VERSION_FILE), "utf8")),
  );
  return {
    vectors: released.length > 0,
    chains: versions.some((it) => it >= ledgerVersion),
    release: released.includes(release),
  };
}
