/** Everything that a catalogue page shows about a version. Records are proven, and files are checked by digest. */

import { ignoreDenial } from "@touchmark/client";
import type { DesignMetadata, ProcessStep } from "@touchmark/client/files";
import { bytesToKey, equalBytes, type Id, idToText } from "@touchmark/core";
import {
  type AccessTerms,
  type Attachment,
  accessTerms,
  type Contest,
  contests,
  type Design,
  designs,
  designVersions,
  type FileRecord,
  fileDigests,
  files,
  type Version,
} from "@touchmark/state";
import { type BillOfMaterials, readBill } from "../../records/bill-lines.ts";
import { pendingDesignOffer } from "../../records/design-lookup.ts";
import { metadataAmong, versionFiles, versionTitle } from "../../records/design-metadata.ts";
import { findProcess } from "../../records/process.ts";
import { linkedRecords } from "../../records/related.ts";
import type { TaskClient } from "../../runtime/client.ts";
import { type Royalty, royaltySplit } from "./design-royalties.ts";

export interface DesignAncestor {
  readonly version: Id<"vers">;
  readonly title: string;
  readonly owner: Id<"acct">;
  /** 1 for a parent, 2 for a grandparent. */
  readonly generation: number;
}

/** Parts that the reader may not see are undefined. */
export interface DesignPage {
  readonly version: Version;
  readonly design: Design;
  readonly metadata: DesignMetadata | undefined;
  readonly files: readonly Attachment[];
  /** The record of the design file. */
  readonly content: FileRecord | undefined;
  readonly access: AccessTerms | undefined;
  readonly ancestors: readonly DesignAncestor[];
  readonly bill: BillOfMaterials;
  /** Undefined if the bill of process is unavailable or invalid. */
  readonly process: readonly ProcessStep[] | undefined;
  readonly royalties: readonly Royalty[];
  readonly offer: Awaited<ReturnType<typeof pendingDesignOffer>>;
  readonly contest: (Contest & ContestDocuments) | undefined;
}

export interface ContestDocuments {
  readonly evidence: Id<"file"> | undefined;
  readonly rulingFile: Id<"file"> | undefined;
  readonly appealFile: Id<"file"> | undefined;
}

async function documentsOf(client: TaskClient, contest: Contest): Promise<ContestDocuments> {
  const [evidence, rulingFile, appealFile] = await Promise.all(
    [{ by: contest.contester, reason: contest.reason }, contest.ruling, contest.appeal].map(
      (it) => it && client.get(fileDigests, { registrant: it.by, digest: it.reason }).catch(ignoreDenial),
    ),
  );
  return { evidence, rulingFile, appealFile };
}

export async function readDesignPage(client: TaskClient, id: Id<"vers">): Promise<DesignPage> {
  const [version, attached] = await Promise.all([
    client.require(designVersions, id),
    versionFiles(client, id),
  ]);
  const content = attached.find((it) => it.role === "content");
  const contest =
    version.status === "CONTESTED" ? await client.get(contests, id).catch(ignoreDenial) : undefined;
  const [design, metadata, record, ancestors, royalties, offer, bill, process] = await Promise.all([
    client.require(designs, version.design),
    metadataAmong(client, attached),
    content && client.get(files, content.file).catch(ignoreDenial),
    ancestorsOf(client, version),
    royaltySplit(client, version),
    pendingDesignOffer(client, version.design),
    readBill(client, id),
    findProcess(client, id),
  ]);
  return {
    version,
    design,
    metadata,
    ancestors,
    royalties,
    offer,
    bill,
    process,
    files: attached,
    content: record,
    access: record?.plainDigest && (await client.get(accessTerms, { kind: "version", id })),
    contest: contest && { ...contest, ...(await documentsOf(client, contest)) },
  };
}

async function ancestorsOf(client: TaskClient, { parents }: Version): Promise<readonly DesignAncestor[]> {
  const queue = new Map(parents.map(({ version }) => [bytesToKey(version), { version, generation: 1 }]));
  const ancestors: DesignAncestor[] = [];
  for (const { version, generation } of queue.values()) {
    const record = await client.require(designVersions, version);
    const { owner } = await client.require(designs, record.design);
    ancestors.push({ version, generation, owner, title: await versionTitle(client, version) });
    for (const parent of record.parents) {
      if (!queue.has(bytesToKey(parent.version))) {
        queue.set(bytesToKey(parent.version), { version: parent.version, generation: generation + 1 });
      }
    }
  }
  return ancestors;
}

/** Up to `limit` remixes of a version that are not retired. Each is proven, but a node can omit some. */
export async function findRemixes(
  client: TaskClient,
  id: Id<"vers">,
  limit: number,
): Promise<readonly Id<"vers">[]> {
  const isRemix = (it: Version) =>
    it.status !== "RETIRED" && it.parents.some(({ version }) => equalBytes(version, id));
  const remixes: Id<"vers">[] = [];
  for await (const it of linkedRecords(client, designVersions, idToText("vers", id), isRemix)) {
    if (remixes.push(it.id) === limit) break;
  }
  return remixes;
}
