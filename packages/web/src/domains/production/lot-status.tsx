import { idToText } from "@touchmark/core";
import type { Lot } from "@touchmark/state";
import type { Found } from "@touchmark/tasks";
import { BATCH_STATUSES, shownLotStatus, totalsOf } from "@touchmark/tasks/internal/production";
import { WarningBadges } from "../../records/warnings.tsx";
import { Badge, statusBadge } from "../../ui/badge.tsx";
import { dateOf } from "../../ui/time.tsx";

const StatusBadge = statusBadge(BATCH_STATUSES);

/** Recalled goods must not look usable, so a warning on any lot replaces "In stock". */
export function BatchStatus({ stock }: { readonly stock: readonly Found<"lot", Lot>[] }) {
  const { status, unaccounted } = totalsOf(stock.map((it) => it.record));
  const isUsable = status === "OPEN";
  const isPartlyMissing = unaccounted > 0 && status !== "UNACCOUNTED";
  const isExpired =
    isUsable &&
    stock.some(({ record }) => record.bestBefore !== undefined && dateOf(record.bestBefore) <= new Date());
  const badge = isExpired ? <Badge tone="warning">Expired</Badge> : <StatusBadge status={status} />;
  return (
    <>
      {!isUsable && badge}
      <WarningBadges of={stock.map((it) => idToText("lot", it.id))}>{isUsable && badge}</WarningBadges>
      {isPartlyMissing && (
        <>
          {" "}
          <Badge tone="danger">Some unaccounted for</Badge>
        </>
      )}
    </>
  );
}

export function LotStatus({ id, record }: Found<"lot", Lot>) {
  if (shownLotStatus(record) !== "REVERSED") return <BatchStatus stock={[{ id, record }]} />;
  return (
    <>
      <StatusBadge status="REVERSED" />
      <WarningBadges of={idToText("lot", id)} />
    </>
  );
}
