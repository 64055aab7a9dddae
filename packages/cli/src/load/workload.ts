/** What all workloads share. A workload's plan is plain data, so that it can be sent to another process. */
import { Api, InputError, type SignedTransaction, TransactionBuilder } from "@touchmark/client";
import type { TrustPoint } from "@touchmark/client/light";
import { nativeSigner, nodeFetch } from "@touchmark/client/native";
import { type Duration, type Id, MILLISECOND, must, Nanos, type SecretKey } from "@touchmark/core";
import type { TaskClientOptions } from "@touchmark/tasks";
import { homeTrustStore } from "../session/trust-store.ts";
import { usageError } from "../terminal/errors.ts";
import type { Request, RequestResult } from "./load-run.ts";

export interface Party {
  /** The key's name. */
  readonly name: string;
  readonly id: Id<"acct">;
  readonly key: SecretKey;
}

export interface Nodes {
  readonly urls: readonly string[];
  readonly chainId: string;
  readonly timeoutMs: number;
  /** See `ApiOptions`. */
  readonly combineSubmissions?: boolean;
}

export interface TaskAccess {
  readonly nodes: Nodes;
  /** Holds only data, because it is sent to other processes. They open the trust store in `home`. */
  readonly trusted: TrustPoint | undefined;
  readonly home: string;
}

export function taskOptionsOf(
  { nodes, trusted, home }: TaskAccess,
  party: Party,
  signal: AbortSignal,
): TaskClientOptions {
  if (trusted === undefined)
    throw usageError("this workload needs the network's genesis", "Name its file with --trust.");
  return {
    apis: apisOf(nodes, party),
    key: nativeSigner(party.key),
    trusted: { ...trusted, store: homeTrustStore(home, nodes.chainId) },
    timeoutMs: nodes.timeoutMs,
    signal,
  };
}

export async function requireSuccess({ action, result }: Request): Promise<void> {
  const code = await result;
  if (code !== "ok") throw new InputError(`${action} failed with ${code}`, "", code);
}

/** A client for each node. It signs in as `reader` if the node asks for that. */
export function apisOf({ urls, timeoutMs, combineSubmissions }: Nodes, reader: Party): readonly Api[] {
  const credentials = { signer: nativeSigner(reader.key) };
  return urls.map((url) => new Api({ url, timeoutMs, combineSubmissions, credentials, fetch: nodeFetch }));
}

export function builderOf({ chainId }: Nodes, key: SecretKey): TransactionBuilder {
  return new TransactionBuilder({ chainId, signer: nativeSigner(key) });
}

/** Submits a transaction in one request, which waits for finality. */
export async function submit(api: Api, transaction: SignedTransaction, signal: AbortSignal) {
  const { status, failure, height } = await api.submit(transaction, { wait: "final", signal });
  const code: RequestResult = status === "ok" ? "ok" : (failure?.code ?? status.toUpperCase());
  return { code, height };
}

/** How long open orders are still completed after an interruption. */
export const CLEAN_UP_MS = 10_000;

export function onAbort(signal: AbortSignal, listener: () => void): void {
  if (signal.aborted) listener();
  else signal.addEventListener("abort", listener, { once: true });
}

/** A signal that aborts CLEAN_UP_MS after `stopped`. */
export function afterCleanUpTime(stopped: AbortSignal): AbortSignal {
  const timeout = new AbortController();
  onAbort(stopped, () => setTimeout(() => timeout.abort(), CLEAN_UP_MS).unref());
  return timeout.signal;
}

/** Like `Promise.all`, but a failure waits for the others, so that the clean-up finds all their records. */
export async function allEnded<const T extends readonly unknown[]>(promises: T) {
  await Promise.allSettled(promises);
  return await Promise.all(promises);
}

/** Cycles through a list that is not empty. */
export function itemAt<T>(items: readonly T[], at: number): T {
  return must(items[at % items.length], "an item of the list");
}

/** Irrational, and without a rational ratio between any two. */
const STRIDES = [(Math.sqrt(5) - 1) / 2, Math.SQRT2 - 1, Math.sqrt(3) - 1] as const;

/**
 * Chooses an item by the fractional part of `seq` times a stride. Choices in different dimensions are
 * independent, so that no key or node always gets the same action.
 */
export function chooseIndex(seq: number, dimension: 0 | 1 | 2, count: number): number {
  return Math.floor(((seq * STRIDES[dimension]) % 1) * count);
}

export function fromNow(duration: Duration): Nanos {
  return Nanos.of(BigInt(Date.now()) * MILLISECOND + duration);
}
