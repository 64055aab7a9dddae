import { valueOfLoad } from "../network/use-load.ts";
import { Badge } from "../ui/badge.tsx";
import { useConversations, useIsUnread } from "./read-marks.ts";

/** The number of conversations with unread messages, for the navigation. */
export function UnreadCount() {
  const [conversations, isUnread] = [useConversations(), useIsUnread()];
  const count = valueOfLoad(conversations)?.filter(isUnread).length ?? 0;
  if (count === 0) return null;
  return (
    <Badge tone="info">
      {count}
      <span class="visually-hidden"> unread</span>
    </Badge>
  );
}
