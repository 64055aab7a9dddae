import { getProblem, PROBLEMS, urlOf } from "@touchmark/api";
import { ApiError, ClientError, type ClientErrorCode, InputError, TransactionError } from "@touchmark/client";
import { KeyFileError, ModuleError } from "@touchmark/client/native";
import { closestMatch, OutOfRange } from "@touchmark/core";
import { DevnetError } from "@touchmark/devnet/errors";

/** Exit codes. They are documented in docs/guide/cli.md. */
export const EXIT = {
  ok: 0,
  internal: 1,
  /** An unknown command or an invalid argument. */
  usage: 2,
  /** The transaction was rejected, refused or expired. */
  refused: 3,
  /** No node gave a valid response. */
  unreachable: 4,
  /** The transaction's outcome is not known yet. */
  pending: 5,
  notFound: 6,
  /** A problem with a key file or its passphrase. */
  key: 7,
  /** The devnet failed to start, or one of its nodes exited. */
  network: 8,
  /** A response failed verification. */
  unproven: 9,
  /** A load test missed a target. */
  missed: 10,
  /** The authenticity result of a unit is anything other than genuine. */
  notGenuine: 11,
  /** Sign-in failed, or the caller may not read this. */
  denied: 12,
} as const;

/** `touchmark node doctor` uses the exit codes of monitoring plug-ins instead, where this means "could not check". */
export const DOCTOR_UNKNOWN = 3;

export type ExitCode = (typeof EXIT)[keyof typeof EXIT];

/** An expected failure, printed as a code, a message and advice. */
export class CliError extends Error {
  override readonly name = "CliError";
  readonly code: string;
  readonly exit: ExitCode;
  /** What to do next. */
  readonly advice: string;

  constructor(code: string, exit: ExitCode, message: string, advice: string, cause?: unknown) {
    super(message, { cause });
    this.code = code;
    this.exit = exit;
    this.advice = advice;
  }
}

export function usageError(message: string, advice: string, cause?: unknown): CliError {
  return new CliError("USAGE", EXIT.usage, message, advice, cause);
}

export function notFoundError(
  message: string,
  advice = "Check the id, and that you are using the right network.",
  code = "RECORD_NOT_FOUND",
): CliError {
  return new CliError(code, EXIT.notFound, message, advice);
}

/** The text to append to "unknown NAME", if one of the known names is similar. */
export function didYouMean(name: string, known: readonly string[]): string {
  const similar = closestMatch(name, known);
  return similar === undefined ? "" : ` (did you mean ${similar}?)`;
}

const CLIENT_EXITS: Readonly<Record<string, ExitCode>> = {
  NODE_UNREACHABLE: EXIT.unreachable,
  NODE_TIMEOUT: EXIT.unreachable,
  TLS_CERTIFICATE: EXIT.unreachable,
  RESPONSE_MALFORMED: EXIT.unreachable,
  RESPONSE_TOO_LARGE: EXIT.unreachable,
  ADDRESS_INVALID: EXIT.usage,
  OPERATION_INVALID: EXIT.usage,
  MODEL_INVALID: EXIT.usage,
  TRANSACTION_INVALID: EXIT.usage,
  OUTCOME_PENDING: EXIT.pending,
  BUDGET_EXCEEDED: EXIT.pending,
  IDEMPOTENCY_KEY_REUSED: EXIT.usage,
  MEASUREMENT_INVALID: EXIT.usage,
  CURSOR_INVALID: EXIT.usage,
  EVENTS_WITHHELD: EXIT.unproven,
  FEED_GAP: EXIT.unreachable,
  THREAD_UNAVAILABLE: EXIT.unreachable,
  UNPROVEN: EXIT.unproven,
  STALE: EXIT.unproven,
  TRUST_EXPIRED: EXIT.unproven,
  WITNESSES_DISAGREE: EXIT.unproven,
  SIGNERS_RETIRED: EXIT.unproven,
  CHANNEL_SIGNERS_RETIRED: EXIT.unproven,
  TRUST_STORE_DAMAGED: EXIT.usage,
  TRUST_CONFLICT: EXIT.unproven,
  CHAIN_OUTDATED: EXIT.usage,
  CLIENT_OUTDATED: EXIT.usage,
  FORMAT_UNSUPPORTED: EXIT.usage,
  GENESIS_INVALID: EXIT.usage,
  FILE_NOT_REGULAR: EXIT.usage,
  FILE_CHANGED: EXIT.usage,
  FILE_CORRUPT: EXIT.unproven,
  FILE_UNDER_REPLICATED: EXIT.unreachable,
  ABORTED: EXIT.unreachable,
} satisfies Record<ClientErrorCode, ExitCode>;

const CLIENT_ADVICE: Readonly<Record<string, string>> = {
  NODE_UNREACHABLE:
    "Check that the node is running, or choose another with --node URL. To start a local network, run `touchmark devnet`.",
  NODE_TIMEOUT: "Raise the limit, such as with --timeout 2m, or choose another node with --node URL.",
  OUTCOME_PENDING:
    "It may still execute, so do not pay in another way. Repeat this exact command, which resends the same transaction, or run `touchmark chain tx resolve`.",
  BUDGET_EXCEEDED:
    "The transaction may still execute, so do not pay in another way. Repeat this exact command after the wait. Ask for a higher budget with `touchmark governance request-limits`.",
  FILE_UNDER_REPLICATED:
    "Repeat this exact command. It waits for the copies, runs any remaining steps, and signs nothing twice. If the node is a follower with no connection to a validator, choose another with --node URL.",
  TRUST_EXPIRED:
    "Get the current fingerprint from a validator's operator, and run `touchmark config network trust FINGERPRINT`. To renew the trust automatically, save the network with --witness.",
  WITNESSES_DISAGREE:
    "Try again later. Otherwise get the current fingerprint from a validator's operator, and run `touchmark config network trust FINGERPRINT`.",
  SIGNERS_RETIRED:
    "Save the network with `touchmark config network add`, and name nodes that still have the file's blocks with --witness URL. Otherwise get a new proof, or check the record online.",
  TRUST_CONFLICT:
    "Rely on nothing from this chain. Send the output of `touchmark config network trust --json` to the validators' operators. Once they have explained it, continue with `touchmark config network trust FINGERPRINT`.",
  TRUST_STORE_DAMAGED: "Delete it, and run `touchmark config network trust FINGERPRINT`.",
  IDEMPOTENCY_KEY_REUSED: "Use a new --once value for a new request.",
  EVENTS_WITHHELD: "Sign in as a reader who may see them, use another node, or leave out --complete.",
} satisfies Partial<Record<ClientErrorCode, string>>;

const PORT_ADVICE =
  "Check that the URL has the API's port. By default that is 7702, while 7701 is for peers and 7703 for metrics.";

/** Advice for a port that accepts connections, but does not speak the URL's protocol. */
function protocolAdvice({ code, subject: url, cause }: ClientError): string | undefined {
  if (code !== "NODE_UNREACHABLE" || !(cause instanceof Error)) return undefined;
  const inner = cause.cause;
  const reason = typeof inner === "object" && inner !== null && "code" in inner ? String(inner.code) : "";
  if (/^EPROTO$|^ERR_SSL_/.test(reason)) {
    return `The TLS handshake failed. If the node has no certificate, use ${url.replace("https:", "http:")}.`;
  }
  if (!/^ECONNRESET$|^HPE_/.test(reason)) return undefined;
  const tls = url.startsWith("http:") ? "\nIf the node has a TLS certificate, use https://." : "";
  return `The port is open, but sent no HTTP response.\n${PORT_ADVICE}${tls}`;
}

const API_ADVICE: ReadonlyMap<string, string> = new Map([
  ["ROUTE_NOT_FOUND", `${PORT_ADVICE}\nIf it has, the node may run an older release.`],
  [
    "CHAIN_MISMATCH",
    "Choose a node of your chain with --node URL. To use this node's chain, pass --network, --channel or --trust GENESIS.",
  ],
  [
    "ACCESS_DENIED",
    "Pass --as with the key of one of its parties. The node's operator can pass an API key with --api-key-file.",
  ],
  [
    "SIGN_IN_DENIED",
    "Pass --as with the current key of a participant, or a session key granted with --read true.",
  ],
  [
    "SIGN_IN_SIGNATURE",
    "Pass the node's published URL with --node. If you did, its proxy changes the Host header.",
  ],
  [
    "API_KEY_INVALID",
    "An API key works only on the node that issued it, which must be the first --node. Its operator can run `touchmark node admin api-key issue NAME`.",
  ],
]);

function exitCodeFor(error: ApiError): ExitCode {
  if (error.status === 401 || error.status === 403) return EXIT.denied;
  if (error.status === 404) return EXIT.notFound;
  return error.isRetryable ? EXIT.unreachable : EXIT.refused;
}

const INPUT_EXITS: ReadonlyMap<string, ExitCode> = new Map([
  ["USAGE", EXIT.usage],
  ["MALFORMED_INPUT", EXIT.usage],
  ["AMBIGUOUS", EXIT.usage],
  ["CANCELLED", EXIT.usage],
  ["NOT_FOUND", EXIT.notFound],
  ["OUTCOME_PENDING", EXIT.pending],
  ["VERIFIER_UNAVAILABLE", EXIT.unreachable],
  ["TAP_INVALID", EXIT.notGenuine],
  ["TAP_UNPROVEN", EXIT.notGenuine],
]);

const FLAG_ADVICE: ReadonlyMap<string, string> = new Map([
  ["NOT_YOURS", "Choose another key with --as."],
  ["MAIN_CHAIN_ONLY", "Leave out --channel."],
  ["CHANNEL_ONLY", "Choose the channel with --channel NAME."],
  ["NOT_DELEGATED", "Leave out --for to act for yourself."],
]);

const NOT_SIGNED = "This transaction was not signed, because a preview found the refusal.";

function withFlagAdvice({ code, advice }: InputError | TransactionError): string {
  return `${advice} ${FLAG_ADVICE.get(code) ?? ""}`.trim();
}

/** Converts an expected failure for display. Returns undefined for an internal error. */
export function toCliError(error: unknown): CliError | undefined {
  if (error instanceof SuppressedError) return toCliError(error.error);
  if (error instanceof CliError) return error;
  if (error instanceof InputError) {
    return new CliError(
      error.code,
      INPUT_EXITS.get(error.code) ?? EXIT.refused,
      error.message,
      withFlagAdvice(error),
    );
  }

  if (error instanceof TransactionError) {
    const advice = `${withFlagAdvice(error)}\n${error.outcome.txid === undefined ? NOT_SIGNED : ""}`.trim();
    return new CliError(error.code, EXIT.refused, error.message, advice, error);
  }
  if (error instanceof ClientError) {
    const advice = protocolAdvice(error) ?? CLIENT_ADVICE[error.code] ?? error.advice;
    return new CliError(error.code, CLIENT_EXITS[error.code] ?? EXIT.usage, error.message, advice);
  }
  if (error instanceof ApiError) {
    const advice =
      API_ADVICE.get(error.code) ??
      PROBLEMS.get(error.code)?.advice ??
      `See ${urlOf(getProblem, { code: error.code })} on the node for details.`;
    return new CliError(error.code, exitCodeFor(error), error.message, advice);
  }

  if (error instanceof OutOfRange) {
    return usageError(
      `a value is out of range: ${error.message}`,
      "Check the amounts, quantities, durations and dates in the command.",
      error,
    );
  }

  if (error instanceof DevnetError) {
    return new CliError(error.code, EXIT.network, error.message, error.advice);
  }
  if (error instanceof ModuleError) return new CliError(error.code, EXIT.usage, error.message, error.advice);
  if (error instanceof KeyFileError) {
    const isMissing = error.code === "KEY_FILE_MISSING";
    const advice = isMissing ? "Run `touchmark key list` to see your keys." : error.advice;
    return new CliError(error.code, isMissing ? EXIT.notFound : EXIT.key, error.message, advice);
  }

  const isAccessDenied = error instanceof Error && "code" in error && error.code === "EACCES";
  if (isAccessDenied && "path" in error) {
    return usageError(
      `this user cannot access ${String(error.path)}`,
      "Check its owner and its permissions. Under sudo, a command runs as the owner of its --home.",
      error,
    );
  }
  return undefined;
}
