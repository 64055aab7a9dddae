/** Third-party schemas, examples and machine data. Their licences keep them out of this repository. */
import { existsSync } from "node:fs";
import { join } from "node:path";

const DIRECTORY = join(import.meta.dirname, "../../../shared/outside");

export function outsideData(...path: readonly string[]): string {
  return join(DIRECTORY, ...path);
}

/** Returns false if `path` is absent, and prints which tests are skipped for that reason. */
export function hasOutsideData(path: string, tests: string): boolean {
  if (existsSync(path)) return true;
  process.stdout.write(
    `\nThe tests of ${tests} were NOT run: ${path} does not exist. See "Third-party test data" in docs/contributing/testing.md.\n`,
  );
  return false;
}
