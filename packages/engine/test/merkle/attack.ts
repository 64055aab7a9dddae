import { concatBytes, decode, encode, type Hasher, isRejection, Prng, toDigest } from "@touchmark/core";
import {
  type Claim,
  type StateRoot,
  type StateTree,
  stateProof,
  toKeyHash,
  toValueHash,
  verifyProof,
} from "@touchmark/engine";
import type { PathProof } from "../../src/merkle/proof.ts";
import {
  bytesOf,
  type Change,
  chosenHasher,
  drawHash,
  drawKey,
  keyOf,
  keyWithHash,
  plainHash,
  SALT,
  saltedHashOf,
  toHex,
  treeOf,
} from "./world.ts";

/**
 * A fuzzer that mutates valid proofs. If a mutated proof verifies, its claim must be true and its bytes must
 * equal the tree's own proof. This rules out both false claims and non-canonical proofs.
 */
interface World {
  readonly tree: StateTree;
  /** The stored values, by key hash. */
  readonly values: ReadonlyMap<string, Uint8Array>;
  readonly keys: readonly string[];
}

/** A claim and its proof. */
interface Forgery {
  readonly key: string;
  readonly value: Uint8Array | undefined;
  readonly proof: PathProof;
}

function drawWorld(prng: Prng): World {
  const keys: string[] = [];
  const isDeep = prng.chance(0.5);
  for (let i = prng.pick([1, 2, 3, 8, 40, 200]); i > 0; i--)
    keys.push(plainHash(isDeep ? drawKey(prng, keys) : drawHash(prng)));
  const values = new Map(keys.map((key) => [key, prng.bytes(prng.below(70))]));
  const leaves = [...values].map(([key, value]): Change => [key, toHex(saltedHashOf(value))]);
  return { tree: treeOf(leaves), values, keys: [...values.keys()] };
}

function drawValid(prng: Prng, { tree, values, keys }: World): Forgery {
  const key = prng.chance(0.5) ? prng.pick(keys) : plainHash(drawKey(prng, keys));
  return { key, value: values.get(key), proof: tree.prove(keyOf(key), SALT) };
}

function siblingsOf({ siblings }: PathProof): readonly Uint8Array[] {
  return Array.from({ length: siblings.length / 32 }, (_, i) => siblings.slice(32 * i, 32 * i + 32));
}

function withSiblings(proof: PathProof, siblings: readonly Uint8Array[]): PathProof {
  return { ...proof, siblings: concatBytes(...siblings) };
}

function flipBit(prng: Prng, bytes: Uint8Array): Uint8Array {
  const flipped = bytes.slice();
  if (flipped.length === 0) return flipped;
  const at = prng.below(flipped.length);
  flipped[at] = (flipped[at] ?? 0) ^ (1 << prng.below(8));
  return flipped;
}

/** A plausible digest: one from this proof or tree, zeros, the root, or random bytes. */
function drawDigest(prng: Prng, { tree, keys }: World, proof: PathProof): Uint8Array {
  const others = siblingsOf(tree.prove(keyOf(prng.pick(keys)), SALT));
  return prng.pick([
    prng.bytes(32),
    new Uint8Array(32),
    tree.root,
    bytesOf(prng.pick(keys)),
    ...others,
    ...siblingsOf(proof),
  ]);
}

/** A mutated sibling bitmap: flipped, shortened, extended or random. */
function redrawFilled(prng: Prng, proof: PathProof): Uint8Array {
  const bits = prng.pick([
    () => flipBit(prng, proof.filled),
    () => concatBytes(proof.filled, Uint8Array.of(prng.chance(0.5) ? 0 : prng.below(256))),
    () => proof.filled.slice(0, -1),
    () => concatBytes(Uint8Array.of(prng.below(256)), proof.filled),
    () => prng.bytes(prng.below(33)),
  ]);
  return bits();
}

type Forger = (prng: Prng, world: World, valid: Forgery) => Forgery;

const dropSibling: Forger = (prng, _world, valid) => {
  const siblings = siblingsOf(valid.proof);
  const at = prng.below(siblings.length + 1);
  return { ...valid, proof: withSiblings(valid.proof, siblings.toSpliced(at, 1)) };
};

const addSibling: Forger = (prng, world, valid) => {
  const siblings = siblingsOf(valid.proof);
  const added = siblings.toSpliced(prng.below(siblings.length + 1), 0, drawDigest(prng, world, valid.proof));
  return { ...valid, proof: withSiblings(valid.proof, added) };
};

const replaceSibling: Forger = (prng, world, valid) => {
  const siblings = siblingsOf(valid.proof);
  const at = prng.below(siblings.length + 1);
  return {
    ...valid,
    proof: withSiblings(valid.proof, siblings.toSpliced(at, 1, drawDigest(prng, world, valid.proof))),
  };
};

const shuffleSiblings: Forger = (prng, _world, valid) => ({
  ...valid,
  proof: withSiblings(valid.proof, prng.shuffle(siblingsOf(valid.proof))),
});

const changeBits: Forger = (prng, _world, valid) => ({
  ...valid,
  proof: { ...valid.proof, filled: redrawFilled(prng, valid.proof) },
});

/** Changes the bitmap and the siblings together, so that their counts still match. */
const changeDepth: Forger = (prng, world, valid) => {
  const filled = redrawFilled(prng, valid.proof);
  const count = [...filled].reduce((sum, byte) => sum + byte.toString(2).replaceAll("0", "").length, 0);
  const siblings = [...siblingsOf(valid.proof)];
  while (siblings.length > count) siblings.splice(prng.chance(0.5) ? 0 : siblings.length - 1, 1);
  while (siblings.length < count)
    siblings.splice(prng.below(siblings.length + 1), 0, drawDigest(prng, world, valid.proof));
  return { ...valid, proof: withSiblings({ ...valid.proof, filled }, siblings) };
};

const changeKind: Forger = (prng, world, valid) => {
  const { filled, siblings } = valid.proof;
  const other = prng.pick(world.keys);
  const hashes = {
    keyHash: toKeyHash(prng.pick([bytesOf(other), bytesOf(valid.key), drawDigest(prng, world, valid.proof)])),
    valueHash: saltedHashOf(world.values.get(other) ?? new Uint8Array()),
  };
  const value = prng.pick([undefined, valid.value, world.values.get(other), prng.bytes(20)]);
  const proof = prng.pick<PathProof>([
    { kind: "present", filled, siblings, salt: SALT },
    { kind: "vacant", filled, siblings },
    { kind: "occupied", filled, siblings, ...hashes },
  ]);
  return { key: valid.key, value, proof };
};

const changeClaim: Forger = (prng, world, valid) => {
  const key = prng.pick([valid.key, prng.pick(world.keys), drawKey(prng, world.keys)]);
  const value = prng.pick([
    valid.value,
    undefined,
    world.values.get(key),
    flipBit(prng, valid.value ?? prng.bytes(3)),
  ]);
  return { ...valid, key, value };
};

/** Substitutes the proof of another key or another tree. */
const swapProof: Forger = (prng, world, valid) => {
  const { tree } = prng.chance(0.5) ? world : drawWorld(prng);
  return { ...valid, proof: tree.prove(keyOf(drawKey(prng, world.keys)), SALT) };
};

/** Changes the hashes of the leaf in an `occupied` proof, or the salt in a `present` proof. */
const changeLeaf: Forger = (prng, world, valid) => {
  const { proof } = valid;
  if (proof.kind === "present")
    return { ...valid, proof: { ...proof, salt: toDigest(flipBit(prng, proof.salt)) } };
  if (proof.kind !== "occupied") return changeKind(prng, world, valid);
  const other = prng.pick([flipBit(prng, proof.keyHash), drawDigest(prng, world, proof)]);
  const value = prng.pick([flipBit(prng, proof.valueHash), drawDigest(prng, world, proof)]);
  return {
    ...valid,
    proof: prng.pick([
      { ...proof, keyHash: toKeyHash(other) },
      { ...proof, valueHash: toValueHash(value) },
    ]),
  };
};

const FORGERS: readonly Forger[] = [
  dropSibling,
  addSibling,
  replaceSibling,
  shuffleSiblings,
  changeBits,
  changeDepth,
  changeKind,
  changeLeaf,
  changeClaim,
  swapProof,
];

/** Flips, truncates or extends the encoded proof. Returns undefined if the result does not decode. */
function damageBytes(prng: Prng, valid: Forgery): Forgery | undefined {
  let bytes = encode(stateProof, valid.proof);
  for (let i = prng.between(1, 3); i > 0; i--) bytes = flipBit(prng, bytes);
  if (prng.chance(0.1)) bytes = bytes.slice(0, prng.below(bytes.length));
  if (prng.chance(0.1)) bytes = concatBytes(bytes, prng.bytes(prng.between(1, 40)));
  const proof = decode(stateProof, bytes);
  return isRejection(proof) || proof.kind === "unproven" || proof.kind === "unlisted"
    ? undefined
    : { ...valid, proof };
}

/** The parts of a claim and its proof, as strings. */
function partsOf({ key, value, proof }: Forgery): Readonly<Record<string, string>> {
  const leaf = proof.kind === "occupied" ? [proof.keyHash, proof.valueHash] : [];
  const [keyHash = "", valueHash = ""] = leaf.map(toHex);
  const [filled, siblings] = [toHex(proof.filled), toHex(proof.siblings)];
  const claimed = value === undefined ? "none" : toHex(value);
  const salt = proof.kind === "present" ? toHex(proof.salt) : "";
  return { kind: proof.kind, salt, filled, siblings, keyHash, valueHash, key, value: claimed };
}

/** Labels each changed part with the original proof kind, for example "vacant siblings". */
function changesOf(valid: Forgery, forgery: Forgery): readonly string[] {
  const [before, after] = [partsOf(valid), partsOf(forgery)];
  const changed = Object.keys(before).filter((part) => before[part] !== after[part]);
  return changed.map((part) => `${valid.proof.kind} ${part}`);
}

export interface Tally {
  /** Forgeries that did not decode. */
  undecoded: number;
  /** Rejections by code. */
  readonly rejected: Map<string, number>;
  /** Mutations that produced the valid proof of a true claim. */
  harmless: number;
  /** How often each part of each kind of proof was changed in a rejected forgery. */
  readonly changed: Map<string, number>;
}

function isGenuine({ tree, values }: World, { key, value, proof }: Forgery): boolean {
  const truth = values.get(key);
  const isTrue =
    value === undefined ? truth === undefined : truth !== undefined && toHex(truth) === toHex(value);
  const own = encode(stateProof, tree.prove(keyOf(key), SALT));
  return isTrue && toHex(own) === toHex(encode(stateProof, proof));
}

export type Verify = (
  hasher: Hasher,
  root: StateRoot,
  claim: Claim,
  proof: PathProof,
) => ReturnType<typeof verifyProof>;

function addTo(counts: Map<string, number>, name: string): void {
  counts.set(name, (counts.get(name) ?? 0) + 1);
}

/** Throws if a forgery verifies. */
export function attack(seed: number, forgeries: number, verify: Verify = verifyProof): Tally {
  const prng = new Prng(seed);
  const tally: Tally = { undecoded: 0, rejected: new Map(), harmless: 0, changed: new Map() };
  let world = drawWorld(prng);
  for (let i = 0; i < forgeries; i++) {
    if (i % 100 === 0) world = drawWorld(prng);
    const valid = drawValid(prng, world);
    const forgery = prng.chance(0.4) ? damageBytes(prng, valid) : prng.pick(FORGERS)(prng, world, valid);
    if (forgery === undefined) {
      tally.undecoded += 1;
      continue;
    }
    const claim: Claim = { key: keyWithHash(forgery.key), value: forgery.value };
    const result = verify(chosenHasher, world.tree.root, claim, forgery.proof);
    if (isRejection(result)) {
      addTo(tally.rejected, result.code);
      for (const change of changesOf(valid, forgery)) addTo(tally.changed, change);
    } else if (isGenuine(world, { ...forgery, key: plainHash(forgery.key) })) tally.harmless += 1;
    else throw new Error(`seed ${seed}, forgery ${i} passed: key ${forgery.key}, kind ${forgery.proof.kind}`);
  }
  return tally;
}
