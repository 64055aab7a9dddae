import { PAGE_MAX } from "@touchmark/api";
import { type Id, idToText } from "@touchmark/core";
import { fileRequests } from "@touchmark/state";
import type { TaskClient } from "@touchmark/tasks";
import {
  FILE_LOG_COLUMNS,
  type LoggedRequest,
  releaseFileKey,
  showFileLog,
} from "@touchmark/tasks/internal/files";
import { ScrollText } from "lucide-preact";
import type { ComponentChildren } from "preact";
import { useLiveRead, useRead } from "../../account/reads.tsx";
import { currentChain } from "../../network/chains.ts";
import { webColumns } from "../../reads/values.tsx";
import { RecordTasks } from "../../tasks/task-controls.tsx";
import { Card } from "../../ui/card.tsx";
import { Empty, Loaded } from "../../ui/states.tsx";
import { PagedTable } from "../../ui/tables/paged.tsx";
import { actionsColumn } from "../../ui/tables/table.tsx";
import { ArbiterDraw } from "../governance/arbiter-draw.tsx";

const NEXT_STEP = actionsColumn(({ id, record }: LoggedRequest) =>
  record.status === "WAITING" ? (
    <RecordTasks small tasks={[releaseFileKey]} entity={fileRequests} id={id} record={record} />
  ) : (
    record.status === "CHALLENGED" && <ArbiterDraw of={{ kind: "challenge", id }} />
  ),
);

async function readFingerprint({ api }: TaskClient, file: Id<"file">): Promise<string> {
  const { items } = await api.list(fileRequests, { of: idToText("file", file), limit: PAGE_MAX });
  return items.map((it) => it.record.statusAt).join();
}

function Entries({ file, empty }: { readonly file: Id<"file">; readonly empty: ComponentChildren }) {
  return (
    <Loaded load={useRead((client) => showFileLog(client, { file }))}>
      {(log) => (
        <PagedTable
          label="Requests for the key"
          columns={[...webColumns(FILE_LOG_COLUMNS, log), NEXT_STEP]}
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
  const listed = useLiveRead((client) => readFingerprint(client, file));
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
