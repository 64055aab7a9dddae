import { Nanos } from "@touchmark/core";
import { afterEach, expect, test } from "vitest";
import { readTracking, type Tracking } from "../../src/clock/chrony.ts";
import { ClockWatch } from "../../src/clock/clock-watch.ts";
import { committeeOf, keyOf } from "../p2p/nodes.ts";

const MS = 1_000_000n;
const open: ClockWatch[] = [];
afterEach(() => {
  for (const watch of open.splice(0)) watch.close();
});

class Rig {
  now = 1_790_000_000_000_000_000n;
  tracking: Tracking | undefined;
  readonly said: string[] = [];
  readonly watch: ClockWatch;

  constructor(tracking?: Tracking) {
    this.tracking = tracking;
    const committee = committeeOf(1, 2, 3, 4);
    this.watch = new ClockWatch({
      now: () => Nanos.of(this.now),
      committee: () => committee,
      tracking: () => Promise.resolve(this.tracking),
      log: { warn: (message, fields) => this.said.push(`${message} ${fields?.["ms"] ?? ""}`.trim()) },
    });
    open.push(this.watch);
  }

  /** A validator whose clock is so far ahead answers a ping within 2 ms. */
  answer(seat: number, aheadMs: bigint): void {
    const nonce = Nanos.of(this.now);
    this.now += 2n * MS;
    this.watch.answered(keyOf(seat), { nonce, time: Nanos.of(nonce + MS + aheadMs * MS) });
  }
}

const offsetsOf = ({ watch }: Rig) => watch.report.lanes.map(({ offset }) => offset).sort((a, b) => a - b);

test("N-23 each validator's clock is known by its signed answers, and who has left isn't told", () => {
  const rig = new Rig();
  rig.answer(2, 3n);
  rig.answer(3, -4n);
  rig.answer(9, 5n);
  expect(offsetsOf(rig)).toEqual([-4_000_000, 3_000_000]);
  // Too late, or an answer to nothing: it says nothing.
  rig.watch.answered(keyOf(4), { nonce: Nanos.of(rig.now - 3_000n * MS), time: Nanos.of(rig.now) });
  rig.watch.answered(keyOf(4), { nonce: Nanos.of(rig.now + MS), time: Nanos.of(rig.now) });
  expect(rig.watch.report.lanes).toHaveLength(2);
  // The highest time there is, from a liar, is a number still.
  rig.watch.answered(keyOf(4), { nonce: Nanos.of(rig.now), time: Nanos.of(0xffff_ffff_ffff_ffffn) });
  expect(offsetsOf(rig).at(-1)).toBe(Number.MAX_SAFE_INTEGER);
});

test("N-23 a clock that is off is told once: the own one where the others agree, else the one that differs", async () => {
  const rig = new Rig();
  for (const seat of [2, 3, 4]) rig.answer(seat, -80n);
  await rig.watch.look();
  await rig.watch.look();
  expect(rig.said).toEqual(["this clock is off from the others' 80"]);
  const other = new Rig();
  other.answer(2, 1n);
  other.answer(3, 700n);
  other.answer(4, 0n);
  await other.watch.look();
  await other.watch.look();
  expect(other.said).toEqual(["a validator's clock is off from the others' 699"]);
});

test("N-22 chrony's uncertainty is its offset, the dispersion and half of the way to its source", async () => {
  const line =
    "A29FC87B,162.159.200.123,4,1790000000.123456789,-0.000012,0.000005,0.000045,-12.345,0.001,0.05,0.012,0.001,64.5,Normal\n";
  expect(readTracking(line)?.uncertainty).toBeCloseTo(0.007012, 9);
  expect(readTracking(line.replace("Normal", "Not synchronised"))?.isSynchronised).toBe(false);
  for (const text of ["", "506 Cannot talk to daemon", "a,b,c,d,e,f,g,h,i,j,k,l,m,n"]) {
    expect(readTracking(text)).toBe(undefined);
  }
  const rig = new Rig({ isSynchronised: true, uncertainty: 0.025 });
  await rig.watch.look();
  expect(rig.watch.report.uncertainty).toBe(25_000_000);
  expect(rig.said).toEqual(["the machine's clock is uncertain (chrony) 25"]);
  const lost = new Rig({ isSynchronised: false, uncertainty: 0.001 });
  await lost.watch.look();
  expect(lost.said).toEqual(["the machine's clock follows no source (chrony)"]);
});
