import type { Inbox, InboxCursor } from "@touchmark/api";
import type { TaskClient } from "@touchmark/tasks";
import { useConnection, useMe, useWorkplace } from "../account/account.ts";
import { readingSigner } from "../account/connection.ts";
import { useLiveRead } from "../account/reads.tsx";
import { cached } from "../records/cache.ts";
import { usePolling } from "../ui/use-polling.ts";

/** Keeps all the readers on a page within the rate limit of the registrar's server. */
const APPLICATIONS_CACHE_MS = 5_000;

/**
 * Reads a page of the inbox, passes it through `prepare` and keeps it up to date. An application reaches a
 * registrar's server without a new block, so a registrar also polls.
 */
export function useInbox<T>(
  prepare: (inbox: Inbox, client: TaskClient) => T | Promise<T>,
  page?: InboxCursor,
) {
  const connection = useConnection();
  const me = useMe();
  const signer = connection && me?.roles.includes("registrar") ? readingSigner(connection) : undefined;
  const staffRoles = useWorkplace()?.roles;

  const read = async (client: TaskClient) => {
    const { applicationItems, readInbox } = await import("@touchmark/tasks/internal/overview");
    const key = `applications ${Math.floor(Date.now() / APPLICATIONS_CACHE_MS)}`;
    const readApplications = async () =>
      signer ? await cached(client, key, () => applicationItems(client, signer)) : [];
    const inbox = await readInbox(client, { ...page, staffRoles, readApplications });
    return await prepare(inbox, client);
  };

  const load = useLiveRead(read, [signer === undefined, page]);
  usePolling(load.reload, signer !== undefined);
  return load;
}
