import { getInbox, type Inbox } from "@touchmark/api";
import type { TaskClient } from "@touchmark/tasks";
import { useConnection, useMe } from "../account/account.ts";
import { readingSigner } from "../account/connection.ts";
import { useLiveRead } from "../account/reads.tsx";
import { usePolling } from "../ui/use-polling.ts";

/** An application reaches a registrar's server without a new block, so a registrar also polls. */
export function useInbox<T>(prepare: (inbox: Inbox, client: TaskClient) => T | Promise<T>) {
  const [connection, me] = [useConnection(), useMe()];
  const signer = connection && me?.roles.includes("registrar") ? readingSigner(connection) : undefined;
  const read = async (client: TaskClient) =>
    signer === undefined
      ? await client.api.call(getInbox, { participant: await client.me() })
      : await (await import("@touchmark/tasks/overview")).readInbox(client, signer);
  const load = useLiveRead(async (client) => prepare(await read(client), client), [signer === undefined]);
  usePolling(load.reload, signer !== undefined);
  return load;
}
