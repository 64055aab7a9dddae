/** The public and the private port. Before they read a body, both wait for the caller's turn and check its access. */
import { readFileSync } from "node:fs";
import { finished } from "node:stream";
import { InputError, inputErrorFrom } from "@touchmark/client";
import {
  LISTENER_LIMITS,
  Listener,
  type TlsFiles,
  tlsProblem,
  type WebApp,
  webFileOf,
} from "@touchmark/client/native";
import type { SchedulerClock } from "@touchmark/client/native/scheduler";
import type { TaskClient } from "@touchmark/tasks";
import Fastify, { type FastifyInstance, type FastifyReply, type FastifyRequest } from "fastify";
import type { ApiKey, ApiKeys } from "./api-keys.ts";
import { reasonOf } from "./background.ts";
import { HttpError, problemOf, toHttpError } from "./http-error.ts";
import type { Call, Logger, Route, ScopedAccess } from "./integration.ts";
import { ConcurrencyLimit, networkOf, RATE_WINDOW_MS, RateLimit } from "./rate-limit.ts";
import { isLoopback, proxyMatcher, type ServerSettings } from "./settings.ts";
import { type Caller, Turns } from "./turns.ts";

const BODY_BYTES_MAX = 64 * 1_024;
const PATH_PARAMETER_MAX = 2_048;
/** Above this, anonymous requests get 503, so that they cannot use up the server's rate limit at the node. */
const ANONYMOUS_REQUESTS_MAX = 64;
const ANONYMOUS_REQUESTS_PER_ADDRESS_MAX = 16;
/** Responses contain text from the ledger. It must never run on this origin, where the web app keeps its keys. */
const SECURITY_HEADERS = {
  "x-content-type-options": "nosniff",
  "content-security-policy": "default-src 'none'; frame-ancestors 'none'",
};
/** No route uses cookies, so a page of another origin gains nothing that it could not request itself. */
const CORS = {
  "access-control-allow-origin": "*",
  "access-control-allow-headers": "content-type",
  "access-control-max-age": "600",
  "cache-control": "no-store",
  "referrer-policy": "no-referrer",
};

/** The resolver and the app share the paths of GS1 Digital Links. This query selects the app. */
const APP_QUERY = "?view=app";

export interface HttpOptions {
  readonly settings: ServerSettings;
  readonly keys: ApiKeys;
  readonly log: Logger;
  readonly anonymous: TaskClient;
  readonly organisation: TaskClient;
  readonly clock?: SchedulerClock;
}

const TLS_ADVICE = "Check tls-cert and tls-key in the configuration file.";

function readPem(path: string): string {
  try {
    return readFileSync(path, "utf8");
  } catch (cause) {
    throw inputErrorFrom(cause, `cannot read ${path}`, TLS_ADVICE);
  }
}

function readTlsFiles({ tls }: ServerSettings, current?: TlsFiles): TlsFiles | undefined {
  if (tls === undefined) return undefined;
  const files = { cert: readPem(tls.certificateFile), key: readPem(tls.keyFile) };
  const problem = tlsProblem(files, current);
  if (problem !== undefined) {
    throw new InputError(`cannot use ${tls.certificateFile}: ${problem}`, TLS_ADVICE);
  }
  return files;
}

/** Each port has its own router, so the public port cannot reach a private route. */
interface Port {
  readonly app: FastifyInstance;
  readonly listener: Listener;
}

async function listenOn({ app }: Port, host: string, port: number, prefix: string): Promise<void> {
  try {
    await app.listen({ host, port });
  } catch (error) {
    if (!(error instanceof Error && "syscall" in error)) throw error;
    const advice = `Set another \`${prefix}port\` or \`${prefix}host\` in the configuration file.`;
    throw inputErrorFrom(error, error.message, advice);
  }
}

function isLocal({ ip, headers }: FastifyRequest): boolean {
  return isLoopback(ip) && headers["x-forwarded-for"] === undefined;
}

/** Whether the request can hold more memory than an anonymous one. The size of a chunked body is unknown. */
function isTransfer(
  { holdsFile, bodyBytesMax = BODY_BYTES_MAX }: Route,
  { headers }: FastifyRequest,
): boolean {
  const declared = "transfer-encoding" in headers ? bodyBytesMax : Number(headers["content-length"] ?? 0);
  return holdsFile === true || declared > BODY_BYTES_MAX;
}

export class HttpServer {
  readonly routes: Route[] = [];
  private readonly options: HttpOptions;
  private readonly publicPort: Port;
  private readonly privatePort: Port;
  private readonly rateLimit: RateLimit;
  /** The address of each anonymous request in progress. */
  private readonly anonymousRequests = new Map<FastifyRequest, string>();
  private readonly anonymousPaths = new Set<string | undefined>();
  private readonly transfers = new ConcurrencyLimit("uploads and downloads");
  private readonly turns: Turns;
  /** The valid API key of each request, as it was when the headers arrived. */
  private readonly keys = new WeakMap<FastifyRequest, ApiKey | undefined>();
  private readonly handlers = new WeakMap<FastifyRequest, Promise<unknown>>();
  private tls: TlsFiles | undefined;
  private webApp: WebApp | undefined;

  constructor(options: HttpOptions) {
    const { requestsPerMinute, privateUrl } = options.settings;
    this.options = options;
    this.turns = new Turns(options.clock);
    this.rateLimit = new RateLimit(requestsPerMinute);
    this.tls = readTlsFiles(options.settings);
    this.publicPort = this.createPort(this.tls, " The organisation's own routes are on its private port.");
    this.privatePort = this.createPort(privateUrl.startsWith("https:") ? this.tls : undefined);
  }

  add(route: Route): void {
    this.routes.push(route);
    if (route.access === "anonymous") this.anonymousPaths.add(route.path);
    this.addTo(this.privatePort, route);
    if (route.listener === "public") this.addTo(this.publicPort, route);
  }

  host(app: WebApp): void {
    this.webApp = app;
  }

  pageUrl(path: string): string {
    const { nodeUrl, publicUrl } = this.options.settings;
    if (this.webApp === undefined) return nodeUrl + path;
    return publicUrl + path + (/^\/0[01]\//.test(path) ? APP_QUERY : "");
  }

  async listen(): Promise<void> {
    const { host, port, privateHost, privatePort } = this.options.settings;
    await listenOn(this.publicPort, host, port, "");
    await listenOn(this.privatePort, privateHost, privatePort, "private-");
  }

  /** N-1005: open connections keep the certificate with which they started. */
  reloadCertificate(): void {
    const { settings, log } = this.options;
    try {
      this.tls = readTlsFiles(settings, this.tls);
      if (this.tls !== undefined) {
        for (const { listener } of [this.publicPort, this.privatePort]) listener.setCertificate(this.tls);
      }
      log.info(
        `${this.tls ? "Reloaded the TLS certificate" : "There is no TLS certificate to reload"}. Other settings need a restart.`,
      );
    } catch (error) {
      log.warn(`The server keeps its previous certificate: ${reasonOf(error)}`);
    }
  }

  async close(): Promise<void> {
    await Promise.all([this.publicPort.app.close(), this.privatePort.app.close()]);
  }

  private createPort(tls: TlsFiles | undefined, notFoundHint = ""): Port {
    const { settings } = this.options;
    const isProxy = proxyMatcher(settings);
    const listener = new Listener({ limits: LISTENER_LIMITS, sourceOf: networkOf, isProxy, tls });
    const app = Fastify({
      serverFactory: (handler) => listener.serve(handler),
      trustProxy: isProxy,
      bodyLimit: BODY_BYTES_MAX,
      // Hooks do not run for a URL that the router rejects.
      frameworkErrors: (error, _, reply) => this.sendError(reply.headers(SECURITY_HEADERS), error),
      routerOptions: { maxParamLength: PATH_PARAMETER_MAX, ignoreTrailingSlash: true },
    });
    app.removeAllContentTypeParsers();
    app.addContentTypeParser("*", { parseAs: "buffer" }, (_, body, done) => done(null, body));
    app.addHook("onRequest", async (request, reply) => {
      reply.headers(SECURITY_HEADERS);
      this.keys.set(request, await this.findKey(request));
      const bodyBytes = Math.min(
        Number(request.headers["content-length"] ?? 0),
        request.routeOptions.bodyLimit,
      );
      await this.turns.admit(this.callerOf(request), bodyBytes);
      const file = this.webFileOf(request);
      const response = file === undefined ? undefined : await this.webApp?.respond(file, request);
      return response && reply.headers(response.headers).send(response.body);
    });
    app.addHook("onSend", (request, reply, payload, done) => {
      listener.onSend(reply.raw, networkOf(request.ip), payload);
      done();
    });
    app.addHook("preClose", async () => listener.connections.closeAll());
    app.setErrorHandler((error, _, reply) => this.sendError(reply, error));
    app.setNotFoundHandler(({ method }, reply) =>
      this.sendError(
        reply,
        settings.isSecondary
          ? new HttpError(
              421,
              "PRIMARY_ONLY",
              `This secondary replica has no such ${method} route. Check the path, or send the request to the primary replica.${notFoundHint}`,
            )
          : new HttpError(404, "NOT_FOUND", `This server has no such ${method} route.${notFoundHint}`),
      ),
    );
    return { app, listener };
  }

  private addTo({ app }: Port, route: Route): void {
    const { access, path: url } = route;
    const headers = route.access === "anonymous" && route.cors ? CORS : {};
    if (headers === CORS && !app.hasRoute({ method: "OPTIONS", url })) {
      app.options(url, (_, reply) => reply.code(204).headers(CORS).send());
    }
    app.route({
      method: route.method,
      url,
      bodyLimit: route.bodyBytesMax ?? BODY_BYTES_MAX,
      onRequest: (request, reply, done) => {
        reply.headers(headers);
        if (access === "anonymous") this.limitRate(request, reply);
        else {
          const { name } = this.authorise(this.keys.get(request), request, reply, access);
          if (isTransfer(route, request)) this.startTransfer(name, reply);
        }
        done();
      },
      errorHandler: (error, _, reply) => this.sendError(reply, error, route.problemType),
      handler: async (request, reply) => {
        // The response is sent within the turn, so that the caller pays for its serialisation.
        const handler = this.turns.run(
          this.callerOf(request),
          async () => void reply.send(await this.handle(route, request, reply)),
        );
        this.handlers.set(request, handler);
        await handler;
        return reply;
      },
    });
  }

  private async findKey({ headers }: FastifyRequest): Promise<ApiKey | undefined> {
    const [, secret] = /^Bearer +(\S+)$/i.exec(headers.authorization ?? "") ?? [];
    return secret === undefined ? undefined : await this.options.keys.find(secret);
  }

  private callerOf(request: FastifyRequest): Caller {
    return { key: this.keys.get(request)?.name, network: networkOf(request.ip) };
  }

  /** A handler outlives a closed connection, so the transfer lasts until both it and the response have ended. */
  private startTransfer(caller: string, { request, raw }: FastifyReply): void {
    // A pipelined request has no socket yet, and its response would never report that the client has left.
    if (raw.socket === null) {
      throw new HttpError(429, "RATE_LIMITED", "Wait for the previous response before you transfer a file.");
    }
    const leave = this.transfers.enter(caller);
    finished(raw, () => void Promise.allSettled([this.handlers.get(request)]).then(leave));
  }

  /** The private port has no configured name, so its links repeat the name that the caller used. */
  private baseUrlOf({ server, protocol, host }: FastifyRequest): string {
    const { publicUrl, privateUrl } = this.options.settings;
    if (server === this.publicPort.app) return publicUrl;
    return URL.parse(`${protocol === "https" ? "https" : "http"}://${host}`)?.origin ?? privateUrl;
  }

  private callOf(
    request: FastifyRequest,
    reply: FastifyReply,
    client: TaskClient,
    liftLimits = (): void => undefined,
  ): Call {
    const params = new Map(Object.entries(request.params ?? {}));
    const start = request.url.indexOf("?");
    return {
      request,
      reply,
      client,
      liftLimits,
      baseUrl: this.baseUrlOf(request),
      param: (name) => String(params.get(name) ?? ""),
      query: new URLSearchParams(start < 0 ? "" : request.url.slice(start)),
      body: request.body instanceof Uint8Array ? request.body : new Uint8Array(),
    };
  }

  /** Some pages have the path of a route that needs an API key. The app also replaces the redirect to a node's passport. */
  private webFileOf(request: FastifyRequest): string | undefined {
    const isPage = request.url.startsWith("/p/") || request.url.includes(APP_QUERY);
    const isAnonymousRoute = this.anonymousPaths.has(request.routeOptions.url) && !isPage;
    return isAnonymousRoute || request.headers.authorization !== undefined ? undefined : webFileOf(request);
  }

  private async handle(route: Route, request: FastifyRequest, reply: FastifyReply): Promise<unknown> {
    if (route.access !== "anonymous") {
      // The key may have been revoked while the body arrived.
      const caller = this.authorise(await this.findKey(request), request, reply, route.access);
      reply.header("cache-control", "no-store");
      return await route.handle(this.callOf(request, reply, this.options.organisation), caller);
    }
    this.admitAnonymous(request);
    const liftLimits = (): void => {
      if (this.anonymousRequests.delete(request)) this.rateLimit.refund(request.ip);
    };
    try {
      return await route.handle(this.callOf(request, reply, this.options.anonymous, liftLimits));
    } finally {
      this.anonymousRequests.delete(request);
    }
  }

  private admitAnonymous(request: FastifyRequest): void {
    const network = networkOf(request.ip);
    const own = [...this.anonymousRequests.values()].filter((it) => it === network);
    if (own.length >= ANONYMOUS_REQUESTS_PER_ADDRESS_MAX && !isLocal(request)) {
      throw new HttpError(429, "RATE_LIMITED", "Your address has too many requests in progress. Try again.");
    }
    if (this.anonymousRequests.size >= ANONYMOUS_REQUESTS_MAX) {
      throw new HttpError(503, "BUSY", "The server is busy. Try again later.");
    }
    this.anonymousRequests.set(request, network);
  }

  private limitRate(request: FastifyRequest, reply: FastifyReply): void {
    if (isLocal(request) || this.rateLimit.allows(request.ip, Date.now())) return;
    reply.header("retry-after", RATE_WINDOW_MS / 1_000);
    throw new HttpError(429, "RATE_LIMITED", "Too many requests from your address. Try again in a minute.");
  }

  private authorise(
    key: ApiKey | undefined,
    request: FastifyRequest,
    reply: FastifyReply,
    { scope, alternatives = [] }: ScopedAccess,
  ): ApiKey {
    if (key?.scopes.some((it) => it === scope || alternatives.includes(it))) return key;
    if (key !== undefined) {
      throw new HttpError(403, "SCOPE_MISSING", `The API key ${key.name} lacks the scope ${scope}.`);
    }
    this.limitRate(request, reply);
    reply.header("www-authenticate", "Bearer");
    throw new HttpError(
      401,
      "API_KEY_REQUIRED",
      `Send a valid API key with the scope ${scope} in the header "Authorization: Bearer KEY".`,
    );
  }

  private sendError(reply: FastifyReply, error: unknown, typeOf?: Route["problemType"]): void {
    const known = toHttpError(error);
    if (known === undefined || known.status >= 500) {
      const { method, routeOptions } = reply.request;
      const reason = (known === undefined && error instanceof Error && error.stack) || reasonOf(error);
      this.options.log.warn(`${method} ${routeOptions.url} failed: ${reason}`);
    }
    const problem = problemOf(known, typeOf);
    reply
      .code(problem.status)
      .header("cache-control", "no-store")
      .type("application/problem+json")
      .send(problem);
  }
}
