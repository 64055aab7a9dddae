import { spawnSync } from "node:child_process";
import { existsSync, globSync, readdirSync, readFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { expect, test } from "vitest";
import { temporaryDirectory } from "../../packages/node/test/execution/threads.ts";

const SCRIPT = join(import.meta.dirname, "../../scripts/extract-chain.ts");
const RELATIVE_IMPORT = /^(?:import |export .*from |import .*from |\} from )"(\.[^"]+)";$/gm;

test("the copy of the chain layer has every file that it imports, and never replaces a directory", () => {
  const directory = join(temporaryDirectory(), "chain");
  const extract = () => spawnSync(process.execPath, [SCRIPT, directory], { encoding: "utf8" });
  expect(extract()).toMatchObject({ status: 0, stderr: "" });
  const packages = readdirSync(join(directory, "packages")).toSorted();
  expect(packages).toEqual(["consensus", "core", "engine", "light", "node", "report", "simulator"]);

  const imported = globSync("**/*.ts", { cwd: directory }).flatMap((file) => {
    const imports = readFileSync(join(directory, file), "utf8").matchAll(RELATIVE_IMPORT);
    return [...imports].map(([, specifier = ""]) => join(dirname(file), specifier));
  });
  expect(imported).toContain(join("test", "support", "sample-size.ts"));
  expect(imported.filter((it) => !existsSync(join(directory, it)))).toEqual([]);

  expect(extract()).toMatchObject({ status: 1, stderr: expect.stringContaining("already exists") });
});
