/** Publishes a design, a revision of a design, or another file of a version. */

import { searchNames } from "@touchmark/api";
import { InputError, op } from "@touchmark/client";
import {
  bytesSource,
  type DesignMetadata,
  dimensionOutside,
  type FileInput,
  formatOf,
  formatShare,
  IMAGE_BYTES_MAX,
} from "@touchmark/client/files";
import { readAttachment } from "@touchmark/client/light";
import { type Amount, equalBytes, type Id, toId } from "@touchmark/core";
import {
  type Attachment,
  accessTerms,
  bills,
  designs,
  designVersions,
  type FileRecord,
  files,
  REPRESENTATIONS_MAX,
  type Version,
} from "@touchmark/state";
import { task } from "../../declarations/task.ts";
import { amountEntry } from "../../fields/entries.ts";
import { field } from "../../fields/field.ts";
import { requireNotPart, requireOwnDesign, requireOwnVersion } from "../../records/design-lookup.ts";
import { readMetadata, versionFiles } from "../../records/design-metadata.ts";
import { readProcess } from "../../records/process.ts";
import { batchesOf } from "../../runtime/batches.ts";
import type { TaskClient } from "../../runtime/client.ts";
import type { Run } from "../../runtime/run.ts";
import { moneyLine } from "../../runtime/summary.ts";
import { readConfidential, storeConfidential } from "../../shared/files/confidential.ts";
import { documentDigest } from "../../shared/files/documents.ts";
import { storeFile } from "../../shared/files/store-file.ts";
import { claimFile } from "./design-claim.ts";
import { type Draft, type DraftInput, draftVersion } from "./design-draft.ts";
import { designField, isOwner, ownDesignField, versionReport } from "./design-fields.ts";
import { DESIGN_FILE, DESIGN_OPTIONS } from "./design-options.ts";
import { deriveFrom, requirePriceCovers } from "./design-royalties.ts";

export interface PublishedDesign {
  readonly design: Id<"dsgn">;
  readonly version: Id<"vers">;
  /** The stored design file. */
  readonly file: Id<"file">;
  readonly metadata: DesignMetadata;
}

export const createDesign = task({
  name: "design.create",
  operations: ["design.register", "file.attach", "design.claim", "file.setFee", "file.restrict"],
  audience: ["designer"],
  title: "Publish a design",
  summary: "Publish a design file in the catalogue",
  details:
    "The file is encrypted before it reaches a node, unless the policy is open. If publishing is interrupted, repeat it unchanged to resume.",
  examples: [
    'hub.stl --title "Wheel hub" --price 2.50 --material PLA=10g..60g --as ada',
    'hub2.stl --title "Light hub" --remix-of "Wheel hub" --price 3 --as ben',
  ],
  input: {
    file: DESIGN_FILE,
    ...DESIGN_OPTIONS,
    confirmsTerms: field.provided<boolean>("Confirm the terms", () => undefined).optional(),
  },
  async execute(client, input, run) {
    const draft = await draftVersion(client, input);
    if (input.confirmsTerms && !(await run.isSigned("claim"))) {
      await confirmTerms(client, draft, input.accessFee);
    }
    return await publishVersion(client, run, input, draft, undefined);
  },
  report: ({ result }) =>
    versionReport(result.version, `Published ${JSON.stringify(result.metadata.title)}.`),
  output: (out) => ({
    design: out.id("Design", "dsgn", (it) => it.result.design),
    version: out.id("Version", "vers", (it) => it.result.version),
    file: out.id("File", "file", (it) => it.result.file),
  }),
});

/** Publishing takes several transactions, and a review of the first one shows only a digest. This covers all of them. */
async function confirmTerms(client: TaskClient, { metadata, fields }: Draft, accessFee: Amount | undefined) {
  const { policy, price, currency, remix, remixBps } = fields;
  await client.confirmNow({
    title: `Publish ${metadata.title}`,
    lines: [
      { label: "Access", value: policy },
      await moneyLine(client, "Royalty per unit", price, currency),
      ...(accessFee ? [await moneyLine(client, "Access fee", accessFee, currency)] : []),
      {
        label: "Who may remix",
        value: { open: "any designer", approval: "designers that you approve", none: "nobody" }[remix],
      },
      ...(remix === "none" ? [] : [{ label: "Your share of a remix", value: formatShare(remixBps) }]),
    ],
    notes: [
      "You sign a claim to the file first. Further transactions store the files and register these terms.",
    ],
  });
}

export const reviseDesign = task({
  name: "design.revise",
  operations: [
    "design.revise",
    "design.retire",
    "file.attach",
    "design.claim",
    "file.setFee",
    "file.restrict",
  ],
  audience: ["designer"],
  title: "New version",
  summary: "Publish a new version of your design",
  details: "Values that you leave out are those of the newest version. Licences are for one version only.",
  examples: ['"Wheel hub" hub-v2.stl --retire-previous --as ada'],
  input: {
    version: designField(
      (it, viewer) => it.part === undefined && it.status !== "CONTESTED" && isOwner(it, viewer),
    ),
    file: DESIGN_FILE,
    retirePrevious: field.flag(
      "Retire the previous version",
      "Stop new orders of the previous version. Existing orders continue",
    ),
    ...DESIGN_OPTIONS,
  },
  initial: { from: "version", read: inheritedEntries },
  async execute(client, input, run) {
    await requireNotPart(client, input.version);
    const { design } = await client.require(designVersions, input.version);
    // A resumed run may already have made its own version the newest.
    const head = await run.remember("previous", async () => (await requireOwnDesign(client, design)).head);
    const previous = toId("vers", head);
    const revision = await inherit(client, previous, input);
    const draft = await draftVersion(client, revision);
    const published = await publishVersion(client, run, revision, draft, design);
    if (input.retirePrevious && (await client.require(designVersions, previous)).status === "LIVE") {
      await run.submit("retire", () => op("design.retire", { version: previous }));
    }
    return published;
  },
  async report({ client, result }) {
    const { seq } = await client.require(designVersions, result.version);
    return versionReport(
      result.version,
      `Published version ${seq} of ${JSON.stringify(result.metadata.title)}.`,
    );
  },
  output: (out) => ({
    design: out.id("Design", "dsgn", (it) => it.result.design),
    version: out.id("Version", "vers", (it) => it.result.version),
    file: out.id("File", "file", (it) => it.result.file),
  }),
});

async function publishVersion(
  client: TaskClient,
  run: Run,
  input: DraftInput,
  { content, publicFiles, metadata, listing, fields }: Draft,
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
    if (listing && input.steps?.length) {
      client.warn(
        "A code name does not hide the steps. Validators, and anyone with a unit's label, can read them.",
      );
    }
    if (revised === undefined) await warnOfSameTitle(client, metadata.title);
  });

  const stored: { readonly file: Id<"file">; readonly role: Attachment["role"] }[] = [];
  for (const publicFile of publicFiles) {
    const { id } = await storeFile(client, publicFile, run);
    stored.push({ file: id, role: publicFile.role });
  }
  if (listing) {
    const { id } = await storeConfidential(client, run, listing, []);
    stored.push({ file: id, role: "listing" });
  }

  const receipt = await run.submit("register", async () => {
    client.progress({ message: `Registering ${metadata.title}` });
    const registration = { ...fields, parents: await checkedParents(), salt: await saltWhenUsable() };
    return revised === undefined
      ? op("design.register", registration)
      : op("design.revise", { design: revised, ...registration });
  });
  const { design, version } = receipt.event("design.registered");

  // A file's record shows the digest of its plaintext. If it came before the version, anyone could claim and
  // register that digest during the upload.
  const { id: file } = await storeFile(client, content, run);

  const subject = { kind: "version", id: version } as const;
  const fee = input.accessFee ? { currency: fields.currency, amount: input.accessFee } : undefined;
  const { restriction } = input;
  // The terms precede the attachment, which opens the file to licence holders.
  // The metadata is attached last, so that the title appears in the catalogue only once the version is complete.
  const ops = [
    ...(fee === undefined ? [] : [op("file.setFee", { subject, fee })]),
    ...(restriction === undefined ? [] : [op("file.restrict", { subject, restriction })]),
    op("file.attach", { file, subject, role: "content" }),
    ...stored.toReversed().map((it) => op("file.attach", { ...it, subject })),
  ];
  for (const [at, batch] of batchesOf(ops).entries()) await run.submit(`attach ${at}`, () => batch);

  return { design, version, file, metadata };
}

function warnOfTolerances(client: TaskClient, all: Version["characteristics"], { geometry }: DesignMetadata) {
  for (const characteristic of all) {
    const actual = geometry && dimensionOutside(characteristic, geometry.dimensions);
    if (actual !== undefined) {
      client.warn(`The model's ${characteristic.code} is ${actual}, which is outside its tolerance.`);
    }
  }
}

/** Titles are not unique, but a command that gets a shared title has to ask for an id. */
async function warnOfSameTitle(client: TaskClient, title: string): Promise<void> {
  // A node without an index cannot answer, and the warning is not worth failing for.
  const found = await client.api.call(searchNames, { kind: "vers", q: title }).catch(() => undefined);
  if (found === undefined || found.items.length === 0) return;
  client.warn(
    `Another design is already named ${JSON.stringify(title)}, so the title alone will not identify yours. To replace your own design, revise it instead.`,
  );
}

async function contentRecord(client: TaskClient, version: Id<"vers">): Promise<FileRecord | undefined> {
  const attached = (await versionFiles(client, version)).find((it) => it.role === "content");
  return attached && (await client.require(files, attached.file));
}

/** A file can be attached to only one version, so a revision stores its own records of the public files. */
async function copyPublicFiles(client: TaskClient, version: Id<"vers">, role: "image" | "terms") {
  const copies: FileInput[] = [];
  for (const attached of (await versionFiles(client, version)).filter((it) => it.role === role)) {
    const { mediaType, plainDigest } = await client.require(files, attached.file);
    const bytes =
      plainDigest === undefined ? await readAttachment(client, attached, IMAGE_BYTES_MAX) : undefined;
    if (bytes === undefined) {
      throw new InputError(`the previous version's ${role} file cannot be copied`, "Give the file again.");
    }
    copies.unshift({ source: bytesSource(bytes), name: `the previous ${role} file`, mediaType });
  }
  return copies;
}

async function inheritListing(
  client: TaskClient,
  id: Id<"vers">,
  input: DraftInput,
  metadata: DesignMetadata | undefined,
) {
  const hidden = (await versionFiles(client, id)).find((it) => it.role === "listing");
  // A revision that is no longer private must not publish the confidential text by default.
  const listing =
    hidden && input.policy === "private" ? await readConfidential(client, hidden.file) : undefined;
  return {
    codeName: input.codeName ?? (listing && metadata?.title),
    title: input.title ?? listing?.["title"] ?? metadata?.title,
    description: input.description ?? listing?.["description"] ?? metadata?.description,
    tags: input.tags ?? listing?.["tags"]?.split(",") ?? metadata?.tags,
  };
}

async function inherit(client: TaskClient, id: Id<"vers">, input: DraftInput): Promise<DraftInput> {
  const previous = await client.require(designVersions, id);
  const metadata = await readMetadata(client, id);
  const content = await contentRecord(client, id);
  const policy = input.policy ?? previous.policy;

  const kept = (name: string, amount: Amount | undefined, currency = previous.currency) => {
    if (currency === input.currency || !amount) return amount;
    throw new InputError(`the previous ${name} is in ${currency}`, `Give the ${name} in ${input.currency}.`);
  };

  const terms = policy === "open" ? undefined : await client.get(accessTerms, { kind: "version", id });
  // The other formats state their own unit.
  const isStillStl = metadata?.file.format === "stl" && formatOf(input.file.name) === "stl";

  return {
    ...input,
    unit: input.unit ?? (isStillStl ? metadata.file.unit : undefined),
    isDirect: input.isDirect || (policy !== "open" && content?.isDirect === true),
    ...(await inheritListing(client, id, { ...input, policy }, metadata)),
    licence: input.licence ?? metadata?.licence,
    licenceFile:
      input.licenceFile ??
      (input.licence === undefined ? (await copyPublicFiles(client, id, "terms"))[0] : undefined),
    images: input.images ?? (await copyPublicFiles(client, id, "image")),
    policy,
    price: input.price ?? kept("price", previous.price),
    accessFee: input.accessFee ?? kept("access fee", terms?.fee?.amount, terms?.fee?.currency),
    restriction: terms?.restriction,
    coAuthors: input.coAuthors ?? previous.authors,
    parents: input.parents ?? previous.parents,
    remix: input.remix ?? previous.remix,
    remixBps: input.remixBps ?? previous.remixBps,
    remixFloor: input.remixFloor ?? kept("remix minimum", previous.remixFloor),
    keptLines: (await client.get(bills, id))?.lines.filter(
      ({ item }) => (item.kind === "class" ? input.materials : input.parts) === undefined,
    ),
    tolerances: input.tolerances ?? previous.characteristics,
    steps: input.steps ?? (await readProcess(client, id)),
  };
}

/** The listing and the terms that a new version inherits from the newest one. A confidential listing is not opened. */
async function inheritedEntries(client: TaskClient, version: Id<"vers">) {
  const { design } = await client.require(designVersions, version);
  const { head } = await client.require(designs, design);
  const id = toId("vers", head);
  const { price, currency, policy, remix, remixBps, remixFloor } = await client.require(designVersions, id);

  const metadata = await readMetadata(client, id);
  const listing = policy === "private" ? undefined : metadata;
  return {
    title: listing?.title,
    description: listing?.description,
    tags: listing?.tags,
    licence: metadata?.licence,
    price: await amountEntry(client, price, currency),
    policy,
    remix,
    remixBps: formatShare(remixBps),
    remixFloor: remixFloor === undefined ? undefined : await amountEntry(client, remixFloor, currency),
  };
}

export const addDesignFile = task({
  name: "design.add-file",
  operations: ["design.addRepresentation", "file.attach", "design.claim"],
  audience: ["designer"],
  title: "Add a file",
  summary: "Add the same model in another file format",
  details:
    "The version's fee and restriction cover the file, which gets the main file's kind of key custody. A file that the version already has is stored again, to replace a lost copy.",
  examples: ['"Wheel hub" hub.step --as ada'],
  input: { version: ownDesignField((it) => it.part === undefined), file: DESIGN_FILE },
  async execute(client, { version: id, file }, run) {
    await requireNotPart(client, id);
    await client.readModel(file);

    const digest = await documentDigest(file);
    const version = await client.require(designVersions, id);
    const { isDirect } = (await contentRecord(client, id)) ?? {};
    const upload = { ...file, digest, isPublic: version.policy === "open", isDirect };
    const role = equalBytes(digest, version.contentDigest) ? "content" : "representation";

    if (role === "content" || version.representations.some((it) => equalBytes(it, digest))) {
      await requireOwnDesign(client, version.design);
    } else {
      const saltWhenUsable = await claimFile(client, run, upload, () => requireCapacity(client, id));
      await run.submit("add", async () =>
        op("design.addRepresentation", { version: id, digest, salt: await saltWhenUsable() }),
      );
    }

    const stored = await storeFile(client, upload, run);
    await run.submit("attach", () =>
      op("file.attach", { file: stored.id, subject: { kind: "version", id }, role }),
    );
    return { file: stored.id };
  },
  report: ({ input, shown }) => ({
    ...versionReport(input.version, `Added ${shown.file} to ${shown.version}.`),
  }),
  output: (out) => ({ file: out.id("File", "file", (it) => it.result.file) }),
});

async function requireCapacity(client: TaskClient, id: Id<"vers">): Promise<void> {
  if ((await requireOwnVersion(client, id)).representations.length < REPRESENTATIONS_MAX) return;
  throw new InputError(
    `the version already has ${REPRESENTATIONS_MAX} other formats`,
    "Publish a revision.",
    "LIST_FULL",
  );
}
