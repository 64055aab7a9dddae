import { type Id, idToText } from "@touchmark/core";
import { type Machine, machines, openJobCounts } from "@touchmark/state";
import type { Found } from "@touchmark/tasks";
import {
  acceptMachine,
  calibrateMachine,
  cancelMachineTransfer,
  createMachine,
  machineList,
  rejectMachine,
  resumeMachine,
  suspendMachine,
} from "@touchmark/tasks/internal/production";
import { Plus, Printer } from "lucide-preact";
import { useMe } from "../../account/account.ts";
import { hasMachineKey, provideNewKey } from "../../account/machine-keys.ts";
import { useLiveRead } from "../../account/reads.tsx";
import { declaredList } from "../../lists/declared-list.ts";
import { listPage } from "../../lists/record-list.tsx";
import { useLoad } from "../../network/use-load.ts";
import { ParticipantLink } from "../../records/links.tsx";
import { isMe } from "../../records/own-records.tsx";
import { RecordTasks, TaskButton } from "../../tasks/task-controls.tsx";
import { Badge } from "../../ui/badge.tsx";
import { dateOf } from "../../ui/notation.ts";
import { Loaded } from "../../ui/states.tsx";
import { actionsColumn, TwoLines } from "../../ui/tables/table.tsx";
import { countOf, humanize } from "../../ui/text.ts";
import { Time } from "../../ui/time.tsx";
import { LoadMachineKey } from "./load-machine-key.tsx";
import { WORKSHOP_TABS } from "./workshop.ts";

const ROW_TASKS = [acceptMachine, rejectMachine, cancelMachineTransfer, resumeMachine];

export const MachinesPage = listPage({
  ...declaredList(machineList, {
    cells: {
      serial: ({ record }, link) => (
        <TwoLines first={link} second={`${humanize(record.kind)}, ${record.model}`} />
      ),
      status: (row, badge) => (
        <>
          {badge} <Availability {...row} />
        </>
      ),
    },
    appended: [
      actionsColumn(({ id, record }) => (
        <>
          <MachineKey machine={record} />
          <RecordTasks
            small
            entity={machines}
            id={id}
            record={record}
            tasks={ROW_TASKS}
            provide={provideNewKey}
          />
        </>
      )),
    ],
  }),
  tabs: () => WORKSHOP_TABS,
  actions: ({ roles }) => (
    <>
      {roles.includes("auditor") && <TaskButton task={calibrateMachine} />}
      <TaskButton task={createMachine} icon={Plus} variant="primary" provide={provideNewKey} />
    </>
  ),
  searchHint: "Serial number",
  isProven: true,
  bulkTasks: [suspendMachine, resumeMachine],
  empty: {
    icon: Printer,
    title: "No machines yet",
    text: "Register a printer to make orders, or a measuring instrument to inspect them.",
  },
});

function Workload({ id }: { readonly id: Id<"mach"> }) {
  const count = useLiveRead((client) => client.get(openJobCounts, id), [idToText("mach", id)]);
  if (count.status !== "done") return null;
  if (count.value === undefined) return <Badge tone="success">Idle</Badge>;
  return <Badge tone="info">{countOf(count.value, "open job")}</Badge>;
}

function Availability({ id, record: { status, kind, calibratedUntil, owner } }: Found<"mach", Machine>) {
  if (!isMe(useMe(), owner)) {
    return (
      <TwoLines first={<Badge tone="info">Offered to you</Badge>} second={<ParticipantLink id={owner} />} />
    );
  }
  if (status !== "ACTIVE") return null;
  if (kind !== "instrument") return <Workload id={id} />;
  if (calibratedUntil === undefined || dateOf(calibratedUntil) <= new Date()) {
    return <TwoLines first={<Badge tone="warning">Not calibrated</Badge>} second="Ask an auditor" />;
  }
  const until = (
    <>
      Expires <Time value={calibratedUntil} relative />
    </>
  );
  return <TwoLines first={<Badge tone="success">Calibrated</Badge>} second={until} />;
}

function MachineKey({ machine }: { readonly machine: Machine }) {
  const isHeld = useLoad(() => hasMachineKey(machine), [machine.key.join()], { live: true });
  if (!isMe(useMe(), machine.owner) || machine.status === "RETIRED") return null;
  return (
    <Loaded load={isHeld} inline>
      {(it) => (it ? <span class="muted">Key available</span> : <LoadMachineKey small machine={machine} />)}
    </Loaded>
  );
}
