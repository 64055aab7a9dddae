/** Records the interfaces of this minor release, for later releases to test. */
import { mkdirSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { interfaceNames } from "./interfaces.ts";
import {
  CURRENT_RELEASE,
  INTERFACES_FILE,
  isReleased,
  RELEASES_DIRECTORY,
  recordedReleases,
} from "./releases.ts";

export async function recordRelease(): Promise<void> {
  const directory = join(RELEASES_DIRECTORY, CURRENT_RELEASE);
  const names = [...(await interfaceNames())].sort((a, b) => a.localeCompare(b, "en"));
  for (const name of recordedReleases().filter((it) => !isReleased(it)))
    rmSync(join(RELEASES_DIRECTORY, name), { recursive: true });
  mkdirSync(directory, { recursive: true });
  writeFileSync(join(directory, INTERFACES_FILE), `${names.join("\n")}\n`);
}
