/** N-164: an `Api` that sends each request to a current one of several nodes. */
import type { ProofResponse, SetChangesResponse, SubmitResponse, TokenResponse } from "@touchmark/api";
import type { Epoch, Id } from "@touchmark/core";
import type { AsyncSigner } from "@touchmark/light";
import { ApiError, ClientError } from "../errors.ts";
import { Api } from "../http/api.ts";
import { systemTimer } from "../http/backoff.ts";
import type { ProofOptions, Request } from "../http/light-api.ts";
import { type NodeListOptions, NodeSelector } from "./node-selector.ts";

/** After this long without a response, a second current node gets the same read. */
const SLOW_READ_MS = 800;

const NODE_FAULTS: readonly string[] = ["NODE_UNREACHABLE", "NODE_TIMEOUT", "RESPONSE_MALFORMED", "STALE"];

type Read<T> = (api: Api, signal: AbortSignal) => Promise<T>;

/** Returns an `Api` that reads from a current node. With a single node, it is that node's `Api`. */
export function currentNodeApi(options: NodeListOptions): Api {
  const selector = NodeSelector.of(options);
  return selector.hasChoice ? new CurrentNodeApi(selector) : selector.selected;
}

/** Whether another node may succeed with the same request. */
function isNodeFault(error: unknown): boolean {
  if (error instanceof ApiError) return error.status >= 500;
  return error instanceof ClientError && NODE_FAULTS.includes(error.code);
}

/** The result of `attempt`, or that of `fallback` if the node is at fault. */
function withFallback<T>(attempt: Promise<T>, fallback: Promise<T>): Promise<T> {
  return attempt.catch((error: unknown) => (isNodeFault(error) ? fallback : Promise.reject(error)));
}

/** Resolves to true as soon as the node is at fault or slow, and to false if it responds in time. */
function needsOtherNode(attempt: Promise<unknown>, signal: AbortSignal): Promise<boolean> {
  const hasFailed = attempt.then(() => false, isNodeFault);
  const isSlow = systemTimer.sleep(SLOW_READ_MS, signal).then(() => !signal.aborted);
  return Promise.race([hasFailed, isSlow]);
}

/** It overrides every method that sends a request itself, so each node's own `Api` supplies the credentials. */
class CurrentNodeApi extends Api {
  private readonly selector: NodeSelector;
  /** The selected node can change before a proof is verified. */
  private readonly senders = new WeakMap<ProofResponse, Api>();

  constructor(selector: NodeSelector) {
    const { url, timeoutMs } = selector.selected;
    super({ url, timeoutMs, combineSubmissions: false });
    this.selector = selector;
  }

  override get url(): string {
    return this.selector.selected.url;
  }

  override get isAhead(): boolean {
    return this.selector.selected.isAhead;
  }

  override unreadable(detail: string): ClientError {
    return this.selector.selected.unreadable(detail);
  }

  override async unvalidated(request: Request): Promise<unknown> {
    // A request with its own timeout, such as an upload, is expected to be slow.
    if (request.timeoutMs !== undefined) {
      const api = await this.selector.select(request.signal);
      return await api.unvalidated(request);
    }
    return await this.read((api, signal) => api.unvalidated({ ...request, signal }), request.signal);
  }

  override proof(key: Uint8Array, options: ProofOptions = {}): Promise<ProofResponse> {
    return this.read(async (api, signal) => {
      const lowest = this.lowestHeight(options);
      const proof = await api.proof(key, { signal });
      this.accept(api, proof, lowest);
      return proof;
    }, options.signal);
  }

  override proofs(
    keys: readonly Uint8Array[],
    options: ProofOptions = {},
  ): Promise<readonly ProofResponse[]> {
    return this.read(async (api, signal) => {
      const lowest = this.lowestHeight(options);
      const proofs = await api.proofs(keys, { signal });
      for (const proof of proofs) this.accept(api, proof, lowest);
      return proofs;
    }, options.signal);
  }

  /**
   * Implements the optional method of `LightSource`. The sender of a proof must also supply the set changes that the
   * proof needs. If another node supplied them, the client could not tell which of the two is at fault. A sender that
   * fails or is slow loses its rank, and only then does another node supply them.
   */
  async setChangesFor(proof: ProofResponse, from: Epoch): Promise<SetChangesResponse> {
    const sender = this.senders.get(proof);
    if (sender === undefined) return await this.setChanges(from);

    try {
      return await sender.setChanges(from, { signal: AbortSignal.timeout(SLOW_READ_MS) });
    } catch {
      this.selector.demote(sender);
      return await this.read((api, signal) => api.setChanges(from, { signal }), undefined);
    }
  }

  /** Implements the optional method of `LightSource`. */
  onUnproven(proof: ProofResponse): void {
    const sender = this.senders.get(proof);
    if (sender !== undefined) this.selector.demote(sender);
  }

  override async fileContent(id: Id<"file">, offset: number, signal: AbortSignal) {
    const api = await this.selector.select(signal);
    return await api.fileContent(id, offset, signal);
  }

  override async feed(from: string | undefined, signal: AbortSignal) {
    const api = await this.selector.select(signal);
    return await api.feed(from, signal);
  }

  override async submit(...[transaction, options]: Parameters<Api["submit"]>): Promise<SubmitResponse> {
    const api = await this.selector.select(options.signal);
    return await api.submit(transaction, options);
  }

  override async signIn(signer: AsyncSigner): Promise<TokenResponse> {
    const api = await this.selector.select();
    return await api.signIn(signer);
  }

  /** A node must not prove the latest head, and then serve older state. */
  private lowestHeight({ minHeight = 0 }: ProofOptions): number {
    return Math.max(minHeight, this.selector.provenHeight);
  }

  /** The light client verifies the claimed height afterwards, so a false one fails there. */
  private accept(sender: Api, proof: ProofResponse, lowest: number): void {
    if (proof.height < lowest) {
      throw new ClientError("STALE", sender.url, `got height ${proof.height}, expected at least ${lowest}`);
    }
    this.senders.set(proof, sender);
  }

  /** Reads from the best node. If that one fails or is slow, a second one races it. */
  private async read<T>(read: Read<T>, callerSignal: AbortSignal | undefined): Promise<T> {
    const api = await this.selector.select(callerSignal);

    const finished = new AbortController();
    const signal = AbortSignal.any([finished.signal, ...(callerSignal === undefined ? [] : [callerSignal])]);
    try {
      const first = read(api, signal);
      if (!(await needsOtherNode(first, signal))) return await first;

      const second = this.readElsewhere(api, read, signal, first);
      return await Promise.race([withFallback(first, second), second]);
    } finally {
      finished.abort();
    }
  }

  /** An error of the second node is the result only if the first node is at fault. */
  private async readElsewhere<T>(
    api: Api,
    read: Read<T>,
    signal: AbortSignal,
    first: Promise<T>,
  ): Promise<T> {
    const other = await this.selector.alternativeTo(api, signal);
    if (other === undefined || signal.aborted) return await first;

    try {
      const result = await read(other, signal);
      // The first node keeps its rank if it has won the race, because the request may be slow everywhere.
      if (!signal.aborted) this.selector.demote(api);
      return result;
    } catch (otherError) {
      return await first.catch((error: unknown) => {
        if (!isNodeFault(error)) throw error;
        this.selector.demote(api);
        throw otherError;
      });
    }
  }
}
