import type { Advance, Invoice } from "@touchmark/state";
import { Badge, type Tone } from "../ui/badge.tsx";

const STATUSES: Readonly<
  Record<Invoice["status"] | Advance["status"], readonly [label: string, tone: Tone]>
> = {
  OPEN: ["Open", "info"],
  DEFAULTED: ["In default", "danger"],
  PAID: ["Paid", "success"],
  WAIVED: ["Waived", "neutral"],
  REQUESTED: ["Requested", "warning"],
  FUNDED: ["Funded", "info"],
  REPAID: ["Repaid", "success"],
  INVOICED: ["Shortfall invoiced", "warning"],
  CANCELLED: ["Cancelled", "neutral"],
};

/** The status of an invoice, a receivable or an advance. */
export function FinanceBadge({ status }: { readonly status: keyof typeof STATUSES }) {
  const [label, tone] = STATUSES[status];
  return <Badge tone={tone}>{label}</Badge>;
}
