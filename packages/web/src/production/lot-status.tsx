import { idToText } from "@touchmark/core";
import type { Lot } from "@touchmark/state";
import type { Found } from "@touchmark/tasks";
import { LOT_STATUSES, shownLotStatus } from "@touchmark/tasks/internal/production";
import { WarningBadges } from "../records/warnings.tsx";
import { Badge, statusBadge } from "../ui/badge.tsx";
import { dateOf } from "../ui/time.tsx";

const LotBadge = statusBadge(LOT_STATUSES);

/** A recalled lot must not look usable, so a warning replaces "In stock". */
export function LotStatus({ id, record }: Found<"lot", Lot>) {
  const [{ bestBefore }, status] = [record, shownLotStatus(record)];
  const isExpired = status === "OPEN" && bestBefore !== undefined && dateOf(bestBefore) <= new Date();
  const badge = isExpired ? <Badge tone="warning">Expired</Badge> : <LotBadge status={status} />;
  const isUsable = status === "OPEN";
  return (
    <>
      {!isUsable && badge}
      <WarningBadges of={idToText("lot", id)}>{isUsable && badge}</WarningBadges>
    </>
  );
}
