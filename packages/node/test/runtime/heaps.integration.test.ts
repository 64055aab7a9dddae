import { execFileSync } from "node:child_process";
import { fileURLToPath } from "node:url";
import { expect, test } from "vitest";

// The peak size of a heap depends on how fast the host marks objects, so this test reads V8's decision instead.
test("a worker starts a full collection whenever its heap has grown by half", () => {
  const program = fileURLToPath(new URL("./heap-workload.ts", import.meta.url));
  const trace = execFileSync(process.execPath, ["--trace-gc-verbose", program], { encoding: "utf8" });

  const factors = [...trace.matchAll(/\[HeapController\] factor ([\d.]+)/g)].map(([, factor]) => factor);
  expect(new Set(factors)).toEqual(new Set(["1.5"]));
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
  expect(Number(execFileSync(process.execPath, [program], { encoding: "utf8" }))).toBe(48 - 3);
});
