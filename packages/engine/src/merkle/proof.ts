/**
 * Merkle proofs that a key has a given value, or no value. Verifying one needs only the state root and a
 * hasher, so light clients can do it.
 */
import {
  assertNever,
  type Brand,
  binary,
  byteAt,
  concatBytes,
  copyBytes,
  DIGEST_BYTES,
  type Digest,
  digestSchema,
  equalBytes,
  type Hasher,
  isRejection,
  type Result,
  reject,
  type ValueOf,
  variant,
} from "@touchmark/core";
import {
  bitAt,
  blindedKeyHashOf,
  EMPTY,
  isBlindedKey,
  isEmpty,
  isLeafDigest,
  type KeyHash,
  keyHashOf,
  keyHashSchema,
  leafDigest,
  nodeDigest,
  type StateRoot,
  TREE_DEPTH_MAX,
  valueHashOf,
  valueHashSchema,
} from "./digest.ts";

/**
 * T-7: the sibling digests along a path, starting at the root. Empty siblings are omitted. `filled` is a
 * bitmap with one bit per depth, most significant first, that is set if the sibling is not empty. Its
 * trailing zero bytes are omitted, so each path has exactly one encoding.
 */
export interface Path {
  readonly filled: Uint8Array;
  readonly siblings: Uint8Array;
}

export const pathFields = {
  filled: binary(0, TREE_DEPTH_MAX / 8),
  siblings: binary(0, TREE_DEPTH_MAX * DIGEST_BYTES),
} as const;

export function toPath(siblings: readonly Uint8Array[]): Path {
  const filled = new Uint8Array(TREE_DEPTH_MAX / 8);
  let bytes = 0;
  siblings.forEach((sibling, depth) => {
    if (isEmpty(sibling)) return;
    filled[depth >> 3] = byteAt(filled, depth >> 3) | (0x80 >> (depth & 7));
    bytes = (depth >> 3) + 1;
  });
  const present = siblings.filter((sibling) => !isEmpty(sibling));
  return { filled: copyBytes(filled, 0, bytes), siblings: concatBytes(...present) };
}

/** Checks that the path is canonical and returns its depth: one more than that of its deepest sibling. */
export function validatePath({ filled, siblings }: Path): Result<number, "PROOF_FORM"> {
  if (filled.length > TREE_DEPTH_MAX / 8 || filled.at(-1) === 0) {
    return reject("PROOF_FORM", { filledBytes: filled.length });
  }
  let depth = 0;
  let count = 0;
  for (let at = 0; at < 8 * filled.length; at++) {
    if (bitAt(filled, at) === 0) continue;
    depth = at + 1;
    count += 1;
  }
  if (siblings.length !== count * DIGEST_BYTES) {
    return reject("PROOF_FORM", { want: count * DIGEST_BYTES, got: siblings.length });
  }
  for (let at = 0; at < siblings.length; at += DIGEST_BYTES) {
    if (isEmpty(siblings.subarray(at, at + DIGEST_BYTES))) return reject("PROOF_FORM", { empty: at });
  }
  return depth;
}

/** The deepest non-empty sibling. */
export function lastSibling({ siblings }: Path): Uint8Array {
  return siblings.subarray(siblings.length - DIGEST_BYTES);
}

/** Computes the root from the digest at the end of a path. The path must have passed `validatePath`. */
export function computeRoot(
  hasher: Hasher,
  keyBits: Uint8Array,
  depth: number,
  end: Digest,
  path: Path,
): Digest {
  const { filled, siblings } = path;
  let digest = end;
  let offset = siblings.length;
  for (let at = depth - 1; at >= 0; at--) {
    const isPresent = at < 8 * filled.length && bitAt(filled, at) === 1;
    const sibling = isPresent ? siblings.subarray(offset - DIGEST_BYTES, offset) : EMPTY;
    if (isPresent) offset -= DIGEST_BYTES;
    const isRight = bitAt(keyBits, at) === 1;
    digest = isRight ? nodeDigest(hasher, sibling, digest) : nodeDigest(hasher, digest, sibling);
  }
  return digest;
}

/** T-21: holds the longest list of an account's currencies. */
const LIST_BYTES_MAX = 4_608;

export const stateProof = variant({
  /** The path ends at the key's leaf. T-14: the salt is that entry's own, never a neighbour's. */
  present: [0, { ...pathFields, salt: digestSchema }],
  /** T-8: the path ends at an empty subtree. */
  vacant: [1, pathFields],
  /** T-8: the path ends at another key's leaf, which is therefore the only leaf in that subtree. */
  occupied: [2, { ...pathFields, keyHash: keyHashSchema, valueHash: valueHashSchema }],
  /** T-19: the path ends at the leaf of a blinded key. */
  blinded: [3, { ...pathFields, salt: digestSchema, blinding: digestSchema }],
  /** T-19: the server states that a blinded key is absent. */
  unproven: [4, {}],
  /** T-21: the path ends at the leaf of a blinded list that lacks the key. Only `verifyEntryProof` accepts it. */
  unlisted: [
    5,
    { ...pathFields, salt: digestSchema, blinding: digestSchema, list: binary(1, LIST_BYTES_MAX) },
  ],
});

export type StateProof = ValueOf<typeof stateProof>;
export type PathProof = Exclude<StateProof, { readonly kind: "unproven" | "unlisted" }>;

export type ProofCode =
  /** The path is not canonically encoded. */
  | "PROOF_FORM"
  /** The claim is of presence and the proof of absence, or the reverse. */
  | "PROOF_OTHER_KIND"
  /** The leaf in an `occupied` proof is the key's own, or is not on the key's path. */
  | "PROOF_OTHER_LEAF"
  /** The proof implies a node with fewer than two leaves below it, which a valid tree never has (T-3). */
  | "PROOF_COLLAPSED"
  /** T-19: the claim is that a blinded key is absent, which no proof can show. */
  | "PROOF_BLINDED"
  | "PROOF_ROOT";

export interface Claim {
  readonly key: Uint8Array;
  /** The claimed value, or undefined to claim that the key is absent. */
  readonly value: Uint8Array | undefined;
}

/** A claim whose proof has been verified. */
export type ProvenClaim = Brand<Claim, "ProvenClaim">;

function sharesPrefix(a: KeyHash, b: KeyHash, depth: number): boolean {
  for (let at = 0; at < depth; at++) if (bitAt(a, at) !== bitAt(b, at)) return false;
  return true;
}

/** The digest that must be at the end of the path for the claim to be true. */
function terminalDigest(
  hasher: Hasher,
  keyHash: KeyHash,
  { value }: Claim,
  proof: PathProof,
  depth: number,
): Result<Digest, ProofCode> {
  if ((value !== undefined) !== (proof.kind === "present" || proof.kind === "blinded")) {
    return reject("PROOF_OTHER_KIND", { kind: proof.kind });
  }
  switch (proof.kind) {
    case "present":
    case "blinded":
      return value === undefined
        ? EMPTY
        : leafDigest(hasher, { keyHash, valueHash: valueHashOf(hasher, proof.salt, value) });
    case "vacant":
      return depth > 0 && isLeafDigest(lastSibling(proof)) ? reject("PROOF_COLLAPSED", { depth }) : EMPTY;
    case "occupied": {
      const isOther = !equalBytes(proof.keyHash, keyHash) && sharesPrefix(proof.keyHash, keyHash, depth);
      return isOther ? leafDigest(hasher, proof) : reject("PROOF_OTHER_LEAF", { depth });
    }
    default:
      return assertNever(proof);
  }
}

/** T-7, T-8: verifies a claim against a state root. */
export function verifyProof(
  hasher: Hasher,
  root: StateRoot,
  claim: Claim,
  proof: StateProof,
): Result<ProvenClaim, ProofCode> {
  const { key, value } = claim;
  if (isBlindedKey(key) && value === undefined) return reject("PROOF_BLINDED");
  if (proof.kind === "unproven" || proof.kind === "unlisted") {
    return reject("PROOF_OTHER_KIND", { kind: proof.kind });
  }

  const depth = validatePath(proof);
  if (isRejection(depth)) return depth;

  const keyHash =
    proof.kind === "blinded" ? blindedKeyHashOf(hasher, proof.blinding, key) : keyHashOf(hasher, key);
  const end = terminalDigest(hasher, keyHash, claim, proof, depth);
  if (isRejection(end)) return end;
  if (!equalBytes(computeRoot(hasher, keyHash, depth, end, proof), root)) {
    return reject("PROOF_ROOT", { depth });
  }

  // biome-ignore lint/nursery/noUnsafeTypeAssertion: the checks above establish the brand
  return claim as ProvenClaim;
}
