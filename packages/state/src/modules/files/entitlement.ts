/** F-6: decides whether the acting participant may have a file's key. */

import { equalBytes, type Id, type Nanos } from "@touchmark/core";
import { type Context, check, isSameId, type RefusalCode, type StateView } from "@touchmark/engine";
import { contests } from "../../records/designs.ts";
import {
  type AccessReason,
  type AccessTerms,
  accessTermsOf,
  attachments,
  type FileRecord,
  type FileRequest,
  fileOwner,
  fileRequests,
  files,
  firstRequests,
  hasFileGrant,
  isRequestAccepted,
} from "../../records/files.ts";
import { licences } from "../../records/licences.ts";
import { currentArbiter, orders } from "../../records/orders.ts";
import { requireArbiter } from "../../shared/arbitration/disputes.ts";
import { certificateStatus, ownMachineCertificate } from "../certification/standing.ts";

export const ENTITLEMENT_CODES: readonly RefusalCode[] = [
  "NOT_ENTITLED",
  "RESTRICTION_UNMET",
  "RECIPIENT_MISMATCH",
];

interface Access {
  readonly file: Id<"file">;
  readonly reason: AccessReason;
  readonly recipient: Uint8Array;
}

export function requireEntitled(ctx: Context, file: FileRecord, access: Access): void {
  const { reason } = access;
  // A machine's key is kept on an exposed host, so it does not open its owner's own or granted files.
  check(ctx.via !== "machine" || reason.kind === "licence", "NOT_PERMITTED");
  check(isEntitled(ctx, file, access), "NOT_ENTITLED", { reason: reason.kind });
  if (reason.kind === "licence") {
    requireRestrictionMet(ctx, accessTermsOf(ctx, file), reason, access.recipient);
  } else if (reason.kind !== "owner" && reason.kind !== "grant") {
    requireArbiter(ctx, ctx.acting);
  }
}

/** F-14: whether the request waits for the owner. That can take days, so its reason may have ended since. */
export function awaitsRelease(state: StateView, request: FileRequest, now: Nanos): boolean {
  const { reason, requester, status, statusAt, isMachineOnly } = request;
  const file = state.get(files, request.file);
  if (file === undefined || status !== "WAITING" || now > statusAt) return false;

  // The requester may have the key from a withheld release, and must not escape the fee by ending its licence.
  if (isRequestAccepted(request, file)) return true;
  if (reason.kind === "owner") return equalBytes(fileOwner(state, file), requester);
  if (reason.kind === "grant") return hasFileGrant(state, request.file, requester);
  // The owner decides for itself whether an arbiter gets the key.
  if (reason.kind !== "licence") return true;

  const licence = state.get(licences, reason.licence);
  if (licence?.status !== "ACTIVE" || now > licence.until) return false;
  const { restriction } = accessTermsOf(state, file);
  if (restriction === undefined) return true;
  const { certificate } = reason;
  const isCertified = certificate !== undefined && certificateStatus(state, certificate, now) === "VALID";
  return isCertified && (isMachineOnly || restriction.kind === "certificate");
}

/** F-7: the fee of a first request for the file. A licence holder pays once for all formats of a model. */
export function feeOfFirstRequest(
  state: StateView,
  file: FileRecord,
  requester: Id<"acct">,
): AccessTerms["fee"] {
  const { fee } = accessTermsOf(state, file);
  const attached = (fee && file.attachedTo && state.get(attachments, file.attachedTo)) ?? [];
  const formats = attached.filter(({ role }) => role === "content" || role === "representation");
  const hasPaid = formats.some((it) => {
    const first = state.get(firstRequests, { file: it.file, requester });
    const request = first && state.get(fileRequests, first);
    // F-14: a waiting request is refunded if the owner does not answer it.
    return request?.fee !== undefined && request.status !== "WAITING";
  });
  return hasPaid ? undefined : fee;
}

function isEntitled(ctx: Context, file: FileRecord, { file: id, reason }: Access): boolean {
  switch (reason.kind) {
    case "owner":
      return equalBytes(fileOwner(ctx, file), ctx.acting);
    case "grant":
      return hasFileGrant(ctx, id, ctx.acting);
    case "licence":
      return holdsLicence(ctx, file, reason.licence);
    case "dispute":
      return arbitratesDispute(ctx, id, file, reason.order);
    case "contest": {
      const contest = ctx.get(contests, reason.version);
      if (contest === undefined || ctx.now > contest.until || !isSameId(contest.arbiter, ctx.acting)) {
        return false;
      }
      return (
        isSameId(file.attachedTo?.id, reason.version) && canReadPlaintext(ctx, id, file, contest.contester)
      );
    }
    case "challenge": {
      const request = ctx.require(fileRequests, reason.request);
      const isOpen = request.status === "CHALLENGED" && ctx.now <= request.statusAt;
      const isArbiter = equalBytes(request.file, id) && isSameId(request.challenge?.arbiter, ctx.acting);
      return isOpen && isArbiter && !request.isMachineOnly;
    }
  }
}

function holdsLicence(ctx: Context, { attachedTo }: FileRecord, id: Id<"licn">): boolean {
  const { grantee, subject, machine, status, until } = ctx.require(licences, id);
  const isActive = status === "ACTIVE" && ctx.now <= until;
  const isOtherMachine =
    machine !== undefined && ctx.machine !== undefined && !equalBytes(machine, ctx.machine);
  return (
    isActive && !isOtherMachine && equalBytes(grantee, ctx.acting) && isSameId(attachedTo?.id, subject.id)
  );
}

/**
 * A case gives its arbiter only a file that the complaining party can read itself. A party could otherwise stage
 * a case before a friend. A licence counts once its holder has paid for the key and received it.
 */
function canReadPlaintext(ctx: Context, id: Id<"file">, file: FileRecord, party: Id<"acct">): boolean {
  if (equalBytes(fileOwner(ctx, file), party) || hasFileGrant(ctx, id, party)) return true;
  const first = ctx.get(firstRequests, { file: id, requester: party });
  const request = first && ctx.require(fileRequests, first);
  return request !== undefined && !request.isMachineOnly && request.status !== "WAITING";
}

/** Either side can have proposed the order's arbiter, and can provoke a dispute, so both count as complaining. */
function arbitratesDispute(ctx: Context, id: Id<"file">, file: FileRecord, orderId: Id<"ordr">): boolean {
  const order = ctx.require(orders, orderId);
  const { terms, status, until } = order;
  const isOpen = status === "DISPUTED" && until !== undefined && ctx.now <= until;
  const isAbout = [terms.version, terms.kit].some((it) => isSameId(it, file.attachedTo?.id));
  if (!isOpen || !isAbout || !equalBytes(currentArbiter(order), ctx.acting)) return false;
  return [terms.buyer, terms.maker].every((it) => canReadPlaintext(ctx, id, file, it));
}

function requireRestrictionMet(
  ctx: Context,
  { restriction }: AccessTerms,
  reason: Extract<AccessReason, { kind: "licence" }>,
  recipient: Uint8Array,
): void {
  if (restriction === undefined) return;
  const { standard } = restriction;
  const certificate = reason.certificate && ownMachineCertificate(ctx, reason.certificate);
  const licensedMachine = ctx.require(licences, reason.licence).machine;
  check(
    certificate !== undefined &&
      equalBytes(certificate.standard, standard) &&
      (licensedMachine === undefined || equalBytes(licensedMachine, certificate.subject.id)),
    "RESTRICTION_UNMET",
    { standard },
  );
  // The maker can replace a machine's signing key with its own, but only a certifier can name this key.
  if (restriction.kind === "machine") {
    check(isSameId(certificate.encryptionKey, recipient), "RECIPIENT_MISMATCH");
  }
}
