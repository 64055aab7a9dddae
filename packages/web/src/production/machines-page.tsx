import { idToText } from "@touchmark/core";
import { type Machine, machines } from "@touchmark/state";
import type { Found } from "@touchmark/tasks";
import { acceptMachine, changeMachine, rotateMachineKey } from "@touchmark/tasks/production";
import { Printer } from "lucide-preact";
import type { Me } from "../account/account.ts";
import { ActionButton, ActionPrompt } from "../account/action-controls.tsx";
import { hasMachineKey, newMachineKey } from "../account/machine-keys.ts";
import { useLoad } from "../network/use-load.ts";
import { ParticipantLink } from "../records/links.tsx";
import { isMe, useProven } from "../records/own-records.tsx";
import { Badge } from "../ui/badge.tsx";
import { Card } from "../ui/card.tsx";
import { Empty, Loaded, LoadingText } from "../ui/states.tsx";
import { PagedTable } from "../ui/tables/paged.tsx";
import type { Column } from "../ui/tables/table.tsx";
import { countOf, humanize } from "../ui/text.ts";
import { dateOf, Time } from "../ui/time.tsx";
import { TwoLines } from "../units/labels.tsx";
import { LoadMachineKey } from "./load-machine-key.tsx";
import { Calibrate, RegisterMachine } from "./machine-forms.tsx";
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
  { header: "Status", cell: ({ record }) => <MachineStatus machine={record} /> },
  { header: "Key", number: true, cell: (row) => <MachineKey {...row} /> },
];

const OFFERED_COLUMNS: readonly Column<Row>[] = [
  NAME_COLUMN,
  { header: "From", cell: ({ record }) => <ParticipantLink id={record.owner} /> },
  { header: "Actions", number: true, cell: (row) => <AnswerOffer {...row} /> },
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
                actions={<Calibrate />}
              />
            )}
            <Card
              title="Machines"
              description="Each machine signs its own work."
              actions={<RegisterMachine />}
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

function MachineStatus({
  machine: { status, kind, calibratedUntil, openJobs },
}: {
  readonly machine: Machine;
}) {
  if (status !== "ACTIVE") return <Badge tone="warning">{humanize(status)}</Badge>;
  if (kind !== "instrument")
    return openJobs === 0 ? (
      <Badge tone="success">Idle</Badge>
    ) : (
      <Badge tone="info">{countOf(openJobs, "open job")}</Badge>
    );
  if (calibratedUntil === undefined || dateOf(calibratedUntil) <= new Date())
    return <TwoLines first={<Badge tone="warning">Not calibrated</Badge>} second="Ask an auditor" />;
  const until = (
    <>
      Expires <Time value={calibratedUntil} relative />
    </>
  );
  return <TwoLines first={<Badge tone="success">Calibrated</Badge>} second={until} />;
}

function MachineKey({ id, record }: Row) {
  const isHeld = useLoad(() => hasMachineKey(record), [record.key.join()], { live: true });
  const missing = (
    <div class="row">
      <LoadMachineKey small machine={record} />
      {record.openJobs === 0 && (
        <ActionPrompt
          small
          variant="quiet"
          buttonLabel="Replace key"
          title={`Replace the key of ${record.serial}`}
          success="The machine's new key is in this browser."
          run={(client) => rotateMachineKey(client, { machine: id, newKey: newMachineKey })}
        >
          <p>The current key stops working, also on the machine itself. The new key stays in this browser.</p>
        </ActionPrompt>
      )}
    </div>
  );
  return (
    <Loaded load={isHeld} loading={<LoadingText />}>
      {(it) => (it ? <span class="muted">Available</span> : missing)}
    </Loaded>
  );
}

function AnswerOffer({ id: machine, record }: Row) {
  return (
    <div class="row">
      <ActionButton
        small
        title={`Accept ${record.serial}`}
        success="The machine is yours, and its new key is in this browser."
        run={(client) => acceptMachine(client, { machine, newKey: newMachineKey })}
      >
        Accept
      </ActionButton>
      <ActionButton
        small
        variant="quiet"
        title={`Decline ${record.serial}`}
        success="You declined the machine."
        run={(client) => changeMachine(client, { machine, action: "rescind" })}
      >
        Decline
      </ActionButton>
    </div>
  );
}
