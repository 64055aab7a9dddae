import { expect, test } from "vitest";
import { MODULES, registry } from "../../src/ledger/ledger.ts";
import { Ledger } from "../support/ledger.ts";
import {
  addCoverage,
  type Coverage,
  gapsOf,
  noteRefused,
  timesOf,
  unseenCodes,
} from "../support/transition-table.ts";
import { CASES } from "./all.ts";
import type { Case } from "./cases.ts";
import { outsiderResult } from "./outsider.ts";

const seen = new Map<Case, Coverage>();

/** By operation. */
const outsiderResults = new Map<string, Set<string>>();

function runWithOutsider(it: Case, coverage: Coverage): void {
  const { transaction } = Ledger.prototype;
  const results = outsiderResults.get(it.transition) ?? new Set();
  outsiderResults.set(it.transition, results);
  // A Vitest spy is slow to create, and keeps the ledger of each call in memory.
  Ledger.prototype.transaction = function (this: Ledger, sent) {
    const result = sent.ops[0]?.kind === it.transition ? outsiderResult(this, sent) : undefined;
    if (result !== undefined) results.add(result);
    return transaction.call(this, sent);
  };
  try {
    it.run(coverage);
  } finally {
    Ledger.prototype.transaction = transaction;
  }
}

function coverageOf(it: Case): Coverage {
  const coverage: Coverage = seen.get(it) ?? new Map();
  if (!seen.has(it)) runWithOutsider(it, coverage);
  seen.set(it, coverage);
  return coverage;
}

function totalCoverage(cases: readonly Case[]): Coverage {
  const sum: Coverage = new Map();
  for (const it of cases) addCoverage(sum, coverageOf(it));
  return sum;
}

test.each([...Map.groupBy(CASES, (it) => it.transition)])(
  "L-6 each case of %s has its result",
  (transition, cases) => {
    const missed = cases.filter((it) => timesOf(coverageOf(it), transition, it.code) === 0);
    expect(missed.map((it) => it.code)).toEqual([]);
  },
);

test("L-6 every transition succeeds, every declared refusal occurs, and no timer refuses", () => {
  expect(gapsOf(totalCoverage(CASES), MODULES)).toEqual([]);
});

test("L-6 a declared code without a case and a refusing timer are both reported", () => {
  const isLeftOut = (it: Case) => it.transition === "pay.void" && it.code === "HOLD_NOT_DUE";
  const coverage = totalCoverage(CASES.filter((it) => !isLeftOut(it)));
  noteRefused(coverage, "pay.holdExpires", "NOT_FOUND");
  expect(gapsOf(coverage, MODULES)).toEqual([
    "pay.void never results in HOLD_NOT_DUE",
    "timer pay.holdExpires was refused with NOT_FOUND",
  ]);
});

test("L-6 every refusal code is used", () => {
  // G-1: NOT_ENOUGH_VOTES appears only in the `proposal.failed` event, never in a receipt.
  // The tests of L-102, L-54, L-50 and L-1025 cover the others: a full queue, an outage, a bug and an upgrade.
  expect(unseenCodes(totalCoverage(CASES)).toSorted((a, b) => a.localeCompare(b))).toEqual([
    "HANDLER_FAULT",
    "KIND_RETIRED",
    "NOT_ENOUGH_VOTES",
    "QUEUE_FULL",
    "RESUMING",
  ]);
});

test("L-18 suspension and withdrawal block every operation except the always-allowed ones", () => {
  const coverage = totalCoverage(CASES);
  const isOpen = (name: string) =>
    ["SUSPENDED", "KIND_WITHDRAWN"].every((code) => timesOf(coverage, name, code) === 0);
  const open = registry.operations.filter((it) => isOpen(it.name));
  expect(open).toEqual(registry.operations.filter((it) => it.alwaysAllowed === true));
});

/** The operations whose results for an outsider may differ, each group with its reason. */
const MAY_VARY = [
  // A proof or a device's signature is the authority, and the outsider has copied it.
  "channel.acknowledge channel.receive channel.refund code.use meter.submit seal.prove seal.reportClone",
  // The label shows what they check before the sender.
  "gtin.unassignLot recall.acceptRemedy seal.attest seal.bind",
  // They show only the kind of a hold, which never changes.
  "currency.honour currency.lock currency.refund pay.post pay.void",
  // The results differ with the operation's own fields.
  "job.inspect service.authorise",
  // The outsider may bid.
  "rfq.bid rfq.commit",
].flatMap((it) => it.split(" "));

test("L-95 an outsider gets one refusal from each operation, whatever the state of a hidden record", () => {
  totalCoverage(CASES);
  const varying = [...outsiderResults].filter(([, results]) => results.size > 1);
  expect(varying.filter(([name]) => !MAY_VARY.includes(name))).toEqual([]);
  expect(outsiderResults.get("unit.release")).toEqual(new Set(["NOT_YOURS"]));
});
