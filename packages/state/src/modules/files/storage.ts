/** Registering, attaching, rekeying, replacing and removing files (F-1, F-8, F-11). */

import {
  type Digest,
  digestSchema,
  equalBytes,
  type Id,
  must,
  optional,
  type TupleOf,
  tuple,
} from "@touchmark/core";
import {
  acct,
  addCustomerStorage,
  addToCounter,
  type Context,
  chargeCustomerStorage,
  check,
  event,
  isSameId,
  limitFor,
  operation,
  type Participant,
  readersOf,
  requireActing,
  requireCustomer,
  requireVerified,
  storageUsage,
} from "@touchmark/engine";
import { designOffers, designVersions } from "../../records/designs.ts";
import {
  type Attachment,
  attachmentRole,
  attachments,
  ciphertexts,
  contentDigestOf,
  custodyFields,
  disputedOrderCounts,
  FILE_CHARGE_BYTES_MIN,
  type FileRecord,
  type FileSubject,
  fileCustody,
  fileDigests,
  fileId,
  fileRequestCounts,
  fileSize,
  fileSubject,
  files,
  isPartFile,
  machineStorageUsage,
  mediaTypeSchema,
  missingReports,
  storedFiles,
  subjectOwner,
  VERSION_IMAGES_MAX,
} from "../../records/files.ts";
import { kits } from "../../records/kits.ts";
import { serialLists } from "../../records/materials.ts";
import { keepGrantees } from "../../shared/file-access/grants.ts";
import { CUSTODY_CODES, putCustody } from "./custody.ts";
import { requireOwnEncryptedFile, requireOwnFile } from "./permissions.ts";

const MIB = 1024 * 1024;

const stored = { file: fileId, size: fileSize, digest: digestSchema } as const;
export const registered = event(
  "file.registered",
  1100,
  { ...stored, registrant: acct, plainDigest: optional(digestSchema) },
  readersOf(files, "file"),
);
export const removed = event("file.removed", 1101, stored, readersOf(files, "file"));
/** `digest` is the file's content digest. */
const attached = event(
  "file.attached",
  1102,
  { file: fileId, subject: fileSubject, role: attachmentRole, digest: digestSchema },
  readersOf(files, "file"),
);
const rekeyed = event("file.rekeyed", 1103, { file: fileId, by: acct }, readersOf(files, "file"));
const replaced = event("file.replaced", 1108, { ...stored, by: acct }, readersOf(files, "file"));

function chargeFor(size: number): number {
  return Math.max(size, FILE_CHARGE_BYTES_MIN);
}

export const registrationFields = {
  size: fileSize,
  mediaType: mediaTypeSchema,
  digest: digestSchema,
  encryption: optional(tuple({ plainDigest: digestSchema, ...custodyFields })),
} as const;

export function addFile(
  ctx: Context,
  { size, mediaType, digest, encryption }: TupleOf<typeof registrationFields>,
): Id<"file"> {
  const { acting: registrant, machine } = ctx;
  const id = ctx.newTrackedId("file");
  if (encryption !== undefined) {
    check(ctx.get(ciphertexts, { registrant, digest }) === undefined, "DUPLICATE");
    ctx.put(ciphertexts, { registrant, digest }, id);
    putCustody(ctx, id, encryption);
  }

  const summary = { registrant, size, digest, plainDigest: encryption?.plainDigest };
  const record: FileRecord = {
    ...summary,
    attachedTo: undefined,
    mediaType,
    registeredAt: ctx.now,
    status: "LIVE",
  };
  ctx.put(files, id, {
    ...record,
    ...(machine && { machine }),
    ...(encryption?.threshold === 0 && { isDirect: true }),
  });

  // F-9: a stolen machine key could otherwise redirect the lookup of one of its owner's documents.
  const lookup = { registrant, digest: contentDigestOf(record) };
  if (machine === undefined || ctx.get(fileDigests, lookup) === undefined) ctx.put(fileDigests, lookup, id);

  addToCounter(ctx, storedFiles, { digest, size }, 1);
  ctx.emit(registered, { file: id, ...summary });
  return id;
}

export function chargeStorage(ctx: Context, owner: Participant, size: number): void {
  const quota = limitFor(owner, "storageQuotaMiB", ctx.parameter("storageQuotaMiB")) * MIB;
  check(addToCounter(ctx, storageUsage, ctx.acting, chargeFor(size)) <= quota, "STORAGE_QUOTA", {
    size,
    quota,
  });
  chargeCustomerStorage(ctx, ctx.acting, chargeFor(size));
}

export const register = operation({
  name: "file.register",
  number: 1100,
  fields: registrationFields,
  who: "Any verified participant or admitted customer",
  // Essential for the documents of disputes and recalls.
  rights: {
    staff: ["buyer", "production", "warehouse", "quality", "integration"],
    session: "daily",
    essential: true,
  },
  staffCost: { none: "It uses only the company's storage quota" },
  // An import stores its lists of serial numbers and of outside partners as files.
  isImport: true,
  description:
    "Register a file, so that nodes accept its bytes. `size` and `digest` describe the stored bytes. The size counts against the `storageQuotaMiB` parameter. An encrypted file also has the digest of its plaintext and one key share per custodian, and a copy of the key for its owner. Without shares, only the owner can release the key.",
  codes: ["STORAGE_QUOTA", "CUSTOMER_STORAGE_FULL", ...CUSTODY_CODES],
  events: [registered],
  run(ctx, fields) {
    chargeStorage(ctx, requireCustomer(ctx, ctx.acting), fields.size);
    addFile(ctx, fields);
  },
});

/** F-9: machines cannot use the last tenth of their owner's quota, so stolen keys cannot lock the owner out. */
const OWNER_RESERVE_DIVISOR = 10;

export const registerTelemetry = operation({
  name: "file.registerTelemetry",
  number: 2160,
  fields: registrationFields,
  who: "A machine of a verified participant",
  rights: { staff: [], session: "never", essential: false },
  description:
    "Register a file for the machine's owner, which owns the file. One machine's files are limited by the `machineStorageMiB` parameter, and cannot use the last tenth of the owner's quota.",
  codes: ["MACHINE_STORAGE_QUOTA", ...CUSTODY_CODES],
  events: [registered],
  by: ["machine"],
  run(ctx, fields) {
    const key = { machine: must(ctx.machine, "the signing machine"), owner: ctx.acting };
    requireVerified(ctx, key.owner);
    const charge = chargeFor(fields.size);
    const quota = ctx.parameter("storageQuotaMiB") * MIB;
    const isWithinLimits =
      addToCounter(ctx, machineStorageUsage, key, charge) <= ctx.parameter("machineStorageMiB") * MIB &&
      addToCounter(ctx, storageUsage, key.owner, charge) <= quota - Math.ceil(quota / OWNER_RESERVE_DIVISOR);
    check(isWithinLimits, "MACHINE_STORAGE_QUOTA", { size: fields.size });
    addFile(ctx, fields);
  },
});

export const remove = operation({
  name: "file.remove",
  number: 1101,
  fields: { file: fileId },
  who: "The file's owner",
  rights: { staff: ["integration"], session: "scoped", essential: false },
  staffCost: { approver: "It permanently removes a file and its key shares" },
  description:
    "Remove a file with its key shares and grants, and free its storage quota. The file must not be attached, except to an unlisted part, or be part of a disputed order, and no request for it may be open to a challenge or awaiting a ruling.",
  codes: ["FILE_IN_USE"],
  events: [removed],
  objects: (fields) => [fields.file],
  run: (ctx, { file }) => removeUnusedFile(ctx, file, requireOwnFile(ctx, file)),
});

export function removeUnusedFile(ctx: Context, id: Id<"file">, file: FileRecord): void {
  const { attachedTo } = file;
  if (attachedTo !== undefined && isPartFile(ctx, file)) ctx.remove(attachments, attachedTo);
  const isAttached = attachedTo && ctx.get(attachments, attachedTo)?.some((it) => equalBytes(it.file, id));
  check(isAttached !== true && ctx.get(fileRequestCounts, id) === undefined, "FILE_IN_USE");
  check(ctx.get(serialLists, id) === undefined, "FILE_IN_USE");
  requireNoDisputedOrder(ctx, attachedTo);
  removeFile(ctx, id, file);
}

function removeFile(ctx: Context, id: Id<"file">, file: FileRecord): void {
  const { registrant, size, digest, machine } = file;
  ctx.put(files, id, { ...file, status: "REMOVED" });
  if (file.plainDigest !== undefined) {
    ctx.remove(fileCustody, id);
    ctx.remove(ciphertexts, { registrant, digest });
  }
  removeLookup(ctx, id, file);
  ctx.remove(missingReports, id);
  keepGrantees(ctx, id, []);

  addToCounter(ctx, storageUsage, registrant, -chargeFor(size));
  addCustomerStorage(ctx, registrant, -chargeFor(size));
  if (machine !== undefined) {
    addToCounter(ctx, machineStorageUsage, { machine, owner: registrant }, -chargeFor(size));
  }
  addToCounter(ctx, storedFiles, { digest, size }, -1);

  ctx.emit(removed, { file: id, size, digest });
}

function removeLookup(ctx: Context, id: Id<"file">, file: FileRecord): void {
  const lookup = { registrant: file.registrant, digest: contentDigestOf(file) };
  if (isSameId(ctx.get(fileDigests, lookup), id)) ctx.remove(fileDigests, lookup);
}

/** The owner could otherwise make the file unreadable after the buyer has checked it. */
function requireNotOnOffer(ctx: Context, subject: FileSubject | undefined): void {
  if (subject?.kind !== "version") return;
  const offer = ctx.get(designOffers, ctx.require(designVersions, subject.id).design);
  check(offer === undefined || ctx.now > offer.until, "WRONG_STATUS", { reason: "the design is on offer" });
}

/** A version keeps the bytes of its files while it is contested or on offer. */
function requireUndisputedOwnership(ctx: Context, subject: FileSubject | undefined): void {
  requireNotOnOffer(ctx, subject);
  const isContested =
    subject?.kind === "version" && ctx.require(designVersions, subject.id).status === "CONTESTED";
  check(!isContested, "WRONG_STATUS", { reason: "the version is contested" });
}

function requireNoDisputedOrder(ctx: Context, subject: FileSubject | undefined): void {
  const isDisputed = subject !== undefined && ctx.get(disputedOrderCounts, subject) !== undefined;
  check(!isDisputed, "WRONG_STATUS", { reason: "an order for the file's version or kit is disputed" });
}

/** The content digests that the subject allows in each role. Only the metadata file names the images. */
function digestsByRole(
  ctx: Context,
  subject: FileSubject,
  offered: Digest,
): Partial<Record<Attachment["role"], readonly (Digest | undefined)[]>> {
  if (subject.kind === "kit") {
    const kit = ctx.require(kits, subject.id);
    return { settings: [kit.settingsDigest], report: [kit.reportDigest] };
  }
  const version = ctx.require(designVersions, subject.id);
  return {
    content: [version.contentDigest],
    representation: version.representations,
    metadata: [version.metaDigest],
    image: [offered],
    listing: [offered],
    terms: [version.termsDigest],
    process: [version.processDigest],
  };
}

export const attach = operation({
  name: "file.attach",
  number: 1102,
  fields: { file: fileId, subject: fileSubject, role: attachmentRole },
  who: "The owner of both the file and the product or kit",
  rights: { staff: ["production", "integration"], session: "daily", essential: false },
  staffCost: { approver: "It offers the file to everyone with a licence" },
  description:
    "Attach a file to a part, design or kit, whose owner then controls it. The digest of the file's plaintext must be the one on record for `role`. The file replaces any other with the same role and digest. The version must not be contested or on offer.",
  codes: ["ATTACHMENT_MISMATCH", "LIST_FULL"],
  events: [attached],
  objects: ({ file, subject }) => [file, subject.id],
  run(ctx, { file: id, subject, role }) {
    const file = requireOwnFile(ctx, id);
    const digest = contentDigestOf(file);
    const allowed = digestsByRole(ctx, subject, digest)[role] ?? [];
    requireActing(ctx, subjectOwner(ctx, subject));
    check(file.attachedTo === undefined, "WRONG_STATUS");
    requireUndisputedOwnership(ctx, subject);

    const isHidden = file.plainDigest !== undefined && (role === "metadata" || role === "image");
    check(!isHidden && allowed.some((it) => isSameId(it, digest)), "ATTACHMENT_MISMATCH");

    const others = (ctx.get(attachments, subject) ?? []).filter(
      (it) => it.role !== role || (role !== "listing" && !equalBytes(it.digest, digest)),
    );
    check(others.filter((it) => it.role === role).length < VERSION_IMAGES_MAX, "LIST_FULL");

    ctx.put(attachments, subject, [...others, { role, digest, file: id }]);
    ctx.put(files, id, { ...file, attachedTo: subject });
    ctx.emit(attached, { file: id, subject, role, digest });
  },
});

export const rekey = operation({
  name: "file.rekey",
  number: 1103,
  fields: { file: fileId, ...custodyFields },
  who: "The file's owner",
  rights: { staff: [], session: "scoped", essential: false },
  carriesFileKey: true,
  description:
    "Replace the key shares and the owner's copy of the key of an encrypted file, for example after the validators changed. The key and the stored bytes stay the same. The file's design must not be on offer.",
  codes: ["NOT_ENCRYPTED", "CUSTODIANS_FIXED", ...CUSTODY_CODES],
  events: [rekeyed],
  objects: (fields) => [fields.file],
  run(ctx, { file: id, ...custody }) {
    const { attachedTo, isDirect = false } = requireOwnEncryptedFile(ctx, id);
    requireNotOnOffer(ctx, attachedTo);
    // F-13: dropping the shares would not take the key from the custodians that have had them.
    check(isDirect === (custody.shares.length === 0), "CUSTODIANS_FIXED");
    putCustody(ctx, id, custody);
    ctx.emit(rekeyed, { file: id, by: ctx.acting });
  },
});

/** The fields of a record that describe its stored bytes and who pays for them. */
function storageOf({ registrant, size, digest, machine, isDirect }: FileRecord) {
  return { registrant, size, digest, machine, isDirect };
}

/** F-11: the new bytes are a file of their own until now, so the old ones outlive an interrupted upload. */
export const replace = operation({
  name: "file.replace",
  number: 1108,
  fields: { file: fileId, replacement: fileId },
  who: "The owner of both files",
  rights: { staff: [], session: "scoped", essential: true },
  description:
    "Give an encrypted file the bytes and the key of `replacement`, which has the same contents under another key. The file keeps its id, grants and access log. `replacement` is removed, and nodes delete the old bytes. The file must not be challenged, contested, on offer or part of a disputed order.",
  codes: ["NOT_ENCRYPTED", "REPLACEMENT_MISMATCH", "CUSTODIANS_FIXED"],
  events: [replaced, removed],
  objects: ({ file, replacement }) => [file, replacement],
  run(ctx, { file: id, replacement }) {
    const old = requireOwnEncryptedFile(ctx, id);
    const fresh = requireOwnEncryptedFile(ctx, replacement);
    const isCopy = !equalBytes(id, replacement) && isSameId(old.plainDigest, fresh.plainDigest);
    check(isCopy && fresh.attachedTo === undefined, "REPLACEMENT_MISMATCH");
    check(fresh.isDirect ? !isPartFile(ctx, old) : !old.isDirect, "CUSTODIANS_FIXED");
    requireUndisputedOwnership(ctx, old.attachedTo);
    requireNoDisputedOrder(ctx, old.attachedTo);
    check(!ctx.get(fileRequestCounts, id)?.challenged, "WRONG_STATUS", { reason: "the file is challenged" });

    const { registrant, size, digest } = fresh;
    removeLookup(ctx, id, old);
    ctx.remove(missingReports, id);
    ctx.put(files, id, { ...old, ...storageOf(fresh), registeredAt: ctx.now });
    ctx.put(fileCustody, id, ctx.require(fileCustody, replacement));
    ctx.put(ciphertexts, { registrant, digest }, id);
    ctx.put(fileDigests, { registrant, digest: contentDigestOf(fresh) }, id);

    removeFile(ctx, replacement, { ...fresh, ...storageOf(old) });
    ctx.emit(replaced, { file: id, size, digest, by: ctx.acting });
  },
});
