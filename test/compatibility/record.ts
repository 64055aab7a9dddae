import { spawnSync } from "node:child_process";
import { join } from "node:path";
import { LEDGER_VERSION } from "@touchmark/state";
import { recordChains } from "../../packages/state/test/replay/record.ts";
import { recordDeclarations } from "./declarations/recording.ts";
import { recordRelease } from "./record-release.ts";
import { CURRENT_RELEASE, RELEASES_DIRECTORY, releasedFixtures } from "./releases.ts";

const HELP = `Usage: pnpm record [PART...]

Records the test fixtures again, except those of release 1.0 or later. The default is every part:
  vectors   the golden.json files, Vitest snapshots and the cost record
  chains    the random walks, the stories' results and the declarations
  release   the interface names`;

/** Filters for the test files that call `expectGolden` or have a Vitest snapshot. */
const VECTOR_TESTS = ["golden.test.ts", "wire/wal-codec.test.ts", "gates/cost-record.slow.test.ts"];

const released = releasedFixtures(RELEASES_DIRECTORY, CURRENT_RELEASE, LEDGER_VERSION);

function recordVectors(): void {
  const script = join(import.meta.dirname, "../../scripts/test.ts");
  // A released snapshot must not change, so Vitest may then only add snapshots.
  const update = released.vectors ? "--update=new" : "--update";
  // Two test files can write to the same golden.json.
  const args = [script, ...VECTOR_TESTS, "--no-file-parallelism", update];
  const env = { ...process.env, TOUCHMARK_RECORD_GOLDEN: released.vectors ? "add" : "replace" };
  if (spawnSync(process.execPath, args, { env, stdio: "inherit" }).status !== 0) process.exit(1);
}

/** `release` is last, because its recording marks the other parts as released. */
const PARTS: Readonly<Record<string, () => void | Promise<void>>> = {
  vectors: recordVectors,
  chains() {
    if (released.chains) {
      console.log(`  Skipped: ledger version ${LEDGER_VERSION} is released. A changed rule needs a new one.`);
      return;
    }
    recordChains();
    recordDeclarations();
  },
  release: () =>
    released.release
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
