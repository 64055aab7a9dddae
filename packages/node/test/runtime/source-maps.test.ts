import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { pathToFileURL } from "node:url";
import { expect, test } from "vitest";
import { profileWithSources } from "../../src/runtime/source-maps.ts";
import { Log } from "../../src/telemetry/log.ts";
import { temporaryDirectory } from "../execution/threads.ts";

/** The bundle's first line comes from line 1 of a.ts, and its second from line 8, column 3 of b.ts. */
function bundleUrl(): string {
  const path = join(temporaryDirectory(), "bundle.mjs");
  const map = { version: 3, sources: ["src/a.ts", "src/b.ts"], names: [], mappings: "AAAA;ACOE" };
  writeFileSync(`${path}.map`, JSON.stringify(map));
  return pathToFileURL(path).href;
}

test("a logged stack trace names source files, and keeps the positions that have no map", () => {
  const url = bundleUrl();
  const log = new Log({ level: "info", format: "json", write: () => undefined, now: () => 0 });
  log.error("failed", { stack: `Error\n at f (${url}:2:1)\n at ${url}:1:5\n at file:///missing.mjs:3:4` });
  expect(JSON.parse(log.lines[0] ?? "").stack).toBe(
    "Error\n at f (src/b.ts:8:3)\n at src/a.ts:1:1\n at file:///missing.mjs:3:4",
  );
});

test("a profile names the source of each function and of each sampled line", () => {
  const callFrame = { functionName: "f", scriptId: "1", url: bundleUrl(), lineNumber: 1, columnNumber: 0 };
  const nodes = [{ id: 1, callFrame, positionTicks: [{ line: 2, ticks: 5 }] }];
  expect(profileWithSources({ nodes, startTime: 0, endTime: 1 }).nodes).toMatchObject([
    {
      callFrame: { url: "src/b.ts", lineNumber: 7, columnNumber: 2 },
      positionTicks: [{ line: 8, ticks: 5 }],
    },
  ]);
});
