import { mkdirSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { onTestFinished, test } from "vitest";
import { privateDevnet } from "../../../../test/support/devnet.ts";
import { runFirstImport } from "../../../../test/support/stories/first-import.ts";

const OUT = join(import.meta.dirname, "../../../../out");

test("L-100 10,000 parts, 1,000 bills and 10,000 stock rows import on a new network without a wait for storage", async () => {
  const devnet = await privateDevnet();
  onTestFinished(() => devnet.stop());
  const measurements = await runFirstImport(devnet, 10_000);
  mkdirSync(OUT, { recursive: true });
  writeFileSync(join(OUT, "first-import.json"), JSON.stringify(measurements));
});
