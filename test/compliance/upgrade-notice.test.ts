import { DAY, MINUTE, Nanos } from "@touchmark/core";
import { activation, pass } from "@touchmark/engine/testing";
import { expect, test } from "vitest";
import { mayUpgradeBy } from "../../packages/services/test/api/handlers.ts";
import { Ledger } from "../../packages/state/test/support/ledger.ts";

test("N-155 an unknown ledger version can apply once it is proposed or scheduled, or after ten minutes", () => {
  const ledger = new Ledger();
  const mayUpgradeIn = (minutes: bigint) => mayUpgradeBy(ledger.view, Nanos.min, Nanos.of(minutes * MINUTE));
  expect(mayUpgradeIn(9n)).toBe(false);
  expect(mayUpgradeIn(10n)).toBe(true);
  pass(ledger, activation(ledger, 8n * DAY));
  expect(mayUpgradeIn(0n)).toBe(true);
  ledger.wait(7n * DAY);
  expect(mayUpgradeIn(0n)).toBe(true);
});
