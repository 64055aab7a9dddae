/** Collects the rows of `activity`. */
import { idToText } from "@touchmark/core";
import { isEvent, type Named, type Receipt, type StateView } from "@touchmark/state";
import { DOMAINS } from "../../domains.ts";
import { combineRules, type ReceiptContext, timeOfReceipt } from "../event-rule.ts";
import { accountText } from "../ids.ts";
import { type NewRow, toMilliseconds } from "../row-rule.ts";
import { salesOf } from "../statements/movements.ts";
import type { Activity } from "./activity.ts";

const declaredActivity = combineRules(DOMAINS.map((it) => it.activity ?? {}));

function* activityOf(event: Named, state: StateView): Iterable<Activity> {
  yield* declaredActivity(event, state);
  for (const { seller: company, amount, currency } of salesOf(event, state)) {
    yield amount === undefined
      ? { company, metric: "unpriced" }
      : { company, metric: "sales", amount, unit: currency };
  }
}

/** BA-4: imported stock can have a job, but the company did not make it. */
function importJobsIn(events: readonly Named[]): ReadonlySet<string> {
  return new Set(
    events.flatMap((it) =>
      isEvent(it, "batch.made") && it.origin === "imported" && it.job ? [idToText("job", it.job)] : [],
    ),
  );
}

export function activityRows(
  receipt: Receipt,
  { height, firstEvent, state }: ReceiptContext,
): readonly NewRow[] {
  const rows: NewRow[] = [];
  let importJobs: ReadonlySet<string> | undefined;
  for (const [at, event] of receipt.events.entries()) {
    if (isEvent(event, "job.produced")) {
      importJobs ??= importJobsIn(receipt.events);
      if (importJobs.has(idToText("job", event.job))) continue;
    }
    const position = firstEvent + at;
    for (const activity of activityOf(event, state)) {
      const { company, metric, amount = 1, unit = "", record, partner, note } = activity;
      if (amount === 0) continue;
      const time = toMilliseconds(activity.time ?? timeOfReceipt(receipt));
      const parties = { company: accountText(company), partner: partner && accountText(partner) };
      rows.push({ height, position, time, ...parties, metric, amount, unit, record, note });
    }
  }
  return rows;
}
