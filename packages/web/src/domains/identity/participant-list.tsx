import { participantLabel } from "@touchmark/client/text";
import { equalBytes, idToText } from "@touchmark/core";
import type { Participant } from "@touchmark/state";
import type { Found } from "@touchmark/tasks";
import {
  grantRoles,
  participantList,
  reinstateParticipant,
  revokeRoles,
  suspendParticipant,
  verifyParticipant,
} from "@touchmark/tasks/internal/identity";
import { Search } from "lucide-preact";
import type { Me } from "../../account/account.ts";
import { declaredList } from "../../lists/declared-list.ts";
import type { List } from "../../lists/list.ts";
import { listPage, RecordList } from "../../lists/record-list.tsx";
import { countryName } from "../../records/countries.ts";
import { TaskButton } from "../../tasks/task-controls.tsx";
import { actionsColumn } from "../../ui/tables/table.tsx";
import { RoleBadges } from "./roles.tsx";

type Row = Found<"acct", Participant>;

function nameOf({ id, record }: Row): string {
  return participantLabel(id, record);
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
  const task = STATUS_TASKS[status];
  const fixed = { participant: idToText("acct", row.id) };
  const isMine = registrar !== undefined && equalBytes(registrar, me.id);
  return (
    <div class="row">
      {(isMine || status === "UNVERIFIED") && (
        <TaskButton small variant="quiet" label={`${task.title} ${nameOf(row)}`} task={task} fixed={fixed} />
      )}
      {isMine && status === "ADMITTED" && (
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

const PARTICIPANTS: List<"acct", Participant> = {
  ...declaredList(participantList, {
    cells: {
      country: (it) => countryName(it.record.country),
      roles: ({ record }) => <RoleBadges roles={record.roles.map((it) => it.role)} />,
    },
  }),
  sort: "name",
  empty: { icon: Search, title: "No participants yet" },
};

export const ParticipantsPage = listPage(PARTICIPANTS);

/** The list with a registrar's actions. */
export function ParticipantList({ me }: { readonly me: Me }) {
  const actions = actionsColumn((it: Row) => <Actions row={it} me={me} />);
  return (
    <RecordList list={{ ...PARTICIPANTS, isProven: true, columns: [...PARTICIPANTS.columns, actions] }} />
  );
}
