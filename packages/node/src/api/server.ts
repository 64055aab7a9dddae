import type { IncomingMessage, ServerResponse } from "node:http";
import type { Hasher, Height } from "@touchmark/core";
import type { ChainReader } from "../execution/chain-reader.ts";
import { Metrics } from "../telemetry/metrics.ts";
import { BodyBudget, readBody } from "./body.ts";
import type { AccessMode } from "./caller.ts";
import { CorsPolicy, PREFLIGHT_HEADERS } from "./cors.ts";
import { EventFeed } from "./event-feed.ts";
import { FinalityTracker } from "./finality-tracker.ts";
import { hostNameOf, OwnHosts } from "./hosts.ts";
import { HttpServer } from "./http.ts";
import { API_LIMITS, type ApiLimits } from "./limits.ts";
import type { ListenAddress, NodeLink } from "./node-link.ts";
import { Problem, problemText, RETRY_AFTER, SubmitRejection } from "./problems.ts";
import { type ClientAddress, ClientAddressResolver, RateLimiter, routeClassOf } from "./rate-limit.ts";
import { type Reply, Router } from "./router.ts";
import { ROUTES } from "./routes/table.ts";
import { Service } from "./service.ts";

export interface ApiSettings {
  /** The final height at startup. */
  readonly finalHeight: Height;
  readonly access: AccessMode;
  readonly limits?: ApiLimits;
  /** N-100: Reads per second for each client address. 0 disables rate limiting. */
  readonly readsPerSecond?: number;
  /** N-140: The names of this node. */
  readonly hosts?: readonly string[];
  /** N-100: Addresses of trusted reverse proxies. */
  readonly proxies?: readonly string[];
  /** N-129: Allowed CORS origins, or `*` for all. */
  readonly origins?: readonly string[];
}

export interface ApiServerOptions extends ApiSettings {
  readonly listen: ListenAddress;
  readonly chain: ChainReader;
  readonly link: NodeLink;
  readonly hasher: Hasher;
  /** Called with unexpected errors. The client only receives INTERNAL. */
  readonly onFailure: (error: unknown) => void;
}

/** N-70: The API's HTTP server. It applies CORS, rate limits and body limits before calling a route. */
export class ApiServer {
  readonly finality: FinalityTracker;
  readonly metrics: Metrics = new Metrics();
  private readonly service: Service;
  private readonly limits: ApiLimits;
  private readonly router = new Router(ROUTES);
  private readonly budget: BodyBudget;
  private readonly activeRequests = new Map<string, number>();
  private readonly addresses: ClientAddressResolver;
  private readonly rateLimiter: RateLimiter;
  private readonly hosts: OwnHosts;
  private readonly cors: CorsPolicy;
  private readonly onFailure: (error: unknown) => void;
  private readonly responses;
  private readonly duration;
  private http: HttpServer | undefined;

  private constructor(options: ApiServerOptions) {
    const { access, chain, link, finalHeight, hasher, limits = API_LIMITS, onFailure } = options;
    this.limits = limits;
    this.onFailure = onFailure;
    this.finality = new FinalityTracker(chain, finalHeight);
    const feed = new EventFeed({ chain, finality: this.finality, limits, onFailure });
    this.service = new Service({ access, chain, link, finality: this.finality, feed, hasher, limits });
    this.budget = new BodyBudget(limits.bodyBytes);
    this.addresses = new ClientAddressResolver(options.proxies ?? []);
    this.hosts = new OwnHosts(options.hosts ?? []);
    this.cors = new CorsPolicy(options.origins ?? []);
    this.rateLimiter = new RateLimiter(options.readsPerSecond ?? 0, () => performance.now());
    const { metrics, rateLimiter, finality } = this;
    this.responses = metrics.counter("api_responses_total", "API responses by HTTP status", ["status"]);
    this.duration = metrics.histogram(
      "api_request_duration_seconds",
      "Time from request headers to response",
    );
    metrics.sampledGauge("api_event_subscribers", "Open event feed connections", () => feed.size);
    metrics.sampledGauge(
      "api_rate_limit_buckets",
      "Tracked pairs of address and route class",
      () => rateLimiter.bucketCount,
    );
    metrics.sampledGauge(
      "api_waiting_transactions",
      "Transactions that clients are waiting for",
      () => finality.waiting,
    );
  }

  static async start(options: ApiServerOptions): Promise<ApiServer> {
    const server = new ApiServer(options);
    await server.listen(options.listen);
    return server;
  }

  private async listen(address: ListenAddress): Promise<void> {
    this.http = await HttpServer.listen(address, this.limits, (request, response) => {
      void this.handle(request, response);
    });
  }

  setApiKeys(digests: readonly string[]): void {
    this.service.authenticator.setApiKeys(digests);
  }

  get port(): number {
    return this.http?.port ?? 0;
  }

  async close(): Promise<void> {
    this.service.feed.close();
    await this.http?.close();
  }

  private async handle(request: IncomingMessage, response: ServerResponse): Promise<void> {
    const startedAt = performance.now();
    response.setHeaders(new Map(Object.entries(this.cors.headersFor(request))));
    if (this.cors.isPreflight(request)) {
      response.writeHead(204, PREFLIGHT_HEADERS).end();
      return;
    }
    const client = this.addresses.resolve(
      request.socket.remoteAddress ?? "",
      headerValue(request.headers["x-forwarded-for"]),
    );
    try {
      this.acquireSlot(client.source, response);
      const reply = await this.dispatch(request, client);
      if (reply.kind === "stream") this.releaseSlot(client.source, response);
      send(response, reply);
    } catch (error) {
      this.sendProblem(response, error);
    }
    this.responses.inc({ status: `${response.statusCode}` });
    this.duration.observe((performance.now() - startedAt) / 1_000);
  }

  private async dispatch(request: IncomingMessage, { source, isLocal }: ClientAddress): Promise<Reply> {
    const host = hostNameOf(request.headers.host ?? "");
    if (!this.hosts.includes(host, request.socket.localAddress)) throw new Problem("HOST_NOT_ALLOWED", host);
    const { route, path, query } = this.router.find(request.method ?? "", request.url ?? "");
    const kind = routeClassOf(route);
    const retryAfter = isLocal ? undefined : this.rateLimiter.take(source, kind);
    if (retryAfter !== undefined) throw new Problem("RATE_LIMITED", kind, { "retry-after": `${retryAfter}` });
    const { authorization } = request.headers;
    const caller = this.service.authenticator.authenticate(authorization);
    const body = await readBody(request, route.body, this.budget);
    // A batch costs one token per transaction.
    if (!isLocal && Array.isArray(body.value)) this.rateLimiter.charge(source, kind, body.value.length - 1);
    const lastEventId = headerValue(request.headers["last-event-id"]);
    const client = { address: source, host, caller, authorization, lastEventId };
    try {
      return await route.run(this.service, { path, query, body: body.value, client });
    } finally {
      this.budget.release(body.reservedBytes);
    }
  }

  /** N-73: Limits concurrent requests per address. */
  private acquireSlot(address: string, response: ServerResponse): void {
    const count = this.activeRequests.get(address) ?? 0;
    if (count >= this.limits.requestsPerClient) throw new Problem("TOO_MANY_REQUESTS", "", RETRY_AFTER);
    this.activeRequests.set(address, count + 1);
    response.once("close", () => this.releaseSlot(address, response));
  }

  private readonly released = new WeakSet<ServerResponse>();

  /** Safe to call twice. An event stream frees its slot when it starts, as the feed has its own limit. */
  private releaseSlot(address: string, response: ServerResponse): void {
    if (this.released.has(response)) return;
    this.released.add(response);
    const count = (this.activeRequests.get(address) ?? 1) - 1;
    if (count === 0) this.activeRequests.delete(address);
    else this.activeRequests.set(address, count);
  }

  private sendProblem(response: ServerResponse, error: unknown): void {
    const isKnown = error instanceof Problem || error instanceof SubmitRejection;
    if (!isKnown) this.onFailure(error);
    const problem = isKnown ? error : new Problem("INTERNAL");
    if (response.headersSent || response.destroyed) {
      response.destroy();
      return;
    }
    const headers = { "content-type": "application/problem+json", ...problem.headers };
    write(response, problem.status, headers, problemText(problem));
  }
}

function headerValue(header: string | readonly string[] | undefined): string | undefined {
  return typeof header === "string" ? header : header?.join(",");
}

function write(
  response: ServerResponse,
  status: number,
  headers: Readonly<Record<string, string>>,
  text: string,
): void {
  response.writeHead(status, {
    "cache-control": "no-store",
    "x-content-type-options": "nosniff",
    ...headers,
    "content-length": Buffer.byteLength(text),
  });
  response.end(text);
}

function send(response: ServerResponse, reply: Reply): void {
  if (reply.kind === "json") {
    write(response, reply.status, { "content-type": "application/json" }, JSON.stringify(reply.json));
    return;
  }
  response.writeHead(200, {
    "content-type": "text/event-stream",
    "cache-control": "no-store",
    "x-content-type-options": "nosniff",
  });
  response.flushHeaders();
  reply.start(response);
}
