/**
 * N-1043: the format of a node's data. Its marker is an entry of the chain database, so it changes atomically with
 * the data, and every copy of the database has it.
 */
import { bytesToHex, hexToBytes, utf8ToBytes } from "@touchmark/core";
import { NodeError } from "../runtime/errors.ts";
import { MIGRATIONS } from "./migrations.ts";

/** The format that the first migration starts from. */
export const OLDEST_DISK_FORMAT = 2;
export const DISK_FORMAT = OLDEST_DISK_FORMAT + MIGRATIONS.length;

/** Sorts before all other keys, so no iteration reaches it. */
export const FORMAT_KEY = Uint8Array.of(0);
const MARKER = /^touchmark store (\d{1,5})(?: migrating at ((?:[0-9a-f]{2})*))?$/;

export interface FormatMarker {
  readonly format: number;
  /** Present while the migration to `format` is incomplete. */
  readonly cursor?: Uint8Array | undefined;
}

export function encodeMarker({ format, cursor }: FormatMarker): Uint8Array {
  const progress = cursor === undefined ? "" : ` migrating at ${bytesToHex(cursor)}`;
  return utf8ToBytes(`touchmark store ${format}${progress}`);
}

export function decodeMarker(bytes: Uint8Array | undefined, at: string): FormatMarker {
  const [, format = 0, cursor] = MARKER.exec(new TextDecoder().decode(bytes)) ?? [];
  if (Number(format) < OLDEST_DISK_FORMAT) throw new NodeError("STORE_FORMAT_UNKNOWN", { at });
  return { format: Number(format), cursor: cursor === undefined ? undefined : hexToBytes(cursor) };
}

export function requireFormat({ format, cursor }: FormatMarker, at: string, expected = DISK_FORMAT): void {
  if (format === expected && cursor === undefined) return;
  const state = cursor === undefined ? "has" : "is partly migrated to";
  const detail = `it ${state} disk format ${format}, and this release uses format ${expected}`;
  throw new NodeError(format > expected ? "STORE_TOO_NEW" : "MIGRATION_REQUIRED", { at, detail });
}

/** Whether data was refused only because it belongs to another release. It must not be treated as damaged. */
export function isOtherFormat(error: unknown): boolean {
  return (
    error instanceof NodeError && (error.code === "STORE_TOO_NEW" || error.code === "MIGRATION_REQUIRED")
  );
}
