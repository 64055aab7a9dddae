import { encode, Height } from "@touchmark/core";
import { MemoryStore, SINGLETON_KEY, SUPPORTED_VERSION, storeKey, versions, viewOf } from "@touchmark/state";
import { afterEach, expect, test, vi } from "vitest";
import { watchLedgerVersion } from "../../src/app/version-watch.ts";

afterEach(() => void vi.useRealTimers());

test("N-41 a scheduled unsupported version is logged once an hour", () => {
  vi.useFakeTimers();
  const store = new MemoryStore();
  const warnings: unknown[] = [];
  const watch = watchLedgerVersion(viewOf(store), { warn: (_, fields) => warnings.push(fields) });
  vi.advanceTimersByTime(3_600_000);
  expect(warnings).toEqual([]);
  const [height, required] = [Height.of(9_000), SUPPORTED_VERSION + 1];
  const activations = [
    { version: SUPPORTED_VERSION, from: Height.of(1) },
    { version: required, from: height },
  ];
  store.write([{ key: storeKey(versions, SINGLETON_KEY), value: encode(versions.value, activations) }]);
  vi.advanceTimersByTime(2 * 3_600_000);
  expect(warnings).toEqual(
    Array.from({ length: 2 }, () => ({ height, required, supported: SUPPORTED_VERSION })),
  );
  watch.close();
  expect(vi.getTimerCount()).toBe(0);
});
