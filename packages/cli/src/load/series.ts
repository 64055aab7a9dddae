/** The series workload. Each request is one whole task of a batch: making it, despatching it or receiving it. */
import {
  type Companies,
  connectCompanies,
  DELIVERY_ACTIONS,
  deliverySteps,
  type ProductionLine,
} from "@touchmark/devnet/series";
import { closePurchase } from "@touchmark/tasks/purchasing";
import { resultOfError } from "./load-run.ts";
import { afterCleanUpTime, CLEAN_UP_MS, type Party, type TaskAccess, taskOptionsOf } from "./workload.ts";
import { flows, step, type Workload } from "./workload-api.ts";

interface SeriesAccess extends TaskAccess {
  readonly parties: Readonly<Record<keyof Companies, Party>>;
}

export interface SeriesPlan extends SeriesAccess {
  readonly kind: "series";
  readonly line: ProductionLine;
}

export function companiesOf(access: SeriesAccess, signal: AbortSignal): Companies {
  return connectCompanies((company) => taskOptionsOf(access, access.parties[company], signal));
}

/** Closes the buyer's purchase order. Returns how many records remain open. */
export async function closeLine(plan: SeriesPlan): Promise<number> {
  const { buyer } = companiesOf(plan, AbortSignal.timeout(CLEAN_UP_MS));
  const result = await closePurchase(buyer, { purchase: plan.line.pins.purchase }).then(
    () => "ok",
    resultOfError,
  );
  return result === "ok" ? 0 : 1;
}

/** A task has its own retries, so a failure abandons the batch. */
export function seriesWorkload(plan: SeriesPlan, stopped: AbortSignal): Workload {
  const companies = companiesOf(plan, afterCleanUpTime(stopped));
  return flows(function* () {
    const tasks = deliverySteps(companies, plan.line);
    for (const action of DELIVERY_ACTIONS) yield step(action, () => tasks.next());
  });
}
