import { expect, test } from "vitest";
import { runBench } from "./bench-figures.ts";

const MINUTES = 60;
/** Starting, stopping, and a machine that has other things to do. */
const TIMEOUT_MS = (MINUTES + 30) * 60_000;
/** Of a transfer: its bytes, its receipt, four stamps and its share of a height come to 1.4 kB. */
const KEPT_BYTES_MAX = 3_000;

test("an hour of steady load leaves memory and handles where they were, and the disk grows by what is kept", {
  timeout: TIMEOUT_MS,
}, async () => {
  const figures = await runBench("soak", "--minutes", `${MINUTES}`);
  process.stdout.write(`${JSON.stringify(figures, undefined, 2)}\n`);
  const flat = figures.filter(({ bench }) => bench === "soak.memory" || bench === "soak.handles");
  expect(flat).toEqual([expect.objectContaining({ met: true }), expect.objectContaining({ met: true })]);
  const disk = figures.find(({ bench }) => bench === "soak.disk-per-transfer");
  expect(disk?.value).toBeGreaterThan(0);
  expect(disk?.value).toBeLessThan(KEPT_BYTES_MAX);
});
