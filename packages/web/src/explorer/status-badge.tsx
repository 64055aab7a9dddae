import type { TransactionStatus } from "@touchmark/api";
import { ShieldCheck } from "lucide-preact";
import { Badge, type Tone } from "../ui/badge.tsx";

const STATUSES: Readonly<Record<TransactionStatus, readonly [Tone, string]>> = {
  received: ["info", "Pending"],
  ok: ["success", "Succeeded"],
  failed: ["danger", "Refused"],
  expired: ["warning", "Expired"],
};

export function StatusBadge({ status }: { readonly status: TransactionStatus }) {
  const [tone, label] = STATUSES[status];
  return <Badge tone={tone}>{label}</Badge>;
}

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
