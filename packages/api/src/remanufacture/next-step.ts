import type { CoreDeposit } from "@touchmark/state";
import type { NextStep } from "../declaration/next-step.ts";

type CoreStep = NextStep<"buyer" | "seller" | "arbiter", "return" | "review" | "rule">;

const REFUNDED = "The buyer gets the deposit back.";

/** Undefined once the deposit has ended, and while the ledger draws an arbiter. */
export function nextCoreStep({ status, dispute, until }: CoreDeposit): CoreStep | undefined {
  if (until === undefined) return undefined;
  if (status === "HELD") {
    return { by: "buyer", action: "return", until, otherwise: "The seller keeps the deposit." };
  }
  if (status === "RETURNED") return { by: "seller", action: "review", until, otherwise: REFUNDED };
  return dispute?.arbiter && { by: "arbiter", action: "rule", until, otherwise: REFUNDED };
}
