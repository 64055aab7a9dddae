import { EventEmitter } from "node:events";
import type { ReadStream, WriteStream } from "node:tty";
import type { Overview } from "@touchmark/api";
import { Duration, Epoch, Height, MILLISECOND, Nanos, SECOND, toDigest, View } from "@touchmark/core";
import { expect, test, vi } from "vitest";
import { frameOf, type TopState } from "../src/monitoring/top-frame.ts";
import { clockOffsetText } from "../src/monitoring/units.ts";
import { openScreen } from "../src/terminal/screen.ts";

const keyOf = (n: number) => new Uint8Array(32).fill(n);
const ms = (count: bigint) => Duration.of(count * MILLISECOND);

function stateOf(names: readonly string[], release = "1.2.3"): TopState {
  const interval = {
    start: Nanos.of(0n),
    blocks: 10,
    transactions: 5_000,
    latency: { mean: ms(25n), max: ms(80n) },
  };
  const ping = { clockOffset: -2_500_000, roundTrip: ms(1n), blocksBehind: 3 };
  const overview: Overview = {
    status: {
      ...{
        chainId: "mint-1",
        genesis: toDigest(keyOf(9)),
        version: release,
        key: keyOf(0),
        isValidator: true,
      },
      ...{ epoch: Epoch.of(2), finalHeight: Height.of(1_234), executedHeight: Height.of(1_234) },
      ...{ validators: names.length, peers: 1, horizon: undefined, prunedUntil: undefined },
      ...{
        earliestStateHeight: undefined,
        fastPeriods: undefined,
        halted: undefined,
        clockFault: undefined,
        stalled: undefined,
        stateSync: undefined,
        consensus: undefined,
      },
    },
    time: Nanos.of(0n),
    networkHeight: undefined,
    consensus: { view: View.of(5), leader: keyOf(1) },
    mempool: 7,
    viewChanges: [
      {
        ...{ time: Nanos.of(0n), epoch: Epoch.of(2), height: Height.of(1_200), view: View.of(5) },
        previousLeader: { key: keyOf(0), name: names[0] },
        reason: "P-5 TIMER",
      },
    ],
    ledger: { active: 1, scheduled: undefined, supported: 1, secret: undefined },
    activity: { step: Duration.of(5n * SECOND), items: [interval, { ...interval, transactions: 1 }] },
    validators: names.map((name, at) => ({
      ...{
        key: keyOf(at),
        name,
        status: "ACTIVE",
        isInSet: true,
        hasRecoveryKey: true,
        nextSecret: undefined,
      },
      health: { isConnected: at < 2, release, supported: 1, ping, absence: undefined },
      voting: at < 2 ? "VOTING" : "NOT_VOTING",
    })),
  };
  const checks = [{ check: "peers", status: "warning", message: `${names[1]} is not connected.` }];
  return { reading: { source: "here", overview }, failure: undefined, checks };
}

const draw = (state: TopState, columns = 100, rows = 40) =>
  frameOf(state, { columns, rows, paint: (_, text) => text });

test("N-535 the picture has the rates of the last complete interval, the leader and each validator", () => {
  const text = draw(stateOf(["Acme", "Bolt", "Cast"])).join("\n");
  expect(text).toMatch(/^Throughput +1,000 tx\/s, 2 blocks\/s/m);
  expect(text).toMatch(/^Finality +25 ms mean, 80 ms max/m);
  expect(text).toContain("epoch 2, view 5, leader Bolt");
  expect(text).toContain("View change 0 ms ago, replaced Acme. No block arrived in time");
  expect(text).toMatch(/^01010101\* member +yes +up +3 +-2.5 ms +1 ms +1.2.3 \(1\) +Bolt$/m);
  expect(text).toMatch(/^02020202 +member +no +down /m);
});

test.each([
  [["Acme", "Bolt"], "2 of 2 validators vote. The chain needs 2."],
  [
    ["Acme", "Bolt", "Cast", "Dome"],
    "2 of 4 validators vote. The chain needs 3, so it has lost its quorum. Not voting: Cast, Dome.",
  ],
])("N-1012 the picture of %j says whether a quorum votes", (names, summary) => {
  expect(draw(stateOf(names), 120)).toContain(`Voting      ${summary}`);
});

test("the footer says that its doctor command checks the reporting node, and not a faulty validator", () => {
  expect(draw(stateOf(["Acme", "Bolt"])).slice(-2)).toEqual([
    "To check the reporting node: touchmark node doctor --home here",
    "To check another validator, run the doctor on its node.",
  ]);
});

test("a clock offset that rounds to zero has no sign", () => {
  const nanos = [-100_000, -42, 0, 42, 100_000];
  expect(nanos.map(clockOffsetText)).toEqual(["-0.1 ms", "0 ms", "0 ms", "0 ms", "+0.1 ms"]);
});

test("N-535 control characters in names and versions never reach the terminal", () => {
  const hostile = "\u001b]0;x\u0007\r\n\u009b2J\u202e";
  expect(draw(stateOf([hostile, hostile], hostile)).join("")).not.toMatch(/[\p{Cc}\u202e]/u);
});

test("the picture fits any terminal, and keeps the warnings when validators do not fit", () => {
  const state = stateOf(Array.from({ length: 40 }, (_, at) => `Operator ${at}`));
  for (const [columns, rows] of [
    [1, 1],
    [30, 8],
    [80, 24],
  ] as const) {
    const lines = draw(state, columns, rows);
    expect(lines.length).toBeLessThanOrEqual(rows);
    expect(Math.max(...lines.map((it) => it.length))).toBeLessThanOrEqual(columns);
  }
  expect(draw(state, 80, 24).join("\n")).toMatch(/and 3\d more\n\nWARNING peers: Operator 1 is not/);
});

test("the screen reports q, Ctrl-C and a resize, and restores the terminal when it closes", () => {
  const setRawMode = vi.fn().mockReturnThis();
  const input = Object.assign(new EventEmitter(), { setRawMode, pause: vi.fn() });
  const output = Object.assign(new EventEmitter(), { write: vi.fn() });
  const listener = { resized: vi.fn(), quit: vi.fn() };
  const screen = openScreen(input as unknown as ReadStream, output as unknown as WriteStream, listener);
  for (const key of ["x", "q", "\u0003"]) input.emit("data", Buffer.from(key));
  output.emit("resize");
  screen.close();
  expect([listener.quit.mock.calls.length, listener.resized.mock.calls.length]).toEqual([2, 1]);
  expect(setRawMode).toHaveBeenLastCalledWith(false);
  expect(output.write).toHaveBeenLastCalledWith(expect.stringContaining("\u001b[?25h\u001b[?1049l"));
});
