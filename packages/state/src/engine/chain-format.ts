/**
 * L-20: the format number of genesis files, and so of homes, and of backups and snapshots. Before release 1.0, raise
 * it with each change after which an existing chain cannot continue. From 1.0 on, add a ledger version instead.
 */
export const CHAIN_FORMAT = 16;

/** The genesis files of this format have no `format` field. */
const WITHDRAWN_FORMAT = 1;

/** Describes the mismatch for an error message. Undefined if this version reads the format. */
export function formatMismatch(format: number): string | undefined {
  if (format === CHAIN_FORMAT) return undefined;
  const age = format < CHAIN_FORMAT ? "an earlier" : "a later";
  const origin = format === WITHDRAWN_FORMAT ? "the withdrawn version 1.0.0" : `${age} version`;
  return `it has format ${format}, from ${origin}, but this version reads only format ${CHAIN_FORMAT}`;
}

/** Call this before decoding, because another format can have other fields. Undefined if `json` is no genesis. */
export function genesisFormatMismatch(json: unknown): string | undefined {
  if (typeof json !== "object" || json === null || !("body" in json)) return undefined;
  const format = "format" in json ? json.format : WITHDRAWN_FORMAT;
  return typeof format === "number" ? formatMismatch(format) : undefined;
}
