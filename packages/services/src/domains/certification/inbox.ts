/** Inbox rules for programmes. */
import { equalBytes } from "@touchmark/core";
import {
  type Audit,
  accreditationOf,
  accreditations,
  audits,
  failedAudits,
  isAppointed,
  isIndependent,
  isInGoodStanding,
  type Office,
  type Programme,
  programmes,
  standards,
} from "@touchmark/state";
import type { Collector, InboxStages } from "../../indexer/inbox-collector.ts";
import { entry, type InboxContext, type InboxEntry, isVerifiedAs } from "../../indexer/inbox-rule.ts";

/** `own` are the audits of this programme. */
function* programmeEntries(
  ctx: InboxContext,
  programme: Programme,
  own: readonly Audit[],
): Iterable<InboxEntry> {
  const { standard, producer, status, lapsesAt } = programme;
  const { acting: holder, now } = ctx;
  if (status !== "APPLIED" || !isIndependent(ctx, holder, producer, now)) return;
  if (!isAppointed(ctx, producer, holder)) return;
  const holds = (office: Office) => accreditationOf(ctx, { standard, holder, office }, now) !== undefined;
  const { auditMaxAge, status: edition } = ctx.require(standards, standard);
  if (edition !== "CURRENT") return;
  const usable = own.filter(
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

async function addApplications(inbox: Collector): Promise<void> {
  const held = await inbox.find("accr", accreditations, { party: inbox.ctx.acting, statuses: ["ACTIVE"] });
  for (const { id, record } of await inbox.find("prog", programmes, { statuses: ["APPLIED"] })) {
    if (!held.some((it) => equalBytes(it.record.standard, record.standard))) continue;
    const found = await inbox.find("audt", audits, { party: record.producer, roles: ["producer"] });
    if (inbox.budgets.get("audt")?.hasTruncated === true) return;
    const own = found.map((it) => it.record).filter((it) => equalBytes(it.programme, id));
    inbox.add("prog", id, programmeEntries(inbox.ctx, record, own));
  }
}

export const CERTIFICATION_INBOX: InboxStages = {
  async open(inbox, me) {
    if (isVerifiedAs(inbox.ctx, me, "auditor", "certifier")) await addApplications(inbox);
  },
};
