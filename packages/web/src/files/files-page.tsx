import { formatSize, shortId } from "@touchmark/client/text";
import { equalBytes, idToText } from "@touchmark/core";
import { storageUsage } from "@touchmark/state";
import type { TaskClient } from "@touchmark/tasks";
import {
  createFile,
  type FileRef,
  listFilesOf,
  reencryptFile,
  rekeyFile,
  storageQuotaOf,
} from "@touchmark/tasks/files";
import { Files, Upload } from "lucide-preact";
import { useLocation } from "preact-iso";
import { type Me, useMe } from "../account/account.ts";
import { Read, useLiveRead } from "../account/reads.tsx";
import { SignedIn } from "../account/signed-in.tsx";
import { useCached } from "../records/cache.ts";
import { fileTitle } from "../records/file-title.ts";
import { Name } from "../records/links.tsx";
import { TaskButton } from "../tasks/task-controls.tsx";
import { Card } from "../ui/card.tsx";
import { Page } from "../ui/page.tsx";
import { Empty, Loaded } from "../ui/states.tsx";
import { PagedTable } from "../ui/tables/paged.tsx";
import type { Column } from "../ui/tables/table.tsx";
import { Tabs, useViews } from "../ui/tabs.tsx";
import { Time } from "../ui/time.tsx";

interface View {
  readonly name: string;
  readonly label: string;
  readonly empty: readonly [title: string, text: string];
  includes(isMine: boolean, isEncrypted: boolean): boolean;
}

const VIEWS: readonly [View, ...View[]] = [
  {
    name: "encrypted",
    label: "Encrypted",
    empty: [
      "You have no encrypted files",
      "Protected designs and private documents that you store appear here.",
    ],
    includes: (isMine, isEncrypted) => isMine && isEncrypted,
  },
  {
    name: "public",
    label: "Public",
    empty: [
      "You have no public files",
      "Open designs, and the pictures and descriptions of your designs, appear here.",
    ],
    includes: (isMine, isEncrypted) => isMine && !isEncrypted,
  },
  {
    name: "shared",
    label: "Shared with me",
    empty: [
      "Nobody has shared a file with you",
      "Files that you were granted, or have opened under a licence, appear here.",
    ],
    includes: (isMine) => !isMine,
  },
];

function FileLink({ file }: { readonly file: FileRef }) {
  const id = idToText("file", file.id);
  const title = useCached(`file ${id} ${file.record.attachedTo?.kind}`, (client) => fileTitle(client, file));

  return (
    <a href={`/files/${id}`}>
      <Name load={title} fallback={shortId("file", file.id)} />
    </a>
  );
}

const COLUMNS: readonly Column<FileRef>[] = [
  { header: "File", cell: (it) => <FileLink file={it} /> },
  { header: "Type", wideOnly: true, cell: (it) => <bdi class="muted">{it.record.mediaType}</bdi> },
  { header: "Stored", wideOnly: true, cell: (it) => <Time value={it.record.registeredAt} /> },
  { header: "Size", number: true, cell: (it) => formatSize(it.record.size) },
];

function StorageUse({ me }: { readonly me: Me }) {
  const read = (client: TaskClient) => Promise.all([client.get(storageUsage, me.id), storageQuotaOf(client)]);
  return (
    <Loaded load={useLiveRead(read)} inline>
      {([used = 0, quota]) => (
        <p class="muted small">
          You use {formatSize(used)} of your {formatSize(quota)}. This node lists the files, and each file's
          page verifies its record.
        </p>
      )}
    </Loaded>
  );
}

function FileList({ me }: { readonly me: Me }) {
  const [view, tabs] = useViews(VIEWS);
  const isShown = ({ record }: FileRef) =>
    view.includes(equalBytes(record.registrant, me.id), record.plainDigest !== undefined);
  const empty = (
    <Empty icon={Files} title={view.empty[0]}>
      {view.empty[1]}
    </Empty>
  );

  return (
    <>
      <Tabs label="Kinds of file" tabs={tabs} />
      <Card>
        <Read live read={(client) => listFilesOf(client, me.id)}>
          {(all) => (
            <PagedTable
              key={view.name}
              label="Files"
              columns={COLUMNS}
              rows={all.filter(isShown)}
              keyOf={(it) => idToText("file", it.id)}
              empty={empty}
            />
          )}
        </Read>
      </Card>
      <StorageUse me={me} />
    </>
  );
}

const ALL_FILES = { file: "", all: "true" };

export function FilesPage() {
  const { route } = useLocation();
  return (
    <Page
      title="Files"
      description="Choose who may read your files, and see who has opened them."
      actions={
        useMe() && (
          <>
            <TaskButton task={rekeyFile} fixed={ALL_FILES} />
            <TaskButton task={reencryptFile} fixed={ALL_FILES}>
              Encrypt all again
            </TaskButton>
            <TaskButton
              task={createFile}
              variant="primary"
              icon={Upload}
              onDone={({ fields }) => route(`/files/${fields?.["file"]}`)}
            />
          </>
        )
      }
    >
      <SignedIn to="see your files">{(me) => <FileList me={me} />}</SignedIn>
    </Page>
  );
}
