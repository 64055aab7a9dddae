/** Finds the file that a person means by an id, a design's title, a kit or an order. */

import { InputError } from "@touchmark/client";
import { extensionOf, shortId } from "@touchmark/client/text";
import { equalBytes, hexToBytes, type Id, type IdKind, toDigest } from "@touchmark/core";
import {
  attachments,
  designVersions,
  type FileSubject,
  fileDigests,
  files,
  kits,
  licences,
  orders,
} from "@touchmark/state";
import { readMetadata } from "../records/design-metadata.ts";
import { candidates, resolve } from "../records/names.ts";
import type { TaskClient } from "../runtime/client.ts";
import { isUsableLicence } from "./file-access.ts";

export interface FileName {
  /** An id or id prefix of a file, version, kit or order, a design's title, or the digest of an own file. */
  readonly text: string;
  /** Makes a title mean the design's kit. */
  readonly isKit?: boolean | undefined;
  /** Makes a title mean the version that this participant is licensed for, which may not be the newest. */
  readonly licensee?: Id<"acct"> | undefined;
}

function isIdOf(kind: IdKind, text: string): boolean {
  return new RegExp(`^${kind}1[a-z0-9]{4,}$`).test(text);
}

/** Other records, such as a job's steps, name a file by the digest of its contents. */
async function ownFileWith(client: TaskClient, digest: Uint8Array): Promise<Id<"file">> {
  const file = await client.get(fileDigests, { registrant: await client.me(), digest: toDigest(digest) });
  if (file !== undefined) return file;
  throw new InputError(
    "you have no file with this digest",
    "Only the participant that stored a file can find it by its digest.",
    "NOT_FOUND",
  );
}

/** Returns a version's design file or a kit's settings file, unless `text` names a file. */
export async function resolveFile(client: TaskClient, name: FileName): Promise<Id<"file">> {
  if (isIdOf("file", name.text)) return (await resolve(client, files, name.text)).id;
  const digest = /^[0-9a-f]{64}$/.test(name.text) ? hexToBytes(name.text) : undefined;
  if (digest !== undefined) return await ownFileWith(client, digest);
  const subject = await resolveSubject(client, name);
  const role = subject.kind === "kit" ? "settings" : "content";
  const file = (await client.get(attachments, subject))?.find((it) => it.role === role)?.file;
  if (file !== undefined) return file;
  throw new InputError(
    `the ${subject.kind} ${JSON.stringify(name.text)} has no stored file`,
    "Its owner has registered only a digest. Ask the owner to store and attach the file.",
    "NOT_FOUND",
  );
}

async function resolveSubject(client: TaskClient, { text, isKit, licensee }: FileName): Promise<FileSubject> {
  if (isKit === true || isIdOf("kit", text)) {
    return { kind: "kit", id: (await resolve(client, kits, text)).id };
  }
  if (isIdOf("ordr", text)) {
    return { kind: "version", id: (await resolve(client, orders, text)).record.terms.version };
  }
  const licensed =
    licensee && !isIdOf("vers", text) ? await licensedVersion(client, text, licensee) : undefined;
  return { kind: "version", id: licensed ?? (await resolve(client, designVersions, text)).id };
}

/** The version with this title that the participant holds licences for. Several such versions are an error. */
async function licensedVersion(client: TaskClient, title: string, licensee: Id<"acct">) {
  const versions = new Map<string, Id<"vers">>();
  for (const { record } of await candidates(client, licences, title)) {
    if (record.subject.kind === "version" && isUsableLicence(record, licensee, client.now())) {
      versions.set(shortId("vers", record.version), record.version);
    }
  }
  if (versions.size <= 1) return [...versions.values()][0];
  throw new InputError(
    `you hold licences for ${versions.size} versions named ${JSON.stringify(title)}`,
    `Use your order's id, or one of these: ${[...versions.keys()].join(", ")}.`,
    "AMBIGUOUS",
  );
}

/** A name under which to save a file in the current directory. */
export async function defaultFileName(client: TaskClient, id: Id<"file">): Promise<string> {
  const record = await client.require(files, id);
  const { attachedTo } = record;
  const attached = attachedTo && (await client.get(attachments, attachedTo));
  const isDesignFile = attached?.some((it) => it.role === "content" && equalBytes(it.file, id)) === true;
  const metadata =
    isDesignFile && attachedTo?.kind === "version" ? await readMetadata(client, attachedTo.id) : undefined;
  // A designer must not be able to plant a hidden file such as `.npmrc`.
  if (metadata !== undefined && !/^[.-]/.test(metadata.file.name)) return metadata.file.name;
  return `${shortId("file", id)}.${extensionOf(record.mediaType)}`;
}
