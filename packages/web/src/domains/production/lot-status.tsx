import { idToText } from "@touchmark/core";
import type { Lot } from "@touchmark/state";
import type { Found } from "@touchmark/tasks";
import { batchState, lotState, totalsOf } from "@touchmark/tasks/internal/production";
import type { ShownState } from "@touchmark/tasks/internal/reads";
import { WarningBadges } from "../../records/warnings.tsx";
import { Badge, StateBadge } from "../../ui/badge.tsx";

type Stock = readonly Found<"lot", Lot>[];

/** Recalled goods must not look usable, so a warning on any lot replaces "In stock". */
function StockStatus({ stock, state }: { readonly stock: Stock; readonly state: ShownState }) {
  const isUsable = state.status === "OPEN";
  const { unaccounted } = totalsOf(stock.map((it) => it.record));
  const isPartlyMissing = unaccounted > 0 && state.status !== "UNACCOUNTED";
  const badge = <StateBadge state={state} />;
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

export function BatchStatus({ stock }: { readonly stock: Stock }) {
  return <StockStatus stock={stock} state={batchState(stock.map((it) => it.record))} />;
}

export function LotStatus({ id, record }: Found<"lot", Lot>) {
  return <StockStatus stock={[{ id, record }]} state={lotState.of(record)} />;
}
