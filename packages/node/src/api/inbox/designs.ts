/** Inbox rules for designs, contests and files. */
import { bytesToKey, equalBytes, type Id } from "@touchmark/core";
import {
  contests,
  currentValidators,
  type Design,
  designOffers,
  designVersions,
  encryptionKeys,
  type FileRecord,
  type FileRequest,
  fileCustody,
  fileOwner,
  hasFileGrant,
  participants,
  safeShareCount,
  subjectOwner,
} from "@touchmark/state";
import { drawTasks } from "./draws.ts";
import { about, type InboxContext, isMe, type Task, task } from "./rule.ts";

export function* designTasks(ctx: InboxContext, { head }: Design, id: Id<"dsgn">): Iterable<Task> {
  const offer = ctx.get(designOffers, id);
  if (isMe(ctx, offer?.to))
    yield about("vers", head, task("design.accept", offer?.until, "The offer expires."));
}

export function* contestTasks(ctx: InboxContext, id: Id<"vers">): Iterable<Task> {
  const contest = ctx.get(contests, id);
  if (contest === undefined) return;
  yield* drawTasks(ctx, { kind: "contest", id });
  const { arbiter, ruling, appeal, contester, until } = contest;
  const owner = subjectOwner(ctx, { kind: "version", id });
  if (ruling !== undefined && appeal === undefined) {
    const authors = ctx.get(designVersions, id)?.authors.map((it) => it.payee) ?? [];
    const hasLost = ruling.upheld
      ? isMe(ctx, owner, ...authors) && !isMe(ctx, contester)
      : isMe(ctx, contester);
    if (hasLost) yield task("contest.appeal", until, "The ruling takes effect.");
  } else if (isMe(ctx, arbiter)) {
    const next = contest.isReassigned ? "ends" : "passes to another arbiter, if there is one";
    yield task("contest.resolve", until, `Without a decision, the contest ${next}.`);
  } else if (isMe(ctx, owner))
    yield task(
      "contest.answer",
      undefined,
      "The arbiter decides without your evidence, and may not be able to read your file.",
    );
}

export function* requestTasks(ctx: InboxContext, request: FileRequest, id: Id<"freq">): Iterable<Task> {
  const { status, statusAt, challenge, requester, fee, file, isMachineOnly } = request;
  yield* drawTasks(ctx, { kind: "challenge", id });
  const needsGrant = status === "CHALLENGED" && isMachineOnly && isMe(ctx, challenge?.owner);
  if (needsGrant && challenge?.arbiter !== undefined && !hasFileGrant(ctx, file, challenge.arbiter))
    yield about(
      "file",
      file,
      task("file.answer", undefined, "The arbiter can rule against you without reading it."),
    );
  if (status === "CHALLENGED" && isMe(ctx, challenge?.arbiter))
    yield task("file.rule", statusAt, "The challenge is dismissed.");
  if (status === "PENDING" && fee !== undefined && isMe(ctx, requester))
    yield about("file", file, task("file.check", statusAt, "The owner receives your access fee."));
}

/**
 * A file needs k + f custodians among the current validators, so that k answer while f are faulty. Only
 * validators count, because nodes relay share requests only to them.
 */
export function* fileTasks(ctx: InboxContext, file: FileRecord, id: Id<"file">): Iterable<Task> {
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
  if (left < safeShareCount(threshold, operators.length)) {
    const risk =
      left < threshold
        ? "Readers may be unable to get the key"
        : "Readers lose access if more of them fail or leave";
    const otherwise = `Validators that hold a share under their current key: ${left}. Needed: ${threshold}. ${risk}.`;
    yield task("file.rekey", undefined, otherwise);
  } else if (!hasCopy)
    yield task(
      "file.rekey",
      undefined,
      "Your current key has no copy of the file's key, so you depend on the custodians. If an earlier key has leaked, encrypt the file again instead.",
    );
}
