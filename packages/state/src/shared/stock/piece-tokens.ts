/** PC-2: the tokens of a batch's pieces, and the Merkle tree that binds each token to a serial number. */
import {
  concatBytes,
  DIGEST_BYTES,
  type Digest,
  equalBytes,
  fromBech32m,
  type Hasher,
  ID_BYTES,
  type Id,
  isRejection,
  toBech32m,
  toDigest,
  toId,
  u32ToBytes,
  utf8Length,
  utf8ToBytes,
} from "@touchmark/core";
import { digestAt, sliceRoot } from "@touchmark/engine";
import {
  PATTERN_MAX,
  PIECE_SECRET_BYTES,
  PIECE_TREE_DEPTH,
  PIECES_MAX,
  type SerialPattern,
} from "../../records/materials.ts";
import { SERIAL_BYTES_MAX } from "../../records/units.ts";
import { derive, deriveSeries, PAIR_BYTES } from "../warnings/piece-pages.ts";

/** What a piece's label carries. */
export interface PieceToken {
  readonly batch: Id<"lot">;
  readonly position: number;
  readonly secret: Uint8Array;
}

const TOKEN_PREFIX = "piece";
const SECRET_OFFSET = ID_BYTES + 2;

function tokenBytes({ batch, position, secret }: PieceToken): Uint8Array {
  return concatBytes(batch, Uint8Array.of(position >> 8, position & 255), secret);
}

export function tokenToText(token: PieceToken): string {
  return toBech32m(TOKEN_PREFIX, tokenBytes(token));
}

export function parseToken(text: string): PieceToken | undefined {
  const parsed = fromBech32m(text);
  if (isRejection(parsed) || parsed.prefix !== TOKEN_PREFIX) return undefined;
  const { bytes } = parsed;
  if (bytes.length !== SECRET_OFFSET + PIECE_SECRET_BYTES) return undefined;
  return {
    batch: toId("lot", bytes.slice(0, ID_BYTES)),
    position: new DataView(bytes.buffer, bytes.byteOffset).getUint16(ID_BYTES),
    secret: bytes.slice(SECRET_OFFSET),
  };
}

/** PC-4: the id that the piece has once it is a unit. */
export function unitOfPiece(hasher: Hasher, token: PieceToken): Id<"unit"> {
  return toId("unit", derive(hasher, "unit", tokenBytes(token)).slice(0, ID_BYTES));
}

export function serialListKey(hasher: Hasher, seed: Digest): Digest {
  return derive(hasher, "serials", seed);
}

export function patternSerial({ prefix, start, digits, suffix }: SerialPattern, position: number): string {
  return prefix + `${start + position}`.padStart(digits, "0") + suffix;
}

/** The last number in a serial number, with the text before and after it. */
const NUMBERED = /^(.*?)(\d{1,15})(\D*)$/s;

/** The pattern that starts at this serial number. */
export function patternFrom(serial: string): SerialPattern | undefined {
  const [, prefix = "", number, suffix = ""] =
    (serial.length <= SERIAL_BYTES_MAX && NUMBERED.exec(serial)) || [];
  if (number === undefined) return undefined;
  return { kind: "pattern", prefix, start: Number(number), digits: number.length, suffix };
}

/** The pattern that gives exactly these serial numbers, if the ledger can store one. */
export function patternOf(serials: readonly string[]): SerialPattern | undefined {
  const pattern = patternFrom(serials[0] ?? "");
  if (pattern === undefined) return undefined;
  const fits =
    utf8Length(pattern.prefix) <= PATTERN_MAX.prefix && utf8Length(pattern.suffix) <= PATTERN_MAX.suffix;
  return fits && serials.every((it, at) => it === patternSerial(pattern, at)) ? pattern : undefined;
}

function deriveSecrets(hasher: Hasher, seed: Digest, first: number, count: number): Uint8Array {
  return deriveSeries(hasher, derive(hasher, "secret", seed), first, count);
}

export function pieceSecret(hasher: Hasher, seed: Digest, position: number): Uint8Array {
  return deriveSecrets(hasher, seed, position, 1).slice(0, PIECE_SECRET_BYTES);
}

/** A leaf is the hash of 64 bytes: the secret, the serial's length, and the serial or its digest, then zeros. */
function writeLeaf(hasher: Hasher, pairs: Uint8Array, at: number, { secret, serial }: PieceLeaf): void {
  const bytes = utf8ToBytes(serial);
  const offset = at * PAIR_BYTES;
  pairs.set(secret, offset);
  pairs[offset + PIECE_SECRET_BYTES] = bytes.length;
  pairs.set(bytes.length > DIGEST_BYTES ? hasher.sha256(bytes) : bytes, offset + DIGEST_BYTES);
}

interface PieceLeaf {
  readonly secret: Uint8Array;
  readonly serial: string;
}

/** Consecutive pieces of a batch, with the siblings that lead to its root. */
export interface PieceSlice {
  readonly first: number;
  readonly pieces: readonly PieceLeaf[];
  readonly siblings: readonly Digest[];
}

export function verifyPieces(hasher: Hasher, root: Digest, { first, pieces, siblings }: PieceSlice): boolean {
  const pairs = new Uint8Array(pieces.length * PAIR_BYTES);
  for (const [at, piece] of pieces.entries()) writeLeaf(hasher, pairs, at, piece);
  const leaves = hasher.sha256Pairs(pairs);
  const items = pieces.map((_, at) => digestAt(leaves, at));
  const found = sliceRoot(hasher, { count: PIECES_MAX, first, items, siblings });
  return found !== undefined && equalBytes(found, root);
}

/**
 * The complete Merkle tree of one batch, from which slices are proven. Each leaf binds a piece's secret to its
 * serial number. The depth is always `PIECE_TREE_DEPTH`, and every stored level has an even number of nodes, so each
 * node has a sibling.
 */
export class PieceTree {
  readonly root: Digest;
  readonly serials: readonly string[];
  private readonly secrets: Uint8Array;
  private readonly levels: Uint8Array[] = [];

  constructor(hasher: Hasher, seed: Digest, serials: readonly string[]) {
    this.serials = serials;
    this.secrets = deriveSecrets(hasher, seed, 0, serials.length);
    const pairs = new Uint8Array(serials.length * PAIR_BYTES);
    for (const [at, serial] of serials.entries()) {
      writeLeaf(hasher, pairs, at, { secret: this.secretAt(at), serial });
    }
    let level = hasher.sha256Pairs(pairs);
    for (let depth = 0; depth < PIECE_TREE_DEPTH; depth++) {
      // The padding looks like any other sibling, so that a proof does not show the size of the batch.
      if (level.length % PAIR_BYTES !== 0) {
        level = concatBytes(level, derive(hasher, "padding", seed, u32ToBytes(depth)));
      }
      this.levels.push(level);
      level = hasher.sha256Pairs(level);
    }
    this.root = toDigest(level);
  }

  /** The pieces from `first` to `last`, inclusive. */
  slice(first: number, last: number): PieceSlice {
    const siblings: Digest[] = [];
    for (const [depth, level] of this.levels.entries()) {
      const left = first >> depth;
      const right = last >> depth;
      if (left % 2 === 1) siblings.push(digestAt(level, left - 1));
      if (right % 2 === 0) siblings.push(digestAt(level, right + 1));
    }
    const serials = this.serials.slice(first, last + 1);
    const pieces = serials.map((serial, at) => ({ secret: this.secretAt(first + at), serial }));
    return { first, pieces, siblings };
  }

  private secretAt(position: number): Uint8Array {
    return this.secrets.subarray(position * DIGEST_BYTES, position * DIGEST_BYTES + PIECE_SECRET_BYTES);
  }
}
