/**
 * L-2: the transaction format. A transaction is one tuple whose last field is the signature. The signature
 * covers the bytes before it, so signing and verifying never re-encode.
 */
import {
  assert,
  binary,
  type CodecCode,
  concatBytes,
  copyBytes,
  decode,
  decodeFirst,
  encode,
  type Hasher,
  type Id,
  idSchema,
  isRejection,
  list,
  Nanos,
  optional,
  type Result,
  reject,
  type Schema,
  SIGNATURE_BYTES,
  type SignedItem,
  type Signer,
  type Txid,
  text,
  toTxid,
  tuple,
} from "@touchmark/core";
import { chainDigest } from "./module.ts";
import type { Named } from "./named.ts";
import type { Registry } from "./registry.ts";

export const TRANSACTION_BYTES_MAX = 64 * 1024;
export const OPS_MAX = 64;
export const CHAIN_ID_BYTES_MAX = 64;
const KEY_BYTES = 32;
/** The encoded size of the signature field, including its header. */
const SIGNATURE_FIELD_BYTES = 2 + SIGNATURE_BYTES;

export interface Envelope<Op extends Named = Named> {
  readonly chainId: string;
  readonly sender: Uint8Array;
  /** The participant to act for under a delegation (L-8). */
  readonly for: Id<"acct"> | undefined;
  /** The sender's timestamp. It is also the nonce: a sender can use each value only once (L-4). */
  readonly at: Nanos;
  readonly validUntil: Nanos;
  readonly ops: readonly Op[];
  readonly signature: Uint8Array;
}

export interface Transaction extends Envelope {
  readonly txid: Txid;
  /** The encoded size. */
  readonly bytes: number;
}

/** The fields of a transaction that consensus uses. */
export interface TransactionMetadata {
  readonly txid: Txid;
  readonly sender: Uint8Array;
  readonly validUntil: Nanos;
  readonly bytes: number;
}

export type TransactionCode = CodecCode | "TRANSACTION_TOO_LONG";

const HEADER_FIELDS = {
  chainId: text(1, CHAIN_ID_BYTES_MAX),
  sender: binary(KEY_BYTES),
  for: optional(idSchema("acct")),
  at: Nanos.schema,
  validUntil: Nanos.schema,
};

export function envelopeSchema(registry: Pick<Registry, "operationSchema">): Schema<Envelope> {
  return tuple({
    ...HEADER_FIELDS,
    ops: list(registry.operationSchema, 1, OPS_MAX),
    signature: binary(SIGNATURE_BYTES),
  });
}

/** L-2: decodes and validates a transaction. Does not verify its signature. */
export function decodeTransaction(
  schema: Schema<Envelope>,
  hasher: Hasher,
  bytes: Uint8Array,
): Result<Transaction, TransactionCode> {
  if (bytes.length > TRANSACTION_BYTES_MAX) return reject("TRANSACTION_TOO_LONG", { bytes: bytes.length });
  const envelope = decode(schema, bytes);
  if (isRejection(envelope)) return envelope;
  const { chainId, sender, at, validUntil, ops, signature } = envelope;
  const txid = toTxid(hasher.sha256(bytes));
  return { chainId, sender, for: envelope.for, at, validUntil, ops, signature, txid, bytes: bytes.length };
}

/**
 * The bytes that start every transaction of a chain: the header of a seven-field tuple, the chain id and the
 * header of the sender key.
 */
export function transactionPrefix(chainId: string): Uint8Array {
  return concatBytes(
    Uint8Array.of(0x97),
    encode(text(1, CHAIN_ID_BYTES_MAX), chainId),
    Uint8Array.of(0xc4, KEY_BYTES),
  );
}

/**
 * Reads the claimed sender without decoding. Returns undefined unless the bytes start with the chain's
 * `transactionPrefix`.
 */
export function senderOf(prefix: Uint8Array, bytes: Uint8Array): Uint8Array | undefined {
  const end = prefix.length + KEY_BYTES;
  if (bytes.length < end || !prefix.every((byte, at) => byte === bytes[at])) return undefined;
  return copyBytes(bytes, prefix.length, end);
}

const { validUntil: validUntilSchema, ...LEADING_FIELDS } = HEADER_FIELDS;
const SKIPPED = Object.values(LEADING_FIELDS);

/** Reads the fields up to `validUntil` and returns it. */
const validUntilReader: Pick<Schema<Nanos>, "read"> = {
  read(reader) {
    reader.listLength();
    for (const field of SKIPPED) field.read(reader);
    return validUntilSchema.read(reader);
  },
};

/** Reads `validUntil` in constant time, without validating the operations. */
export function validUntilOf(bytes: Uint8Array): Nanos | undefined {
  const validUntil = decodeFirst(validUntilReader, bytes);
  return isRejection(validUntil) ? undefined : validUntil;
}

export interface OperationsHeader {
  readonly count: number;
  /** The wire number of the first operation. */
  readonly first: number;
}

const operationsHeaderReader: Pick<Schema<OperationsHeader>, "read"> = {
  read(reader) {
    validUntilReader.read(reader);
    const count = reader.listLength();
    reader.listLength();
    return { count, first: reader.integer() };
  },
};

/** Reads the start of the operations in constant time, without validating them. */
export function operationsHeaderOf(bytes: Uint8Array): OperationsHeader | undefined {
  const header = decodeFirst(operationsHeaderReader, bytes);
  return isRejection(header) ? undefined : header;
}

export function toMetadata({ txid, sender, validUntil, bytes }: Transaction): TransactionMetadata {
  return { txid, sender, validUntil, bytes };
}

function signedDigest(hasher: Hasher, chainId: string, bytes: Uint8Array): Uint8Array {
  const unsigned = bytes.subarray(0, bytes.length - SIGNATURE_FIELD_BYTES);
  return chainDigest({ hasher, chainId }, "transaction", unsigned);
}

/** L-2: the signature check for a decoded transaction and its original bytes. */
export function signedItemOf(hasher: Hasher, transaction: Transaction, bytes: Uint8Array): SignedItem {
  return {
    algorithm: "ed25519",
    publicKey: transaction.sender,
    message: signedDigest(hasher, transaction.chainId, bytes),
    signature: transaction.signature,
  };
}

export type Unsigned<Op extends Named = Named> = Omit<Envelope<Op>, "sender" | "signature">;

/** A transaction that lacks only its signature. */
export interface TransactionDraft {
  /** The message to sign. */
  readonly digest: Uint8Array;
  withSignature(signature: Uint8Array): Uint8Array;
}

export function draftTransaction(
  schema: Schema<Envelope>,
  hasher: Hasher,
  signer: Omit<Signer, "sign">,
  unsigned: Unsigned,
): TransactionDraft {
  assert(signer.algorithm === "ed25519", "transactions must be signed with Ed25519");
  const draft = { ...unsigned, sender: signer.publicKey, signature: new Uint8Array(SIGNATURE_BYTES) };
  const bytes = encode(schema, draft);
  return {
    digest: signedDigest(hasher, unsigned.chainId, bytes),
    withSignature: (signature) => concatBytes(bytes.subarray(0, bytes.length - SIGNATURE_BYTES), signature),
  };
}

export function signTransaction(
  schema: Schema<Envelope>,
  hasher: Hasher,
  signer: Signer,
  unsigned: Unsigned,
): Uint8Array {
  const draft = draftTransaction(schema, hasher, signer, unsigned);
  return draft.withSignature(signer.sign(draft.digest));
}
