/** What a participant risks by ignoring an inbox item. It decides what webhooks and the agent report. */
import { type InboxAction, type InboxItem, NOTICE_ENDING_TERM } from "@touchmark/api";
import type { Nanos } from "@touchmark/core";
import { inboxText } from "../domains.ts";
import type { InboxRisk } from "../runtime/domain.ts";

/** An action that declares no risk needs a decision, so a new action is reported by default. */
export function riskOf(action: InboxAction): InboxRisk {
  return inboxText(action).risk ?? "decision";
}

export function endsSoon({ deadline }: InboxItem, now: Nanos): boolean {
  return deadline !== undefined && deadline - now <= NOTICE_ENDING_TERM;
}
