/** The searchable row of each design, from its newest available listed version and that version's metadata. */
import { type DesignMetadata, parseMetadata, parseProcess, processText } from "@touchmark/client/files";
import { isRejection } from "@touchmark/core";
import { designs, designVersions, participants, type StateView } from "@touchmark/state";
import { Strings } from "../compact-rows.ts";
import { insert, numberIn, queryEach, type Row, type Sql, textIn } from "../database.ts";
import { accountText, storedId } from "../ids.ts";
import { addMetadataTitles } from "../lists/entries.ts";
import { labelTerm, nameKey, titleTerm, wordsOf, writeTerms } from "../terms.ts";

const DESIGN_SOURCES = `
  SELECT v.design, v.id AS version, v.is_available, d.number, m.title, m.title_key, m.tags, m.format, m.description
  FROM records r
  JOIN versions v ON v.id = (
    SELECT id FROM versions WHERE design = r.id AND is_listed = 1 ORDER BY is_available DESC, seq DESC LIMIT 1)
  JOIN metadata m ON m.digest = v.meta_digest
  LEFT JOIN designs d ON d.id = r.id
  WHERE r.id IN (?) ORDER BY r.first_height, r.first_position, r.id`;

/** Tags are stored one per line. A tag cannot contain a line break. */
export function tagsIn(row: Row): readonly string[] {
  return textIn(row, "tags")
    .split("\n")
    .filter((it) => it !== "");
}

function termsOf(
  source: Row,
  designer: string,
  labels: Readonly<Record<"owner" | "policy" | "licence", string>>,
) {
  const title = textIn(source, "title");
  return [
    ...wordsOf([title, textIn(source, "tags"), textIn(source, "description"), designer].join(" ")),
    ...wordsOf(title).map(titleTerm),
    ...tagsIn(source).map((it) => labelTerm("tag", it)),
    labelTerm("format", textIn(source, "format")),
    labelTerm("owner", labels.owner),
    labelTerm("policy", labels.policy),
    labelTerm("licence", labels.licence),
  ];
}

/** Rewrites the rows and terms of these designs. A design keeps its number, which gives the order of age. */
export async function refreshDesigns(sql: Sql, state: StateView, ids: readonly string[]): Promise<void> {
  if (ids.length === 0) return;
  const [highest = {}] = await sql.query("SELECT COALESCE(MAX(number), 0) AS number FROM designs");
  let last = numberIn(highest, "number");
  const terms = new Map<number, readonly string[]>();
  const rows = (await queryEach(sql, DESIGN_SOURCES, ids)).flatMap((source) => {
    const id = textIn(source, "design");
    const versionId = textIn(source, "version");
    const design = state.get(designs, storedId("dsgn", id));
    const version = state.get(designVersions, storedId("vers", versionId));
    if (design === undefined || version === undefined) return [];
    const number = numberIn(source, "number") || ++last;
    const { policy, termsCode: licence, currency, price } = version;
    const labels = { owner: accountText(design.owner), policy, licence };
    const isAvailable = numberIn(source, "is_available");
    const designer = state.get(participants, design.owner)?.name ?? "";
    terms.set(number, isAvailable === 1 ? termsOf(source, designer, labels) : []);
    const titleKey = textIn(source, "title_key") || undefined;
    return [
      {
        number,
        id,
        version: versionId,
        is_available: isAvailable,
        title_key: titleKey,
        ...labels,
        currency,
        price,
      },
    ];
  });
  await queryEach(sql, "DELETE FROM designs WHERE number IN (?)", [...terms.keys()]);
  await insert(sql, "designs", rows);
  await writeTerms(sql, terms);
}

/** The outcome of one attempt to read a metadata file. */
export type MetadataResult = { readonly digest: string } & (
  | { readonly status: "ok"; readonly metadata: DesignMetadata }
  | { readonly status: "invalid"; readonly process?: string | undefined }
  | { readonly status: "missing"; readonly retryAt: number }
);

/**
 * The table also holds bills of process, which are invalid as metadata. Only the bytes decide what a file is, because
 * one version can name as its metadata the digest that another names as its process.
 */
export function parseCatalogueFile(bytes: Uint8Array) {
  const metadata = parseMetadata(bytes);
  if (!isRejection(metadata)) return { status: "ok", metadata } as const;
  const steps = parseProcess(bytes);
  return { status: "invalid", process: isRejection(steps) ? undefined : processText(steps) } as const;
}

/** The columns of `metadata` that follow from a valid file. */
export function metadataColumns({ title, tags, file, description }: DesignMetadata) {
  return {
    status: "ok",
    title,
    title_key: nameKey(title),
    tags: tags.join("\n"),
    format: file.format,
    description,
  };
}

export async function storeMetadata(
  sql: Sql,
  state: StateView,
  results: readonly MetadataResult[],
): Promise<void> {
  for (const result of results) {
    const where = "WHERE digest = ? AND status = 'missing'";
    if (result.status === "ok") {
      const columns = metadataColumns(result.metadata);
      const assignments = Object.keys(columns).map((it) => `${it} = ?`);
      await sql.query(`UPDATE metadata SET ${assignments.join(", ")} ${where}`, [
        ...Object.values(columns),
        result.digest,
      ]);
    } else {
      const retryAt = result.status === "missing" ? result.retryAt : 0;
      await sql.query(
        `UPDATE metadata SET status = ?, attempts = attempts + 1, retry_at = ?, process = ? ${where}`,
        [result.status, retryAt, result.status === "invalid" ? result.process : undefined, result.digest],
      );
    }
  }
  const found = results.filter((it) => it.status === "ok").map((it) => it.digest);
  await addMetadataTitles(new Strings(sql), "meta_digest", found);
  const titled = await queryEach(sql, "SELECT design FROM versions WHERE meta_digest IN (?)", found);
  await refreshDesigns(sql, state, [...new Set(titled.map((it) => textIn(it, "design")))]);
}
