import { defaultParams, type Message } from "@touchmark/consensus";
import { must, Nanos, SECOND } from "@touchmark/core";
import { expect, onTestFinished, test, vi } from "vitest";
import { toValidatorKeys } from "../../src/execution/chain-genesis.ts";
import { describeAbsences, LivenessMonitor } from "../../src/membership/liveness.ts";

const ALL = [0, 1, 2, 3];
const QUORUM = [0, 1, 2];
const keyOf = (at: number) => must(toValidatorKeys([new Uint8Array(32).fill(at)])[0], "a key");

/** The monitor of node 0, which starts at height 10. */
function start(set = ALL, name?: string, knowsHeight = true) {
  vi.useFakeTimers();
  onTestFinished(() => void vi.useRealTimers());
  const world = { set, knowsHeight, height: 10, networkTime: 0n, fault: undefined, isUnusable: () => false };
  const monitor = new LivenessMonitor({
    key: keyOf(0),
    clocks: world,
    horizonOf: (height) => Nanos.of(BigInt(height - 10)),
    validators: () => world.set.map((it) => ({ key: keyOf(it), name: name ?? `${it}` })),
    sample: () => ({
      finalHeight: world.height,
      networkHeight: world.knowsHeight ? world.height : undefined,
      peers: world.set.map(keyOf),
      replica: "running",
      params: defaultParams(4),
    }),
  });
  monitor.start();
  const send = (kind: "ping" | "pong" | "final", senders: readonly number[], height = world.height) => {
    for (const it of senders) monitor.record(keyOf(it), { kind, height } as Message);
  };
  const wait = (seconds: number, pinging = ALL) => {
    for (let i = 0; i < seconds; i++) {
      send("ping", pinging);
      vi.advanceTimersByTime(1_000);
    }
  };
  const block = (voters: readonly number[]) => {
    monitor.final(++world.height);
    send("final", voters);
  };
  const last = () => {
    const { quorumMargin, validators } = monitor.report;
    return [quorumMargin, validators[3]?.absence, validators[3]?.missedVotes];
  };
  return { world, monitor, send, wait, block, last };
}

test("N-1001 a vote after the certificate counts, and a ping does not replace it", () => {
  const { send, wait, block, last } = start();
  wait(1);
  block(QUORUM);
  wait(4);
  send("final", [3]);
  wait(60);
  expect(last()).toEqual([1, undefined, 0]);
  block(QUORUM);
  wait(6);
  expect(last()).toEqual([0, "missing votes", 1]);
  block(ALL);
  expect(last()).toEqual([1, undefined, 1]);
});

test("N-1001 a vote for a distant height does not cover later blocks", () => {
  const { send, wait, block, last } = start();
  send("final", [3], 1_000_000);
  for (let i = 0; i < 10; i++) block(QUORUM);
  wait(6);
  expect(last()).toEqual([0, "missing votes", 2]);
});

test("N-1001 a node that only downloads blocks blames itself", () => {
  const { monitor, wait, block } = start();
  block([]);
  wait(6);
  expect(monitor.report.validators.map((it) => it.missedVotes)).toEqual([1, 0, 0, 0]);
});

test("N-1002 on an idle chain, a silent validator counts again as soon as it has caught up", () => {
  const { send, wait, block, last } = start();
  wait(1);
  wait(11, QUORUM);
  expect(last()).toEqual([0, "silent", 0]);
  block(QUORUM);
  wait(6, QUORUM);
  send("ping", [3], 10);
  expect(last()).toEqual([0, "behind", 1]);
  wait(1);
  expect(last()).toEqual([1, undefined, 1]);
});

test("N-1002 removed validators disappear", () => {
  const { world, monitor, wait } = start();
  world.set = [0];
  wait(1);
  expect(monitor.report).toMatchObject({ quorumMargin: 0, validators: [{ name: "0", absence: undefined }] });
});

test("N-1001 after a set change, the quorum is that of the new set, and a new validator owes no earlier votes", () => {
  const { world, monitor, wait, block } = start();
  const counts = () => [monitor.report.quorumMargin, monitor.report.validators.map((it) => it.missedVotes)];
  block(QUORUM);
  wait(6);
  block(ALL);
  world.set = [...ALL, 4];
  wait(6, world.set);
  expect(counts()).toEqual([1, [0, 0, 0, 1, 0]]);
  block(ALL);
  wait(6, world.set);
  expect(counts()).toEqual([0, [0, 0, 0, 1, 1]]);
});

test("N-1002 a follower counts the validators that answer its pings, if they are a quorum", () => {
  const { send, wait, block, last } = start([1, 2, 3, 4]);
  const afterPongs = (...senders: readonly number[]) => {
    block([]);
    wait(11, []);
    send("pong", senders);
    return last();
  };
  expect(afterPongs(1, 2, 3, 4)).toEqual([1, undefined, undefined]);
  expect(afterPongs(1, 2, 3)).toEqual([0, "silent", undefined]);
  expect(afterPongs(1, 2)).toEqual([undefined, undefined, undefined]);
});

test("a validator's name cannot add a line or a terminal command to a report", () => {
  const { monitor } = start([0, 1], "Acme\n\u001b[2K");
  expect(describeAbsences(monitor.report)).toEqual(["Acme  [2K (01010101): silent"]);
});

test("N-1000 neither a restart, a clock that is behind nor the peers' claims hide a stall", () => {
  const { world, monitor, send, wait } = start();
  world.networkTime = 600n * SECOND;
  expect(monitor.report).toMatchObject({ blockAgeSeconds: 600, isStalled: true });
  world.networkTime = 0n;
  wait(90);
  expect(monitor.report.isStalled).toBe(false);
  send("final", ALL, 11);
  wait(1);
  expect(monitor.report.isStalled).toBe(true);
});

test.each([
  ["validator", ALL],
  ["follower", [1, 2, 3, 4]],
])("N-1003 a %s attributes an unknown height to a stall only after it has caught up", (_, set) => {
  const { world, monitor, wait } = start(set, undefined, false);
  wait(100, [1]);
  expect(monitor.report.isWaitingForChain).toBe(false);
  world.knowsHeight = true;
  wait(1);
  world.knowsHeight = false;
  wait(20, [1]);
  expect(monitor.report.isWaitingForChain).toBe(true);
});

test("N-1002 three validators have no margin, because the chain stops without one of them", () => {
  const { monitor, wait } = start([0, 1, 2]);
  wait(1);
  expect(monitor.report.quorumMargin).toBe(0);
});
