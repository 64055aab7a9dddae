import type { Inbox } from "@touchmark/api";
import { Bell } from "lucide-preact";
import { valueOfLoad } from "../network/use-load.ts";
import { useInbox } from "./use-inbox.ts";

/** The number of waiting items, with a plus sign if there may be more. Undefined if nothing waits. */
function countOf({ items, isComplete }: Inbox): string | undefined {
  if (!isComplete) return `${items.length}+`;
  return items.length === 0 ? undefined : `${items.length}`;
}

/** It is in the header, where a phone shows it too. */
export function InboxLink() {
  const count = valueOfLoad(useInbox(countOf));

  return (
    <a
      class="button button-quiet inbox-link"
      href="/inbox"
      aria-label={count === undefined ? "Inbox" : `Inbox, ${count} waiting`}
    >
      <Bell size={18} />
      {count !== undefined && <span>{count}</span>}
    </a>
  );
}
