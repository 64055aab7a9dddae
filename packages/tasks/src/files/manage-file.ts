/** The owner's workflows for a stored file: access (F-6), the fee (F-7) and removal. */

import { ApiError, InputError, op } from "@touchmark/client";
import { formatSize, shortId } from "@touchmark/client/text";
import { type Amount, equalBytes, type Id, idToText } from "@touchmark/core";
import {
  attachments,
  type FileRecord,
  type FileRequest,
  fileGrantees,
  fileGrants,
  fileRequests,
  hasFileGrant,
} from "@touchmark/state";
import { participantName } from "../records/names.ts";
import { linkedRecords } from "../records/related.ts";
import type { WorkflowClient } from "../runtime/client.ts";
import { withProvenState } from "../runtime/proven-state.ts";
import { liveFile } from "./fetch-file.ts";
import { type FileRef, fileOwnerOf } from "./file-access.ts";
import { grantAccess } from "./store-file.ts";

interface AboutFile {
  readonly file: Id<"file">;
}

async function ownFile(client: WorkflowClient, id: Id<"file">): Promise<FileRef> {
  const file = await liveFile(client, id);
  const owner = await fileOwnerOf(client, file.record);
  if (equalBytes(owner, await client.me())) return file;
  const message = `${shortId("file", id)} belongs to ${await participantName(client, owner)}`;
  throw new InputError(message, "Only a file's owner can do this. Choose its key with --as.", "NOT_YOURS");
}

export async function ownEncryptedFile(client: WorkflowClient, id: Id<"file">): Promise<FileRef> {
  const file = await ownFile(client, id);
  if (file.record.plainDigest !== undefined) return file;
  throw new InputError(
    `${shortId("file", id)} is public, so access to it cannot be controlled`,
    "Store an encrypted copy with `touchmark file put PATH`.",
    "NOT_ENCRYPTED",
  );
}

/** A fee and a restriction apply only to licence holders, and only an attached file has any. */
async function requireLicensable(client: WorkflowClient, id: Id<"file">): Promise<void> {
  if ((await ownEncryptedFile(client, id)).record.attachedTo !== undefined) return;
  throw new InputError(
    `${shortId("file", id)} does not belong to a design or kit, so nobody reads it under a licence`,
    "Publish it with `touchmark design publish`, or choose its readers with `touchmark file grant`.",
  );
}

export async function grantFile(
  client: WorkflowClient,
  input: AboutFile & { readonly readers: readonly Id<"acct">[] },
): Promise<void> {
  await ownEncryptedFile(client, input.file);
  await client.run("file.grant", input, (run) => grantAccess(client, run, input.file, input.readers));
}

export async function revokeFileGrant(
  client: WorkflowClient,
  { file, grantee }: AboutFile & { readonly grantee: Id<"acct"> },
): Promise<void> {
  await client.submit("file.revoke", { file, grantee }, async () => {
    await ownFile(client, file);
    if ((await client.get(fileGrants, { file, grantee })) !== undefined)
      return op("file.revoke", { file, grantee });
    throw new InputError(
      `${await participantName(client, grantee)} has no grant for ${shortId("file", file)}`,
      "To end the access of a licence holder, run `touchmark licence revoke`.",
      "NOT_FOUND",
    );
  });
}

/** An undefined restriction lifts the current one. */
export async function restrictFile(
  client: WorkflowClient,
  input: AboutFile & Pick<FileRecord, "restriction">,
): Promise<void> {
  await client.submit("file.restrict", input, async () => {
    await requireLicensable(client, input.file);
    return op("file.restrict", input);
  });
}

/** An amount of zero removes the fee. */
export async function setFileFee(
  client: WorkflowClient,
  { file, ...fee }: AboutFile & { readonly amount: Amount; readonly currency: string },
): Promise<void> {
  await client.submit("file.setFee", { file, fee }, async () => {
    await requireLicensable(client, file);
    return op("file.setFee", { file, fee: fee.amount === 0 ? undefined : fee });
  });
}

export async function removeFile(client: WorkflowClient, { file }: AboutFile): Promise<void> {
  await client.submit("file.remove", file, async () => {
    const { attachedTo, mediaType, size } = (await ownFile(client, file)).record;
    const attached = attachedTo && (await client.get(attachments, attachedTo));
    if (attached?.some((it) => equalBytes(it.file, file)) === true)
      throw new InputError(
        `${shortId("file", file)} belongs to a published ${attachedTo?.kind}, so it cannot be removed`,
        "Licence holders and arbiters may still need it. To stop new orders, retire the design or kit.",
        "FILE_IN_USE",
      );
    await client.confirm({
      title: `Remove ${shortId("file", file)}`,
      lines: [{ label: mediaType, value: formatSize(size) }],
      notes: ["Every node deletes its copy. This cannot be undone."],
    });
    return op("file.remove", { file });
  });
}

export interface LoggedRequest {
  readonly id: Id<"freq">;
  readonly record: FileRequest;
}

/** F-5: the requests for a file that the caller may see, oldest first. Each is proven, but a node can omit some. */
export async function fileAccessLog(
  client: WorkflowClient,
  { file }: AboutFile,
): Promise<readonly LoggedRequest[]> {
  const log: LoggedRequest[] = [];
  for await (const it of linkedRecords(client, fileRequests, idToText("file", file), (request) =>
    equalBytes(request.file, file),
  ))
    log.push(it);
  return log.sort((a, b) => Number(a.record.at - b.record.at));
}

/** The participants with a valid grant. Undefined if the node shows them only to the owner. */
export async function fileGrantsOf(
  client: WorkflowClient,
  { file }: AboutFile,
): Promise<readonly Id<"acct">[] | undefined> {
  try {
    const listed = (await client.get(fileGrantees, file)) ?? [];
    return await withProvenState(client, (state) => listed.filter((it) => hasFileGrant(state, file, it)));
  } catch (error) {
    if (error instanceof ApiError && error.status === 403) return undefined;
    throw error;
  }
}
