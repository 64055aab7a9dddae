import { bytesToKey, must } from "@touchmark/core";
import { type StateView, viewOf } from "@touchmark/state";
import type { TaskClient } from "./client.ts";
import { isAccessDenied } from "./ledger-reads.ts";

/**
 * Runs one of the ledger's own synchronous functions on proven entries. `read` must have no side effects: it is
 * repeated after each entry that it needs has been fetched. With `isDenialAbsent`, an entry that the caller
 * may not read appears not to exist. `entries` are already proven, and are keyed by store key.
 */
export async function withProvenState<T>(
  client: Pick<TaskClient, "getEntry">,
  read: (state: StateView) => T,
  { isDenialAbsent = false, entries = new Map<string, Uint8Array | undefined>() } = {},
): Promise<T> {
  for (;;) {
    const missing: Uint8Array[] = [];
    const get = (key: Uint8Array) => {
      if (!entries.has(bytesToKey(key))) missing.push(key.slice());
      return entries.get(bytesToKey(key));
    };
    try {
      const result = read(viewOf({ get }));
      if (missing.length === 0) return result;
    } catch (error) {
      // `read` may assert that an entry exists which has not been fetched yet.
      if (missing.length === 0) throw error;
    }
    const first = must(missing[0], "an entry to fetch");
    entries.set(
      bytesToKey(first),
      await client
        .getEntry(first)
        .catch((error: unknown) =>
          isDenialAbsent && isAccessDenied(error) ? undefined : Promise.reject(error),
        ),
    );
  }
}
