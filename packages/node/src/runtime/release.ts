import { type Digest, digestSchema, hexToBytes, isRejection, validate } from "@touchmark/core";
import { NEXT_DIGEST, nextProgram } from "@touchmark/core/internal/launcher";
import { LEDGER_VERSION } from "@touchmark/engine";
import manifest from "../../package.json" with { type: "json" };
import { BUNDLED_DIGEST } from "./bundled-digest.ts";

/** The version of this binary. Ledger versions are numbered separately. */
export const RELEASE: string = manifest.version;

/** L-1005: the digest of this program's rules. Undefined if the program runs from source files. */
export const RULES_DIGEST = parseDigest(BUNDLED_DIGEST);

function parseDigest(hex = ""): Digest | undefined {
  const digest = validate(digestSchema, hexToBytes(hex));
  return isRejection(digest) ? undefined : digest;
}

/** N-376: the newest ledger version that this process can switch to. */
export function supportedVersion(): number {
  return LEDGER_VERSION + (nextProgram("touchmark-node", process.env) === undefined ? 0 : 1);
}

/** The digest of the rules of `supportedVersion()`. The next program passes it on when it starts this one. */
export function supportedDigest(): Digest | undefined {
  return supportedVersion() === LEDGER_VERSION ? RULES_DIGEST : parseDigest(process.env[NEXT_DIGEST]);
}

/** A release is newer than its candidates, such as 1.2.0-rc.1. Text that is not a version is never newer. */
export function isNewerRelease(release: string, than: string): boolean {
  const a = sortableVersion(release);
  const b = sortableVersion(than);
  return a !== undefined && b !== undefined && a.localeCompare(b, "en", { numeric: true }) > 0;
}

/** Appends the candidate's number as a fourth part. A release gets the highest number, so it sorts last. */
function sortableVersion(version: string): string | undefined {
  const [, numbers, candidate = Number.MAX_SAFE_INTEGER] =
    /^(\d+\.\d+\.\d+)(?:-rc\.(\d+))?/.exec(version) ?? [];
  return numbers && `${numbers}.${candidate}`;
}
