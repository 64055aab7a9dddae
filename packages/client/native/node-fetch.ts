import type { IncomingMessage } from "node:http";
import { Readable } from "node:stream";
import type { Fetch, FetchResponse } from "@touchmark/client";

class NodeResponse implements FetchResponse {
  readonly status: number;
  readonly headers: FetchResponse["headers"];
  private readonly message: IncomingMessage;
  private stream: FetchResponse["body"] = null;

  constructor(message: IncomingMessage) {
    this.message = message;
    this.status = message.statusCode ?? 0;
    this.headers = { get: (name) => message.headersDistinct[name]?.join(", ") ?? null };
  }

  get body(): FetchResponse["body"] {
    this.stream ??= Readable.toWeb(this.message);
    return this.stream;
  }

  chunks(): AsyncIterable<Uint8Array> {
    return this.message;
  }
}

/**
 * A transport for `Api` on Node's HTTP client. The global `fetch` must first load and compile its own
 * HTTP client, which takes longer than a whole verified read.
 */
export const nodeFetch: Fetch = (url, options) =>
  new Promise((resolve, reject) => {
    const { method, headers, signal, body } = options;
    signal.throwIfAborted();
    // An `import` would read every export of the module, and so load the code of `fetch` after all.
    const { request } = url.startsWith("https:")
      ? process.getBuiltinModule("node:https")
      : process.getBuiltinModule("node:http");
    let incoming: IncomingMessage | undefined;
    const fail = (cause: Error) => {
      // Destroying only the request would end the body as if it were complete.
      incoming?.destroy(cause);
      outgoing.destroy();
      reject(new TypeError("fetch failed", { cause }));
    };
    const abort = () => fail(new Error("aborted", { cause: signal.reason }));
    const outgoing = request(url, { method, headers }, (message) => {
      incoming = message;
      if (message.headers.location === undefined || (message.statusCode ?? 0) < 300) {
        resolve(new NodeResponse(message));
      } else {
        fail(new Error("unexpected redirect"));
      }
    });
    signal.addEventListener("abort", abort);
    outgoing.on("error", (cause) => {
      // A server can close an idle connection just as it is reused. Only a read is safe to repeat.
      const isStale = outgoing.reusedSocket && incoming === undefined && !signal.aborted;
      if (isStale && method === "GET") resolve(nodeFetch(url, options));
      else fail(cause);
    });
    outgoing.on("close", () => {
      signal.removeEventListener("abort", abort);
      // Node reports no error if the server switches protocols.
      if (incoming === undefined) fail(new Error("the connection closed without a response"));
    });
    outgoing.end(body);
  });
