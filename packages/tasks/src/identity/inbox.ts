import { getInbox, type Inbox, type InboxAction, type InboxItem } from "@touchmark/api";
import type { AsyncSigner } from "@touchmark/client/keys";
import { hasRole, participants, type StaffRole } from "@touchmark/state";
import { serverOf } from "../records/servers.ts";
import type { TaskClient } from "../runtime/client.ts";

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
  )
    return [];
  const { applicationId, listApplications } = await import("./applications.ts");
  return (await listApplications(client, signer)).map((it) => ({
    action: "application.decide",
    record: applicationId(it),
    name: it.name,
    deadline: undefined,
    otherwise: "The applicant cannot trade.",
  }));
}

/** The starts of the actions of each department that reads many records on which it cannot act. */
const DEPARTMENT_ACTIONS: Readonly<Partial<Record<StaffRole | "auditor", readonly string[]>>> = {
  warehouse: [
    "shipment.",
    "purchase.despatch",
    "order.receive",
    "order.ship",
    "order.deliver",
    "shop.ship",
    "lot.",
    "unit.accept",
    "recall.",
  ],
  quality: [
    "order.inspect",
    "unit.replace",
    "unit.inspectDamage",
    "shipment.short",
    "warranty.answer",
    "recall.",
  ],
  finance: ["invoice.", "receivable.", "advance.", "hold.", "contract.fund"],
};

/** Whether an item of a company's inbox is work for staff in this role. */
function concernsStaff(action: InboxAction, role: StaffRole | "auditor"): boolean {
  return DEPARTMENT_ACTIONS[role]?.some((it) => action.startsWith(it)) ?? true;
}

interface InboxOptions {
  /** Keeps only the work of these roles. */
  readonly staffRoles?: readonly (StaffRole | "auditor")[] | undefined;
  readonly readApplications?: (client: TaskClient) => Promise<readonly InboxItem[]>;
}

/** The node's inbox, and the applications on a registrar's server. It is incomplete if that server does not answer. */
export async function readInbox(
  client: TaskClient,
  { staffRoles, readApplications = applicationItems }: InboxOptions = {},
): Promise<Inbox> {
  const { items, isComplete } = await client.api.call(getInbox, {
    participant: await client.me(),
    signal: client.signal,
  });
  const own = items.filter((it) => staffRoles?.some((role) => concernsStaff(it.action, role)) ?? true);
  const applications = await readApplications(client).catch(() => undefined);
  return { items: [...own, ...(applications ?? [])], isComplete: isComplete && applications !== undefined };
}
