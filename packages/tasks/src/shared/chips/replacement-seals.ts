/** SE-3: a seal that replaces an activated one or a used code needs a certifier, whatever the order's terms say. */
import type { Suggestion } from "@touchmark/client";
import { type Id, idToText } from "@touchmark/core";
import { type PublicSeal, replacementNeedsCertifier, type StateView } from "@touchmark/state";
import type { TaskClient } from "../../runtime/client.ts";
import { withProvenState } from "../../runtime/proven-state.ts";
import { suggest } from "../../runtime/task-runner.ts";
import type { UnitSeal } from "./seal-scans.ts";

type Reader = Pick<TaskClient, "getEntry">;
type SealedRecord = Parameters<typeof replacementNeedsCertifier>[1];

export function needsCertifier(client: Reader, unit: SealedRecord, seal: PublicSeal): Promise<boolean> {
  const read = (state: StateView) => replacementNeedsCertifier(state, unit, seal);
  return withProvenState(client, read, { isDenialAbsent: true });
}

/** The unit's seals that only a certifier can activate. */
export async function sealsForCertifier(
  client: Reader,
  unit: SealedRecord,
  seals: readonly UnitSeal[],
): Promise<readonly UnitSeal[]> {
  const found: UnitSeal[] = [];
  for (const seal of seals.filter((it) => it.record.status === "BOUND")) {
    if (await needsCertifier(client, unit, seal.record)) found.push(seal);
  }
  return found;
}

/** It names the unit, because a certifier cannot read the order. */
export function suggestCertifier(unit: Id<"unit">): Suggestion {
  return { ...suggest("unit.seal.activate", idToText("unit", unit)), by: "a certifier" };
}
