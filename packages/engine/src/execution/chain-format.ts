import { propertiesOf } from "@touchmark/core";
import { LEDGER_VERSION } from "./ledger-version.ts";

/**
 * L-20: the format number of genesis files, and so of homes, and of backups and snapshots. It rejects the files of
 * versions before release 0.10, and never changes after that release. Raise `LEDGER_VERSION` instead.
 */
export const CHAIN_FORMAT = 17;

/** Describes the mismatch for an error message. Undefined if this version reads the format. */
export function formatMismatch(format: number): string | undefined {
  if (format === CHAIN_FORMAT) return undefined;
  const age = format < CHAIN_FORMAT ? "an earlier" : "a later";
  return `it has format ${format}, from ${age} version, but this version reads only format ${CHAIN_FORMAT}`;
}

/** Call this before decoding, because another format can have other fields. Undefined if `json` is no genesis. */
export function genesisFormatMismatch(json: unknown): string | undefined {
  if (typeof json !== "object" || json === null || !("body" in json && "format" in json)) return undefined;
  const mismatch = typeof json.format === "number" ? formatMismatch(json.format) : undefined;
  const { ledgerVersion } = propertiesOf(json.body);
  if (mismatch !== undefined || typeof ledgerVersion !== "number" || ledgerVersion <= LEDGER_VERSION) {
    return mismatch;
  }
  return `it needs a release with ledger version ${ledgerVersion} or later, but this release has version ${LEDGER_VERSION}`;
}
