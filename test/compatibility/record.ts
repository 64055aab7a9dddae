import { spawnSync } from "node:child_process";
import { join } from "node:path";
import { LEDGER_VERSION } from "@touchmark/state";
import { recordChains } from "../../packages/state/test/replay/record.ts";
import { recordRelease } from "./record-release.ts";
import { CURRENT_RELEASE, isReleased, recordedReleases } from "./releases.ts";
import { RELEASED_VERSION, recordSchemas } from "./schemas/recording.ts";

const HELP = `Usage: pnpm record [PART...]

Records the test fixtures again, except those that a release has fixed. The default is every part:
  vectors   the golden.json files, Vitest snapshots and the cost record
  schemas   the formats of this ledger version
  chains    the random walks and the stories' results of this ledger version
  release   the interface names`;

/** Filters for the test files that call `expectGolden` or have a Vitest snapshot. */
const VECTOR_TESTS = ["golden.test.ts", "wire/wal-codec.test.ts"];

const hasRelease = RELEASED_VERSION !== undefined;

function runTests(args: readonly string[]): void {
  const script = join(import.meta.dirname, "../../scripts/test.ts");
  const env = { ...process.env, TOUCHMARK_RECORD_GOLDEN: hasRelease ? "add" : "replace" };
  if (spawnSync(process.execPath, [script, ...args], { env, stdio: "inherit" }).status !== 0) process.exit(1);
}

function recordVectors(): void {
  // Two test files can write to the same golden.json. A released snapshot must not change.
  runTests([...VECTOR_TESTS, "--no-file-parallelism", hasRelease ? "--update=new" : "--update"]);
  runTests(["gates/cost-record.slow.test.ts", "--update"]);
}

function unlessReleased(record: () => void): () => void {
  if (RELEASED_VERSION !== LEDGER_VERSION) return record;
  return () =>
    console.log(`  Skipped: ledger version ${LEDGER_VERSION} is released. Raise LEDGER_VERSION first.`);
}

const PARTS: Readonly<Record<string, () => void | Promise<void>>> = {
  vectors: recordVectors,
  schemas: unlessReleased(recordSchemas),
  chains: unlessReleased(recordChains),
  release: () =>
    isReleased(CURRENT_RELEASE) && recordedReleases().includes(CURRENT_RELEASE)
      ? console.log(`  Skipped: ${CURRENT_RELEASE} is released. Raise the version in the manifests first.`)
      : recordRelease(),
};

const chosen = process.argv.slice(2);
if (!chosen.every((it) => Object.hasOwn(PARTS, it))) {
  console.log(HELP);
  process.exit(chosen.includes("--help") ? 0 : 2);
}
for (const [name, record] of Object.entries(PARTS)) {
  if (chosen.length > 0 && !chosen.includes(name)) continue;
  console.log(`Recording the ${name}`);
  await record();
}
