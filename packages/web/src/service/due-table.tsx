import type { Maintenance, MaintenanceItem } from "@touchmark/api";
import { type Id, idToText } from "@touchmark/core";
import type { ComponentChildren } from "preact";
import { UnitSerial } from "../records/links.tsx";
import { Badge, type Tone } from "../ui/badge.tsx";
import { Table } from "../ui/tables/table.tsx";
import { formatCount } from "../ui/text.ts";
import { Time } from "../ui/time.tsx";

const TONES: Readonly<Record<MaintenanceItem["status"], Tone>> = {
  ok: "success",
  due: "warning",
  overdue: "danger",
};
const STATUSES = {
  service: { ok: "Not due", due: "Due soon", overdue: "Overdue" },
  life: { ok: "Within its life", due: "Expires soon", overdue: "Expired" },
} as const;

export function UnitLink({ unit, serial }: { readonly unit: Id<"unit">; readonly serial?: string }) {
  return (
    <a href={`/maintenance/${idToText("unit", unit)}`}>
      {serial === undefined ? <UnitSerial id={unit} /> : <bdi>{serial}</bdi>}
    </a>
  );
}

export function DueTable({ items, isComplete, empty }: Maintenance & { readonly empty: ComponentChildren }) {
  if (items.length === 0) return <>{empty}</>;
  return (
    <>
      <Table
        label="Service intervals and life limits"
        rows={items}
        keyOf={(it) => `${idToText("unit", it.unit)} ${it.limit} ${it.meter}`}
        columns={[
          { header: "Unit", cell: (it) => <UnitLink {...it} /> },
          {
            header: "Installed in",
            wideOnly: true,
            cell: (it) => it.assembly && <UnitLink {...it.assembly} />,
          },
          { header: "Limit", cell: (it) => (it.limit === "service" ? "Service" : "Life") },
          {
            header: "Usage",
            number: true,
            cell: (it) => `${formatCount(it.total)} of ${formatCount(it.dueAt)} ${it.meter}`,
          },
          {
            header: "Status",
            cell: (it) => <Badge tone={TONES[it.status]}>{STATUSES[it.limit][it.status]}</Badge>,
          },
          { header: "Forecast", wideOnly: true, cell: (it) => it.forecast && <Time value={it.forecast} /> },
        ]}
      />
      <p class="muted small">
        The server forecasts these dates from the last 30 days of readings.{" "}
        {!isComplete && "There are more units than this page can list."}
      </p>
    </>
  );
}
