/**
 * Collects the rows of `activity` and `inspections`. The state may be later than an event, so this file reads only
 * fields that never change.
 */
import type { Metric } from "@touchmark/api";
import { type Height, type Id, idToText, type Nanos } from "@touchmark/core";
import {
  batches,
  designVersions,
  type EventHandlers,
  type EventOf,
  handleEvent,
  isEvent,
  jobs,
  lots,
  type Named,
  type Receipt,
  type StateView,
  unitOfVersion,
  units,
} from "@touchmark/state";
import { insert, type Sql } from "../database.ts";
import { accountText } from "../ids.ts";
import { saleOf } from "../payments/sales.ts";
import { timeOfReceipt } from "../payments/statement-rows.ts";
import { type NewRow, toMilliseconds } from "../row-rule.ts";

interface Activity {
  readonly company: Id<"acct">;
  readonly metric: Metric;
  /** The default is one event. */
  readonly amount?: number;
  readonly unit?: string;
  readonly record?: string;
  readonly partner?: Id<"acct">;
  readonly note?: string | undefined;
  /** The default is the time of the event. */
  readonly time?: Nanos;
}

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
  const [unit, job] = [state.get(units, event.unit), state.get(jobs, event.job)];
  if (unit === undefined || job === undefined) return;
  if (event.verdict === "PASS") return yield { company: job.maker, metric: "passed" };
  const common = { company: job.maker, record: idToText("unit", event.unit) };
  yield {
    ...common,
    metric: "failed",
    note: event.defect ?? outOfTolerance(state, job.version, event.values),
  };
  const origin = unit.batch && state.get(batches, unit.batch)?.origin;
  if (job.type !== "test" && origin !== "imported")
    yield { ...common, metric: "rejected", unit: "pcs", time: unit.madeOn };
}

function* batchVerdict(
  { lot: id, maker, verdict, sample }: EventOf<"batch.inspected">,
  state: StateView,
): Iterable<Activity> {
  if (verdict === "PASS") return yield { company: maker, metric: "passed" };
  const common = { company: maker, record: idToText("lot", id) };
  yield { ...common, metric: "failed", note: sample && `${sample.defective} of ${sample.size} defective` };
  const [lot, batch] = [state.get(lots, id), state.get(batches, id)];
  if (lot !== undefined && batch !== undefined && batch.origin !== "imported")
    yield { ...common, metric: "rejected", amount: lot.registered, unit: lot.unit, time: batch.madeOn };
}

function delivery(
  state: StateView,
  id: Id<"lot">,
  amount: number,
  company: Id<"acct">,
  partner: Id<"acct">,
): Activity {
  const unit = state.get(lots, id)?.unit ?? "";
  return { company, metric: "delivered", amount, unit, record: idToText("lot", id), partner };
}

const ACTIVITY: EventHandlers<StateView, Iterable<Activity>> = {
  "job.produced": (it, state) => output(state, it.job, it.units, it.scrap),
  "job.declared": (it, state) => output(state, it.job, it.units, 0),
  "job.inspected": unitVerdict,
  "batch.inspected": batchVerdict,
  "lot.accepted": (it, state) => [delivery(state, it.lot, it.quantity, it.from, it.to)],
  "shipment.itemReceived": ({ goods, accepted, sender, receiver }, state) =>
    goods.kind === "lot" ? [delivery(state, goods.id, accepted, sender, receiver)] : [],
  "shipment.received": (it) => [{ company: it.receiver, metric: "received" }],
  "certificate.issued": (it) => [{ company: it.issuer, metric: "certified" }],
  "participant.registered": ({ by }) => (by ? [{ company: by, metric: "verified" }] : []),
  "participant.verified": (it) => [{ company: it.by, metric: "verified" }],
};

function* activityOf(event: Named, state: StateView): Iterable<Activity> {
  yield* handleEvent(ACTIVITY, event, state) ?? [];
  const sale = saleOf(event, state);
  if (sale === undefined) return;
  const { seller: company, amount, currency } = sale;
  yield amount === undefined
    ? { company, metric: "unpriced" }
    : { company, metric: "sales", amount, unit: currency };
}

/** Undefined for a stated verdict, which has nothing to plot. */
function inspectionOf(event: Named, state: StateView) {
  if (isEvent(event, "job.inspected") && event.values.length > 0) {
    const job = state.get(jobs, event.job);
    return job && { of: job, record: idToText("unit", event.unit), results: event.values };
  }
  if (!isEvent(event, "batch.inspected") || event.sample === undefined) return undefined;
  const [batch, { size, defective, acceptanceNumber }] = [state.get(batches, event.lot), event.sample];
  return (
    batch && { of: batch, record: idToText("lot", event.lot), results: [size, defective, acceptanceNumber] }
  );
}

/** BA-4: imported stock can have a job, but the company did not make it. */
function importJobsIn(events: readonly Named[]): ReadonlySet<string> {
  return new Set(
    events.flatMap((it) =>
      isEvent(it, "batch.made") && it.origin === "imported" && it.job ? [idToText("job", it.job)] : [],
    ),
  );
}

export class DashboardRows {
  private readonly activity: NewRow[] = [];
  private readonly inspections: NewRow[] = [];

  get size(): number {
    return this.activity.length + this.inspections.length;
  }

  /** `firstEvent` is the number of events in the block before this receipt. */
  addReceipt(height: Height, receipt: Receipt, firstEvent: number, state: StateView): void {
    const now = timeOfReceipt(receipt);
    let importJobs: ReadonlySet<string> | undefined;
    for (const [at, event] of receipt.events.entries()) {
      if (isEvent(event, "job.produced")) {
        importJobs ??= importJobsIn(receipt.events);
        if (importJobs.has(idToText("job", event.job))) continue;
      }
      const position = firstEvent + at;
      for (const { company, metric, amount = 1, unit = "", record, partner, note, time = now } of activityOf(
        event,
        state,
      )) {
        if (amount === 0) continue;
        const parties = { company: accountText(company), partner: partner && accountText(partner) };
        this.activity.push({
          height,
          position,
          time: toMilliseconds(time),
          ...parties,
          metric,
          amount,
          unit,
          record,
          note,
        });
      }
      const inspection = inspectionOf(event, state);
      if (inspection === undefined) continue;
      const { of, record, results } = inspection;
      const product = { maker: accountText(of.maker), version: idToText("vers", of.version) };
      this.inspections.push({
        height,
        position,
        time: toMilliseconds(now),
        ...product,
        record,
        results: results.join(),
      });
    }
  }

  async write(sql: Sql): Promise<void> {
    await insert(sql, "activity", this.activity);
    await insert(sql, "inspections", this.inspections);
  }
}
