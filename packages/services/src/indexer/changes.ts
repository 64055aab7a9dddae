/** Collects the events and the changed records of a group of blocks, and writes their rows. */
import { type Height, toId } from "@touchmark/core";
import { idsIn } from "@touchmark/node/execution/block-records";
import { type EventName, type Named, type Receipt, registry, type StateView } from "@touchmark/state";
import { DOMAINS } from "../domains.ts";
import { refreshDesigns } from "./catalogue/catalogue.ts";
import { type CompactRow, eventRow, insertEvents, type Strings } from "./compact-rows.ts";
import { type Condition, insert, queryEach, textIn } from "./database.ts";
import { combineRules, type ReceiptRule, timeOfReceipt } from "./event-rule.ts";
import { historyRows, type NamedId } from "./history.ts";
import { idText, indexedEntities, storedId } from "./ids.ts";
import { addMetadataTitles, writePartTitles } from "./lists/entries.ts";
import { type FoundRecord, writeRecords } from "./record-writer.ts";
import { type NewRow, type Reference, toMilliseconds } from "./row-rule.ts";
import { rowsOf } from "./rows.ts";
import { TABLES } from "./schema.ts";

/** Transfers change no indexed record and can be most of a chain's events, so they are only counted. */
const COUNTED_ONLY: EventName = "pay.transferred";

const PUBLIC_EVENTS = new Set<string>(
  registry.events.filter((it) => it.visibility === "public").map((it) => it.name),
);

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
    const text = idText(kind, toId(kind, id));
    const known = this.mentions.get(text);
    const isFirst = known === undefined || (known.height === 0 && height > 0);
    if (isFirst && indexedEntities().has(kind)) this.mentions.set(text, { kind, id, text, height, position });
    return text;
  }

  /** For a part of a block, `firstEvent` is the number of events before it. */
  addBlock(height: Height, receipts: Iterable<Receipt>, state: StateView, firstEvent = 0): void {
    let position = firstEvent;
    for (const receipt of receipts) {
      this.mentionUnnamed(receipt, state);
      const context = { height, firstEvent: position, state };
      for (const { rule, rows } of this.receiptRows) for (const row of rule(receipt, context)) rows.push(row);
      for (const event of receipt.events) {
        this.counts.set(event.kind, (this.counts.get(event.kind) ?? 0) + 1);
        if (event.kind !== COUNTED_ONLY) this.addEvent(event, receipt, height, position);
        position++;
      }
    }
  }

  /** Marks the records that a receipt has changed. It adds no history, and gives no record an age. */
  addRecordsOf(receipt: Receipt, state: StateView): void {
    this.mentionUnnamed(receipt, state);

    for (const event of receipt.events) {
      if (event.kind === COUNTED_ONLY) continue;
      for (const it of idsIn(registry.eventSchema.shape, event)) this.mention(it);
    }
  }

  /** Marks the changed records that no event of the receipt names. */
  private mentionUnnamed(receipt: Receipt, state: StateView): void {
    // L-54: a postponed timer changes its record without an event.
    if (receipt.kind === "timer" && receipt.events.length === 0) {
      for (const it of idsIn(registry.timerSchema.shape, receipt.timer)) this.mention(it);
    }

    for (const event of receipt.events) {
      for (const query of dependantsOf(event, state)) this.dependants.set(query.join(), query);
    }
  }

  /** Events say which records changed. The rows come from `state`, which may already be at a later height. */
  async write(strings: Strings, state: StateView): Promise<void> {
    const { sql } = strings;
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
    for (const [statement, ...parameters] of this.dependants.values()) {
      for (const row of await sql.query(statement, parameters)) {
        const kind = textIn(row, "kind");
        this.mention({ kind, id: storedId(kind, textIn(row, "id")) });
      }
    }
    const { found, missing } = this.readRecords(state);
    await writeRecords(strings, state, found, missing);
    const metadata = found
      .flatMap((it) => it.rows.details["versions"] ?? [])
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
    const missing: string[] = [];
    // The iteration also visits the related records that it adds.
    for (const mention of this.mentions.values()) {
      const { kind, id, text, height, position } = mention;
      const rows = rowsOf(state, mention, text);
      if (rows === undefined) missing.push(text);
      else found.push({ kind, id, text, height, position, rows });
      for (const it of rows?.related ?? []) this.mention(it);
    }
    return { found, missing };
  }
}
