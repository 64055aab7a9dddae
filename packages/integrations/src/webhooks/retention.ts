/** Which events the log must keep for the webhooks. */
import type { EventLog } from "../server/event-log.ts";
import type { Logger } from "../server/integration.ts";
import type { WebhookStore } from "./store.ts";

/**
 * The log keeps the undelivered events of every webhook that is active or retrying. A failed webhook may never be
 * resumed, so it does not stop pruning. It expires instead, with a warning.
 */
export function retainUndeliveredEvents(store: WebhookStore, events: EventLog, log: Logger): void {
  events.addReader({
    doneSeq: () =>
      store
        .list()
        .filter(({ status }) => status === "active" || status === "retrying")
        .reduce((seq, { cursor }) => Math.min(seq, events.seqAt(cursor)), events.lastSeq),
    onPruned(cursor) {
      for (const webhook of store
        .list()
        .filter((it) => it.status === "failed" && events.isPruned(it.cursor))) {
        store.expire(webhook);
        log.warn(
          `Webhook ${webhook.id} has expired: it failed after ${webhook.cursor}, and the events up to ${cursor} are now pruned. Run \`touchmark integrations webhook resume ${webhook.id}\` to see where it can continue.`,
        );
      }
    },
  });
}
