import { participantLabel } from "@touchmark/client/text";
import { equalBytes, type Id, idToText } from "@touchmark/core";
import { type Participant, participants, type Role } from "@touchmark/state";
import type { TaskClient } from "@touchmark/tasks";
import {
  grantRoles,
  reinstateParticipant,
  revokeRoles,
  suspendParticipant,
  verifyParticipant,
} from "@touchmark/tasks/identity";
import { Search } from "lucide-preact";
import { useState } from "preact/hooks";
import type { Me } from "../account/account.ts";
import { useLiveRead } from "../account/reads.tsx";
import { ParticipantBadge } from "../records/links.tsx";
import { readListing } from "../records/listing.ts";
import { TaskButton } from "../tasks/task-controls.tsx";
import { TextField } from "../ui/forms/fields.tsx";
import { Empty, Loaded } from "../ui/states.tsx";
import { PagedTable } from "../ui/tables/paged.tsx";
import { actionsColumn, type Column } from "../ui/tables/table.tsx";
import { countryName } from "./countries.ts";
import { RoleBadges } from "./roles.tsx";

interface Row {
  readonly id: Id<"acct">;
  readonly record: Participant;
}

/** Bounds the work that a node can cause with an endless list. */
const REQUESTS_MAX = 20;

/** The node lists by id, so sorting and searching by name need the whole list. */
async function readAll({ api }: TaskClient): Promise<readonly Row[]> {
  const { rows } = await readListing(api, participants, {}, REQUESTS_MAX);
  return rows.filter((it) => it.record.status !== "FUND").sort((a, b) => nameOf(a).localeCompare(nameOf(b)));
}

function nameOf({ id, record }: Row): string {
  return participantLabel(id, record);
}

function rolesOf({ record }: Row): readonly Role[] {
  return record.roles.map((it) => it.role);
}

const STATUS_TASKS = {
  UNVERIFIED: verifyParticipant,
  VERIFIED: suspendParticipant,
  ADMITTED: suspendParticipant,
  SUSPENDED: reinstateParticipant,
};

function Actions({ row, me }: { readonly row: Row; readonly me: Me }) {
  const { status, registrar } = row.record;
  if (status === "CLOSED" || status === "FUND" || equalBytes(row.id, me.id)) return null;
  const [task, fixed] = [STATUS_TASKS[status], { participant: idToText("acct", row.id) }];
  const isMine = registrar !== undefined && equalBytes(registrar, me.id);
  return (
    <div class="row">
      {(isMine || status === "UNVERIFIED") && (
        <TaskButton small variant="quiet" label={`${task.title} ${nameOf(row)}`} task={task} fixed={fixed} />
      )}
      {status === "ADMITTED" && (
        <TaskButton small label={`Verify ${nameOf(row)}`} task={verifyParticipant} fixed={fixed} />
      )}
      {status === "VERIFIED" && (
        <TaskButton small label={`Roles of ${nameOf(row)}`} task={[grantRoles, revokeRoles]} fixed={fixed}>
          Roles
        </TaskButton>
      )}
    </div>
  );
}

function Rows({ rows, me }: { readonly rows: readonly Row[]; readonly me: Me }) {
  const [search, setSearch] = useState("");

  const found = rows.filter((it) => nameOf(it).toLowerCase().includes(search.trim().toLowerCase()));
  const columns: readonly Column<Row>[] = [
    {
      header: "Name",
      cell: (it) => (
        <a href={`/participants/${idToText("acct", it.id)}`}>
          <bdi>{nameOf(it)}</bdi>
        </a>
      ),
    },
    { header: "Country", wideOnly: true, cell: (it) => countryName(it.record.country) },
    { header: "Roles", wideOnly: true, cell: (it) => <RoleBadges roles={rolesOf(it)} /> },
    { header: "Status", wideOnly: true, cell: (it) => <ParticipantBadge status={it.record.status} /> },
    actionsColumn((it) => <Actions row={it} me={me} />),
  ];
  return (
    <>
      <TextField label="Search by name" type="search" value={search} onChange={setSearch} />
      <PagedTable
        label="Participants"
        columns={columns}
        rows={found}
        keyOf={(it) => idToText("acct", it.id)}
        empty={<Empty icon={Search} title="No participant has this name" />}
      />
    </>
  );
}

export function ParticipantList({ me }: { readonly me: Me }) {
  const load = useLiveRead(readAll);
  return <Loaded load={load}>{(rows) => <Rows rows={rows} me={me} />}</Loaded>;
}
