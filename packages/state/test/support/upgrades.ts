import { Nanos } from "@touchmark/core";
import { readValidatorSet } from "../../src/engine/validators.ts";
import { versions, versionsOf } from "../../src/engine/versions.ts";
import { SINGLETON_KEY } from "../../src/store/keyspace.ts";
import type { Ledger } from "./ledger.ts";

/** Makes the next block the first of this ledger version, without a vote. */
export function plantUpgrade(ledger: Ledger, version: number): void {
  const ready = readValidatorSet(ledger.view).current;
  const scheduled = {
    upgrade: { kind: "ledger", version },
    time: Nanos.min,
    ready,
    isConfirmed: false,
  } as const;
  ledger.plant(versions, SINGLETON_KEY, { ...versionsOf(ledger.view), scheduled });
}
