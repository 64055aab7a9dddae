/**
 * Requests for a file's key (F-5), and the access fee (F-7).
 *
 *   first request under a licence → PENDING → challenge → CHALLENGED → upheld → REFUNDED
 *                                   PENDING or CHALLENGED → dismissed, or no action in time → CONFIRMED
 *   any other request → OPEN → EXPIRED
 *   for a direct file (F-14): WAITING → accept, release → PENDING for a first request, and otherwise RELEASED
 *                             WAITING → no release in time → REFUNDED, or otherwise EXPIRED
 *
 * The ledger cannot tell whether a file decrypts, so a wrong key needs an arbiter's ruling. A request is one
 * of the requester's open objects until its status is final, and has exactly one timer until then.
 */

import { addNanos, boolean, type Digest, digestSchema, type Id, Nanos, optional } from "@touchmark/core";
import {
  acct,
  type Context,
  check,
  closeObject,
  encryptionKeySchema,
  event,
  fromNow,
  HOLDING_CODES,
  isSameId,
  isUsableEncryptionKey,
  openObject,
  operation,
  payeeOrFund,
  postHold,
  readersOf,
  releaseHold,
  requireActing,
  takeHold,
  timer,
} from "@touchmark/engine";
import {
  accessFee,
  accessReason,
  accessTermsOf,
  FILE_REQUEST_TERM,
  type FileRequest,
  fileId,
  fileOwner,
  fileRequestCounts,
  fileRequestId,
  fileRequests,
  files,
  firstRequests,
  isPartFile,
  isRequestAccepted,
  refundedRequests,
  releasedKey,
} from "../../records/files.ts";
import { licences } from "../../records/licences.ts";
import {
  type Dispute,
  deadlineExtended,
  drawnDispute,
  extendDispute,
  requireArbiter,
} from "../../shared/arbitration/disputes.ts";
import {
  advanceDraw,
  cancelDraw,
  DRAW_EVENTS,
  type DrawTerms,
  drawStarted,
  hasOutsideArbiter,
  postponeDraw,
  requireAnyArbiter,
  startDraw,
} from "../../shared/arbitration/draws.ts";
import { isSamePrice } from "../../shared/ownership/offers.ts";
import { awaitsRelease, ENTITLEMENT_CODES, feeOfFirstRequest, requireEntitled } from "./entitlement.ts";
import { requireOwnFile } from "./permissions.ts";

const about = { request: fileRequestId, file: fileId, requester: acct } as const;
const readers = readersOf(fileRequests, "request");

/** `fee` is the fee that this request put on hold. */
const requested = event(
  "file.requested",
  1110,
  { ...about, owner: acct, reason: accessReason, fee: accessFee, until: Nanos.schema },
  readers,
);
const challenged = event(
  "file.challenged",
  1111,
  { ...about, digest: digestSchema, until: Nanos.schema },
  readers,
);
/** `digest` identifies the arbiter's ruling. It is absent if a deadline passed. */
const ending = { ...about, fee: accessFee, digest: optional(digestSchema) } as const;
const confirmed = event("file.accessConfirmed", 1112, { ...ending, payee: acct }, readers);
const refunded = event("file.accessRefunded", 1113, ending, readers);
const expired = event("file.requestExpired", 1114, about, readers);
const accepted = event("file.requestAccepted", 1115, about, readers);
const keyReleased = event("file.keyReleased", 790, about, readers);

function disputeOf(ctx: Context, id: Id<"freq">): Dispute | undefined {
  const record = ctx.require(fileRequests, id);
  const { challenge } = record;
  if (challenge === undefined) return undefined;
  return drawnDispute(ctx, drawTermsOf(ctx, id, record, challenge.digest), challenge.arbiter, (arbiter) =>
    ctx.put(fileRequests, id, { ...record, challenge: { ...challenge, arbiter, isExamined: false } }),
  );
}

export const requestEnds = timer({
  name: "file.requestEnds",
  number: 1100,
  fields: { request: fileRequestId },
  description:
    "Draw the arbiter of a challenge, or end a request. If it was not challenged in time, or no arbiter ruled in time, the file's owner receives the access fee. If the owner had to release the key and did not, the fee is refunded.",
  events: [expired, confirmed, refunded, ...DRAW_EVENTS, deadlineExtended],
  run(ctx, { request: id }): void {
    if (extendDispute(ctx, requestEnds, { request: id }, disputeOf(ctx, id))) return;
    const record = ctx.require(fileRequests, id);
    if (record.status === "OPEN" || record.status === "WAITING") return lapse(ctx, id, record);
    const { challenge } = record;
    const isDrawing = challenge !== undefined && challenge.arbiter === undefined;
    const terms = isDrawing && drawTermsOf(ctx, id, record, challenge.digest);
    const step = terms && advanceDraw(ctx, terms, "rulingTerm");
    if (!step) return confirm(ctx, id, record, undefined);
    const drawn = { ...challenge, owner: terms.respondent, arbiter: step.arbiter };
    ctx.put(fileRequests, id, { ...record, challenge: drawn, statusAt: step.until });
    ctx.setTimer(requestEnds, step.until, { request: id });
  },
  postpone(ctx, { request: id }, by) {
    const record = ctx.require(fileRequests, id);
    // The time for which custodians answer never moves.
    if (record.status === "OPEN") return record.statusAt;
    postponeDraw(ctx, { kind: "challenge", id }, by);
    const statusAt = addNanos(record.statusAt, by);
    ctx.put(fileRequests, id, { ...record, statusAt });
    return statusAt;
  },
  refund(ctx, { request: id }) {
    const record = ctx.require(fileRequests, id);
    cancelDraw(ctx, { kind: "challenge", id });
    lapse(ctx, id, record);
  },
});

function isFirstRequest(ctx: Context, id: Id<"freq">, { file, requester, status }: FileRequest): boolean {
  return status !== "OPEN" && isSameId(ctx.get(firstRequests, { file, requester }), id);
}

/** Ends a request without paying the owner. */
function lapse(ctx: Context, id: Id<"freq">, record: FileRequest): void {
  if (isFirstRequest(ctx, id, record)) refund(ctx, id, record, undefined);
  else ctx.emit(expired, endRequest(ctx, id, record, "EXPIRED"));
}

function drawTermsOf(
  ctx: Context,
  id: Id<"freq">,
  { file, requester }: FileRequest,
  digest: Digest,
): DrawTerms {
  const respondent = fileOwner(ctx, ctx.require(files, file));
  return { case: { kind: "challenge", id }, filer: requester, respondent, documents: [[requester, digest]] };
}

function changeCount(ctx: Context, id: Id<"file">, count: "pending" | "challenged", change: 1 | -1): void {
  const before = ctx.get(fileRequestCounts, id) ?? { pending: 0, challenged: 0 };
  const after = { ...before, [count]: before[count] + change };
  if (after.pending + after.challenged === 0) ctx.remove(fileRequestCounts, id);
  else ctx.put(fileRequestCounts, id, after);
}

/** Stores the final status, and returns the fields that every event about a request has. */
function endRequest(ctx: Context, id: Id<"freq">, record: FileRequest, status: FileRequest["status"]) {
  const { file, requester } = record;
  ctx.put(fileRequests, id, { ...record, hold: undefined, statusAt: ctx.now, status });
  closeObject(ctx, requester);
  if (record.status !== "OPEN") changeCount(ctx, file, "pending", -1);
  if (record.status === "CHALLENGED") changeCount(ctx, file, "challenged", -1);
  return { request: id, file, requester };
}

/** The fee goes to the file's owner at this time. */
function confirm(ctx: Context, id: Id<"freq">, record: FileRequest, digest: Digest | undefined): void {
  const { fee, hold } = record;
  const payee = payeeOrFund(ctx, fileOwner(ctx, ctx.require(files, record.file)));
  if (hold !== undefined && fee !== undefined) postHold(ctx, hold, payee, fee.amount);
  ctx.emit(confirmed, { ...endRequest(ctx, id, record, "CONFIRMED"), fee, digest, payee });
}

function refund(ctx: Context, id: Id<"freq">, record: FileRequest, digest: Digest | undefined): void {
  const { file, requester, fee, hold } = record;
  if (hold !== undefined) releaseHold(ctx, hold);
  // The next request pays again, because the owner may have repaired the file by then.
  ctx.remove(firstRequests, { file, requester });
  ctx.put(refundedRequests, { file, requester }, id);
  ctx.emit(refunded, { ...endRequest(ctx, id, record, "REFUNDED"), fee, digest });
}

/** Records a first request, and holds the fee if there is one. */
function chargeFirstRequest(
  ctx: Context,
  id: Id<"freq">,
  file: Id<"file">,
  agreed: FileRequest["fee"],
): Pick<FileRequest, "fee" | "hold"> {
  const fee = feeOfFirstRequest(ctx, ctx.require(files, file), ctx.acting);
  // No spending limit applies to a machine's key.
  if (fee !== undefined) check(ctx.via !== "machine" && isSamePrice(agreed, fee), "FEE_NOT_AGREED", fee);
  const hold = fee && takeHold(ctx, { payer: ctx.acting, ...fee, owner: { kind: "object", id } });
  ctx.put(firstRequests, { file, requester: ctx.acting }, id);
  return { fee, hold };
}

export const request = operation({
  name: "file.request",
  number: 1110,
  fields: { file: fileId, reason: accessReason, recipient: encryptionKeySchema, fee: accessFee },
  who: "The file's owner, a grantee, a licence holder or its machine, or the arbiter of a case about the file",
  rights: { staff: ["production", "quality", "integration"], session: "daily", essential: false },
  staffCost: { counted: "The access fee" },
  description:
    "Ask the custodians to release the key of an encrypted file to the X25519 key `recipient`. They answer for 15 minutes. If the file has no custodians, the request waits for `file.release`. A licence holder's first request must state the access fee in `fee`, which is then held for the `challengeTerm` parameter.",
  codes: ["NOT_ENCRYPTED", ...ENTITLEMENT_CODES, "FEE_NOT_AGREED", ...HOLDING_CODES],
  events: [requested],
  by: ["key", "session", "delegation", "machine"],
  objects: (fields) => [fields.file],
  run(ctx, { file, reason, recipient, fee: agreed }) {
    const requester = ctx.acting;
    const record = ctx.require(files, file);
    requireEntitled(ctx, record, { file, reason, recipient });
    check(record.status === "LIVE", "WRONG_STATUS");
    check(record.plainDigest !== undefined, "NOT_ENCRYPTED");
    check(isUsableEncryptionKey(recipient), "KEY_INVALID");

    openObject(ctx, requester);
    const id = ctx.newId("freq");
    const expiry = addNanos(ctx.now, FILE_REQUEST_TERM);

    const first = reason.kind === "licence" ? ctx.get(firstRequests, { file, requester }) : undefined;
    // F-14: the requester could otherwise get the key with a free request, and a refund for the paid one.
    const isWaiting = record.isDirect && first && ctx.require(fileRequests, first).status === "WAITING";
    check(!isWaiting, "WRONG_STATUS", { reason: "your first request still waits for the file's owner" });
    const isFirst = reason.kind === "licence" && first === undefined;
    const payment = isFirst ? chargeFirstRequest(ctx, id, file, agreed) : { fee: undefined, hold: undefined };

    const status = initialStatus(record.isDirect === true, isFirst);
    const statusAt = status === "OPEN" ? expiry : fromNow(ctx, "challengeTerm");
    if (status !== "OPEN") changeCount(ctx, file, "pending", 1);
    if (reason.kind === "challenge") markExamined(ctx, reason.request);

    const limit = reason.kind === "licence" ? ctx.require(licences, reason.licence).until : expiry;
    const summary = { file, requester, reason, until: limit < expiry ? limit : expiry };
    const isMachineOnly =
      reason.kind === "licence" && accessTermsOf(ctx, record).restriction?.kind === "machine";
    const details = { machine: ctx.machine, recipient, isMachineOnly, at: ctx.now, challenge: undefined };
    ctx.put(fileRequests, id, { ...summary, ...details, ...payment, status, statusAt });
    ctx.setTimer(requestEnds, statusAt, { request: id });
    ctx.emit(requested, { request: id, ...summary, owner: fileOwner(ctx, record), fee: payment.fee });
  },
});

function initialStatus(isDirect: boolean, isFirst: boolean): "WAITING" | "PENDING" | "OPEN" {
  if (isDirect) return "WAITING";
  return isFirst ? "PENDING" : "OPEN";
}

function markExamined(ctx: Context, id: Id<"freq">): void {
  const record = ctx.require(fileRequests, id);
  const challenge = record.challenge && { ...record.challenge, isExamined: true };
  ctx.put(fileRequests, id, { ...record, challenge });
}

/** Requires the status and its deadline, and cancels the timer that would end it. */
function leaveStatus(ctx: Context, id: Id<"freq">, record: FileRequest, status: FileRequest["status"]): void {
  check(record.status === status, "WRONG_STATUS", { status: record.status });
  check(ctx.now <= record.statusAt, "DEADLINE_PASSED");
  ctx.cancelTimer(requestEnds, record.statusAt, { request: id });
}

/** F-14: a release discloses the key even if it never executes, so the ledger records the owner's decision first. */
export const accept = operation({
  name: "file.accept",
  number: 1113,
  fields: { request: fileRequestId },
  who: "The file's owner",
  rights: { staff: ["integration"], session: "scoped", essential: false },
  staffCost: { none: "The requester is already entitled to the file" },
  description:
    "Agree to a request for a file without custodians, within the `challengeTerm` parameter. The requester must still be entitled. The first acceptance restarts that period. Send `file.release` only after this operation is final.",
  codes: ["NOT_ENTITLED"],
  events: [accepted],
  objects: (fields) => [fields.request],
  run(ctx, { request: id }) {
    const record = ctx.require(fileRequests, id);
    const { file, requester, reason } = record;
    const { digest } = requireOwnFile(ctx, file);
    leaveStatus(ctx, id, record, "WAITING");
    check(awaitsRelease(ctx, record, ctx.now), "NOT_ENTITLED", { reason: reason.kind });
    // An owner could otherwise keep the fee on hold for ever.
    const statusAt = record.accepted === undefined ? fromNow(ctx, "challengeTerm") : record.statusAt;
    ctx.put(fileRequests, id, { ...record, accepted: digest, statusAt });
    ctx.setTimer(requestEnds, statusAt, { request: id });
    ctx.emit(accepted, { request: id, file, requester });
  },
});

export const release = operation({
  name: "file.release",
  number: 790,
  fields: { request: fileRequestId, encrypted: releasedKey },
  who: "The file's owner",
  rights: { staff: ["integration"], session: "scoped", essential: false },
  staffCost: { none: "It answers a request that was entitled to the key" },
  carriesFileKey: true,
  description:
    "Answer a request that you have accepted, within the `challengeTerm` parameter. `encrypted` is the file's key, encrypted to the request's recipient. The challenge period of a first request starts now.",
  events: [keyReleased],
  objects: (fields) => [fields.request],
  run(ctx, { request: id, encrypted }) {
    const waiting = ctx.require(fileRequests, id);
    const { file, requester } = waiting;
    const stored = requireOwnFile(ctx, file);
    const record = { ...waiting, released: { digest: stored.digest, encrypted } };
    leaveStatus(ctx, id, waiting, "WAITING");
    check(isRequestAccepted(waiting, stored), "WRONG_STATUS", {
      reason: "you have not accepted the request",
    });
    if (isFirstRequest(ctx, id, record)) {
      const statusAt = fromNow(ctx, "challengeTerm");
      ctx.put(fileRequests, id, { ...record, statusAt, status: "PENDING" });
      ctx.setTimer(requestEnds, statusAt, { request: id });
    } else {
      endRequest(ctx, id, record, "RELEASED");
    }
    ctx.emit(keyReleased, { request: id, file, requester });
  },
});

export const challenge = operation({
  name: "file.challenge",
  number: 1111,
  fields: { request: fileRequestId, digest: digestSchema },
  who: "The participant that made the request",
  rights: { staff: ["production", "integration"], session: "daily", essential: true },
  staffCost: { none: "A challenge has no fee, and the access fee has already counted" },
  description:
    "Claim, before the challenge period of your first request ends, that the file is unavailable or differs from its digest. An arbiter that is independent of you and the owner is drawn after the `caseAnswerTerm` parameter. It has the `rulingTerm` parameter to rule.",
  events: [challenged, drawStarted],
  alwaysAllowed: true,
  objects: (fields) => [fields.request],
  run(ctx, { request: id, digest }) {
    const record = ctx.require(fileRequests, id);
    const { file, requester } = record;
    requireActing(ctx, requester);
    // D-12: a challenge would show a buyer's file to a drawn arbiter. There is no fee to win back.
    check(!isPartFile(ctx, ctx.require(files, file)), "WRONG_STATUS", {
      reason: "the file is an unlisted part",
    });

    leaveStatus(ctx, id, record, "PENDING");
    const terms = drawTermsOf(ctx, id, record, digest);
    requireAnyArbiter(hasOutsideArbiter(ctx, terms));
    const until = startDraw(ctx, terms);

    changeCount(ctx, file, "challenged", 1);
    ctx.setTimer(requestEnds, until, { request: id });
    const opened = { owner: terms.respondent, arbiter: undefined, digest, isExamined: false };
    ctx.put(fileRequests, id, { ...record, challenge: opened, statusAt: until, status: "CHALLENGED" });
    ctx.emit(challenged, { request: id, file, requester, digest, until });
  },
});

export const rule = operation({
  name: "file.rule",
  number: 1112,
  fields: { request: fileRequestId, upheld: boolean, digest: digestSchema },
  who: "The challenge's arbiter",
  rights: { staff: [], session: "scoped", essential: true },
  description:
    "Decide a challenge before its deadline. To uphold it you must first have requested the file, unless it was released only to a certified machine. The requester then gets the fee back. Otherwise the file's owner receives the fee.",
  codes: ["NOT_EXAMINED"],
  events: [confirmed, refunded],
  alwaysAllowed: true,
  objects: (fields) => [fields.request],
  run(ctx, { request: id, upheld, digest }) {
    const record = ctx.require(fileRequests, id);
    requireArbiter(ctx, record.challenge?.arbiter);
    leaveStatus(ctx, id, record, "CHALLENGED");
    if (!upheld) return confirm(ctx, id, record, digest);
    // F-6: such a file needs a grant, and an owner must not win by withholding it.
    check(record.isMachineOnly || record.challenge?.isExamined === true, "NOT_EXAMINED");
    refund(ctx, id, record, digest);
  },
});
