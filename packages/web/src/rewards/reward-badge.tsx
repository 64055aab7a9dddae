import type { Reward } from "@touchmark/client";
import { Badge } from "../ui/badge.tsx";

export function RewardBadge({ status }: Pick<Reward, "status">) {
  return status === "OPEN" ? <Badge tone="info">Open</Badge> : <Badge>Ended</Badge>;
}
