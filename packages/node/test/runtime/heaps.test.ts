import { execFileSync } from "node:child_process";
import { fileURLToPath } from "node:url";
import { expect, test } from "vitest";

const PROGRAM = fileURLToPath(new URL("./heap-workload.ts", import.meta.url));

function bytesTaken(...how: readonly string[]): number {
  return Number(execFileSync(process.execPath, [PROGRAM, ...how], { encoding: "utf8" }));
}

test("N-130 a worker with medium-lived objects uses less than half the memory that it would with V8's defaults", () => {
  expect(bytesTaken("small")).toBeLessThan(bytesTaken() / 2);
});
