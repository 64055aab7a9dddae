import { assert } from "@touchmark/core";
import { Ledger } from "./ledger.ts";
import type { Coverage } from "./transition-table.ts";

/** Copies a fixture and forks its ledger, which is much cheaper than repeating the fixture's transactions. */
export function forkWorld<World>(world: World, coverage: Coverage): World {
  const copies = new Map<object, unknown>();

  function copyOf(value: unknown): unknown {
    assert(typeof value !== "function", "a closure would still use the original fixture, so use a method");
    if (typeof value !== "object" || value === null || value instanceof Uint8Array) return value;
    if (!copies.has(value)) copies.set(value, copyObject(value));
    return copies.get(value);
  }

  function copyObject(value: object): unknown {
    if (value instanceof Ledger) return value.fork(coverage);
    if (Array.isArray(value)) return value.map(copyOf);
    if (value instanceof Set) return new Set([...value].map(copyOf));
    if (value instanceof Map) return new Map([...value].map(([key, it]) => [copyOf(key), copyOf(it)]));
    return Object.assign(Object.create(Object.getPrototypeOf(value)), fieldsOf(value));
  }

  function fieldsOf(value: object): object {
    return Object.fromEntries(Object.entries(value).map(([name, it]) => [name, copyOf(it)]));
  }

  return copyOf(world) as World;
}
