import type { Recall } from "@touchmark/state";
import { Badge } from "../ui/badge.tsx";

export function RecallStatus({ status }: Pick<Recall, "status">) {
  return status === "OPEN" ? <Badge tone="danger">Open</Badge> : <Badge>Cancelled</Badge>;
}
