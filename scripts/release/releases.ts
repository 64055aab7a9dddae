/** Reads `releases.json`, which lists every release, oldest first. */
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { ROOT } from "./checkout.ts";

export const RELEASES_FILE = "releases.json";
const FIRST_REPLACEABLE_VERSION = 3;

/** A reviewed change of the code that decides results, without a new ledger version. */
export interface Exception {
  readonly kind: string;
  readonly reason: string;
  /** The digest of each file or dependency after the change, or null if it was removed. */
  readonly files: Readonly<Record<string, string | null>>;
}

export interface Release {
  readonly release: string;
  readonly ledgerVersion: number;
  readonly commit: string;
  readonly diskFormat: number;
  /** Covers the code that decides results. */
  readonly digest: string;
  /** L-1005: the digest that a proposal names. A patch release keeps that of its ledger version. Absent in 0.10.0. */
  readonly rulesDigest?: string;
  /** The changes after this release, oldest first. */
  readonly exceptions: readonly Exception[];
}

export function readReleases(root = ROOT): readonly Release[] {
  return JSON.parse(readFileSync(join(root, RELEASES_FILE), "utf8"));
}

/**
 * A vote on these versions names a digest (L-1005), so a chain that upgrades cannot run two of their candidates by
 * accident. A chain that is founded on a candidate has no voted digest, so nothing stops it from mixing them.
 */
export function isReplaceable({
  release,
  ledgerVersion,
}: Pick<Release, "release" | "ledgerVersion">): boolean {
  return ledgerVersion >= FIRST_REPLACEABLE_VERSION && release.includes("-rc.");
}

/** The newest release whose rules and formats can no longer change. */
export function lastFixedRelease(root = ROOT): Release | undefined {
  return readReleases(root).findLast((it) => !isReplaceable(it));
}

/** N-376: the release that an archive of these versions contains. Throws if the two could not share a home. */
export function previousRelease(
  releases: readonly Release[],
  { ledgerVersion, diskFormat }: Pick<Release, "ledgerVersion" | "diskFormat">,
): Release | undefined {
  if (ledgerVersion === 1) return undefined;
  const previous = releases.findLast((it) => it.ledgerVersion === ledgerVersion - 1);
  if (previous === undefined)
    throw new Error(
      `${RELEASES_FILE} has no release of ledger version ${ledgerVersion - 1}. Release it first.`,
    );
  if (previous.diskFormat === diskFormat) return previous;
  // An earlier release of this version has the previous one, and operators must upgrade through it.
  if (releases.some((it) => it.ledgerVersion === ledgerVersion)) return undefined;
  throw new Error(
    `Ledger version ${ledgerVersion} has disk format ${diskFormat}, but ${previous.release} has ${previous.diskFormat}. Every validator would migrate its disk at the activation. Release the disk migration separately, before or after the new ledger version.`,
  );
}
