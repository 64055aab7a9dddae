/** Inbox rules for core deposits, warranty claims and maintenance. */

import type { Id } from "@touchmark/core";
import type { CoreDeposit, WarrantyClaim } from "@touchmark/state";
import { drawEntries } from "../arbiter-draws.ts";
import { entry, type InboxContext, type InboxEntry, isMe } from "../inbox-rule.ts";
import { type ExaminedUnit, hasUnknownLife, limitsOfUnit } from "./maintenance.ts";

const REFUNDED = "The buyer gets the deposit back.";

export function* coreEntries(ctx: InboxContext, deposit: CoreDeposit, id: Id<"core">): Iterable<InboxEntry> {
  yield* drawEntries(ctx, { kind: "core", id });
  const { status, buyer, seller, dispute, until } = deposit;
  if (status === "HELD" && isMe(ctx, buyer))
    yield entry("core.return", until, "The seller keeps your deposit.");
  if (status === "RETURNED" && isMe(ctx, seller)) yield entry("core.review", until, REFUNDED);
  if (status === "DISPUTED" && isMe(ctx, dispute?.arbiter)) yield entry("core.rule", until, REFUNDED);
}

export function* warrantyEntries(
  ctx: InboxContext,
  claim: WarrantyClaim,
  id: Id<"wclm">,
): Iterable<InboxEntry> {
  yield* drawEntries(ctx, { kind: "warranty", id });
  const { status, claimant, warrantor, arbiters, until } = claim;
  if (status === "OPEN" && isMe(ctx, warrantor))
    yield entry("warranty.answer", until, "Your warranty is publicly recorded as not honoured.");
  if (status === "ANSWERED" && isMe(ctx, claimant))
    yield entry("warranty.review", until, "The answer stands.");
  if (status === "DISPUTED" && isMe(ctx, arbiters[0]))
    yield entry(
      "warranty.rule",
      until,
      arbiters.length > 1 || claim.drawsBackup
        ? "The claim passes to the backup arbiter."
        : "The claim ends undecided.",
    );
}

const BLOCKED = "It cannot be installed or certified.";

export function* maintenanceEntries(unit: ExaminedUnit): Iterable<InboxEntry> {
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
