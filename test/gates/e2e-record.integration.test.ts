import { execFile } from "node:child_process";
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { promisify } from "node:util";
import { expect, test } from "vitest";
import { readCounts, withLog } from "../support/e2e-record/counter.ts";
import { ROOT, runGate, writeFixture } from "./fixtures.ts";

const RECORD = "test/gates/e2e-record.txt";
const SUPPORT = join(ROOT, "test/support");
/** Runs its arguments as a script, through a wrapper command that clears the environment. */
const LAUNCHER = `import { spawn } from "node:child_process";
spawn("env", ["-i", process.execPath, ...process.argv.slice(2)]);`;

test.each([
  ["node.mjs start", 1],
  ["launcher.mjs node.mjs start", 1],
  ["launcher.mjs launcher.mjs devnet.mjs", 2],
  ["node.mjs init", 0],
  ["node.mjs start --help", 0],
])("the command %s counts as %i node starts", async (command, nodes) => {
  const devnet = `import { fork } from "node:child_process";
    for (const home of ["a", "b"]) fork("node.mjs", ["start", home]).kill("SIGKILL");`;
  const cwd = writeFixture({ "node.mjs": "", "launcher.mjs": LAUNCHER, "devnet.mjs": devnet });
  const log = join(cwd, "log");
  await withLog(log, () => promisify(execFile)(process.execPath, command.split(" "), { cwd }));
  expect(readCounts(log)).toEqual({ nodes, pages: 0 });
});

/** Each test file starts one node and opens one page. */
function runSuite(rows: readonly string[], update: string, ...args: readonly string[]) {
  const source = `import { spawn } from "node:child_process";
    import { countPage } from "${SUPPORT}/e2e-record/counter.ts";
    spawn("true", ["touchmark-node", "start"]);
    test("opens a page", () => countPage());`;
  const options = {
    ...{ globals: true, isolate: false, maxWorkers: 1 },
    globalSetup: join(SUPPORT, "run-directory.ts"),
    setupFiles: join(SUPPORT, "e2e-record/setup.ts"),
  };
  const directory = writeFixture({
    "vitest.config.mjs": `process.env.UPDATE_E2E_RECORD = "${update}";
      export default ${JSON.stringify({ test: options })};`,
    [RECORD]: rows.join("\n"),
    "a.test.ts": source,
    "b.test.ts": source,
    "c.test.ts": source,
    "partial.test.ts": `${source} test("is skipped", ({ skip }) => skip());`,
    "retried.test.ts": `${source} let runs = 0;
      test("passes on its retry", { retry: 1 }, () => { countPage(); expect(++runs).toBe(2); });`,
  });
  const { code, stdout, stderr } = runGate("vitest", ["run", "--root", directory, ...args], directory);
  return { code, output: stdout + stderr, record: readFileSync(join(directory, RECORD), "utf8") };
}

test("only the files that exceed their entry or have none fail, and the run prints its totals", () => {
  const rows = ["1 0 a.test.ts", "0 1 b.test.ts", "2 1 partial.test.ts", "1 2 retried.test.ts"];
  const { code, output, record } = runSuite(rows, "");
  expect(code).toBe(1);
  expect(new Set(output.match(/\w+(?=\.test\.ts \(.*\) exceeds)/g))).toEqual(new Set(["a", "b", "c"]));
  expect(output).toContain("Total node starts: 5, browser pages: 7");
  expect(record).toBe(rows.join("\n"));
});

test("an update keeps files that did not run, drops deleted files, and lowers only complete files", () => {
  const rows = ["7 7 a.test.ts", "7 7 c.test.ts", "7 7 deleted.test.ts", "7 0 partial.test.ts"];
  const { code, output, record } = runSuite(rows, "1", "a.test", "b.test", "partial.test");
  expect(code, output).toBe(0);
  expect(record.trimEnd().split("\n")).toEqual([
    "nodes  pages  file",
    "    1      1  a.test.ts",
    "    1      1  b.test.ts",
    "    7      7  c.test.ts",
    "    7      1  partial.test.ts",
  ]);
});
