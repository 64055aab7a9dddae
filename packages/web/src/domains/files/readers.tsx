import { type Id, idToText } from "@touchmark/core";
import { type FileDetails, grantFile, revokeFileGrant } from "@touchmark/tasks/files";
import { Globe, UserPlus } from "lucide-preact";
import type { ComponentChildren } from "preact";
import { useState } from "preact/hooks";
import { ParticipantLink, ParticipantName } from "../../records/links.tsx";
import { Money } from "../../records/money.tsx";
import { ParticipantField } from "../../records/pickers.tsx";
import { TaskButton } from "../../tasks/task-controls.tsx";
import { Card } from "../../ui/card.tsx";
import { Empty } from "../../ui/states.tsx";
import { type Column, Table } from "../../ui/tables/table.tsx";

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

/** The task's own form has a list of readers. This one suggests participants for a single reader. */
function GrantPrompt({ file }: { readonly file: Id<"file"> }) {
  const [name, setName] = useState("");
  const reader = (
    <ParticipantField
      required
      label="Participant"
      hint="It needs no licence and pays no fee. It keeps what it has downloaded, even if you revoke its access."
      value={name}
      onChange={setName}
    />
  );
  const fixed = { file: idToText("file", file), readers: name };
  return (
    <TaskButton icon={UserPlus} task={grantFile} fixed={fixed} note={reader} onDone={() => setName("")} />
  );
}

function RevokeButton({ file, grantee }: { readonly file: Id<"file">; readonly grantee: Id<"acct"> }) {
  return (
    <TaskButton
      small
      task={revokeFileGrant}
      fixed={{ file: idToText("file", file), grantee: idToText("acct", grantee) }}
    >
      Revoke
      <span class="visually-hidden">
        the access of <ParticipantName id={grantee} />
      </span>
    </TaskButton>
  );
}

/** F-6: those who may read an attached file without a grant. */
function licensedReaders({ record: { attachedTo }, fee, restriction }: FileDetails): readonly Reader[] {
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
  if (record.plainDigest === undefined) {
    return (
      <Card title="Who may read it">
        <Empty icon={Globe} title="This file is public">
          It is not encrypted, so it needs no grants and its downloads are not logged.
        </Empty>
      </Card>
    );
  }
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
      {isOwner && (
        <TaskButton small task={revokeFileGrant} fixed={{ file: idToText("file", id) }}>
          Remove an unlisted reader
        </TaskButton>
      )}
      {grantees === undefined && <p class="muted small">Only the owner can see who else has a grant.</p>}
    </Card>
  );
}
