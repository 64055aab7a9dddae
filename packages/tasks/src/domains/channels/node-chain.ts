/** Connects a relayer to a chain's nodes. */

import { type Api, ApiError, BusyRetries, buildTransaction, Submitter, systemTimer } from "@touchmark/client";
import { LightClient } from "@touchmark/client/light";
import { must } from "@touchmark/core";
import type { Op } from "@touchmark/state";
import type { TaskClient } from "../../runtime/client.ts";
import { DryRunStop } from "../../runtime/dry-run.ts";
import { preview } from "../../runtime/preview.ts";
import type { ReadableChain, RelayChain, RelaySource } from "./relay-chain.ts";

function sourceOf(api: Api, signal: AbortSignal): RelaySource {
  // A round with many transfers needs more proofs than a node's rate limit allows at once.
  const patiently = <T>(request: () => Promise<T>) => new BusyRetries(systemTimer).run(request);
  return {
    url: api.url,
    setChanges: (from) => patiently(() => api.setChanges(from, { signal })),
    proof: (key) => patiently(() => api.proof(key, { signal })),
    proofs: (keys) => patiently(() => api.proofs(keys, { signal })),
    finality: (height) =>
      patiently(() => api.block(height, { limit: 1, signal })).then(
        (block) => block.finality,
        (error: unknown) =>
          error instanceof ApiError && error.code === "BLOCK_PRUNED" ? undefined : Promise.reject(error),
      ),
  };
}

export class NodeChain implements RelayChain {
  private readonly client: TaskClient;
  private readonly submitter: Submitter;
  /** Each node has its own light client, because one that is behind must not fail for the others' heights. */
  private readonly nodes: readonly ReadableChain[];
  private index = 0;

  constructor(client: TaskClient) {
    const { apis, trusted, crypto } = client.options;
    this.client = client;
    this.submitter = new Submitter({ apis, trusted, light: crypto ?? {} });
    this.nodes = apis.map((api) => {
      const source = sourceOf(api, client.signal);
      return { source, light: new LightClient(source, trusted, crypto) };
    });
  }

  get source(): RelaySource {
    return this.node.source;
  }

  get light(): LightClient {
    return this.node.light;
  }

  private get node(): ReadableChain {
    return must(this.nodes[this.index], "a node");
  }

  useNextNode(): void {
    this.index = (this.index + 1) % this.nodes.length;
  }

  /** Keeps no journal, because the ledger refuses a second execution of every relayed operation. */
  async send(op: Op): Promise<string | undefined> {
    const { chainId, signal, options } = this.client;
    const { review, timeoutMs } = options;
    const ops = [op];
    if (options.dryRun === true) {
      throw await DryRunStop.after(
        this.client,
        ops,
        await preview(this.client, ops, { sender: await this.client.publicKey(), for: undefined }),
      );
    }

    const chosen = await review?.({ ops, signer: undefined, refusal: undefined });
    const signer = chosen ?? (await this.client.signer());
    const transaction = await buildTransaction({ chainId, signer }, ops);
    options.onSigned?.(ops);

    const limits = { signal, ...(timeoutMs === undefined ? {} : { timeoutMs }) };
    const { kind, code } = await this.submitter.submit(transaction, limits);
    return kind === "ok" ? undefined : (code ?? kind.toUpperCase());
  }
}
