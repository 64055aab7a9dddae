/** One unit's meters, limits and service history. Everything but the forecast is proven. */

import { getUnitMaintenance } from "@touchmark/api";
import {
  FAULT_TEXT,
  type MeterPoint,
  meterHistory,
  readThread,
  readUnitLinks,
} from "@touchmark/client/light";
import { equalBytes, type Id, idToText } from "@touchmark/core";
import { publicUnits, serviceAuthorisations, units } from "@touchmark/state";
import {
  type AnyTask,
  getIfReadable,
  namedUnits,
  readUnitUsage,
  type TaskClient,
} from "@touchmark/tasks/internal";
import {
  authoriseService,
  readServiceHistory,
  recordService,
  relayReadings,
  revokeService,
  serviceColumns,
  submitReading,
} from "@touchmark/tasks/internal/service";
import { useMemo } from "preact/hooks";
import { useRoute } from "preact-iso";
import { type Me, useClient, useMe } from "../../account/account.ts";
import { Read, useLiveRead } from "../../account/reads.tsx";
import { useLoad, valueOfLoad } from "../../network/use-load.ts";
import { webColumns } from "../../reads/values.tsx";
import { parseId } from "../../records/ids.ts";
import { DesignTitle, ParticipantLink } from "../../records/links.tsx";
import { PassportButton } from "../../records/passport-link.tsx";
import { WarningNotices } from "../../records/warnings.tsx";
import { RecordTasks, TaskButton } from "../../tasks/task-controls.tsx";
import { Card } from "../../ui/card.tsx";
import { TimeChart } from "../../ui/chart.tsx";
import { Details, lines } from "../../ui/details.tsx";
import { dateOf } from "../../ui/notation.ts";
import { Notice } from "../../ui/notice.tsx";
import { Page } from "../../ui/page.tsx";
import { Loaded } from "../../ui/states.tsx";
import { Table } from "../../ui/tables/table.tsx";
import { capitalize, formatCount } from "../../ui/text.ts";
import { Time } from "../../ui/time.tsx";
import { DueTable, UnitLink } from "./due-table.tsx";
import { SERVICE_TASKS } from "./frame.tsx";

const SERVICES_SHOWN = 25;
const CHART_STEPS = 60;
const DAY_MS = 86_400_000;
const BACK = { href: "/maintenance", label: "Maintenance" };

async function readPage(client: TaskClient, id: Id<"unit">) {
  const usage = await readUnitUsage(client, id);
  const serialOf = async (unit: Id<"unit">) => (await client.get(publicUnits, unit))?.serial ?? "";
  const { items, unit: details } = await readThread(client.api, client.light, id);
  const { parent, parts: known } = await readUnitLinks(client, id, details);
  const parts = await Promise.all(known.map(async (it) => ({ ...it, serial: await serialOf(it.unit) })));
  return { id, ...usage, parent, parts, histories: usage.meters.map((it) => meterHistory(items, it.meter)) };
}
type UnitView = Awaited<ReturnType<typeof readPage>>;

export function UnitMaintenancePage() {
  const { unit } = useRoute().params;
  const load = useLiveRead((client) => readPage(client, parseId("unit", unit)), [unit]);
  const view = valueOfLoad(load);
  return (
    <Page
      title={view?.unit.serial ?? "Unit"}
      back={BACK}
      description={view && <DesignTitle version={view.unit.version} />}
      actions={view && <Actions view={view} />}
    >
      {view && <WarningNotices of={idToText("unit", view.id)} />}
      <Loaded load={load}>{(it) => <Sections view={it} />}</Loaded>
    </Page>
  );
}

/** These tasks have their own buttons. A browser holds no device key, so it cannot sign a reading. */
const OWN_BUTTONS: readonly AnyTask[] = [authoriseService, revokeService, recordService, submitReading];
const UNIT_TASKS = SERVICE_TASKS.filter((it) => it.name.startsWith("service.") && !OWN_BUTTONS.includes(it));

function Actions({ view: { id, unit, parts, chain } }: { readonly view: UnitView }) {
  const canAct = useMe() !== undefined && unit.status !== "RETIRED" && unit.status !== "SCRAPPED";
  const text = idToText("unit", id);
  const removed = parts.map((it) => ({
    value: idToText("unit", it.unit),
    label: `${it.slot}: ${it.serial}`,
  }));
  return (
    <>
      <PassportButton of={text} />
      <RecordTasks tasks={UNIT_TASKS} entity={namedUnits} id={id} record={unit} />
      {canAct && chain[0].device !== undefined && <TaskButton task={relayReadings} />}
      {canAct && (
        <TaskButton
          variant="primary"
          task={recordService}
          fixed={{ unit: text, reading: [], ...(parts.length === 0 && { removed: [] }) }}
          initial={{ work: unit.status === "MADE" ? "process" : "maintenance" }}
          choices={{ removed }}
        />
      )}
    </>
  );
}

function Sections({ view }: { readonly view: UnitView }) {
  const { id, parent, faults, meters, histories, chain } = view;
  const me = useMe();
  const reason = chain[0].inspection?.reason;
  return (
    <>
      {faults.length > 0 && (
        <Notice tone="danger" title={faults.map((it) => FAULT_TEXT[it]).join(". ")}>
          This applies to the unit or to a part inside it. The unit cannot be installed or certified.{" "}
          {reason && <bdi>Reported: {reason}.</bdi>}
        </Notice>
      )}
      {meters.map(({ meter, total, readAt }, at) => (
        <Card key={meter} title={`${formatCount(total)} ${meter}`}>
          <Details
            items={[
              ["Last reading", readAt === undefined ? "No meter counts for it now" : <Time value={readAt} />],
              ["Installed in", parent && <UnitLink unit={parent} />],
            ]}
          />
          <MeterChart meter={meter} points={histories[at] ?? []} />
        </Card>
      ))}
      <Card title="Limits">
        <Read live read={(client) => client.api.call(getUnitMaintenance, { id })}>
          {(it) => (
            <DueTable
              {...it}
              empty={
                <p class="muted small">The unit and its parts have no service intervals or life limits.</p>
              }
            />
          )}
        </Read>
      </Card>
      <History view={view} />
      {me && <Authorisations unit={id} me={me} />}
    </>
  );
}

/** The chart needs evenly spaced times, so each step shows the last total within it. */
function inSteps(points: readonly MeterPoint[]) {
  const moments = points.map((it) => dateOf(it.time).getTime());
  const start = moments.reduce((a, b) => Math.min(a, b));
  const end = moments.reduce((a, b) => Math.max(a, b));
  const stepMs = Math.max(1, Math.ceil((end - start) / CHART_STEPS));

  const totals = new Map(
    points.map((it, at) => [Math.round(((moments[at] ?? start) - start) / stepMs), it.total]),
  );
  const values: number[] = [];
  for (let step = 0; step <= CHART_STEPS; step++) values.push(totals.get(step) ?? values.at(-1) ?? 0);

  const style =
    end - start > 2 * DAY_MS ? ({ dateStyle: "medium" } as const) : ({ timeStyle: "medium" } as const);
  const format = new Intl.DateTimeFormat("en-GB", style);
  return {
    stepMs,
    values,
    times: values.map((_, step) => start + step * stepMs),
    formatTime: (ms: number) => format.format(ms),
  };
}

function MeterChart({ meter, points }: { readonly meter: string; readonly points: readonly MeterPoint[] }) {
  const chart = useMemo(() => (points.length < 2 ? undefined : inSteps(points)), [points]);
  if (chart === undefined) return null;
  const series = [{ label: capitalize(meter), kind: "line", values: chart.values }] as const;
  return (
    <TimeChart {...chart} label={`Total ${meter} over time`} series={series} formatValue={formatCount} />
  );
}

function History({ view: { id, chain } }: { readonly view: UnitView }) {
  const client = useClient();
  const last = chain[0].lastService;
  const load = useLoad(
    () => readServiceHistory(client, id, SERVICES_SHOWN),
    [client, last && idToText("srvc", last)],
  );
  const serials = (ids: readonly Id<"unit">[]) => lines(ids.map((unit) => <UnitLink unit={unit} />));
  return (
    <Card title="Service history">
      <Loaded load={load}>
        {({ items, isComplete }) => (
          <>
            <Table
              label="Service records"
              rows={items}
              allRows={() => readServiceHistory(client, id, Number.POSITIVE_INFINITY)}
              keyOf={(it) => idToText("srvc", it.id)}
              empty="No work has been recorded."
              columns={[
                ...webColumns(serviceColumns),
                { header: "Removed", wideOnly: true, cell: ({ record }) => serials(record.removed) },
                {
                  header: "Installed",
                  wideOnly: true,
                  cell: ({ record }) => serials(record.installed.map((it) => it.unit)),
                },
              ]}
            />
            {!isComplete && (
              <p class="muted small">
                Run <code>touchmark service history</code> for older records.
              </p>
            )}
          </>
        )}
      </Loaded>
    </Card>
  );
}

/** Shown only to the owner of a top-level unit. */
function Authorisations({ me, unit }: { readonly me: Me; readonly unit: Id<"unit"> }) {
  const read = async (client: TaskClient) => {
    const owner = (await getIfReadable(client, units, unit))?.owner;
    if (owner === undefined || !equalBytes(owner, me.id)) return undefined;
    const entries = (await client.get(serviceAuthorisations, unit)) ?? [];
    return entries.filter((it) => equalBytes(it.owner, owner) && it.until > client.now());
  };
  const entries = valueOfLoad(useLiveRead(read));
  if (entries === undefined) return null;
  const fixed = { units: idToText("unit", unit) };
  return (
    <Card title="Who may work on it" actions={<TaskButton small task={authoriseService} fixed={fixed} />}>
      {entries.length === 0 && <p class="muted small">Only you.</p>}
      {entries.map(({ organisation, until }) => (
        <div key={idToText("acct", organisation)} class="row-between">
          <span>
            <ParticipantLink id={organisation} />{" "}
            <span class="muted small">
              until <Time value={until} />
            </span>
          </span>
          <TaskButton
            small
            task={revokeService}
            fixed={{ ...fixed, organisation: idToText("acct", organisation) }}
          />
        </div>
      ))}
    </Card>
  );
}
