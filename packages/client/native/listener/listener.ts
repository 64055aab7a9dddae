/** The HTTP port of a node and of an integration server. It applies the limits that come before any route. */
import { constants } from "node:crypto";
import type { RequestListener, Server, ServerResponse } from "node:http";
import type { Socket } from "node:net";
import type { TlsFiles } from "@touchmark/light/native";
import { ConnectionLimiter, type ConnectionOptions } from "./connections.ts";
import { UnsentResponses } from "./unsent-responses.ts";

interface ListenerOptions extends ConnectionOptions {
  /** N-143: Undefined serves plain HTTP. */
  readonly tls?: TlsFiles | undefined;
}

const TLS_OPTIONS = { secureOptions: constants.SSL_OP_NO_RENEGOTIATION };
const TIMEOUT_CHECK_MS = 1_000;
const HEADERS_COUNT_MAX = 100;

/** N-73, N-141: Every phase of a connection has a timeout. */
function createServer({ limits, tls }: ListenerOptions): Server {
  const options = {
    requireHostHeader: false,
    maxHeaderSize: limits.headerBytes,
    headersTimeout: limits.receiveMs,
    requestTimeout: limits.receiveMs,
    keepAliveTimeout: limits.idleMs,
    connectionsCheckingInterval: Math.min(TIMEOUT_CHECK_MS, limits.receiveMs),
  };
  // An `import` would read every export of the module, and so load Node's WebSocket client and `fetch`.
  const server =
    tls === undefined
      ? process.getBuiltinModule("node:http").createServer(options)
      : process
          .getBuiltinModule("node:https")
          .createServer({ ...options, ...tls, handshakeTimeout: limits.receiveMs, ...TLS_OPTIONS });
  server.maxHeadersCount = HEADERS_COUNT_MAX;
  // Closes the connection of a client that stops reading a response.
  server.timeout = limits.idleMs;
  return server;
}

export class Listener {
  readonly connections: ConnectionLimiter;
  private readonly server: Server;
  private readonly unsent: UnsentResponses;
  private readonly smallBodyBytes: number;

  constructor(options: ListenerOptions) {
    const { limits, tls } = options;
    this.connections = new ConnectionLimiter(options);
    this.unsent = new UnsentResponses(limits.unsentBytes);
    this.smallBodyBytes = limits.smallBodyBytes;
    this.server = createServer(options)
      .on("connection", (socket: Socket) => this.connections.add(socket, tls !== undefined))
      .on(tls ? "secureConnection" : "connection", (socket: Socket) => this.connections.onReady(socket));
  }

  /** Use this as Fastify's `serverFactory`. */
  serve(handler: RequestListener): Server {
    const onRequest: RequestListener = (request, response) => {
      if (this.connections.admit(response)) handler(request, response);
    };
    // Node's own responses to an unknown Expect header or a missing Host header would bypass the limits.
    return this.server.on("request", onRequest).on("checkExpectation", onRequest);
  }

  /** Call this before a body is sent. Only text counts, because many responses can share one buffer. */
  onSend(response: ServerResponse, source: string, body: unknown): void {
    if (typeof body === "string" && body.length > this.smallBodyBytes) {
      this.unsent.add(response, source, body.length);
    }
  }

  /** Open connections keep the certificate with which they started. A port without TLS stays without it. */
  setCertificate(tls: TlsFiles): void {
    if (this.server instanceof process.getBuiltinModule("node:https").Server) {
      this.server.setSecureContext({ ...tls, ...TLS_OPTIONS });
    }
  }
}
