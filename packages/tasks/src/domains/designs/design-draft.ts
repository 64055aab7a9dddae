/** Turns what a designer asks for into the files and the ledger fields of a version. It signs nothing. */

import { InputError } from "@touchmark/client";
import {
  bytesSource,
  characteristicOf,
  type DesignImage,
  type DesignMetadata,
  digestOfSource,
  encodeMetadata,
  encodeProcess,
  type FileInput,
  formatOf,
  formatShare,
  type Geometry,
  imageMediaType,
  inMillimetres,
  likelyUnit,
  METADATA_MEDIA_TYPE,
  type Mesh,
  MODEL_FORMATS,
  machineSteps,
  type ProcessStep,
  parseProcess,
  renderThumbnail,
} from "@touchmark/client/files";
import { mediaTypeOf } from "@touchmark/client/text";
import {
  Amount,
  bytesToKey,
  type Digest,
  equalBytes,
  type Id,
  isRejection,
  portableHasher,
  utf8Length,
  ZERO_DIGEST,
} from "@touchmark/core";
import {
  type AccessTerms,
  type Attachment,
  AUTHORS_MAX,
  BILL_LINES_MAX,
  BILL_PARTS_MAX,
  type BillLines,
  BPS,
  CHARACTERISTICS_MAX,
  installedLine,
  materialLine,
  REQUIRED_STEPS_MAX,
  VERSION_PARENTS_MAX,
  type Version,
} from "@touchmark/state";
import type { TaskClient } from "../../runtime/client.ts";
import type { ConfidentialValues } from "../../shared/files/confidential.ts";
import type { ClaimedFile } from "./design-claim.ts";
import { type DesignOptions, REMIX_BPS_DEFAULT } from "./design-options.ts";

export interface DraftInput extends DesignOptions {
  readonly file: FileInput;
  readonly currency: string;
  /** Carried over from the previous version. */
  readonly restriction?: AccessTerms["restriction"];
  /** The lines of the previous version's bill that `materials` and `parts` do not replace. */
  readonly keptLines?: BillLines | undefined;
}

/** The limit of the ledger's schemas for the names of materials, characteristics and steps. */
const NAME_BYTES_MAX = 32;

interface DraftFile extends ClaimedFile {
  readonly role: Attachment["role"];
}

export interface Draft {
  readonly content: DraftFile;
  /** The metadata, the bill of process, the images and the licence's text. */
  readonly publicFiles: readonly DraftFile[];
  readonly metadata: DesignMetadata;
  /** F-15: what the metadata of a design with a code name leaves out. */
  readonly listing: ConfidentialValues | undefined;
  readonly fields: ReturnType<typeof fieldsOf>;
}

async function measureDesign(client: TaskClient, { file, unit: confirmed }: DraftInput) {
  const format = formatOf(file.name);
  const model = await client.readModel(file);
  const { measurements, mesh } = model;
  if (measurements === undefined) {
    if (MODEL_FORMATS.includes(format)) {
      client.warn(
        `The design gets no automatic price, because ${file.name} cannot be measured: ${model.reason}.`,
      );
    }
    return { stated: { format }, geometry: undefined, mesh };
  }

  const unit = confirmed ?? measurements.unit ?? "mm";
  const geometry = inMillimetres(measurements, unit);
  if (confirmed === undefined && likelyUnit(measurements) !== unit) {
    client.warn(`${file.name} is very small in millimetres. If it has another unit, give that unit.`);
  }
  return { stated: { format, ...(unit !== "mm" && { unit }) }, geometry, mesh };
}

async function picturesOf(
  client: TaskClient,
  input: DraftInput,
  mesh: Mesh | undefined,
): Promise<readonly FileInput[]> {
  const { images = [], withoutPicture, policy } = input;
  if (images.length > 0 || withoutPicture || policy === "private" || mesh === undefined) return images;
  const render = client.options.parsers?.renderThumbnail ?? renderThumbnail;
  // A valid model can be too complex to draw.
  const png = await render(mesh).catch(() => undefined);
  return png === undefined ? [] : [{ name: "the rendered picture", source: bytesSource(png) }];
}

export async function draftVersion(client: TaskClient, input: DraftInput): Promise<Draft> {
  const { file, licenceFile, codeName, policy = "licensed" } = input;
  const isDirect = input.isDirect || codeName !== undefined;
  requireConsistentAccess(input, policy, isDirect);

  const publisher = await client.me();
  const { stated, geometry, mesh } = await measureDesign(client, input);
  const content = { ...(await withDigest(file, "content")), isPublic: policy === "open", isDirect };
  const images = await draftImages(await picturesOf(client, input, mesh));
  const terms = licenceFile === undefined ? [] : [await withDigest(licenceFile, "terms")];
  requireNoPublicCopy(content, [...images, ...terms]);

  const name = safeFileName(file.name);
  const complete: DesignMetadata = {
    title: (input.title ?? name.replace(/\.[^.]*$/, "")).trim(),
    description: (input.description ?? "").replaceAll("\r\n", "\n").trim(),
    tags: [...new Set(input.tags?.map((it) => it.trim().toLowerCase()))],
    licence: input.licence ?? (policy === "open" ? "unspecified" : "proprietary"),
    images: images.map(({ digest, mediaType }) => ({ digest, mediaType })),
    file: { name, ...stated },
    ...(geometry === undefined ? {} : { geometry }),
  };
  const { metadata, listing } = applyCodeName(complete, codeName);
  const metadataFile = metadataFileOf(metadata);

  const process = processFilesOf(input.steps ?? []);
  const digests = {
    contentDigest: content.digest,
    metaDigest: metadataFile.digest,
    processDigest: process[0]?.digest,
    termsDigest: terms[0]?.digest,
  };
  const fields = fieldsOf({ ...input, licence: metadata.licence, policy }, publisher, digests, geometry);
  return {
    content,
    publicFiles: [metadataFile, ...process, ...images, ...terms],
    metadata,
    listing,
    fields,
  };
}

function requireConsistentAccess(input: DraftInput, policy: Version["policy"], isDirect: boolean): void {
  if (input.codeName !== undefined && (policy !== "private" || input.images?.length)) {
    throw new InputError(
      "a code name is for a private design without pictures",
      "Choose that access, and remove any pictures.",
    );
  }
  if (isDirect && policy === "open") {
    throw new InputError(
      "an open design's file is public, so it has no key to keep",
      "Choose the policy licensed.",
    );
  }
}

/** Pictures with the same digest count once. */
async function draftImages(pictures: readonly FileInput[]): Promise<(DraftFile & DesignImage)[]> {
  const images = new Map<string, DraftFile & DesignImage>();
  for (const image of pictures) {
    const mediaType = await imageMediaType(image.name, image.source);
    const draft = { ...(await withDigest(image, "image")), mediaType };
    images.set(bytesToKey(draft.digest), draft);
  }
  return [...images.values()];
}

function requireNoPublicCopy(content: DraftFile, publicFiles: readonly DraftFile[]): void {
  // Storing a public copy would also reveal the digest before the claim can be used.
  const copy = publicFiles.find((it) => equalBytes(it.digest, content.digest));
  if (copy !== undefined) {
    throw new InputError(
      `${copy.name} is the design file itself`,
      "Images and licences are public. Use another file.",
    );
  }
}

/** The last part of a path, without colons, leading dots and surrounding whitespace. */
function safeFileName(path: string): string {
  const name = path.split(/[/\\]/).at(-1) ?? "";
  return name
    .replaceAll(":", "_")
    .replace(/^[.\s]+/, "")
    .trimEnd();
}

function applyCodeName(
  metadata: DesignMetadata,
  codeName: string | undefined,
): Pick<Draft, "metadata" | "listing"> {
  if (codeName === undefined) return { metadata, listing: undefined };
  const { title, description, tags, licence } = metadata;
  const file = { ...metadata.file, name: `design.${metadata.file.format}` };
  return {
    metadata: { title: codeName.trim(), description: "", tags: [], licence, images: [], file },
    listing: { title, description, tags: tags.join(", ") },
  };
}

async function withDigest(file: FileInput, role: DraftFile["role"]): Promise<DraftFile> {
  return { ...file, role, isPublic: true, digest: file.digest ?? (await digestOfSource(file.source)) };
}

function metadataFileOf(metadata: DesignMetadata): DraftFile {
  const bytes = encodeMetadata(metadata);
  if (isRejection(bytes)) throw new InputError(`${bytes.data["reason"]}`, "Correct it and publish again.");
  const file = { source: bytesSource(bytes), name: "the catalogue entry", mediaType: METADATA_MEDIA_TYPE };
  return { ...file, role: "metadata", isPublic: true, digest: portableHasher.sha256(bytes) };
}

/** The version's record already holds a process that has only the names of machine steps. */
function processFilesOf(steps: readonly ProcessStep[]): readonly DraftFile[] {
  checkNames(
    "step",
    steps.map((it) => it.name),
    REQUIRED_STEPS_MAX,
  );
  if (steps.every((it) => it.by === "machine" && it.needs === undefined)) return [];
  const bytes = encodeProcess(steps);
  const parsed = parseProcess(bytes);
  if (isRejection(parsed)) throw new InputError(`${parsed.data["reason"]}`, "Correct the steps.");
  const file = { source: bytesSource(bytes), name: "the bill of process", mediaType: "text/plain" };
  return [{ ...file, role: "process", isPublic: true, digest: portableHasher.sha256(bytes) }];
}

interface Digests {
  readonly contentDigest: Digest;
  readonly metaDigest: Digest;
  readonly processDigest: Digest | undefined;
  readonly termsDigest: Digest | undefined;
}

function fieldsOf(
  input: DraftInput & { readonly licence: string; readonly policy: Version["policy"] },
  publisher: Id<"acct">,
  digests: Digests,
  geometry: Geometry | undefined,
) {
  const { file, policy, currency, materials = [], steps = [], parents = [] } = input;
  const price = input.price ?? (policy === "open" ? Amount.of(0) : undefined);
  if (price === undefined) {
    throw new InputError(
      "the design has no price",
      "Give a price, which is the royalty per unit. It can be 0.",
    );
  }
  if (policy === "open" && (input.accessFee ?? 0) > 0) {
    throw new InputError(
      "an open design's file is public, so it cannot have an access fee",
      "Choose the policy licensed.",
    );
  }

  const characteristics = (input.tolerances ?? []).map((it) => characteristicOf(it, geometry?.dimensions));
  checkNames(
    "material",
    materials.map((it) => it.class),
    BILL_LINES_MAX,
  );
  checkNames(
    "tolerance",
    characteristics.map((it) => it.code),
    CHARACTERISTICS_MAX,
  );
  checkIds(
    "remixed design",
    parents.map((it) => it.version),
    VERSION_PARENTS_MAX,
  );

  return {
    ...digests,
    bill: billOf(input),
    mediaType: file.mediaType ?? mediaTypeOf(file.name),
    termsDigest: digests.termsDigest ?? ZERO_DIGEST,
    termsCode: input.licence,
    authors: authorsOf(input.coAuthors ?? [], publisher),
    remix: input.remix ?? (policy === "private" ? "none" : "open"),
    remixBps: input.remixBps ?? (price === 0 ? 0 : REMIX_BPS_DEFAULT),
    remixFloor: input.remixFloor,
    policy,
    currency,
    price,
    characteristics,
    requiredSteps: machineSteps(steps),
  };
}

function billOf({ materials = [], parts = [], keptLines = [] }: DraftInput): BillLines | undefined {
  checkCount(
    "part",
    parts.reduce((sum, it) => sum + it.quantity, 0),
    BILL_PARTS_MAX,
  );
  checkIds(
    "part",
    parts.map((it) => it.version),
    BILL_PARTS_MAX,
  );
  const lines = [...keptLines, ...materials.map(materialLine), ...parts.map(installedLine)];
  checkCount("bill line", lines.length, BILL_LINES_MAX);
  return lines.length === 0 ? undefined : lines;
}

function checkIds(noun: string, ids: readonly Uint8Array[], max: number): void {
  checkCount(noun, ids.length, max);
  if (new Set(ids.map(bytesToKey)).size < ids.length) {
    throw new InputError(`the same ${noun} is given twice`, "Give each one once.");
  }
}

function checkCount(noun: string, count: number, max: number): void {
  if (count > max) throw new InputError(`there are ${count} ${noun}s`, `A version can have at most ${max}.`);
}

function checkNames(noun: string, names: readonly string[], max: number): void {
  checkCount(noun, names.length, max);
  for (const [at, name] of names.entries()) {
    const subject = `the ${noun} ${JSON.stringify(name)}`;
    if (names.indexOf(name) < at) throw new InputError(`${subject} is given twice`, "Give each one once.");
    if (name === "" || utf8Length(name) > NAME_BYTES_MAX) {
      throw new InputError(`${subject} has an invalid name`, `Use 1 to ${NAME_BYTES_MAX} bytes.`);
    }
  }
}

function authorsOf(named: Version["authors"], publisher: Id<"acct">): Version["authors"] {
  const total = named.reduce((sum, it) => sum + it.bps, 0);
  const isNamed = named.some((it) => equalBytes(it.payee, publisher));
  if (total > BPS || (isNamed && total < BPS) || named.some((it) => it.bps === 0)) {
    throw new InputError(
      `the authors' shares are ${named.map((it) => formatShare(it.bps)).join(", ")}`,
      "Give each co-author a share above 0%, and at most 100% in total. You get the rest.",
    );
  }
  const authors = total < BPS ? [...named, { payee: publisher, bps: BPS - total }] : named;
  checkIds(
    "author",
    authors.map((it) => it.payee),
    AUTHORS_MAX,
  );
  return authors;
}
