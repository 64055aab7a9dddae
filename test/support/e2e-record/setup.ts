/** A setup file. It fails a test file that starts more nodes or opens more pages than the record allows. */
import { writeFileSync } from "node:fs";
import { relative } from "node:path";
import { afterAll, afterEach, expect, inject } from "vitest";
import { readCounts, setLog } from "./counter.ts";
import { checkRecord, logOf } from "./record.ts";

const root = inject("rootDirectory");
const file = relative(root, expect.getState().testPath ?? "");
const log = logOf(inject("runDirectory"), file);
writeFileSync(log, "");
setLog(log);

/** A test that runs again starts its nodes again. */
let hasRepeatedTest = false;

afterEach(({ task: { result } }) => {
  hasRepeatedTest ||= (result?.retryCount ?? 0) + (result?.repeatCount ?? 0) > 0;
});

afterAll(() => {
  if (!hasRepeatedTest) checkRecord(root, file, readCounts(log));
});
