import { busy, CHAIN_HEADER, getLedgerVersions, getStatus, Problem } from "@touchmark/api";
import type { EncryptionKeyPair } from "@touchmark/client/files";
import type { Duration, Hasher, Height } from "@touchmark/core";
import type { SecretHolder } from "@touchmark/state";
import type { FastifyReply, FastifyRequest, HookHandlerDoneFunction } from "fastify";
import { ASK_FOR_TOKEN, wallClock } from "../access/authenticator.ts";
import { type AccessMode, UNLISTED_ORIGIN } from "../access/caller.ts";
import { isChannel } from "../access/channel-access.ts";
import type { ChainReader } from "../execution/chain-reader.ts";
import { FileService } from "../files/file-service.ts";
import type { FileSettings } from "../files/file-settings.ts";
import type { Index } from "../indexer/indexer.ts";
import { MessageService, type MessageSettings } from "../messages/message-service.ts";
import { isDamage, reportDamage } from "../storage/damage-reports.ts";
import { Metrics } from "../telemetry/metrics.ts";
import { ChannelMetrics } from "./channel-metrics.ts";
import { EventFeed } from "./event-feed.ts";
import { fileLedgerOf, networkOf } from "./file-ports.ts";
import { FinalityTracker } from "./finality-tracker.ts";
import { addRawBodyParser, bodyLimitOf, checkBodyHeaders, decodeBody } from "./http/body.ts";
import { CSV_TYPE } from "./http/csv.ts";
import { HttpServer, type HttpSettings, SECURITY_HEADERS, sendText } from "./http/http-server.ts";
import { allowUnlistedOrigin } from "./http/passport-cors.ts";
import { RateLimiter, type RateSettings, routeClassOf } from "./http/rate-limit.ts";
import { RequestSlots } from "./http/request-slots.ts";
import { SearchQueues } from "./http/search-queues.ts";
import { WebApp, type WebSettings, webFileOf } from "./http/web-app.ts";
import { API_LIMITS, type ApiLimits } from "./limits.ts";
import type { ListenAddress, NodeLink } from "./node-link.ts";
import { parameterTexts, type Route } from "./router.ts";
import { PROOF_ROUTES } from "./routes/proofs.ts";
import { ROUTES } from "./routes/table.ts";
import { Service } from "./service.ts";

export interface ApiSettings extends HttpSettings, RateSettings {
  /** The final height at startup. */
  readonly finalHeight: Height;
  /** N-396: requests wait until this height is final again. */
  readonly replayHeight?: Height;
  readonly access: AccessMode;
  /** H-1: set if the chain is a channel. */
  readonly anchorTimeout?: Duration | undefined;
  /** L-31: needed to derive salts. No response may contain the secret. */
  readonly ledger: Omit<SecretHolder, "hasher">;
  /** N-191: The keys with which this node acts as a custodian. */
  readonly encryptionKeys?: readonly EncryptionKeyPair[];
  readonly files: FileSettings;
  readonly messages: MessageSettings;
  /** Undefined serves no web app. */
  readonly web?: WebSettings | undefined;
  readonly limits?: ApiLimits;
}

export interface ApiServerOptions extends ApiSettings {
  readonly listen: ListenAddress;
  readonly chain: ChainReader;
  readonly link: NodeLink;
  readonly index?: Index | undefined;
  readonly hasher: Hasher;
  /** Called with unexpected errors. The client only receives INTERNAL. */
  readonly onFailure: (error: unknown) => void;
}

/** Served during a replay too, so that an operator can follow it with `touchmark chain status`. */
const STATUS_PATHS = [getStatus.path, getLedgerVersions.path];

type ParsedParameters = Readonly<Record<string, unknown>>;
interface RouteTypes {
  readonly Params: ParsedParameters;
  readonly Querystring: ParsedParameters;
}

declare module "fastify" {
  interface FastifyRequest {
    /** Set while the request holds a slot. Releases the slot and records the duration. */
    release: (() => void) | undefined;
    /** N-255: a page of an origin that is not in `api.cors-origins` sent the request. */
    isUnlistedOrigin: boolean;
  }
}

function ignoreDamage(error: unknown): void {
  if (!isDamage(error)) throw error;
  reportDamage(error);
}

/** N-70: Serves the route table. Rate, concurrency and size limits apply before a body is read. */
export class ApiServer {
  readonly finality: FinalityTracker;
  readonly metrics: Metrics = new Metrics();
  readonly service: Service;
  private readonly http: HttpServer;
  private readonly slots: RequestSlots;
  private readonly rateLimiter: RateLimiter;
  private readonly searches = new SearchQueues();
  private readonly web: WebApp | undefined;
  private readonly replayHeight: Height;
  private readonly responses;
  private readonly duration;

  private constructor(options: ApiServerOptions, http: HttpServer) {
    const { access, chain, link, index, finalHeight, hasher, limits = API_LIMITS, onFailure } = options;
    this.http = http;
    this.replayHeight = options.replayHeight ?? finalHeight;
    this.rateLimiter = new RateLimiter(options);
    this.web = options.web && new WebApp(options.web);
    this.slots = new RequestSlots(limits);
    this.finality = new FinalityTracker(chain, finalHeight);
    const feed = new EventFeed({ chain, finality: this.finality, limits, onFailure });
    const salts = { ...options.ledger, hasher };
    const ledger = fileLedgerOf(chain, this.finality);
    const log: NodeLink["log"] = (level, message, fields) => link.log(level, message, fields);
    const files = new FileService({
      settings: options.files,
      ledger,
      network: networkOf(link, "file"),
      metrics: this.metrics,
      log,
    });
    const messages = new MessageService({
      settings: options.messages,
      chain: { chainId: salts.chainId, hasher, state: chain.view },
      ledger,
      network: networkOf(link, "message"),
      now: wallClock,
      log,
    });
    const { encryptionKeys = [] } = options;
    this.service = new Service({
      encryptionKeys,
      files,
      messages,
      access,
      chain,
      link,
      finality: this.finality,
      feed,
      index,
      hasher,
      salts,
      limits,
    });
    const { metrics, finality } = this;
    this.responses = metrics.counter("api_responses_total", "API responses by HTTP status", ["status"]);
    this.duration = metrics.histogram(
      "api_request_duration_seconds",
      "Time from request headers to response",
    );
    metrics.sampledGauge("api_event_subscribers", "Open event feed connections", () => feed.size);
    metrics.sampledGauge("api_connections", "Open API connections", () => http.connections.size);
    metrics.sampledGauge(
      "api_waiting_transactions",
      "Transactions that clients are waiting for",
      () => finality.waiting,
    );
  }

  static async start(options: ApiServerOptions): Promise<ApiServer> {
    const { origins = [], chain } = options;
    const http = await HttpServer.create({
      ...options,
      // N-493: the app that a main-chain node serves calls a channel's node. No page reads without a token.
      origins: origins.length === 0 && isChannel(chain.view) ? ["*"] : origins,
      limits: options.limits ?? API_LIMITS,
      fallback: (request, reply) => server.serveWebApp(request, reply),
    });
    const server: ApiServer = new ApiServer(options, http);
    server.addRoutes();
    const channels = new ChannelMetrics(server.metrics, { chain, anchorTimeout: options.anchorTimeout });
    // Damaged data must not hide the other metrics, one of which reports the damage.
    server.metrics.beforeScrape(() => channels.update(wallClock()).catch(ignoreDamage));
    await http.listen(options.listen);
    return server;
  }

  setApiKeys(digests: readonly string[]): void {
    this.service.authenticator.setApiKeys(digests);
  }

  get port(): number {
    return this.http.port;
  }

  async close(): Promise<void> {
    this.service.feed.close();
    await this.http.close();
    await Promise.all([this.service.files.close(), this.service.messages.close()]);
  }

  private addRoutes(): void {
    const { app } = this.http;
    addRawBodyParser(app);
    app.decorateRequest("release", undefined);
    app.decorateRequest("isUnlistedOrigin", false);
    // Unlike onResponse, this hook also runs if the client has disconnected.
    app.addHook("onSend", (request, reply, _, done) => {
      this.finish(request, reply);
      done();
    });
    for (const route of ROUTES) {
      app.route<RouteTypes>({
        method: route.method,
        url: route.path.replaceAll(/\{(\w+)\}/g, ":$1"),
        ...(route.body && { bodyLimit: bodyLimitOf(route.body) }),
        onRequest: (request, reply, done) => {
          this.requireChannelAccess(route.path, request);
          request.isUnlistedOrigin =
            !this.service.authenticator.isChannel && allowUnlistedOrigin(route, request, reply);
          this.admit(route, request, done);
        },
        handler: (request, reply) => this.handle(route, request, reply),
      });
    }
  }

  private serveWebApp(request: FastifyRequest, reply: FastifyReply): Promise<void> | undefined {
    const { web, rateLimiter } = this;
    const path = webFileOf(request);
    if (web === undefined || path === undefined) {
      // A 404 or 405 response would show which routes the channel's custom modules add.
      this.requireChannelAccess(undefined, request);
      return undefined;
    }
    if (!request.origin.isLocal) rateLimiter.admit(request.origin.source, "read");
    return web.send(path, request, reply);
  }

  /** N-490: precedes every check that depends on the route, so that all denials look the same. */
  private requireChannelAccess(path: string | undefined, { headers, origin }: FastifyRequest): void {
    const denial = this.service.authenticator.channelDenial(path, headers.authorization);
    if (denial === undefined) return;
    if (!origin.isLocal) this.rateLimiter.admit(origin.source, "read");
    throw denial;
  }

  /** Runs before the body is read. It is not async, because the promises would slow down every request. */
  private admit(route: Route, request: FastifyRequest, done: HookHandlerDoneFunction): void {
    const { source, isLocal } = request.origin;
    if (!isLocal) this.rateLimiter.admit(source, routeClassOf(route));
    const { chainId } = this.service.salts;
    const expected = request.headers[CHAIN_HEADER] ?? chainId;
    if (expected !== chainId)
      throw new Problem("CHAIN_MISMATCH", `${request.headers.host} serves ${chainId}, not ${expected}.`);
    this.acquireSlot(route, request, source);
    done();
  }

  private acquireSlot(route: Route, request: FastifyRequest, source: string): void {
    const startedAt = performance.now();
    const releaseSlot = this.slots.acquire(source, checkBodyHeaders(request.headers, route.body));
    request.release = () => {
      releaseSlot();
      this.duration.observe((performance.now() - startedAt) / 1_000);
    };
  }

  private async handle(
    route: Route,
    request: FastifyRequest<RouteTypes>,
    reply: FastifyReply,
  ): Promise<void> {
    if (this.finality.finalHeight < this.replayHeight && !STATUS_PATHS.includes(route.path))
      await this.awaitReplay();
    const { headers } = request;
    const { authorization } = headers;
    const { source, isLocal, host } = request.origin;
    const body = decodeBody(request.body, route.body);
    // N-100: Each transaction or key of a bulk request counts as one request.
    if (!isLocal && Array.isArray(body))
      this.rateLimiter.admitMore(source, routeClassOf(route), body.length - 1);
    const client = {
      address: source,
      host,
      caller: request.isUnlistedOrigin
        ? UNLISTED_ORIGIN
        : this.service.authenticator.authenticate(authorization),
      authorization,
      lastEventId: headers["last-event-id"]?.toString(),
      range: headers.range,
      accept: headers.accept,
    };
    const [path, query] = [parameterTexts(request.params), parameterTexts(request.query)];
    const run = () => route.run(this.service, { path, query, body, client });
    // A proof mostly waits for a certificate, so queuing proofs would only slow down their clients.
    const isQueued = !isLocal && routeClassOf(route) === "search" && !PROOF_ROUTES.includes(route);
    const result = await (isQueued ? this.searches.run(source, run) : run());
    // N-173: tells the SDK that a signed-in caller may get more.
    if (
      route.visibility === "filtered" &&
      this.service.access === "members" &&
      client.caller.kind === "anonymous"
    )
      reply.headers(ASK_FOR_TOKEN);
    if (result.kind === "json") {
      sendText(reply, result.status, "application/json", JSON.stringify(result.json));
      return;
    }
    if (result.kind === "csv") {
      sendText(reply.headers(result.headers), 200, CSV_TYPE, result.text);
      return;
    }
    // A stream gives up its slot, because the event feed and downloads have their own limits.
    const { status, headers: streamHeaders } = result.head;
    this.finish(request, reply.code(status));
    const response = reply.hijack().raw;
    // A pipelined request has no socket yet, and its response would never report that the client has left.
    if (response.socket === null || response.destroyed) {
      request.socket.destroy();
      result.abandon?.();
      return;
    }
    // The reply holds the CORS headers.
    for (const [name, value] of Object.entries(reply.getHeaders()))
      if (value !== undefined) response.setHeader(name, value);
    response.writeHead(status, { ...streamHeaders, ...SECURITY_HEADERS }).flushHeaders();
    result.start(response);
  }

  /** N-396: the stored state is older than a state that clients may have seen, so it must not be served. */
  private async awaitReplay(): Promise<void> {
    const { finality, replayHeight } = this;
    if (await finality.waitForHeight(replayHeight, this.service.limits.linkMs)) return;
    // N-490: anonymous callers reach this through sign-in.
    const progress = this.service.authenticator.isChannel
      ? ""
      : `, and is at height ${finality.finalHeight} of ${replayHeight}`;
    throw busy(`The node is recovering from a crash${progress}.`);
  }

  private finish(request: FastifyRequest, reply: FastifyReply): void {
    const { release, raw } = request;
    request.release = undefined;
    // The response to a pipelined request stays in memory until the client has read the earlier responses.
    if (release !== undefined && reply.raw.socket === null && !raw.destroyed) raw.once("close", release);
    else release?.();
    this.responses.inc({ status: `${reply.statusCode}` });
  }
}
