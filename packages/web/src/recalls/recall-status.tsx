import type { Recall } from "@touchmark/state";
import { Badge } from "../ui/badge.tsx";

export function RecallStatus({ status, isSpreading }: Pick<Recall, "status" | "isSpreading">) {
  if (status !== "OPEN") return <Badge>Cancelled</Badge>;
  return <Badge tone="danger">{isSpreading ? "Spreading" : "Open"}</Badge>;
}
