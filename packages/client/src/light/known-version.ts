import { INITIAL_VERSIONS, LEDGER_VERSION, SINGLETON_KEY, type Versions, versions } from "@touchmark/state";
import { ClientError } from "../errors.ts";
import type { LightClient } from "./light-client.ts";

/** N-378: a later version can keep a blocking fact in a keyspace that this client never reads. */
export function requireKnownVersion({ active }: Versions = INITIAL_VERSIONS): void {
  if (active <= LEDGER_VERSION) return;
  const detail = `the state has ledger version ${active}, and this client version ${LEDGER_VERSION}`;
  throw new ClientError("CLIENT_OUTDATED", versions.name, detail);
}

export function isOutdated(error: unknown): error is ClientError {
  return error instanceof ClientError && error.code === "CLIENT_OUTDATED";
}

/** Call this after the other reads. A light client then refuses a proof that is older than any of them. */
export async function proveKnownVersion(source: Pick<LightClient, "read">): Promise<void> {
  requireKnownVersion((await source.read(versions, SINGLETON_KEY)).value);
}
