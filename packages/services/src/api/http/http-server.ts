/** The Fastify setup that the API port and the metrics port share. */

import { isIP, type Socket } from "node:net";
import cors from "@fastify/cors";
import {
  LEDGER_VERSION_HEADER,
  Problem,
  problemText,
  SubmitRejection,
  submitTransaction,
  UPGRADE_HEADER,
} from "@touchmark/api";
import { Listener, type TlsFiles } from "@touchmark/client/native";
import type { SchedulerSettings } from "@touchmark/client/native/scheduler";
import { isLoopback, normalizeAddress, sourceOf } from "@touchmark/node/p2p/addresses";
import { NodeError } from "@touchmark/node/runtime/errors";
import { isDamage, reportDamage } from "@touchmark/node/storage/damage-reports";
import { errorCodes, type FastifyInstance, type FastifyReply, type FastifyRequest, fastify } from "fastify";
import type { ApiLimits } from "../limits.ts";
import type { ListenAddress, ReloadableSettings } from "../node-link.ts";
import { INCOMPLETE_HEADER } from "./csv.ts";
import { hostNameOf, OwnHosts } from "./hosts.ts";

export interface HttpSettings extends Pick<SchedulerSettings, "clientTimePercent"> {
  /** N-140: The names of this node. */
  readonly hosts?: readonly string[];
  /** N-142: Addresses of trusted reverse proxies. */
  readonly proxies?: readonly string[];
  /** N-129: Allowed CORS origins, or `*` for all. */
  readonly origins?: readonly string[];
  /** N-143: Undefined serves plain HTTP. */
  readonly tls?: TlsFiles | undefined;
}

interface HttpServerOptions extends HttpSettings {
  readonly limits: ApiLimits;
  /** May answer a request that has no route. Returns undefined to leave it to the 404 response. */
  readonly fallback?: (request: FastifyRequest, reply: FastifyReply) => Promise<void> | undefined;
  /** Called with unexpected errors. The client only receives INTERNAL. */
  readonly onFailure: (error: unknown) => void;
}

interface RequestOrigin {
  /** An IPv4 address or an IPv6 /64 network. */
  readonly source: string;
  /** True for a loopback client that is not forwarding for another client. */
  readonly isLocal: boolean;
  /** N-140: The name of this node that the client connected to. */
  readonly host: string;
}

declare module "fastify" {
  interface FastifyRequest {
    /** Set before any hook or handler of a route runs. */
    origin: RequestOrigin;
  }
}

/** Routes have their own parsers. Without a replacement, Fastify would load its JSON Schema compilers. */
function refuseJsonSchema(): never {
  throw new Error("routes must not declare a JSON Schema");
}

const PREFLIGHT_MAX_AGE_SECONDS = 86_400;
const METHODS = ["GET", "POST"] as const;
const PROBLEM_TYPE = "application/problem+json";

export const SECURITY_HEADERS = { "cache-control": "no-store", "x-content-type-options": "nosniff" } as const;

/** A Fastify server with connection limits, the Host check, CORS and problem documents. Add routes to `app`. */
export class HttpServer {
  readonly app: FastifyInstance;
  readonly connections: Listener["connections"];
  /** Reports damaged data and bugs, and returns the problem for the client. */
  readonly reportError: (error: unknown) => Problem;
  private readonly listener: Listener;
  private hosts: OwnHosts;
  private proxies: ReadonlySet<string>;
  private readonly isProxy: (address: string) => boolean;

  private constructor(options: HttpServerOptions) {
    const { limits, onFailure } = options;
    this.proxies = new Set(options.proxies?.map(normalizeAddress));
    this.isProxy = (address) => this.proxies.has(normalizeAddress(address));
    this.hosts = new OwnHosts(options.hosts ?? []);
    this.listener = new Listener({ ...options, sourceOf, isProxy: this.isProxy });
    this.connections = this.listener.connections;
    this.reportError = (error) => {
      if (isDamage(error)) reportDamage(error);
      const problem = problemOf(error);
      if (problem === undefined) onFailure(error);
      return problem ?? new Problem("INTERNAL");
    };
    const onError = (error: unknown, _: FastifyRequest, reply: FastifyReply): void =>
      sendProblem(reply, this.reportError(error));
    this.app = fastify({
      serverFactory: (handler) => this.listener.serve(handler),
      trustProxy: this.isProxy,
      // Each parameter has its own parser, which reports the expected length.
      routerOptions: { maxParamLength: limits.headerBytes },
      schemaController: {
        compilersFactory: { buildValidator: refuseJsonSchema, buildSerializer: refuseJsonSchema },
      },
      exposeHeadRoutes: false,
      return503OnClosing: false,
      clientErrorHandler: onClientError,
      // These errors skip all hooks, so no caller would pay for the rest of the body.
      frameworkErrors: (error, request, reply) =>
        onError(error, request, reply.header("connection", "close")),
    });
    this.app.setErrorHandler(onError);
    this.app.decorateRequest("origin");
    this.app.addHook("onSend", (request, reply, payload, done) => {
      // A request for an unknown host name has no origin.
      this.listener.onSend(reply.raw, request.origin?.source ?? "", payload);
      done();
    });
    this.app.addHook("preClose", (done) => {
      this.connections.closeAll();
      done();
    });
  }

  static async create(options: HttpServerOptions): Promise<HttpServer> {
    const server = new HttpServer(options);
    const { origins = [] } = options;
    // N-129: CORS comes first, so that an allowed page can read every error response.
    if (origins.length > 0) {
      await server.app.register(cors, {
        origin: [...origins],
        methods: [...METHODS],
        allowedHeaders: ["authorization", "content-type", "last-event-id", "range"],
        exposedHeaders: [
          "content-range",
          "link",
          "retry-after",
          INCOMPLETE_HEADER,
          "www-authenticate",
          LEDGER_VERSION_HEADER,
          UPGRADE_HEADER,
        ],
        maxAge: PREFLIGHT_MAX_AGE_SECONDS,
        strictPreflight: false,
      });
    }
    server.app.addHook("onRequest", (request, reply, done) => {
      request.origin = server.originOf(request);
      if (!request.is404) return done();
      const answered = options.fallback?.(request, reply);
      if (answered === undefined) throw server.routingProblem(request);
      answered.catch(done);
    });
    return server;
  }

  async listen({ host, port }: ListenAddress): Promise<void> {
    await this.app.ready();
    try {
      await this.app.listen({ host, port });
    } catch (cause) {
      throw new NodeError("API_LISTEN", { at: `${host}:${port}`, cause });
    }
  }

  /** N-1004: open connections keep the certificate with which they started. */
  reconfigure({ hosts, proxies, clientTimePercent, tls }: ReloadableSettings): void {
    if (tls !== undefined) this.listener.setCertificate(tls);
    this.hosts = new OwnHosts(hosts);
    this.proxies = new Set(proxies.map(normalizeAddress));
    this.connections.budgets.setShare(clientTimePercent / 100);
  }

  get port(): number {
    const bound = this.app.server.address();
    return typeof bound === "object" && bound !== null ? bound.port : 0;
  }

  close(): Promise<void> {
    return this.app.close();
  }

  /** Throws a `Problem` if the request is for a host name that is not this node's. */
  private originOf(request: FastifyRequest): RequestOrigin {
    const { headers, socket } = request;
    const remote = socket.remoteAddress ?? "";
    const claimsForwarding = headers["x-forwarded-for"] !== undefined;
    const isForwarded = claimsForwarding && this.isProxy(remote);
    // N-140: X-Forwarded-Host is ignored, because many proxies pass on the client's own value.
    const host = hostNameOf(headers.host ?? "");
    if (!this.hosts.includes(host, isForwarded ? undefined : socket.localAddress)) {
      throw new Problem("HOST_NOT_ALLOWED", `"${host}" is not listed in api.hosts.`);
    }
    // N-142: `request.ip` follows X-Forwarded-For through trusted proxies only.
    const forwarded = isForwarded ? request.ip : undefined;
    const source = sourceOf(forwarded === undefined || isIP(forwarded) === 0 ? remote : forwarded);
    return { source, host, isLocal: !claimsForwarding && isLoopback(remote) };
  }

  /** Used in a hook, because Fastify's not-found handler runs only after the body has been read. */
  private routingProblem({ url, method: used }: FastifyRequest): Problem {
    const allowed = METHODS.filter((method) => this.app.findRoute({ method, url }) !== null);
    return allowed.length === 0
      ? new Problem("ROUTE_NOT_FOUND", url.split("?")[0])
      : new Problem("METHOD_NOT_ALLOWED", used, { allow: allowed.join(", ") });
  }
}

/** Sends text with exactly this content type. Without a serializer, Fastify appends a charset to JSON types. */
export function sendText(reply: FastifyReply, status: number, type: string, text: string): void {
  reply.code(status).headers(SECURITY_HEADERS).type(type).serializer(String).send(text);
}

function sendProblem(reply: FastifyReply, problem: Problem): void {
  const { method, url } = reply.request;
  const isSubmission = method === "POST" && url.startsWith(submitTransaction.path);
  sendText(reply.headers(problem.headers), problem.status, PROBLEM_TYPE, problemText(problem, isSubmission));
}

/** N-72: The response for an error, or undefined if the error is a bug. */
function problemOf(error: unknown): Problem | undefined {
  if (error instanceof Problem || error instanceof SubmitRejection) return error;
  if (isDamage(error)) return new Problem("DATA_DAMAGED");
  if (error instanceof errorCodes.FST_ERR_CTP_BODY_TOO_LARGE) return new Problem("BODY_TOO_LARGE");
  if (error instanceof errorCodes.FST_ERR_CTP_INVALID_MEDIA_TYPE) {
    return new Problem("UNSUPPORTED_MEDIA_TYPE");
  }
  // Fastify marks the client's other faults, such as an invalid URL or an aborted body, with status 400.
  const isMalformed = error instanceof Error && "statusCode" in error && error.statusCode === 400;
  return isMalformed ? new Problem("REQUEST_MALFORMED", error.message) : undefined;
}

function parserProblem(code: string): Problem {
  if (code === "HPE_HEADER_OVERFLOW") return new Problem("HEADERS_TOO_LARGE");
  return new Problem(code === "ERR_HTTP_REQUEST_TIMEOUT" ? "REQUEST_TIMEOUT" : "REQUEST_MALFORMED");
}

/** Sends a problem document for a request that timed out or that the HTTP parser rejected. */
function onClientError({ code }: { readonly code: string }, socket: Socket): void {
  if (socket.writable) {
    const problem = parserProblem(code);
    const text = problemText(problem);
    socket.write(
      `HTTP/1.1 ${problem.status} ${problem.code}\r\ncontent-type: ${PROBLEM_TYPE}\r\n` +
        `content-length: ${Buffer.byteLength(text)}\r\nconnection: close\r\n\r\n${text}`,
    );
  }
  // N-141: After `end()`, the socket would stay open until the client closes its side.
  socket.destroy();
}
