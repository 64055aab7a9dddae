import type { Rfq } from "@touchmark/state";
import { Badge, type Tone } from "../ui/badge.tsx";

const STATUSES: Readonly<Record<Rfq["status"], readonly [label: string, tone: Tone]>> = {
  OPEN: ["Open", "info"],
  REVEALING: ["Revealing", "warning"],
  CHOOSING: ["Choosing", "warning"],
  AWARDED: ["Awarded", "success"],
  CANCELLED: ["Cancelled", "neutral"],
  FAILED: ["No winner", "neutral"],
};

export function RfqBadge({ status }: Pick<Rfq, "status">) {
  const [label, tone] = STATUSES[status];
  return <Badge tone={tone}>{label}</Badge>;
}
