/**
 * Replaces the rows of records. Most events change few rows of the records that they name, or none. Each record
 * therefore stores digests of its rows, and only the rows whose digest has changed are written again.
 */
import { hash } from "node:crypto";
import type { StateView } from "@touchmark/state";
import { type CompactRow, categoryOf, insertParties, type Strings } from "./compact-rows.ts";
import { insert, numberIn, queryEach, type Row, type Sql, textIn, update } from "./database.ts";
import { type Entry, entriesOf, insertEntries, sellersOf } from "./lists/entries.ts";
import type { NewRow, RecordRows, Reference } from "./row-rule.ts";
import { TABLES } from "./schema.ts";
import { nameKey } from "./terms.ts";

/** The position of the first event that names a record. A record found by a scan has height 0 until then. */
interface Age {
  readonly height: number;
  readonly position: number;
}

export interface FoundRecord extends Reference, Age {
  readonly text: string;
  readonly rows: RecordRows;
}

/** A record's new rows, and how they differ from the stored ones. */
interface Revision {
  readonly found: FoundRecord;
  readonly age: Age;
  readonly entries: readonly Entry[];
  /** Covers the record's status, its parties and its entries in lists. */
  readonly listingDigest: string;
  readonly detailsDigest: string;
  readonly isStored: boolean;
  /** The name, the version or the age has changed, or the record is new. */
  readonly hasNewKeys: boolean;
  readonly hasNewListing: boolean;
  readonly hasNewDetails: boolean;
}

/** 132 bits, so that a participant cannot choose a change that keeps the digest. */
const DIGEST_CHARACTERS = 22;

const STORED_RECORDS = `SELECT id, name, version, first_height, first_position, listing_digest, details_digest
  FROM records WHERE id IN (?)`;

function digestOf(rows: unknown): string {
  return hash("sha256", JSON.stringify(rows), "base64").slice(0, DIGEST_CHARACTERS);
}

function ageOf(found: FoundRecord, stored: Row | undefined): Age {
  if (stored === undefined || numberIn(stored, "first_height") === 0) return found;
  return { height: numberIn(stored, "first_height"), position: numberIn(stored, "first_position") };
}

function revisionOf(found: FoundRecord, entries: readonly Entry[], stored: Row | undefined): Revision {
  const { status, name, version, parties, details } = found.rows;
  const age = ageOf(found, stored);
  const listingDigest = digestOf([status, age.height, parties, entries]);
  const detailsDigest = digestOf(details);
  return {
    found,
    age,
    entries,
    listingDigest,
    detailsDigest,
    isStored: stored !== undefined,
    hasNewKeys:
      stored === undefined ||
      name !== (stored["name"] ?? undefined) ||
      version !== (stored["version"] ?? undefined) ||
      age.height !== numberIn(stored, "first_height"),
    hasNewListing: listingDigest !== stored?.["listing_digest"],
    hasNewDetails: detailsDigest !== stored?.["details_digest"],
  };
}

/** `missing` has the ids of the named records that the state does not have. */
export async function writeRecords(
  strings: Strings,
  state: StateView,
  found: readonly FoundRecord[],
  missing: readonly string[],
): Promise<void> {
  const { sql } = strings;
  const rows = await queryEach(sql, STORED_RECORDS, [...found.map((it) => it.text), ...missing]);
  const stored = new Map(rows.map((it) => [textIn(it, "id"), it]));
  const removed = missing.filter((it) => stored.has(it));

  const sellers = await sellersOf(sql, found);
  const revisions = found.map((it) =>
    revisionOf(it, entriesOf(state, it, sellers.get(it.text) ?? []), stored.get(it.text)),
  );

  await writeRecordRows(sql, revisions, removed);
  const listings = revisions.filter((it) => it.hasNewListing);
  const details = revisions.filter((it) => it.hasNewDetails);
  await replaceListings(strings, listings, removed);
  await replaceDetails(sql, details, removed);
}

/** The records whose stored rows must be deleted. A new record has none. */
function staleIds(revisions: readonly Revision[], removed: readonly string[]): readonly string[] {
  return [...removed, ...revisions.filter((it) => it.isStored).map((it) => it.found.text)];
}

/** An update that omits the name, the version and the age leaves the SQL indexes of names and versions alone. */
async function writeRecordRows(
  sql: Sql,
  all: readonly Revision[],
  removed: readonly string[],
): Promise<void> {
  const replaced = all.filter((it) => it.hasNewKeys);
  await queryEach(sql, "DELETE FROM records WHERE id IN (?)", staleIds(replaced, removed));
  await insert(sql, "records", replaced.map(recordRow));
  const updated = all.filter((it) => !it.hasNewKeys && (it.hasNewListing || it.hasNewDetails));
  await update(sql, "records", updated.map(statusRow));
}

function statusRow({ found, listingDigest, detailsDigest }: Revision): NewRow {
  return {
    id: found.text,
    status: found.rows.status,
    listing_digest: listingDigest,
    details_digest: detailsDigest,
  };
}

function recordRow(revision: Revision): NewRow {
  const { found, age } = revision;
  const { name, version } = found.rows;
  return {
    kind: found.kind,
    name,
    name_key: name && nameKey(name),
    version,
    first_height: age.height,
    first_position: age.position,
    ...statusRow(revision),
  };
}

async function replaceListings(
  strings: Strings,
  revisions: readonly Revision[],
  removed: readonly string[],
): Promise<void> {
  const stale = await strings.find(staleIds(revisions, removed));
  for (const table of ["party_rows", "list_rows"]) {
    await queryEach(strings.sql, `DELETE FROM ${table} WHERE record IN (?)`, stale);
  }
  await insertParties(strings, revisions.flatMap(partyRows));
  await insertEntries(strings, revisions.flatMap(entryRows));
}

function partyRows({ found: { text, kind, rows }, age }: Revision): readonly CompactRow[] {
  return rows.parties.map(({ participant, role }) => ({
    participant,
    role,
    record: text,
    category: categoryOf(kind, role, rows.status),
    first_height: age.height,
  }));
}

function entryRows({ found, age: { height, position }, entries }: Revision): readonly CompactRow[] {
  return entries.map(({ list, name, words, version }) => {
    return { list, height, position, record: found.text, name, words, version };
  });
}

async function replaceDetails(
  sql: Sql,
  revisions: readonly Revision[],
  removed: readonly string[],
): Promise<void> {
  for (const { name: table, recordColumn, adjustTotals } of TABLES) {
    if (recordColumn === undefined) continue;
    const owners = revisions.filter((it) => table in it.found.rows.details);
    const stale = staleIds(owners, removed);
    await adjustTotals?.(sql, stale, -1);
    await queryEach(sql, `DELETE FROM ${table} WHERE ${recordColumn} IN (?)`, stale);
    const rows = owners.flatMap((it) => it.found.rows.details[table] ?? []);
    await insert(sql, table, rows, "ON CONFLICT DO NOTHING");
    await adjustTotals?.(
      sql,
      owners.map((it) => it.found.text),
      1,
    );
  }
}
