/** the organisation's notices. They are not ledger events, so they come from its inbox. */
import type { InboxItem } from "@touchmark/api";
import type { TaskClient } from "@touchmark/tasks";
import type { InboxPoller } from "@touchmark/tasks/internal/overview";
import { NOTICE_TYPES, selects } from "./filter.ts";
import { noticesIn } from "./message.ts";
import type { WebhookStore } from "./store.ts";

const POLL_MS = 15_000;

/** Queues the notices of one poll. It reads the inbox only if a webhook selects notices. */
export async function queueNotices(chainId: string, poller: InboxPoller<InboxItem>, store: WebhookStore) {
  const isWanted = store.list().some((webhook) => NOTICE_TYPES.some((it) => selects(webhook, it)));
  if (!isWanted) return;

  const { items, isWholeInbox, failure } = await poller.poll();
  const nowMs = Date.now();
  store.queueNotices(noticesIn(chainId, items, nowMs), { isWholeInbox, nowMs });

  if (failure !== undefined) throw failure;
}

/** Runs until the client's signal aborts, or until a read fails. */
export async function followNotices(client: TaskClient, poller: InboxPoller<InboxItem>, store: WebhookStore) {
  for (;;) {
    await queueNotices(client.chainId, poller, store);
    await client.sleep(POLL_MS);
  }
}
