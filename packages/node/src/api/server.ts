import type { IncomingMessage, ServerResponse } from "node:http";
import type { Hasher, Height } from "@touchmark/core";
import { Metrics } from "../telemetry/metrics.ts";
import { BodyBudget, readBody } from "./body.ts";
import { type ClientAddress, ClientAddresses } from "./client-address.ts";
import { EventFeed } from "./event-feed.ts";
import { HttpServer } from "./http.ts";
import { API_LIMITS, type ApiLimits } from "./limits.ts";
import { PageOrigins, PREFLIGHT_HEADERS } from "./page-origins.ts";
import type { ChainReads, ListenAddress, NodeLink } from "./ports.ts";
import { Problem, problemText, RETRY_AFTER, Refused } from "./problems.ts";
import { Progress } from "./progress.ts";
import { classOf, RequestRates } from "./request-rates.ts";
import type { Reply } from "./route.ts";
import { Router } from "./router.ts";
import { ROUTES } from "./routes/all.ts";
import { Service } from "./service.ts";

export interface ApiServerOptions {
  readonly listen: ListenAddress;
  readonly chain: ChainReads;
  readonly link: NodeLink;
  readonly finalHeight: Height;
  readonly hasher: Hasher;
  readonly limits?: ApiLimits;
  /** N-100: what one address may read in a second; 0 sets no limit. */
  readonly readsPerSecond?: number;
  /** N-100: addresses of proxies that stand in front. */
  readonly proxies?: readonly string[];
  /** N-129: sites whose pages may use the API; `*` stands for all. */
  readonly origins?: readonly string[];
  /** A failure that is nobody's fault outside; its request has heard no more than that. */
  readonly onFailure: (error: unknown) => void;
}

/** N-70: the API: HTTP around the route table. */
export class ApiServer {
  readonly progress: Progress;
  readonly metrics: Metrics = new Metrics();
  private readonly service: Service;
  private readonly limits: ApiLimits;
  private readonly router = new Router(ROUTES);
  private readonly budget: BodyBudget;
  private readonly clients = new Map<string, number>();
  private readonly addresses: ClientAddresses;
  private readonly rates: RequestRates;
  private readonly origins: PageOrigins;
  private readonly onFailure: (error: unknown) => void;
  private readonly answered;
  private readonly took;
  private http: HttpServer | undefined;

  private constructor(options: ApiServerOptions) {
    const { chain, link, finalHeight, hasher, limits = API_LIMITS, onFailure } = options;
    this.limits = limits;
    this.onFailure = onFailure;
    this.progress = new Progress(chain, finalHeight);
    const feed = new EventFeed({ chain, progress: this.progress, limits, onFailure });
    this.service = new Service({ chain, link, progress: this.progress, feed, hasher, limits });
    this.budget = new BodyBudget(limits.bodyBytes);
    this.addresses = new ClientAddresses(options.proxies ?? []);
    this.origins = new PageOrigins(options.origins ?? []);
    this.rates = new RequestRates(options.readsPerSecond ?? 0, () => performance.now());
    this.answered = this.metrics.counter("touchmark_api_answers_total", "answers by their status");
    this.took = this.metrics.histogram("touchmark_api_answer_seconds", "from a request's head to its answer");
    this.metrics.gauge("touchmark_api_readers", "readers of the event feed", (it) => it.set(feed.size));
    this.metrics.gauge("touchmark_api_clients", "addresses that are rationed, by class of routes", (it) => {
      it.set(this.rates.clients);
    });
    this.metrics.gauge("touchmark_api_waiting", "transactions that are waited for", (it) => {
      it.set(this.progress.waiting);
    });
  }

  static async start(options: ApiServerOptions): Promise<ApiServer> {
    const server = new ApiServer(options);
    await server.listen(options.listen);
    return server;
  }

  private async listen(address: ListenAddress): Promise<void> {
    this.http = await HttpServer.listen(address, this.limits, (request, response) => {
      void this.take(request, response);
    });
  }

  get port(): number {
    return this.http?.port ?? 0;
  }

  async close(): Promise<void> {
    this.service.feed.close();
    await this.http?.close();
  }

  private async take(request: IncomingMessage, response: ServerResponse): Promise<void> {
    const startedAt = performance.now();
    response.setHeaders(new Map(Object.entries(this.origins.headersFor(request))));
    if (this.origins.isPreflight(request)) {
      response.writeHead(204, PREFLIGHT_HEADERS).end();
      return;
    }
    const client = this.addresses.of(
      request.socket.remoteAddress ?? "",
      textOf(request.headers["x-forwarded-for"]),
    );
    try {
      this.enter(client.source, response);
      const reply = await this.answer(request, client);
      if (reply.kind === "stream") this.leave(client.source, response);
      send(response, reply);
    } catch (error) {
      this.sendProblem(response, error);
    }
    this.answered.add({ status: `${response.statusCode}` });
    this.took.observe((performance.now() - startedAt) / 1_000);
  }

  private async answer(request: IncomingMessage, { source, isLocal }: ClientAddress): Promise<Reply> {
    if (isLocal && this.origins.isForeign(request)) throw new Problem("HOST_FOREIGN");
    const { route, path, query } = this.router.find(request.method ?? "", request.url ?? "");
    const kind = classOf(route);
    const wait = isLocal ? undefined : this.rates.take(source, kind);
    if (wait !== undefined) throw new Problem("TOO_FAST", kind, { "retry-after": `${wait}` });
    const body = await readBody(request, route.body, this.budget);
    // A batch weighs as much as its transactions do one by one.
    if (!isLocal && Array.isArray(body.value)) this.rates.weigh(source, kind, body.value.length - 1);
    const client = { address: source, lastEventId: textOf(request.headers["last-event-id"]) };
    try {
      return await route.run(this.service, { path, query, body: body.value, client });
    } finally {
      this.budget.give(body.taken);
    }
  }

  /** N-73: so many requests of one address at a time. */
  private enter(address: string, response: ServerResponse): void {
    const count = this.clients.get(address) ?? 0;
    if (count >= this.limits.requestsPerClient) throw new Problem("TOO_MANY_REQUESTS", "", RETRY_AFTER);
    this.clients.set(address, count + 1);
    response.once("close", () => this.leave(address, response));
  }

  private readonly left = new WeakSet<ServerResponse>();

  /** Once for each request: readers of events leave when their stream begins, and are counted by the feed. */
  private leave(address: string, response: ServerResponse): void {
    if (this.left.has(response)) return;
    this.left.add(response);
    const count = (this.clients.get(address) ?? 1) - 1;
    if (count === 0) this.clients.delete(address);
    else this.clients.set(address, count);
  }

  private sendProblem(response: ServerResponse, error: unknown): void {
    const isKnown = error instanceof Problem || error instanceof Refused;
    if (!isKnown) this.onFailure(error);
    const problem = isKnown ? error : new Problem("INTERNAL");
    if (response.headersSent || response.destroyed) {
      response.destroy();
      return;
    }
    const headers = problem instanceof Problem ? problem.headers : {};
    const text = problemText(problem);
    const status = problem instanceof Problem ? problem.status : Refused.status;
    write(response, status, { "content-type": "application/problem+json", ...headers }, text);
  }
}

function textOf(header: string | readonly string[] | undefined): string | undefined {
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
