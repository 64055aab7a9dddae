/**
 * The HTTP server of the API thread. It builds the parts that handlers use, and takes each request through the limits
 * before its handler runs. The endpoints are declared in `@touchmark/api`, and `routes/table.ts` lists their handlers.
 *
 * A request for an API route passes these stages in order. A file of the web app needs only a slot and a turn.
 * 1. Admission, from the headers alone: access to a private channel, the expected chain, and a request slot.
 * 2. Fastify reads the body.
 * 3. After a crash, the request waits until the node has regained its earlier height, or fails as busy. Status requests
 *    do not wait.
 * 4. The request waits for its payer's turn in the scheduler.
 * 5. The body is decoded, a submission counts against the rate limit, and the caller is authenticated.
 * 6. The router checks the endpoint's visibility and the parameters, and runs the handler.
 *
 * Three limits protect different resources. A slot bounds the requests and body bytes that an address has in progress,
 * and so the memory. The scheduler shares time among payers: a payer is a participant or an address, in a group such as
 * `submit` or `anonymous`. The rate limit counts transactions, whose cost to consensus this thread cannot measure. A
 * caller on the node's own host skips the scheduler and the rate limit, but is authenticated like any other.
 *
 * What must stay true:
 * - A slot is taken before the body is read, and released once, also if the client disconnects. Each leaked slot would
 *   lower the limit of its address until the thread restarts. A streamed response releases its slot when it starts, and
 *   has its own limits.
 * - A remote request that is rejected before admission is still charged, or its connection is closed. Otherwise a
 *   client could make the node read bodies at no cost.
 * - Errors are thrown. A `Problem` reaches the client, and an unexpected error is reported only as INTERNAL.
 */
import {
  busy,
  CHAIN_HEADER,
  createToken,
  getChallenge,
  getLedgerVersions,
  getStatus,
  Problem,
  submitBatch,
  submitCombined,
  submitTransaction,
} from "@touchmark/api";
import type { EncryptionKeyPair } from "@touchmark/client/files";
import { WebApp, webFileOf } from "@touchmark/client/native";
import {
  currentCharge,
  inTurn,
  type Payer,
  Scheduler,
  type SchedulerSettings,
} from "@touchmark/client/native/scheduler";
import type { Duration, Hasher, Height } from "@touchmark/core";
import type { ChainReader } from "@touchmark/node/execution/chain-reader";
import { isDamage, reportDamage } from "@touchmark/node/storage/damage-reports";
import { Metrics } from "@touchmark/node/telemetry/metrics";
import type { SecretHolder } from "@touchmark/state";
import type { FastifyReply, FastifyRequest, HookHandlerDoneFunction } from "fastify";
import { ASK_FOR_TOKEN, wallClock } from "../access/authenticator.ts";
import { type AccessMode, UNLISTED_ORIGIN } from "../access/caller.ts";
import { isChannel } from "../access/channel-access.ts";
import { FileService } from "../files/file-service.ts";
import type { FileSettings } from "../files/file-settings.ts";
import type { Index } from "../indexer/readiness.ts";
import { MessageService, type MessageSettings } from "../messages/message-service.ts";
import { ChannelMetrics } from "./channel-metrics.ts";
import { EventFeed } from "./event-feed.ts";
import { fileLedgerOf, networkOf } from "./file-ports.ts";
import { FinalityTracker } from "./finality-tracker.ts";
import { addBodyParser, bodyLimitOf, checkBodyHeaders, decodeBody } from "./http/body.ts";
import { CSV_TYPE } from "./http/csv.ts";
import { HttpServer, type HttpSettings, SECURITY_HEADERS, sendText } from "./http/http-server.ts";
import { allowUnlistedOrigin } from "./http/passport-cors.ts";
import { TransactionRateLimiter } from "./http/rate-limit.ts";
import type { WebSettings } from "./http/web-app.ts";
import { API_LIMITS, type ApiLimits } from "./limits.ts";
import type { ListenAddress, NodeLink, ReloadableSettings } from "./node-link.ts";
import { parameterTexts, type Reply, type Route } from "./router.ts";
import { loadRoutes } from "./routes/table.ts";
import { Service } from "./service.ts";
import { VersionHeaders } from "./version-headers.ts";

export interface ApiSettings extends HttpSettings, SchedulerSettings {
  /** For each client address. 0 disables the limit. */
  readonly transactionsPerSecond?: number;
  /** The final height at startup. */
  readonly finalHeight: Height;
  /** N-396: requests wait until this height is final again. */
  readonly replayHeight?: Height;
  readonly access: AccessMode;
  /** H-1: set if the chain is a channel. */
  readonly anchorTimeout?: Duration | undefined;
  readonly hasConsensusFork?: boolean | undefined;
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

/** N-100: these requests need no token, so they have their own shares, which anonymous reads cannot take. */
const ROUTE_GROUPS = new Map<string, Payer["group"]>([
  [`POST ${submitTransaction.path}`, "submit"],
  [`POST ${submitCombined.path}`, "submit"],
  [`POST ${submitBatch.path}`, "batch"],
  [`GET ${getChallenge.path}`, "signIn"],
  [`POST ${createToken.path}`, "signIn"],
]);
/** The charges for receiving a request, which happens before the scheduler can measure it. */
const RECEIVE_MS = { request: 0.2, byte: 1e-5 };

type ParsedParameters = Readonly<Record<string, unknown>>;
interface RouteTypes {
  readonly Body: Buffer | undefined;
  readonly Params: ParsedParameters;
  readonly Querystring: ParsedParameters;
}

declare module "fastify" {
  interface FastifyRequest {
    /** Set while the request holds a slot. Releases the slot and records the duration. */
    release: (() => void) | undefined;
    /** N-255: a page of an origin that is not in `api.cors-origins` sent the request. */
    isUnlistedOrigin: boolean;
    payer: Payer;
  }
}

function ignoreDamage(error: unknown): void {
  if (!isDamage(error)) throw error;
  reportDamage(error);
}

const MS_PER_SECOND = 1_000;

/** N-70: Serves the route table. Concurrency and size limits apply before a body is read. */
export class ApiServer {
  readonly finality: FinalityTracker;
  readonly metrics: Metrics = new Metrics();
  readonly service: Service;
  private readonly http: HttpServer;
  private readonly rateLimiter: TransactionRateLimiter;
  private readonly web: WebApp | undefined;
  private readonly replayHeight: Height;
  private readonly versionHeaders: VersionHeaders;
  private readonly responses;
  private readonly duration;

  private constructor(options: ApiServerOptions, http: HttpServer) {
    const { access, chain, link, index, finalHeight, hasher, limits = API_LIMITS, onFailure } = options;
    this.http = http;
    this.replayHeight = options.replayHeight ?? finalHeight;
    this.rateLimiter = new TransactionRateLimiter(options.transactionsPerSecond ?? 0);
    const scheduler = new Scheduler(options);
    const { web } = options;
    this.web = web && new WebApp(() => web.config, web.directory);

    this.finality = new FinalityTracker(chain, finalHeight);
    this.versionHeaders = new VersionHeaders(chain);
    const feed = new EventFeed({ chain, finality: this.finality, scheduler, limits, onFailure });

    const salts = { ...options.ledger, hasher };
    const ledger = fileLedgerOf(chain, this.finality, link);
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
      hasConsensusFork: options.hasConsensusFork ?? false,
      files,
      messages,
      access,
      chain,
      link,
      finality: this.finality,
      feed,
      scheduler,
      index,
      hasher,
      salts,
      limits,
    });

    const { metrics, finality } = this;
    this.responses = metrics.counter("api_responses_total", "API responses by HTTP status", ["status"]);
    // A receipt can hold only a code that the ledger or an installed module defines, which bounds the label.
    const refusals = metrics.counter("refusals_total", "Refused transactions in final blocks", ["code"]);
    finality.onRefusal = (code) => refusals.inc({ code });
    this.duration = metrics.histogram(
      "api_request_duration_seconds",
      "Time from request headers to response",
    );
    metrics.sampledCounter(
      "api_throttled_seconds_total",
      "Time in which a limit held all queued requests",
      () => [["client_time", scheduler.throttledMs / MS_PER_SECOND]],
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
    const routes = await loadRoutes();
    const http = await HttpServer.create({
      ...options,
      // N-493: the app that a main-chain node serves calls a channel's node. No page reads without a token.
      origins: origins.length === 0 && isChannel(chain.view) ? ["*"] : origins,
      limits: options.limits ?? API_LIMITS,
      fallback: (request, reply) => server.serveWebApp(request, reply),
    });

    const server: ApiServer = new ApiServer(options, http);
    server.addRoutes(routes);
    const channels = new ChannelMetrics(server.metrics, { chain, anchorTimeout: options.anchorTimeout });
    // Damaged data must not hide the other metrics, one of which reports the damage.
    server.metrics.beforeScrape(() => channels.update(wallClock()).catch(ignoreDamage));

    await http.listen(options.listen);
    return server;
  }

  reconfigure(settings: ReloadableSettings): void {
    this.http.reconfigure(settings);
    this.rateLimiter.perSecond = settings.transactionsPerSecond;
    this.service.scheduler.clientShare = settings.clientTimePercent / 100;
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

  private addRoutes(routes: readonly Route[]): void {
    const { app } = this.http;
    addBodyParser(app);
    app.decorateRequest("release", undefined);
    app.decorateRequest("isUnlistedOrigin", false);
    app.decorateRequest("payer");

    // Unlike onResponse, this hook also runs if the client has disconnected.
    app.addHook("onSend", (request, reply, _, done) => {
      const isAdmitted = request.release !== undefined;
      this.finish(request, reply);

      const isUnpaidRejection = !isAdmitted && reply.statusCode >= 400 && !request.origin?.isLocal;
      if (isUnpaidRejection) void this.chargeRejection(request, reply).then(() => done(), done);
      else done();
    });

    for (const route of routes) {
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
        handler: async (request, reply) => {
          const isReplaying = this.finality.finalHeight < this.replayHeight;
          if (isReplaying && !STATUS_PATHS.includes(route.path)) await this.awaitReplay();

          await this.schedule(request.payer, request.body?.length ?? 0, () =>
            this.handle(route, request, reply),
          );
        },
      });
    }
  }

  private serveWebApp(request: FastifyRequest, reply: FastifyReply): Promise<void> | undefined {
    const { web } = this;
    const path = webFileOf(request);
    if (web === undefined || path === undefined) {
      // A 404 or 405 response would show which routes the channel's custom modules add.
      this.requireChannelAccess(undefined, request);
      return undefined;
    }
    const payer = this.payerOf(request);
    const release = this.service.requestSlots.acquire(request.origin.source, payer.group, 0);
    return this.schedule(payer, 0, async () => {
      if (!(await web.isBuilt())) throw new Problem("WEB_APP_MISSING");
      const response = await web.respond(path, request);
      if (response === undefined) throw new Problem("ROUTE_NOT_FOUND", path);
      reply.headers(response.headers).send(response.body);
    }).finally(release);
  }

  private payerOf({ origin, headers }: FastifyRequest, route?: Route): Payer {
    const group = origin.isLocal ? "local" : route && ROUTE_GROUPS.get(`${route.method} ${route.path}`);
    if (group !== undefined) return { group, id: origin.source };
    return this.service.authenticator.payerOf(headers.authorization, origin.source);
  }

  private schedule(payer: Payer, bodyBytes: number, respond: () => Promise<void>): Promise<void> {
    if (payer.group === "local") return respond();
    return this.service.scheduler.run(payer, () => {
      currentCharge()?.(RECEIVE_MS.request + RECEIVE_MS.byte * bodyBytes);
      return respond();
    });
  }

  /** Node reads and discards the body after a rejection, so the response waits until the caller has paid for that. */
  private async chargeRejection(request: FastifyRequest, reply: FastifyReply): Promise<void> {
    const { headers, origin } = request;
    const bytes = Number(headers["content-length"] ?? 0);
    const isBounded = !("transfer-encoding" in headers) && bytes <= this.service.limits.bodyBytesPerClient;
    const close = () => void reply.header("connection", "close");
    // A request for a foreign host has no origin. Pipelined requests have no socket, and would fill the queue.
    if (!isBounded || origin === undefined || reply.raw.socket === null) {
      close();
    } else {
      await this.schedule(request.payer ?? this.payerOf(request), bytes, () => Promise.resolve()).catch(
        close,
      );
    }
  }

  /** N-490: precedes every check that depends on the route, so that all denials look the same. */
  private requireChannelAccess(path: string | undefined, { headers }: FastifyRequest): void {
    const denial = this.service.authenticator.channelDenial(path, headers.authorization);
    if (denial !== undefined) throw denial;
  }

  /** Runs before the body is read. It is not async, because the promises would slow down every request. */
  private admit(route: Route, request: FastifyRequest, done: HookHandlerDoneFunction): void {
    const { chainId } = this.service.salts;
    const expected = request.headers[CHAIN_HEADER] ?? chainId;
    if (expected !== chainId) {
      throw new Problem("CHAIN_MISMATCH", `${request.headers.host} serves ${chainId}, not ${expected}.`);
    }
    request.payer = this.payerOf(request, route);
    this.acquireSlot(route, request, request.origin.source);
    done();
  }

  private acquireSlot(route: Route, request: FastifyRequest, source: string): void {
    const startedAt = performance.now();
    const bodyBytes = checkBodyHeaders(request.headers, route.body);
    const releaseSlot = this.service.requestSlots.acquire(source, request.payer.group, bodyBytes);
    request.release = () => {
      releaseSlot();
      this.duration.observe((performance.now() - startedAt) / MS_PER_SECOND);
    };
  }

  private async handle(
    route: Route,
    request: FastifyRequest<RouteTypes>,
    reply: FastifyReply,
  ): Promise<void> {
    const { headers, payer } = request;
    const { authorization } = headers;
    const { source, host } = request.origin;
    this.versionHeaders.addTo(reply, this.finality.finalHeight);

    const body = decodeBody(request.body, headers, route.body);
    const isSubmission = payer.group === "submit" || payer.group === "batch";
    if (isSubmission) this.rateLimiter.admit(source, Array.isArray(body) ? body.length : 1);

    const client = {
      address: source,
      payer,
      host,
      caller: request.isUnlistedOrigin
        ? UNLISTED_ORIGIN
        : this.service.authenticator.authenticate(authorization),
      authorization,
      lastEventId: headers["last-event-id"]?.toString(),
      range: headers.range,
      accept: headers.accept,
    };
    const path = parameterTexts(request.params);
    const query = parameterTexts(request.query);
    const run = () => route.run(this.service, { path, query, body, client });
    // N-100: a submission that waits for finality holds only its body, which its request slot has counted.
    const result = await (isSubmission ? run() : inTurn("handler", run));

    // N-173: tells the SDK that a signed-in caller may get more.
    const mayGetMore =
      route.visibility === "filtered" &&
      this.service.access === "members" &&
      client.caller.kind === "anonymous";
    if (mayGetMore) reply.headers(ASK_FOR_TOKEN);

    if (result.kind === "json") {
      sendText(reply, result.status, "application/json", JSON.stringify(result.json));
    } else if (result.kind === "csv") {
      sendText(reply.headers(result.headers), 200, CSV_TYPE, result.text);
    } else {
      await this.sendStream(result, request, reply);
    }
  }

  private async sendStream(
    result: Extract<Reply, { readonly kind: "stream" }>,
    request: FastifyRequest<RouteTypes>,
    reply: FastifyReply,
  ): Promise<void> {
    // A stream gives up its slot, because each kind of stream applies its own limits.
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
    for (const [name, value] of Object.entries(reply.getHeaders())) {
      if (value !== undefined) response.setHeader(name, value);
    }
    response.writeHead(status, { ...streamHeaders, ...SECURITY_HEADERS });
    if (!result.defersHead) response.flushHeaders();
    await result.start(response, this.http.reportError);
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
