import { Badge } from "../ui/badge.tsx";
import type { Reward } from "@touchmark/state/rewards";

export function RewardBadge({ status }: Pick<Reward, "status">) {
  return status === "OPEN" ? <Badge tone="info">Open</Badge> : <Badge>Ended</Badge>;
}
