/** Inbox rules for warranty claims and maintenance. */

import type { Id } from "@touchmark/core";
import { type WarrantyClaim, warrantyClaims } from "@touchmark/state";
import type { InboxStages } from "../../indexer/inbox-collector.ts";
import { entry, type InboxContext, type InboxEntry, isMe } from "../../indexer/inbox-rule.ts";
import { drawEntries } from "../governance/arbiter-draws.ts";
import { type ExaminedUnit, examineFleet, hasUnknownLife, limitsOfUnit } from "./maintenance.ts";

function* warrantyEntries(ctx: InboxContext, claim: WarrantyClaim, id: Id<"wclm">): Iterable<InboxEntry> {
  yield* drawEntries(ctx, { kind: "warranty", id });
  const { status, claimant, warrantor, arbiter, until } = claim;
  if (status === "OPEN" && isMe(ctx, warrantor))
    yield entry("warranty.answer", until, "Your warranty is publicly recorded as not honoured.");
  if (status === "ANSWERED" && isMe(ctx, claimant))
    yield entry("warranty.review", until, "The answer stands.");
  if (status === "DISPUTED" && isMe(ctx, arbiter))
    yield entry(
      "warranty.rule",
      until,
      claim.hasBackup ? "The claim passes to a backup arbiter." : "The claim ends undecided.",
    );
}

const BLOCKED = "It cannot be installed or certified.";

function* maintenanceEntries(unit: ExaminedUnit): Iterable<InboxEntry> {
  const pressing = limitsOfUnit(unit).filter((it) => it.status !== "ok");
  const service = pressing.find((it) => it.limit === "service");
  const life = pressing.find((it) => it.limit === "life");
  if (service !== undefined)
    yield entry(
      "unit.service",
      undefined,
      `It is due at ${service.dueAt} ${service.meter}, and has ${service.total}.`,
    );
  if (life !== undefined)
    yield entry(
      "unit.lifeLimit",
      undefined,
      `It expires at ${life.dueAt} ${life.meter}, and has ${life.total}.`,
    );
  if (unit.chain[0].inspection !== undefined) yield entry("unit.inspectDamage", undefined, BLOCKED);
  if (hasUnknownLife(unit)) yield entry("unit.certifyUsage", undefined, BLOCKED);
}

export const SERVICE_INBOX: InboxStages = {
  async own(inbox) {
    const party = inbox.ctx.acting;
    const fleet = await inbox.unlessTooLarge(examineFleet(inbox.sql, inbox.ctx, party));
    for (const unit of fleet?.found ?? []) inbox.add("unit", unit.id, maintenanceEntries(unit));
    inbox.isComplete &&= fleet?.isComplete === true;
    await inbox.apply(
      "wclm",
      warrantyClaims,
      { party, statuses: ["OPEN", "ANSWERED", "DISPUTED"] },
      warrantyEntries,
    );
  },
};
