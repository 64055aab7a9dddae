/** Keeps signed steps and secrets, such as a sealed bid's salt, across reloads. */

import type { RunStore } from "@touchmark/client";
import { equalBytes } from "@touchmark/core";
import { DURABLE, database, startingWith } from "./database.ts";

export function runStore(owner: string): RunStore {
  return {
    open: (name) => ({
      get: async (key) => await (await database()).get("entries", [owner, name, key]),
      // One transaction reads and writes, which makes the swap atomic across tabs.
      async replace(key, previous, entry) {
        const { store, done } = (await database()).transaction("entries", "readwrite", DURABLE);
        const stored = await store.get([owner, name, key]);
        const isUnchanged =
          stored && previous ? equalBytes(stored.bytes, previous.bytes) : stored === previous;
        await Promise.all([isUnchanged && store.put(entry, [owner, name, key]), done]);
        return isUnchanged;
      },
    }),
    remove: async (name) => await (await database()).delete("entries", startingWith(owner, name)),
  };
}
