import { getInbox } from "@touchmark/api";
import { useClient } from "../account/account.ts";
import { useLoad, valueOfLoad } from "../network/use-load.ts";
import { Badge } from "../ui/badge.tsx";

/** The number of items in the inbox, for the navigation. */
export function InboxCount() {
  const client = useClient();
  const inbox = useLoad(async () => client.api.call(getInbox, { participant: await client.me() }), [client], {
    live: true,
  });
  const count = valueOfLoad(inbox)?.items.length ?? 0;
  if (count === 0) return null;
  return (
    <Badge tone="info">
      {count}
      <span class="visually-hidden"> waiting</span>
    </Badge>
  );
}
