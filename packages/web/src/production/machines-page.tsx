import { type Id, idToText } from "@touchmark/core";
import { type Machine, machines, openJobCounts } from "@touchmark/state";
import type { Found } from "@touchmark/tasks";
import {
  acceptMachine,
  calibrateMachine,
  cancelMachineTransfer,
  createMachine,
  rejectMachine,
  resumeMachine,
} from "@touchmark/tasks/production";
import { Plus, Printer } from "lucide-preact";
import type { Me } from "../account/account.ts";
import { hasMachineKey } from "../account/machine-keys.ts";
import { useLiveRead } from "../account/reads.tsx";
import { useLoad } from "../network/use-load.ts";
import { ParticipantLink } from "../records/links.tsx";
import { isMe, useProven } from "../records/own-records.tsx";
import { RecordTasks, TaskButton } from "../tasks/task-controls.tsx";
import { Badge } from "../ui/badge.tsx";
import { Card } from "../ui/card.tsx";
import { Empty, Loaded } from "../ui/states.tsx";
import { PagedTable } from "../ui/tables/paged.tsx";
import type { Column } from "../ui/tables/table.tsx";
import { actionsColumn, TwoLines } from "../ui/tables/table.tsx";
import { countOf, humanize } from "../ui/text.ts";
import { dateOf, Time } from "../ui/time.tsx";
import { LoadMachineKey } from "./load-machine-key.tsx";
import { provideNewKey, RowTasks } from "./row-tasks.tsx";
import { Workshop } from "./workshop.tsx";

type Row = Found<"mach", Machine>;

export function MachinesPage() {
  return <Workshop>{(me) => <Machines me={me} />}</Workshop>;
}

const NAME_COLUMN: Column<Row> = {
  header: "Machine",
  cell: ({ record }) => (
    <TwoLines first={record.serial} second={`${humanize(record.kind)}, ${record.model}`} />
  ),
};

const OWN_COLUMNS: readonly Column<Row>[] = [
  NAME_COLUMN,
  {
    header: "Capabilities",
    wideOnly: true,
    cell: ({ record }) => (
      <div class="row">
        {record.tags.map((tag) => (
          <Badge>{tag.replace(/^(?:process|material):/, "")}</Badge>
        ))}
      </div>
    ),
  },
  { header: "Region", wideOnly: true, cell: ({ record }) => record.region },
  { header: "Status", cell: (it) => <MachineStatus {...it} /> },
  {
    header: "Key and actions",
    number: true,
    cell: (row) => (
      <RowTasks {...row} entity={machines} main={[cancelMachineTransfer, resumeMachine]}>
        <MachineKey machine={row.record} />
      </RowTasks>
    ),
  },
];

const OFFERED_COLUMNS: readonly Column<Row>[] = [
  NAME_COLUMN,
  { header: "From", cell: ({ record }) => <ParticipantLink id={record.owner} /> },
  actionsColumn((row) => (
    <RecordTasks
      {...row}
      small
      entity={machines}
      tasks={[acceptMachine, rejectMachine]}
      provide={provideNewKey}
    />
  )),
];

const keyOf = ({ id }: Row) => idToText("mach", id);

function Machines({ me }: { readonly me: Me }) {
  const empty = (
    <Empty icon={Printer} title="No machines yet">
      Register a printer to make orders, or a measuring instrument to inspect them.
    </Empty>
  );
  const fits = (it: Machine) => (isMe(me, it.owner) || isMe(me, it.offer)) && it.status !== "RETIRED";
  return (
    <Loaded load={useProven(machines, me, fits)}>
      {(rows) => {
        const offered = rows.filter(({ record }) => isMe(me, record.offer));
        const own = rows.filter(({ record }) => isMe(me, record.owner));
        return (
          <>
            {offered.length > 0 && (
              <Card title="Offered to you" description="Accepting a machine replaces its key.">
                <PagedTable label="Offered machines" columns={OFFERED_COLUMNS} rows={offered} keyOf={keyOf} />
              </Card>
            )}
            {me.roles.includes("auditor") && (
              <Card
                title="Calibration"
                description="An instrument can record inspections only while an auditor's calibration is valid."
                actions={<TaskButton task={calibrateMachine} />}
              />
            )}
            <Card
              title="Machines"
              description="Each machine signs its own work. Your account keeps an encrypted copy of a key that you create here."
              actions={
                <TaskButton task={createMachine} icon={Plus} variant="primary" provide={provideNewKey} />
              }
            >
              <PagedTable
                label="Your machines"
                columns={OWN_COLUMNS}
                rows={own}
                keyOf={keyOf}
                empty={empty}
              />
            </Card>
          </>
        );
      }}
    </Loaded>
  );
}

function Workload({ id }: { readonly id: Id<"mach"> }) {
  const count = useLiveRead((client) => client.get(openJobCounts, id), [idToText("mach", id)]);
  if (count.status !== "done") return null;
  if (count.value === undefined) return <Badge tone="success">Idle</Badge>;
  return <Badge tone="info">{countOf(count.value, "open job")}</Badge>;
}

function MachineStatus({ id, record: { status, kind, calibratedUntil } }: Found<"mach", Machine>) {
  if (status !== "ACTIVE") return <Badge tone="warning">{humanize(status)}</Badge>;
  if (kind !== "instrument") return <Workload id={id} />;
  if (calibratedUntil === undefined || dateOf(calibratedUntil) <= new Date())
    return <TwoLines first={<Badge tone="warning">Not calibrated</Badge>} second="Ask an auditor" />;
  const until = (
    <>
      Expires <Time value={calibratedUntil} relative />
    </>
  );
  return <TwoLines first={<Badge tone="success">Calibrated</Badge>} second={until} />;
}

function MachineKey({ machine }: { readonly machine: Machine }) {
  const isHeld = useLoad(() => hasMachineKey(machine), [machine.key.join()], { live: true });
  return (
    <Loaded load={isHeld} inline>
      {(it) => (it ? <span class="muted">Key available</span> : <LoadMachineKey small machine={machine} />)}
    </Loaded>
  );
}
