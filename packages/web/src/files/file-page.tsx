import { formatSize } from "@touchmark/client/text";
import { bytesToHex } from "@touchmark/core";
import { contentDigestOf, files } from "@touchmark/state";
import { type TaskClient, tasksIn } from "@touchmark/tasks";
import * as fileTasks from "@touchmark/tasks/files";
import {
  defaultFileName,
  type FileDetails,
  type FileUse,
  fileUseOf,
  mayReadFile,
  readFileDetails,
} from "@touchmark/tasks/files";
import { Download } from "lucide-preact";
import { useRoute } from "preact-iso";
import { useMe } from "../account/account.ts";
import { ActionButton } from "../account/action-button.tsx";
import { useLiveRead } from "../account/reads.tsx";
import { fileTitle } from "../records/file-title.ts";
import { parseId } from "../records/ids.ts";
import { CopyableId, DesignLink, ParticipantLink } from "../records/links.tsx";
import { isMe } from "../records/own-records.tsx";
import { saveFile } from "../records/save-file.ts";
import { RecordTasks } from "../tasks/task-controls.tsx";
import { Badge } from "../ui/badge.tsx";
import { Card } from "../ui/card.tsx";
import { Copyable } from "../ui/copyable.tsx";
import { Details } from "../ui/details.tsx";
import { Notice } from "../ui/notice.tsx";
import { Page, PendingPage } from "../ui/page.tsx";
import { countOf } from "../ui/text.ts";
import { Time } from "../ui/time.tsx";
import { AccessLog } from "./access-log.tsx";
import { Readers } from "./readers.tsx";

const BACK = { href: "/files", label: "Files" };
const DIGEST_DIGITS_SHOWN = 12;

interface FileView extends FileDetails {
  readonly title: string;
  readonly use: FileUse | undefined;
  readonly canRead: boolean;
}

async function readView(
  client: TaskClient,
  text: string | undefined,
  isSignedIn: boolean,
): Promise<FileView> {
  const file = await readFileDetails(client, parseId("file", text));
  const [title, use, canRead] = await Promise.all([
    fileTitle(client, file),
    fileUseOf(client, file),
    isSignedIn && (file.record.plainDigest === undefined || mayReadFile(client, file)),
  ]);
  return { ...file, title, use, canRead };
}

function About({ file: { id, record, owner, use } }: { readonly file: FileView }) {
  const digest = bytesToHex(contentDigestOf(record));
  return (
    <Card
      title="Details"
      details={[
        ["Owner", <ParticipantLink id={owner} />],
        ["Design", use && <DesignLink version={use.version} />],
        ["Type", <bdi>{record.mediaType}</bdi>],
        ["Size", formatSize(record.size)],
        ["Stored", <Time value={record.registeredAt} />],
        ["SHA-256", <Copyable text={digest} shown={`${digest.slice(0, DIGEST_DIGITS_SHOWN)}…`} />],
        ["Id", <CopyableId kind="file" id={id} />],
      ]}
    />
  );
}

function Storage({ file: { stored, threshold, custodians } }: { readonly file: FileView }) {
  if (stored === undefined) return null;
  const holders = custodians.map((it, index) => (
    <>
      {index > 0 && ", "}
      <ParticipantLink id={it} />
    </>
  ));
  return (
    <Card title="Storage">
      <Details
        items={[
          ["Copies", `On ${countOf(stored.copies, "validator")}, as this node reports`],
          ["Key held by", threshold === 0 ? "The owner, and no validator" : threshold && holders],
          [
            "Key release",
            threshold === 0
              ? "By the owner, to each reader"
              : threshold && `Needs ${threshold} of ${custodians.length}`,
          ],
        ]}
      />
      {stored.copies < stored.required && (
        <Notice tone="warning" title="The file has too few copies">
          It needs {countOf(stored.required, "copy", "copies")} to be safe. Its upload may not have finished.
        </Notice>
      )}
    </Card>
  );
}

/** The list of readers has the buttons that grant and revoke access. A download has its own button. */
const TASKS = tasksIn(fileTasks).filter(
  (it) => it !== fileTasks.grantFile && it !== fileTasks.revokeFileGrant && it !== fileTasks.downloadFile,
);

function Actions({ file }: { readonly file: FileView }) {
  return (
    <>
      <RecordTasks tasks={TASKS} entity={files} id={file.id} record={file.record} />
      {file.canRead && (
        <ActionButton
          variant="primary"
          icon={Download}
          title="Download the file"
          success="The download matches the digest on the ledger."
          run={async (client) => saveFile(client, file.id, await defaultFileName(client, file.id))}
        >
          Download
        </ActionButton>
      )}
    </>
  );
}

function LoadedFile({ file }: { readonly file: FileView }) {
  const me = useMe();
  const isOwner = isMe(me, file.owner);
  const isEncrypted = file.record.plainDigest !== undefined;
  const isLive = file.record.status === "LIVE";
  const badge = isLive ? (
    <Badge tone={isEncrypted ? "info" : "neutral"}>{isEncrypted ? "Encrypted" : "Public"}</Badge>
  ) : (
    <Badge tone="danger">Removed</Badge>
  );
  return (
    <Page title={file.title} badge={badge} back={BACK} actions={isLive && <Actions file={file} />}>
      <div class="with-aside">
        <div class="stack">
          {!isLive && (
            <Notice tone="neutral">The owner removed this file, so the nodes no longer store it.</Notice>
          )}
          {isLive && <Readers file={file} isOwner={isOwner} />}
          {isEncrypted && <AccessLog file={file.id} isOwner={isOwner} />}
        </div>
        <div class="stack">
          <About file={file} />
          <Storage file={file} />
        </div>
      </div>
    </Page>
  );
}

export function FilePage() {
  const { params } = useRoute();
  const isSignedIn = useMe() !== undefined;
  const load = useLiveRead((client) => readView(client, params["file"], isSignedIn));
  if (load.status === "done") return <LoadedFile file={load.value} />;
  return <PendingPage title="File" back={BACK} load={load} />;
}
