import { equalBytes, type Id, must } from "@touchmark/core";
import { type ArbitrationCase, arbiterDraws } from "../../src/shared/arbitration/records.ts";
import type { Ledger } from "./ledger.ts";

/** Waits until the answer period or the rejection period of the case's draw has ended. */
export function endDrawPeriod(ledger: Ledger, key: ArbitrationCase): void {
  ledger.wait(must(ledger.view.get(arbiterDraws, key), "a draw").until - ledger.now);
}

export function endDraw(ledger: Ledger, key: ArbitrationCase): void {
  while (ledger.view.get(arbiterDraws, key) !== undefined) endDrawPeriod(ledger, key);
}

export function arbiterName(ledger: Ledger, id: Id<"acct"> | undefined): "Arb" | "Backup" {
  return equalBytes(must(id, "an arbiter"), ledger.id("Arb")) ? "Arb" : "Backup";
}
