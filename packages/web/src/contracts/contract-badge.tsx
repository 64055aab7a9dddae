import type { Contract } from "@touchmark/state";
import { Badge, type Tone } from "../ui/badge.tsx";

const STATUSES: Readonly<Record<Contract["status"], readonly [label: string, tone: Tone]>> = {
  OFFERED: ["Offered", "warning"],
  ACTIVE: ["Active", "success"],
  SUSPENDED: ["Suspended", "danger"],
  ENDED: ["Awaiting return", "warning"],
  RETURNED: ["Returned", "info"],
  DISPUTED: ["Disputed", "danger"],
  CLOSED: ["Closed", "neutral"],
  CANCELLED: ["Cancelled", "neutral"],
};

export function ContractBadge({ status }: Pick<Contract, "status">) {
  const [label, tone] = STATUSES[status];
  return <Badge tone={tone}>{label}</Badge>;
}
