import { hashInto } from "@chainsafe/hashtree";
import {
  assert,
  DIGEST_BYTES,
  encode,
  type Hasher,
  isRejection,
  must,
  type Prng,
  portableHasher,
  toDigest,
} from "@touchmark/core";
import { nativeHasher } from "@touchmark/core/native";
import { median } from "@touchmark/report";
import {
  ChangeList,
  type KeyHash,
  keyHashOf,
  StateTree,
  stateProof,
  toKeyHash,
  toValueHash,
  valueHashOf,
  verifyProof,
} from "@touchmark/state";
import { atTurn, type Bench, type Context, type Measured, SKIPPED } from "../figure.ts";
import { type Measurable, measureTogether, Subject, type Work } from "../harness.ts";
import { cpuMs, Laps, type Tally } from "../laps.ts";

/**
 * The state tree (T-1 to T-9): update cost per leaf, its growth with the state, rebuild time, proof size and
 * proof verification.
 *
 * The baseline of an update is hashing the same number of pairs, in one buffer and in calls of the same size.
 */
const PAIR_BYTES = 2 * DIGEST_BYTES;
const PAIRS_PER_CALL = 1_024;
const VALUE_BYTES = 200;
/** Fewer inputs mean a smoke run. */
const FULL_INPUTS = 1_000;

interface Sizes {
  readonly few: number;
  readonly many: number;
  readonly block: number;
  readonly smallBlock: number;
}

const FULL: Sizes = { few: 10_000, many: 1_000_000, block: 20_000, smallBlock: 2_000 };
const TINY: Sizes = { few: 200, many: 2_000, block: 400, smallBlock: 100 };

function sizesFor({ inputs }: Context): Sizes {
  return inputs < FULL_INPUTS ? TINY : FULL;
}

/** Two bytes of keyspace, followed by `i` in eight bytes. */
function keyOf(i: number): Uint8Array {
  const key = new Uint8Array(10);
  new DataView(key.buffer).setUint32(6, i);
  return key;
}

/**
 * Key hashes in one buffer. They are generated in bulk, because hashing each key would dominate the set-up.
 */
class Keys {
  readonly #bytes: Uint8Array;

  constructor(count: number) {
    const level = new Uint8Array(count * PAIR_BYTES);
    const numbers = new DataView(level.buffer);
    for (let i = 0; i < count; i++) numbers.setUint32(i * PAIR_BYTES, i);
    this.#bytes = nativeHasher.sha256Pairs(level);
  }

  at(i: number): KeyHash {
    return toKeyHash(this.#bytes.subarray(i * DIGEST_BYTES, (i + 1) * DIGEST_BYTES));
  }

  list(count: number): ChangeList {
    const list = new ChangeList();
    for (let i = 0; i < count; i++) list.put(this.at(i), toValueHash(this.at(0)));
    return list;
  }
}

/** Changes the values of `size` keys spread across the state. */
function fillBlock(prng: Prng, keys: Keys, count: number, size: number, into: ChangeList): void {
  into.clear();
  const value = toValueHash(prng.bytes(DIGEST_BYTES));
  const stride = Math.floor(count / size);
  for (let i = 0; i < size; i++) into.put(keys.at(i * stride + prng.below(stride)), value);
}

class CountingHasher implements Hasher {
  pairs = 0;

  sha256(bytes: Uint8Array): ReturnType<Hasher["sha256"]> {
    return nativeHasher.sha256(bytes);
  }

  sha256Pairs(level: Uint8Array, digests?: Uint8Array): Uint8Array {
    this.pairs += level.length / PAIR_BYTES;
    return nativeHasher.sha256Pairs(level, digests);
  }
}

function add({ ms, items }: Tally, startedAt: number, count: number): void {
  ms[0] = (ms[0] ?? 0) + cpuMs() - startedAt;
  items[0] = (items[0] ?? 0) + count;
}

/** Only hashes the given number of pairs per leaf. */
function hashingLap(pairsPerLeaf: number, leaves: number): (tally: Tally) => void {
  const level = new Uint8Array(PAIRS_PER_CALL * PAIR_BYTES);
  const digests = new Uint8Array(PAIRS_PER_CALL * DIGEST_BYTES);
  const calls = Math.max(1, Math.round((pairsPerLeaf * leaves) / PAIRS_PER_CALL));
  return (tally) => {
    const startedAt = cpuMs();
    for (let call = 0; call < calls; call++) hashInto(level, digests);
    add(tally, startedAt, (calls * PAIRS_PER_CALL) / pairsPerLeaf);
  };
}

function measured(ours: Laps, baseline: Laps): Measured {
  return { value: median(must(ours.runs[0], "runs")), baseline: median(must(baseline.runs[0], "runs")) };
}

/** Builds a tree of `count` keys. Each lap applies a block of `size` changes. */
function updateLaps(
  prng: Prng,
  count: number,
  size: number,
): { laps: Laps; pairsPerLeaf: number; tree: StateTree } {
  const keys = new Keys(count);
  const hasher = new CountingHasher();
  const tree = StateTree.fromLeaves(hasher, keys.list(count));
  const block = new ChangeList();
  fillBlock(prng, keys, count, size, block);
  hasher.pairs = 0;
  tree.update(block);
  const pairsPerLeaf = hasher.pairs / size;
  const laps = new Laps(1, (tally) => {
    fillBlock(prng, keys, count, size, block);
    const startedAt = cpuMs();
    tree.update(block);
    add(tally, startedAt, size);
  });
  return { laps, pairsPerLeaf, tree };
}

const updateBench: Bench = {
  kinds: [
    {
      bench: "micro.tree.update",
      unit: "ns",
      baselineLabel: "hashtree on the same number of pairs",
      target: { of: "value", max: 2_000 },
    },
    { bench: "micro.tree.memory", unit: "B", baselineLabel: "key hash and value hash" },
  ],
  run(context) {
    const { many, block } = sizesFor(context);
    const { laps, pairsPerLeaf, tree } = updateLaps(context.prng, many, block);
    const memory = () => ({ value: tree.memoryBytes / tree.size, baseline: PAIR_BYTES });
    if (!context.isWanted("micro.tree.update")) return [SKIPPED, memory()];

    const baseline = new Laps(1, hashingLap(pairsPerLeaf, block), context.plan.runMs / 10);
    measureTogether([laps, baseline], context.plan);
    return [measured(laps, baseline), memory()];
  },
};

const growthBench: Bench = {
  kinds: [
    {
      bench: "micro.tree.update-many-keys",
      unit: "ns",
      baselineLabel: "the same with a hundredth of the keys",
    },
  ],
  run(context) {
    const { few, many, smallBlock } = sizesFor(context);
    const ours = updateLaps(context.prng, many, smallBlock);
    const baseline = updateLaps(context.prng, few, smallBlock);
    measureTogether([ours.laps, baseline.laps], context.plan);
    return [measured(ours.laps, baseline.laps)];
  },
};

const rebuildBench: Bench = {
  kinds: [{ bench: "micro.tree.rebuild", unit: "ns", baselineLabel: "hashtree on the same number of pairs" }],
  run(context) {
    const { many } = sizesFor(context);
    const list = new Keys(many).list(many);
    const hasher = new CountingHasher();
    StateTree.fromLeaves(hasher, list);
    const pairsPerLeaf = hasher.pairs / many;
    const ours = new Laps(1, (tally) => {
      const startedAt = cpuMs();
      const tree = StateTree.fromLeaves(nativeHasher, list);
      add(tally, startedAt, many);
      assert(tree.size === many, "the tree contains every leaf");
    });
    const baseline = new Laps(1, hashingLap(pairsPerLeaf, many), context.plan.runMs / 10);
    measureTogether([ours, baseline], context.plan);
    return [measured(ours, baseline)];
  },
};

interface Proven {
  readonly bytes: number;
  /** The digests that a verifier computes: key, value, salted value, leaf, and one per level. */
  readonly digests: number;
  readonly verify: (hasher: Hasher) => Work;
}

function proveSome(prng: Prng, count: number): Proven {
  const list = new ChangeList();
  const value = prng.bytes(VALUE_BYTES);
  const salt = toDigest(prng.bytes(DIGEST_BYTES));
  const valueHash = valueHashOf(nativeHasher, salt, value);
  for (let i = 0; i < count; i++) list.put(keyHashOf(nativeHasher, keyOf(i)), valueHash);
  const tree = StateTree.fromLeaves(nativeHasher, list);
  const { root } = tree;
  const samples = Array.from({ length: 64 }, () => {
    const key = keyOf(prng.below(count));
    return { claim: { key, value }, proof: tree.prove(keyHashOf(nativeHasher, key), salt) };
  });
  const sum = (measure: (it: (typeof samples)[number]) => number): number =>
    samples.reduce((total, it) => total + measure(it), 0);
  return {
    bytes: Math.max(...samples.map(({ proof }) => encode(stateProof, proof).length)),
    digests: 4 + sum(({ proof }) => proof.siblings.length / DIGEST_BYTES) / samples.length,
    verify: (hasher) => (turn) => {
      const { claim, proof } = atTurn(samples, turn);
      return !isRejection(verifyProof(hasher, root, claim, proof));
    },
  };
}

const HASHERS = [
  ["native", nativeHasher],
  ["portable", portableHasher],
] as const;

function proofBench(name: string, sizeOf: (sizes: Sizes) => number): Bench {
  const figureOf = (hasher: string) => `micro.tree.proof-verify-${name}-${hasher}`;
  return {
    kinds: [
      {
        bench: `micro.tree.proof-bytes-${name}`,
        unit: "B",
        baselineLabel: "one sibling per level of a balanced tree",
        target: { of: "value", max: 2_048 },
      },
      ...HASHERS.map(([hasher]) => ({
        bench: figureOf(hasher),
        unit: "ns" as const,
        baselineLabel: "the same number of single digests",
      })),
    ],
    run(context) {
      const count = sizeOf(sizesFor(context));
      const { bytes, digests, verify } = proveSome(context.prng, count);
      const pair = context.prng.bytes(PAIR_BYTES);
      const subjects = HASHERS.map(([hasherName, hasher]) => ({
        isWanted: context.isWanted(figureOf(hasherName)),
        work: new Subject(verify(hasher), context.plan),
        baseline: new Subject(() => hasher.sha256(pair), context.plan),
      }));
      const contenders: Measurable[] = subjects
        .filter((it) => it.isWanted)
        .flatMap(({ work, baseline }) => [work, baseline]);
      measureTogether(contenders, context.plan);
      const baselineBytes = Math.floor(Math.log2(count)) * DIGEST_BYTES;
      return [
        { value: bytes, baseline: baselineBytes },
        ...subjects.map(({ isWanted, work, baseline }) =>
          isWanted ? { value: median(work.runs), baseline: digests * median(baseline.runs) } : SKIPPED,
        ),
      ];
    },
  };
}

export const treeBenches: readonly Bench[] = [
  updateBench,
  growthBench,
  rebuildBench,
  proofBench("few-keys", ({ few }) => few),
  proofBench("many-keys", ({ many }) => many),
];
