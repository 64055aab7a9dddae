/** Validators with two releases of one ledger version must compute the same results. */
import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { type Exception, RELEASES_FILE, type Release, readReleases } from "./releases.ts";
import { type RuleDigests, ruleDigests, totalDigest } from "./rule-digests.ts";

/** The last release's digest of each file. A shallow clone has no other way to name the files that changed. */
const DIGESTS_FILE = "scripts/release/released-rules.json";
const EXCEPTION_KINDS = ["same-results", "replaces-stop"];

function describeChange({ release, ledgerVersion }: Release, files: Exception["files"]): string {
  return `Code that decides results differs from release ${release}, but LEDGER_VERSION is still ${ledgerVersion}:

  ${Object.keys(files).join("\n  ")}

If the change can alter a result, raise LEDGER_VERSION to ${ledgerVersion + 1}, as docs/guide/changing-a-rule.md describes.
If it cannot (same-results), or only replaces a stop of the node (replaces-stop), add this to the exceptions of
${release} in ${RELEASES_FILE}, and have it reviewed. See docs/contributing/releasing.md.

${JSON.stringify({ kind: EXCEPTION_KINDS.join(" or "), reason: "", files }, undefined, 2)}`;
}

/** Why the sources in `root` may not be released with this ledger version. Undefined if they may. */
export function findRuleChange(root: string, ledgerVersion: number): string | undefined {
  const last = readReleases(root).at(-1);
  if (last === undefined || ledgerVersion === last.ledgerVersion + 1) return undefined;
  if (ledgerVersion !== last.ledgerVersion)
    return `LEDGER_VERSION is ${ledgerVersion}, but release ${last.release} has ${last.ledgerVersion}. Chains upgrade one version at a time, so set it to ${last.ledgerVersion + 1}.`;
  const released: RuleDigests = JSON.parse(readFileSync(join(root, DIGESTS_FILE), "utf8"));
  if (totalDigest(released) !== last.digest)
    return `${DIGESTS_FILE} does not match the digest of release ${last.release}. Restore it from Git.`;
  if (last.exceptions.some((it) => !EXCEPTION_KINDS.includes(it.kind) || !it.reason))
    return `Each exception in ${RELEASES_FILE} needs a reason, and the kind ${EXCEPTION_KINDS.join(" or ")}.`;
  // Only the latest digest of a file counts, because nobody has reviewed a part of an exception on its own.
  const expected: Exception["files"] = Object.assign({}, released, ...last.exceptions.map((it) => it.files));
  const actual = ruleDigests(root);
  const changed = Object.keys({ ...expected, ...actual })
    .map((it) => [it, actual[it] ?? null] as const)
    .filter(([name, digest]) => digest !== (expected[name] ?? null));
  return changed.length === 0 ? undefined : describeChange(last, Object.fromEntries(changed));
}

/** Adds the sources in `root` to the list of releases. Throws if they change a rule by accident. */
export function addRelease(root: string, release: Omit<Release, "digest" | "exceptions">): void {
  const releases = readReleases(root);
  if (releases.some((it) => it.release === release.release))
    throw new Error(`Release ${release.release} is already recorded. Raise the version in the manifests.`);
  const problem = findRuleChange(root, release.ledgerVersion);
  if (problem !== undefined) throw new Error(problem);
  const digests = ruleDigests(root);
  const write = (path: string, value: object) =>
    writeFileSync(join(root, path), `${JSON.stringify(value, undefined, 2)}\n`);
  write(DIGESTS_FILE, digests);
  write(RELEASES_FILE, [...releases, { ...release, digest: totalDigest(digests), exceptions: [] }]);
}
