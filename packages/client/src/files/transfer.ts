/** The types and the retry policy that uploads and downloads share. */
import type { Digest, Id, StreamHasher } from "@touchmark/core";
import { ApiError, ClientError } from "../errors.ts";
import { backoffMs, type RetryTimer, systemTimer } from "../http/backoff.ts";

/** The part of a file record that describes the stored bytes. Read it with a proof. */
export interface StoredFile {
  readonly id: Id<"file">;
  readonly digest: Digest;
  readonly size: number;
}

export interface TransferOptions {
  /** Called with the number of bytes transferred so far, including those of an earlier attempt. */
  readonly onProgress?: ((bytes: number) => void) | undefined;
  /** The default is portable. In Node, `NATIVE_CRYPTO.hasher` is about ten times as fast. */
  readonly hasher?: StreamHasher | undefined;
  readonly signal?: AbortSignal | undefined;
  readonly timer?: RetryTimer | undefined;
}

/** About 20 seconds of backoff, which is enough for a node to restart. */
const FAILURES_MAX = 10;

function isTransient(error: unknown): boolean {
  if (error instanceof ApiError) return error.isRetryable;
  return error instanceof ClientError && (error.code === "NODE_UNREACHABLE" || error.code === "NODE_TIMEOUT");
}

/** Counts the consecutive failures of one transfer. */
export class Retries {
  private readonly options: Omit<TransferOptions, "onProgress">;
  private failures = 0;

  constructor(options: Retries["options"]) {
    this.options = options;
  }

  reset(): void {
    this.failures = 0;
  }

  /** Waits before the next attempt, or rethrows the error if another attempt cannot help. */
  async after(error: unknown): Promise<void> {
    if (!isTransient(error) || this.failures >= FAILURES_MAX) throw error;
    const { timer = systemTimer, signal = new AbortController().signal } = this.options;
    const retryAfterMs = error instanceof ApiError ? error.retryAfterMs : undefined;
    await timer.sleep(backoffMs(this.failures++, retryAfterMs, timer), signal);
  }
}
