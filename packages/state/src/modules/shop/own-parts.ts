/** D-12: a buyer registers its own encrypted file as an unlisted part, and orders it. */
import { Amount, concatBytes, equalBytes, type Id, must } from "@touchmark/core";
import {
  acct,
  addDependent,
  BPS,
  type Context,
  chainDigest,
  check,
  currencies,
  currencyCode,
  event,
  fundAccount,
  named,
  operation,
  requireActing,
  requireCustomer,
  staffActions,
  staffOf,
} from "@touchmark/engine";
import { designs, designVersions, versionId } from "../../records/designs.ts";
import { attachments, fileId, files, firstRequests } from "../../records/files.ts";
import { BLANK_VERSION } from "../designs/versions.ts";
import { requireOwnEncryptedFile } from "../files/permissions.ts";
import { register } from "../files/storage.ts";
import { requirePartFile } from "../files/unlisted-parts.ts";

const registered = event(
  "design.partRegistered",
  2320,
  { version: versionId, file: fileId, owner: acct },
  named("owner"),
);

/** D-12: an order gives the file to a maker. Staff need an approval to share any other file of their company (I-20). */
function requireUploaderIfStaff(ctx: Context, record: Id<"file">): void {
  const { acting: company, delegate } = ctx;
  if (delegate === undefined || staffOf(ctx, company, delegate, ctx.now) === undefined) return;
  const actions = ctx.get(staffActions, { company, record }) ?? [];
  const isUploader = actions.some((it) => it.operation === register.number && equalBytes(it.by, delegate));
  check(isUploader, "NOT_PERMITTED", { reason: "staff can order only a file that they uploaded" });
}

export const registerPart = operation({
  name: "design.registerPart",
  number: 2320,
  fields: { file: fileId, currency: currencyCode },
  who: "A verified participant or an admitted customer that owns the file",
  rights: { staff: ["buyer", "integration"], session: "daily", essential: false },
  staffCost: { none: "Only the company can order the part, and an order counts" },
  description:
    "Register an encrypted file as an unlisted part, which only you can order. It earns no royalty, claims no authorship and is in no list. The file loses its access fee and restriction. Remove the file to end the part.",
  codes: ["NOT_ENCRYPTED", "CUSTODIANS_FIXED"],
  events: [registered],
  objects: (fields) => [fields.file],
  run(ctx, { file: id, currency }) {
    requireCustomer(ctx, ctx.acting);
    const file = requireOwnEncryptedFile(ctx, id);
    requireUploaderIfStaff(ctx, id);
    check(file.attachedTo === undefined, "WRONG_STATUS", { reason: "the file is already attached" });
    // F-13: the maker must check the file at once, and cannot challenge a wrong key.
    check(!file.isDirect, "CUSTODIANS_FIXED");
    ctx.require(currencies, currency);
    const version = ctx.newId("vers");
    const design = ctx.newId("dsgn");
    const fund = fundAccount(ctx);
    // The digest of the ciphertext is a secret salt, so holding the same file does not help to guess this.
    const digests = concatBytes(file.digest, must(file.plainDigest, "the digest of an encrypted file"));
    const contentDigest = chainDigest(ctx.chain, "unlisted-part", digests);
    addDependent(ctx, fund);
    ctx.put(designs, design, { owner: fund, head: version, seq: 1, current: 0, status: "UNLISTED" });
    ctx.put(designVersions, version, {
      ...BLANK_VERSION,
      mediaType: "application/octet-stream",
      termsCode: "unlisted",
      status: "UNLISTED",
      ...{ design, contentDigest, currency, claimedAt: ctx.now },
      authors: [{ payee: fund, bps: BPS }],
      table: [{ version, amount: Amount.of(0) }],
    });
    const subject = { kind: "version", id: version } as const;
    ctx.put(attachments, subject, [{ role: "content", digest: contentDigest, file: id }]);
    ctx.put(files, id, { ...file, attachedTo: subject });
    ctx.emit(registered, { version, file: id, owner: ctx.acting });
  },
});

/** Refuses unless the sender may give the part's file to this maker. */
export function requireOwnPart(ctx: Context, version: Id<"vers">, maker: Id<"acct">): void {
  const file = requirePartFile(ctx, version);
  requireActing(ctx, ctx.require(files, file).registrant);
  // A repeat order discloses nothing to a maker that has already requested the key.
  if (ctx.get(firstRequests, { file, requester: maker }) === undefined) requireUploaderIfStaff(ctx, file);
}
