import { equalBytes, type Id, idToText } from "@touchmark/core";
import { type Job, jobs, royaltyPerUnit, units } from "@touchmark/state";
import type { EventRules } from "../../indexer/event-rule.ts";
import type { Payment, PaymentsOf } from "../../indexer/statements/payment-rule.ts";

/** The royalties and the kit fee that a maker pays for units that no order pays for. */
function dues(id: Id<"job">, { maker, currency, table, fee }: Job, count: number): Payment {
  const amount = (royaltyPerUnit(table) + fee) * count;
  return { reason: "production", from: maker, currency, amount, record: idToText("job", id) };
}

const stockDues: PaymentsOf<"job.produced"> = (it, state) => {
  const job = state.get(jobs, it.job);
  return job?.type === "stock" ? [dues(it.job, job, it.units)] : [];
};

/** The event also follows a settlement. It then names the buyer, who is never the maker. */
const unitDues: PaymentsOf<"unit.paid"> = (it, state) => {
  const unit = state.get(units, it.unit);
  const job = unit && state.get(jobs, unit.job);
  if (unit === undefined || job === undefined || !equalBytes(unit.maker, it.owner)) return [];
  return [dues(unit.job, job, 1)];
};

export const PRODUCTION_PAYMENTS: EventRules<Payment> = { "job.produced": stockDues, "unit.paid": unitDues };
