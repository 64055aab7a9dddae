/** PC-10: lists and finds serialised items. The search reads only the company's rows, so rivals cannot crowd it. */

import { listSerialStock, SEARCH_PAGE_MAX, type SerialItem, searchSerials } from "@touchmark/api";
import { equalBytes, type Id, idToText, must } from "@touchmark/core";
import { lots, PIECES_MAX, type Positions, patternSerial, pieceSeeds } from "@touchmark/state";
import type { Viewer } from "../../access/viewer.ts";
import { currentIndex } from "../../api/index-access.ts";
import { type Route, route } from "../../api/router.ts";
import type { Service } from "../../api/service.ts";
import { bindNamed, type Condition, type Row, textIn, unionOf } from "../../indexer/database.ts";
import { createdIn, eventRange } from "../../indexer/event-range.ts";
import { accountText, storedId, versionText } from "../../indexer/ids.ts";
import { supplierParts } from "../../indexer/mapped-parts.ts";
import { nameKey } from "../../indexer/terms.ts";
import { findMissingUnits } from "../../indexer/unaccounted.ts";
import { pickFromList } from "../units/piece-routes.ts";
import { SerialItems } from "./serial-items.ts";
import { LISTED_SERIES, SERIAL_TABLES, splitSerial } from "./serial-rows.ts";
import { findRevisions, findSerialStock } from "./stock.ts";

/** The lots and units that one search examines. */
const CANDIDATES_MAX = 1_000;
/** A page ends once it has decrypted this many lists of serial numbers, or this many pieces. */
const LISTS_MAX = 128;
const LISTED_PIECES_MAX = 4 * PIECES_MAX;
const IS_LISTED = `series = '${LISTED_SERIES}'`;

async function requireContext(service: Service, viewer: Viewer, owner: Id<"acct">) {
  viewer.requireSelf(owner, (it) => it.reads.includes(lots.name));
  const reader = { sql: await currentIndex(service), state: service.chain.view, viewer };
  return { ...reader, service, owner, describe: new SerialItems(reader, service.hasher, owner) };
}
type Context = Awaited<ReturnType<typeof requireContext>>;

function piecesOf({ state }: Context, row: Row) {
  return must(state.get(pieceSeeds, storedId("lot", textIn(row, "batch"))), "an indexed batch");
}

class SerialSearch {
  /** By record, because a converted piece is also found as a unit. */
  readonly found = new Map<string, SerialItem>();
  isComplete = true;
  private candidatesLeft = CANDIDATES_MAX;
  private readonly context: Context;
  private readonly serial: string;
  private readonly key: string;

  constructor(context: Context, serial: string) {
    this.context = context;
    this.serial = serial;
    this.key = nameKey(serial);
  }

  async searchNumbered(): Promise<void> {
    const { series, number } = splitSerial(this.serial);
    const rows = await this.candidates(
      bindNamed("series = :series AND low BETWEEN :lowest AND :number AND high >= :number", {
        series,
        lowest: number - PIECES_MAX,
        number,
      }),
    );
    const unitRows = rows.filter((it) => it["batch"] === "");
    const lotRows = rows.filter((it) => it["batch"] !== "");
    for (const row of unitRows) {
      this.add(await this.context.describe.unit(storedId("unit", textIn(row, "record"))));
    }
    for (const ofBatch of Map.groupBy(lotRows, (it) => it["batch"]).values()) {
      const { serials } = piecesOf(this.context, must(ofBatch[0], "a lot"));
      if (serials.kind !== "pattern") continue;
      const position = number - serials.start;
      await this.addPiece(ofBatch, position, patternSerial(serials, position));
    }
  }

  /** Returns the cursor of the next page. */
  async searchLists(after: string): Promise<string | undefined> {
    const rows = await this.select("batch", [`${IS_LISTED} AND batch > ?`, after], "batch", LISTS_MAX);
    let decrypted = 0;
    for (const [at, row] of rows.entries()) {
      const batch = textIn(row, "batch");
      const pieces = piecesOf(this.context, row);
      const match = await pickFromList(this.context.service, pieces, (it) => this.matchIn(it));
      // A supplier's invalid list must not stop the search of the other batches.
      this.isComplete &&= match !== undefined;
      if (match?.serial !== undefined) {
        const { position, serial } = match;
        await this.addPiece(
          await this.candidates([`${IS_LISTED} AND batch = ? AND ? BETWEEN low AND high`, batch, position]),
          position,
          serial,
        );
      }
      decrypted += pieces.count;
      if (decrypted >= LISTED_PIECES_MAX || at === LISTS_MAX - 1) return batch;
    }
    return undefined;
  }

  /** An exact match is preferred. */
  private matchIn(serials: readonly string[]) {
    const exact = serials.indexOf(this.serial);
    const position = exact >= 0 ? exact : serials.findIndex((it) => nameKey(it) === this.key);
    return { position, serial: serials[position] };
  }

  /** Each move puts a piece in a deeper lot, so the first lot that had it is the company's last. */
  private async addPiece(rows: readonly Row[], position: number, serial: string): Promise<void> {
    for (const row of rows) {
      const item = await this.context.describe.piece(
        storedId("lot", textIn(row, "record")),
        position,
        serial,
      );
      if (item !== undefined) return this.add(item);
    }
  }

  private add(item: SerialItem | undefined): void {
    if (item === undefined || nameKey(item.serial) !== this.key) return;
    const { batch, record } = item;
    // A piece that was sold can come back as a unit.
    const isKnown =
      batch &&
      [...this.found.values()].some(
        (it) => it.batch && equalBytes(it.batch, batch) && it.serial === item.serial,
      );
    if (this.found.size === SEARCH_PAGE_MAX) this.isComplete = false;
    else if (!isKnown) this.found.set(record, item);
  }

  private async candidates(condition: Condition): Promise<readonly Row[]> {
    const rows = await this.select(
      "record, batch, depth",
      condition,
      "depth DESC, record",
      this.candidatesLeft,
    );
    this.candidatesLeft -= rows.length;
    this.isComplete &&= this.candidatesLeft > 0;
    return rows;
  }

  private select(columns: string, [test, ...values]: Condition, order: string, limit: number) {
    const { sql, owner } = this.context;
    const end = `ORDER BY ${order} LIMIT ${limit}`;
    const [union, ...parameters] = unionOf(
      SERIAL_TABLES.map(({ name }) => [
        `SELECT DISTINCT ${columns} FROM ${name} WHERE company = ? AND ${test} ${end}`,
        accountText(owner),
        ...values,
      ]),
    );
    return sql.query(`${union} ${end}`, parameters);
  }
}

function firstPositions(ranges: Positions, from: number, count: number): readonly number[] {
  const positions: number[] = [];
  for (const { first, last } of ranges) {
    for (let at = Math.max(first, from); at <= last && positions.length < count; at++) positions.push(at);
  }
  return positions;
}

/** Up to `count` items of one row of stock, from a position on. */
async function* stockItems(
  context: Context,
  row: Row,
  from: number,
  count: number,
): AsyncGenerator<SerialItem | undefined, void, void> {
  const { state, service, describe, owner } = context;
  const record = textIn(row, "record");
  if (row["batch"] === "") return yield await describe.unit(storedId("unit", record));

  const id = storedId("lot", record);
  const pieces = piecesOf(context, row);
  const lot = state.get(lots, id);
  const { serials } = pieces;
  // The lot may have been sold since it was indexed.
  if (lot === undefined || !equalBytes(lot.owner, owner)) return;

  const positions = firstPositions(lot.positions ?? [], from, count);
  const names =
    serials.kind === "pattern"
      ? positions.map((at) => patternSerial(serials, at))
      : await pickFromList(service, pieces, (list) => positions.map((at) => list[at]));
  for (const [at, position] of positions.entries()) {
    yield await describe.piece(id, position, names?.[at] ?? "");
  }
}

function cursorAt(key: string, position: number): string {
  return `${Buffer.from(key).toString("hex")}.${position}`;
}

async function versionsOf({ sql, state, viewer }: Context, part: Id<"vers"> | undefined) {
  const revisions = part ? await findRevisions(sql, state, part) : [];
  return revisions.flatMap((it) => [it, ...supplierParts(state, viewer, it)]).map(versionText);
}

async function unaccountedItems(context: Context, ids: readonly string[]): Promise<readonly SerialItem[]> {
  const items: SerialItem[] = [];
  for (const id of await findMissingUnits(context, ids)) {
    // Only the company's own units get this status, so the answer says nothing about those of others.
    const item = await context.describe.unit(storedId("unit", id));
    if (item?.status === "UNACCOUNTED") items.push(item);
  }
  return items;
}

export const SERIAL_ROUTES: readonly Route[] = [
  route(searchSerials, async (service, { query: { owner, serial, after }, viewer }) => {
    const search = new SerialSearch(await requireContext(service, viewer, owner), serial);
    if (after === undefined) await search.searchNumbered();
    const next = await search.searchLists(after ? idToText("lot", after) : "");
    return { items: [...search.found.values()], next, isComplete: search.isComplete };
  }),
  route(listSerialStock, async (service, { query, viewer }) => {
    const { owner, unaccountedAmong, part, after = "", limit, status, ...period } = query;
    const context = await requireContext(service, viewer, owner);
    if (unaccountedAmong !== undefined) {
      return { items: await unaccountedItems(context, unaccountedAmong.split(",")), next: undefined };
    }

    const { sql } = context;
    const versions = await versionsOf(context, part);

    const [hex = "", from = "0"] = after.split(".");
    const start = Buffer.from(hex, "hex").toString();
    const { rows, end } = await findSerialStock(sql, owner, { start, versions, limit: limit + 1 });
    const records = rows.map((it) => textIn(it, "record"));
    const inPeriod = await createdIn(sql, await eventRange(sql, service.chain, period), records);

    const items: SerialItem[] = [];
    let decrypted = 0;
    for (const [at, row] of rows.entries()) {
      const key = textIn(row, "stock_key");
      const pageUntil = (position = 0) => ({ items, next: cursorAt(key, position) });
      if (at === limit || decrypted >= LISTED_PIECES_MAX) return pageUntil();
      if (!inPeriod.has(textIn(row, "record"))) continue;

      for await (const item of stockItems(context, row, key === start ? Number(from) : 0, limit + 1)) {
        // The pieces of a lot have the same status.
        if (status !== undefined && item?.status !== status) break;
        if (items.length === limit) return pageUntil(item?.position);
        if (item !== undefined) items.push(item);
      }
      if (row["series"] === LISTED_SERIES) decrypted += piecesOf(context, row).count;
    }
    return { items, next: end && cursorAt(end, 0) };
  }),
];
