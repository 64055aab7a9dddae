import { type Inbox, readInbox } from "@touchmark/client";
import { useClient } from "../account/account.ts";
import { type Load, useLoad } from "../network/use-load.ts";

/** The inbox of the participant who is signed in. */
export function useInbox(): Load<Inbox> {
  const client = useClient();
  return useLoad(async () => readInbox(client.api, await client.me()), [client], { live: true });
}
