import {
  addNanos,
  assert,
  Duration,
  deriveId,
  type Id,
  type IdKind,
  idSeed,
  isRejection,
  type Json,
  Nanos,
  portableHasher,
  portableVerifier,
  type Rejection,
  type Result,
  SECOND,
  SIGNATURE_BYTES,
  type Signer,
  type Txid,
  toJson,
  toTxid,
  validate,
} from "@touchmark/core";
import type { AsyncSigner } from "@touchmark/light";
import {
  decodeTransaction,
  draftTransaction,
  envelopeSchema,
  type Op,
  PARAMETERS,
  registry,
  signedItemOf,
  TRANSACTION_BYTES_MAX,
  type Transaction,
  type TransactionCode,
} from "@touchmark/state";
import { ClientError } from "../errors.ts";

const schema = envelopeSchema(registry);

/** A lookup is far quicker to type-check than `Extract` over all operations. */
type OpByKind = { readonly [Each in Op as Each["kind"]]: Each };

export type OpOf<Kind extends Op["kind"]> = OpByKind[Kind];
export type FieldsOf<Kind extends Op["kind"]> = Omit<OpOf<Kind>, "kind">;

/** N-82: creates an operation whose fields are checked at compile time. */
export function op<Kind extends Op["kind"]>(
  kind: Kind,
  fields: NoInfer<FieldsOf<Kind>>,
): NoInfer<OpOf<Kind>> {
  const operation: unknown = { ...fields, kind };
  assert(isOpOf(kind, operation), "operation has the wrong kind");
  return operation;
}

/** Checks only the kind. The schema validates the fields before signing. */
export function isOpOf<Kind extends Op["kind"]>(kind: Kind, value: unknown): value is OpOf<Kind> {
  return typeof value === "object" && value !== null && "kind" in value && value.kind === kind;
}

/** To retry, resend these bytes. Signing again would create a second transaction. */
export interface SignedTransaction {
  readonly txid: Txid;
  readonly bytes: Uint8Array;
  readonly chainId: string;
  /** The creation time. */
  readonly at: Nanos;
  /** The transaction expires after this time. */
  readonly validUntil: Nanos;
}

export interface BuilderOptions<Key extends AsyncSigner = Signer> {
  readonly chainId: string;
  readonly signer: Key;
  /** The participant to act for, if it is not the signer's own (L-8). */
  readonly for?: Id<"acct"> | undefined;
  /** How long the transaction stays valid. The default is 30 seconds. */
  readonly validFor?: Duration;
  /** Overrides the clock, for tests. */
  readonly now?: () => Nanos;
}

export const DEFAULT_VALIDITY = Duration.of(30n * SECOND);
const NANOS_IN_A_MILLISECOND = 1_000_000n;

/** After the clock is set back by more than this, `at` follows it. Otherwise every transaction would be NOT_YET_VALID. */
const CLOCK_STEP_MAX = SECOND;

/** The latest creation time, by chain id. */
const lastAt = new Map<string, bigint>();

/** The current time in nanoseconds, with random digits below the millisecond. */
function systemTime(): Nanos {
  const [random = 0] = crypto.getRandomValues(new Uint32Array(1));
  return Nanos.of(BigInt(Date.now()) * NANOS_IN_A_MILLISECOND + (BigInt(random) % NANOS_IN_A_MILLISECOND));
}

/**
 * N-82, L-4: the ledger refuses a second transaction with the same sender and `at` (creation time), so `at`
 * strictly increases for each chain within a process. Two processes rarely pick the same `at`, because its last
 * six digits are random.
 */
function nextAt(chainId: string, now: Nanos): Nanos {
  const last = lastAt.get(chainId) ?? 0n;
  const at = now > last || last - now > CLOCK_STEP_MAX ? now : Nanos.of(last + 1n);
  lastAt.set(chainId, at);
  return at;
}

/** Builds and signs transactions for one key on one chain. */
export class TransactionBuilder {
  private readonly options: BuilderOptions;

  constructor(options: BuilderOptions) {
    this.options = options;
  }

  build(...ops: readonly Op[]): SignedTransaction {
    const { digest, finish } = prepare(this.options, ops);
    return finish(this.options.signer.sign(digest));
  }
}

/** Like `TransactionBuilder.build`, for a key that may sign asynchronously. */
export async function buildTransaction(
  options: BuilderOptions<AsyncSigner>,
  ops: readonly Op[],
): Promise<SignedTransaction> {
  const { digest, finish } = prepare(options, ops);
  return finish(await options.signer.sign(digest));
}

/**
 * Validates a transaction, and returns the digest to sign and a function that completes it with the
 * signature.
 */
function prepare(options: BuilderOptions<AsyncSigner>, ops: readonly Op[]) {
  const { chainId, signer, validFor = DEFAULT_VALIDITY, now = systemTime } = options;
  const at = nextAt(chainId, now());
  const validUntil = addNanos(at, validFor);

  const unsigned = { chainId, for: options.for, at, validUntil, ops };
  const draft = { ...unsigned, sender: signer.publicKey, signature: new Uint8Array(SIGNATURE_BYTES) };
  const validated = validate(schema, draft);
  if (isRejection(validated)) throw invalid(ops, validated);

  const { digest, withSignature } = draftTransaction(schema, portableHasher, signer, unsigned);
  const finish = (signature: Uint8Array): SignedTransaction => {
    const bytes = withSignature(signature);
    if (bytes.length > TRANSACTION_BYTES_MAX) {
      const detail = `the transaction is ${bytes.length} bytes and the limit is ${TRANSACTION_BYTES_MAX}; split it into several`;
      throw new ClientError("OPERATION_INVALID", kindsOf(ops), detail);
    }
    return { txid: toTxid(portableHasher.sha256(bytes)), bytes, chainId, at, validUntil };
  };
  return { digest, finish };
}

function kindsOf(ops: readonly Op[]): string {
  return ops.map((it) => it.kind).join(", ") || "no operations";
}

function invalid(ops: readonly Op[], rejection: Rejection): ClientError {
  const field = `${rejection.data["path"] ?? ""}`.replace(/^(?:\.ops\[\d+\])?\./, "");
  const isLength = rejection.code === "CODEC_LENGTH" && field !== "";
  const detail = isLength ? `${field} is too long or too short` : rejection.toString();
  return new ClientError("OPERATION_INVALID", kindsOf(ops), detail);
}

/** Throws OPERATION_INVALID as `build` would, for callers that have side effects before they sign. */
export function requireValidOps(ops: readonly Op[]): void {
  for (const it of ops) {
    const validated = validate(registry.operationSchema, it);
    if (isRejection(validated)) throw invalid([it], validated);
  }
}

/** Parses signed bytes so that they can be resubmitted without the key. */
export function readTransaction(bytes: Uint8Array): Result<SignedTransaction, TransactionCode> {
  const decoded = decodeTransaction(schema, portableHasher, bytes);
  if (isRejection(decoded)) return decoded;
  const { txid, chainId, at, validUntil } = decoded;
  return { txid, bytes, chainId, at, validUntil };
}

/** W-10: the id of a record that an operation creates. `item` counts the ids that it has created before. */
export function createdId<Kind extends IdKind>(
  kind: Kind,
  { txid, bytes }: Pick<SignedTransaction, "txid" | "bytes">,
  opIndex = 0,
  item = 0,
): Id<Kind> {
  return deriveId(portableHasher, kind, idSeed(txid, bytes), opIndex, item);
}

export interface Defect {
  readonly code: string;
  readonly title: string;
}

/** N-154: finds a reason why no chain can ever execute these bytes. */
export function defectOf(bytes: Uint8Array): Defect | undefined {
  const decoded = decodeTransaction(schema, portableHasher, bytes);
  // A newer node may understand bytes that this client cannot decode.
  if (isRejection(decoded)) return undefined;
  if (!isSigned(decoded, bytes)) {
    return { code: "BAD_SIGNATURE", title: "The signature does not match the sender's key" };
  }
  if (decoded.validUntil <= addNanos(decoded.at, PARAMETERS.window.max)) return undefined;
  const title = `A transaction may be valid for at most ${PARAMETERS.window.max / SECOND} seconds`;
  return { code: "VALID_TOO_LONG", title };
}

/** Decodes a transaction for display and checks its signature. */
export function describeTransaction(
  bytes: Uint8Array,
): Result<{ readonly body: Json; readonly isSigned: boolean }, TransactionCode> {
  const decoded = decodeTransaction(schema, portableHasher, bytes);
  if (isRejection(decoded)) return decoded;
  return { body: toJson(schema, decoded), isSigned: isSigned(decoded, bytes) };
}

function isSigned(transaction: Transaction, bytes: Uint8Array): boolean {
  return portableVerifier.verify(signedItemOf(portableHasher, transaction, bytes));
}
