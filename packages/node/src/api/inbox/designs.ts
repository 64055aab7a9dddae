/** Inbox rules for designs, contests and files. */
import { bytesToKey, type Id } from "@touchmark/core";
import {
  contests,
  currentValidators,
  type Design,
  designOffers,
  type FileRecord,
  type FileRequest,
  fileCustody,
  fileOwner,
  subjectOwner,
} from "@touchmark/state";
import { about, type InboxContext, isMe, type Task, task } from "./rule.ts";

export function* designTasks(ctx: InboxContext, { head }: Design, id: Id<"dsgn">): Iterable<Task> {
  const offer = ctx.get(designOffers, id);
  if (isMe(ctx, offer?.to))
    yield about("vers", head, task("design.accept", offer?.until, "The offer expires."));
}

export function* contestTasks(ctx: InboxContext, id: Id<"vers">): Iterable<Task> {
  const contest = ctx.get(contests, id);
  if (contest === undefined) return;
  const otherwise = contest.isReassigned
    ? "Without a decision, the contest ends."
    : "Without a decision, the contest passes to a second arbiter, if there is one.";
  if (isMe(ctx, contest.arbiter)) yield task("contest.resolve", contest.until, otherwise);
  else if (isMe(ctx, subjectOwner(ctx, { kind: "version", id })))
    yield task("contest.answer", contest.until, otherwise);
}

export function* requestTasks(ctx: InboxContext, request: FileRequest): Iterable<Task> {
  const { status, statusAt, challenge, requester, fee, file } = request;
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
  const left = custody.shares.filter((it) => operators.includes(bytesToKey(it.custodian))).length;
  const { threshold } = custody;
  if (left >= threshold + Math.floor((operators.length - 1) / 3)) return;
  const risk = left < threshold ? "Nobody can get the key" : "The key is lost if more of them fail or leave";
  const otherwise = `Custodians that are still validators: ${left}. Needed: ${threshold}. ${risk}.`;
  yield task("file.rekey", undefined, otherwise);
}
