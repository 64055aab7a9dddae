import { mkdirSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { operationsReference } from "./operations.ts";
import { visibilityReference } from "./visibility.ts";

/** Writes the pages to docs/reference under `root`, which is where error messages point. Returns their paths. */
export function writeReference(root: string): readonly string[] {
  const directory = join(root, "docs/reference");
  mkdirSync(directory, { recursive: true });
  const pages = { "operations.md": operationsReference(), "visibility.md": visibilityReference() };
  return Object.entries(pages).map(([name, text]) => {
    const path = join(directory, name);
    writeFileSync(path, text);
    return path;
  });
}
