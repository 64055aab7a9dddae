/** What a file's page shows, and the files of a participant. */

import { type CopiesResponse, PAGE_MAX } from "@touchmark/api";
import { equalBytes, type Id, idToText, type Nanos } from "@touchmark/core";
import {
  type AccessTerms,
  type Attachment,
  attachments,
  fileCustody,
  files,
  kits,
  standards,
} from "@touchmark/state";
import type { TaskClient } from "../../runtime/client.ts";
import { type FileRef, fileOwnerOf, readAccessTerms } from "../../shared/files/file-access.ts";
import { fileGrantsOf } from "./manage-file.ts";

/** Stops a malicious node from serving pages forever. */
const PAGES_MAX = 20;

export interface FileDetails extends FileRef {
  readonly owner: Id<"acct">;
  /** How many of the custodians must release their share. Undefined if the file has no key. */
  readonly threshold: number | undefined;
  readonly custodians: readonly Id<"acct">[];
  /** When the key shares were last replaced. It shows an arbiter whether the owner repaired them during a case. */
  readonly sharedAt: Nanos | undefined;
  /** Undefined if the node shows them only to the owner. */
  readonly grantees: readonly Id<"acct">[] | undefined;
  readonly fee: AccessTerms["fee"];
  /** For example "machines certified to DEV-1". */
  readonly restriction: string | undefined;
  /** The node's word. Undefined if the file was removed. */
  readonly stored: CopiesResponse | undefined;
}

export async function restrictionText(client: TaskClient, restriction: AccessTerms["restriction"]) {
  if (restriction === undefined) return undefined;
  const { code } = await client.require(standards, restriction.standard);
  return `${restriction.kind === "machine" ? "machines" : "makers with a machine"} certified to ${code}`;
}

export async function readFileDetails(client: TaskClient, id: Id<"file">): Promise<FileDetails> {
  const record = await client.require(files, id);
  const terms = await readAccessTerms(client, record);
  const [owner, custody, grantees, restriction, stored] = await Promise.all([
    fileOwnerOf(client, record),
    client.get(fileCustody, id),
    fileGrantsOf(client, { file: id }),
    restrictionText(client, terms.restriction),
    record.status === "LIVE" ? client.api.fileCopies(id) : undefined,
  ]);

  const custodians = custody?.shares.map((it) => it.custodian) ?? [];
  const { threshold, sharedAt } = custody ?? {};
  return {
    id,
    record,
    owner,
    threshold,
    sharedAt,
    custodians,
    grantees,
    fee: terms.fee,
    restriction,
    stored,
  };
}

export interface FileUse {
  /** The version that the file, or its kit, belongs to. */
  readonly version: Id<"vers">;
  /** Undefined if another file has replaced this one. */
  readonly role: Attachment["role"] | undefined;
}

/** The version that a file belongs to, and its role there. Undefined if the file belongs to no design or kit. */
export async function fileUseOf(client: TaskClient, { id, record }: FileRef): Promise<FileUse | undefined> {
  const subject = record.attachedTo;
  if (subject === undefined) return undefined;
  const [version, attached] = await Promise.all([
    subject.kind === "kit" ? client.require(kits, subject.id).then((it) => it.version) : subject.id,
    client.get(attachments, subject),
  ]);
  return { version, role: attached?.find((it) => equalBytes(it.file, id))?.role };
}

/** The live files that a participant has stored, been granted or requested. Newest first, and the node's word. */
export async function listFilesOf(client: TaskClient, participant: Id<"acct">): Promise<readonly FileRef[]> {
  const query = { of: idToText("acct", participant), status: "LIVE", limit: PAGE_MAX, signal: client.signal };
  let page = await client.api.list(files, query);
  const all = [...page.items];
  for (let pages = 1; page.next !== undefined && pages < PAGES_MAX; pages++) {
    page = await client.api.list(files, { ...query, after: page.next });
    all.push(...page.items);
  }
  return all.sort((a, b) => Number(b.record.registeredAt - a.record.registeredAt));
}
