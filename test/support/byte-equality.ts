/** Makes `toEqual` compare byte arrays natively. Vitest compares them element by element, which is far slower. */
import { expect } from "vitest";

const ADDED = Symbol.for("touchmark.byteEquality");

function equalByteArrays(a: unknown, b: unknown): boolean | undefined {
  if (!(a instanceof Uint8Array && b instanceof Uint8Array) || a.constructor !== b.constructor)
    return undefined;
  return Buffer.compare(a, b) === 0;
}

// Without isolation, Vitest runs this file again before each test file.
if (!Reflect.has(globalThis, ADDED)) {
  Reflect.set(globalThis, ADDED, true);
  expect.addEqualityTesters([equalByteArrays]);
}
