/** Finds the records that a name or an id prefix refers to. */

import { NAMES_MAX, type NamesResponse } from "@touchmark/api";
import { equalBytes, type Id } from "@touchmark/core";
import { ReadBudget } from "@touchmark/node/execution/read-budget";
import { programmes, publicLots, routeOf, type StateView } from "@touchmark/state";
import type { Viewer } from "../access/viewer.ts";
import { numberIn, type Row, type Sql, type SqlValue, textIn } from "./database.ts";
import { accountText, type IndexedEntity, storedId } from "./ids.ts";
import { NEWEST_FIRST } from "./records.ts";
import { nameKey } from "./terms.ts";

export interface NameQuery {
  readonly entity: IndexedEntity;
  readonly text: string;
  /** This participant's records are chosen first if more than `NAMES_MAX` match. */
  readonly party: Id<"acct"> | undefined;
}

/** The records examined for a viewer that may not read all of them. Its own records come first. */
const CANDIDATES_MAX = 1_000;

/** A subquery for the ids that match. It may include other kinds. */
function matching(kind: string, text: string, isPrefix: boolean): readonly [string, ...SqlValue[]] {
  if (isPrefix) return ["SELECT id FROM records WHERE id >= ? AND id < ?", text, `${text}~`];
  const key = nameKey(text);
  if (kind === "vers" || kind === "dsgn")
    // A retired design must not make the title of an available one ambiguous.
    return [
      `SELECT ${kind === "vers" ? "version" : "id"} FROM designs WHERE title_key = ?
       AND is_available = (SELECT MAX(is_available) FROM designs WHERE title_key = ?)`,
      key,
      key,
    ];
  return [
    `SELECT id FROM records WHERE name_key = ? UNION ALL
     SELECT o.id FROM metadata t CROSS JOIN versions w CROSS JOIN records o
     WHERE t.title_key = ? AND w.meta_digest = t.digest AND o.version = w.id AND o.kind = ?`,
    key,
    key,
    kind,
  ];
}

/** N-174: a lot's supplier and certifier must find it to recall or block it. Its public record leads to both. */
function isResponsibleFor(state: StateView, participant: Id<"acct"> | undefined, id: Id<"lot">): boolean {
  const lot = state.get(publicLots, id);
  if (participant === undefined || lot?.supplier === undefined) return false;
  const certifier = lot.programme && state.get(programmes, lot.programme)?.certifier;
  return [lot.supplier, certifier].some((it) => it !== undefined && equalBytes(it, participant));
}

export async function findNames(
  sql: Sql,
  state: StateView,
  viewer: Viewer,
  { entity, text, party = viewer.participant }: NameQuery,
): Promise<NamesResponse> {
  const kind = entity.idKind;
  const isPrefix = new RegExp(`^${kind}1[02-9ac-hj-np-z]+$`).test(text);
  // U-21: anyone may look up a unit by its serial number, but not list units by prefix.
  const seesAll = viewer.canSeeAll(entity.visibility) || (kind === "unit" && !isPrefix);
  if (!seesAll && viewer.participant === undefined && !viewer.isMachineOn(routeOf(entity)))
    throw viewer.denial();
  const [ids, ...parameters] = matching(kind, text, isPrefix);
  const rows = await sql.query(
    `SELECT r.id, r.name, m.title, r.first_height, r.first_position FROM records r
     LEFT JOIN versions v ON v.id = r.version LEFT JOIN metadata m ON m.digest = v.meta_digest
     WHERE r.id IN (${ids}) AND substr(r.id, 1, ${kind.length + 1}) = ?
     ORDER BY EXISTS (SELECT 1 FROM parties WHERE record = r.id AND participant = ?) DESC, ${NEWEST_FIRST} LIMIT ?`,
    [
      ...parameters,
      `${kind}1`,
      party === undefined ? "" : accountText(party),
      seesAll ? NAMES_MAX : CANDIDATES_MAX,
    ],
  );
  const isVisible = (row: Row) => {
    const id = storedId(kind, textIn(row, "id"));
    return seesAll || viewer.canSeeEntry(entity, id, state.get(entity, id));
  };
  const by = (column: string, a: Row, b: Row) => numberIn(b, column) - numberIn(a, column);
  const isResponsible = (row: Row) =>
    kind === "lot" && isResponsibleFor(state, viewer.participant, storedId("lot", textIn(row, "id")));
  const visible = Array.from(new ReadBudget().take(rows), (it) => (isVisible(it) ? [it] : [])).flat();
  const items = [...new Set([...visible, ...rows.filter(isResponsible)])]
    .slice(0, NAMES_MAX)
    .sort((a, b) => by("first_height", a, b) || by("first_position", a, b))
    .map((it) => ({ id: textIn(it, "id"), name: textIn(it, "name") || textIn(it, "title") || entity.noun }));
  return { items };
}
