import { readdirSync } from "node:fs";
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

export function recordedReleases(): readonly string[] {
  return readdirSync(RELEASES_DIRECTORY);
}

/** False for the recording of a candidate or of a version before 1.0, whose interfaces can still change. */
export function isReleased(recording: string): boolean {
  return /^[1-9]\d*\.\d+$/.test(recording);
}
