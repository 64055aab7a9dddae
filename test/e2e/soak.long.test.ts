import { expect, test } from "vitest";
import { runBench } from "./bench-figures.ts";

const MINUTES = 60;
/** Allows for start-up, shutdown and a busy host. */
const TIMEOUT_MS = (MINUTES + 30) * 60_000;
/**
 * A transfer needs about 1.4 kB: the transaction, its receipt, four timestamps and its share of the block.
 */
const BYTES_PER_TRANSFER_MAX = 3_000;

test("an hour of steady load keeps memory and handles flat, and disk use grows only with retained data", {
  timeout: TIMEOUT_MS,
}, async () => {
  const figures = await runBench("soak", "--minutes", `${MINUTES}`);
  process.stdout.write(`${JSON.stringify(figures, undefined, 2)}\n`);
  const flat = figures.filter(({ bench }) => bench === "soak.memory" || bench === "soak.handles");
  expect(flat).toEqual([expect.objectContaining({ met: true }), expect.objectContaining({ met: true })]);
  const disk = figures.find(({ bench }) => bench === "soak.disk-per-transfer");
  expect(disk?.value).toBeGreaterThan(0);
  expect(disk?.value).toBeLessThan(BYTES_PER_TRANSFER_MAX);
});
