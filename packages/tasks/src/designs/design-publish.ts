/** Publishes a design, a revision of a design, or another file of a version. */

import { searchNames } from "@touchmark/api";
import { InputError, op } from "@touchmark/client";
import type { DesignMetadata } from "@touchmark/client/files";
import {
  bytesSource,
  digestOfSource,
  dimensionOutside,
  type FileInput,
  IMAGE_BYTES_MAX,
  readModel,
} from "@touchmark/client/files";
import { readAttachment } from "@touchmark/client/light";
import { type Amount, equalBytes, type Id, toId } from "@touchmark/core";
import {
  type Attachment,
  bills,
  designVersions,
  type FileRecord,
  files,
  type Op,
  REPRESENTATIONS_MAX,
  type Version,
} from "@touchmark/state";
import { storeFile } from "../files/store-file.ts";
import { requireOwnDesign, requireOwnVersion } from "../records/design-lookup.ts";
import { readMetadata, versionFiles } from "../records/design-metadata.ts";
import { batchesOf } from "../runtime/batches.ts";
import type { WorkflowClient } from "../runtime/client.ts";
import type { Run } from "../runtime/run.ts";
import { claimFile } from "./design-claim.ts";
import { type DesignOptions, type Draft, type DraftInput, draftVersion } from "./design-draft.ts";
import { deriveFrom, requirePriceCovers } from "./design-royalties.ts";

export interface PublishDesignInput extends DesignOptions {
  readonly file: FileInput;
  /** The currency of all amounts. */
  readonly currency: string;
}

export interface ReviseDesignInput extends PublishDesignInput {
  readonly design: Id<"dsgn">;
  /** Retires the version that was the newest, once the new one is complete. */
  readonly retirePrevious?: boolean | undefined;
}

export interface PublishedDesign {
  readonly design: Id<"dsgn">;
  readonly version: Id<"vers">;
  /** The stored design file. */
  readonly file: Id<"file">;
  readonly metadata: DesignMetadata;
}

export async function publishDesign(
  client: WorkflowClient,
  input: PublishDesignInput,
): Promise<PublishedDesign> {
  const request = await withDigests(client, input);
  const draft = await draftVersion(request, await client.me());
  return await client.run("design.publish", identityOf(request), (run) =>
    publishVersion(client, run, request, draft, undefined),
  );
}

/** Adds a version to a design. Options that are left out keep the values of the newest version. */
export async function reviseDesign(
  client: WorkflowClient,
  input: ReviseDesignInput,
): Promise<PublishedDesign> {
  const { design } = input;
  const request = await withDigests(client, input);
  return await client.run("design.revise", identityOf(request), async (run) => {
    // A resumed run may already have made its own version the newest.
    const head = await run.remember("previous", async () => (await requireOwnDesign(client, design)).head);
    const previous = toId("vers", head);
    const revision = await inherit(client, previous, request);
    const draft = await draftVersion(revision, await client.me());
    const published = await publishVersion(client, run, revision, draft, design);
    if (input.retirePrevious === true && (await client.require(designVersions, previous)).status === "LIVE")
      await run.submit("retire", () => op("design.retire", { version: previous }));
    return published;
  });
}

async function withDigests<Input extends PublishDesignInput>(
  client: WorkflowClient,
  input: Input,
): Promise<Input> {
  client.progress({ message: `Reading ${input.file.name}` });
  const hashed = async (it: FileInput) => ({
    ...it,
    digest: it.digest ?? (await digestOfSource(it.source, client.hasher)),
  });
  return {
    ...input,
    file: await hashed(input.file),
    licenceFile: input.licenceFile && (await hashed(input.licenceFile)),
    images: input.images && (await Promise.all(input.images.map(hashed))),
  };
}

/** Identifies files by their digests, so that a run also resumes from another directory. */
function identityOf({ file, licenceFile, images, ...options }: PublishDesignInput): unknown {
  return [options, file.name, file.digest, licenceFile?.digest, images?.map((it) => it.digest)];
}

async function publishVersion(
  client: WorkflowClient,
  run: Run,
  input: DraftInput,
  { content, publicFiles, metadata, fields }: Draft,
  revised: Id<"dsgn"> | undefined,
): Promise<PublishedDesign> {
  const checkedParents = async () => {
    if (revised !== undefined) await requireOwnDesign(client, revised);
    const derivation = await deriveFrom(client, input.parents ?? [], fields.currency);
    await requirePriceCovers(client, derivation, fields.price);
    return derivation.parents.map((it) => ({ version: it.version, bps: it.bps }));
  };
  const saltWhenUsable = await claimFile(client, run, content, async () => {
    await checkedParents();
    warnOfTolerances(client, fields.characteristics, metadata);
    if (revised === undefined) await warnOfSameTitle(client, metadata.title);
  });
  const stored: { readonly file: Id<"file">; readonly role: Attachment["role"] }[] = [];
  for (const it of publicFiles) stored.push({ file: (await storeFile(client, it, run)).id, role: it.role });
  const receipt = await run.submit("register", async () => {
    client.progress({ message: `Registering ${metadata.title}` });
    const registration = { ...fields, parents: await checkedParents(), salt: await saltWhenUsable() };
    return revised === undefined
      ? op("design.register", registration)
      : op("design.revise", { design: revised, ...registration });
  });
  const version = receipt.id("vers", "design.registered", "version");
  // A file's record shows the digest of its plaintext. If it came before the version, anyone could claim and
  // register that digest during the upload.
  const { id: file } = await storeFile(client, content, run);
  const subject = { kind: "version", id: version } as const;
  const fee = input.accessFee ? { currency: fields.currency, amount: input.accessFee } : undefined;
  // The metadata is attached last, so that the title appears in the catalogue only once the version is complete.
  const ops = [
    ...(content.isPublic === true ? [] : protect(file, { fee, restriction: input.restriction })),
    op("file.attach", { file, subject, role: "content" }),
    ...stored.toReversed().map((it) => op("file.attach", { ...it, subject })),
  ];
  for (const [at, batch] of batchesOf(ops).entries()) await run.submit(`attach ${at}`, () => batch);
  return { design: receipt.id("dsgn", "design.registered", "design"), version, file, metadata };
}

/** These operations must precede the attachment, which opens the file to licence holders. */
function protect(
  file: Id<"file">,
  { fee, restriction }: Pick<FileRecord, "fee" | "restriction">,
): readonly Op[] {
  return [
    ...(fee === undefined ? [] : [op("file.setFee", { file, fee })]),
    ...(restriction === undefined ? [] : [op("file.restrict", { file, restriction })]),
  ];
}

function warnOfTolerances(
  client: WorkflowClient,
  all: Version["characteristics"],
  { geometry }: DesignMetadata,
) {
  for (const characteristic of all) {
    const actual = geometry && dimensionOutside(characteristic, geometry.dimensions);
    if (actual !== undefined)
      client.warn(`The model's ${characteristic.code} is ${actual}, which is outside its tolerance.`);
  }
}

/** Titles are not unique, but a command that gets a shared title has to ask for an id. */
async function warnOfSameTitle(client: WorkflowClient, title: string): Promise<void> {
  // A node without an index cannot answer, and the warning is not worth failing for.
  const found = await client.api.call(searchNames, { kind: "vers", q: title }).catch(() => undefined);
  if (found === undefined || found.items.length === 0) return;
  client.warn(
    `Another design is already named ${JSON.stringify(title)}, so the title alone will not identify yours. To replace your own design, revise it instead.`,
  );
}

async function contentRecord(client: WorkflowClient, version: Id<"vers">): Promise<FileRecord | undefined> {
  const attached = (await versionFiles(client, version)).find((it) => it.role === "content");
  return attached && (await client.require(files, attached.file));
}

/** A file can be attached to only one version, so a revision stores its own records of the public files. */
async function copiesOf(client: WorkflowClient, version: Id<"vers">, role: "image" | "terms") {
  const copies: FileInput[] = [];
  for (const attached of (await versionFiles(client, version)).filter((it) => it.role === role)) {
    const { mediaType, plainDigest } = await client.require(files, attached.file);
    const bytes =
      plainDigest === undefined ? await readAttachment(client, attached, IMAGE_BYTES_MAX) : undefined;
    if (bytes === undefined)
      throw new InputError(`the previous version's ${role} file cannot be copied`, "Give the file again.");
    copies.unshift({ source: bytesSource(bytes), name: `the previous ${role} file`, mediaType });
  }
  return copies;
}

async function inherit(
  client: WorkflowClient,
  id: Id<"vers">,
  input: PublishDesignInput,
): Promise<DraftInput> {
  const previous = await client.require(designVersions, id);
  const metadata = await readMetadata(client, id);
  const content = await contentRecord(client, id);
  const policy = input.policy ?? previous.policy;
  const kept = (name: string, amount: Amount | undefined, currency = previous.currency) => {
    if (currency === input.currency || !amount) return amount;
    throw new InputError(`the previous ${name} is in ${currency}`, `Give the ${name} in ${input.currency}.`);
  };
  const fee = policy === "open" ? undefined : content?.fee;
  return {
    ...input,
    title: input.title ?? metadata?.title,
    description: input.description ?? metadata?.description,
    tags: input.tags ?? metadata?.tags,
    licence: input.licence ?? metadata?.licence,
    licenceFile:
      input.licenceFile ??
      (input.licence === undefined ? (await copiesOf(client, id, "terms"))[0] : undefined),
    images: input.images ?? (await copiesOf(client, id, "image")),
    policy,
    price: input.price ?? kept("price", previous.price),
    accessFee: input.accessFee ?? kept("access fee", fee?.amount, fee?.currency),
    restriction: content?.restriction,
    coAuthors: input.coAuthors ?? previous.authors,
    parents: input.parents ?? previous.parents,
    remix: input.remix ?? previous.remix,
    remixBps: input.remixBps ?? previous.remixBps,
    remixFloor: input.remixFloor ?? kept("remix minimum", previous.remixFloor),
    materials: input.materials ?? previous.materials,
    parts: input.parts ?? (previous.hasBill ? (await client.get(bills, id))?.lines : undefined),
    tolerances: input.tolerances ?? previous.characteristics,
    steps: input.steps ?? previous.requiredSteps,
  };
}

export interface AddDesignFileInput {
  readonly version: Id<"vers">;
  readonly file: FileInput;
}

/**
 * Adds the version's content in another format, with the fee and the restriction of the main file. If the version
 * already names the file's digest, the file is stored again and replaces a missing or unreadable one.
 */
export async function addDesignFile(
  client: WorkflowClient,
  { version: id, file }: AddDesignFileInput,
): Promise<{ readonly file: Id<"file"> }> {
  await readModel(file.name, file.source);
  const digest = file.digest ?? (await digestOfSource(file.source, client.hasher));
  return await client.run("design.addFile", [id, digest], async (run) => {
    const version = await client.require(designVersions, id);
    const upload = { ...file, digest, isPublic: version.policy === "open" };
    const role = equalBytes(digest, version.contentDigest) ? "content" : "representation";
    if (role === "content" || version.representations.some((it) => equalBytes(it, digest)))
      await requireOwnDesign(client, version.design);
    else {
      const saltWhenUsable = await claimFile(client, run, upload, () => requireCapacity(client, id));
      await run.submit("add", async () =>
        op("design.addRepresentation", { version: id, digest, salt: await saltWhenUsable() }),
      );
    }
    const stored = await storeFile(client, upload, run);
    await run.submit("attach", async () => {
      const main = upload.isPublic ? undefined : await contentRecord(client, id);
      const attach = op("file.attach", { file: stored.id, subject: { kind: "version", id }, role });
      return [...(main === undefined ? [] : protect(stored.id, main)), attach];
    });
    return { file: stored.id };
  });
}

async function requireCapacity(client: WorkflowClient, id: Id<"vers">): Promise<void> {
  if ((await requireOwnVersion(client, id)).representations.length < REPRESENTATIONS_MAX) return;
  throw new InputError(
    `the version already has ${REPRESENTATIONS_MAX} other formats`,
    "Publish a revision.",
    "LIST_FULL",
  );
}
