import { parseMoney } from "@touchmark/client/text";
import type { Amount } from "@touchmark/core";
import type { WorkflowClient } from "@touchmark/tasks";

/** Undefined for an empty field, so that the workflow applies its default. */
export async function optionalAmount(
  client: WorkflowClient,
  text: string,
  currency: string,
): Promise<Amount | undefined> {
  return text.trim() === "" ? undefined : parseMoney(text.trim(), await client.currency(currency));
}
