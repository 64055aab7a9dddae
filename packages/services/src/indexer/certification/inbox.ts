/** Inbox rules for programmes. */
import {
  type Audit,
  accreditationOf,
  failedAudits,
  isAppointed,
  isIndependent,
  isInGoodStanding,
  type Office,
  type Programme,
  standards,
} from "@touchmark/state";
import { entry, type InboxContext, type InboxEntry } from "../inbox-rule.ts";

/** `audits` are those of this programme. */
export function* programmeEntries(
  ctx: InboxContext,
  programme: Programme,
  audits: readonly Audit[],
): Iterable<InboxEntry> {
  const { standard, producer, status, lapsesAt } = programme;
  const { acting: holder, now } = ctx;
  if (status !== "APPLIED" || !isIndependent(ctx, holder, producer, now)) return;
  if (!isAppointed(ctx, producer, holder)) return;
  const holds = (office: Office) => accreditationOf(ctx, { standard, holder, office }, now) !== undefined;
  const { auditMaxAge, status: edition } = ctx.require(standards, standard);
  if (edition !== "CURRENT") return;
  const usable = audits.filter(
    (it) =>
      it.verdict === "PASS" &&
      it.at > (ctx.get(failedAudits, it.programme) ?? 0n) &&
      now - it.at <= auditMaxAge &&
      isInGoodStanding(ctx, it.accreditation),
  );
  const otherwise = "The application lapses.";
  if (usable.length === 0 && holds("auditor")) yield entry("programme.audit", lapsesAt, otherwise);
  if (holds("certifier") && usable.some((it) => isIndependent(ctx, holder, it.auditor, now)))
    yield entry("programme.certify", lapsesAt, otherwise);
}
