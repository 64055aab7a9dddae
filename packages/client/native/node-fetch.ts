import type { IncomingMessage } from "node:http";
import { Readable } from "node:stream";
import type { Fetch, FetchResponse } from "@touchmark/client";

function responseOf(message: IncomingMessage): FetchResponse {
  return {
    status: message.statusCode ?? 0,
    headers: { get: (name) => message.headersDistinct[name]?.join(", ") ?? null },
    body: Readable.toWeb(message),
  };
}

/**
 * A transport for `Api` on Node's HTTP client. The global `fetch` must first load and compile its own
 * HTTP client, which takes longer than a whole verified read.
 */
export const nodeFetch: Fetch = (url, { method, headers, signal, body }) =>
  new Promise((resolve, reject) => {
    // An `import` would read every export of the module, and so load the code of `fetch` after all.
    const { request } = url.startsWith("https:")
      ? process.getBuiltinModule("node:https")
      : process.getBuiltinModule("node:http");
    const fail = (cause: Error) => {
      outgoing.destroy();
      reject(new TypeError("fetch failed", { cause }));
    };
    const outgoing = request(url, { method, headers, signal }, (message) => {
      if (message.headers.location === undefined || (message.statusCode ?? 0) < 300)
        resolve(responseOf(message));
      else fail(new Error("unexpected redirect"));
    });
    outgoing.on("error", fail).end(body);
  });
