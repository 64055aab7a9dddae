import { lstatSync, readdirSync } from "node:fs";
import { join } from "node:path";

/** What the files of a folder take, also while a database adds and deletes some; nothing where there is none. */
export function bytesIn(directory: string): number {
  if (lstatSync(directory, { throwIfNoEntry: false }) === undefined) return 0;
  const names = readdirSync(directory, { recursive: true, encoding: "utf8" });
  const files = names.map((name) => lstatSync(join(directory, name), { throwIfNoEntry: false }));
  return files.reduce((sum, it) => sum + (it?.isFile() === true ? it.size : 0), 0);
}
