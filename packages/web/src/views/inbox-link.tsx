import { getInbox } from "@touchmark/api";
import { Bell } from "lucide-preact";
import { useLiveRead } from "../account/reads.tsx";
import { valueOfLoad } from "../network/use-load.ts";

/** It is in the header, where a phone shows it too. */
export function InboxLink() {
  const inbox = useLiveRead(async (client) => client.api.call(getInbox, { participant: await client.me() }));
  const count = valueOfLoad(inbox)?.items.length ?? 0;
  return (
    <a
      class="button button-quiet inbox-link"
      href="/inbox"
      aria-label={count === 0 ? "Inbox" : `Inbox, ${count} waiting`}
    >
      <Bell size={18} />
      {count > 0 && <span>{count}</span>}
    </a>
  );
}
