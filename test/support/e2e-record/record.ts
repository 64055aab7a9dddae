/** The committed number of node starts and browser pages of each test file. */
import { existsSync, readFileSync, writeFileSync } from "node:fs";
import { join, relative } from "node:path";
import type { TestModule, Vitest } from "vitest/node";
import { type Counts, readCounts } from "./counter.ts";

const RECORD = "test/gates/e2e-record.txt";
const UPDATE_VARIABLE = "UPDATE_E2E_RECORD";
const IS_UPDATE = process.env[UPDATE_VARIABLE] === "1";
const NONE: Counts = { nodes: 0, pages: 0 };
const COLUMN_WIDTH = 5;

/** The first file that needs a prepared chain builds it, so these nodes count only towards the total. */
export const PREPARED_CHAINS = "prepared-chains";

/** `owner` is the relative path of a test file, or `PREPARED_CHAINS`. */
export function logOf(runDirectory: string, owner: string): string {
  return join(runDirectory, `${encodeURIComponent(owner)}.counts`);
}

function readRecord(root: string): Map<string, Counts> {
  const path = join(root, RECORD);
  const rows = (existsSync(path) ? readFileSync(path, "utf8") : "").matchAll(/^ *(\d+) +(\d+) +(.+)$/gm);
  return new Map(
    [...rows].map(([, nodes, pages, file = ""]) => [file, { nodes: Number(nodes), pages: Number(pages) }]),
  );
}

function writeRecord(root: string, record: ReadonlyMap<string, Counts>): void {
  const column = (count: number) => `${count}`.padStart(COLUMN_WIDTH);
  const rows = [...record]
    .filter(([file, { nodes, pages }]) => nodes + pages > 0 && existsSync(join(root, file)))
    .sort(([a], [b]) => (a < b ? -1 : 1))
    .map(([file, { nodes, pages }]) => `${column(nodes)}  ${column(pages)}  ${file}\n`);
  writeFileSync(join(root, RECORD), `nodes  pages  file\n${rows.join("")}`);
}

function format({ nodes, pages }: Counts): string {
  return `node starts: ${nodes}, browser pages: ${pages}`;
}

/** Lower counts pass, because a run can skip tests. As with a snapshot, a missing record fails only in CI. */
export function checkRecord(root: string, file: string, counts: Counts): void {
  if (IS_UPDATE || (!existsSync(join(root, RECORD)) && process.env["CI"] !== "true")) return;
  const limit = readRecord(root).get(file) ?? NONE;
  if (counts.nodes <= limit.nodes && counts.pages <= limit.pages) return;
  throw new Error(
    `${file} (${format(counts)}) exceeds its entry in ${RECORD} (${format(limit)}).\n` +
      "Extend or replace an existing end-to-end test, or use the in-process chain. If the increase is necessary, " +
      `run the file with ${UPDATE_VARIABLE}=1, and explain the increase in the commit message.`,
  );
}

function hasPassedEveryTest(module: TestModule): boolean {
  return module.ok() && [...module.children.allTests()].every((it) => it.result().state === "passed");
}

/** Prints the totals of a run. On request, it also merges the files that ran into the record. */
export function reportCounts({ config: { root }, state }: Vitest, runDirectory: string): void {
  const files = state.getTestModules().flatMap((module) => {
    const file = relative(root, module.moduleId);
    const log = logOf(runDirectory, file);
    return existsSync(log) ? [{ file, ...readCounts(log), isComplete: hasPassedEveryTest(module) }] : [];
  });
  if (files.length === 0) return;
  const total = files.reduce<Counts>(
    (sum, it) => ({ nodes: sum.nodes + it.nodes, pages: sum.pages + it.pages }),
    readCounts(logOf(runDirectory, PREPARED_CHAINS)),
  );
  process.stdout.write(`Total ${format(total)}\n`);
  if (!IS_UPDATE) return;
  const record = readRecord(root);
  for (const { file, nodes, pages, isComplete } of files) {
    // Only a complete run of a file can lower its entry.
    const min = isComplete ? NONE : (record.get(file) ?? NONE);
    record.set(file, { nodes: Math.max(nodes, min.nodes), pages: Math.max(pages, min.pages) });
  }
  writeRecord(root, record);
}
