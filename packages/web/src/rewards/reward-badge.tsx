import type { Reward } from "@touchmark/state/rewards";
import { Badge } from "../ui/badge.tsx";

export function RewardBadge({ status }: Pick<Reward, "status">) {
  return status === "OPEN" ? <Badge tone="info">Open</Badge> : <Badge>Ended</Badge>;
}
