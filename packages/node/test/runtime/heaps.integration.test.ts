import { execFileSync } from "node:child_process";
import { fileURLToPath } from "node:url";
import { expect, test } from "vitest";

const PROGRAM = fileURLToPath(new URL("./heap-workload.ts", import.meta.url));

function bytesTaken(...how: readonly string[]): number {
  return Number(execFileSync(process.execPath, [PROGRAM, ...how], { encoding: "utf8" }));
}

test("a worker with medium-lived objects uses less than half the memory that it would with V8's defaults", () => {
  expect(bytesTaken("small")).toBeLessThan(bytesTaken() / 2);
});

test("the main thread gets a semi-space of 8 MiB, unless the operator sets another size", () => {
  const program = fileURLToPath(new URL("./main-heap.ts", import.meta.url));
  const limitWith = (...flags: readonly string[]) =>
    Number(execFileSync(process.execPath, [...flags, program], { encoding: "utf8" }));
  const limit = limitWith();
  expect(limit).toBe(limitWith("--max-semi-space-size=8"));
  expect(limit).toBeLessThan(limitWith("--max-semi-space-size=32"));
});

test("each kind of worker gets its own young generation, although the main thread's size is a global flag", () => {
  const program = fileURLToPath(new URL("./worker-heaps.ts", import.meta.url));
  expect(Number(execFileSync(process.execPath, [program], { encoding: "utf8" }))).toBe(24 - 3);
});
