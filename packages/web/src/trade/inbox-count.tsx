import { valueOfLoad } from "../network/use-load.ts";
import { Badge } from "../ui/badge.tsx";
import { useInbox } from "./use-inbox.ts";

/** The number of items in the inbox, for the navigation. */
export function InboxCount() {
  const count = valueOfLoad(useInbox())?.items.length ?? 0;
  if (count === 0) return null;
  return (
    <Badge tone="info">
      {count}
      <span class="visually-hidden"> waiting</span>
    </Badge>
  );
}
