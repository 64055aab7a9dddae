import { ignoreDenial } from "@touchmark/client";
import {
  bytesToHex,
  equalBytes,
  type Id,
  idFromText,
  idToText,
  isRejection,
  type Nanos,
} from "@touchmark/core";
import { STAFF_ROLES, spentBy, staffLog } from "@touchmark/state";
import { collectPages, type SummaryLine, type TaskClient } from "@touchmark/tasks/internal";
import {
  type AuditorAccess,
  acceptAuditorAccess,
  acceptStaffInvitation,
  appointStaff,
  changeStaff,
  describeStaff,
  grantAuditorAccess,
  inviteStaff,
  leaveAudit,
  listAuditorAccess,
  listEmployers,
  listStaff,
  removeAllStaff,
  removeStaff,
  revokeAuditorAccess,
  revokeDelegations,
  STAFF_ROLE_TEXTS,
  type StaffMember,
  staffMember,
} from "@touchmark/tasks/internal/identity";
import { inboxPollerOf } from "@touchmark/tasks/internal/overview";
import type { ComponentChildren } from "preact";
import { useState } from "preact/hooks";
import { useLocation } from "preact-iso";
import { type Me, useMe, useWorkplace, workFor } from "../../account/account.ts";
import { Read } from "../../account/reads.tsx";
import { ParticipantName } from "../../records/links.tsx";
import { Money } from "../../records/money.tsx";
import { ActionTitle, Actors } from "../../records/staff-actions.tsx";
import { TaskButton } from "../../tasks/task-controls.tsx";
import { Badge } from "../../ui/badge.tsx";
import { Button } from "../../ui/button.tsx";
import { Card } from "../../ui/card.tsx";
import { Copyable } from "../../ui/copyable.tsx";
import { Details } from "../../ui/details.tsx";
import { Page } from "../../ui/page.tsx";
import { Table } from "../../ui/tables/table.tsx";
import { capitalize } from "../../ui/text.ts";
import { Time } from "../../ui/time.tsx";
import { showToast } from "../../ui/toasts.tsx";
import { ApprovalList } from "./approval-list.tsx";
import { NewKeyButton } from "./new-key-button.tsx";
import { OwnAccount } from "./own-account.tsx";

type Shown = StaffMember & { readonly lines: readonly SummaryLine[]; readonly now: Nanos };

function withLimits(client: TaskClient, members: readonly StaffMember[]): Promise<readonly Shown[]> {
  return Promise.all(
    members.map(async (it) => ({
      ...it,
      lines: await describeStaff(client, it.staff),
      now: client.now(),
    })),
  );
}

/** Only the inbox lists invitations, and this reads its first pages. Each one is then read with a proof. */
async function readEmployers(client: TaskClient): Promise<readonly Shown[]> {
  const me = await client.me();
  const { items } = await inboxPollerOf(client).poll();
  const invitations = await Promise.all(
    items.map(({ action, record }) => {
      const company = idFromText("acct", record);
      return action === "staff.accept" && !isRejection(company)
        ? staffMember(client, company, me)
        : undefined;
    }),
  );
  const invited = invitations.flatMap((it) => (it?.accepted === false ? [it] : []));
  return await withLimits(client, [...invited, ...(await listEmployers(client))]);
}

interface ItemProps {
  readonly shown: Shown;
  readonly title: ComponentChildren;
  readonly children: ComponentChildren;
}

function Item({ shown: { staff, accepted, until, lines, now }, title, children }: ItemProps) {
  const { limit, administers } = staff;
  return (
    <li class="stack-tight">
      <div class="row-between">
        <h3 class="row">
          {title} {!accepted && <Badge tone="warning">Invited</Badge>}
        </h3>
        <div class="row">{children}</div>
      </div>
      <Details
        items={[
          ...lines.map((it) => [it.label, it.value] as const),
          ["Used", accepted && limit && <Money amount={spentBy(staff, now)} currency={limit.currency} />],
          ["Appointees", administers && `${administers.people}`],
          [
            "Used by appointees",
            administers?.cap && (
              <Money amount={spentBy(administers, now)} currency={administers.cap.currency} />
            ),
          ],
          ["Ends", <Time value={until} />],
        ]}
      />
    </li>
  );
}

function OpenCompany({ id, children }: { readonly id: Id<"acct">; readonly children: string }) {
  const { route } = useLocation();
  const start = () =>
    workFor(id).then(
      () => route("/home"),
      () => showToast("The company could not be loaded. Try again.", "danger"),
    );
  return (
    <Button small variant="primary" onClick={start}>
      {children}
    </Button>
  );
}

function Employer({ shown }: { readonly shown: Shown }) {
  const company = idToText("acct", shown.company);
  return (
    <Item shown={shown} title={<ParticipantName id={shown.company} />}>
      {shown.accepted ? (
        <OpenCompany id={shown.company}>Work for this company</OpenCompany>
      ) : (
        <TaskButton small variant="primary" task={acceptStaffInvitation} fixed={{ company }} />
      )}
      <TaskButton small task={revokeDelegations} fixed={{ other: company }}>
        {shown.accepted ? "Leave" : "Decline"}
      </TaskButton>
    </Item>
  );
}

export function Employers({ me }: { readonly me: Me }) {
  return (
    <Card title="Companies you work for">
      <Read live inline read={readEmployers}>
        {(all) =>
          all.length === 0 ? (
            <p class="muted">
              None. To be invited, give the company your account number:{" "}
              <Copyable text={me.idText} shown="Copy" />
            </p>
          ) : (
            <ul class="items">
              {all.map((it) => (
                <Employer key={bytesToHex(it.id)} shown={it} />
              ))}
            </ul>
          )
        }
      </Read>
    </Card>
  );
}

const PAGE_STAFF = 20;

async function readStaff(client: TaskClient, after: string | undefined) {
  const { items, next } = await collectPages((page) => listStaff(client, page), { after, limit: PAGE_STAFF });
  return { items: await withLimits(client, items), next };
}

function Member({ shown }: { readonly shown: Shown }) {
  const fixed = { member: idToText("acct", shown.member) };
  const administrator = useWorkplace()?.member;
  const appointer = shown.staff.appointedBy?.administrator;
  // I-31: an administrator manages only its own appointees.
  const mayManage =
    administrator === undefined || (appointer !== undefined && equalBytes(appointer, administrator));
  return (
    <Item shown={shown} title={<ParticipantName id={shown.member} />}>
      {mayManage && (
        <>
          <TaskButton small task={changeStaff} fixed={fixed}>
            Change
          </TaskButton>
          <TaskButton small task={removeStaff} fixed={fixed}>
            Remove
          </TaskButton>
        </>
      )}
    </Item>
  );
}

/** An administrator sees this too, without the tasks that need the company's key. */
function OwnStaff({ isCompany }: { readonly isCompany: boolean }) {
  const [cursors, setCursors] = useState<readonly string[]>([]);
  const [created, setCreated] = useState<string>();
  const after = cursors.at(-1);
  const roles = <Details items={STAFF_ROLES.map((it) => [capitalize(it), STAFF_ROLE_TEXTS[it]])} />;
  return (
    <Card
      title="Your staff"
      description="Each person signs with their own key. Above their limit, the company or an approver must agree."
      actions={isCompany && <TaskButton task={inviteStaff} note={roles} />}
    >
      <Read key={after} live inline read={(client) => readStaff(client, after)}>
        {({ items, next }) => (
          <>
            {items.length > 0 && (
              <ul class="items">
                {items.map((it) => (
                  <Member key={bytesToHex(it.id)} shown={it} />
                ))}
              </ul>
            )}
            {(next ?? after) !== undefined && (
              <div class="row">
                {after !== undefined && (
                  <Button small onClick={() => setCursors(cursors.slice(0, -1))}>
                    Previous page
                  </Button>
                )}
                {next !== undefined && (
                  <Button small onClick={() => setCursors([...cursors, next])}>
                    Next page
                  </Button>
                )}
                <TaskButton small task={[changeStaff, removeStaff]}>
                  Choose a person by account
                </TaskButton>
              </div>
            )}
          </>
        )}
      </Read>
      <div class="row">
        <NewKeyButton
          task={appointStaff}
          fileName="staff-key.json"
          onDone={({ fields }) => setCreated(fields?.["member"]?.toString())}
          note="The file is the key of the new account. Give it to the person or program that will use it."
        >
          {appointStaff.title}
        </NewKeyButton>
        {isCompany && <TaskButton task={removeAllStaff}>End all access</TaskButton>}
      </div>
      {created !== undefined && (
        <p role="status">
          Keep the new account's number, to change or remove it later: <Copyable text={created} />
        </p>
      )}
    </Card>
  );
}

function Audit({ me, access }: { readonly me: Me; readonly access: AuditorAccess }) {
  const company = idToText("acct", access.company);
  const auditor = idToText("acct", access.auditor);
  const isOwn = company === me.idText;
  return (
    <div class="row-between">
      <p>
        <ParticipantName id={isOwn ? access.auditor : access.company} />: {access.areas.join(", ")}. Ends{" "}
        <Time value={access.until} /> {!access.accepted && <Badge tone="warning">Invited</Badge>}
      </p>
      <div class="row">
        {isOwn && <TaskButton small task={revokeAuditorAccess} fixed={{ auditor }} />}
        {!isOwn && access.accepted && <OpenCompany id={access.company}>Read its records</OpenCompany>}
        {!isOwn && <TaskButton small task={leaveAudit} fixed={{ company }} />}
      </div>
    </div>
  );
}

function Auditors({ me }: { readonly me: Me }) {
  return (
    <Card title="Auditors" description="An auditor reads the records that you choose, for a limited time.">
      <Read live inline read={listAuditorAccess}>
        {(all) => all.map((it) => <Audit key={`${it.company} ${it.auditor}`} me={me} access={it} />)}
      </Read>
      <div class="row">
        <TaskButton task={grantAuditorAccess} />
        <TaskButton task={revokeAuditorAccess}>Remove an unlisted auditor</TaskButton>
        {me.isVerified && <TaskButton task={acceptAuditorAccess} />}
      </div>
    </Card>
  );
}

function Activity({ me }: { readonly me: Me }) {
  return (
    <Read live inline read={async (client) => (await client.get(staffLog, me.id).catch(ignoreDenial)) ?? []}>
      {(log) =>
        log.length > 0 && (
          <Card title="Latest activity of your staff">
            <Table
              label="Staff activity"
              rows={log.toReversed()}
              keyOf={(it) => bytesToHex(it.txid)}
              columns={[
                { header: "When", cell: (it) => <Time value={it.at} />, wideOnly: true },
                { header: "Who", cell: (it) => <Actors action={it} /> },
                {
                  header: "What",
                  cell: (it) => (
                    <a href={`/explorer/transactions/${bytesToHex(it.txid)}`}>
                      <ActionTitle action={it} />
                    </a>
                  ),
                },
                { header: "Amount", number: true, cell: (it) => it.cost && <Money {...it.cost} /> },
              ]}
            />
          </Card>
        )
      }
    </Read>
  );
}

export function StaffPage() {
  const company = useMe();
  const workplace = useWorkplace();
  if (workplace?.roles.includes("administrator")) {
    return (
      <Page narrow title="Staff">
        <OwnStaff isCompany={false} />
      </Page>
    );
  }
  return (
    <Page narrow title="Staff and approvals">
      <OwnAccount to="manage staff">
        {(me) => (
          <>
            <ApprovalList />
            <Employers me={me} />
            <OwnStaff isCompany />
            <Auditors me={me} />
            <Activity me={me} />
          </>
        )}
      </OwnAccount>
      {workplace && company && <Activity me={company} />}
    </Page>
  );
}
