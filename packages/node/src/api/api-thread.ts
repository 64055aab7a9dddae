import { Worker } from "node:worker_threads";
import { type FinalityCertificate, finalityCertificate } from "@touchmark/consensus";
import { assertNever, encode, type Height, must, toTxid, unpackList } from "@touchmark/core";
import type { AdminAction, AdminAnswer } from "../admin/actions.ts";
import type { SubmitAnswer } from "../mempool/ports.ts";
import { NodeError } from "../runtime/errors.ts";
import { API_LIMITS, type ApiLimits } from "./limits.ts";
import type { ApiThreadData, FromApi, LinkRequest, ToApi } from "./link-protocol.ts";
import type { ListenAddress, NodeLink, NodeNews } from "./ports.ts";

/** What the loop does for the API. */
export interface ApiHost extends Omit<NodeLink, "submit"> {
  /** N-61: as `Ingress.submit`. */
  submit(bytes: Uint8Array): Promise<SubmitAnswer>;
  /** N-101 */
  perform(action: AdminAction): Promise<AdminAnswer>;
}

export interface ApiThreadOptions {
  /** Of the chain database. */
  readonly path: string;
  /** How far the chain is final as the loop starts. */
  readonly finalHeight: Height;
  readonly api: ListenAddress;
  readonly metrics: ListenAddress;
  readonly limits?: ApiLimits;
  /** N-100: as `ApiServerOptions`. */
  readonly readsPerSecond?: number;
  readonly proxies?: readonly string[];
  readonly origins?: readonly string[];
  /** N-101: without it there is no admin port. */
  readonly admin?: { readonly port: number; readonly token: string };
  readonly host: ApiHost;
  /** A request came to nothing by a mistake of ours. */
  readonly onMistake: (message: string) => void;
  /** The thread has died. */
  readonly onFailure: (error: NodeError) => void;
}

/** N-70: the API's thread, as the loop sees it. */
export class ApiThread implements NodeNews {
  private readonly worker: Worker;
  private readonly options: ApiThreadOptions;
  private ports = { api: 0, metrics: 0, admin: 0 };
  private isClosed = false;
  private onReady: ((error: NodeError | undefined) => void) | undefined;
  private onClosed: (() => void) | undefined;

  private constructor(options: ApiThreadOptions) {
    const { path, finalHeight, api, metrics, limits = API_LIMITS } = options;
    const { readsPerSecond = 0, proxies = [], origins = [], admin } = options;
    this.options = options;
    const door = admin === undefined ? undefined : { port: admin.port, token: admin.token };
    const rations = { readsPerSecond, proxies, origins };
    const data: ApiThreadData = { path, finalHeight, api, metrics, limits, ...rations, admin: door };
    this.worker = new Worker(new URL("./api-worker.ts", import.meta.url), {
      name: "api",
      workerData: data,
      execArgv: [],
    });
    this.worker.on("message", (message: FromApi) => this.take(message));
    this.worker.on("error", (cause) => this.failed(new NodeError("API_FAILED", { at: "api", cause })));
    this.worker.on("exit", () => this.failed(new NodeError("API_FAILED", { at: "api" })));
  }

  static async start(options: ApiThreadOptions): Promise<ApiThread> {
    const thread = new ApiThread(options);
    await thread.begin();
    return thread;
  }

  private async begin(): Promise<void> {
    const error = await new Promise<NodeError | undefined>((resolve) => {
      this.onReady = resolve;
    });
    this.onReady = undefined;
    if (error === undefined) return;
    this.isClosed = true;
    await this.worker.terminate();
    throw error;
  }

  get apiPort(): number {
    return this.ports.api;
  }

  get metricsPort(): number {
    return this.ports.metrics;
  }

  get adminPort(): number {
    return this.ports.admin;
  }

  final(height: Height, finality: FinalityCertificate): void {
    this.post({ kind: "final", height, finality: encode(finalityCertificate, finality) });
  }

  halted(diagnosis: string): void {
    this.post({ kind: "halted", diagnosis });
  }

  async close(): Promise<void> {
    if (this.isClosed) return;
    this.isClosed = true;
    const closed = new Promise<void>((resolve) => {
      this.onClosed = resolve;
    });
    this.worker.postMessage({ kind: "close" } satisfies ToApi);
    await closed;
    await this.worker.terminate();
  }

  private post(message: ToApi): void {
    if (!this.isClosed) this.worker.postMessage(message);
  }

  private failed(error: NodeError): void {
    this.onClosed?.();
    if (this.onReady !== undefined) this.onReady(error);
    else if (!this.isClosed) {
      this.isClosed = true;
      this.options.onFailure(error);
    }
  }

  private take(message: FromApi): void {
    switch (message.kind) {
      case "request":
        void this.serve(message.request);
        break;
      case "ready":
        this.ports = { api: message.apiPort, metrics: message.metricsPort, admin: message.adminPort };
        this.onReady?.(undefined);
        break;
      case "mistake":
        this.options.onMistake(message.message);
        break;
      case "failure": {
        const { code, at, what, cause } = message;
        this.failed(new NodeError(code, what === undefined ? { at, cause } : { at, what, cause }));
        break;
      }
      case "closed":
        this.onClosed?.();
        break;
      default:
        assertNever(message);
    }
  }

  private async serve(request: LinkRequest): Promise<void> {
    try {
      this.post({ kind: "answer", id: request.id, answer: await this.answerTo(request) });
    } catch (error) {
      this.options.onMistake(error instanceof Error ? `${error.stack}` : String(error));
      this.post({ kind: "failed", id: request.id });
    }
  }

  private answerTo(request: LinkRequest): Promise<unknown> {
    const { host } = this.options;
    switch (request.kind) {
      case "submit": {
        const transactions = must(unpackList(request.ask), "packed transactions");
        // Each in memory of its own: whoever keeps one of them must not keep them all.
        return Promise.all(transactions.map((it) => host.submit(new Uint8Array(it))));
      }
      case "held":
        return host.held(toTxid(request.ask));
      case "status":
        return host.status();
      case "peers":
        return host.peers();
      case "clocks":
        return host.clocks();
      case "metrics":
        return host.metrics();
      case "perform":
        return host.perform(request.ask);
      case "prove":
        return host.prove(request.ask);
      default:
        return assertNever(request);
    }
  }
}
