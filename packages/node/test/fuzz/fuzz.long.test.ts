import { execFile } from "node:child_process";
import { join } from "node:path";
import { promisify } from "node:util";
import { expect, test } from "vitest";
import { TARGETS } from "./targets.ts";

const MAIN = join(import.meta.dirname, "main.ts");
const SEED = Number(process.env["TOUCHMARK_SEED"] || Date.now());

// One process per target, to use all cores.
test.concurrent.each(TARGETS.map(({ name }) => name))(
  `N-104 %s is fuzzed for ten minutes (TOUCHMARK_SEED=${SEED})`,
  async (name) => {
    const flags = ["--target", name, "--minutes", "10", "--seed", `${SEED}`];
    const { stdout } = await promisify(execFile)(process.execPath, [MAIN, ...flags]);
    process.stdout.write(stdout);
    const cases = Number(/ (\d+) cases/.exec(stdout)?.[1]);
    expect(cases).toBeGreaterThan(10_000);
  },
);
