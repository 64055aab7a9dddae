import { Bell } from "lucide-preact";
import { valueOfLoad } from "../network/use-load.ts";
import { useInbox } from "./use-inbox.ts";

/** It is in the header, where a phone shows it too. */
export function InboxLink() {
  const count = valueOfLoad(useInbox((it) => it.items.length)) ?? 0;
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
