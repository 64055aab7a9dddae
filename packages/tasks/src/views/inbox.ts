import { getInbox, type Inbox, type InboxItem } from "@touchmark/api";
import type { AsyncSigner } from "@touchmark/client/keys";
import { hasRole, participants } from "@touchmark/state";
import { serverOf } from "../records/servers.ts";
import type { TaskClient } from "../runtime/client.ts";

/** Only the registrar's own keys can read its server's queue, so its staff get no items. */
async function applicationItems(
  client: TaskClient,
  signer: AsyncSigner | undefined,
): Promise<readonly InboxItem[]> {
  if (client.options.for !== undefined) return [];
  const id = await client.me();
  const me = await client.get(participants, id);
  if (
    me === undefined ||
    !hasRole(me, "registrar", client.now()) ||
    (await serverOf(client, id)) === undefined
  )
    return [];
  const { applicationId, listApplications } = await import("../identity/applications.ts");
  return (await listApplications(client, signer)).map((it) => ({
    action: "application.decide",
    record: applicationId(it),
    name: it.name,
    deadline: undefined,
    otherwise: "The applicant cannot trade.",
  }));
}

/** The node's inbox, and the applications on a registrar's server. It is incomplete if that server does not answer. */
export async function readInbox(client: TaskClient, signer?: AsyncSigner): Promise<Inbox> {
  const { items, isComplete } = await client.api.call(getInbox, {
    participant: await client.me(),
    signal: client.signal,
  });
  const applications = await applicationItems(client, signer).catch(() => undefined);
  return { items: [...items, ...(applications ?? [])], isComplete: isComplete && applications !== undefined };
}
