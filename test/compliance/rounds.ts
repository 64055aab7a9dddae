import { concatBytes, must, u32ToBytes } from "@touchmark/core";
import type { Store, Write } from "@touchmark/state";

/**
 * Each round overwrites the keys of the first keyspace. In the second, it adds new keys and removes old ones.
 */
const [OVERWRITTEN, ROLLING] = [4, 5];
const KEYS = 40;
const ROUNDS_KEPT = 3;

function key(number: number, ...parts: readonly number[]): Uint8Array {
  return concatBytes(Uint8Array.of(0, number), ...parts.map((it) => u32ToBytes(it)));
}

/** The batch is large enough to span several disk blocks. */
export function batchOfRound(round: number): readonly Write[] {
  return Array.from({ length: KEYS }, (_, i): readonly Write[] => {
    const value = concatBytes(u32ToBytes(round), new Uint8Array(400).fill(i));
    const puts = [
      { key: key(OVERWRITTEN, i), value },
      { key: key(ROLLING, round, i), value },
    ];
    if (round <= ROUNDS_KEPT) return puts;
    return [...puts, { key: key(ROLLING, round - ROUNDS_KEPT, i), value: undefined }];
  }).flat();
}

function roundOf(bytes: Uint8Array, at: number): number {
  return new DataView(bytes.buffer, bytes.byteOffset, bytes.byteLength).getUint32(at);
}

/** Returns the last round in the store, or 0 if it is empty. Throws if a batch is only partly present. */
export function roundOfStore(store: Store): number {
  const overwritten = [...store.entries(OVERWRITTEN)].map((it) => roundOf(it.value, 0));
  const rolling = [...store.entries(ROLLING)].map((it) => roundOf(it.key, 2));
  if (overwritten.length === 0 && rolling.length === 0) return 0;
  const round = must(overwritten[0], "a round");
  const kept = Math.min(round, ROUNDS_KEPT);
  const expected = Array.from({ length: kept * KEYS }, (_, i) => round - kept + 1 + Math.floor(i / KEYS));
  if (overwritten.length !== KEYS || overwritten.some((it) => it !== round))
    throw new Error(`partial batch: ${overwritten}`);
  if (rolling.join() !== expected.join()) throw new Error(`partial batch: ${rolling} in round ${round}`);
  return round;
}
