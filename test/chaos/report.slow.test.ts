import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { temporaryDirectory } from "../../packages/node/test/execution/threads.ts";
import { acknowledgedWork } from "./checker.ts";
import { emptyHistory } from "./history.ts";
import { resultText } from "./report.ts";

test.each([
  { message: "v3 exited with 1", shown: ["v3"] },
  { message: "no block became final", shown: ["v1", "v3"] },
])("the failure $message shows the end of the logs of $shown", ({ message, shown }) => {
  const directory = temporaryDirectory();
  for (const node of ["v1", "v3"])
    writeFileSync(join(directory, `${node}.log`), `started\n${"peer up\n".repeat(100)}Error in ${node}\n`);
  const result = { seed: 1, validators: 4, seconds: 1, work: acknowledgedWork(emptyHistory()), faults: [] };
  const text = resultText({ ...result, directory, violations: [{ kind: "crash", message }] }, "pnpm chaos");
  expect(text.match(/(?<=Error in )\w+/g)).toEqual(shown);
  expect(text).not.toContain("started");
});
