import { join } from "node:path";
import type { FileSettings } from "../../src/files/file-settings.ts";
import { temporaryDirectory } from "../execution/threads.ts";

export function testFileSettings(
  overrides: Partial<FileSettings> = {},
  directory = temporaryDirectory(),
): FileSettings {
  return {
    directory,
    blockList: join(directory, "blocked.txt"),
    replicate: "auto",
    bytesPerSecond: Number.POSITIVE_INFINITY,
    freeBytesMin: 0,
    scrubIntervalMs: 0,
    ...overrides,
  };
}
