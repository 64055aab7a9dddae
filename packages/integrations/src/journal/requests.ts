/** Runs each stored request to its end, on whichever replica is free. */
import { EventEmitter } from "node:events";
import { readTransaction, systemTimer } from "@touchmark/client";
import { assert, isRejection, type Json, must } from "@touchmark/core";
import { isStepKey, type TaskClient } from "@touchmark/tasks/internal";
import { type ApiKey, activeKey } from "../server/api-keys.ts";
import { reasonOf } from "../server/background.ts";
import { HttpError } from "../server/http-error.ts";
import type { ServerContext } from "../server/integration.ts";
import { sharedRunStore } from "../server/run-store.ts";
import { withdrawAbandonedApprovals } from "./approvals.ts";
import {
  type AttemptResult,
  CRASHES_MAX,
  LEASE_MS,
  type NewRequest,
  RequestStore,
  type StoredRequest,
} from "./request-store.ts";
import { resultOfError } from "./retries.ts";
import { sharedSpool } from "./shared-spool.ts";
import { addTransaction, recordOutcome, requireActiveKey, transactionsOf } from "./transactions.ts";

export interface TaskRequest extends StoredRequest {
  /** Whether an earlier call had the same idempotency key. */
  readonly isReplay: boolean;
}

export interface RequestHandler {
  /** May run several times for one request. It must sign only through `client`, and let errors pass. */
  perform(
    client: TaskClient,
    request: StoredRequest,
  ): Promise<{ readonly status: "succeeded" | "requires_signature"; readonly response: Json }>;
  /** The response of a request that has failed or awaits an approval. */
  describe(error: unknown, request: StoredRequest): Json;
}

type Server = Pick<ServerContext, "shared" | "log" | "clientWith" | "background">;

/** Both limits apply to each replica. */
const RUNNING_MAX = 32;
export const RUNNING_PER_KEY_MAX = 8;
/** How often a replica looks for the changes of other replicas. */
const POLL_MS = 250;
const RENEW_MS = LEASE_MS / 4;
const WORK = "work";

export class Requests {
  private readonly server: Server;
  private readonly store: RequestStore;
  private readonly handler: RequestHandler;
  private readonly running = new Map<StoredRequest, Promise<void>>();
  /** Emits a request's id when an attempt ends, and `WORK` when another one may start. */
  private readonly changes = new EventEmitter().setMaxListeners(0);

  private constructor(server: Server, store: RequestStore, handler: RequestHandler) {
    this.server = server;
    this.store = store;
    this.handler = handler;
  }

  static async start(server: Server, handler: RequestHandler): Promise<Requests> {
    const requests = new Requests(server, await RequestStore.open(server.shared), handler);
    server.background("requests", (signal) => requests.dispatch(signal));
    server.background("approvals", (signal) =>
      withdrawAbandonedApprovals(server.shared, server.clientWith({ store: undefined, signal })),
    );
    return requests;
  }

  /** Stores the request, and waits up to `waitMs` while it is running. */
  async submit(caller: Pick<ApiKey, "name">, request: NewRequest, waitMs: number): Promise<TaskRequest> {
    const { id, isReplay } = await this.store.add(caller.name, request);
    if (!isReplay) this.changes.emit(WORK);
    return { ...must(await this.find(caller, id, waitMs, ["running"]), "the stored request"), isReplay };
  }

  /** Another key's request counts as missing. */
  async find(
    caller: Pick<ApiKey, "name">,
    id: string,
    waitMs = 0,
    waitWhile: readonly StoredRequest["status"][] = ["running", "awaiting_approval"],
  ): Promise<TaskRequest | undefined> {
    for (const deadlineMs = Date.now() + waitMs; ; await this.nextChange(id)) {
      const request = await this.store.get(caller.name, id);
      if (request === undefined || !waitWhile.includes(request.status) || Date.now() >= deadlineMs) {
        return request && { ...request, isReplay: false };
      }
    }
  }

  private async nextChange(name: string): Promise<void> {
    const changed = new AbortController();
    const wake = () => changed.abort();
    this.changes.on(name, wake);
    await systemTimer.sleep(POLL_MS, changed.signal);
    this.changes.off(name, wake);
  }

  private async dispatch(signal: AbortSignal): Promise<void> {
    try {
      while (!signal.aborted) {
        const changed = this.nextChange(WORK);
        const running = [...this.running.keys()];
        const callers = running.map((it) => it.caller);
        const busy = callers.filter(
          (name) => callers.filter((it) => it === name).length >= RUNNING_PER_KEY_MAX,
        );
        const request =
          callers.length < RUNNING_MAX ? await this.store.claim(busy, Date.now(), running) : undefined;
        if (request === undefined) await changed;
        else this.running.set(request, this.runWithLease(request, signal));
      }
    } finally {
      if (signal.aborted) await Promise.all(this.running.values());
    }
  }

  private async runWithLease(request: StoredRequest, stopped: AbortSignal): Promise<void> {
    const { shared, log } = this.server;
    const ended = new AbortController();
    const renew = () => this.store.renewLease(shared, request).catch((error: unknown) => ended.abort(error));
    const renewal = setInterval(renew, RENEW_MS);
    try {
      await this.store.endAttempt(
        request,
        await this.attempt(request, AbortSignal.any([stopped, ended.signal])),
      );
    } catch (error) {
      // The lease runs out, so a replica tries again.
      log.warn(`An attempt at ${request.id} stored no result: ${reasonOf(error)}`);
    } finally {
      clearInterval(renewal);
      ended.abort();
      this.running.delete(request);
      this.changes.emit(request.id);
      this.changes.emit(WORK);
    }
  }

  private async attempt(request: StoredRequest, signal: AbortSignal): Promise<AttemptResult> {
    const { shared, log } = this.server;
    try {
      const client = await this.clientFor(request, signal);
      // The task could fail before it reaches these steps again, which would leave their outcomes unknown.
      await this.finishPending(client, request);
      await requireActiveKey(shared, request.caller);
      if (request.crashes >= CRASHES_MAX) {
        const detail = `The server stopped during ${CRASHES_MAX} attempts at this request. Check its transactions and the server's log before you send a new request.`;
        throw new HttpError(409, "REQUEST_CRASHED", detail);
      }
      return await this.handler.perform(client, request).catch(async (error: unknown) => {
        // A worker can die while its transaction is pending. The failure could then not be stored, and the task would run again.
        if (error instanceof HttpError) await this.finishPending(client, request);
        throw error;
      });
    } catch (error) {
      if (signal.aborted) return { ...request, dueMs: Date.now() };
      const current = { ...request, transactions: (await transactionsOf(shared, request.id)).executed };
      const result = resultOfError(error, current, (it) => this.handler.describe(it, current));
      if (result.status === "running") log.warn(`${request.id}: ${reasonOf(error)}. Retrying.`);
      return result;
    }
  }

  private async finishPending({ submitter, signal }: TaskClient, request: StoredRequest): Promise<void> {
    const { shared } = this.server;
    const { pending } = await transactionsOf(shared, request.id);
    for (const transaction of pending.map(readTransaction)) {
      assert(!isRejection(transaction), "a stored transaction must be valid");
      await recordOutcome(shared, await submitter.submit(transaction, { signal }));
    }
  }

  private async clientFor(request: StoredRequest, signal: AbortSignal): Promise<TaskClient> {
    const { shared, clientWith } = this.server;
    const { id, caller } = request;
    const store = sharedRunStore(shared, {
      id,
      beforeChange: (sql) => this.store.renewLease(sql, request),
      async beforeStore(sql, key, { bytes }) {
        if (isStepKey(key)) await addTransaction(sql, id, caller, bytes);
      },
    });
    const capsCost = (await activeKey(shared, caller))?.limit !== undefined;
    return clientWith({
      store,
      spool: sharedSpool(clientWith({}).spool, store),
      signal,
      capsCost,
      idempotencyKey: id,
      onOutcome: (it) => recordOutcome(shared, it),
      // Otherwise each check for an approval would warn that the task has been resumed.
      ...(request.status === "awaiting_approval" && { onWarning: undefined }),
    });
  }
}
