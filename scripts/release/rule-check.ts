/** Validators with two releases of one ledger version must compute the same results. */

import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { MIGRATION_MARK } from "./migrations.ts";
import {
  type Exception,
  isReplaceable,
  lastFixedRelease,
  RELEASES_FILE,
  type Release,
  readReleases,
} from "./releases.ts";
import { fullDigest, type RuleDigests, ruleDigests, totalDigest } from "./rule-digests.ts";

/** The last fixed release's digest of each file. A shallow clone has no other way to name the files that changed. */
const DIGESTS_FILE = "scripts/release/released-rules.json";
const EXCEPTION_KINDS = ["same-results", "replaces-stop"];

function suggestException({ release }: Release, files: Exception["files"]): string {
  return `If it cannot (same-results), or only replaces a stop of the node (replaces-stop), add this to the exceptions of
${release} in ${RELEASES_FILE}, and have it reviewed. See docs/contributing/releasing.md.

${JSON.stringify({ kind: EXCEPTION_KINDS.join(" or "), reason: "", files }, undefined, 2)}`;
}

function describeChange(last: Release, files: Exception["files"]): string {
  return `Code that decides results differs from release ${last.release}, but LEDGER_VERSION is still ${last.ledgerVersion}:

  ${Object.keys(files).join("\n  ")}

If the change can alter a result, raise LEDGER_VERSION to ${last.ledgerVersion + 1}, as docs/guide/changing-a-rule.md describes.
${suggestException(last, files)}`;
}

function describeMigrationChange(last: Release, files: Exception["files"]): string {
  return `These migrations of release ${last.release}, or the constants and functions that they use, have changed:

  ${Object.keys(files).join("\n  ")}

If the change can alter a migrated record, undo it, and add the next format as docs/guide/changing-a-rule.md describes.
${suggestException(last, files)}`;
}

function releasedDigests(root: string): RuleDigests {
  return JSON.parse(readFileSync(join(root, DIGESTS_FILE), "utf8"));
}

/** Only the latest digest of a file counts, because nobody has reviewed a part of an exception on its own. */
function expectedDigests(root: string, last: Release): Exception["files"] {
  return Object.assign({}, releasedDigests(root), ...last.exceptions.map((it) => it.files));
}

function changedFiles(expected: Exception["files"], actual: RuleDigests): Exception["files"] {
  const changed = Object.keys({ ...expected, ...actual })
    .map((it) => [it, actual[it] ?? null] as const)
    .filter(([name, digest]) => digest !== (expected[name] ?? null));
  return Object.fromEntries(changed);
}

/** The next version may add migrations and move the released ones, so they are matched by their digests. */
function changedMigrations(expected: Exception["files"], actual: RuleDigests): Exception["files"] {
  const migrationsOf = (digests: Exception["files"]) =>
    Object.entries(digests).filter(([name, digest]) => name.includes(MIGRATION_MARK) && digest !== null);
  const unmatched = migrationsOf(actual).map(([, digest]) => digest);

  const changed: Record<string, string | null> = {};
  for (const [name, digest] of migrationsOf(expected)) {
    const at = unmatched.indexOf(digest);
    if (at === -1) changed[name] = actual[name] ?? null;
    else unmatched.splice(at, 1);
  }
  return changed;
}

function isEmpty(files: Exception["files"]): boolean {
  return Object.keys(files).length === 0;
}

/** Why the sources in `root` may not be released with this ledger version. Undefined if they may. */
export function findRuleChange(root: string, ledgerVersion: number): string | undefined {
  const last = lastFixedRelease(root);
  if (last === undefined) return undefined;

  const isNextVersion = ledgerVersion === last.ledgerVersion + 1;
  if (!isNextVersion && ledgerVersion !== last.ledgerVersion) {
    return `LEDGER_VERSION is ${ledgerVersion}, but release ${last.release} has ${last.ledgerVersion}. Chains upgrade one version at a time, so set it to ${last.ledgerVersion + 1}.`;
  }
  if (totalDigest(releasedDigests(root)) !== last.digest) {
    return `${DIGESTS_FILE} does not match the digest of release ${last.release}. Restore it from Git.`;
  }
  if (last.exceptions.some((it) => !EXCEPTION_KINDS.includes(it.kind) || !it.reason)) {
    return `Each exception in ${RELEASES_FILE} needs a reason, and the kind ${EXCEPTION_KINDS.join(" or ")}.`;
  }

  const compare = isNextVersion ? changedMigrations : changedFiles;
  const describe = isNextVersion ? describeMigrationChange : describeChange;
  const changed = compare(expectedDigests(root, last), ruleDigests(root));
  return isEmpty(changed) ? undefined : describe(last, changed);
}

/**
 * L-1005: the digest of a program that is built from `root`, in hex. It is that of the last release if listed exceptions
 * cover every change since. `sources` replaces the contents of files, by absolute path.
 */
export function programDigest(root: string, sources?: ReadonlyMap<string, string>): string {
  const actual = ruleDigests(root, sources);
  const last = lastFixedRelease(root);
  if (last?.rulesDigest === undefined) return fullDigest(actual);

  const keepsRules = isEmpty(changedFiles(expectedDigests(root, last), actual));
  return keepsRules ? last.rulesDigest : fullDigest(actual);
}

/** Adds the sources in `root` to the list of releases. Throws if they change a rule by accident. */
export function addRelease(
  root: string,
  release: Omit<Release, "digest" | "rulesDigest" | "exceptions">,
): void {
  const releases = readReleases(root);
  if (releases.some((it) => it.release === release.release))
    throw new Error(`Release ${release.release} is already recorded. Raise the version in the manifests.`);
  const problem = findRuleChange(root, release.ledgerVersion);
  if (problem !== undefined) throw new Error(problem);

  const digests = ruleDigests(root);
  const added = {
    ...release,
    digest: totalDigest(digests),
    rulesDigest: programDigest(root),
    exceptions: [],
  };

  const write = (path: string, value: object) =>
    writeFileSync(join(root, path), `${JSON.stringify(value, undefined, 2)}\n`);
  if (!isReplaceable(release)) write(DIGESTS_FILE, digests);
  write(RELEASES_FILE, [...releases, added]);
}
