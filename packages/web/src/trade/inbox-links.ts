import type { InboxAction, InboxItem } from "@touchmark/client";

/** `ID` stands for the record's id. Actions on orders and RFQs link to their record's page. */
const PAGES: Readonly<Partial<Record<InboxAction, string>>> = {
  "job.start": "/workshop/jobs",
  "job.finish": "/workshop/jobs",
  "lot.accept": "/workshop/materials",
  "machine.accept": "/workshop",
  "unit.accept": "/units",
  "unit.replace": "/units",
  "participant.verify": "/registrar",
  "proposal.vote": "/governance/ID",
  "proposal.memberVote": "/governance/ID",
};

/** N-277: the page on which an item can be resolved. Undefined if only the CLI can resolve it. */
export function inboxLink({ action, record }: Pick<InboxItem, "action" | "record">): string | undefined {
  if (action.startsWith("order.")) return `/orders/${record}`;
  if (action.startsWith("rfq.")) return `/rfqs/${record}`;
  return PAGES[action]?.replace("ID", record);
}
