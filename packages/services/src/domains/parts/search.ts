/** Lists and searches one company's parts. */

import type { ListedPart, Page } from "@touchmark/api";
import { partLabel } from "@touchmark/client/text";
import { type Id, idToText } from "@touchmark/core";
import { designVersions, ownerOfVersion, type Part, partSources, type StateView } from "@touchmark/state";
import { allOf, bindNamed, type Condition, queryNamed, type Sql, textIn } from "../../indexer/database.ts";
import { type EventRange, recordFilter } from "../../indexer/event-range.ts";
import { accountText, storedId } from "../../indexer/ids.ts";
import { matches, typoPattern } from "../../indexer/matching.ts";
import type { NewRow } from "../../indexer/row-rule.ts";
import { nameKey } from "../../indexer/terms.ts";

/** A part number is searched for any substring, which no index supports. One page examines this many parts. */
const EXAMINED_MAX = 10_000;
/** Each costs a regular expression for every examined part. Further words must match exactly. */
const TYPO_WORDS_MAX = 4;

export function supplierNumbers(state: StateView, id: Id<"vers">): readonly (string | undefined)[] {
  return (state.get(partSources, id) ?? []).map((it) =>
    it.kind === "outside" ? it.number : state.get(designVersions, it.version)?.part?.number,
  );
}

export function partRow(state: StateView, id: Id<"vers">, part: Part): NewRow {
  const owner = ownerOfVersion(state, id);
  const text = idToText("vers", id);
  return {
    id: text,
    owner: owner && accountText(owner),
    number_key: nameKey(part.number),
    label_key: nameKey(partLabel(part)),
    sort_key: nameKey([part.number, part.revision, text].join("\t")),
    words: nameKey([partLabel(part), part.name, ...supplierNumbers(state, id)].join(" ")),
  };
}

interface PartQuery {
  readonly status?: string | undefined;
  readonly range?: EventRange;
  readonly q: string | undefined;
  readonly after: Id<"vers"> | undefined;
  readonly limit: number;
}

export async function findParts(
  sql: Sql,
  state: StateView,
  company: Id<"acct">,
  { q = "", status, range, after, limit }: PartQuery,
): Promise<Page<ListedPart>> {
  const remaining = bindNamed(
    `FROM parts WHERE owner = :owner
    AND sort_key > COALESCE((SELECT sort_key FROM parts WHERE id = :after AND owner = :owner), '')`,
    { owner: accountText(company), after: after === undefined ? "" : idToText("vers", after) },
  );

  const words = new Set(nameKey(q).match(/[^\s\p{Cc}]+/gu));
  const contains = (word: string): Condition => [
    "words LIKE ? ESCAPE '!'",
    `%${word.replaceAll(/[!%_]/g, "!$&")}%`,
  ];
  const tolerated = [...words].filter(typoPattern).slice(0, TYPO_WORDS_MAX);
  const resembles = (word: string): Condition => {
    const pattern = tolerated.includes(word) ? typoPattern(word) : undefined;
    return pattern === undefined ? contains(word) : matches(sql.dialect, "words", `(?:^|[^a-z])${pattern}`);
  };

  const byStatus: Condition[] = status ? [[`r.status ${status === "RETIRED" ? "=" : "<>"} 'RETIRED'`]] : [];
  const filters = recordFilter("parts.id", range, ...byStatus);
  const isFiltered = words.size + filters.length > 0;
  const lastExamined = `SELECT id, sort_key :remaining ORDER BY sort_key LIMIT 1 OFFSET ${EXAMINED_MAX - 1}`;
  const [end] = isFiltered ? await queryNamed(sql, lastExamined, { remaining }) : [];

  const examined: Condition[] = end ? [["sort_key <= ?", textIn(end, "sort_key")]] : [];
  const find = (test: (word: string) => Condition) =>
    queryNamed(sql, "SELECT id :remaining AND :where ORDER BY sort_key LIMIT :limit", {
      remaining,
      where: allOf([...examined, ...Array.from(words, test), ...filters]),
      limit: limit + 1,
    });
  const exact = await find(contains);
  const rows = exact.length === 0 && tolerated.length > 0 ? await find(resembles) : exact;

  const items = rows.slice(0, limit).flatMap((row) => {
    const version = storedId("vers", textIn(row, "id"));
    const record = state.get(designVersions, version);
    return record?.part ? [{ version, part: record.part, isRetired: record.status === "RETIRED" }] : [];
  });
  const last = rows.length > limit ? rows[limit - 1] : end;
  return { items, next: last && textIn(last, "id") };
}
