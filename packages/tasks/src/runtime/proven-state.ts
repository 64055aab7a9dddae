import { bytesToKey } from "@touchmark/core";
import { type StateView, viewOf } from "@touchmark/state";
import type { TaskClient } from "./client.ts";
import { isAccessDenied } from "./ledger-reads.ts";

/**
 * Runs one of the ledger's own synchronous functions on proven entries. `read` must have no side effects: it is
 * repeated after each entry that it needs has been fetched. With `isDenialAbsent`, an entry that the caller
 * may not read appears not to exist.
 */
export async function withProvenState<T>(
  client: TaskClient,
  read: (state: StateView) => T,
  { isDenialAbsent = false } = {},
): Promise<T> {
  const entries = new Map<string, Uint8Array | undefined>();
  for (;;) {
    const missing: Uint8Array[] = [];
    const get = (key: Uint8Array) => {
      if (!entries.has(bytesToKey(key))) missing.push(key.slice());
      return entries.get(bytesToKey(key));
    };
    const result = read(viewOf({ get }));
    const [first] = missing;
    if (first === undefined) return result;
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
