/** Which messages this browser has shown. Nodes do not learn what has been read. */
import { signal } from "@preact/signals";
import type { Nanos } from "@touchmark/core";
import type { TaskClient } from "@touchmark/tasks";
import type { ConversationSummary } from "@touchmark/tasks/messages";
import { useHasMessages, useMe } from "../../account/account.ts";
import { useRead } from "../../account/reads.tsx";
import type { Load } from "../../network/use-load.ts";
import { usePolling } from "../../ui/use-polling.ts";

const revision = signal(0);

function storageKey(account: string, conversation: string): string {
  return `touchmark.read ${account} ${conversation}`;
}

function readUpTo(key: string): bigint {
  return BigInt(localStorage.getItem(key) ?? 0);
}

export function markRead(account: string, conversation: string, lastReceivedAt: Nanos): void {
  const key = storageKey(account, conversation);
  if (lastReceivedAt <= readUpTo(key)) return;
  localStorage.setItem(key, `${lastReceivedAt}`);
  revision.value++;
}

export function useIsUnread(): (conversation: ConversationSummary) => boolean {
  const account = useMe()?.idText ?? "";
  // Reading the signal renders the caller again after `markRead`.
  void revision.value;
  return ({ key, lastReceivedAt }) =>
    lastReceivedAt !== undefined && lastReceivedAt > readUpTo(storageKey(account, key));
}

/**
 * Lists the participant's conversations, or returns undefined if messages are not set up. The code is loaded on
 * demand, because every page shows the count.
 */
async function readOverview(client: TaskClient): Promise<readonly ConversationSummary[] | undefined> {
  const { findKeyring, listConversations } = await import("@touchmark/tasks/internal/overview");
  return (await findKeyring(client)) && (await listConversations(client));
}

export function useConversations(): Load<readonly ConversationSummary[] | undefined> {
  const mayRead = useHasMessages();
  const load = useRead(async (client) => (mayRead ? await readOverview(client) : []), [mayRead]);
  usePolling(load.reload);
  return load;
}
