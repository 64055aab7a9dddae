/** Durable storage for tasks. */

import type { Outbox, OutboxEntry, RunStore } from "@touchmark/client";
import { equalBytes } from "@touchmark/core";

/** A store for callers that do not resume after a restart. */
export function memoryStore(): RunStore {
  const outboxes = new Map<string, Map<string, OutboxEntry>>();
  return {
    open(name) {
      const entries = outboxes.get(name) ?? new Map<string, OutboxEntry>();
      outboxes.set(name, entries);
      return {
        get: (key) => Promise.resolve(entries.get(key)),
        replace(key, previous, entry) {
          const current = entries.get(key);
          const isUnchanged =
            current && previous ? equalBytes(current.bytes, previous.bytes) : current === previous;
          if (isUnchanged) entries.set(key, entry);
          return Promise.resolve(isUnchanged);
        },
      };
    },
    remove(name) {
      outboxes.delete(name);
      return Promise.resolve();
    },
  };
}

/** Returns the stored bytes. If there are none, makes them and returns once they are durable. */
export async function getOrCreate(
  outbox: Outbox,
  key: string,
  make: () => Uint8Array | Promise<Uint8Array>,
): Promise<Uint8Array> {
  for (;;) {
    const stored = await outbox.get(key);
    if (stored !== undefined) return stored.bytes;
    const bytes = await make();
    if (await outbox.replace(key, undefined, { fingerprint: key, bytes })) return bytes;
  }
}
