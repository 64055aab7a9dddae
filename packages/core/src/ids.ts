import {
  BECH32M_CHARACTERS_MAX,
  type Bech32mCode,
  bech32mLength,
  fromBech32m,
  toBech32m,
} from "./bech32m.ts";
import { binary, branded, type Schema, shaped, Writer } from "./codec/index.ts";
import { DIGEST_BYTES, type Digest, type Hasher, isDigest, lengthPrefixed, toDigest } from "./hash.ts";
import type { Brand } from "./util/brand.ts";
import { byteAt, copyBytes, u32ToBytes } from "./util/bytes.ts";
import { assert, isRejection, type Result, reject } from "./util/errors.ts";

/** The bech32m prefix of an id, such as "acct". Each ledger module chooses its prefixes. */
export type IdKind = string;

/** W-10: long enough to make collisions infeasible. */
export const ID_BYTES = 20;

/** An entity id. Ids of different kinds are different types. */
export type Id<Kind extends IdKind> = Brand<Uint8Array, `Id of ${Kind}`>;

function isId<Kind extends IdKind>(bytes: Uint8Array): bytes is Id<Kind> {
  return bytes.length === ID_BYTES;
}

export function toId<Kind extends IdKind>(_kind: Kind, bytes: Uint8Array): Id<Kind> {
  assert(isId<Kind>(bytes), `an id must be ${ID_BYTES} bytes`);
  return bytes;
}

export function idSchema<Kind extends IdKind>(kind: Kind): Schema<Id<Kind>> {
  assert(bech32mLength(kind, ID_BYTES) <= BECH32M_CHARACTERS_MAX, `id kind ${kind} is too long (W-11)`);
  return shaped(branded(binary(ID_BYTES), isId<Kind>), { kind: "id", of: kind, bytes: ID_BYTES });
}

/** W-10: starts the hash input of an id. Digests start with "touchmark/v1/" instead (W-9). */
const ID_TAG = lengthPrefixed("touchmark/v1-id");

/**
 * W-10: masks a public txid or timer id with the last 32 bytes of the signed transaction or the ledger secret.
 * `cause` is a digest that covers those bytes, so a sender cannot choose the result.
 */
export function idSeed(cause: Digest, secret: Uint8Array): Digest {
  const start = secret.length - DIGEST_BYTES;
  const seed = new Uint8Array(DIGEST_BYTES);
  for (let at = 0; at < DIGEST_BYTES; at++) seed[at] = byteAt(cause, at) ^ byteAt(secret, start + at);
  return toDigest(seed);
}

/** Reused for every id, because a preimage is too long for V8 to allocate cheaply. */
const PREIMAGE = new Writer();

/**
 * W-10: derives the id of a new entity, so that no user can choose it. `seed` identifies the transaction or
 * timer, and `item` distinguishes entities created by the same operation.
 */
export function deriveId<Kind extends IdKind>(
  hasher: Hasher,
  kind: Kind,
  seed: Digest,
  opIndex: number,
  item: number,
): Id<Kind> {
  const parts = [ID_TAG, lengthPrefixed(kind), seed, u32ToBytes(opIndex), u32ToBytes(item)];
  PREIMAGE.reset();
  for (const part of parts) PREIMAGE.append(part);
  return toId(kind, copyBytes(hasher.sha256(PREIMAGE.view()), 0, ID_BYTES));
}

export function idToText<Kind extends IdKind>(kind: Kind, id: Id<Kind>): string {
  return toBech32m(kind, id);
}

export type IdTextCode = Bech32mCode | "ID_KIND" | "ID_LENGTH";

/** Parses an id and rejects it if it is of a different kind. */
export function idFromText<Kind extends IdKind>(kind: Kind, text: string): Result<Id<Kind>, IdTextCode> {
  const parsed = fromBech32m(text);
  if (isRejection(parsed)) return parsed;
  if (parsed.prefix !== kind) return reject("ID_KIND", { want: kind, got: parsed.prefix });
  if (!isId<Kind>(parsed.bytes)) return reject("ID_LENGTH", { want: ID_BYTES, got: parsed.bytes.length });
  return parsed.bytes;
}

/** The digest of an encoded transaction. */
export type Txid = Brand<Digest, "Txid">;

function isTxid(bytes: Uint8Array): bytes is Txid {
  return isDigest(bytes);
}

export function toTxid(bytes: Uint8Array): Txid {
  assert(isTxid(bytes), `a txid must be ${DIGEST_BYTES} bytes`);
  return bytes;
}

export const digestSchema: Schema<Digest> = branded(binary(DIGEST_BYTES), isDigest);
export const txidSchema: Schema<Txid> = branded(binary(DIGEST_BYTES), isTxid);
