/** One delivery attempt. It follows no redirect and ignores the response body. */
import * as http from "node:http";
import * as https from "node:https";
import type { TargetPolicy } from "./targets.ts";

export interface Failure {
  readonly reason: string;
  readonly status?: number;
  readonly retryAfterMs?: number;
}

export interface Request {
  readonly url: string;
  readonly headers: Readonly<Record<string, string>>;
  readonly body: string;
}

const TIMEOUT_MS = 15_000;
/** Shorter than most servers' idle timeouts, so that a request rarely meets a closing connection. */
const KEEP_ALIVE_MS = 2_000;
const RESPONSE_BYTES_MAX = 64 * 1_024;

function failureOf({ statusCode: status = 0, headers }: http.IncomingMessage): Failure | undefined {
  if (status >= 200 && status < 300) return undefined;
  const retryAfter = headers["retry-after"] ?? "";
  const ms = /^\d+$/.test(retryAfter) ? Number(retryAfter) * 1_000 : Date.parse(retryAfter) - Date.now();
  return { reason: `the receiver returned HTTP ${status}`, status, retryAfterMs: ms > 0 ? ms : 0 };
}

/** Reads a short body to its end, so that the connection can be used again. */
async function discard(response: http.IncomingMessage): Promise<void> {
  let bytes = 0;
  for await (const chunk of response) {
    bytes += chunk.length;
    if (bytes > RESPONSE_BYTES_MAX) return;
  }
}

export class Sender {
  private readonly policy: TargetPolicy;
  private readonly httpAgent = new http.Agent({ keepAlive: true, timeout: KEEP_ALIVE_MS });
  private readonly httpsAgent = new https.Agent({ keepAlive: true, timeout: KEEP_ALIVE_MS });

  constructor(policy: TargetPolicy) {
    this.policy = policy;
  }

  /** Resolves to undefined if the receiver accepted the message. */
  async send(request: Request, signal: AbortSignal): Promise<Failure | undefined> {
    const attempt = new AbortController();
    const abort = () => attempt.abort();
    const timer = setTimeout(abort, TIMEOUT_MS);
    signal.addEventListener("abort", abort);
    try {
      const response = await this.post(request, attempt.signal);
      // The status has decided the outcome.
      await discard(response).catch(() => undefined);
      return failureOf(response);
    } catch (error) {
      if (attempt.signal.aborted) return { reason: `no response within ${TIMEOUT_MS / 1_000} s` };
      if (!(error instanceof Error)) throw error;
      // The error for a host with several addresses has only a code.
      return { reason: error.message || String("code" in error ? error.code : error.name) };
    } finally {
      clearTimeout(timer);
      signal.removeEventListener("abort", abort);
    }
  }

  private post({ url, headers, body }: Request, signal: AbortSignal): Promise<http.IncomingMessage> {
    // The allowed origins may have changed since the webhook was added.
    const target = this.policy.parse(url);
    const [protocol, agent] =
      target.protocol === "https:" ? [https, this.httpsAgent] : [http, this.httpAgent];
    const options = { method: "POST", headers, agent, signal, lookup: this.policy.lookupFor(target) };
    return new Promise((resolve, reject) =>
      protocol
        .request(target, options, resolve)
        .on("error", reject)
        // After status 101, Node closes the request without a response or an error.
        .on("close", () => reject(new Error("the connection closed without a valid response")))
        .end(body),
    );
  }
}
