import { formatSize, shortId } from "@touchmark/client/text";
import { equalBytes, idToText } from "@touchmark/core";
import { files, storageUsage } from "@touchmark/state";
import type { TaskClient } from "@touchmark/tasks";
import {
  createFile,
  type FileRef,
  listFilesOf,
  reencryptFile,
  rekeyFile,
  storageQuotaOf,
} from "@touchmark/tasks/internal/files";
import { Files, Upload } from "lucide-preact";
import { useLocation } from "preact-iso";
import { type Me, useMe } from "../../account/account.ts";
import { useLiveRead } from "../../account/reads.tsx";
import { SignedIn } from "../../account/signed-in.tsx";
import type { List } from "../../lists/list.ts";
import { RecordList } from "../../lists/record-list.tsx";
import { useCached } from "../../records/cache.ts";
import { fileTitle } from "../../records/file-title.ts";
import { Name } from "../../records/links.tsx";
import { TaskButton } from "../../tasks/task-controls.tsx";
import { Page } from "../../ui/page.tsx";
import { Loaded } from "../../ui/states.tsx";
import type { Column } from "../../ui/tables/table.tsx";
import { Tabs, useViews } from "../../ui/tabs.tsx";
import { Time } from "../../ui/time.tsx";

const VIEWS = [
  { name: "encrypted", label: "Encrypted", text: "Protected designs and private documents appear here." },
  { name: "public", label: "Public", text: "Open designs, pictures and descriptions appear here." },
  {
    name: "shared",
    label: "Shared with me",
    text: "Files that you were granted or have opened appear here.",
  },
] as const;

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
          You use {formatSize(used)} of your {formatSize(quota)}.
        </p>
      )}
    </Loaded>
  );
}

/** The index does not know a file's readers, so this list comes from the node's links between records. */
async function readSharedFiles(client: TaskClient) {
  const me = await client.me();
  return (await listFilesOf(client, me)).filter((it) => !equalBytes(it.record.registrant, me));
}

function FileList({ me }: { readonly me: Me }) {
  const [{ name, text }, tabs] = useViews(VIEWS);
  const list: List<"file", FileRef["record"]> = {
    entity: files,
    title: "Files",
    searchHint: "Design title",
    roles: { registrant: "Yours" },
    statuses: { LIVE: "Stored" },
    where: (it) => (it.plainDigest === undefined) === (name === "public"),
    columns: COLUMNS,
    empty: { icon: Files, title: `You have no ${name} files`, text },
  };
  const shared: typeof list = {
    entity: files,
    title: "Files",
    source: { read: readSharedFiles, order: "Newest first", nameOf: fileTitle },
    statuses: {},
    columns: COLUMNS,
    empty: { icon: Files, title: "Nobody has shared a file with you", text },
  };
  return (
    <>
      <Tabs label="Kinds of file" tabs={tabs} />
      <RecordList key={name} list={name === "shared" ? shared : list} />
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
