import { expect, onTestFinished, test, vi } from "vitest";
import { listMalformed } from "../src/buffer/malformed.ts";
import type { Item } from "../src/machine-data/input.ts";
import { at, observed, openIntake, UNIT } from "./support.ts";

const METER = `meters: [{ unit: ${UNIT}, key: k, every: 10s, values: { hours: { observation: run, divide-by: 60 }, cycles: { observation: parts } } }]`;
const TEMPERATURE = `unit-conditions: [{ unit: ${UNIT}, every: 10s, observation: temp, measured: temperature, multiply-by: 10 }]`;
const HOT = "conditions: [{ code: HOT, observation: temp, above: 80, level: fault }]";
/** In the year 2191. */
const FUTURE = 7_000_000_000;

function state(seconds: number, value: string) {
  return observed(seconds, "State", value);
}

test("a step lasts through a pause, and has the observations between its start and its end", async () => {
  const { feed, events } = await openIntake();
  feed(observed(1, "program", "OLD"), state(2, "RUNNING"), observed(2, "program", "A"), state(3, "paused"));
  feed(state(4, "running"), observed(5, "program", "B"), state(6, "idle"), observed(7, "load", 0));
  feed(state(8, "running"), state(9, "aborted"));
  const [first, second] = events();
  expect(first).toMatchObject({ outcome: "completed", period: [2, 6] });
  expect(first?.lines.map((it) => it.parameters ?? it.value)).toEqual([
    { program: "A" },
    "RUNNING",
    "A",
    "paused",
    "running",
    "B",
    "idle",
  ]);
  expect(second).toMatchObject({ outcome: "interrupted", period: [8, 9] });
  expect(second?.lines[0].parameters).toEqual({ program: "B" });
});

test("a step below min-duration is skipped with a warning, and starts no job", async () => {
  const { feed, queue, warnings } = await openIntake("steps: { min-duration: 5s }");
  feed(state(1, "running"), state(2, "idle"));
  expect(queue.next()).toBeUndefined();
  expect(warnings).toEqual([expect.stringContaining("shorter than min-duration")]);
});

test("`steps: off` finds no steps", async () => {
  const { feed, queue } = await openIntake("steps: off");
  feed(state(1, "running"), state(2, "idle"));
  expect(queue.next()).toBeUndefined();
});

test("a step that outgrows the file size continues in parts, and keeps every observation", async () => {
  const { intake, events } = await openIntake("", "4KiB");
  const loads = Array.from({ length: 60 }, (_, i) => observed(2 + i, "load", i));
  intake.commit({ items: [state(1, "running"), ...loads, state(70, "idle")] });
  expect(events().length).toBeGreaterThan(2);
  expect(
    events()
      .map((it) => it.kind === "step" && it.outcome)
      .join(),
  ).toMatch(/^(partial,)+completed$/);
  const samples = events().flatMap((it) => it.lines.filter((line) => line.name === "load"));
  expect(samples.map((it) => it.value)).toEqual(loads.map((it) => it.value));
});

test("a redelivered start or end of an earlier step does not affect the next one", async () => {
  const { feed, events } = await openIntake();
  feed(state(1, "running"), state(2, "idle"), state(1, "running"), state(5, "running"), state(2, "idle"));
  feed(observed(6, "load", 1), observed(6, "load", 1), state(7, "idle"));
  expect(events().map((it) => [it.period, it.lines.length])).toEqual([
    [[1, 2], 3],
    [[5, 7], 4],
  ]);
});

test("a log that is replayed adds no event of any kind", async () => {
  const { feed, intake, events } = await openIntake([METER, TEMPERATURE, HOT].join("\n"));
  const log: readonly Item[] = [
    ...[state(1, "running"), observed(1, "run", 60), observed(1, "parts", 1), observed(2, "temp", 20)],
    ...[observed(3, "temp", 90), state(4, "idle"), state(4, "running"), observed(30, "temp", 20)],
    ...[
      observed(31, "parts", 2),
      { kind: "gap", time: at(32), reason: "lost" } as const,
      observed(33, "temp", 99),
    ],
    state(34, "running"),
  ];
  feed(...log);
  intake.flush(true);
  const first = events();
  expect(new Set(first.map((it) => it.kind))).toEqual(
    new Set(["step", "condition", "reading", "unitCondition"]),
  );
  feed(...log);
  intake.flush(true);
  expect(events()).toEqual(first);
});

test("an older log that is read after a newer one is recorded", async () => {
  const { feed, events } = await openIntake(HOT);
  for (const start of [100, 10])
    feed(
      state(start, "running"),
      observed(start, "temp", 90),
      observed(start + 1, "temp", 9),
      state(start + 2, "idle"),
    );
  expect(events().map((it) => it.period[0])).toEqual([100, 101, 100, 10, 11, 10]);
});

test("a time in the far future does not hide the steps after it", async () => {
  const { feed, events } = await openIntake();
  feed(state(FUTURE, "running"), state(1, "running"), state(FUTURE + 1, "idle"));
  feed(state(5, "running"), observed(FUTURE, "load", 1), state(6, "idle"));
  expect(events().map((it) => it.period)).toEqual([
    [FUTURE, FUTURE],
    [1, FUTURE + 1],
    [5, 6],
  ]);
});

test("a time in the far future does not hide the readings and unit conditions after it", async () => {
  const { feed, intake, events } = await openIntake([METER, TEMPERATURE].join("\n"));
  const report = (time: number) => feed(...["run", "parts", "temp"].map((it) => observed(time, it, 1)));
  report(FUTURE);
  intake.flush(true);
  report(FUTURE + 1);
  for (const time of [1, 20]) {
    report(time);
    intake.flush(true);
  }
  const plausible = events().filter((it) => it.period.every((time) => time < FUTURE));
  expect(plausible.map((it) => `${it.kind} ${it.period[0]}`)).toEqual([
    "reading 1",
    "unitCondition 1",
    "reading 20",
    "unitCondition 20",
  ]);
});

test("a step cannot fill the disk while the machine's clock stands still", async () => {
  const { intake, database } = await openIntake();
  const images = Array.from({ length: 18 }, (_, i) => observed(1, `image ${i}`, "x".repeat(2 ** 20)));
  intake.commit({ items: [state(1, "running"), ...images] });
  expect(database.all("SELECT id FROM samples")).toHaveLength(1 + 16);
  expect(listMalformed(database)).toHaveLength(2);
});

test("a unit's condition cannot fill the disk while the machine's clock stands still", async () => {
  const { intake, database, events } = await openIntake(TEMPERATURE);
  const padded = Array.from({ length: 18 }, (_, i) => observed(1, "temp", `${i}`.padEnd(2 ** 20)));
  intake.commit({ items: padded });
  expect(database.all("SELECT id FROM samples")).toHaveLength(16);
  expect(listMalformed(database)).toHaveLength(2);
  intake.flush(true);
  expect(events().map((it) => it.kind === "unitCondition" && it.max)).toEqual([170]);
});

test("a condition is queued only when its level changes", async () => {
  const { feed, events, database } = await openIntake(HOT);
  feed(...[80, 81, 95, "UNAVAILABLE", "n/a", 90, "12.5", 3].map((it, i) => observed(i, "temp", it)));
  expect(events()).toMatchObject([
    { level: "fault", message: "temp is 81" },
    { level: "normal", period: [6, 6] },
  ]);
  expect(listMalformed(database)).toMatchObject([{ reason: "temp is not a number" }]);
});

test("a fault that returns at the same time is queued again, but not by a replay", async () => {
  const { intake, events } = await openIntake(HOT);
  const items = [90, 91, 20, 92, 93, 21, 94].map((it) => observed(1, "temp", it));
  for (const batch of [items, items, items.slice(2)]) {
    intake.commit({ items: batch });
    expect(
      events()
        .map((it) => it.kind === "condition" && it.level)
        .join(),
    ).toBe("fault,normal,fault,normal,fault");
  }
});

test("a log that lacks a named observation is reported, and is read again", async () => {
  const { intake } = await openIntake(`steps: { state: exce }\n${HOT}`, undefined, true);
  intake.commit({ items: [observed(1, "exec", "running"), observed(1, "TEMP", 1)], position: "1" });
  expect(intake.finish()).toMatch(/has no observation named exce$/);
  expect(intake.position).toBeUndefined();
  intake.commit({ items: [observed(2, "exce", "idle")], position: "2" });
  expect([intake.finish(), intake.position]).toEqual([undefined, "2"]);
});

test("a log is reported if all of it is malformed, but not if a part is", async () => {
  const { feed, intake } = await openIntake("", undefined, true);
  expect(intake.finish()).toBeUndefined();
  feed({ kind: "malformed", reason: "no timestamp", data: "x" });
  expect(intake.finish()).toContain("has only malformed data");
  feed(observed(1, "load", 1));
  expect([intake.finish(), intake.malformed]).toEqual([undefined, 1]);
});

test("the queue's size counts pending and refused events", async () => {
  const { feed, queue } = await openIntake();
  feed(...[1, 2, 3].map((it) => ({ kind: "gap", time: at(it), reason: "lost" }) as const));
  for (const id of [1, 2]) queue.refuse(id, "refused");
  queue.retry(1, undefined);
  expect(queue.size()).toBe(3_072);
  queue.finish(1, "recorded");
  expect(queue.size()).toBe(2_048);
  queue.finish(2, "discarded");
  expect(queue.size()).toBe(1_024);
});

test("the buffer forgets the oldest condition codes, but not the latest step", async () => {
  const { feed, database } = await openIntake();
  database.run(`WITH RECURSIVE n(i) AS (SELECT 1 UNION ALL SELECT i + 1 FROM n WHERE i < 10100)
    INSERT INTO events (series, starts, ends, tag, status, size, body)
    SELECT iif(i = 1, 'step mqtt', 'condition mqtt E' || i), 0, 0, '', 'recorded', 0, '' FROM n`);
  database.run("UPDATE sqlite_sequence SET seq = 199999 WHERE name = 'events'");
  feed({ kind: "gap", time: at(1), reason: "lost" });
  const oldest = database.all("SELECT series FROM events ORDER BY id LIMIT 2");
  expect(oldest.map((it) => String(it["series"]))).toEqual(["step mqtt", "condition mqtt E101"]);
});

test("a reading has all meters, and the last value of a quiet machine follows after the interval", async () => {
  vi.useFakeTimers({ toFake: ["Date"] });
  onTestFinished(() => void vi.useRealTimers());
  const { feed, intake, events } = await openIntake(METER);
  const readings = () =>
    events().map((it) => it.kind === "reading" && [it.period[0], ...it.values.map((v) => v.value)]);
  feed(observed(1, "run", 119), observed(2, "parts", 5), observed(3, "parts", 6));
  feed(observed(12, "run", 120), observed(12, "parts", 7), observed(13, "parts", 8));
  intake.flush(false);
  expect(readings()).toEqual([
    [2, 1, 5],
    [12, 2, 7],
  ]);
  vi.setSystemTime(Date.now() + 10_000);
  intake.flush(false);
  expect(readings().at(-1)).toEqual([13, 2, 8]);
});

test("a unit's condition has the extremes of each interval", async () => {
  const { feed, intake, events } = await openIntake(TEMPERATURE);
  feed(
    observed(0, "temp", 4),
    observed(5, "temp", -1.26),
    observed(9, "temp", 7),
    observed(10, "temp", -0.01),
  );
  intake.flush(true);
  expect(events()).toMatchObject([
    { min: -13, max: 70, period: [0, 9] },
    { min: 0, max: 0, period: [10, 10] },
  ]);
});

test("a batch that fails leaves neither its events nor its position", async () => {
  const { intake, queue, database } = await openIntake();
  intake.commit({ items: [], position: "1" });
  database.run(
    "CREATE TRIGGER fail BEFORE INSERT ON settings WHEN NEW.name LIKE 'rule %' BEGIN SELECT RAISE(FAIL, 'disk full'); END",
  );
  const items = [observed(1, "program", "A"), state(1, "running"), state(2, "idle")];
  expect(() => intake.commit({ items, position: "2" })).toThrow("disk full");
  expect([intake.position, queue.next()]).toEqual(["1", undefined]);
});

test("malformed input is kept within limits, and the rest of its batch counts", async () => {
  const { intake, database, events } = await openIntake();
  const flood = Array.from(
    { length: 1_000 },
    () => ({ kind: "malformed", reason: "empty", data: "" }) as const,
  );
  const large = { kind: "malformed", reason: "large", data: new Uint8Array(100_000) } as const;
  intake.commit({ items: [state(1, "running"), ...flood, large, state(2, "idle")] });
  expect(events()).toHaveLength(1);
  expect(listMalformed(database)).toHaveLength(1_000);
  expect(listMalformed(database).at(-1)?.data).toHaveLength(65_536);
});

test("a counter's pieces form batches that end at their size, after a pause and at a reset", async () => {
  const { feed, events } = await openIntake("batches: { counter: parts, size: 100, idle: 1m, prefix: M- }");
  const counted = (seconds: number, total: number) => observed(seconds, "parts", total);
  feed(counted(1, 5_000), counted(2, 5_060));
  feed(counted(1, 5_000), counted(3, 5_104), counted(4, 5_110));
  feed(counted(100, 5_113), counted(101, 0), counted(102, 100));
  expect(events().map((it) => it.kind === "batch" && it.pieces)).toEqual([104, 6, 3, 100]);
  expect(events()[0]).toMatchObject({ period: [2, 3], number: expect.stringMatching(/^M-\d{8}T\d{6}/) });
});
