/** Inbox rules for the holders of recalled units, and for the issuers of recalls. */
import type { Id } from "@touchmark/core";
import { recalledParts, recalls, remedies, subjectsOfUnit, units } from "@touchmark/state";
import { type Condition, type Sql, textIn, unionOf } from "../database.ts";
import { accountText, storedId } from "../ids.ts";
import { about, entry, type InboxContext, type InboxEntry, isMe } from "../inbox-rule.ts";
import { findRecords, hasParty, reachesLimit, recordRanges } from "../records.ts";
import { findLinks } from "./links.ts";
import { recallsOn } from "./rows.ts";

/** A large recall must not push a holder's other entries out of its inbox. */
const HELD_UNITS_MAX = 100;
/** Each recall costs a search for links. */
const OWN_RECALLS_MAX = 20;
/** The units that the search reads from one range of an index. */
const RANGE_UNITS_MAX = 20_000;
const HOLDER_ROLES = ["owner", "custodian"];

const OPEN_MARKS = `SELECT m.subject AS id FROM records r CROSS JOIN recall_marks m
  WHERE r.kind = 'rcll' AND r.status = 'OPEN' AND m.recall = r.id`;

const RECALLED_RANGES = [
  "SELECT id FROM units WHERE recalled_parts > 0",
  OPEN_MARKS,
  ...["job", "version"].map(
    (it) =>
      `SELECT u.id FROM (${OPEN_MARKS} LIMIT ${RANGE_UNITS_MAX}) m CROSS JOIN units u WHERE u.${it} = m.id`,
  ),
].map((it): Condition => [`${it} LIMIT ${RANGE_UNITS_MAX}`]);

const IS_WAITING = `(u.recalled_parts > 0 OR EXISTS (SELECT 1 FROM recall_marks m CROSS JOIN records r
    WHERE m.subject IN (u.id, u.job, u.version) AND r.id = m.recall AND r.status = 'OPEN'
    AND NOT EXISTS (SELECT 1 FROM remedies d WHERE d.unit = u.id AND d.recall = m.recall)))
  AND ${hasParty("u.id", HOLDER_ROLES)} AND (SELECT status FROM records WHERE id = u.id) IN ('MADE', 'LIVE')`;

/** Searches the holder's units. If it has too many, the search also starts from the open recalls. */
export async function heldUnits(sql: Sql, party: Id<"acct">) {
  const [anyRecall] = await sql.query("SELECT 1 FROM recall_marks LIMIT 1");
  const query = { party, roles: HOLDER_ROLES, statuses: ["MADE", "LIVE"], limit: RANGE_UNITS_MAX };
  const own = anyRecall === undefined ? [] : await recordRanges(sql, "unit", query);
  if (own.length === 0) return { ids: [], isComplete: true };
  const recalled = (await reachesLimit(sql, own, RANGE_UNITS_MAX)) ? RECALLED_RANGES : [];
  const [candidates, ...parameters] = unionOf([...own, ...recalled]);
  const rows = await sql.query(
    `SELECT u.id FROM units u WHERE u.id IN (${candidates}) AND ${IS_WAITING} ORDER BY u.id LIMIT ?`,
    [...parameters, accountText(party), HELD_UNITS_MAX + 1],
  );
  return {
    ids: rows.slice(0, HELD_UNITS_MAX).map((it) => storedId("unit", textIn(it, "id"))),
    isComplete: rows.length <= HELD_UNITS_MAX && !(await reachesLimit(sql, recalled, RANGE_UNITS_MAX)),
  };
}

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
  const held = await heldUnits(sql, ctx.acting);
  const entries = held.ids.flatMap((it) => [...holderEntries(ctx, it)]);
  const own = await findRecords(sql, "rcll", {
    party: ctx.acting,
    statuses: ["OPEN"],
    limit: OWN_RECALLS_MAX + 1,
  });
  let isComplete = held.isComplete && own.length <= OWN_RECALLS_MAX;
  for (const id of own.slice(0, OWN_RECALLS_MAX)) {
    const { links, next } = await findLinks(sql, ctx, { id, record: ctx.require(recalls, id) }, { limit: 1 });
    const otherwise = "Some affected units can be sold without an acknowledgement.";
    if (links.length > 0) entries.push(about("rcll", id, entry("recall.extend", undefined, otherwise)));
    else if (next !== undefined) isComplete = false;
  }
  return { entries, isComplete };
}
