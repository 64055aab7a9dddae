/** Everything that a catalogue page shows about a version. Records are proven, and files are checked by digest. */
import { bytesToKey, type Id } from "@touchmark/core";
import {
  type Attachment,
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
import type { DesignMetadata } from "../catalogue/metadata.ts";
import { ignoreDenial } from "../errors.ts";
import type { WorkflowClient } from "./client.ts";
import { readMetadata, versionFiles, versionTitle } from "./design-metadata.ts";
import { type Royalty, royaltySplit } from "./design-royalties.ts";
import { pendingDesignOffer } from "./designs.ts";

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
  /** The record of the design file, with its fee and restriction. */
  readonly content: FileRecord | undefined;
  readonly ancestors: readonly DesignAncestor[];
  readonly royalties: readonly Royalty[];
  readonly offer: Awaited<ReturnType<typeof pendingDesignOffer>>;
  readonly contest: (Contest & { readonly evidence: Id<"file"> | undefined }) | undefined;
}

export async function readDesignPage(client: WorkflowClient, id: Id<"vers">): Promise<DesignPage> {
  const version = await client.require(designVersions, id);
  const attached = await versionFiles(client, id);
  const content = attached.find((it) => it.role === "content");
  const contest =
    version.status === "CONTESTED" ? await client.get(contests, id).catch(ignoreDenial) : undefined;
  const evidence =
    contest &&
    (await client
      .get(fileDigests, { registrant: contest.contester, digest: contest.reason })
      .catch(ignoreDenial));
  return {
    version,
    design: await client.require(designs, version.design),
    metadata: await readMetadata(client, id),
    files: attached,
    content: content && (await client.get(files, content.file).catch(ignoreDenial)),
    ancestors: await ancestorsOf(client, version),
    royalties: await royaltySplit(client, version),
    offer: await pendingDesignOffer(client, version.design),
    contest: contest && { ...contest, evidence },
  };
}

async function ancestorsOf(client: WorkflowClient, { parents }: Version): Promise<readonly DesignAncestor[]> {
  const queue = new Map(parents.map(({ version }) => [bytesToKey(version), { version, generation: 1 }]));
  const ancestors: DesignAncestor[] = [];
  for (const { version, generation } of queue.values()) {
    const record = await client.require(designVersions, version);
    const { owner } = await client.require(designs, record.design);
    ancestors.push({ version, generation, owner, title: await versionTitle(client, version) });
    for (const parent of record.parents)
      if (!queue.has(bytesToKey(parent.version)))
        queue.set(bytesToKey(parent.version), { version: parent.version, generation: generation + 1 });
  }
  return ancestors;
}
