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
