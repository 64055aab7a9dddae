import { expect, test } from "vitest";
import { scratchDirectory } from "../../support/devnet.ts";
import { bench } from "./support/bench.ts";

test("bench plot measures five real validators", async () => {
  expect(await bench("plot", "validators", "--tiny", "--out", scratchDirectory())).toMatch(/^\| 5 \| \d/m);
});

test("bench compare --separate runs one network of each build", async () => {
  const out = await bench("compare", "--with", "HEAD", "--separate", "--tiny");
  expect(out).toMatch(/^Two networks/);
  expect(out).toMatch(/^\| Small blocks, ms per block \| \d/m);
});

test("bench factory imports parts, then makes, ships, labels and recalls pieces", async () => {
  // A missed time target changes the exit code, and timings must not decide a test.
  const out = await bench("factory", "--tiny").catch(
    (it: { stdout: string; stderr: string }) => it.stdout + it.stderr,
  );
  expect(out).toMatch(/^import +500 parts/m);
  expect(out).toMatch(/^pieces +4,000 made in 4 batches, shipped on 40 pallets/m);
  expect(out).toMatch(/^passport +piece \S+ is verified$/m);
  expect(out).toMatch(/^recall +piece \S+ is recalled/m);
});
