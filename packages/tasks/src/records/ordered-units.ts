/** the reasons that a seal check would give against the units of an order. */
import { describeUnitProblem } from "@touchmark/client/light";
import type { Id } from "@touchmark/core";
import { problemsOfOrderedUnit, type Terms } from "@touchmark/state";
import { batchesOf } from "../runtime/batches.ts";
import type { TaskClient } from "../runtime/client.ts";
import { withProvenState } from "../runtime/proven-state.ts";
import { serialsText } from "./process.ts";
import { namedUnits } from "./production-names.ts";

async function findingsOf(client: TaskClient, terms: Terms, id: Id<"unit">) {
  const problems = await withProvenState(client, (state) => problemsOfOrderedUnit(state, id, terms));
  if (problems.length === 0) return [];

  const { serial } = await client.require(namedUnits, id);
  return problems.map((problem) => ({ serial, message: describeUnitProblem(problem) }));
}

/** One warning for each reason, with the units that it applies to. */
export async function sealCheckWarnings(
  client: TaskClient,
  terms: Terms,
  ids: readonly Id<"unit">[],
): Promise<readonly string[]> {
  const findings: Awaited<ReturnType<typeof findingsOf>> = [];
  for (const batch of batchesOf(ids)) {
    const found = await Promise.all(batch.map((id) => findingsOf(client, terms, id)));
    findings.push(...found.flat());
  }

  return [...Map.groupBy(findings, (it) => it.message)].map(
    ([message, group]) => `${serialsText({ serials: group.map((it) => it.serial) })}: ${message}`,
  );
}
