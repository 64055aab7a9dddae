import { DAY, type Id, must } from "@touchmark/core";
import { afterEach, beforeEach, expect, test } from "vitest";
import { batchDetails } from "../../../src/records/materials.ts";
import { recalls } from "../../../src/records/recalls.ts";
import { countsOf } from "../../../src/shared/warnings/marks.ts";
import { BatchFixture } from "../fabrication/batch-fixture.ts";

let it: BatchFixture;
beforeEach(() => {
  it = new BatchFixture();
});
afterEach(() => it.expectInvariants());

const ofJobs = (...ids: readonly Id<"job">[]) => ({ kind: "jobs", ids }) as const;
const jobOf = (batch: Id<"lot">) => must(it.view.get(batchDetails, batch)?.job, "a job");
const openMarks = (id: Id<"lot">) => countsOf(it.view, { kind: "lot", id }).open;

test("RC-30 one transaction recalls 300 jobs within the default limits, and no other customer's goods", () => {
  const supplied = it.register(4_000);
  const buy = (by: string, count: number) => it.pass(it.split(supplied, count, "Sue"), "Sue", by);
  const [own, other, version] = [buy("Mia", 3_000), buy("Max", 100), it.part()];
  const rivals = it.make(it.declareBatchOp({ version: it.part("Max") }, other), "Max");
  const made = Array.from({ length: 300 }, (_, at) => {
    if (at % 100 === 0) it.ledger.wait(DAY);
    return it.make(it.declareBatchOp({ version }, own));
  });
  const ids = made.map(jobOf);
  expect(it.trySend("Mia", it.recallOp(ofJobs(...ids, jobOf(rivals))))).toBe("NOT_YOURS");
  const recall = it.recall("Mia", ofJobs(...ids));
  it.spread();
  expect(made.map(openMarks)).toEqual(made.map(() => 1));
  expect([supplied, other, rivals].map(openMarks)).toEqual([0, 0, 0]);
  // The budget still allows ordinary work.
  it.imported();
  it.mustSend("Mia", { kind: "recall.withdraw", recall });
  it.spread();
  expect(made.filter((id) => openMarks(id) > 0)).toEqual([]);
});

test("RC-30 a recall of several products appears only on the issuer's own pages, until it is withdrawn", () => {
  const versions = [it.version, it.part(), it.part()];
  const ids = versions.map((version) => jobOf(it.make(it.declareBatchOp({ version }))));
  const recall = it.recall("Mia", ofJobs(...ids));
  const pages = () => versions.map((id) => it.isMarked(recall, { kind: "product", id }));
  it.spread();
  expect(pages()).toEqual([false, true, true]);
  it.mustSend("Mia", { kind: "recall.withdraw", recall });
  it.spread();
  expect(pages()).toEqual([false, false, false]);
  const ofDesign = it.recall("Mia", ofJobs(...ids.slice(0, 1)));
  expect(it.view.get(recalls, ofDesign)?.isByOtherMaker).toBe(true);
});

test("RC-30 recalls that open before the timer runs all arrive, and a further one is refused", () => {
  const made = [it.make(), it.make()];
  const source = ofJobs(...made.map(jobOf));
  it.flood("Mia", source, 20);
  it.spread();
  expect(made.map(openMarks)).toEqual([20, 20]);
  expect(it.trySend("Mia", it.recallOp(source))).toBe("RECALL_LIMIT");
});
