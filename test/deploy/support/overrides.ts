/** The only values of the shipped files that the tests change. */
import { readFileSync } from "node:fs";

const SHIPPED_OPEN_FILES = 65_536;
const HARD_LIMIT = Number(
  /^Max open files +\d+ +(\d+)/m.exec(readFileSync("/proc/self/limits", "utf8"))?.[1],
);

/** Docker cannot start a container whose limit is above its own. */
export const OPEN_FILES = Math.min(SHIPPED_OPEN_FILES, HARD_LIMIT);

/** Each validator requests two cores, and one computer runs several. */
export const CPU_REQUEST = "100m";
