import type { TransactionStatus } from "@touchmark/api";
import { ShieldCheck } from "lucide-preact";
import { Badge, statusBadge } from "../ui/badge.tsx";

export const StatusBadge = statusBadge<TransactionStatus>({
  received: ["Pending", "info"],
  ok: ["Succeeded", "success"],
  failed: ["Refused", "danger"],
  expired: ["Expired", "warning"],
});

/** Says whether this browser checked a card's content against the validators' signatures. */
export function ProofBadge({ isProven }: { readonly isProven: boolean }) {
  if (!isProven) return <Badge>Reported by this node</Badge>;
  return (
    <Badge tone="success">
      <ShieldCheck size={13} />
      Verified in this browser
    </Badge>
  );
}
