/** Inbox rules for warranty claims and maintenance. */

import type { Id } from "@touchmark/core";
import { type Unit, units, type WarrantyClaim, warrantyClaims } from "@touchmark/state";
import { about, entry, type InboxContext, type InboxEntry, isMe } from "../../indexer/inbox-rule.ts";
import { type InboxRead, type InboxSource, recordSource } from "../../indexer/inbox-source.ts";
import { drawEntries } from "../governance/arbiter-draws.ts";
import { maintainerOf } from "../units/rows.ts";
import { type ExaminedUnit, examine, hasUnknownLife, limitsOfUnit } from "./maintenance.ts";

function* warrantyEntries(ctx: InboxContext, claim: WarrantyClaim, id: Id<"wclm">): Iterable<InboxEntry> {
  yield* drawEntries(ctx, { kind: "warranty", id });
  const { status, claimant, warrantor, arbiter, until } = claim;
  if (status === "OPEN" && isMe(ctx, warrantor)) {
    yield entry("warranty.answer", until, "Your warranty is publicly recorded as not honoured.");
  }
  if (status === "ANSWERED" && isMe(ctx, claimant)) {
    yield entry("warranty.review", until, "The answer stands.");
  }
  if (status === "DISPUTED" && isMe(ctx, arbiter)) {
    yield entry(
      "warranty.rule",
      until,
      claim.hasBackup ? "The claim passes to a backup arbiter." : "The claim ends undecided.",
    );
  }
}

const BLOCKED = "It cannot be installed or certified.";

function* maintenanceEntries(unit: ExaminedUnit): Iterable<InboxEntry> {
  const pressing = limitsOfUnit(unit).filter((it) => it.status !== "ok");
  const service = pressing.find((it) => it.limit === "service");
  const life = pressing.find((it) => it.limit === "life");
  if (service !== undefined) {
    yield entry(
      "unit.service",
      undefined,
      `It is due at ${service.dueAt} ${service.meter}, and has ${service.total}.`,
    );
  }
  if (life !== undefined) {
    yield entry(
      "unit.lifeLimit",
      undefined,
      `It expires at ${life.dueAt} ${life.meter}, and has ${life.total}.`,
    );
  }
  if (unit.chain[0].inspection !== undefined) yield entry("unit.inspectDamage", undefined, BLOCKED);
  if (hasUnknownLife(unit)) yield entry("unit.certifyUsage", undefined, BLOCKED);
}

/** The entries of a unit and of the parts in it. */
function* assemblyEntries(read: InboxRead, { owner }: Unit, id: Id<"unit">): Iterable<InboxEntry> {
  if (!isMe(read.ctx, owner)) return;

  const { found, isComplete } = examine(read.ctx, [id]);
  read.isComplete &&= isComplete;

  for (const unit of found) {
    for (const it of maintenanceEntries(unit)) yield about("unit", unit.id, it);
  }
}

export const SERVICE_INBOX: readonly InboxSource[] = [
  recordSource("unit", units, {
    name: "maintenance",
    parties: {
      ownSigned(unit, { state, id }) {
        const isInUse = unit.status === "MADE" || unit.status === "LIVE";
        return isInUse ? [maintainerOf(state, id, unit)] : [];
      },
    },
    loadEntries: (read) => Promise.resolve((_, unit, id) => assemblyEntries(read, unit, id)),
  }),
  recordSource("wclm", warrantyClaims, {
    name: "warrantyClaim",
    parties: {
      ownSigned({ status, claimant, warrantor }) {
        if (status === "ANSWERED") return [claimant];
        return status === "DISPUTED" ? [claimant, warrantor] : [];
      },
      ownUnsigned: ({ status, warrantor }) => (status === "OPEN" ? [warrantor] : []),
      disputes: ({ status, arbiter }) => (status === "DISPUTED" ? [arbiter] : []),
    },
    deadline: (it) => it.until,
    entries: warrantyEntries,
  }),
];
