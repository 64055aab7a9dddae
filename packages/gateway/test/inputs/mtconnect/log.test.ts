import { appendFileSync, copyFileSync, renameSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { LINE_BYTES_MAX } from "../../../src/inputs/mtconnect/log-file.ts";
import { Recorder, temporaryDirectory } from "./recorder.ts";

const T = "2024-05-01T08:00:00Z";
const DEVICES = `<MTConnectDevices><Devices><Device name="Mill" uuid="m"><DataItems>
<DataItem id="e1" name="run" type="EXECUTION" category="EVENT"/>
<DataItem id="l1" name="load" type="LOAD" category="SAMPLE"><Source>Sload</Source></DataItem>
<DataItem id="m1" name="note" type="MESSAGE" category="EVENT"/>
<DataItem id="t1" name="amps" type="AMPERAGE" category="SAMPLE" representation="TIME_SERIES"/>
<DataItem id="c1" name="system" type="SYSTEM" category="CONDITION"/>
</DataItems></Device></Devices></MTConnectDevices>`;

async function replay(lines: readonly string[], devices?: string) {
  const directory = temporaryDirectory();
  const [file, devicesFile] = [join(directory, "mill.txt"), join(directory, "Devices.xml")];
  writeFileSync(file, lines.join("\n"));
  writeFileSync(devicesFile, devices ?? "");
  const recorder = new Recorder({ file, ...(devices !== undefined && { devices: devicesFile }) });
  const texts = (await recorder.run()).map((it) => it.replace(file, "mill.txt"));
  return { texts, recorder };
}

test.each([
  ["several keys", [`${T}|a|1|b||c|x y\r`], ["a=1", "b=", "c=x y"]],
  ["a final pipe and a duration", [`${T}@1.5|a|1|`], ["a=1"]],
  ["a quoted pipe", [`${T}|a|"x\\|y"|dir|C:\\|b|2`], ["a=x|y", "dir=C:\\", "b=2"]],
  ["values that look like a condition", [`${T}|a|UNAVAILABLE|b|1|c|2`], ["a=UNAVAILABLE", "b=1", "c=2"]],
  [
    "a condition after a value",
    [`${T}|a|1|oil|Warning|7||LOW|Add|oil`],
    ["a=1", "oil=WARNING", "warning oil:7 Add|oil"],
  ],
  [
    "commands and assets",
    ["* PONG 10", `${T}|@ASSET@|1|Tool|--multiline--A`, "<a/>", "--multiline--A", `${T}|a|1`],
    ["a=1"],
  ],
])("a log with %s is read", async (_, lines, expected) => {
  expect((await replay(lines)).texts).toEqual(expected);
});

test("a Devices file identifies keys by id, name and source, and gives their form", async () => {
  const lines = [
    `${T}|e1|ACTIVE|Sload|4|note|12|Door open|amps|2|100|1 2|Mill:load|5|Lathe:load|6`,
    `${T}|c1|BROKEN||||`,
  ];
  expect((await replay(lines, DEVICES)).texts).toEqual([
    ...["run=ACTIVE", "execution=ACTIVE", "load=4", "note=Door open", "amps=1 2", "load=5"],
    'malformed: mill.txt:2: the condition "c1" is "BROKEN", not NORMAL, WARNING, FAULT or UNAVAILABLE',
  ]);
});

test.each([
  [
    "2024-02-30T08:00:00Z|a|1",
    '2: expected a timestamp such as 2024-05-01T08:00:00Z, got "2024-02-30T08:00:00Z"',
  ],
  [`${T}|speed`, '2: the key "speed" has no value'],
  [`${T}||1`, "2: field 2 should be a key, but is empty"],
  [T, "2: the timestamp is not followed by a key and a value"],
])("the malformed line %s is kept with its place, and the other lines are read", async (line, reason) => {
  const { texts, recorder } = await replay([`${T}|a|1`, line, `${T}|a|2`]);
  expect(texts).toEqual(["a=1", `malformed: mill.txt:${reason}`, "a=2"]);
  expect(recorder.items[1]).toMatchObject({ data: line });
});

test("an asset without its end does not hide the rest of the log", async () => {
  const { texts } = await replay([`${T}|@ASSET@|1|Tool|--multiline--A`, "<a", `${T}|a|1`]);
  expect(texts).toEqual([expect.stringContaining("mill.txt:3: the asset before this line"), "a=1"]);
});

test("a line that is too long is kept in pieces, and later line numbers stay right", async () => {
  const long = "x".repeat(LINE_BYTES_MAX + 5);
  const { texts, recorder } = await replay([`${T}|a|1`, long, `${T}|a|2|b`]);
  const tooLong = `malformed: mill.txt:2: the line is longer than ${LINE_BYTES_MAX} bytes`;
  expect(texts).toEqual(["a=1", tooLong, tooLong, "a=2", 'malformed: mill.txt:3: the key "b" has no value']);
  const pieces = recorder.items.slice(1, 3).map((it) => (it.kind === "malformed" ? `${it.data}` : ""));
  expect(pieces.join("")).toBe(`${long}\n`);
});

test("NORMAL clears the alarm that it names or all alarms of its item, and UNAVAILABLE clears none", async () => {
  const states = ["FAULT|1", "WARNING|2", "FAULT|3", "NORMAL|2", "UNAVAILABLE|", "NORMAL|"];
  const { texts } = await replay([`${T}|oil|FAULT|1|||`, ...states.map((it) => `${T}|x|${it}|||`)]);
  expect(texts.filter((it) => !it.includes("="))).toEqual([
    ...["fault oil:1", "fault x:1", "warning x:2", "fault x:3"],
    ...["normal x:2", "normal x:1", "normal x:3"],
  ]);
});

test("READY interrupts the step only if it follows a pause directly", async () => {
  const states = ["ACTIVE", "FEED_HOLD", "ACTIVE", "READY", "ACTIVE", "FEED_HOLD", "READY"];
  const { texts } = await replay(states.map((it) => `${T}|execution|${it}`));
  expect(texts).toEqual(states.map((it) => `execution=${it}`).toSpliced(-1, 0, "interrupted"));
});

function follow() {
  const file = join(temporaryDirectory(), "mill.txt");
  const recorder = new Recorder({ file, follow: "true", interval: "10ms" });
  const write = (value: number, path = file) => appendFileSync(path, `${T}|a|${value}\n`);
  const readTo = (value: number) =>
    recorder.runUntil(() =>
      recorder.items.some((it) => it.kind === "observation" && it.value === `${value}`),
    );
  return { file, write, readTo };
}

test("a followed log is read in whole lines, and a restart continues after the last one", async () => {
  const { file, write, readTo } = follow();
  const reading = readTo(1);
  writeFileSync(file, `${T}|a|1\n${T}|a|2`);
  expect(await reading).toEqual(["a=1"]);
  appendFileSync(file, "2\n");
  write(3);
  expect(await readTo(3)).toEqual(["a=22", "a=3"]);
});

test.each([
  ["renaming", renameSync],
  [
    "copying and truncating",
    (from: string, to: string) => {
      copyFileSync(from, to);
      writeFileSync(from, "");
    },
  ],
])("a log that is rotated twice by %s is read without a gap", async (_, rotate) => {
  const { file, write, readTo } = follow();
  write(0, `${file}.3`);
  write(1);
  expect(await readTo(1)).toEqual(["a=1"]);
  write(2);
  rotate(file, `${file}.2`);
  write(3);
  rotate(file, `${file}.1`);
  write(4);
  write(5);
  expect(await readTo(5)).toEqual(["a=2", "a=3", "a=4", "a=5"]);
});

test("a log that is replaced without a rotated copy is reported as a gap", async () => {
  const { file, write, readTo } = follow();
  write(1);
  await readTo(1);
  writeFileSync(file, `${T}|a|2\n${T}|a|3\n`);
  expect(await readTo(3)).toEqual([expect.stringMatching(/^gap: .* after line 1$/), "a=2", "a=3"]);
});

test("replaying a log again reads nothing", async () => {
  const { recorder } = await replay([`${T}|a|1`]);
  expect(await recorder.run()).toEqual([]);
});
