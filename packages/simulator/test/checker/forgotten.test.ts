import { expect, test } from "vitest";
import { type BuildOptions, RunBuilder } from "./build.ts";
import { length, ms, txid } from "./names.ts";

const healed: BuildOptions = {
  healedAt: ms(100),
  travelMax: length(20),
  progress: { within: length(60_000), views: 3, lag: length(200) },
};
/** S-2 (a): at 400 ms it is valid for 2 s and a little. */
const VALID_UNTIL = ms(2_420);
const END = ms(4_000);

function carriedBy(
  lanes: readonly number[],
  options: BuildOptions = healed,
  timestamp = ms(400),
): RunBuilder {
  const run = new RunBuilder(options).submit("A", { validUntil: VALID_UNTIL });
  for (const lane of lanes) run.batch(lane, ms(410), { A: timestamp });
  return run;
}

test("S-2 what one correct lane took up in good time, and another never does, is forgotten", () => {
  expect(carriedBy([0, 1, 2]).broken(END)).toEqual(["progress"]);
  expect(carriedBy([0, 1, 2, 3]).broken(END)).toEqual([]);
  expect(carriedBy([]).broken(END)).toEqual([]);
});

test("S-2 nothing is forgotten where links are unknown, before the run has settled, or as it ends", () => {
  const { travelMax: _, ...unknown } = healed;
  expect(carriedBy([0, 1, 2], unknown).broken(END)).toEqual([]);
  expect(carriedBy([0, 1, 2], { ...healed, healedAt: ms(300) }).broken(END)).toEqual([]);
  expect(carriedBy([0, 1, 2]).broken(ms(1_000))).toEqual([]);
});

test("S-2, S-6 whoever has no room excuses itself, and whoever calls it too short-lived does not", () => {
  const declined = (why: string): RunBuilder =>
    carriedBy([0, 1, 2])
      .arrive(3, "A", ms(405))
      .fact(3, { kind: "declined", txid: txid("A"), why }, ms(411));
  expect(declined("ROOM").broken(END)).toEqual([]);
  expect(declined("WINDOW").broken(END)).toEqual(["progress"]);
});

test("S-2 what is in a block is not forgotten, and what came too late to be shared may be", () => {
  const ordered = carriedBy([0, 1, 2]);
  ordered.block({ horizon: ms(411), order: [["A", ms(401)]] });
  expect(ordered.broken(END)).not.toContain("progress");
  expect(
    new RunBuilder(healed)
      .submit("A", { validUntil: ms(900) })
      .batch(0, ms(410), { A: ms(400) })
      .broken(END),
  ).toEqual([]);
});
