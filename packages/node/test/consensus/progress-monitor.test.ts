import type { Diagnosis } from "@touchmark/consensus";
import { Height, must, SECOND, View } from "@touchmark/core";
import { afterEach, beforeEach, expect, test, vi } from "vitest";
import { ProgressMonitor } from "../../src/consensus/progress-monitor.ts";
import { toValidatorKeys } from "../../src/execution/chain-genesis.ts";

const NAMES = ["Acme", "Bolt", "Core"];
const KEYS = toValidatorKeys(NAMES.map((_, at) => new Uint8Array(32).fill(at)));
const WAITING: Diagnosis = {
  height: Height.of(7),
  view: View.of(2),
  leader: must(KEYS[0], "a key"),
  viewTimeout: SECOND,
  phase: "prepare",
  missing: KEYS.slice(1),
  missingComplaints: KEYS.slice(2),
};

let diagnosis: Diagnosis;
let monitor: ProgressMonitor;

beforeEach(() => {
  vi.useFakeTimers();
  diagnosis = WAITING;
  monitor = new ProgressMonitor({ diagnose: () => diagnosis, labelOf: ([at = 0]) => `${NAMES[at]}` });
});

afterEach(() => {
  monitor.close();
  vi.useRealTimers();
});

test("N-1006 a height is stuck after five seconds, even across views, and the validators are named", () => {
  vi.advanceTimersByTime(5_000);
  expect(monitor.report).toMatchObject({ stuckSeconds: undefined });

  diagnosis = { ...WAITING, view: View.of(3) };
  vi.advanceTimersByTime(1_000);

  expect(monitor.report).toEqual({
    height: 7,
    view: 3,
    leader: "Acme",
    viewTimeoutMs: 1_000,
    phase: "prepare",
    waitingFor: "a quorum of PREPARE votes",
    missing: ["Bolt", "Core"],
    missingComplaints: ["Core"],
    stuckSeconds: 5,
  });
});

test("N-1006 idle time does not count towards the wait for a height", () => {
  diagnosis = { ...WAITING, phase: "idle" };
  vi.advanceTimersByTime(50_000);

  diagnosis = WAITING;
  vi.advanceTimersByTime(1_000);

  expect(monitor.report).toMatchObject({ stuckSeconds: undefined });
});

test("N-1006 the next height is not stuck, neither before nor after the next tick", () => {
  vi.advanceTimersByTime(50_000);

  diagnosis = { ...WAITING, height: Height.of(8) };
  expect(monitor.report).toMatchObject({ height: 8, stuckSeconds: undefined });

  vi.advanceTimersByTime(1_000);
  expect(monitor.report).toMatchObject({ height: 8, stuckSeconds: undefined });
});
