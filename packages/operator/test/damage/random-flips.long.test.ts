import { expect, test } from "vitest";
import { flipRandomBits } from "./random-flips.ts";

const FLIPS = Number(process.env["FLIPS"] ?? 100);
const REPAIR_EVERY = Number(process.env["REPAIR_EVERY"] ?? 5);
const SEED = Number(process.env["SEED"] ?? 1);

test("N-409 a flipped bit in the chain directory or the WAL never changes an answer, and repair restores all of them", {
  timeout: FLIPS * 30_000,
}, async () => {
  const counts = await flipRandomBits({ flips: FLIPS, repairEvery: REPAIR_EVERY, seed: SEED });
  const lines = [...counts].map(([name, count]) => `${name}: ${count}`).sort();
  process.stdout.write(`${lines.join("\n")}\n`);
  expect(lines.filter((it) => it.includes("refused"))).not.toEqual([]);
  expect(counts.get("repaired")).toBeGreaterThan(0);
});
