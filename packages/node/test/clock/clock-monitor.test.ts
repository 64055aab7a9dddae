import { defaultParams } from "@touchmark/consensus";
import { bytesToHex, Nanos } from "@touchmark/core";
import { afterEach, expect, test } from "vitest";
import { ClockMonitor, parseTracking, type Tracking } from "../../src/clock/clock-monitor.ts";
import { committeeOf, keyOf } from "../p2p/nodes.ts";

const MS = 1_000_000n;
const open: ClockMonitor[] = [];
afterEach(() => {
  for (const monitor of open.splice(0)) monitor.close();
});

class Rig {
  now = 1_790_000_000_000_000_000n;
  tracking: Tracking | undefined;
  readonly warnings: string[] = [];
  readonly monitor: ClockMonitor;

  constructor(tracking?: Tracking) {
    this.tracking = tracking;
    const committee = committeeOf(1, 2, 3, 4);
    this.monitor = new ClockMonitor({
      key: keyOf(1),
      params: defaultParams(4),
      onFault: () => undefined,
      now: () => Nanos.of(this.now),
      committee: () => committee,
      tracking: () => Promise.resolve(this.tracking),
      log: { warn: (message, fields) => this.warnings.push(`${message} ${fields?.["ms"] ?? ""}`.trim()) },
    });
    open.push(this.monitor);
  }

  /** Simulates a pong with a 2 ms round trip from a validator whose clock is `aheadMs` ahead. */
  pong(validator: number, aheadMs: bigint): void {
    const nonce = Nanos.of(this.now);
    this.now += 2n * MS;
    this.monitor.recordPong(keyOf(validator), { nonce, time: Nanos.of(nonce + MS + aheadMs * MS) });
  }
}

const offsetsOf = ({ monitor }: Rig) =>
  monitor.report.lanes.map(({ offset }) => offset).sort((a, b) => a - b);

test("N-23 offsets are measured from signed pongs and reported for current validators only", () => {
  const rig = new Rig();
  rig.pong(2, 3n);
  rig.pong(3, -4n);
  rig.pong(9, 5n);
  expect(offsetsOf(rig)).toEqual([-4_000_000, 3_000_000]);
  expect(rig.monitor.report.lanes.map((it) => it.roundTrip)).toEqual([2n * MS, 2n * MS]);
  // A pong that is too slow, or has a nonce in the future, is ignored.
  rig.monitor.recordPong(keyOf(4), { nonce: Nanos.of(rig.now - 3_000n * MS), time: Nanos.of(rig.now) });
  rig.monitor.recordPong(keyOf(4), { nonce: Nanos.of(rig.now + MS), time: Nanos.of(rig.now) });
  expect(rig.monitor.report.lanes).toHaveLength(2);
  // The maximum time from a Byzantine validator still gives a safe integer.
  rig.monitor.recordPong(keyOf(4), { nonce: Nanos.of(rig.now), time: Nanos.of(0xffff_ffff_ffff_ffffn) });
  expect(offsetsOf(rig).at(-1)).toBe(Number.MAX_SAFE_INTEGER);
});

test("S-7 a clock that f + 1 validators contradict is reported as wrong, with the offset", async () => {
  const rig = new Rig();
  const years = 3_650n * 86_400_000n;
  rig.pong(2, -years);
  await rig.monitor.check();
  expect(rig.monitor.fault).toBe(undefined);
  rig.pong(3, -years);
  await rig.monitor.check();
  expect(rig.monitor.fault?.isWrong).toBe(true);
  expect(rig.monitor.fault?.message).toContain("is 3650 days ahead, according to 2 of 4 validators");
});

test("S-7 an unconfirmed validator names the silent peer and the clock to correct", async () => {
  const rig = new Rig();
  rig.monitor.setConfirmed(false);
  rig.now += 6_000n * MS;
  rig.pong(2, 0n);
  rig.pong(3, -3_600_000n);
  await rig.monitor.check();
  const name = (validator: number) => `Validator ${bytesToHex(keyOf(validator)).slice(0, 8)}`;
  expect(rig.monitor.fault?.isWrong).toBe(false);
  expect(rig.monitor.fault?.message).toContain(`${name(3)} has a clock that is 1 hour behind.`);
  expect(rig.monitor.fault?.message).toContain(`${name(4)} does not respond.`);
  expect(rig.monitor.fault?.message).not.toContain(name(2));
  rig.monitor.setConfirmed(true);
  await rig.monitor.check();
  expect(rig.monitor.fault).toBe(undefined);
});

test("S-7 a lane in the future is logged with the command that replaces its key, and counted until its time", () => {
  const rig = new Rig();
  rig.monitor.reportFutureLane(keyOf(2), Nanos.of(rig.now + 3_600_000n * MS));
  expect(rig.warnings).toEqual([expect.stringContaining("touchmark node validator replace")]);
  expect(rig.monitor.futureLaneCount).toBe(1);
  rig.now += 3_600_000n * MS;
  expect(rig.monitor.futureLaneCount).toBe(0);
});

test("N-23 skew is logged once, for the local clock if the others agree and otherwise for the outlier", async () => {
  const rig = new Rig();
  for (const validator of [2, 3, 4]) rig.pong(validator, -80n);
  await rig.monitor.check();
  await rig.monitor.check();
  expect(rig.warnings).toEqual(["local clock differs from the other validators 80"]);
  const other = new Rig();
  other.pong(2, 1n);
  other.pong(3, 700n);
  other.pong(4, 0n);
  await other.monitor.check();
  await other.monitor.check();
  expect(other.warnings).toEqual(["a validator's clock differs from the others 699"]);
});

test("N-22 clock uncertainty is chrony's offset plus the root dispersion plus half the root delay", async () => {
  const line =
    "A29FC87B,162.159.200.123,4,1790000000.123456789,-0.000012,0.000005,0.000045,-12.345,0.001,0.05,0.012,0.001,64.5,Normal\n";
  expect(parseTracking(line)?.uncertainty).toBeCloseTo(0.007012, 9);
  expect(parseTracking(line.replace("Normal", "Not synchronised"))?.isSynchronised).toBe(false);
  for (const text of ["", "506 Cannot talk to daemon", "a,b,c,d,e,f,g,h,i,j,k,l,m,n"]) {
    expect(parseTracking(text)).toBe(undefined);
  }
  const rig = new Rig({ isSynchronised: true, uncertainty: 0.025 });
  await rig.monitor.check();
  expect(rig.monitor.report.uncertainty).toBe(25_000_000);
  expect(rig.warnings).toEqual(["system clock error is high (chrony) 25"]);
  const lost = new Rig({ isSynchronised: false, uncertainty: 0.001 });
  await lost.monitor.check();
  expect(lost.warnings).toEqual(["system clock is not synchronised (chrony)"]);
});
