import { existsSync, mkdirSync, readFileSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { operationsReference } from "./operations.ts";
import { visibilityReference } from "./visibility.ts";

/** Error messages point to these paths. */
const PAGES = [
  { path: "docs/reference/operations.md", generate: operationsReference },
  { path: "docs/reference/visibility.md", generate: visibilityReference },
];

/** Writes the pages under `root`, and returns their paths. */
export function writeReference(root: string): readonly string[] {
  return PAGES.map(({ path, generate }) => {
    const file = join(root, path);
    mkdirSync(dirname(file), { recursive: true });
    writeFileSync(file, generate());
    return path;
  });
}

/** Returns a message for each page under `root` that is missing or differs from the code. */
export function checkReference(root: string): readonly string[] {
  const stale = PAGES.filter(({ path, generate }) => {
    const file = join(root, path);
    return !existsSync(file) || readFileSync(file, "utf8") !== generate();
  });
  return stale.map((it) => `${it.path} is out of date. Run \`pnpm reference\`, and commit the result.`);
}
