import { DAY, Height, Nanos } from "@touchmark/core";
import { expect, test } from "vitest";
import { mayUpgradeBy } from "../../packages/services/test/api/handlers.ts";
import { pass } from "../../packages/state/test/modules/governance/support.ts";
import { Ledger } from "../../packages/state/test/support/ledger.ts";

test("N-155 an unknown ledger version can apply once it is proposed or scheduled, or after seven days", () => {
  const ledger = new Ledger();
  const mayUpgradeIn = (days: bigint) => mayUpgradeBy(ledger.view, Nanos.min, Nanos.of(days * DAY));
  expect([mayUpgradeIn(6n), mayUpgradeIn(7n)]).toEqual([false, true]);
  pass(ledger, { kind: "version.activate", version: 2, height: Height.of(1_000) });
  expect(mayUpgradeIn(0n)).toBe(true);
  ledger.wait(7n * DAY);
  expect(mayUpgradeIn(0n)).toBe(true);
});
