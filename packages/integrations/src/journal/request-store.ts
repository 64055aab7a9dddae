/** The requests of all replicas. A row is never deleted, because it is the audit record and binds its idempotency key. */
import { createHash, randomBytes } from "node:crypto";
import { marks, numberIn, queryNamed, type Row, type Sql, textIn } from "@touchmark/client/native";
import { type Json, must } from "@touchmark/core";
import { HttpError } from "../server/http-error.ts";
import type { SharedDatabase } from "../server/shared-database.ts";
import { TRANSACTIONS_TABLE, transactionsOf } from "./transactions.ts";

const STATUSES = ["running", "awaiting_approval", "succeeded", "failed", "requires_signature"] as const;

export interface NewRequest {
  readonly idempotencyKey: string;
  readonly task: string;
  readonly body: Json;
}

export interface StoredRequest extends NewRequest {
  readonly id: string;
  /** The name of the API key. */
  readonly caller: string;
  readonly status: (typeof STATUSES)[number];
  readonly response: Json | undefined;
  /** The ids of the transactions that have executed. A failed request can have some. */
  readonly transactions: readonly string[];
  /** An ISO 8601 time. */
  readonly created: string;
  /** The fencing token: only the latest attempt can store a step or a result. */
  readonly attempt: number;
  /** How many attempts have ended with an error that may be permanent. */
  readonly failures: number;
  /** How many attempts in a row, before this one, have lost their lease without a result. */
  readonly crashes: number;
}

export interface AttemptResult extends Pick<StoredRequest, "status" | "response"> {
  readonly failures?: number;
  /** When to run the request again. Without it, the result is final. */
  readonly dueMs?: number;
}

/** Another replica takes over a request whose lease has not been renewed for this long. */
export const LEASE_MS = 6_000;
export const UNFINISHED_PER_KEY_MAX = 1_000;
export const CRASHES_MAX = 5;
/** A crash interrupts every running request. After this many, they run one at a time, so that only the cause fails. */
const SHARED_CRASHES_MAX = 2;
const ID_BYTES = 16;
const ERASED_PER_STATEMENT = 500;
const AUDIT_INPUT_CHARACTERS = 2_000;

/** `due_ms` is the end of the lease or of the retry delay. It is NULL once the request has finished. */
const TABLE = `CREATE TABLE IF NOT EXISTS requests (
  seq BIGINT NOT NULL UNIQUE, id TEXT PRIMARY KEY, caller TEXT NOT NULL, idempotency_key TEXT NOT NULL,
  digest TEXT NOT NULL, task TEXT NOT NULL, created TEXT NOT NULL, status TEXT NOT NULL DEFAULT 'running',
  attempt BIGINT NOT NULL DEFAULT 0, failures BIGINT NOT NULL DEFAULT 0, due_ms BIGINT, finished_ms BIGINT,
  unended_attempts BIGINT NOT NULL DEFAULT 0, body TEXT, response TEXT, UNIQUE (caller, idempotency_key));
  CREATE INDEX IF NOT EXISTS requests_due ON requests (due_ms) WHERE due_ms IS NOT NULL;
  CREATE INDEX IF NOT EXISTS requests_unfinished ON requests (caller, due_ms) WHERE due_ms IS NOT NULL;
  CREATE INDEX IF NOT EXISTS requests_retained ON requests (finished_ms) WHERE body IS NOT NULL;
  CREATE INDEX IF NOT EXISTS requests_caller ON requests (caller, seq)`;

/** A client may order the members of an object differently when it repeats a request. */
function sortMembers(_: string, value: unknown): unknown {
  if (typeof value !== "object" || value === null || Array.isArray(value)) return value;
  return Object.fromEntries(Object.entries(value).toSorted(([a], [b]) => (a < b ? -1 : 1)));
}

export class RequestStore {
  private readonly shared: SharedDatabase;

  private constructor(shared: SharedDatabase) {
    this.shared = shared;
  }

  static async open(shared: SharedDatabase): Promise<RequestStore> {
    await shared.define(`${TABLE}; ${TRANSACTIONS_TABLE}`);
    return new RequestStore(shared);
  }

  /** Stores a request, unless it repeats an earlier one. */
  add(
    caller: string,
    { idempotencyKey, task, body }: NewRequest,
  ): Promise<{ id: string; isReplay: boolean }> {
    const digest = createHash("sha256")
      .update(JSON.stringify([task, body], sortMembers))
      .digest("hex");

    return this.shared.transaction(async (sql) => {
      const byKey = "SELECT id, digest FROM requests WHERE caller = ? AND idempotency_key = ?";
      const [first] = await sql.query(byKey, [caller, idempotencyKey]);
      if (first?.["digest"] === digest) return { id: textIn(first, "id"), isReplay: true };
      if (first !== undefined) {
        const detail = `This Idempotency-Key belongs to ${first["id"]}, which has another task or body. Use a new key for a new request.`;
        throw new HttpError(422, "IDEMPOTENCY_KEY_REUSED", detail);
      }

      const count = "SELECT count(*) AS size FROM requests WHERE caller = ? AND due_ms IS NOT NULL";
      const [queue = {}] = await sql.query(count, [caller]);
      if (numberIn(queue, "size") >= UNFINISHED_PER_KEY_MAX) {
        const detail = `This API key has ${UNFINISHED_PER_KEY_MAX} unfinished requests. Repeat this one later.`;
        throw new HttpError(429, "QUEUE_FULL", detail);
      }

      const id = `req_${randomBytes(ID_BYTES).toHex()}`;
      await sql.query(
        `INSERT INTO requests (seq, id, caller, idempotency_key, digest, task, body, created, due_ms)
         VALUES ((SELECT coalesce(max(seq), 0) + 1 FROM requests), ?, ?, ?, ?, ?, ?, ?, ?)`,
        [
          id,
          caller,
          idempotencyKey,
          digest,
          task,
          JSON.stringify(body),
          new Date().toISOString(),
          Date.now(),
        ],
      );
      return { id, isReplay: false };
    });
  }

  async get(caller: string, id: string): Promise<StoredRequest | undefined> {
    const [row] = await this.shared.query("SELECT * FROM requests WHERE id = ? AND caller = ?", [id, caller]);
    if (row?.["body"] !== null) return row && (await this.requestOf(row));
    const detail = `The request ${id} ended with the status ${row["status"]}, and its result is no longer stored. It was not run again.`;
    throw new HttpError(410, "REQUEST_EXPIRED", detail);
  }

  /** Starts a new attempt at the request that has been due the longest. */
  async claim(
    exceptCallers: readonly string[],
    nowMs: number,
    running: readonly StoredRequest[] = [],
  ): Promise<StoredRequest | undefined> {
    // The list must not be empty.
    const except = ["", ...exceptCallers];
    const isIsolating = running.some((it) => it.crashes >= SHARED_CRASHES_MAX);
    const isolation = isIsolating ? `AND unended_attempts < ${SHARED_CRASHES_MAX}` : "";
    const [row] = await this.shared.transaction((sql) =>
      sql.query(
        `UPDATE requests SET attempt = attempt + 1, unended_attempts = unended_attempts + 1, due_ms = ?
         WHERE id = (SELECT id FROM requests WHERE due_ms <= ? AND caller NOT IN (${marks(except)}) ${isolation}
         ORDER BY due_ms LIMIT 1) RETURNING *`,
        [nowMs + LEASE_MS, nowMs, ...except],
      ),
    );
    return row && (await this.requestOf(row));
  }

  /** Throws if the attempt has ended, or if a later one has started. */
  async renewLease(sql: Sql, { id, attempt }: StoredRequest): Promise<void> {
    const statement = "UPDATE requests SET due_ms = ? WHERE id = ? AND attempt = ? RETURNING id";
    if ((await sql.query(statement, [Date.now() + LEASE_MS, id, attempt])).length === 0) {
      throw new HttpError(503, "LEASE_LOST", "A later attempt has taken over the request");
    }
  }

  /** Throws instead of storing a final result while one of the request's transactions may still execute. */
  endAttempt(request: StoredRequest, result: AttemptResult): Promise<void> {
    const { status, response, dueMs, failures = request.failures } = result;
    const isFinal = dueMs === undefined;
    return this.shared.transaction(async (sql) => {
      await this.renewLease(sql, request);
      if (isFinal && (await transactionsOf(sql, request.id)).pending.length > 0) {
        throw new Error("a transaction has no proven outcome yet");
      }
      await queryNamed(
        sql,
        `UPDATE requests SET attempt = attempt + 1, status = :status, response = :response, failures = :failures,
         due_ms = :dueMs, finished_ms = :finishedMs, unended_attempts = 0 WHERE id = :id`,
        {
          status,
          response: JSON.stringify(response),
          failures,
          dueMs,
          finishedMs: isFinal ? Date.now() : undefined,
          id: request.id,
        },
      );
      if (isFinal) await sql.query("DELETE FROM run_entries WHERE request = ?", [request.id]);
    });
  }

  /** Erases the bodies and responses of some requests that finished before a time. Returns how many. */
  async erase(beforeMs: number): Promise<number> {
    const statement = `UPDATE requests SET body = NULL, response = NULL WHERE id IN (
      SELECT id FROM requests WHERE finished_ms < ? AND body IS NOT NULL LIMIT ${ERASED_PER_STATEMENT}) RETURNING id`;
    return (await this.shared.transaction((sql) => sql.query(statement, [beforeMs]))).length;
  }

  /** The audit records before a position, newest first. */
  async audit(before: number, limit: number, caller: string | undefined) {
    const rows = await this.shared.query(
      `SELECT seq, id, caller, idempotency_key, task, created, status, substr(body, 1, ${AUDIT_INPUT_CHARACTERS}) AS input
       FROM requests WHERE seq < ? ${caller === undefined ? "" : "AND caller = ?"} ORDER BY seq DESC LIMIT ?`,
      caller === undefined ? [before, limit] : [before, caller, limit],
    );
    const recordOf = async (row: Row) => ({
      cursor: textIn(row, "seq"),
      ...(await this.summaryOf(row)),
      input: textIn(row, "input"),
    });
    return await Promise.all(rows.map(recordOf));
  }

  private async summaryOf(row: Row) {
    const status = STATUSES.find((it) => it === row["status"]);
    return {
      id: textIn(row, "id"),
      created: textIn(row, "created"),
      caller: textIn(row, "caller"),
      idempotencyKey: textIn(row, "idempotency_key"),
      task: textIn(row, "task"),
      status: must(status, "the status of a request"),
      transactions: (await transactionsOf(this.shared, textIn(row, "id"))).executed,
    };
  }

  private async requestOf(row: Row): Promise<StoredRequest> {
    return {
      ...(await this.summaryOf(row)),
      body: JSON.parse(textIn(row, "body")),
      response: row["response"] === null ? undefined : JSON.parse(textIn(row, "response")),
      attempt: numberIn(row, "attempt"),
      failures: numberIn(row, "failures"),
      crashes: Math.max(0, numberIn(row, "unended_attempts") - 1),
    };
  }
}
