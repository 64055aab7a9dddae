/**
 * Typed calls between two threads. Each side describes its methods as an interface, and both sides can call the other.
 *
 * Handlers start in the order in which the calls were sent. A synchronous handler responds before the next message is
 * handled, so its response keeps its place among the notifications that the same thread sends.
 */
import { flushCompileCache } from "node:module";
import { parentPort, type Transferable, Worker } from "node:worker_threads";
import { assert, decode, isRejection, must, type Schema } from "@touchmark/core";
import { markLoaded, trackLoading, waitForChildOf } from "./child-loading.ts";
import { NodeError, type NodeErrorCode, stackWithCauses } from "./errors.ts";
import { heapLimitsOf, type WorkerName } from "./heaps.ts";
import { trackActivity } from "./thread-activity.ts";
import { countWork } from "./work-counters.ts";

/** A `Worker` or a `MessagePort`. */
export interface RpcPort<Local> {
  postMessage(message: unknown, transfer?: readonly Transferable[]): void;
  on(event: "message", listener: (message: Message<Local>) => void): unknown;
}

export type Methods<Api> = { readonly [Name in keyof Api]: (...args: never[]) => unknown };
type Result<Api extends Methods<Api>, Name extends keyof Api> = Awaited<ReturnType<Api[Name]>>;

/** The implementation of an interface. Any method may be asynchronous, and may wrap its result in `Transfer`. */
export type RpcHandlers<Api extends Methods<Api>> = {
  readonly [Name in keyof Api]: (
    ...args: Parameters<Api[Name]>
  ) => Result<Api, Name> | Transfer<Result<Api, Name>> | Promise<Result<Api, Name>>;
};

/** The interface of a side that serves no calls. */
export type NoMethods = Record<never, never>;

/** A result whose buffers are moved to the caller instead of being copied. */
export class Transfer<T> {
  readonly value: T;
  readonly buffers: readonly Transferable[];

  constructor(value: T, buffers: readonly Transferable[]) {
    this.value = value;
    this.buffers = buffers;
  }
}

/** The transfer list for byte arrays. Each array must own its whole buffer, which the sender can no longer use. */
export function buffersOf(arrays: readonly Uint8Array[]): ArrayBuffer[] {
  return arrays.flatMap(({ buffer }) => (buffer instanceof ArrayBuffer ? [buffer] : []));
}

/** Decodes bytes that another thread of this process encoded, so a rejection is an internal error. */
export function decodeTrusted<T>(schema: Schema<T>, bytes: Uint8Array): T {
  const value = decode(schema, bytes);
  assert(!isRejection(value), "bytes encoded by another thread must decode");
  return value;
}

/** The code and location under which a thread reports an error that is not a `NodeError`. */
export interface ErrorOrigin {
  readonly code: NodeErrorCode;
  readonly at: string;
}

/** A `NodeError` as plain data, because structured cloning drops custom properties of errors. */
export interface SerializedError extends ErrorOrigin {
  readonly detail: string | undefined;
  /** The stack trace in the thread that threw. */
  readonly cause: string;
}

export function serializeError(error: unknown, origin: ErrorOrigin): SerializedError {
  // A disposal that fails after another error throws a wrapper, which has no code.
  if (error instanceof SuppressedError) return serializeError(error.error, origin);

  const cause = stackWithCauses(error);
  if (error instanceof NodeError) return { code: error.code, at: error.at, detail: error.detail, cause };
  return { ...origin, detail: undefined, cause };
}

export function deserializeError({ code, ...details }: SerializedError): NodeError {
  return new NodeError(code, details);
}

export interface RpcOptions<Local extends Methods<Local>> {
  readonly handlers: RpcHandlers<Local>;
  readonly origin: ErrorOrigin;
  /** Called on the serving side when the handler of a call fails. The caller's promise is rejected as well. */
  readonly onHandlerError?: (error: unknown) => void;
  /** Rejects calls that get no response in time. By default a call waits until `abort`. */
  readonly timeout?: { readonly ms: number; readonly error: (method: string) => Error };
  /**
   * N-411: calls of this remote method in one iteration of the event loop share a message, and so do their results
   * that are ready together. Each call still ends independently. Other messages can overtake them.
   */
  readonly combined?: string;
}

interface Request<Api> {
  readonly kind: "request";
  /** Undefined for a notification. */
  readonly id: number | undefined;
  readonly method: keyof Api;
  readonly args: readonly unknown[];
}

type Response =
  | typeof LOADED
  | { readonly kind: "result"; readonly id: number; readonly ms: number; readonly value: unknown }
  | { readonly kind: "error"; readonly id: number; readonly ms: number; readonly error: SerializedError };

type Message<Api> =
  Request<Api> | Response | { readonly kind: "combined"; readonly messages: readonly Message<Api>[] };

type Post = (
  message: Request<Record<string, unknown>> | Response,
  transfer?: readonly Transferable[],
) => void;

/** Collects messages until `defer` calls back, and then posts them as one. */
function combining(port: Pick<RpcPort<unknown>, "postMessage">, defer: (flush: () => void) => void): Post {
  const messages: unknown[] = [];
  const buffers: Transferable[] = [];
  const flush = () => port.postMessage({ kind: "combined", messages: messages.splice(0) }, buffers.splice(0));
  return (message, transfer = []) => {
    if (messages.length === 0) defer(flush);
    messages.push(message);
    buffers.push(...transfer);
  };
}

/** Sent by a worker that has created its `WorkerRpc`, which shows that its modules are loaded. */
const LOADED = { kind: "loaded" } as const;

interface PendingCall {
  resolve(value: unknown): void;
  reject(error: Error): void;
  readonly onServed: ((ms: number) => void) | undefined;
  readonly timer: NodeJS.Timeout | undefined;
}

/** One end of a message port pair: calls the methods of `Remote` and serves the methods of `Local`. */
export class WorkerRpc<Remote extends Methods<Remote>, Local extends Methods<Local> = NoMethods> {
  private readonly post: Post;
  private readonly postCombinedCall: Post;
  private readonly postCombinedResult: Post;
  private readonly options: RpcOptions<Local>;
  private readonly pending = new Map<number, PendingCall>();
  private lastId = 0;
  private abortReason: Error | undefined;

  constructor(port: RpcPort<Local>, options: RpcOptions<Local>) {
    this.post = (message, transfer) => port.postMessage(message, transfer);
    this.postCombinedCall = combining(port, (flush) => setImmediate(flush));
    // A tick follows all pending microtasks, but does not wait for the thread's other work.
    this.postCombinedResult = combining(port, (flush) => process.nextTick(flush));
    this.options = options;
    port.on("message", (message) => this.receive(message, this.post));
    if (port === parentPort) {
      setImmediate(() => {
        markLoaded();
        // Node would save the compiled code only when the thread exits, and so never before a kill.
        flushCompileCache();
        this.post(LOADED);
      });
    }
  }

  /** `onServed` receives the time that the handler took, without the wait for the other thread. */
  call<Name extends keyof Remote & string>(
    method: Name,
    args: Parameters<Remote[Name]>,
    transfer?: readonly Transferable[],
    onServed?: (ms: number) => void,
  ): Promise<Result<Remote, Name>> {
    if (this.abortReason !== undefined) return Promise.reject(this.abortReason);
    const { timeout, combined } = this.options;
    const post = method === combined ? this.postCombinedCall : this.post;
    const id = ++this.lastId;
    countWork("thread_round_trip");
    return new Promise<Result<Remote, Name>>((resolve, reject) => {
      post({ kind: "request", id, method, args }, transfer);
      const timer =
        timeout && setTimeout(() => this.takePending(id)?.reject(timeout.error(method)), timeout.ms);
      this.pending.set(id, { resolve, reject, onServed, timer });
    });
  }

  /** Calls a method without a response. An error in its handler is an uncaught exception in the other thread. */
  notify<Name extends keyof Remote & string>(
    method: Name,
    args: Parameters<Remote[Name]>,
    transfer?: readonly Transferable[],
  ): void {
    countWork("thread_notification");
    this.post({ kind: "request", id: undefined, method, args }, transfer);
  }

  /** Rejects all pending and future calls. Notifications still work, so the caller can still close the other thread. */
  abort(reason: Error): void {
    this.abortReason ??= reason;
    for (const id of this.pending.keys()) this.takePending(id)?.reject(reason);
  }

  /** `post` sends the response if the message is a call. */
  private receive(message: Message<Local>, post: Post): void {
    if ("ms" in message) this.pending.get(message.id)?.onServed?.(message.ms);
    if (message.kind === "combined") {
      for (const it of message.messages) this.receive(it, this.postCombinedResult);
    } else if (message.kind === "request") {
      this.serve(message, post);
    } else if (message.kind === "result") {
      this.takePending(message.id)?.resolve(message.value);
    } else if (message.kind === "error") {
      this.takePending(message.id)?.reject(deserializeError(message.error));
    }
  }

  private serve({ id, method, args }: Request<Local>, post: Post): void {
    const { handlers } = this.options;
    if (id === undefined) {
      Reflect.apply(handlers[method], handlers, args);
      return;
    }
    const startedAt = performance.now();
    try {
      const result: unknown = Reflect.apply(handlers[method], handlers, args);
      if (result instanceof Promise) {
        result
          .then((value) => this.respond(post, id, startedAt, value))
          .catch((error) => this.respondWithError(post, id, startedAt, error));
      } else {
        this.respond(post, id, startedAt, result);
      }
    } catch (error) {
      this.respondWithError(post, id, startedAt, error);
    }
  }

  private respond(post: Post, id: number, startedAt: number, result: unknown): void {
    const ms = performance.now() - startedAt;
    if (result instanceof Transfer) post({ kind: "result", id, ms, value: result.value }, result.buffers);
    else post({ kind: "result", id, ms, value: result });
  }

  private respondWithError(post: Post, id: number, startedAt: number, error: unknown): void {
    const ms = performance.now() - startedAt;
    this.options.onHandlerError?.(error);
    post({ kind: "error", id, ms, error: serializeError(error, this.options.origin) });
  }

  /** Returns undefined if the call has timed out or was aborted. */
  private takePending(id: number): PendingCall | undefined {
    const call = this.pending.get(id);
    this.pending.delete(id);
    clearTimeout(call?.timer);
    return call;
  }
}

/** Resolves when a worker has sent its first message or has exited. */
const loading = new WeakMap<Worker, Promise<unknown>>();

/** Starts a worker thread that does not inherit the Node.js flags of this process. */
export function startWorker(
  url: URL,
  name: WorkerName,
  workerData: unknown,
  transferList: Transferable[] = [],
): Worker {
  const resourceLimits = heapLimitsOf(name);
  const options = { name, workerData, transferList, resourceLimits, execArgv: [] };
  const worker = trackLoading(() => new Worker(url, options));
  trackActivity(worker, name);
  loading.set(worker, new Promise((resolve) => worker.once("message", resolve).once("exit", resolve)));
  return worker;
}

/** Node can crash the whole process if a worker is terminated while it loads modules, so this waits first. */
export async function stopWorker(worker: Worker): Promise<void> {
  await loading.get(worker);
  await waitForChildOf(worker);
  await worker.terminate();
}

/** Reports an uncaught exception in a worker, and its exit. The listener must ignore an exit that it requested. */
export function onWorkerFailure(
  worker: Worker,
  { code, at }: ErrorOrigin,
  listener: (error: NodeError) => void,
): void {
  worker.on("error", (cause) => listener(new NodeError(code, { at, cause })));
  worker.on("exit", (exitCode) =>
    listener(new NodeError(code, { at, detail: `the thread exited with code ${exitCode}` })),
  );
}

/** Inside a worker, the port to the thread that started it. */
export function workerPort(): NonNullable<typeof parentPort> {
  return must(parentPort ?? undefined, "the parent port of a worker thread");
}
