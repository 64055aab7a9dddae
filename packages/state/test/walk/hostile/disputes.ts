import { bytesToKey, DAY, bytesToHex as hex, type Id, must, type Nanos } from "@touchmark/core";
import type { Keyspace } from "@touchmark/engine";
import * as records from "../../../src/index.ts";
import { changesOf, type Step } from "./step.ts";

/** AR-5 */
const EXTENSIONS_MAX = 180n * DAY;

/** Lists the violations in a step. `disputedAt` keeps the start of each dispute between steps. */
export type DisputeCheck = (step: Step, disputedAt: Map<string, Nanos>) => Iterable<string>;

export function disputeCheck<K extends Uint8Array, V extends { readonly status: string }>(
  space: Keyspace<K, V>,
  lastArbiterOf: (value: V) => Id<"acct"> | undefined,
): DisputeCheck {
  return function* (step, disputedAt) {
    for (const { key, old, next } of changesOf(step, space)) {
      if (old?.status !== "DISPUTED") disputedAt.set(bytesToKey(key), step.now);
      if (old?.status !== "DISPUTED" || next?.status === "DISPUTED" || step.op !== undefined) continue;
      const arbiter = lastArbiterOf(old);
      const couldRule = arbiter && step.before.find(records.participants, arbiter)?.status === "VERIFIED";
      const waited = step.now - must(disputedAt.get(bytesToKey(key)), "the start of a dispute");
      if (!couldRule && waited < EXTENSIONS_MAX)
        yield `${space.name} ${hex(key)} ended by default while no arbiter could rule`;
    }
  };
}
