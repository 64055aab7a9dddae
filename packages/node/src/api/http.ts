import { createServer, type IncomingMessage, type Server, type ServerResponse } from "node:http";
import type { AddressInfo } from "node:net";
import type { Duplex } from "node:stream";
import { NodeError } from "../runtime/errors.ts";
import type { ApiLimits } from "./limits.ts";
import type { ListenAddress } from "./node-link.ts";
import { Problem, problemText } from "./problems.ts";

const CHECK_MS = 1_000;
const KEEP_ALIVE_MS = 65_000;
const HEADERS_COUNT_MAX = 100;

function parserProblem(error: Error): Problem {
  const code = "code" in error ? error.code : undefined;
  if (code === "HPE_HEADER_OVERFLOW") return new Problem("HEADERS_TOO_LARGE");
  return new Problem(code === "ERR_HTTP_REQUEST_TIMEOUT" ? "REQUEST_TIMEOUT" : "REQUEST_MALFORMED");
}

/** Sends a problem document for input that the HTTP parser rejected. */
function onClientError(error: Error, socket: Duplex): void {
  if (!socket.writable) {
    socket.destroy();
    return;
  }
  const problem = parserProblem(error);
  const text = problemText(problem);
  socket.end(
    `HTTP/1.1 ${problem.status} ${problem.code}\r\ncontent-type: application/problem+json\r\n` +
      `content-length: ${Buffer.byteLength(text)}\r\nconnection: close\r\n\r\n${text}`,
  );
}

/** A `node:http` server with the limits of N-73. */
export class HttpServer {
  private readonly server: Server;
  private readonly address: ListenAddress;

  private constructor(server: Server, address: ListenAddress) {
    this.server = server;
    this.address = address;
  }

  static async listen(
    address: ListenAddress,
    limits: ApiLimits,
    handler: (request: IncomingMessage, response: ServerResponse) => void,
  ): Promise<HttpServer> {
    const server = createServer(
      {
        maxHeaderSize: limits.headerBytes,
        headersTimeout: limits.receiveMs,
        requestTimeout: limits.receiveMs,
        keepAliveTimeout: KEEP_ALIVE_MS,
        connectionsCheckingInterval: CHECK_MS,
        requireHostHeader: true,
      },
      handler,
    );
    server.maxConnections = limits.connections;
    server.maxHeadersCount = HEADERS_COUNT_MAX;
    server.on("clientError", onClientError);
    await new Promise<void>((resolve, reject) => {
      server.once("error", (cause) => {
        reject(new NodeError("API_LISTEN", { at: `${address.host}:${address.port}`, cause }));
      });
      server.listen(address.port, address.host, resolve);
    });
    return new HttpServer(server, address);
  }

  get port(): number {
    const bound: AddressInfo | string | null = this.server.address();
    return typeof bound === "object" && bound !== null ? bound.port : this.address.port;
  }

  close(): Promise<void> {
    return new Promise((resolve) => {
      this.server.close(() => resolve());
      this.server.closeAllConnections();
    });
  }
}
