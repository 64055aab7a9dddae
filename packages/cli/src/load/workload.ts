/** What all workloads share. A workload's plan is plain data, so that it can be sent to another process. */
import {
  Api,
  ClientError,
  DEFAULT_VALIDITY,
  InputError,
  type SignedTransaction,
  TransactionBuilder,
  UPGRADE_PAUSE_MS_MAX,
} from "@touchmark/client";
import type { TrustPoint } from "@touchmark/client/light";
import { nativeSigner, nodeFetch } from "@touchmark/client/native";
import { Duration, type Id, MILLISECOND, must, Nanos, type SecretKey } from "@touchmark/core";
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
  /** N-377: the time that a node announced before the test. A client's first request may fall in the pause. */
  readonly upgradeDueAt?: number | undefined;
}

const VALIDITY_NEAR_UPGRADE = Duration.of(DEFAULT_VALIDITY + BigInt(UPGRADE_PAUSE_MS_MAX) * MILLISECOND);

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
  if (trusted === undefined) {
    throw usageError("this workload needs the network's genesis", "Name its file with --trust.");
  }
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
export function apisOf(nodes: Nodes, reader: Party): readonly Api[] {
  const { urls, timeoutMs, combineSubmissions, upgradeDueAt } = nodes;
  const credentials = { signer: nativeSigner(reader.key) };
  const upgradePause = { dueAt: upgradeDueAt };

  return urls.map(
    (url) => new Api({ url, timeoutMs, combineSubmissions, credentials, upgradePause, fetch: nodeFetch }),
  );
}

export type Builder = Pick<TransactionBuilder, "build">;

/** N-377: while one of `apis` expects an upgrade, a transaction stays valid until the end of the pause. */
export function builderOf({ chainId }: Nodes, key: SecretKey, apis: readonly Api[] = []): Builder {
  const signer = nativeSigner(key);
  const usual = new TransactionBuilder({ chainId, signer });
  const lasting = new TransactionBuilder({ chainId, signer, validFor: VALIDITY_NEAR_UPGRADE });

  return {
    build(...ops) {
      const isUpgradeNear = apis.some((it) => it.upgradePause.isNear);
      return (isUpgradeNear ? lasting : usual).build(...ops);
    },
  };
}

/**
 * Submits a transaction and waits for finality. Only an upgrade's pause causes a retry, because other retries would
 * hide an overload. A retry sends the same bytes, which cannot execute twice (N-377).
 */
export async function submit(api: Api, transaction: SignedTransaction, signal: AbortSignal) {
  const isUpgradeNear = api.upgradePause.isNear;
  const send = async () => {
    const response = await api.submit(transaction, { wait: "final", signal });
    // A node stops waiting for finality when it shuts down, or when the other nodes take long to restart.
    if (response.status === "received" && isUpgradeNear) throw new ClientError("NODE_TIMEOUT", api.url);
    return response;
  };

  const { status, failure, height } = await api.upgradePause.retry(send, signal);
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
