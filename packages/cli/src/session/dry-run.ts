/** Prints the result of --dry-run. */

import { operationPurpose, shownJson } from "@touchmark/client/text";
import { toJson } from "@touchmark/core";
import { registry } from "@touchmark/state";
import type { DryRunStop } from "@touchmark/tasks";
import { type Output, objectOf } from "../terminal/output.ts";

export const DRY_RUN_FLAG = ["--dry-run", "Check the first transaction, and sign nothing"] as const;

/** Throws the refusal, if there is one. */
export function reportDryRun(
  out: Output,
  isJson: boolean,
  { ops, preview, refusal }: DryRunStop,
  terms?: string,
): void {
  const operations = ops.map((it) => objectOf(toJson(registry.operationSchema, it)));
  const events = preview.kind === "ok" ? preview.events.map((it) => it.kind) : undefined;
  const reason = preview.kind === "unknown" ? preview.reason : undefined;
  if (isJson) out.record({ dryRun: preview.kind, reason, operations, events, terms });
  else
    for (const it of operations) {
      const { kind, ...fields } = objectOf(shownJson(registry.operationSchema.shape, it, "text"));
      out.note(`${operationPurpose(`${kind}`)}:`);
      out.details(fields);
    }
  if (terms !== undefined) out.note(`To accept these terms with --yes, add --accept-terms ${terms}`);
  if (refusal !== undefined) throw refusal;
  out.note(
    events === undefined
      ? `Dry run: unknown. The result cannot be predicted, because ${reason}.`
      : "Dry run: ok. The ledger would accept the transaction.",
    "Nothing was signed. If the command has later steps, they were not checked.",
  );
}
