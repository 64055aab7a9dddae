import { encode, Nanos } from "@touchmark/core";
import {
  INITIAL_VERSIONS,
  LEDGER_VERSION,
  MemoryStore,
  SINGLETON_KEY,
  storeKey,
  versions,
  viewOf,
} from "@touchmark/engine";
import { afterEach, expect, test, vi } from "vitest";
import { watchLedgerVersion } from "../../src/app/version-watch.ts";
import { ledger } from "../test-ledger.ts";

afterEach(() => void vi.useRealTimers());

test("N-41 a scheduled unsupported version is logged once an hour", () => {
  vi.useFakeTimers();
  const store = new MemoryStore();
  const warnings: unknown[] = [];
  const watch = watchLedgerVersion(ledger, viewOf(store), { warn: (_, fields) => warnings.push(fields) });
  vi.advanceTimersByTime(3_600_000);
  expect(warnings).toEqual([]);
  const upgrade = { kind: "ledger", version: 99 } as const;
  const record = {
    ...INITIAL_VERSIONS,
    scheduled: { upgrade, time: Nanos.min, ready: [], isConfirmed: false },
  };
  store.write([{ key: storeKey(versions, SINGLETON_KEY), value: encode(versions.value, record) }]);
  vi.advanceTimersByTime(2 * 3_600_000);
  expect(warnings).toEqual(
    Array.from({ length: 2 }, () => ({
      upgrade: "ledger version 99 at 1970-01-01T00:00:00Z",
      reason: `this installation supports up to version ${LEDGER_VERSION}`,
    })),
  );
  watch.close();
  expect(vi.getTimerCount()).toBe(0);
});
