import { spawnSync } from "node:child_process";
import { mkdtempSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { afterAll, beforeAll, expect, test } from "vitest";
import { type RunningDevnet, startDevnet } from "../devnet-process.ts";
import { parsePage } from "../../support/guides/page.ts";

export const GUIDES = join(import.meta.dirname, "../../../docs/guide");
const RUNNER = fileURLToPath(new URL("./run-page.ts", import.meta.url));
const PAGE_TIMEOUT_MS = 600_000;

/**
 * Nothing on these pages depends on the number of validators, so they run on a second devnet that has one.
 * Their demos run on four.
 */
export const LIFE_CYCLE_PAGES = [
  "contracts",
  "factory",
  "finance",
  "maintenance",
  "recall",
  "remanufacture",
  "rewards",
].map((it) => `how-to/${it}.md`);

/** Adds a test for each page. The pages run in order, on one devnet that later tests of the file can use too. */
export function testPages(pages: readonly string[], validators: number) {
  const directory = mkdtempSync(join(tmpdir(), "touchmark-guides-"));
  const home = join(directory, "net");
  let devnet: RunningDevnet | undefined;

  beforeAll(async () => {
    devnet = await startDevnet(home, "--validators", `${validators}`);
  });

  afterAll(async () => {
    await devnet?.stop();
    rmSync(directory, { recursive: true, force: true });
  });

  /** A worker thread cannot change its directory, so each page gets a process. */
  function runPage(path: string) {
    const { status, stdout, stderr } = spawnSync(process.execPath, [RUNNER, path], {
      cwd: mkdtempSync(join(directory, "page-")),
      env: { ...process.env, TOUCHMARK_HOME: home },
      encoding: "utf8",
      timeout: PAGE_TIMEOUT_MS,
    });
    return { status, transcript: `${stdout}${stderr}` };
  }

  test.each(pages)("the commands in %s succeed and print the output shown", (page) => {
    const path = join(GUIDES, page);
    expect(parsePage(readFileSync(path, "utf8"))).not.toEqual([]);
    const { status, transcript } = runPage(path);
    expect(status, transcript).toBe(0);
  });

  return { directory, home, runPage, url: () => devnet?.url };
}
