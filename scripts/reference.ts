/** `pnpm reference` generates docs/reference in this checkout. With `--check`, it only compares the pages. */
import { join } from "node:path";
import { checkReference, writeReference } from "./reference/write.ts";

const ROOT = join(import.meta.dirname, "..");

if (process.argv.includes("--check")) {
  const problems = checkReference(ROOT);
  for (const problem of problems) console.log(problem);
  process.exitCode = problems.length === 0 ? 0 : 1;
} else {
  console.log(writeReference(ROOT).join("\n"));
}
