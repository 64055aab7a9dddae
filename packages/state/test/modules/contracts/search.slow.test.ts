import { expect, test } from "vitest";
import { check, replay } from "../../guarantees/episode.ts";
import { refusing, SALE, stopTimer } from "../../guarantees/fixture.ts";

test("the money oracle reports a customer that cannot dispute a denied outage", () => {
  const changes = { form: "units", sequels: ["rental deal"], isStalling: true, hostile: ["Maker"] } as const;
  const outcomes = () => check(replay({ ...SALE, ...changes }, []), [], [1]).map((it) => it.outcome);
  expect(outcomes()).toEqual([]);
  refusing("contract.dispute")();
  expect(outcomes()).toContain("a company ends a side deal with less than it agreed to");
});

test.each<[string, string]>([
  ["contract.return", "a company ends a side deal with less than it agreed to"],
  ["contract.returnEnds", "a deposit stays on hold"],
])("the money oracle reports a rental in which %s does nothing", (kind, outcome) => {
  const isTimer = kind === "contract.returnEnds";
  if (isTimer) stopTimer(kind);
  else refusing(kind)();
  const hostile = isTimer ? ["Buyer"] : ["Maker"];
  const changes = {
    form: "units",
    sequels: ["rental deal"],
    disputes: "undecided",
    isStalling: true,
  } as const;
  const deal = replay({ ...SALE, ...changes, hostile }, []);
  expect(check(deal, [], [1]).map((it) => it.outcome)).toContain(outcome);
});
