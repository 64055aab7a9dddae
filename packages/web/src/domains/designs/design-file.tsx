/** The design file's terms, and its download, which is saved only after it has been verified. */
import { InputError } from "@touchmark/client";
import { readAttachment } from "@touchmark/client/light";
import { formatSize } from "@touchmark/client/text";
import type { Id } from "@touchmark/core";
import { type AccessTerms, type Attachment, FILE_BYTES_MAX, type FileRecord } from "@touchmark/state";
import { mayReadFile, restrictionText } from "@touchmark/tasks/internal/files";
import { Download } from "lucide-preact";
import { useClient, useMe } from "../../account/account.ts";
import { ActionButton } from "../../account/action-button.tsx";
import { Read } from "../../account/reads.tsx";
import { Money } from "../../records/money.tsx";
import { saveFile } from "../../records/save-file.ts";
import { Button } from "../../ui/button.tsx";
import { Card } from "../../ui/card.tsx";
import { Details } from "../../ui/details.tsx";
import { download } from "../../ui/download.ts";
import { useSubmit } from "../../ui/forms/use-submit.ts";
import { Notice } from "../../ui/notice.tsx";
import { signInLink } from "../../ui/sign-in-link.ts";
import { ErrorNotice } from "../../ui/states.tsx";
import { capitalize } from "../../ui/text.ts";
import type { DesignView } from "./design-view.ts";
import { policyOf } from "./policies.tsx";

/** Allows for a large file on a slow connection. */
const DOWNLOAD_TIMEOUT_MS = 3_600_000;

export function DesignFile({ page: { version, metadata, files, content, access } }: DesignView) {
  const me = useMe();
  const attached = files.find((it) => it.role === "content");
  const terms = files.find((it) => it.role === "terms");
  const name = metadata?.file.name ?? "design";
  const isOpen = version.policy === "open";
  return (
    <Card title="Design file" description={policyOf(version.policy)?.hint}>
      <Details
        items={[
          ["File", <bdi>{name}</bdi>],
          ["File size", content && formatSize(content.size)],
          [
            "Licence",
            version.termsCode === "proprietary" || version.termsCode === "unspecified"
              ? capitalize(version.termsCode)
              : version.termsCode,
          ],
          [
            "Access fee",
            access?.fee && (
              <>
                <Money {...access.fee} />, paid once
              </>
            ),
          ],
          ["Key", content?.isDirect && "The owner releases it to each maker, so you may have to wait"],
          ["Restricted to", access?.restriction && <Restriction {...access.restriction} />],
        ]}
      />
      {attached === undefined && (
        <Notice tone="warning">The designer has not finished uploading the file.</Notice>
      )}
      {attached && isOpen && <PublicDownload file={attached} name={name} label="Download" />}
      {attached && !isOpen && me && content && (
        <ProtectedDownload id={attached.file} record={content} name={name} />
      )}
      {attached && !isOpen && me === undefined && (
        <p class="muted small">
          Makers can <a href={signInLink()}>sign in</a> to get the file. You do not need it to order.
        </p>
      )}
      {terms && <PublicDownload file={terms} name="licence" label="Download the licence text" />}
    </Card>
  );
}

function Restriction(restriction: NonNullable<AccessTerms["restriction"]>) {
  return (
    <Read
      read={(client) => restrictionText(client, restriction)}
      inputs={[restriction.kind, restriction.standard]}
      inline
    >
      {(text) => text && capitalize(text)}
    </Read>
  );
}

/** It signs nothing, and works without sign-in also in members mode. */
function PublicDownload({
  file,
  name,
  label,
}: {
  readonly file: Attachment;
  readonly name: string;
  readonly label: string;
}) {
  const client = useClient();
  const { submit, isBusy, error } = useSubmit(async () => {
    const bytes = await readAttachment(client, file, FILE_BYTES_MAX, DOWNLOAD_TIMEOUT_MS);
    if (bytes === undefined) {
      throw new InputError("the node sent more bytes than a file can have", "Try another node.");
    }
    download(name, new Uint8Array(bytes));
  });
  return (
    <>
      <Button icon={Download} onClick={submit}>
        {isBusy ? "Downloading" : label}
      </Button>
      {error !== undefined && <ErrorNotice error={error} />}
    </>
  );
}

function ProtectedDownload({
  id,
  record,
  name,
}: {
  readonly id: Id<"file">;
  readonly record: FileRecord;
  readonly name: string;
}) {
  return (
    <Read read={(client) => mayReadFile(client, { id, record })} inputs={[record]} inline>
      {(mayRead) =>
        mayRead ? (
          <ActionButton
            icon={Download}
            title="Download the design file"
            success="The file was decrypted and verified."
            run={(it) => saveFile(it, id, name)}
          >
            Download
          </ActionButton>
        ) : (
          <p class="muted small">Only makers with a licence can get the file. You do not need it to order.</p>
        )
      }
    </Read>
  );
}
