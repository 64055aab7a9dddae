/** The owner's tasks for a stored file: access (F-6), the fee (F-7) and removal. */

import { InputError, op } from "@touchmark/client";
import { formatSize, shortId } from "@touchmark/client/text";
import { equalBytes, type Id, idToText } from "@touchmark/core";
import {
  accessTerms,
  attachments,
  type FileRecord,
  type FileRequest,
  type FileSubject,
  fileGrantees,
  fileRequests,
  hasFileGrant,
  isLicensedContent,
  isPartFile,
  NO_ACCESS_TERMS,
  standards,
} from "@touchmark/state";
import { task } from "../../declarations/task.ts";
import { amountEntry } from "../../fields/entries.ts";
import { field } from "../../fields/field.ts";
import { participantName } from "../../records/names.ts";
import { linkedRecords } from "../../records/related.ts";
import type { TaskClient } from "../../runtime/client.ts";
import type { Viewer } from "../../runtime/field.ts";
import { keyText } from "../../runtime/ids.ts";
import { ignoreForbidden } from "../../runtime/ledger-reads.ts";
import { withProvenState } from "../../runtime/proven-state.ts";
import { suggest, type TaskReport } from "../../runtime/task-runner.ts";
import { liveFile } from "../../shared/files/fetch-file.ts";
import { type FileRef, fileOwnerOf, requireMayDisclose } from "../../shared/files/file-access.ts";
import { grantAccess } from "../../shared/files/store-file.ts";
import { fileField, fileFields } from "./file-field.ts";

interface AboutFile {
  readonly file: Id<"file">;
}

async function ownFile(client: TaskClient, id: Id<"file">): Promise<FileRef> {
  const file = await liveFile(client, id);
  const owner = await fileOwnerOf(client, file.record);
  if (equalBytes(owner, await client.me())) return file;
  const message = `${shortId("file", id)} belongs to ${await participantName(client, owner)}`;
  throw new InputError(message, "Only a file's owner can do this.", "NOT_YOURS");
}

export async function ownEncryptedFile(client: TaskClient, id: Id<"file">): Promise<FileRef> {
  const file = await ownFile(client, id);
  if (file.record.plainDigest !== undefined) return file;
  throw new InputError(
    `${shortId("file", id)} is public, so access to it cannot be controlled`,
    "Store an encrypted copy.",
    "NOT_ENCRYPTED",
    { fix: suggest("file.create") },
  );
}

/** The version or kit whose fee and restriction cover the file. */
async function requireLicensedSubject(client: TaskClient, id: Id<"file">): Promise<FileSubject> {
  const { record } = await ownEncryptedFile(client, id);
  if (record.attachedTo !== undefined && (await isLicensed(client, record))) return record.attachedTo;
  throw new InputError(
    `${shortId("file", id)} is neither a design's model nor a kit's settings, so it has no fee or restriction`,
    "Publish it as a design, or grant access to its readers.",
    "USAGE",
    { fix: suggest("file.grant", idToText("file", id)) },
  );
}

export async function isOwnEncrypted(record: FileRecord, viewer: Viewer): Promise<boolean> {
  return record.plainDigest !== undefined && (await isOwn(record, viewer));
}

async function isOwn(record: FileRecord, { client, isMe }: Viewer): Promise<boolean> {
  return record.status === "LIVE" && isMe(await fileOwnerOf(client, record));
}

function isLicensed(client: TaskClient, record: FileRecord): Promise<boolean> {
  return withProvenState(client, (state) => isLicensedContent(state, record));
}

const LICENSED_FILE = fileFields({
  where: async (it, viewer) => (await isOwn(it, viewer)) && (await isLicensed(viewer.client, it)),
});

async function accessTermsOf(client: TaskClient, id: Id<"file">) {
  return (await client.get(accessTerms, await requireLicensedSubject(client, id))) ?? NO_ACCESS_TERMS;
}

function fileReport(file: Id<"file">, message: string): TaskReport {
  return { message, next: [suggest("file.show", idToText("file", file))] };
}

export const grantFile = task({
  name: "file.grant",
  operations: ["file.grant"],
  audience: ["verified"],
  title: "Grant access",
  summary: "Let participants read your encrypted file",
  details: "They need no licence and pay no fee.",
  examples: ['"Wheel hub" ivo --as ada'],
  input: {
    ...fileFields({ where: isOwnEncrypted }),
    readers: field
      .participant("Participant", "A reader keeps what it has downloaded, even if you revoke its access")
      .list()
      .positional()
      .flag("participant"),
  },
  inbox: ["file.answer", "contest.answer"],
  async execute(client, { file, readers }, run) {
    await ownEncryptedFile(client, file);
    await requireMayDisclose(client, file);
    await grantAccess(client, run, file, readers);
  },
  report: ({ input, shown }) => fileReport(input.file, `${shown.readers} can now read the file.`),
});

export const revokeFileGrant = task({
  name: "file.revoke",
  operations: ["file.revoke"],
  audience: ["verified"],
  title: "Revoke access",
  summary: "End a participant's grant",
  details:
    "The participant keeps any copy that it has already decrypted. To end the access of a licence holder, revoke its licence.",
  examples: ['"Wheel hub" ivo --as ada'],
  input: {
    ...fileFields({ where: isOwnEncrypted }),
    grantee: field.participant("Participant").positional().flag("participant"),
  },
  execute: (client, { file, grantee }, run) =>
    run.submitOnly(async () => {
      await ownFile(client, file);
      return op("file.revoke", { file, grantee });
    }),
  report: ({ input, shown }) => fileReport(input.file, `Revoked the grant of ${shown.grantee}.`),
});

export const restrictFile = task({
  name: "file.restrict",
  operations: ["file.restrict"],
  audience: ["verified"],
  title: "Restrict access",
  summary: "Require a certificate from licence holders",
  details: "The restriction belongs to the version, so it covers every file format.",
  examples: ['"Wheel hub" --makers DEV-1 --as ada', '"Wheel hub" --none --as ada'],
  input: {
    ...LICENSED_FILE,
    makers: field
      .record(standards, {
        label: "Makers",
        hint: "Only makers that have a machine certified to this standard",
      })
      .optional(),
    machines: field
      .record(standards, {
        label: "Machines",
        hint: "Only the machines that are certified to this standard, with the key in their certificate",
      })
      .optional(),
    none: field.flag("No restriction", "Lift the restriction"),
  },
  initial: {
    from: "file",
    isEdit: true,
    removalAdvice: { makers: 'Choose "No restriction".', machines: 'Choose "No restriction".' },
    omitted(entriesOf) {
      const hasMakers = entriesOf("makers").length > 0;
      const hasMachines = entriesOf("machines").length > 0;
      if (entriesOf("none").length > 0 || (hasMakers && hasMachines)) return ["makers", "machines"];
      if (hasMakers) return ["machines"];
      return hasMachines ? ["makers"] : [];
    },
    async read(client, id) {
      const { restriction } = await accessTermsOf(client, id);
      if (restriction === undefined) return {};
      const standard = keyText(standards, restriction.standard);
      return restriction.kind === "machine" ? { machines: standard } : { makers: standard };
    },
  },
  async execute(client, { file, makers, machines, none }, run) {
    if ([makers, machines, none].filter(Boolean).length !== 1) {
      throw new InputError(
        "choose one restriction",
        "Name a standard for makers or for machines, or choose none.",
      );
    }
    const [standard, kind] = makers ? ([makers, "certificate"] as const) : ([machines, "machine"] as const);
    await run.submitOnly(async () => {
      const subject = await requireLicensedSubject(client, file);
      return op("file.restrict", { subject, restriction: standard && { kind, standard } });
    });
  },
  async report({ client, input: { file, makers, machines } }) {
    const standard = makers ?? machines;
    if (standard === undefined) return fileReport(file, "Every licence holder can now read the file.");
    const { code } = await client.require(standards, standard);
    const who = makers === undefined ? "machines" : "makers with a machine";
    return fileReport(file, `Licences now open the file only to ${who} certified to ${code}.`);
  },
});

export const setFileFee = task({
  name: "file.fee",
  operations: ["file.setFee"],
  audience: ["verified"],
  title: "Set the access fee",
  summary: "Set the fee that a licence holder pays once to read the file",
  details:
    "The fee belongs to the version, so it covers every file format. You receive a fee when its challenge period ends.",
  examples: ['"Wheel hub" 5.00 --as ada'],
  input: {
    ...LICENSED_FILE,
    amount: field.money("Access fee", "An amount of 0 removes the fee", { mayBeZero: true }).positional(),
    currency: field.currency(),
  },
  initial: {
    from: "file",
    isEdit: true,
    async read(client, id) {
      const { fee } = await accessTermsOf(client, id);
      return fee === undefined
        ? {}
        : { amount: await amountEntry(client, fee.amount, fee.currency), currency: fee.currency };
    },
  },
  execute: (client, { file, amount, currency }, run) =>
    run.submitOnly(async () => {
      const subject = await requireLicensedSubject(client, file);
      return op("file.setFee", { subject, fee: amount === 0 ? undefined : { amount, currency } });
    }),
  report: ({ input, shown }) =>
    fileReport(
      input.file,
      input.amount === 0 ? "Removed the access fee." : `The access fee is now ${shown.amount}.`,
    ),
});

async function isPublished(client: TaskClient, { id, record }: FileRef): Promise<boolean> {
  const { attachedTo } = record;
  if (await withProvenState(client, (state) => isPartFile(state, record))) return false;
  const attached = attachedTo && (await client.get(attachments, attachedTo));
  return attached?.some((it) => equalBytes(it.file, id)) === true;
}

export const removeFile = task({
  name: "file.remove",
  operations: ["file.remove"],
  audience: ["verified"],
  title: "Remove",
  summary: "Delete a file from every node, and free its storage quota",
  examples: ["file1… --as ada"],
  input: {
    file: fileField({
      hint: "The file's id, or the digest of its contents",
      where: async (record, viewer, id) =>
        (await isOwn(record, viewer)) && !(await isPublished(viewer.client, { id, record })),
    }).positional(),
  },
  execute: (client, { file }, run) =>
    run.submitOnly(async () => {
      const own = await ownFile(client, file);
      const { attachedTo, mediaType, size } = own.record;
      if (await isPublished(client, own)) {
        throw new InputError(
          `${shortId("file", file)} belongs to a published ${attachedTo?.kind}, so it cannot be removed`,
          "Licence holders and arbiters may still need it. To stop new orders, retire the design or kit.",
          "FILE_IN_USE",
        );
      }
      await client.confirm({
        title: `Remove ${shortId("file", file)}`,
        lines: [{ label: mediaType, value: formatSize(size) }],
        notes: ["Every node deletes its copy. This cannot be undone."],
      });
      return op("file.remove", { file });
    }),
  report: () => ({ message: "Removed the file.", next: [suggest("file.list")] }),
});

export interface LoggedRequest {
  readonly id: Id<"freq">;
  readonly record: FileRequest;
}

/** F-5: the requests for a file that the caller may see, oldest first. Each is proven, but a node can omit some. */
export async function fileAccessLog(
  client: TaskClient,
  { file }: AboutFile,
): Promise<readonly LoggedRequest[]> {
  const log: LoggedRequest[] = [];
  for await (const it of linkedRecords(client, fileRequests, idToText("file", file), (request) =>
    equalBytes(request.file, file),
  )) {
    log.push(it);
  }
  return log.sort((a, b) => Number(a.record.at - b.record.at));
}

/** The participants with a valid grant. Undefined if the node shows them only to the owner. */
export async function fileGrantsOf(
  client: TaskClient,
  { file }: AboutFile,
): Promise<readonly Id<"acct">[] | undefined> {
  try {
    const listed = (await client.get(fileGrantees, file)) ?? [];
    return await withProvenState(client, (state) => listed.filter((it) => hasFileGrant(state, file, it)));
  } catch (error) {
    return ignoreForbidden(error);
  }
}
