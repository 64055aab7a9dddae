/** Collects the events and the changed records of a group of blocks, and writes their rows. */
import { bytesToKey, type Height, idToText, toId } from "@touchmark/core";
import { idsIn } from "@touchmark/node/execution/block-records";
import { type EventName, type Named, type Receipt, registry, type StateView } from "@touchmark/state";
import { DOMAINS } from "../domains.ts";
import { refreshDesigns } from "./catalogue/catalogue.ts";
import {
  type CompactRow,
  categoryOf,
  eventRow,
  insertEvents,
  replaceParties,
  Strings,
} from "./compact-rows.ts";
import { type Condition, insert, numberIn, queryEach, type Sql, textIn } from "./database.ts";
import { combineRules, type ReceiptRule, timeOfReceipt } from "./event-rule.ts";
import { historyRows, type NamedId } from "./history.ts";
import { indexedEntities, storedId } from "./ids.ts";
import { addMetadataTitles, replaceEntries, writePartTitles } from "./lists/entries.ts";
import { type NewRow, type Reference, toMilliseconds } from "./row-rule.ts";
import { type RecordRows, rowsOf } from "./rows.ts";
import { TABLES } from "./schema.ts";
import { nameKey } from "./terms.ts";

/** Transfers change no indexed record and can be most of a chain's events, so they are only counted. */
const COUNTED_ONLY: EventName = "pay.transferred";

const PUBLIC_EVENTS = new Set<string>(
  registry.events.filter((it) => it.visibility === "public").map((it) => it.name),
);

/** A record found by a scan has height 0, until an event names it. */
const KEEP_FIRST_EVENT = `ON CONFLICT (id) DO UPDATE SET
  status = excluded.status, name = excluded.name, name_key = excluded.name_key, version = excluded.version,
  first_position = CASE records.first_height WHEN 0 THEN excluded.first_position ELSE records.first_position END,
  first_height = CASE records.first_height WHEN 0 THEN excluded.first_height ELSE records.first_height END
  RETURNING id, first_height, first_position`;

const dependantsOf = combineRules(DOMAINS.map((it) => it.dependants ?? {}));

interface Mention extends Reference {
  readonly text: string;
  readonly height: number;
  readonly position: number;
}

interface ReceiptRows {
  readonly table: string;
  readonly rule: ReceiptRule;
  readonly rows: NewRow[];
}

export class Changes {
  private readonly mentions = new Map<string, Mention>();
  private readonly events: CompactRow[] = [];
  private readonly history: CompactRow[] = [];
  private readonly receiptRows = TABLES.flatMap(({ name, rowsOf: rule }): ReceiptRows[] =>
    rule === undefined ? [] : [{ table: name, rule, rows: [] }],
  );
  /** By statement and parameters, so that each query runs once. */
  private readonly dependants = new Map<string, Condition>();
  private readonly counts = new Map<string, number>();

  /** An estimate of the work that `write` has to do, in rows. */
  get size(): number {
    const added = this.receiptRows.reduce((sum, it) => sum + it.rows.length, 0);
    return this.mentions.size + Math.max(this.events.length, this.history.length) + added;
  }

  /** Marks a record as changed, and returns its id as text. The first mention with a height determines its age. */
  mention({ kind, id }: Reference, height = 0, position = 0): string {
    // An event can carry an unchecked id, which must not hide a record of another kind with the same bytes.
    const key = `${kind} ${bytesToKey(id)}`;
    const known = this.mentions.get(key);
    if (known !== undefined && (known.height > 0 || height === 0)) return known.text;
    const text = idToText(kind, toId(kind, id));
    if (indexedEntities().has(kind)) this.mentions.set(key, { kind, id, text, height, position });
    return text;
  }

  /** For a part of a block, `firstEvent` is the number of events before it. */
  addBlock(height: Height, receipts: Iterable<Receipt>, state: StateView, firstEvent = 0): void {
    let position = firstEvent;
    for (const receipt of receipts) {
      // L-54: a postponed timer changes its record without an event.
      if (receipt.kind === "timer" && receipt.events.length === 0)
        for (const it of idsIn(registry.timerSchema.shape, receipt.timer)) this.mention(it);
      const context = { height, firstEvent: position, state };
      for (const { rule, rows } of this.receiptRows) for (const row of rule(receipt, context)) rows.push(row);
      for (const event of receipt.events) {
        this.counts.set(event.kind, (this.counts.get(event.kind) ?? 0) + 1);
        if (event.kind !== COUNTED_ONLY) this.addEvent(event, receipt, height, position);
        for (const query of dependantsOf(event, state)) this.dependants.set(query.join(), query);
        position++;
      }
    }
  }

  /** Events say which records changed. The rows come from `state`, which may already be at a later height. */
  async write(sql: Sql, state: StateView): Promise<void> {
    const strings = new Strings(sql);
    await insertEvents(strings, this.events);
    await strings.number(this.history, ["record"]);
    await insert(sql, "history_rows", this.history, "ON CONFLICT DO NOTHING");
    for (const { table, rows } of this.receiptRows) await insert(sql, table, rows);
    await insert(
      sql,
      "event_counts",
      [...this.counts].map(([kind, total]) => ({ kind, total })),
      "ON CONFLICT (kind) DO UPDATE SET total = event_counts.total + excluded.total",
    );
    for (const [statement, ...parameters] of this.dependants.values())
      for (const row of await sql.query(statement, parameters)) {
        const kind = textIn(row, "kind");
        this.mention({ kind, id: storedId(kind, textIn(row, "id")) });
      }
    const { found, removed } = this.readRecords(state);
    await queryEach(sql, "DELETE FROM records WHERE id IN (?)", removed);
    const written = await insert(sql, "records", found.map(recordRow), KEEP_FIRST_EVENT);
    const firstHeights = new Map(written.map((it) => [textIn(it, "id"), numberIn(it, "first_height")]));
    const parties = found.flatMap((it) => partyRows(it, firstHeights.get(it.text)));
    const changed = [...removed, ...firstHeights.keys()];
    await replaceParties(strings, changed, parties);
    for (const { name: table, recordColumn, adjustTotals } of TABLES) {
      if (recordColumn === undefined) continue;
      const owners = found.filter((it) => table in it.details);
      const stale = [...removed, ...owners.map((it) => it.text)];
      await adjustTotals?.(sql, stale, -1);
      await queryEach(sql, `DELETE FROM ${table} WHERE ${recordColumn} IN (?)`, stale);
      const rows = owners.flatMap((it) => it.details[table] ?? []);
      await insert(sql, table, rows, "ON CONFLICT DO NOTHING");
      await adjustTotals?.(sql, stale, 1);
    }
    const metadata = found
      .flatMap(({ details }) => details["versions"] ?? [])
      .flatMap((it) => [it["meta_digest"], it["process_digest"]])
      .filter((digest) => digest !== undefined)
      .map((digest) => ({ digest, status: "missing", attempts: 0, retry_at: 0 }));
    await insert(sql, "metadata", metadata, "ON CONFLICT DO NOTHING");
    // The event may have attached the file.
    const retry =
      "UPDATE metadata SET attempts = 0, retry_at = 0 WHERE digest IN (?) AND retry_at > 0 AND status = 'missing'";
    await queryEach(
      sql,
      retry,
      metadata.map((it) => it.digest),
    );
    const versions = found.filter((it) => it.kind === "vers");
    await writePartTitles(strings, versions);
    const ids = versions.map((it) => it.text);
    await addMetadataTitles(strings, "id", ids);
    await replaceEntries(
      strings,
      state,
      changed,
      found,
      new Map(written.map((it) => [textIn(it, "id"), it])),
    );
    await refreshDesigns(
      sql,
      state,
      found.filter((it) => it.kind === "dsgn").map((it) => it.text),
    );
  }

  private addEvent(event: Named, receipt: Receipt, height: Height, position: number): void {
    const time = toMilliseconds(timeOfReceipt(receipt));
    const txid = receipt.kind === "timer" ? undefined : receipt.txid;
    const ids: NamedId[] = [];
    const textOf = (id: Reference) => {
      // N-870: no event creates an account of the genesis, so its age would be the time of its first trade.
      const hidesAge = id.kind === "acct" && !PUBLIC_EVENTS.has(event.kind);
      const text = hidesAge ? this.mention(id) : this.mention(id, height, position);
      ids.push({ kind: id.kind, text });
      return text;
    };
    this.events.push(eventRow(event, { height, position, time, txid }, textOf));
    this.history.push(...historyRows(event, ids, { height, position }));
  }

  private readRecords(state: StateView) {
    const found: FoundRecord[] = [];
    const removed: string[] = [];
    // The iteration also visits the related records that it adds.
    for (const mention of this.mentions.values()) {
      const { kind, id, text, height, position } = mention;
      const rows = rowsOf(state, mention, text);
      if (rows === undefined) removed.push(text);
      else found.push({ kind, id, text, height, position, ...rows });
      for (const it of rows?.related ?? []) this.mention(it);
    }
    return { found, removed };
  }
}

type FoundRecord = Mention & RecordRows;

function recordRow({ text, kind, status, name, version, height, position }: FoundRecord): NewRow {
  return {
    id: text,
    kind,
    status,
    name,
    name_key: name && nameKey(name),
    version,
    first_height: height,
    first_position: position,
  };
}

function partyRows(
  { text, kind, status, parties }: FoundRecord,
  firstHeight: number | undefined,
): readonly CompactRow[] {
  return parties.map(({ participant, role }) => ({
    participant,
    role,
    record: text,
    category: categoryOf(kind, role, status),
    first_height: firstHeight,
  }));
}
