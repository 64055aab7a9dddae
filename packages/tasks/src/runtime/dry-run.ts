/** A dry run stops before its first signature, and changes no stored data. */

import { previewError, type RunStore, type TransactionError } from "@touchmark/client";
import type { Op, Preview } from "@touchmark/state";
import type { TaskClient } from "./client.ts";
import { explainRefusal } from "./refusals.ts";
import { memoryStore } from "./store.ts";

/** Thrown by a client with the `dryRun` option when it reaches a transaction. */
export class DryRunStop extends Error {
  override readonly name = "DryRunStop";
  readonly ops: readonly Op[];
  readonly preview: Preview;
  /** Set if the preview refuses the operations. */
  readonly refusal: TransactionError | undefined;

  constructor(ops: readonly Op[], preview: Preview, refusal?: TransactionError) {
    super("the dry run stopped before its first signature");
    this.ops = ops;
    this.preview = preview;
    this.refusal = refusal;
  }

  static async after(client: TaskClient, ops: readonly Op[], preview: Preview): Promise<DryRunStop> {
    if (preview.kind !== "refused") return new DryRunStop(ops, preview);
    return new DryRunStop(ops, preview, await explainRefusal(client, previewError(ops, preview.refusal)));
  }
}

/** Without a dry run, the stored transaction would be sent again. */
export const ALREADY_SIGNED: Preview = {
  kind: "unknown",
  reason: "an earlier run has already signed this request",
};

/** Reads the entries of `store`, such as the salt of a bid, and keeps all changes in memory. */
export function dryRunStore(store: RunStore): RunStore {
  const changes = memoryStore();
  return {
    open(name) {
      const stored = store.open(name);
      const changed = changes.open(name);
      return {
        get: async (key) => (await changed.get(key)) ?? (await stored.get(key)),
        entries: async () => [...new Map([...(await stored.entries()), ...(await changed.entries())])],
        replace: async (key, _, entry) => await changed.replace(key, await changed.get(key), entry),
      };
    },
    remove: async (name) => await changes.remove(name, await changes.open(name).entries()),
  };
}
