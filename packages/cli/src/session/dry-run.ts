/** Prints the result of --dry-run. */

import { toJson } from "@touchmark/core";
import { registry } from "@touchmark/state";
import type { DryRunStop } from "@touchmark/tasks";
import { describeOperations } from "@touchmark/tasks/internal/operations";
import { objectOf } from "../terminal/output.ts";
import type { Invocation } from "./invocation.ts";

export const DRY_RUN_FLAG = ["--dry-run", "Check the first transaction, and sign nothing"] as const;

/** Prints the operations of a dry run and their predicted result. Throws the refusal, if there is one. */
export async function reportDryRun(cli: Invocation, { ops, preview, refusal }: DryRunStop): Promise<void> {
  const { out, terms, client, session } = cli;
  const described = await describeOperations(client, ops, { isComplete: true });
  const operations = ops.map((it) => objectOf(toJson(registry.operationSchema, it)));
  const events = preview.kind === "ok" ? preview.events.map((it) => it.kind) : undefined;
  const reason = preview.kind === "unknown" ? preview.reason : undefined;

  if (session.isJson) {
    for (const warning of described.flatMap(({ warnings }) => warnings)) cli.warn(warning);
    out.record({ dryRun: preview.kind, reason, operations, events, terms });
  } else {
    for (const operation of described) cli.print({ ...operation, title: `${operation.title}:` });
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
