/** Inbox rules for files and requests for them. */
import { bytesToKey, equalBytes, type Id } from "@touchmark/core";
import {
  arbiterDraws,
  awaitsRelease,
  currentValidators,
  encryptionKeys,
  type FileRecord,
  type FileRequest,
  fileCustody,
  fileOwner,
  fileRequests,
  files,
  hasFileGrant,
  participants,
  type StateView,
  safeShareCount,
} from "@touchmark/state";
import { about, entry, type InboxContext, type InboxEntry, isMe } from "../../indexer/inbox-rule.ts";
import { type InboxSource, recordSource } from "../../indexer/inbox-source.ts";
import { drawEntries } from "../governance/arbiter-draws.ts";

function* requestEntries(ctx: InboxContext, request: FileRequest, id: Id<"freq">): Iterable<InboxEntry> {
  const { status, statusAt, challenge, requester, fee, file, isMachineOnly } = request;
  yield* drawEntries(ctx, { kind: "challenge", id });
  const needsGrant = status === "CHALLENGED" && isMachineOnly && isMe(ctx, challenge?.owner);
  if (needsGrant && challenge?.arbiter !== undefined && !hasFileGrant(ctx, file, challenge.arbiter)) {
    yield about(
      "file",
      file,
      entry("file.answer", undefined, "The arbiter can rule against you without reading it."),
    );
  }
  if (status === "CHALLENGED" && isMe(ctx, challenge?.arbiter)) {
    yield entry("file.rule", statusAt, "The challenge is dismissed.");
  }
  if (status === "PENDING" && fee !== undefined && isMe(ctx, requester)) {
    yield about("file", file, entry("file.check", statusAt, "The owner receives your access fee."));
  }
  const awaited = awaitsRelease(ctx, request, ctx.now) ? ctx.get(files, file) : undefined;
  if (awaited !== undefined && isMe(ctx, fileOwner(ctx, awaited))) {
    yield entry("file.release", statusAt, "The request ends, and any access fee is refunded.");
  }
}

/**
 * A file needs k + f custodians among the current validators, so that k answer while f are faulty. Only
 * validators count, because nodes relay share requests only to them.
 */
function* fileEntries(ctx: InboxContext, file: FileRecord, id: Id<"file">): Iterable<InboxEntry> {
  const custody = ctx.get(fileCustody, id);
  if (custody === undefined || !isMe(ctx, fileOwner(ctx, file))) return;
  const operators = currentValidators(ctx).map((it) => bytesToKey(it.participant));
  // A custodian with a new encryption key may have lost the old one with its disk.
  const left = custody.shares.filter(({ custodian, key }) => {
    const current = ctx.get(encryptionKeys, custodian);
    return operators.includes(bytesToKey(custodian)) && current !== undefined && equalBytes(current, key);
  }).length;
  const { threshold } = custody;
  const own = ctx.get(participants, ctx.acting)?.key;
  const hasCopy = own !== undefined && custody.ownerCopies.some((it) => equalBytes(it.key, own));
  if (file.isDirect) {
    if (!hasCopy) {
      yield entry(
        "file.rekey",
        undefined,
        "Only your previous key opens this file. If you lose that key, the file is lost.",
      );
    }
  } else if (left < safeShareCount(threshold, operators.length)) {
    const risk =
      left < threshold
        ? "Readers may be unable to get the key"
        : "Readers lose access if more of them fail or leave";
    const otherwise = `Validators that hold a share under their current key: ${left}. Needed: ${threshold}. ${risk}.`;
    yield entry("file.rekey", undefined, otherwise);
  } else if (!hasCopy) {
    yield entry(
      "file.rekey",
      undefined,
      "Your current key has no copy of the file's key, so you depend on the custodians. If an earlier key has leaked, encrypt the file again instead.",
    );
  }
}

/** The parties that must answer another participant's request or challenge. */
function respondentsOf(state: StateView, id: Id<"freq">, { status, challenge, file }: FileRequest) {
  if (status === "CHALLENGED") {
    return [challenge?.owner, state.get(arbiterDraws, { kind: "challenge", id })?.respondent];
  }

  const awaited = status === "WAITING" ? state.get(files, file) : undefined;
  return [awaited && fileOwner(state, awaited)];
}

export const FILE_INBOX: readonly InboxSource[] = [
  recordSource("freq", fileRequests, {
    name: "fileRequest",
    parties: {
      ownSigned: ({ status, fee, requester }) =>
        status === "PENDING" && fee !== undefined ? [requester] : [],
      ownUnsigned: (request, { state, id }) => respondentsOf(state, id, request),
      disputes: ({ status, challenge }) => (status === "CHALLENGED" ? [challenge?.arbiter] : []),
    },
    deadline: (it) => it.statusAt,
    about: ["file"],
    entries: requestEntries,
  }),
  recordSource("file", files, {
    name: "fileKey",
    parties: {
      ownSigned(file, { state, id }) {
        const isEncrypted = file.status === "LIVE" && state.get(fileCustody, id) !== undefined;
        return isEncrypted ? [fileOwner(state, file)] : [];
      },
    },
    entries: fileEntries,
  }),
];
