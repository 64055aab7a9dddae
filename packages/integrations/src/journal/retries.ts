/** Decides whether an error ends a request. */
import { ApiError, ClientError, InputError, TransactionError } from "@touchmark/client";
import type { Json } from "@touchmark/core";
import { APPROVAL_ENDED, APPROVAL_PENDING } from "@touchmark/tasks";
import { KEY_PENDING } from "@touchmark/tasks/files";
import { HttpError, toHttpError } from "../server/http-error.ts";
import type { AttemptResult, StoredRequest } from "./request-store.ts";

const RETRY_MIN_MS = 500;
const RETRY_MAX_MS = 60_000;
/** The delay before a retry is this share of the request's age. */
const RETRY_SHARE = 0.1;
/** A request that has had no effect for this long fails, so that it does not surprise its sender days later. */
const START_WITHIN_MS = 3_600_000;
const FAILURES_MAX = 10;
const TEMPORARY_REFUSALS = [
  "EXPIRED",
  "NOT_YET_VALID",
  "QUOTA",
  "BLOCK_FULL",
  "QUEUE_FULL",
  "RESUMING",
  "DAILY_BUDGET",
];
const FINAL_INPUT_ERRORS = [
  APPROVAL_ENDED,
  "TERMS_REQUIRED",
  "TERMS_CHANGED",
  "WARNING_UNACKNOWLEDGED",
  KEY_PENDING,
];
const INVALID_INPUT: readonly ClientError["code"][] = [
  "OPERATION_INVALID",
  "MEASUREMENT_INVALID",
  "MODEL_INVALID",
  "ADDRESS_INVALID",
  "CURSOR_INVALID",
  "GENESIS_INVALID",
  "FILE_CHANGED",
  "IDEMPOTENCY_KEY_REUSED",
];

function isTemporary(error: unknown): boolean {
  if (error instanceof TransactionError) return TEMPORARY_REFUSALS.includes(error.code);
  if (error instanceof ClientError) return !INVALID_INPUT.includes(error.code);
  if (error instanceof ApiError) return error.isRetryable;
  return error instanceof HttpError && error.status === 503;
}

function isRefusal(error: unknown): boolean {
  if (error instanceof TransactionError || error instanceof HttpError) return true;
  return error instanceof InputError && FINAL_INPUT_ERRORS.includes(error.code);
}

export function resultOfError(
  error: unknown,
  { status, response, created, failures, transactions }: StoredRequest,
  describe: (error: unknown) => Json,
): AttemptResult {
  const ageMs = Date.now() - Date.parse(created);
  const dueMs = Date.now() + Math.min(RETRY_MAX_MS, Math.max(RETRY_MIN_MS, Math.round(ageMs * RETRY_SHARE)));

  if (error instanceof InputError && error.code === APPROVAL_PENDING) {
    return { status: "awaiting_approval", response: describe(error), dueMs };
  }

  const hasEffects = transactions.length > 0;
  if (isTemporary(error) && (hasEffects || ageMs < START_WITHIN_MS)) return { status, response, dueMs };
  if (isRefusal(error) || !hasEffects) return { status: "failed", response: describe(error) };

  // The task may have done all its work, and then read from a node or an index that lags.
  if (failures < FAILURES_MAX) return { status, response, dueMs, failures: failures + 1 };
  const detail = `The task stopped after some of its transactions had executed. Check them before you send a new request. ${toHttpError(error)?.message ?? "The server's log has the cause."}`;
  return { status: "failed", response: describe(new HttpError(409, "PARTLY_COMPLETED", detail)) };
}
