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
export function apisOf({ urls, timeoutMs }: Nodes, reader: Party): readonly Api[] {
  const credentials = { signer: nativeSigner(reader.key) };
  return urls.map((url) => new Api({ url, timeoutMs, credentials, fetch: nodeFetch }));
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
