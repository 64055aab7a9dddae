/** What the server gives the worker that runs an import. */
import type { Api, Outcome, RunEntries, RunOutbox } from "@touchmark/client";
import type { AsyncSigner } from "@touchmark/client/keys";
import type { TrustPoint, TrustState } from "@touchmark/client/light";
import type { TaskClient, TaskClientOptions } from "@touchmark/tasks/internal";
import type { TaskCall } from "./perform.ts";
import type { Uploads } from "./uploads.ts";

/** The request, and the parts of its client that can be sent to another process. */
export interface ImportJob
  extends Pick<TaskCall, "caller" | "body">,
    Pick<AsyncSigner, "algorithm" | "publicKey"> {
  readonly task: string;
  readonly options: Pick<
    TaskClientOptions,
    "for" | "dryRun" | "preview" | "capsCost" | "idempotencyKey" | "timeoutMs"
  >;
  readonly nodes: readonly Pick<Api, "url" | "timeoutMs">[];
  readonly trusted: Omit<TrustPoint, "store" | "readCheckpoint">;
  readonly trustState: TrustState | undefined;
  readonly decryptionKey: ReturnType<NonNullable<AsyncSigner["decryptionKey"]>> | undefined;
}

export async function jobOf(client: TaskClient, { task, caller, body }: TaskCall): Promise<ImportJob> {
  const { apis, for: company, dryRun, preview, capsCost, idempotencyKey, timeoutMs } = client.options;
  const { store, readCheckpoint: _, ...trusted } = client.options.trusted;
  const signer = await client.signer();
  return {
    task: task.name,
    caller,
    body,
    options: { for: company, dryRun, preview, capsCost, idempotencyKey, timeoutMs },
    nodes: apis.map((it) => ({ url: it.url, timeoutMs: it.timeoutMs })),
    trusted,
    trustState: store?.load(),
    algorithm: signer.algorithm,
    publicKey: signer.publicKey,
    // The company's list of partners is encrypted to this key.
    decryptionKey: signer.decryptionKey?.(),
  };
}

/** Steps go through the client's store, so the journal's lease and the API key's spending limit apply to them. */
export function servicesOf(client: TaskClient, uploads: Uploads, caller: string) {
  const { store, options } = client;
  return {
    sign: async (message: Uint8Array) => (await client.signer()).sign(message),
    readCheckpoint: () => options.trusted.readCheckpoint?.(),
    recordOutcome: (outcome: Outcome) => options.onOutcome?.(outcome),
    getEntry: (name: string, key: string) => store.open(name).get(key),
    listEntries: (name: string) => store.open(name).entries(),
    replaceEntry: (name: string, ...change: Parameters<RunOutbox["replace"]>) =>
      store.open(name).replace(...change),
    removeEntries: (name: string, expected: RunEntries) => store.remove(name, expected),
    getUpload: (id: string, field?: string) => uploads.get(caller, id, field),
    addUpload: (name: string, content: Uint8Array) => uploads.add(caller, name, content),
  };
}

export type ImportServices = ReturnType<typeof servicesOf>;
