import { join } from "node:path";
import { DAY, Duration } from "@touchmark/core";
import { temporaryDirectory } from "../../../node/test/execution/threads.ts";
import type { FileSettings } from "../../src/files/file-settings.ts";
import type { MessageSettings } from "../../src/messages/message-service.ts";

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

export function testMessageSettings(directory = temporaryDirectory()): MessageSettings {
  return { path: join(directory, "messages.sqlite"), retention: Duration.of(180n * DAY), freeBytesMin: 0 };
}
