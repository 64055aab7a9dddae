import { ID_BYTES, isRejection, toId, utf8ToBytes, ZERO_DIGEST } from "@touchmark/core";
import { expect, test } from "vitest";
import {
  encodeProcess,
  parseProcess,
  parseProcessStep,
  processOf,
} from "../../src/files/catalogue/process.ts";
import {
  compareProcess,
  type ProcessEvent,
  type ProcessRecords,
  stepStatusText,
} from "../../src/light/process-comparison.ts";

const STEPS = ["print:printer", "anneal=service", "inspect=inspection", "seal=seal"].map(parseProcessStep);
const bytes = (fill: number) => new Uint8Array(ID_BYTES).fill(fill);
const [maker, lab] = [toId("acct", bytes(1)), toId("acct", bytes(2))];
const [unit, job, machine] = [toId("unit", bytes(3)), toId("job", bytes(4)), toId("mach", bytes(5))];

const withheld = (kind: string): ProcessEvent => ({ kind, disclosed: undefined });
const shown = (event: NonNullable<ProcessEvent["disclosed"]>["event"]) => ({
  kind: event.kind,
  disclosed: { event },
});
const inspection = (inspector = lab) =>
  shown({
    kind: "job.inspected",
    verdict: "PASS",
    ...{ job, unit, inspector, instrument: machine, digest: ZERO_DIGEST, values: [] },
  });
const service = (summary: string) =>
  shown({
    kind: "service.recorded",
    work: "maintenance",
    ...{ service: toId("srvc", bytes(6)), unit, summary, organisation: lab, report: ZERO_DIGEST },
    ...{ removed: [], installed: [], file: undefined, certificates: [], totals: [] },
  });
const ordered = shown({
  kind: "unit.made",
  ...{ unit, job, maker, serial: "1", order: toId("ordr", bytes(7)), version: toId("vers", bytes(8)) },
});
const [anneal, inspect, seal] = [service("anneal: 2 h"), inspection(), withheld("seal.bound")];
const RECORDS: ProcessRecords = {
  unit: { maker, quality: "PASS", batch: undefined },
  job: { machine },
  events: [],
};

test("N-216: a file counts only if its machine steps are those that the ledger requires", () => {
  const version = { processDigest: ZERO_DIGEST, requiredSteps: ["print"] };
  expect(processOf(version, encodeProcess(STEPS))).toEqual(STEPS);
  expect(processOf(version, undefined)).toBeUndefined();
  expect(processOf({ ...version, requiredSteps: [] }, encodeProcess(STEPS))).toBeUndefined();
});

test.each([
  ["no steps", ""],
  ["no kind", "print\n"],
  ["an unknown kind", "print=robot\n"],
  ["a control character", "a\u202e=seal\n"],
  ["a long name", `${"a".repeat(33)}=seal\n`],
  ["a repeated name", "a=seal\na=service\n"],
  ["a late machine step", "a=seal\nb=machine\n"],
  ["17 steps", Array.from({ length: 17 }, (_, at) => `${at}=service\n`).join("")],
])("N-216: a file with %s is rejected", (_, lines) => {
  expect(parseProcess(utf8ToBytes(`touchmark.process/1\n${lines}`))).toSatisfy(isRejection);
});

test.each([
  [
    "a subcontractor's custody",
    "done done done",
    [ordered, withheld("unit.accepted"), anneal, inspect, seal],
  ],
  ["other work", "missing done done", [service("annealing skipped"), inspect, seal]],
  ["an early inspection", "done reordered done", [inspect, anneal, seal]],
  ["a repeated inspection", "done done done", [inspect, anneal, inspect, seal]],
  ["an early seal", "done done reordered", [anneal, seal, inspect]],
  ["the maker's inspection", "done missing done", [anneal, inspection(maker), seal]],
  [
    "rework that only the maker inspected",
    "done missing done",
    [anneal, inspect, withheld("unit.reworked"), inspection(maker), seal],
  ],
  ["a retired seal", "done done missing", [anneal, inspect, seal, withheld("seal.retired")]],
  ["work after settlement", "missing done missing", [ordered, inspect, withheld("unit.paid"), anneal, seal]],
  [
    "work after a sale from stock",
    "missing done missing",
    [inspect, withheld("unit.accepted"), anneal, seal],
  ],
  ["withheld fields", "hidden hidden done", [withheld("service.recorded"), withheld("job.inspected"), seal]],
  ["a withheld digital thread", "hidden hidden hidden", undefined],
])("N-217: with %s, the later steps are %s", (_, expected, events) => {
  expect(
    compareProcess(STEPS, { ...RECORDS, events })
      .map((it) => it.status)
      .join(" "),
  ).toBe(`done ${expected}`);
});

test("N-217: only a reader of the job learns whether its machine steps were in order", () => {
  const second = (known: ProcessRecords["job"]) =>
    compareProcess(["print", "cure"].map(parseProcessStep), { ...RECORDS, job: known }).map(
      stepStatusText,
    )[1];
  expect(second({ machine, stepsDone: ["print", "cure"] })).toBe("recorded");
  expect(second({ machine, stepsDone: ["cure", "print"] })).toBe("recorded out of order");
  expect(second({ machine })).toBe("recorded, sequence not visible");
  expect(second(undefined)).toBe("not visible");
});
