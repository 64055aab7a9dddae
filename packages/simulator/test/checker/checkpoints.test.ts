import { PackedChunk } from "@touchmark/consensus";
import { must } from "@touchmark/core";
import { expect, test } from "vitest";
import { duration, goodRun, ms, txid } from "./run-builder.ts";

const TTL = 100_000;

/**
 * A and B are ordered, and the first `lanes` lanes then sight C twice. All three expire at 60 s. Checks a checkpoint
 * in which those lanes hold C at the times in `live`.
 */
function check(
  horizon: number,
  live: readonly number[],
  remembered: readonly string[],
  lanes = 1,
  counted = live.length,
): string {
  const run = goodRun({ params: { ttl: duration(TTL) } }).submit("C");
  for (let lane = 0; lane < lanes; lane++)
    run.batch(lane, ms(40), { C: ms(40) }).batch(lane, ms(50), { C: ms(50) });
  const block = must(run.block({ horizon: ms(horizon) }).blocks.at(-1), "a block");
  const entries = remembered.map((name) => ({ txid: txid(name), at: ms(60_000) }));
  const state = {
    ...block,
    lastTime: ms(21),
    remembered: entries.length === 0 ? [] : [PackedChunk.of(entries)],
    lanes: run.keys.slice(0, lanes).map((key, lane) => ({
      key,
      tip: run.lanes.tipOf(lane, undefined),
      head: ms(50),
      dead: false,
      live: live.map((at) => ({ txid: txid("C"), timestamp: ms(at) })),
    })),
  };
  run.push(ms(horizon), 3, {
    kind: "checkpoint",
    state,
    certified: state.height,
    past: [],
    epochEnds: [],
    retained: [],
    wal: [],
  });
  const counts = state.lanes.map(() => counted);
  const replicaEvent = { kind: "delivered", height: block.height, transactions: 0, live: counts } as const;
  run.push(ms(horizon), 1, { kind: "replicaEvent", replicaEvent });
  return run.violations(["checkpoints"])[0]?.detail ?? "valid";
}

test("O-2 a checkpoint holds each sighting, also a repeated one, until it is too old", () => {
  expect(check(60, [40, 50], ["A", "B"])).toBe("valid");
  expect(check(60, [40], ["A", "B"])).toContain("omits the sighting");
  expect(check(TTL + 40, [50], ["A", "B"])).toBe("valid");
  expect(check(TTL + 40, [40, 50], ["A", "B"])).toContain("keeps the sighting");
});

test("O-2 a checkpoint remembers an ordered txid for one TTL after it expires", () => {
  expect(check(TTL + 59_999, [], ["A"])).toContain("omits the ordered");
  expect(check(TTL + 60_000, [], ["A", "B"])).toContain("keeps a chunk");
  expect(check(TTL + 60_000, [], [])).toBe("valid");
});

test("C-3 a host must not count a sighting that the checkpoint has dropped", () => {
  expect(check(TTL + 40, [50], ["A", "B"], 1, 2)).toContain("but a host counts 2");
});

test("S-6 a checkpoint drops an expired transaction that f + 1 lanes have sighted", () => {
  expect(check(60_000, [40, 50], ["A", "B"], 1)).toBe("valid");
  expect(check(60_000, [40, 50], ["A", "B"], 2)).toContain("keeps the expired");
});
