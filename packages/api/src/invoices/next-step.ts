import type { Invoice } from "@touchmark/state";
import type { NextStep } from "../declaration/next-step.ts";

/** Defined while the invoice is open. An invoice in default has no further deadline for its debtor. */
export function nextInvoiceStep({ status, dueAt }: Invoice): NextStep<"debtor", "pay"> | undefined {
  if (status !== "OPEN") return undefined;

  const otherwise = "The debtor's balance is debited. If it is too low, the debtor is in default.";
  return { by: "debtor", action: "pay", until: dueAt, otherwise };
}
