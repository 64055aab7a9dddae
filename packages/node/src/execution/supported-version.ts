/** N-372: a binary stops instead of working on a state or a block of a ledger version that it does not know. */
import { type Reader, SUPPORTED_VERSION, versionAt, viewOf } from "@touchmark/state";
import { NodeError } from "../runtime/errors.ts";

export function upgradeRequired(at: string, need: string): NodeError {
  const detail = `${need}, but this binary supports up to version ${SUPPORTED_VERSION}`;
  return new NodeError("UPGRADE_REQUIRED", { at, detail });
}

export function isSupportedAt(store: Pick<Reader, "get">, height: number): boolean {
  return versionAt(viewOf(store), height) <= SUPPORTED_VERSION;
}

/** L-18: `height` is the height of the store's state, or a later one. */
export function requireSupportedVersion(store: Pick<Reader, "get">, height: number, at: string): void {
  const version = versionAt(viewOf(store), height);
  if (version > SUPPORTED_VERSION) throw upgradeRequired(at, `height ${height} requires version ${version}`);
}
