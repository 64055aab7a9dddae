import { bytesToHex } from "@touchmark/core";
import { contentDigestOf } from "@touchmark/state";
import * as fileTasks from "@touchmark/tasks/files";
import { tasksIn } from "@touchmark/tasks/internal";
import { defaultFileName, fileUseOf, mayReadFile, showFile } from "@touchmark/tasks/internal/files";
import { Download } from "lucide-preact";
import { ActionButton } from "../../account/action-button.tsx";
import type { Describe } from "../../declarations/record-view.ts";
import { recordView } from "../../reads/read-view.tsx";
import { fileTitle } from "../../records/file-title.ts";
import { DesignLink } from "../../records/links.tsx";
import { isMe } from "../../records/own-records.tsx";
import { saveFile } from "../../records/save-file.ts";
import { Copyable } from "../../ui/copyable.tsx";
import { Notice } from "../../ui/notice.tsx";
import { AccessLog } from "./access-log.tsx";
import { Readers } from "./readers.tsx";

const DIGEST_DIGITS_SHOWN = 12;

export const describe: Describe<"file"> = async (client, id, me) => {
  const file = await showFile(client, { file: id });
  const { record, owner } = file;
  const isOwner = isMe(me, owner);
  const isLive = record.status === "LIVE";
  const isEncrypted = record.plainDigest !== undefined;
  const [name, use, canRead] = await Promise.all([
    fileTitle(client, file),
    fileUseOf(client, file),
    me !== undefined && (!isEncrypted || mayReadFile(client, file)),
  ]);
  const digest = bytesToHex(contentDigestOf(record));
  const view = recordView(showFile, file);
  return {
    ...view,
    name,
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
      ["Part or design", use && <DesignLink version={use.version} />],
      ...(view.facts ?? []),
      ["SHA-256", <Copyable text={digest} shown={`${digest.slice(0, DIGEST_DIGITS_SHOWN)}…`} />],
    ],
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
