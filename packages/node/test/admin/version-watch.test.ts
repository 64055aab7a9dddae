import { encode, Height } from "@touchmark/core";
import { MemoryStore, ONLY_KEY, PROGRAM_VERSION, storeKey, versions, viewOf } from "@touchmark/state";
import { afterEach, expect, test, vi } from "vitest";
import { VersionWatch } from "../../src/admin/version-watch.ts";

afterEach(() => void vi.useRealTimers());

test("N-41 whoever runs a program that members have voted past is told hours before it stops, and each hour again", () => {
  vi.useFakeTimers();
  const store = new MemoryStore();
  const told: unknown[] = [];
  const watch = new VersionWatch(viewOf(store), { warn: (_, fields) => told.push(fields) });
  vi.advanceTimersByTime(3_600_000);
  expect(told).toEqual([]);
  const [height, needs] = [Height.of(9_000), PROGRAM_VERSION + 1];
  const activations = [
    { version: PROGRAM_VERSION, from: Height.of(1) },
    { version: needs, from: height },
  ];
  store.write([{ key: storeKey(versions, ONLY_KEY), value: encode(versions.value, activations) }]);
  vi.advanceTimersByTime(2 * 3_600_000);
  expect(told).toEqual(Array.from({ length: 2 }, () => ({ height, needs, has: PROGRAM_VERSION })));
  watch.close();
  expect(vi.getTimerCount()).toBe(0);
});
