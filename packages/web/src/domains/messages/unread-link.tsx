import { MessageSquare } from "lucide-preact";
import { valueOfLoad } from "../../network/use-load.ts";
import { useConversations, useIsUnread } from "./read-marks.ts";

/** Appears in the top bar while a conversation has unread messages. */
export function UnreadLink() {
  const conversations = useConversations();
  const isUnread = useIsUnread();
  const count = valueOfLoad(conversations)?.filter(isUnread).length ?? 0;
  if (count === 0) return null;
  return (
    <a class="button button-quiet inbox-link" href="/messages" aria-label={`Messages, ${count} unread`}>
      <MessageSquare size={18} />
      <span>{count}</span>
    </a>
  );
}
