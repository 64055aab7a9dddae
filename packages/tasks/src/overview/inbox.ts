/**
 * The inbox lists what a participant has to do next, across all domains. A node derives it from its index, and this
 * file adds what only the client can know.
 *
 * An item is an action on one record, such as deciding a request for approval. It can have a deadline, and says what
 * happens otherwise. A task offers itself for an action by listing it in its `inbox`. Items belong to groups, and each
 * group has its own pages, so that a long group cannot push the others off the first page. `readInbox` reads one page
 * for a person. A program that must reach every item uses `InboxPoller`.
 *
 * The client keeps only the work of a staff member's roles, and describes each request for approval from its proven
 * record. For a registrar, it adds the applications on the registrar's own server, which are not on the ledger.
 *
 * Items have no proof, so a node can omit or invent them. An item only points to a record, and the task that acts on it
 * must read that record itself. The filter by role is not access control. A role that no action names sees all items.
 *
 * `isComplete` is false if a source of items failed or was cut short, or if `next` has a further page. True is still
 * the node's claim, and covers only the requested groups from the cursor on. A source that fails must throw or clear
 * that flag. If it just returned fewer items, the user would see nothing to do.
 */

import {
  getInbox,
  INBOX_ACTIONS,
  type Inbox,
  type InboxAction,
  type InboxGroup,
  type InboxItem,
} from "@touchmark/api";
import type { AsyncSigner } from "@touchmark/client/keys";
import { idFromText, isRejection } from "@touchmark/core";
import { approvalRequests, hasRole, participants, type StaffRole } from "@touchmark/state";
import { inboxText } from "../domains.ts";
import { serverOf } from "../records/servers.ts";
import type { TaskClient } from "../runtime/client.ts";
import { unlessUnreadable } from "../runtime/refusals.ts";
import { InboxPoller } from "./inbox-poller.ts";

export const INBOX_GROUP_TITLES: Readonly<Record<InboxGroup, string>> = {
  warnings: "Warnings",
  recovery: "Account recovery",
  own: "Your money and goods",
  disputes: "Disputes to decide",
  other: "Everything else",
};

/** Polls the client's own inbox on one node. */
export function inboxPollerOf(client: TaskClient, api = client.api): InboxPoller<InboxItem> {
  return new InboxPoller({
    read: async (page) =>
      api.call(getInbox, { participant: await client.me(), ...page, signal: client.signal }),
    sleep: (ms) => client.sleep(ms),
  });
}

/** Only the registrar's own keys can read its server's queue, so its staff get no items. */
export async function applicationItems(
  client: TaskClient,
  signer?: AsyncSigner,
): Promise<readonly InboxItem[]> {
  if (client.options.for !== undefined) return [];
  const id = await client.me();
  const me = await client.get(participants, id);
  if (
    me === undefined ||
    !hasRole(me, "registrar", client.now()) ||
    (await serverOf(client, id)) === undefined
  ) {
    return [];
  }
  const { applicationId, listApplications } = await import("../domains/identity/applications.ts");
  return (await listApplications(client, signer)).map((it) => ({
    action: "application.decide",
    record: applicationId(it),
    name: it.name,
    deadline: undefined,
    otherwise: "The applicant cannot trade.",
    group: "other",
  }));
}

/** Whether an item of a company's inbox is work for staff in this role. */
function concernsStaff(action: InboxAction, role: StaffRole | "auditor"): boolean {
  const namesRole = (it: InboxAction) => inboxText(it).departments?.some((own) => own === role) === true;
  return namesRole(action) || !INBOX_ACTIONS.some(namesRole);
}

/** Says what a request for approval asks for, and why. The item stays as it is if its request cannot be read. */
async function withRequestName(client: TaskClient, item: InboxItem): Promise<InboxItem> {
  const id = idFromText("aprq", item.record);
  const request = isRejection(id) ? undefined : await unlessUnreadable(client.get(approvalRequests, id));
  if (request === undefined) return item;
  const { requestName } = await import("../domains/identity/approvals.ts");
  return { ...item, name: requestName(request) };
}

interface InboxOptions {
  /** The default is the first page of every group. */
  readonly group?: InboxGroup | undefined;
  /** The group's cursor in `next` of the previous page. */
  readonly cursor?: string | undefined;
  /** Keeps only the work of these roles. */
  readonly staffRoles?: readonly (StaffRole | "auditor")[] | undefined;
  readonly readApplications?: (client: TaskClient) => Promise<readonly InboxItem[]>;
}

/** The node's inbox, and the applications on a registrar's server. It is incomplete if that server does not answer. */
export async function readInbox(
  client: TaskClient,
  { group, cursor, staffRoles, readApplications = applicationItems }: InboxOptions = {},
): Promise<Inbox> {
  const query = { participant: await client.me(), group, cursor, signal: client.signal };
  const { items, isComplete, next = [] } = await client.api.call(getInbox, query);

  const own = items.filter((it) => staffRoles?.some((role) => concernsStaff(it.action, role)) ?? true);
  const named = await Promise.all(own.map((it) => withRequestName(client, it)));

  const hasApplications = cursor === undefined && (group === undefined || group === "other");
  const applications = hasApplications ? await readApplications(client).catch(() => undefined) : [];

  return {
    items: [...named, ...(applications ?? [])],
    isComplete: isComplete && applications !== undefined,
    next,
  };
}
