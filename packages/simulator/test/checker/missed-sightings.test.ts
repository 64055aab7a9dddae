import { expect, test } from "vitest";
import { type BuildOptions, duration, ms, RunBuilder, txid } from "./run-builder.ts";

const healed: BuildOptions = {
  healedAt: ms(100),
  delayMax: duration(20),
  progress: { within: duration(60_000), views: 3, lag: duration(200) },
};
/** S-2 (a): at 400 ms, slightly more than 2 s of validity remain. */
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

test("S-2 a transaction sighted in time by some correct lanes but not all is a violation", () => {
  expect(carriedBy([0, 1, 2]).violated(END)).toEqual(["progress"]);
  expect(carriedBy([0, 1, 2, 3]).violated(END)).toEqual([]);
  expect(carriedBy([]).violated(END)).toEqual([]);
});

test("S-2 missed sightings are ignored if delays are unknown, before the run settles and near its end", () => {
  const { delayMax: _, ...unknown } = healed;
  expect(carriedBy([0, 1, 2], unknown).violated(END)).toEqual([]);
  expect(carriedBy([0, 1, 2], { ...healed, healedAt: ms(300) }).violated(END)).toEqual([]);
  expect(carriedBy([0, 1, 2]).violated(ms(1_000))).toEqual([]);
});

test("S-2, S-6 declining for lack of capacity is allowed, but declining a valid transaction as too short-lived is not", () => {
  const declined = (reason: string): RunBuilder =>
    carriedBy([0, 1, 2])
      .arrive(3, "A", ms(405))
      .replicaEvent(3, { kind: "declined", txid: txid("A"), reason }, ms(411));
  expect(declined("CAPACITY").violated(END)).toEqual([]);
  expect(declined("WINDOW").violated(END)).toEqual(["progress"]);
});

test("S-2 missed sightings are ignored for a transaction that is ordered or expires too soon to propagate", () => {
  const ordered = carriedBy([0, 1, 2]);
  ordered.block({ horizon: ms(411), order: [["A", ms(401)]] });
  expect(ordered.violated(END)).not.toContain("progress");
  expect(
    new RunBuilder(healed)
      .submit("A", { validUntil: ms(900) })
      .batch(0, ms(410), { A: ms(400) })
      .violated(END),
  ).toEqual([]);
});
