import { expect, test } from "vitest";
import { refusing, replaceHandler } from "../fixture.ts";
import { playHonestly } from "./search.ts";

const SEEDS = Array.from({ length: 13 }, (_, index) => index + 1);
/** This episode has a discount, a false alarm and a failed inspection. */
const EVENTFUL_SEED = 4;

const ignoring = (kind: string) => () => replaceHandler(kind, () => undefined);

test("guarantee 8 holds in episodes with every correction and every kind of defect", () => {
  const episodes = SEEDS.map(playHonestly);
  expect(episodes.flatMap((it) => it.failures)).toEqual([]);

  const accepted = episodes.flatMap((it) => it.world.steps).flatMap((it) => it.accepted.map((op) => op.kind));
  expect(accepted).toEqual(
    expect.arrayContaining([
      "batch.reverse",
      "credit.issue",
      "delivery.takeBack",
      "job.amend",
      "lot.restore",
      "shipment.adjust",
      "shipment.takeBack",
    ]),
  );
  const defects = episodes.flatMap((it) => it.reality.defects.map((defect) => defect.kind));
  expect(new Set(defects)).toEqual(new Set(["block", "inspection", "laboratory", "recall"]));
});

test.each([
  ["the money differs from the agreement", ignoring("credit.issue")],
  ["goods show a warning that is not about them (recall)", ignoring("recall.withdraw")],
  ["shipment.receive is refused for good goods (OVERFLOW)", refusing("shipment.receive")],
])("with a faulty handler, the oracle reports that %s", (outcome, plantFault) => {
  plantFault();
  expect(playHonestly(EVENTFUL_SEED).failures.map((it) => it.outcome)).toContain(outcome);
});
