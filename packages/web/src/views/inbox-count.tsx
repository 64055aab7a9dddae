import { getInbox } from "@touchmark/api";
import { useLiveRead } from "../account/reads.tsx";
import { valueOfLoad } from "../network/use-load.ts";
import { Badge } from "../ui/badge.tsx";

/** The number of items in the inbox, for the navigation. */
export function InboxCount() {
  const inbox = useLiveRead(async (client) => client.api.call(getInbox, { participant: await client.me() }));
  const count = valueOfLoad(inbox)?.items.length ?? 0;
  if (count === 0) return null;
  return (
    <Badge tone="info">
      {count}
      <span class="visually-hidden"> waiting</span>
    </Badge>
  );
}
