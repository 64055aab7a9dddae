/** The owner's control over who may read an encrypted file: grants and restrictions (F-6), and the fee (F-7). */

import { type Id, optional, trailing } from "@touchmark/core";
import {
  type Context,
  check,
  currencies,
  either,
  event,
  named,
  operation,
  readersOf,
  requireActing,
  requireNotClosed,
  withoutId,
} from "@touchmark/engine";
import { standards } from "../../records/certification.ts";
import {
  type AccessTerms,
  accessFee,
  accessTerms,
  FILE_GRANTS_MAX,
  type FileRecord,
  type FileSubject,
  fileGrantees,
  fileGrants,
  fileOwner,
  fileRestriction,
  fileSubject,
  files,
  grantedKey,
  isPartFile,
  NO_ACCESS_TERMS,
  ownerOfFile,
  subjectOwner,
} from "../../records/files.ts";
import { addGrant, granted, grantFields, keepGrantees } from "../../shared/file-access/grants.ts";

const revoked = event("file.revoked", 1105, grantFields, either(named("grantee"), ownerOfFile));
const restrictionFields = { subject: fileSubject, restriction: optional(fileRestriction) } as const;
const restricted = event("file.restricted", 1106, restrictionFields, readersOf(accessTerms, "subject"));
const feeFields = { subject: fileSubject, fee: accessFee } as const;
const feeSet = event("file.feeSet", 1107, feeFields, readersOf(accessTerms, "subject"));

export function requireOwnFile(ctx: Context, id: Id<"file">): FileRecord {
  const file = ctx.require(files, id);
  requireActing(ctx, fileOwner(ctx, file));
  check(file.status === "LIVE", "WRONG_STATUS");
  return file;
}

export function requireOwnEncryptedFile(ctx: Context, id: Id<"file">): FileRecord {
  const file = requireOwnFile(ctx, id);
  check(file.plainDigest !== undefined, "NOT_ENCRYPTED");
  return file;
}

/** D-12: an unlisted part has no owner here, so a buyer cannot charge its maker or withhold the file. */
function changeAccessTerms(ctx: Context, subject: FileSubject, change: Partial<AccessTerms>): void {
  requireActing(ctx, subjectOwner(ctx, subject));
  ctx.put(accessTerms, subject, { ...(ctx.get(accessTerms, subject) ?? NO_ACCESS_TERMS), ...change });
}

export const grant = operation({
  name: "file.grant",
  number: 1104,
  fields: { ...grantFields, copy: trailing(grantedKey) },
  who: "The file's owner",
  // Daily work, because an order shares its documents with it.
  rights: {
    staff: ["integration"],
    withApproval: ["buyer", "production", "quality"],
    session: "daily",
    essential: true,
  },
  staffCost: { counted: "A published design's or kit's file needs an approver, even for a server" },
  carriesFileKey: true,
  description:
    "Let a participant read an encrypted file without a licence, fee or restriction. For a file without custodians, `copy` carries its key. Repeating a grant replaces only that copy. The grant ends when the file's owner changes.",
  codes: ["NOT_ENCRYPTED", "LIST_FULL"],
  events: [granted],
  objects: (fields) => [fields.file],
  run(ctx, { file, grantee, copy }) {
    const record = requireOwnEncryptedFile(ctx, file);
    // I-21: this waives the licence and the fee of a published design or kit.
    if (record.attachedTo !== undefined && !isPartFile(ctx, record)) ctx.requireApproval();
    requireNotClosed(ctx, grantee);
    check(addGrant(ctx, file, ctx.acting, grantee, copy), "LIST_FULL", { max: FILE_GRANTS_MAX });
  },
});

export const revoke = operation({
  name: "file.revoke",
  number: 1105,
  fields: grantFields,
  who: "The file's owner",
  rights: { staff: ["integration"], session: "daily", essential: true },
  staffCost: { none: "It only ends another participant's access" },
  isRevocation: true,
  description: "End a grant. Requests that the grantee has already made stay valid until they expire.",
  events: [revoked],
  objects: (fields) => [fields.file],
  run(ctx, { file, grantee }) {
    requireOwnFile(ctx, file);
    ctx.require(fileGrants, { file, grantee });
    keepGrantees(ctx, file, withoutId(ctx.require(fileGrantees, file), grantee));
    ctx.emit(revoked, { file, grantee });
  },
});

export const restrict = operation({
  name: "file.restrict",
  number: 1106,
  fields: restrictionFields,
  who: "The owner of the version or kit",
  rights: { staff: ["production", "integration"], session: "daily", essential: false },
  staffCost: { approver: "It decides who can read the company's design" },
  description:
    "Release a version's model in any format, or a kit's settings, only to licence holders with a machine that is certified to a standard. With `machine`, the key is released only to the encryption key in that certificate. Omit `restriction` to lift it.",
  events: [restricted],
  objects: (fields) => [fields.subject.id],
  run(ctx, { subject, restriction }) {
    changeAccessTerms(ctx, subject, { restriction });
    if (restriction !== undefined) ctx.require(standards, restriction.standard);
    ctx.emit(restricted, { subject, restriction });
  },
});

export const setFee = operation({
  name: "file.setFee",
  number: 1107,
  fields: feeFields,
  who: "The owner of the version or kit",
  rights: { staff: ["production", "integration"], session: "daily", essential: false },
  staffCost: { approver: "It sets the price of reading the company's design" },
  description:
    "Set the fee that a licence holder pays once to read a version's model in any format, or a kit's settings. Omit `fee` to charge nothing.",
  codes: ["AMOUNT_ZERO"],
  events: [feeSet],
  objects: (fields) => [fields.subject.id],
  run(ctx, { subject, fee }) {
    changeAccessTerms(ctx, subject, { fee });
    if (fee !== undefined) {
      ctx.require(currencies, fee.currency);
      check(fee.amount > 0, "AMOUNT_ZERO");
    }
    ctx.emit(feeSet, { subject, fee });
  },
});
