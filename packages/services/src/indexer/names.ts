/** Finds the records that a name or an id prefix refers to. */

import { NAMES_MAX, type NamesResponse } from "@touchmark/api";
import { equalBytes, type Id, toId } from "@touchmark/core";
import { ReadBudget } from "@touchmark/node/execution/read-budget";
import {
  batches,
  listAudienceOf,
  lotProducers,
  lots,
  programmes,
  routeOf,
  type StateView,
  unitDetails,
} from "@touchmark/state";
import type { Viewer } from "../access/viewer.ts";
import {
  bindNamed,
  type Condition,
  listOf,
  type NamedValues,
  numberIn,
  type Row,
  type Sql,
  textIn,
  unionOf,
} from "./database.ts";
import { accountText, type IndexedEntity, storedId } from "./ids.ts";
import { findSupplierParts } from "./mapped-parts.ts";
import { hasParty, NEWEST_FIRST, reachesLimit, recordRanges } from "./records.ts";
import { nameKey } from "./terms.ts";
import { type Reader, scopeOf } from "./trading-partners.ts";

export interface NameQuery {
  readonly entity: IndexedEntity;
  readonly text: string;
  /** This participant's records are chosen first if more than `NAMES_MAX` match. */
  readonly party: Id<"acct"> | undefined;
}

/** The records examined for a viewer that may not read all of them. Its own records come first. */
const CANDIDATES_MAX = 1_000;
/** The rows that a search reads from one range of an index. */
const RANGE_ROWS_MAX = 5_000;

interface Matching {
  /** Subqueries for the first ids that match. */
  readonly ranges: readonly Condition[];
  /** Whether the record `r` with the metadata `m` and the part `p` matches. */
  readonly test: Condition;
}

function range(select: string, values: NamedValues): Condition {
  return bindNamed(`${select} LIMIT ${RANGE_ROWS_MAX}`, values);
}

function matching(kind: string, text: string, isPrefix: boolean): Matching {
  if (isPrefix) {
    return {
      ranges: [
        range("SELECT id FROM records WHERE id >= :text AND id < :end ORDER BY id", {
          text,
          end: `${text}~`,
        }),
      ],
      test: [`substr(r.id, 1, ${text.length}) = ?`, text],
    };
  }

  const key = nameKey(text);
  return kind === "vers" || kind === "dsgn" ? matchingTitle(kind, key) : matchingName(kind, key);
}

function matchingTitle(kind: "vers" | "dsgn", key: string): Matching {
  // A retired design must not make the title of an available one ambiguous.
  const column = kind === "vers" ? "version" : "id";
  const titled = `SELECT d.${column} AS id FROM designs d WHERE d.title_key = :key AND d.is_available =
      COALESCE((SELECT 1 FROM designs WHERE title_key = :key AND is_available = 1 LIMIT 1), 0)`;
  const design = kind === "vers" ? "v.design" : "r.id";

  // The table `designs` has only listed versions.
  const unlisted = `SELECT w.${kind === "vers" ? "id" : "design"} AS id FROM metadata t CROSS JOIN versions w
      WHERE t.title_key = :key AND w.meta_digest = t.digest AND w.is_listed = 0`;

  return {
    ranges: [range(`${titled} ORDER BY d.number DESC`, { key }), range(unlisted, { key })],
    test: bindNamed(`(r.id = (${titled} AND d.id = ${design}) OR (v.is_listed = 0 AND m.title_key = :key))`, {
      key,
    }),
  };
}

function matchingName(kind: string, key: string): Matching {
  const named = "SELECT id FROM records WHERE name_key = :key AND kind = :kind ORDER BY first_height DESC";
  const titled = `SELECT o.id FROM metadata t CROSS JOIN versions w CROSS JOIN records o
    WHERE t.title_key = :key AND w.meta_digest = t.digest AND o.version = w.id AND o.kind = :kind`;
  const numbered = ["number_key", "label_key"].map(
    (column) => `SELECT o.id FROM (SELECT id FROM parts WHERE ${column} = :key LIMIT ${RANGE_ROWS_MAX}) w
      CROSS JOIN records o WHERE o.version = w.id AND o.kind = :kind`,
  );

  return {
    ranges: [named, titled, ...numbered].map((it) => range(it, { key, kind })),
    test: ["? IN (r.name_key, m.title_key, p.number_key, p.label_key)", key],
  };
}

/** Adds the owner's stock of the suppliers' parts that it buys under this part number. */
async function withMappedStock(
  reader: Reader,
  owner: Id<"acct">,
  text: string,
  named: Matching,
): Promise<Matching> {
  const parts = await findSupplierParts(reader, owner, text);
  if (parts.length === 0) return named;

  const versions = listOf(parts);
  const stock = "SELECT id FROM stock WHERE owner = :owner AND version IN (:versions)";
  return {
    ranges: [...named.ranges, range(stock, { owner: accountText(owner), versions })],
    test: bindNamed("(:isNamed OR r.version IN (:versions))", { isNamed: named.test, versions }),
  };
}

/** N-174: a lot's supplier and certifier must find it to recall or block it. */
function isResponsibleFor(state: StateView, participant: Id<"acct"> | undefined, id: Id<"lot">): boolean {
  const lot = state.get(lots, id);
  if (participant === undefined || lot === undefined || lot.parents.length > 0) return false;
  const certifier = lot.programme && state.get(programmes, lot.programme)?.certifier;
  return [...(state.get(lotProducers, id) ?? []), certifier].some(
    (it) => it !== undefined && equalBytes(it, participant),
  );
}

/** The newest version of each design, among the available versions if there are any. */
function currentVersions(rows: readonly Row[]): readonly Row[] {
  const available = rows.filter((it) => numberIn(it, "is_available") === 1);
  const byDesign = Map.groupBy(available.length > 0 ? available : rows, (it) => it["design"]);
  return Array.from(byDesign.values(), (it) =>
    it.reduce((a, b) => (numberIn(b, "seq") > numberIn(a, "seq") ? b : a)),
  );
}

/** RC-19: a quality notice is in no list, but the holders of its goods can name it by a short id. */
async function heldNotices(sql: Sql, viewer: Viewer, prefix: string): Promise<readonly string[]> {
  const found: string[] = [];
  for (const party of scopeOf(viewer, lots) ?? []) {
    const [row] = await sql.query(
      "SELECT recall FROM recall_marks WHERE party = ? AND recall >= ? ORDER BY recall LIMIT 1",
      [party, prefix],
    );
    if (row !== undefined) found.push(textIn(row, "recall"));
  }
  return found;
}

export async function findNames(
  sql: Sql,
  state: StateView,
  viewer: Viewer,
  { entity, text, party = viewer.participant }: NameQuery,
): Promise<NamesResponse> {
  const kind = entity.idKind;
  const isPrefix = new RegExp(`^${kind}1[02-9ac-hj-np-z]+$`).test(text);
  const seesAll = viewer.canSeeAll(entity.visibility);
  const maySearch =
    seesAll ||
    listAudienceOf(entity.visibility) === "public" ||
    viewer.participant !== undefined ||
    viewer.isMachineOn(routeOf(entity));
  if (!maySearch) throw viewer.denial();

  const named = matching(kind, text, isPrefix);
  const { ranges, test } =
    kind === "lot" && party ? await withMappedStock({ sql, state, viewer }, party, text, named) : named;
  // The records of other participants must not hide the party's own.
  const isCrowded = party !== undefined && (await reachesLimit(sql, ranges, RANGE_ROWS_MAX));
  const own = isCrowded ? await recordRanges(sql, kind, { party, limit: RANGE_ROWS_MAX }) : [];

  const [ids, ...parameters] = unionOf([...ranges, ...own]);
  const [matches, ...testParameters] = test;
  // Not a parameter, because SQLite compiles a statement again when its limit is bound.
  const limit = seesAll ? NAMES_MAX : CANDIDATES_MAX;
  const rows = await sql.query(
    `SELECT r.id, r.name, m.title, r.first_height, r.first_position, v.design, v.seq, v.is_available,
     (SELECT 1 FROM batch_entries b WHERE b.id = r.id) AS is_entry
     FROM records r
     LEFT JOIN versions v ON v.id = r.version LEFT JOIN metadata m ON m.digest = v.meta_digest
     LEFT JOIN parts p ON p.id = r.version
     WHERE r.id IN (${ids}) AND ${matches}
     ORDER BY ${hasParty("r.id")} DESC, ${NEWEST_FIRST} LIMIT ${limit}`,
    [...parameters, ...testParameters, party === undefined ? "" : accountText(party)],
  );

  const held = kind === "rcll" && isPrefix ? await heldNotices(sql, viewer, text) : [];
  const isVisible = (row: Row) => {
    if (held.includes(textIn(row, "id"))) return true;
    const id = storedId(kind, textIn(row, "id"));
    // U-23: a serial number is guessable, so only a party may exchange it for the id on the label.
    if (kind === "unit" && viewer.isPartyTo(unitDetails, toId("unit", id), undefined)) return true;
    return seesAll || viewer.canList(entity, id, state.get(entity, id));
  };
  const visible = Array.from(new ReadBudget().take(rows), (it) => (isVisible(it) ? [it] : [])).flat();
  const current = kind === "vers" && !isPrefix ? currentVersions(visible) : visible;

  const isResponsible = (row: Row) =>
    kind === "lot" && isResponsibleFor(state, party, storedId("lot", textIn(row, "id")));
  const responsible = rows.filter(isResponsible);
  // The many lots that were split off a batch have its number, and must not hide it or another batch.
  const ownBatches = responsible.filter((it) => state.get(batches, storedId("lot", textIn(it, "id"))));
  const ranked = new Set([
    ...ownBatches,
    ...current.filter((it) => it["is_entry"]),
    ...current,
    ...responsible,
  ]);

  const by = (column: string, a: Row, b: Row) => numberIn(b, column) - numberIn(a, column);
  const items = [...ranked]
    .slice(0, NAMES_MAX)
    .sort((a, b) => by("first_height", a, b) || by("first_position", a, b))
    .map((it) => ({ id: textIn(it, "id"), name: textIn(it, "name") || textIn(it, "title") || entity.noun }));
  return { items };
}
