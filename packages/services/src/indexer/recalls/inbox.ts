/** Inbox rules for the holders of recalled units, and for the issuers of recalls. */
import type { Id } from "@touchmark/core";
import { recalledParts, recalls, remedies, subjectsOfUnit, units } from "@touchmark/state";
import { type Sql, textIn } from "../database.ts";
import { accountText, storedId } from "../ids.ts";
import { about, entry, type InboxContext, type InboxEntry, isMe } from "../inbox-rule.ts";
import { findRecords } from "../records.ts";
import { recallsOn } from "./rows.ts";
import { findLinks } from "./steps.ts";

/** A large recall must not push a holder's other entries out of its inbox. */
const HELD_UNITS_MAX = 100;
/** Each recall costs a search for links. */
const OWN_RECALLS_MAX = 20;

const HELD_UNITS = `SELECT DISTINCT u.id FROM parties p JOIN units u ON u.id = p.record JOIN records s ON s.id = u.id
  WHERE p.participant = ? AND p.role IN ('owner', 'custodian') AND s.status IN ('MADE', 'LIVE')
  AND (u.recalled_parts > 0 OR EXISTS (SELECT 1 FROM recall_marks m JOIN records r ON r.id = m.recall
    WHERE m.subject IN (u.id, u.job, u.version) AND r.status = 'OPEN'
    AND NOT EXISTS (SELECT 1 FROM remedies d WHERE d.unit = u.id AND d.recall = m.recall)))
  ORDER BY u.id LIMIT ?`;

/** An installed part is reported through its top-level assembly. */
function* holderEntries(ctx: InboxContext, id: Id<"unit">): Iterable<InboxEntry> {
  const unit = ctx.require(units, id);
  if (!isMe(ctx, unit.owner, unit.custodian)) return;
  const isWaiting = subjectsOfUnit(id, unit)
    .flatMap((it) => recallsOn(ctx, it))
    .some(
      (recall) => ctx.get(recalls, recall)?.status === "OPEN" && !ctx.get(remedies, { recall, unit: id }),
    );
  const otherwise = "Its passport warns of the recall.";
  if (isWaiting) yield about("unit", id, entry("unit.recalled", undefined, otherwise));
  if ((ctx.get(recalledParts, id)?.count ?? 0) > 0)
    yield about("unit", id, entry("unit.partRecalled", undefined, otherwise));
}

export async function recallEntries(
  sql: Sql,
  ctx: InboxContext,
): Promise<{ readonly entries: readonly InboxEntry[]; readonly isComplete: boolean }> {
  const [anyRecall] = await sql.query("SELECT 1 FROM recall_marks LIMIT 1");
  const held =
    anyRecall === undefined ? [] : await sql.query(HELD_UNITS, [accountText(ctx.acting), HELD_UNITS_MAX + 1]);
  const entries = held
    .slice(0, HELD_UNITS_MAX)
    .flatMap((it) => [...holderEntries(ctx, storedId("unit", textIn(it, "id")))]);
  const own = await findRecords(sql, "rcll", {
    party: ctx.acting,
    statuses: ["OPEN"],
    limit: OWN_RECALLS_MAX + 1,
  });
  for (const id of own.slice(0, OWN_RECALLS_MAX)) {
    const links = await findLinks(sql, ctx, { id, record: ctx.require(recalls, id) }, 1);
    const otherwise = "Some affected units can be sold without an acknowledgement.";
    if (links.length > 0) entries.push(about("rcll", id, entry("recall.extend", undefined, otherwise)));
  }
  return { entries, isComplete: held.length <= HELD_UNITS_MAX && own.length <= OWN_RECALLS_MAX };
}
