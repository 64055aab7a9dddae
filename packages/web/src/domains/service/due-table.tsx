import type { Maintenance } from "@touchmark/api";
import { type Id, idToText } from "@touchmark/core";
import { dueColumns } from "@touchmark/tasks/internal/service";
import type { ComponentChildren } from "preact";
import { webColumns } from "../../reads/values.tsx";
import { UnitSerial } from "../../records/links.tsx";
import { Table } from "../../ui/tables/table.tsx";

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
          ...webColumns(dueColumns),
        ]}
      />
      <p class="muted small">
        The server forecasts these dates from the last 30 days of readings.{" "}
        {!isComplete && "There are more units than this page can list."}
      </p>
    </>
  );
}
