import type { Action } from "@touchmark/state";
import type { TaskClient } from "@touchmark/tasks";
import { describeAction, parameterChangeOf, subjectOf } from "@touchmark/tasks/internal/governance";
import { parameterLabel, parameterValueText } from "./parameter-labels.ts";

/** A short title. The proposal's page also shows the full text that a vote signs. */
export async function proposalTitle(client: TaskClient, action: Action): Promise<string> {
  const change = parameterChangeOf(action);
  if (change !== undefined) {
    return `Set “${parameterLabel(change.name).label}” to ${parameterValueText(change.name, change.value)}`;
  }
  if (action.kind === "validator.add" || action.kind === "operator.add") {
    return `Add a validator operated by ${await subjectOf(client, action)}`;
  }
  if (action.kind === "member.add") return `Add ${await subjectOf(client, action)} to the channel`;
  if (action.kind === "member.remove") return `Remove ${await subjectOf(client, action)} from the channel`;
  return await describeAction(
    client,
    action.kind === "role.grant" ? { ...action, until: undefined } : action,
  );
}
