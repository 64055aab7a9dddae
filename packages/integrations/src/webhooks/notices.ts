/** the notices of the organisation's orders. They are not ledger events, so they come from its inbox. */
import { getInbox } from "@touchmark/api";
import type { TaskClient } from "@touchmark/tasks";
import { NOTICE_TYPE, selects } from "./filter.ts";
import { type Notice, noticesIn } from "./message.ts";
import type { WebhookStore } from "./store.ts";

const POLL_MS = 15_000;

/** Reports the running notices until the client's signal aborts. It reads the inbox only if a webhook selects them. */
export async function followNotices(
  client: TaskClient,
  store: WebhookStore,
  report: (notices: readonly Notice[]) => void,
): Promise<void> {
  const query = { participant: await client.me(), signal: client.signal };
  for (;;) {
    const isWanted = store.list().some((it) => selects(it, NOTICE_TYPE));
    const items = isWanted ? (await client.api.call(getInbox, query)).items : [];
    report(noticesIn(client.chainId, items, Date.now()));
    await client.sleep(POLL_MS);
  }
}
