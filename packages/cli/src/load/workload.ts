/** What all workloads share. A workload's plan is plain data, so that it can be sent to another process. */
import { Api, type SignedTransaction, TransactionBuilder } from "@touchmark/client";
import { nativeSigner, nodeFetch } from "@touchmark/client/native";
import { type Duration, type Id, MILLISECOND, must, Nanos, type SecretKey } from "@touchmark/core";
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

export interface Workload {
  /** Tries every action with every key and every node, so that a setup error is found before the test. */
  preflight(): Promise<void>;
  /** Sends a request. */
  request(seq: number): Request;
  /** Completes the orders that the test left open. Returns how many remain open. */
  finish(): Promise<number>;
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

/** A signal that aborts CLEAN_UP_MS after `stopped`. */
export function afterCleanUpTime(stopped: AbortSignal): AbortSignal {
  const timeout = new AbortController();
  const start = () => setTimeout(() => timeout.abort(), CLEAN_UP_MS).unref();
  if (stopped.aborted) start();
  else stopped.addEventListener("abort", start, { once: true });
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
