import { Nanos } from "@touchmark/core";
import { readValidatorSet, SINGLETON_KEY, versions, versionsOf } from "@touchmark/engine";
import type { TestChain } from "./chain.ts";

/** Makes the next block the first of this ledger version, without a vote. */
export function plantUpgrade(ledger: TestChain, version: number): void {
  const ready = readValidatorSet(ledger.view).current;
  const scheduled = {
    upgrade: { kind: "ledger", version },
    time: Nanos.min,
    ready,
    isConfirmed: false,
  } as const;
  ledger.plant(versions, SINGLETON_KEY, { ...versionsOf(ledger.view), scheduled });
}
