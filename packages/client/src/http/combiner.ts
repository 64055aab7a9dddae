/** N-741: sends concurrent submissions to one node in shared requests. Each caller still gets its own result. */
import {
  COMBINED_BYTES_MAX,
  COMBINED_MAX,
  type CombinedResult,
  LENGTH_PREFIX_BYTES,
  type SubmitResponse,
} from "@touchmark/api";
import { ApiError, ClientError, parseProblemDetails } from "../errors.ts";

/** Up to this many submissions in progress are each sent at once, so a light load has no added delay. */
export const IMMEDIATE_MAX = 4;
/** How long a further submission waits for others to join it. */
const GATHER_MS = 5;

interface Transport {
  readonly url: string;
  sendOne(bytes: Uint8Array, signal: AbortSignal | undefined): Promise<SubmitResponse>;
  sendMany(all: readonly Uint8Array[], signal: AbortSignal): AsyncIterable<readonly CombinedResult[]>;
}

interface Caller {
  readonly bytes: Uint8Array;
  readonly signal: AbortSignal | undefined;
  resolve(response: SubmitResponse): void;
  reject(error: unknown): void;
}

export class Combiner {
  private readonly transport: Transport;
  private inProgress = 0;
  private queue: Caller[] = [];
  private queuedBytes = 0;
  private timer: ReturnType<typeof setTimeout> | undefined;

  constructor(transport: Transport) {
    this.transport = transport;
  }

  async submit(bytes: Uint8Array, signal: AbortSignal | undefined): Promise<SubmitResponse> {
    this.inProgress++;
    try {
      if (this.inProgress <= IMMEDIATE_MAX && this.queue.length === 0) {
        return await this.transport.sendOne(bytes, signal);
      }
      return await new Promise((resolve, reject) => this.enqueue({ bytes, signal, resolve, reject }));
    } finally {
      this.inProgress--;
    }
  }

  private enqueue(caller: Caller): void {
    const bytes = LENGTH_PREFIX_BYTES + caller.bytes.length;
    if (this.queuedBytes + bytes > COMBINED_BYTES_MAX) this.flush();
    this.queue.push(caller);
    this.queuedBytes += bytes;
    if (this.queue.length === COMBINED_MAX || this.queuedBytes >= COMBINED_BYTES_MAX) this.flush();
    else this.timer ??= setTimeout(() => this.flush(), GATHER_MS);
  }

  private flush(): void {
    const callers = this.rejectAborted(this.queue);
    clearTimeout(this.timer);
    [this.queue, this.queuedBytes, this.timer] = [[], 0, undefined];
    const [first] = callers;
    if (callers.length > 1) void this.sendTogether(callers);
    else if (first) this.transport.sendOne(first.bytes, first.signal).then(first.resolve, first.reject);
  }

  /** Returns the other callers. */
  private rejectAborted(callers: Iterable<Caller>): readonly Caller[] {
    const remaining: Caller[] = [];
    for (const caller of callers) {
      if (caller.signal?.aborted) caller.reject(new ClientError("ABORTED", this.transport.url));
      else remaining.push(caller);
    }
    return remaining;
  }

  private async sendTogether(callers: readonly Caller[]): Promise<void> {
    const unanswered = new Map(callers.entries());
    const request = new AbortController();
    const applyAborts = () => {
      // A complete response is read to its end, so that its connection can be reused.
      if (unanswered.size > 0 && this.rejectAborted(unanswered.values()).length === 0) request.abort();
    };
    const signals = new Set(callers.map((it) => it.signal));
    for (const signal of signals) signal?.addEventListener("abort", applyAborts);
    try {
      const transactions = callers.map((it) => it.bytes);
      for await (const results of this.transport.sendMany(transactions, request.signal)) {
        for (const result of results) {
          this.settle(unanswered.get(result.index), result);
          unanswered.delete(result.index);
        }
        applyAborts();
      }
      if (unanswered.size > 0) throw this.malformed();
    } catch (error) {
      for (const caller of unanswered.values()) caller.reject(error);
    } finally {
      for (const signal of signals) signal?.removeEventListener("abort", applyAborts);
    }
  }

  private settle(caller: Caller | undefined, { response, problem, retryAfter }: CombinedResult): void {
    if (caller === undefined) throw this.malformed();
    const details = problem && parseProblemDetails(problem, problem.status);
    if (details !== undefined) caller.reject(new ApiError(details, retryAfter && retryAfter * 1_000));
    else if (response !== undefined) caller.resolve(response);
    else caller.reject(this.malformed());
  }

  private malformed(): ClientError {
    return new ClientError("RESPONSE_MALFORMED", this.transport.url, "expected one result per transaction");
  }
}
