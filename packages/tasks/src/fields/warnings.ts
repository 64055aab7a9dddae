/** Acknowledging the warnings of goods. */

import { InputError, type Suggestion } from "@touchmark/client";
import { isUnrepaired, verifyAuthenticity } from "@touchmark/client/light";
import type { Id } from "@touchmark/core";
import { acknowledgementOfUnit, hasFailedInspection } from "@touchmark/state";
import { namedUnits } from "../records/production-names.ts";
import type { Summary, TaskClient } from "../runtime/client.ts";
import { withProvenState } from "../runtime/proven-state.ts";
import { field } from "./field.ts";

export const acknowledgeWarningsField = field.flag(
  "Acknowledge warnings",
  "Proceed even if the goods have a recall, a failed inspection or a transport breach",
);

/** For each task that sends or consumes goods. A form omits it, because the web app asks in its confirmation. */
export const despiteWarningsField = field.flag(
  "Acknowledge warnings",
  "Send or use the goods even if they are recalled, have expired or have another warning",
);

/** RC-6: the `acknowledged` field for installing a unit. Its step is refused unless the caller acknowledges. */
export async function marksOfUnit(client: TaskClient, unit: Id<"unit">): Promise<number | undefined> {
  const record = await client.require(namedUnits, unit);
  return await withProvenState(client, (state) => acknowledgementOfUnit(state, unit, record));
}

/** RC-6: the `acknowledged` field for buying a unit. Throws if the caller must acknowledge a warning. */
export async function acknowledgementFor(
  client: TaskClient,
  unit: Id<"unit">,
  acknowledgeWarnings: boolean,
  retry: Suggestion,
  show: (summary: Summary) => unknown = (summary) => client.confirm(summary),
): Promise<number | undefined> {
  // The number is read first, so that it covers no recall that the user is not shown.
  const record = await client.require(namedUnits, unit);
  const { marks, hasFailed } = await withProvenState(client, (state) => ({
    marks: acknowledgementOfUnit(state, unit, record),
    hasFailed: hasFailedInspection(state, record),
  }));
  const { recalls: found, reasons, checked } = await verifyAuthenticity(client.light, { unit });
  const { serial } = record;
  const recalled = found.filter(isUnrepaired).map((it) => `${it.serial}: ${it.record.reason}`);
  const others = reasons.filter((it) => it.result === "blocked material" || it.result === "quality warning");
  const notes = [...recalled, ...new Set(others.map((it) => it.message))];
  if (hasFailed) notes.push(`${serial}, its batch or one of its parts failed an inspection.`);
  if (record.isUnserviceable) {
    notes.push(`${serial} or one of its parts needs an inspection, or has an expired or unknown life.`);
  }
  // The ledger can still ask for an acknowledgement after every recall was withdrawn.
  if (notes.length === 0 && (marks === undefined || checked.length > 0)) return marks;
  if (!acknowledgeWarnings) {
    throw new InputError(
      `${serial} ${recalled.length > 0 ? "is recalled or contains a recalled part" : "has a warning"}`,
      [...notes, "To take it anyway, repeat the request and acknowledge the warnings."].join("\n"),
      "WARNING_UNACKNOWLEDGED",
      { fix: { ...retry, values: { ...retry.values, acknowledgeWarnings: "true" } } },
    );
  }
  await show({ title: `Acknowledge the warnings of ${serial}`, lines: [], notes });
  return marks;
}
