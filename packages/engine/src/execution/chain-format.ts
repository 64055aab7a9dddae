/**
 * L-20: the format number of genesis files, and so of homes, and of backups and snapshots. Before release 1.0, raise
 * it with each change after which an existing chain cannot continue. From 1.0 on, add a ledger version instead.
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
  return typeof json.format === "number" ? formatMismatch(json.format) : undefined;
}
