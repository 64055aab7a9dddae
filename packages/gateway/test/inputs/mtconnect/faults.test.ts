/** Which cycles of an adapter log complete, from the log's lines to the queued steps. */
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { hasOutsideData, outsideData } from "../../../../../test/support/outside-data.ts";
import { openIntake } from "../../support.ts";
import { Recorder, temporaryDirectory } from "./recorder.ts";

const MAZAK_LOG = outsideData("machine-faults/Mazak03-20161116-20161117.txt");
const MTCONNECT_STEPS =
  "steps: { state: execution, running: ACTIVE, completed: READY, interrupted: [STOPPED, UNAVAILABLE] }";
const [START, END] = ["execution|ACTIVE", "execution|READY"];
const [FAULT, WARNING, NORMAL] = ["Fault|711|||No data", "Warning|719|||Contour", "Normal||||"].map(
  (it) => `motion|${it}`,
);

async function readLog(file: string) {
  const recorder = new Recorder({ file });
  await recorder.run();
  return recorder.items;
}

test.each([
  ["faults as it starts", "interrupted", [`1 ${START}`, `1 ${FAULT}`, `2 ${END}`, `2 ${NORMAL}`]],
  ["has its fault listed before its start", "interrupted", [`1 ${FAULT}`, `1 ${START}`, `2 ${END}`]],
  [
    "has its fault cleared before its end",
    "interrupted",
    [`1 ${START}`, `2 ${FAULT}`, `3 ${NORMAL}`, `3 ${END}`],
  ],
  ["has its fault listed after its end", "interrupted", [`1 ${START}`, `2 ${END}`, `2 ${FAULT}`]],
  ["has only a warning", "completed", [`1 ${START}`, `1 ${WARNING}`, `2 ${END}`]],
  ["runs despite an earlier fault", "completed", [`0 ${FAULT}`, `1 ${START}`, `2 ${END}`]],
])("a cycle that %s is %s, and the next cycle completes", async (_, outcome, lines) => {
  const file = join(temporaryDirectory(), "mill.txt");
  const log = [...lines, `8 ${START}`, `9 ${END}`];
  writeFileSync(file, log.map((it) => it.replace(/^(\d) (.*)/, "2027-01-31T12:00:0$1Z|$2\n")).join(""));
  const { intake, events } = await openIntake(MTCONNECT_STEPS);
  intake.commit({ items: await readLog(file) });
  expect(events().flatMap((it) => (it.kind === "step" ? it.outcome : []))).toEqual([outcome, "completed"]);
});

test.runIf(hasOutsideData(MAZAK_LOG, "real machine faults"))(
  "a real log's four starts that fault at once are interrupted, and its good cycle completes",
  async () => {
    const { intake, events } = await openIntake(MTCONNECT_STEPS);
    intake.commit({ items: await readLog(MAZAK_LOG) });
    const steps = events().flatMap((it) => (it.kind === "step" ? it.lines[0] : []));
    expect(steps.map((it) => `${it.from.slice(11, 19)} ${it.outcome}`)).toEqual([
      "20:29:56 interrupted",
      "20:30:28 interrupted",
      "20:30:43 interrupted",
      "20:30:47 interrupted",
      // The operator stopped this one.
      "20:31:07 interrupted",
      "20:35:15 completed",
    ]);
  },
);
