import { type Id, idToText } from "@touchmark/core";
import { participantName, resolveParticipant, type WorkflowClient } from "@touchmark/tasks";
import { type FileDetails, grantFile, revokeFileGrant } from "@touchmark/tasks/files";
import { Globe, UserPlus } from "lucide-preact";
import type { ComponentChildren } from "preact";
import { useState } from "preact/hooks";
import { ActionButton, ActionPrompt } from "../account/action-controls.tsx";
import { ParticipantLink, ParticipantName } from "../records/links.tsx";
import { Money } from "../records/money.tsx";
import { ParticipantField } from "../records/participant-field.tsx";
import { Card } from "../ui/card.tsx";
import { Empty } from "../ui/states.tsx";
import { type Column, Table } from "../ui/tables/table.tsx";

interface Reader {
  readonly key: string;
  readonly who: ComponentChildren;
  readonly why: ComponentChildren;
  readonly action?: ComponentChildren;
}

const COLUMNS: readonly Column<Reader>[] = [
  { header: "Reader", cell: (it) => it.who },
  {
    header: "Reason",
    cell: (it) => (
      <div class="row-between">
        <span class="muted">{it.why}</span>
        {it.action}
      </div>
    ),
  },
];

function GrantPrompt({ file }: { readonly file: Id<"file"> }) {
  const [name, setName] = useState("");
  const grant = async (client: WorkflowClient) => {
    const reader = await resolveParticipant(client, name.trim());
    const title = `Let ${await participantName(client, reader)} read this file`;
    await client.confirm({
      title,
      lines: [],
      notes: ["A reader keeps what it has downloaded, even if you revoke its access."],
    });
    await grantFile(client, { file, readers: [reader] });
  };
  return (
    <ActionPrompt
      icon={UserPlus}
      buttonLabel="Grant access"
      title="Grant access"
      success="You granted access."
      run={grant}
      onDone={() => setName("")}
    >
      <ParticipantField
        required
        label="Participant"
        hint="A name or id. This participant needs no licence and pays no fee."
        value={name}
        onChange={setName}
      />
    </ActionPrompt>
  );
}

function RevokeButton({ file, grantee }: { readonly file: Id<"file">; readonly grantee: Id<"acct"> }) {
  return (
    <ActionButton
      small
      title="Revoke access"
      success="You revoked the access."
      run={(client) => revokeFileGrant(client, { file, grantee })}
    >
      Revoke
      <span class="visually-hidden">
        the access of <ParticipantName id={grantee} />
      </span>
    </ActionButton>
  );
}

/** F-6: those who may read an attached file without a grant. */
function licensedReaders({ record: { attachedTo, fee }, restriction }: FileDetails): readonly Reader[] {
  if (attachedTo === undefined) return [];
  const terms = (
    <>
      {fee === undefined ? (
        "No access fee"
      ) : (
        <>
          A one-time fee of <Money {...fee} />
        </>
      )}
      {restriction && `. Only ${restriction}`}
    </>
  );
  return [
    { key: "licence", who: "Licence holders", why: terms },
    { key: "arbiter", who: "Arbiters", why: "While they decide a case about it" },
  ];
}

export function Readers({ file, isOwner }: { readonly file: FileDetails; readonly isOwner: boolean }) {
  const { id, record, owner, grantees } = file;
  if (record.plainDigest === undefined)
    return (
      <Card title="Who may read it">
        <Empty icon={Globe} title="This file is public">
          It is not encrypted, so it needs no grants and its downloads are not logged.
        </Empty>
      </Card>
    );
  const granted = (grantees ?? []).map((grantee) => ({
    key: idToText("acct", grantee),
    who: <ParticipantLink id={grantee} />,
    why: "Granted by the owner",
    action: isOwner && <RevokeButton file={id} grantee={grantee} />,
  }));
  const rows = [
    { key: "owner", who: <ParticipantLink id={owner} />, why: "Owner" },
    ...granted,
    ...licensedReaders(file),
  ];
  return (
    <Card title="Who may read it" actions={isOwner && <GrantPrompt file={id} />}>
      <Table label="Readers" columns={COLUMNS} rows={rows} keyOf={(it) => it.key} />
      {grantees === undefined && <p class="muted small">Only the owner can see who else has a grant.</p>}
    </Card>
  );
}
