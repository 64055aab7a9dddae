import { PAGE_MAX } from "@touchmark/api";
import { type Id, idToText } from "@touchmark/core";
import { type AccessReason, type FileRequest, fileRequests } from "@touchmark/state";
import type { TaskClient } from "@touchmark/tasks";
import { fileAccessLog, type LoggedRequest, releaseFileKey } from "@touchmark/tasks/files";
import { ScrollText } from "lucide-preact";
import type { ComponentChildren } from "preact";
import { useLiveRead, useRead } from "../account/reads.tsx";
import { ArbiterDraw } from "../governance/arbiter-draw.tsx";
import { currentChain } from "../network/chains.ts";
import { ParticipantLink } from "../records/links.tsx";
import { Money } from "../records/money.tsx";
import { RecordTasks } from "../tasks/task-controls.tsx";
import { Badge, type Tone } from "../ui/badge.tsx";
import { Card } from "../ui/card.tsx";
import { Empty, Loaded } from "../ui/states.tsx";
import { PagedTable } from "../ui/tables/paged.tsx";
import type { Column } from "../ui/tables/table.tsx";
import { Time } from "../ui/time.tsx";

const REASONS: Readonly<Record<AccessReason["kind"], string>> = {
  owner: "As the owner",
  grant: "With a grant",
  licence: "Under a licence",
  dispute: "To rule on a dispute",
  contest: "To rule on a contest",
  challenge: "To rule on a challenge",
};

/** F-7, F-14: only a first request under a licence, or one that the owner answers, has an outcome. */
const OUTCOMES: Readonly<Partial<Record<FileRequest["status"], readonly [string, Tone]>>> = {
  WAITING: ["Waiting for the owner", "warning"],
  RELEASED: ["Key released", "success"],
  PENDING: ["Open to challenge", "info"],
  CHALLENGED: ["Challenged", "warning"],
  CONFIRMED: ["Confirmed", "success"],
  REFUNDED: ["Refunded", "danger"],
};

function Outcome({ id, record }: LoggedRequest) {
  const { fee, status, challenge } = record;
  const [label, tone] = OUTCOMES[status] ?? [];
  return (
    <div class="row">
      {fee === undefined ? <span class="muted">No fee</span> : <Money {...fee} />}
      {tone && <Badge tone={tone}>{label}</Badge>}
      {status === "WAITING" && (
        <RecordTasks small tasks={[releaseFileKey]} entity={fileRequests} id={id} record={record} />
      )}
      {status === "CHALLENGED" && <ArbiterDraw of={{ kind: "challenge", id }} />}
      {challenge?.arbiter && (
        <span>
          Arbiter: <ParticipantLink id={challenge.arbiter} />
        </span>
      )}
    </div>
  );
}

const COLUMNS: readonly Column<LoggedRequest>[] = [
  {
    header: "Opened by",
    cell: ({ record: { requester, reason, machine } }) => (
      <>
        <ParticipantLink id={requester} />
        <div class="muted">
          {REASONS[reason.kind]}
          {machine && ", on a machine"}
        </div>
      </>
    ),
  },
  { header: "Date", cell: (it) => <Time value={it.record.at} /> },
  { header: "Fee", cell: (it) => <Outcome {...it} /> },
];

async function fingerprintOf({ api }: TaskClient, file: Id<"file">): Promise<string> {
  const { items } = await api.list(fileRequests, { of: idToText("file", file), limit: PAGE_MAX });
  return items.map((it) => it.record.statusAt).join();
}

function Entries({ file, empty }: { readonly file: Id<"file">; readonly empty: ComponentChildren }) {
  return (
    <Loaded load={useRead((client) => fileAccessLog(client, { file }))}>
      {(log) => (
        <PagedTable
          label="Requests for the key"
          columns={COLUMNS}
          rows={log.toReversed()}
          keyOf={(it) => idToText("freq", it.id)}
          empty={empty}
        />
      )}
    </Loaded>
  );
}

/** Each entry is proven, and the page says that a node could still omit one. */
export function AccessLog({ file, isOwner }: { readonly file: Id<"file">; readonly isOwner: boolean }) {
  // Each entry needs a proof, so the log is read again only when the node's list changes.
  const listed = useLiveRead((client) => fingerprintOf(client, file));
  const isPartial = !isOwner && currentChain().access === "members";
  const empty = (
    <Empty
      icon={ScrollText}
      title={isPartial ? "You have not opened this file" : "Nobody has opened this file"}
    >
      Every request for its key is recorded on the ledger.
    </Empty>
  );
  return (
    <Card
      title="Access log"
      description="Each entry is verified. A dishonest node could still leave one out."
    >
      <Loaded load={listed}>{(it) => <Entries key={it} file={file} empty={empty} />}</Loaded>
      {isPartial && <p class="muted small">Only the owner sees other participants' requests.</p>}
    </Card>
  );
}
