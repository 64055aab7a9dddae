import { existsSync, mkdtempSync, renameSync } from "node:fs";

type Build = (directory: string) => Promise<void>;

/** The builds of this process, by their directory. */
const builds = new Map<string, Promise<void>>();

/**
 * Fills a directory that the test workers share, unless it exists. A bundle takes seconds to build, and its programs
 * start faster once the compile cache knows their paths. `build` gets a temporary directory with the same parent.
 */
export function buildOnce(directory: string, build: Build): Promise<void> {
  const built = builds.get(directory) ?? buildAtomically(directory, build);
  builds.set(directory, built);
  return built;
}

async function buildAtomically(directory: string, build: Build): Promise<void> {
  if (existsSync(directory)) return;

  const temporary = mkdtempSync(`${directory}-`);
  await build(temporary);

  try {
    renameSync(temporary, directory);
  } catch (error) {
    // Otherwise another worker finished first.
    if (!existsSync(directory)) throw error;
  }
}
