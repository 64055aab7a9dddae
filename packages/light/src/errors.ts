/** The message and the advice for each error code. */
const MESSAGES = {
  NODE_UNREACHABLE: ["cannot connect to the node", "Check the URL and that the node is running."],
  NODE_TIMEOUT: ["the node did not respond in time", "Retry, or use another node."],
  TLS_CERTIFICATE: [
    "the node's TLS certificate is not trusted",
    "Check the URL. If the node uses a private CA, set NODE_EXTRA_CA_CERTS to the CA's PEM file.",
  ],
  RESPONSE_MALFORMED: ["unexpected response", "Check that the URL is a Touchmark node of this version."],
  RESPONSE_TOO_LARGE: ["the response is too large", "Request a smaller page, or use another node."],
  ADDRESS_INVALID: ["invalid node URL", "Use a URL without a path, such as http://127.0.0.1:7702."],
  OPERATION_INVALID: ["invalid operation", "Check the fields against docs/reference/operations.md."],
  TRANSACTION_INVALID: [
    "invalid transaction",
    "Check that the outbox holds the complete signed transaction for this idempotency key.",
  ],
  OUTCOME_PENDING: [
    "the transaction's outcome is not known yet",
    "It may still execute, so do not sign it again. Submit the same bytes later.",
  ],
  BUDGET_EXCEEDED: [
    "the nodes report that the sender's storage budget is used up",
    "The transaction may still execute, so do not sign it again. Submit the same bytes after the wait. The validators can raise the budget with a limits.set proposal.",
  ],
  IDEMPOTENCY_KEY_REUSED: [
    "the idempotency key belongs to a different request",
    "Use a new key for a new request.",
  ],
  CURSOR_INVALID: ["invalid cursor", "Use the form height.index, such as 12.1."],
  EVENTS_WITHHELD: [
    "the node withheld events",
    "Sign in as a reader who may see them, use another node, or accept withheld events with `onWithheld`.",
  ],
  FEED_GAP: ["the event feed skipped events", "Use another node."],
  UNPROVEN: ["verification failed", "Do not trust this data. Check the genesis file, or use another node."],
  CHAIN_OUTDATED: [
    "the chain has not activated this client's ledger version yet",
    "Use the previous release of Touchmark until the activation. The release archive does that by itself.",
  ],
  CLIENT_OUTDATED: [
    "this client is too old for the chain",
    "Install the current release of Touchmark. In a browser, reload the page.",
  ],
  STALE: ["the node's state is out of date", "Use another node, and check this computer's clock."],
  TRUST_EXPIRED: [
    "the trust in the validators has expired",
    "Get the current fingerprint from a validator's operator, and trust it. Witnesses can renew the trust automatically.",
  ],
  WITNESSES_DISAGREE: [
    "too few witnesses confirm the validators",
    "Try again later. Otherwise get the current fingerprint from a validator's operator, and trust it.",
  ],
  SIGNERS_RETIRED: [
    "not verified, because its signers are no longer validators and their keys may have leaked",
    "Verify it with witnesses that still have its blocks. Otherwise get a new proof, or check the record online.",
  ],
  CHANNEL_SIGNERS_RETIRED: [
    "not verified, because the channel's validators have changed and their old keys may have leaked",
    "Ask a member of the channel to publish the disclosure, or for a new file.",
  ],
  TRUST_CONFLICT: [
    "the chain contradicts what this client has verified",
    "Rely on nothing from this chain. Send the conflicting certificates to the validators' operators. Once they have explained it, trust the fingerprint that they give you.",
  ],
  TRUST_STORE_DAMAGED: [
    "the saved validator set is damaged",
    "Delete it, and trust the current fingerprint from a validator's operator.",
  ],
  FORMAT_UNSUPPORTED: [
    "unsupported format",
    "Use the version of Touchmark that created it, or start a new chain in a new directory.",
  ],
  GENESIS_INVALID: ["invalid genesis", "Correct the input, or get the genesis file from a validator."],
  ABORTED: ["the request was aborted", ""],
} as const;

export type LightErrorCode = keyof typeof MESSAGES;

/** An error that a package above this one defines. */
export type ErrorKind = readonly [code: string, message: string, advice: string];

/** A failure that the client detects itself: a network error, an invalid response or invalid input. */
export class ClientError extends Error {
  override readonly name = "ClientError";
  readonly code: string;
  /** What to do next. */
  readonly advice: string;
  /** What the error is about, such as a node's URL or a txid. */
  readonly subject: string;

  constructor(kind: LightErrorCode | ErrorKind, subject: string, detail?: string, options?: ErrorOptions) {
    const [code, message, advice] = typeof kind === "string" ? [kind, ...MESSAGES[kind]] : kind;
    super([message, subject, ...(detail === undefined ? [] : [detail])].join(": "), options);
    this.code = code;
    this.advice = advice;
    this.subject = subject;
  }
}

const TRUST_CODES: readonly LightErrorCode[] = [
  "TRUST_EXPIRED",
  "TRUST_CONFLICT",
  "TRUST_STORE_DAMAGED",
  "WITNESSES_DISAGREE",
  "SIGNERS_RETIRED",
  "CHANNEL_SIGNERS_RETIRED",
];

/** N-157: whether the client cannot rely on the validators. The data may be true, and another node will not help. */
export function isTrustError(error: unknown): boolean {
  return error instanceof ClientError && TRUST_CODES.some((it) => it === error.code);
}

/** N-83: whether a submission ended without an outcome, so that its transaction may still execute. */
export function isOutcomeUnknown(error: unknown): error is ClientError {
  return (
    error instanceof ClientError && (error.code === "OUTCOME_PENDING" || error.code === "BUDGET_EXCEEDED")
  );
}

/** N-81: an error response from a node, parsed from RFC 9457 problem details. */
export class ApiError extends Error {
  override readonly name = "ApiError";
  /** A stable error code. If the ledger refused a transaction, this is the ledger's code. */
  readonly code: string;
  /** The HTTP status. */
  readonly status: number;
  /** From the Retry-After header. */
  readonly retryAfterMs: number | undefined;
  /** N-155: false if the node claims that the submitted bytes can never execute. A node can lie about this. */
  readonly mayExecute: boolean;

  constructor({ code, status, title, detail, mayExecute = true }: ProblemDetails, retryAfterMs?: number) {
    super(detail === undefined || detail === "" ? title : `${title}: ${detail}`);
    this.code = code;
    this.status = status;
    this.mayExecute = mayExecute;
    this.retryAfterMs = retryAfterMs;
  }

  /** Whether the same request may succeed later. */
  get isRetryable(): boolean {
    return this.status >= 500 || RETRYABLE_STATUSES.includes(this.status);
  }
}

export interface ProblemDetails {
  readonly code: string;
  readonly status: number;
  readonly title: string;
  readonly detail: string | undefined;
  readonly mayExecute?: boolean;
}

/** Request Timeout, Too Early, Too Many Requests. */
const RETRYABLE_STATUSES: readonly number[] = [408, 425, 429];
