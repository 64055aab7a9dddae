import type { Id } from "@touchmark/core";
import {
  batchDetails,
  batches,
  designVersions,
  type EventOf,
  isEvent,
  jobs,
  lots,
  type Named,
  type StateView,
  unitOfVersion,
  units,
} from "@touchmark/state";
import type { Activity } from "../../indexer/dashboards/activity.ts";
import { type EventRules, eventRows } from "../../indexer/event-rule.ts";
import { accountText, idText, versionText } from "../../indexer/ids.ts";

/** The units of a test job are always scrapped, so they are not output. */
function output(state: StateView, id: Id<"job">, made: number, scrapped: number): readonly Activity[] {
  const job = state.get(jobs, id);
  const version = job && state.get(designVersions, job.version);
  if (job === undefined || version === undefined || job.type === "test") return [];
  const common = { company: job.maker, unit: unitOfVersion(version) };
  return [
    { ...common, metric: "made", amount: made },
    { ...common, metric: "scrapped", amount: scrapped },
  ];
}

function outOfTolerance(
  state: StateView,
  version: Id<"vers">,
  values: readonly number[],
): string | undefined {
  const failed = state.get(designVersions, version)?.characteristics.find(({ lower, upper }, at) => {
    const value = values[at];
    return value !== undefined && (value < lower || value > upper);
  });
  return failed && `${failed.code} is out of tolerance`;
}

/** A reject counts on the day of production, so that each day's yield is about that day's output. */
function* unitVerdict(event: EventOf<"job.inspected">, state: StateView): Iterable<Activity> {
  const unit = state.get(units, event.unit);
  const job = state.get(jobs, event.job);
  if (unit === undefined || job === undefined) return;
  if (event.verdict === "PASS") return yield { company: job.maker, metric: "passed" };
  const common = { company: job.maker, record: idText("unit", event.unit) };
  yield {
    ...common,
    metric: "failed",
    note: event.defect ?? outOfTolerance(state, job.version, event.values),
  };
  const origin = unit.batch && state.get(batches, unit.batch)?.origin;
  if (job.type !== "test" && origin !== "imported") {
    yield { ...common, metric: "rejected", unit: "pcs", time: unit.madeOn };
  }
}

function* batchVerdict(
  { lot: id, maker, verdict, sample }: EventOf<"batch.inspected">,
  state: StateView,
): Iterable<Activity> {
  if (verdict === "PASS") return yield { company: maker, metric: "passed" };
  const common = { company: maker, record: idText("lot", id) };
  yield { ...common, metric: "failed", note: sample && `${sample.defective} of ${sample.size} defective` };
  const lot = state.get(lots, id);
  const batch = state.get(batches, id);
  if (lot !== undefined && batch !== undefined && batch.origin !== "imported") {
    yield { ...common, metric: "rejected", amount: lot.registered, unit: lot.unit, time: batch.madeOn };
  }
}

/** Corrects the day of production. Only a declared batch has a job, and so a scrap count, of its own. */
function* reversal(event: EventOf<"batch.reversed">, state: StateView): Iterable<Activity> {
  const lot = state.get(lots, event.batch);
  const batch = state.get(batches, event.batch);
  if (lot === undefined || batch === undefined || batch.origin === "imported") return;
  const common = { company: event.maker, unit: lot.unit, time: batch.madeOn };
  yield { ...common, metric: "made", amount: -event.quantity };
  const job = event.isWhole && batch.origin === "declared" && state.get(batchDetails, event.batch)?.job;
  if (job) yield { ...common, metric: "scrapped", amount: -(state.get(jobs, job)?.scrapped ?? 0) };
}

export function delivery(
  state: StateView,
  id: Id<"lot">,
  amount: number,
  company: Id<"acct">,
  partner: Id<"acct">,
): Activity {
  const unit = state.get(lots, id)?.unit ?? "";
  return { company, metric: "delivered", amount, unit, record: idText("lot", id), partner };
}

export const PRODUCTION_ACTIVITY: EventRules<Activity> = {
  "job.produced": (it, state) => output(state, it.job, it.units, it.scrap),
  "job.inspected": unitVerdict,
  "batch.inspected": batchVerdict,
  "batch.reversed": reversal,
};

/** The measured results in an inspection event. A stated verdict has nothing to plot, and gives undefined. */
function inspectionOf(event: Named, state: StateView) {
  if (isEvent(event, "job.inspected") && event.values.length > 0) {
    const job = state.get(jobs, event.job);
    return job && { of: job, record: idText("unit", event.unit), results: event.values };
  }
  if (!isEvent(event, "batch.inspected") || event.sample === undefined) return undefined;
  const batch = state.get(batches, event.lot);
  const { size, defective, acceptanceNumber } = event.sample;
  return (
    batch && { of: batch, record: idText("lot", event.lot), results: [size, defective, acceptanceNumber] }
  );
}

export const inspectionRows = eventRows(["job.inspected", "batch.inspected"], (event, { state, ...at }) => {
  const inspection = inspectionOf(event, state);
  if (inspection === undefined) return [];
  const { of, record, results } = inspection;
  const product = { maker: accountText(of.maker), version: versionText(of.version) };
  return [{ ...at, ...product, record, results: results.join() }];
});
