import { expect, test } from "vitest";
import { withWrites } from "../../src/recovery/preview-state.ts";

const entry = (key: number, value: number) => ({ key: Uint8Array.of(key), value: Uint8Array.of(value) });

test("K-5 a preview lists its writes among the stored entries, and reads only as far as its caller", () => {
  const writes = [entry(9, 1), { key: Uint8Array.of(4), value: undefined }, entry(6, 1), entry(1, 1)];
  const stored = [2, 4, 6, 8].map((it) => entry(it, 0));
  expect([...withWrites(stored, writes)]).toEqual([
    entry(1, 1),
    entry(2, 0),
    entry(6, 1),
    entry(8, 0),
    entry(9, 1),
  ]);
  const unread = stored.values();
  const [first] = withWrites(unread, writes);
  expect([first, [...unread]]).toEqual([entry(1, 1), stored.slice(1)]);
});
