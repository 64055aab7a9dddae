import { formatSize } from "@touchmark/client/text";
import { bytesToHex } from "@touchmark/core";
import { contentDigestOf } from "@touchmark/state";
import { tasksIn } from "@touchmark/tasks";
import * as fileTasks from "@touchmark/tasks/files";
import {
  defaultFileName,
  type FileDetails,
  fileUseOf,
  mayReadFile,
  readFileDetails,
} from "@touchmark/tasks/files";
import { Download } from "lucide-preact";
import { ActionButton } from "../account/action-button.tsx";
import type { Describe } from "../declarations/record-view.ts";
import { fileTitle } from "../records/file-title.ts";
import { DesignLink, ParticipantLink } from "../records/links.tsx";
import { isMe } from "../records/own-records.tsx";
import { saveFile } from "../records/save-file.ts";
import { Badge } from "../ui/badge.tsx";
import { Card } from "../ui/card.tsx";
import { Copyable } from "../ui/copyable.tsx";
import { Details } from "../ui/details.tsx";
import { Notice } from "../ui/notice.tsx";
import { countOf } from "../ui/text.ts";
import { Time } from "../ui/time.tsx";
import { AccessLog } from "./access-log.tsx";
import { Readers } from "./readers.tsx";

const DIGEST_DIGITS_SHOWN = 12;

function Storage({ file: { stored, threshold, custodians } }: { readonly file: FileDetails }) {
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

export const describe: Describe<"file"> = async (client, id, me) => {
  const file = await readFileDetails(client, id);
  const { record, owner } = file;
  const [isOwner, isLive] = [isMe(me, owner), record.status === "LIVE"];
  const isEncrypted = record.plainDigest !== undefined;
  const [name, use, canRead] = await Promise.all([
    fileTitle(client, file),
    fileUseOf(client, file),
    me !== undefined && (!isEncrypted || mayReadFile(client, file)),
  ]);
  const digest = bytesToHex(contentDigestOf(record));
  return {
    name,
    status: isLive ? (
      <Badge tone={isEncrypted ? "info" : "neutral"}>{isEncrypted ? "Encrypted" : "Public"}</Badge>
    ) : (
      <Badge tone="danger">Removed</Badge>
    ),
    // The list of readers has the buttons that grant and revoke access.
    hiddenTasks: isLive
      ? [fileTasks.grantFile, fileTasks.revokeFileGrant, fileTasks.downloadFile]
      : tasksIn(fileTasks),
    actions: isLive && canRead && (
      <ActionButton
        variant="primary"
        icon={Download}
        title="Download the file"
        success="The download matches the digest on the ledger."
        run={async (signer) => saveFile(signer, id, await defaultFileName(signer, id))}
      >
        Download
      </ActionButton>
    ),
    facts: [
      ["Owner", <ParticipantLink id={owner} />],
      ["Design", use && <DesignLink version={use.version} />],
      ["Type", <bdi>{record.mediaType}</bdi>],
      ["Size", formatSize(record.size)],
      ["Stored", <Time value={record.registeredAt} />],
      ["SHA-256", <Copyable text={digest} shown={`${digest.slice(0, DIGEST_DIGITS_SHOWN)}…`} />],
    ],
    aside: <Storage file={file} />,
    main: (
      <>
        {!isLive && (
          <Notice tone="neutral">The owner removed this file, so the nodes no longer store it.</Notice>
        )}
        {isLive && <Readers file={file} isOwner={isOwner} />}
        {isEncrypted && <AccessLog file={file.id} isOwner={isOwner} />}
      </>
    ),
  };
};
