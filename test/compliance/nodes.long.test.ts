import { spawnSync } from "node:child_process";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { expect, test } from "vitest";

const NODES = join(import.meta.dirname, "../../scripts/test-nodes.ts");
const ROOTS = fileURLToPath(new URL("./history-roots.ts", import.meta.url));

function run(binary: string, args: readonly string[]): string {
  const { status, stdout, stderr } = spawnSync(binary, args, { encoding: "utf8" });
  expect(status, `${binary} ${args.join(" ")}\n${stderr}`).toBe(0);
  return stdout.trim();
}

test("L-1 5,000 blocks give the same roots and outcomes on Node 22, 24 and 26", () => {
  const binaries = run(process.execPath, [NODES, "--binaries"]).split("\n");
  expect(binaries.map((it) => run(it, ["--version"]).slice(0, 3))).toEqual(["v22", "v24", "v26"]);
  const results = binaries.map((it) => run(it, [ROOTS, "7", "5000"]));
  expect(results[0]).toMatch(/^\d+ [0-9a-f]{64} [0-9a-f]{64}$/);
  expect(new Set(results).size, results.join("\n")).toBe(1);
});
