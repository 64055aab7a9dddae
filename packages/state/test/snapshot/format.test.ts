import { ENTRY_KEY_BYTES_MAX, ENTRY_VALUE_BYTES_MAX } from "@touchmark/engine";
import * as state from "@touchmark/state";
import { expect, test } from "vitest";

test("T-10 the largest entry of every keyspace fits the entry size limits", () => {
  const spaces = Object.values<unknown>(state).filter(
    (it): it is state.Keyspace<unknown, unknown> =>
      typeof it === "object" && it !== null && "key" in it && "number" in it && "value" in it,
  );
  expect(spaces.length).toBeGreaterThan(20);
  for (const { name, key, value } of spaces) {
    expect(key.maxBytes + 2, name).toBeLessThanOrEqual(ENTRY_KEY_BYTES_MAX);
    expect(value.maxBytes, name).toBeLessThanOrEqual(ENTRY_VALUE_BYTES_MAX);
  }
  const { key, value } = state.registry.timerSpace;
  expect(key.maxBytes + 2).toBeLessThanOrEqual(ENTRY_KEY_BYTES_MAX);
  expect(value.maxBytes).toBeLessThanOrEqual(ENTRY_VALUE_BYTES_MAX);
});
