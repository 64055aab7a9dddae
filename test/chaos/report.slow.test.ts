import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { temporaryDirectory } from "../../packages/node/test/execution/threads.ts";
import { acknowledgedWork } from "./checker.ts";
import { emptyHistory } from "./history.ts";
import { resultText, summaryText } from "./report.ts";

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

test("the summary separates the faults whose quorum needs a restarted node, and marks a missed target", () => {
  const fault = { description: "", startedAt: 0 };
  const faults = [
    { ...fault, kind: "partition", recoveryMs: 1_800 },
    { ...fault, kind: "kill", recoveryMs: 300, needsRestart: false },
    { ...fault, kind: "kill", recoveryMs: 5_200, needsRestart: true },
  ];
  const work = acknowledgedWork(emptyHistory());
  const result = { seed: 1, validators: 4, seconds: 9, work, faults, violations: [], directory: undefined };

  const text = summaryText([result, { ...result, seed: 2, faults: [] }]);

  expect(text).toMatch(/^no restarted node +2 +1\.8 s +1\.8 s$/m);
  expect(text).toMatch(/^a restarted node +1 +5\.2 s +5\.2 s +above the target$/m);
  expect(text).toMatch(/^kill +2 +5\.2 s +0\.3 s +5\.2 s$/m);
});
