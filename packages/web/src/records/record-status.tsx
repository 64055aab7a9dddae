import { Badge, type Tone } from "../ui/badge.tsx";
import { humanize } from "../ui/text.ts";

const TONES: readonly (readonly [Tone, readonly string[]])[] = [
  ["success", ["ACTIVE", "CURRENT", "IN_STOCK", "LIVE", "PASS", "PAID", "VALID", "VERIFIED"]],
  ["info", ["APPLIED", "IN_TRANSIT", "OFFERED", "OPEN", "PENDING", "RUNNING"]],
  ["warning", ["DISPUTED", "EXPIRED", "QUARANTINED", "SUSPENDED"]],
  ["danger", ["BLOCKED", "DEFAULTED", "FAIL", "FAILED", "REVOKED", "STOLEN"]],
];

/** The status of a kind of record that has no badge of its own. */
export function RecordStatus({ status }: { readonly status: string }) {
  return (
    <Badge tone={TONES.find(([, it]) => it.includes(status))?.[0] ?? "neutral"}>{humanize(status)}</Badge>
  );
}
