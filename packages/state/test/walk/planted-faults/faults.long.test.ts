import { expect, test } from "vitest";
import type { Focus } from "../themes/all.ts";
import { invariantsViolatedBy } from "./detect.ts";

/** The faults that break an invariant and are not in `faults.slow.test.ts`, each with the first seed to try. */
test.each<[name: string, from: number, focus?: Focus]>([
  ["identity-close", 2, "identity"],
  ["bills-ship", 107],
  ["identity-rotate", 1, "identity"],
  ["identity-keys", 1, "identity"],
  ["certification-audit", 96],
  ["materials-withdraw", 2, "materials"],
  ["designs-content", 17],
  ["orders-bond", 1],
  ["orders-fail", 3, "disputes"],
  ["governance-member", 1, "governance"],
  ["governance-veto", 3, "governance"],
  ["rfqs-deposit", 4],
  ["finance-pledge", 18],
  ["remanufacture-share", 28],
  ["rewards-once", 5],
  ["recalls-once", 24],
  ["seals-slot", 6],
])("random walks detect the planted fault %s", (name, from, focus) => {
  expect(invariantsViolatedBy(name, from, focus)).not.toEqual([]);
});
