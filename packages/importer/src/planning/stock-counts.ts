/** CO-14: compares a stock list with the ledger, batch by batch, and offers the differences as counts. */
import { listStock } from "@touchmark/api";
import { InputError, op } from "@touchmark/client";
import { partLabel, quantityText } from "@touchmark/client/text";
import { bytesToKey, equalBytes, type Id, must, Quantity } from "@touchmark/core";
import {
  batchDetails,
  batches,
  deliveredLots,
  type Lot,
  lots,
  partMappings,
  stockSurpluses,
} from "@touchmark/state";
import { collectPages, getIfReadable, type TaskClient } from "@touchmark/tasks/internal";
import { countedNumberOf, foundNumberOf } from "@touchmark/tasks/internal/production";
import type { Question } from "../reading/questions.ts";
import { checkEach, type Group, groupsOf, type Row } from "../reading/row.ts";
import type { Change, Count } from "./changes.ts";
import { type FoundPart, follow } from "./lookup.ts";
import type { ImportedLot } from "./stock-lots.ts";

const DIFFERS =
  "the stock on the ledger differs. To record the file as a count, set the default differences=count.";
const COUNT_REASON = "Counted by a stock import";
/** For more parts, listing the company's whole stock takes fewer requests. */
const PART_QUERIES_MAX = 32;
const LISTED_LOTS_MAX = 100_000;
const LISTED_DIFFERENCES_MAX = 5;
const SHORTAGE_COST = { stateBytes: 100, eventBytes: 250, quotaUnits: 1.5 };
const SURPLUS_COST = { stateBytes: 1_500, eventBytes: 400, quotaUnits: 4, openObjects: 1 };
const ANSWERS = ["count", "replace", "add", "skip"] as const;

/** A row of a part that the ledger has. */
export interface ListedStock {
  readonly row: Row;
  readonly part: FoundPart;
  /** Undefined if the row is invalid or has a serial number. */
  readonly quantity: number | undefined;
  /** The lot that an earlier import made from this row. */
  readonly known: ImportedLot | undefined;
}

interface HeldLot {
  readonly id: Id<"lot">;
  readonly lot: Lot;
  /** Found stock has the number of the batch that was counted. */
  readonly number: string;
  /** The key of the batch, or for found stock that of the counted batch. */
  readonly origin: string;
  readonly isFound: boolean;
  /** Undefined unless the company imported the batch itself. */
  readonly imported: { readonly hasSupplier: boolean } | undefined;
  /** CO-15: how many surpluses its batch has had. */
  readonly surpluses: number;
}

/** The rows and the lots of one part and batch number. */
interface Shelf {
  readonly part: FoundPart;
  readonly number: string;
  readonly items: readonly ListedStock[];
  readonly held: readonly HeldLot[];
}

function differencesAnswer(row: Row | undefined) {
  return ANSWERS.find((it) => it === row?.raw("differences"));
}

export function isCounting(row: Row | undefined): boolean {
  const answer = differencesAnswer(row);
  return answer === "count" || answer === "replace";
}

/** Lists the owner's lots part by part, or all at once if there are many parts. */
async function listLots(
  client: TaskClient,
  owner: Id<"acct">,
  parts: ReadonlyMap<string, Id<"vers">>,
  firstRow: Row | undefined,
) {
  const listed: { readonly id: Id<"lot">; readonly record: Lot }[] = [];
  for (const part of parts.size > PART_QUERIES_MAX ? [undefined] : parts.values()) {
    const page = await collectPages((it) => client.api.call(listStock, { owner, part, ...it }), {
      limit: LISTED_LOTS_MAX,
    });
    if (page.next !== undefined && isCounting(firstRow)) {
      throw new InputError(
        `you have more than ${LISTED_LOTS_MAX} lots`,
        `Count at most ${PART_QUERIES_MAX} parts in one file.`,
      );
    }
    listed.push(...page.items);
  }
  return listed;
}

/** The node only names the lots. Their quantities and batch numbers are proven. */
async function findLots(client: TaskClient, items: readonly ListedStock[]) {
  const owner = await client.me();
  const parts = new Map(items.map(({ part }) => [bytesToKey(part.version), part.version]));
  const listed = await listLots(client, owner, parts, items[0]?.row);

  // Stock that was bought from a member belongs to the supplier's part.
  const otherVersions = listed.flatMap(({ record: { version } }) =>
    version && !parts.has(bytesToKey(version)) ? [version] : [],
  );
  const others = groupsOf(otherVersions, bytesToKey).map(([version]) => ({ owner, version }));
  const mapped = await client.getMany(partMappings, others);
  for (const [at, own] of mapped.entries()) {
    if (own && parts.has(bytesToKey(own))) parts.set(bytesToKey(must(others[at], "a part").version), own);
  }
  const partOf = ({ version }: Lot) => version && parts.get(bytesToKey(version));

  const found = new Map(
    items.flatMap(({ known }) => (known ? [[bytesToKey(known.id), known] as const] : [])),
  );
  const ids = listed.filter((it) => partOf(it.record) && !found.has(bytesToKey(it.id))).map((it) => it.id);
  const records = await client.getMany(lots, ids);
  const read = ids.flatMap((id, at) => (records[at] ? [{ id, lot: records[at] }] : []));
  return { all: [...found.values(), ...read], partOf };
}

/** The origin of each of these batches by its first lot, and the surpluses that counts have added to it. */
async function readOrigins(client: TaskClient, owner: Id<"acct">, roots: readonly Id<"lot">[]) {
  const headers = await follow(client, batches, roots);
  const isImported = headers.map((it) => it?.origin === "imported" && equalBytes(it.maker, owner));
  const details = await follow(
    client,
    batchDetails,
    roots.map((it, at) => (isImported[at] ? it : undefined)),
  );
  const surpluses = await client.getMany(
    stockSurpluses,
    roots.map((lot) => ({ owner, lot })),
  );

  const origins = new Map<string, Omit<HeldLot, "id" | "lot">>();
  for (const [at, root] of roots.entries()) {
    const origin = bytesToKey(root);
    const written = headers[at]?.number ?? "";
    const number = countedNumberOf(written);
    origins.set(origin, {
      number,
      origin,
      isFound: number !== written,
      imported: isImported[at] ? { hasSupplier: details[at]?.supplier !== undefined } : undefined,
      surpluses: surpluses[at]?.count ?? 0,
    });
  }
  return { origins, surpluses };
}

/** By part. Found stock comes first, so that a shortage removes it before goods with a known origin. */
async function readHeldLots(client: TaskClient, items: readonly ListedStock[]) {
  const owner = await client.me();
  const { all, partOf } = await findLots(client, items);
  const roots = groupsOf(all, (it) => bytesToKey(it.lot.batch ?? it.id)).map(([it]) => it.lot.batch ?? it.id);
  const { origins, surpluses } = await readOrigins(client, owner, roots);

  const seen = new Set(all.map((it) => bytesToKey(it.id)));
  for (const [at, root] of roots.entries()) {
    const { number, origin, imported } = must(origins.get(bytesToKey(root)), "the batch");
    const ids = surpluses[at]?.lots ?? [];
    for (const key of ids.map(bytesToKey)) {
      origins.set(key, { surpluses: 0, ...origins.get(key), number, origin, imported, isFound: true });
    }

    // A node's list can lag behind the last count, whose surplus must not be found twice.
    const id = ids.at(-1);
    const lot = id && !seen.has(bytesToKey(id)) && (await getIfReadable(client, lots, id));
    if (id && lot) all.push({ id, lot });
  }

  const held = all
    .filter(({ lot }) => equalBytes(lot.owner, owner) && !["IN_TRANSIT", "WITHDRAWN"].includes(lot.status))
    .map(({ id, lot }) => ({ id, lot, ...must(origins.get(bytesToKey(lot.batch ?? id)), "the batch") }))
    .sort((a, b) => Number(b.isFound) - Number(a.isFound) || Number(a.lot.registeredAt - b.lot.registeredAt));
  return Map.groupBy(held, (it) => bytesToKey(partOf(it.lot) ?? it.id));
}

function totalHeld(held: readonly HeldLot[]): number {
  return held.reduce((sum, it) => sum + it.lot.left, 0);
}

function totalListed(items: readonly ListedStock[]): number {
  return items.reduce((sum, it) => sum + (it.quantity ?? 0), 0);
}

function isAdded({ known, quantity = 0 }: ListedStock): boolean {
  return known === undefined && quantity > 0;
}

/** Whether the row differs from all that was imported earlier. */
function isChanged({ known, quantity }: ListedStock): boolean {
  return known?.lot.registered !== quantity;
}

/** The lots that did not come from the shelf's rows, but from other rows, from deliveries or from production. */
function otherLots({ items, held }: Shelf): readonly HeldLot[] {
  const origins = new Set(items.flatMap(({ known }) => (known ? [bytesToKey(known.id)] : [])));
  return held.filter((it) => it.lot.left > 0 && !origins.has(it.origin));
}

/** A shelf without rows has a batch that the file does not list. */
function shelvesOf(all: Group<ListedStock>, stock: readonly HeldLot[]): readonly Shelf[] {
  const [{ part, row }] = all;
  const items = all.filter((it) => !it.row.has("serial"));
  // Serialised pieces are identified by their serial numbers, if the file has them.
  const held = stock.filter((it) => it.lot.positions === undefined || items.length === all.length);
  if (items.length === 0) return [];
  if (!row.cells.has("batch")) return [{ part, number: "", items, held }];
  const listed = Map.groupBy(items, (it) => countedNumberOf(it.row.raw("batch")));
  const recorded = Map.groupBy(held, (it) => it.number);
  return [...new Set([...listed.keys(), ...recorded.keys()])]
    .map((number) => ({ part, number, items: listed.get(number) ?? [], held: recorded.get(number) ?? [] }))
    .filter((it) => it.items.length > 0 || it.held.some(({ lot }) => lot.left > 0 && !lot.positions));
}

function countOf({ part, number, held }: Shelf, quantity: number): Count {
  return {
    partNumber: partLabel(part),
    batchNumber: number,
    recordedText: quantityText(totalHeld(held), part.unit),
    countedText: quantityText(quantity, part.unit),
  };
}

export function describeCount({ partNumber, batchNumber, recordedText, countedText }: Count): string {
  return `${partNumber}${batchNumber && ` batch ${batchNumber}`} from ${recordedText} to ${countedText}`;
}

/** The lot that a surplus is counted on. The ledger first reverses the write-offs of that lot. */
function lotForSurplus(held: readonly HeldLot[], stocked: readonly HeldLot[]): HeldLot | undefined {
  const candidates = stocked.length > 0 ? held.filter((it) => it.number === stocked[0]?.number) : held;
  const [best] = candidates.toSorted(
    (a, b) => Number(a.isFound) - Number(b.isFound) || b.lot.lost - a.lot.lost || b.lot.left - a.lot.left,
  );
  return best;
}

async function isDespatched(client: TaskClient, { id, lot }: HeldLot): Promise<boolean> {
  return lot.left === 0 && Boolean(await client.get(deliveredLots, { company: lot.owner, lot: id }));
}

function countChange(shelf: Shelf, { id, lot, number, surpluses }: HeldLot, change: number): Change {
  return {
    rows: shelf.items.map((it) => it.row),
    op: op("lot.count", {
      lot: id,
      reason: COUNT_REASON,
      recorded: lot.left,
      quantity: Quantity.of(lot.left + change),
      number: change > 0 ? foundNumberOf(number) : undefined,
      licence: undefined,
      maxPerUnit: undefined,
      surpluses,
    }),
    cost: change > 0 ? SURPLUS_COST : SHORTAGE_COST,
  };
}

/** Returns the counts that leave `quantity` on the shelf, or the reason why there are none. */
async function planCounts(client: TaskClient, shelf: Shelf, quantity: number) {
  const stocked = shelf.held.filter((it) => it.lot.left > 0);
  const recorded = `the ledger has ${quantityText(totalHeld(stocked), shelf.part.unit)}`;
  let difference = quantity - totalHeld(stocked);
  if (difference === 0) return [];

  if (stocked.some((it) => it.lot.positions)) {
    return `${recorded} with serial numbers, and the file does not say which pieces differ. Correct the batch by its serial numbers.`;
  }
  if (quantity > 0 && new Set(stocked.map((it) => it.number)).size > 1) {
    return `${recorded} in several batches, and the file does not say which one differs. Export the stock with its batch numbers.`;
  }

  const changes: Change[] = [];
  if (difference > 0) {
    const best = lotForSurplus(shelf.held, stocked);
    if (!best || (await isDespatched(client, best))) {
      return "this stock has been despatched. Record its return, or give the row a new reference.";
    }
    changes.push(countChange(shelf, best, difference));
  } else {
    for (const held of stocked) {
      const change = Math.max(difference, held.lot.reserved - held.lot.left);
      if (change < 0) changes.push(countChange(shelf, held, change));
      difference -= change;
    }
    if (difference < 0) {
      return `${recorded}, and jobs have reserved more than the file lists. End those jobs first.`;
    }
  }

  return changes.map((it, at) => (at === 0 ? { ...it, count: countOf(shelf, quantity) } : it));
}

/** What the comparison decides. The rows that it neither adds nor rejects change nothing. */
export class Comparison {
  /** The rows that become new lots. */
  readonly added = new Set<Row>();
  readonly counts: Change[] = [];
  /** The rows that the user has chosen to leave out. */
  readonly declined: Row[] = [];
  /** The rows whose count is impossible, which is an error even if their quantity is zero. */
  readonly uncountable = new Set<Row>();
  private readonly doubtful: Shelf[] = [];
  /** These repeat an earlier import, and differ only because the ledger has changed since. */
  private readonly repeated: Shelf[] = [];
  private readonly unlisted: Shelf[] = [];
  private mayOmitLots = false;
  private readonly client: TaskClient;

  private constructor(client: TaskClient) {
    this.client = client;
  }

  static async of(client: TaskClient, items: readonly ListedStock[]): Promise<Comparison> {
    const comparison = new Comparison(client);
    const parts = groupsOf(items, (it) => bytesToKey(it.part.version)).filter((group) =>
      group.some((it) => it.quantity !== undefined),
    );
    const held = await readHeldLots(client, parts.flat());
    await checkEach(parts, (it) =>
      comparison.comparePart(it, held.get(bytesToKey(it[0].part.version)) ?? []),
    );
    return comparison;
  }

  questions(): readonly Question[] {
    if (this.doubtful.length === 0) return [];

    const list = (shelves: readonly Shelf[], describe: (count: Count) => string) => {
      const shown = shelves
        .slice(0, LISTED_DIFFERENCES_MAX)
        .map((it) => describe(countOf(it, totalListed(it.items))));
      const more = shelves.length - shown.length;
      return shown.join(", ") + (more > 0 ? ` and ${more} more` : "");
    };
    const omitted = list(this.unlisted, ({ recordedText, partNumber, batchNumber }) => {
      const batch = batchNumber ? `batch ${batchNumber}` : "without a batch";
      return `${recordedText} of ${partNumber} ${batch}`;
    });

    const hasNewRows = this.doubtful.some(({ items }) => items.some(isAdded));
    const mayOmit = this.unlisted.length > 0 || this.mayOmitLots;
    const keepsKnownRows = this.doubtful.every(({ items }) =>
      items.every((it) => !it.known || !isChanged(it)),
    );
    const choices = [
      {
        value: "count",
        label: `Record the differences as counts${mayOmit ? ", and keep the stock that the file does not list" : ""}`,
      },
      mayOmit && {
        value: "replace",
        label: "Record the differences as counts, and write off the other stock of these parts",
      },
      keepsKnownRows &&
        hasNewRows && {
          value: "add",
          label: "Add the new rows, because they are additional stock",
        },
      { value: "skip", label: "Skip the rows that differ" },
    ].filter((it) => it !== false);

    const text = [
      `The file would change your stock: ${list([...this.doubtful, ...this.repeated], describeCount)}.`,
      omitted && `It does not list ${omitted}.`,
      omitted && hasNewRows && "If you only renamed a batch, keeping both would count it twice.",
      "A count is right only if the file is newer than your last receipt, job and despatch. What do you want to do?",
    ];
    return [{ text: text.filter(Boolean).join(" "), option: "defaults", subject: "differences", choices }];
  }

  private async comparePart(items: Group<ListedStock>, held: readonly HeldLot[]): Promise<void> {
    const [{ row }] = items;
    const answer = differencesAnswer(row);
    const shelves = shelvesOf(items, held);
    // A file of refused rows is expected to lack the rows that were imported.
    const unlisted = row.wasRefused ? [] : shelves.filter((it) => it.items.length === 0);
    const isComplete = items.every((it) => it.quantity !== undefined || it.row.has("serial"));

    for (const shelf of shelves.filter((it) => it.items.length > 0)) {
      if (answer === "add") {
        this.add(shelf);
      } else if (isCounting(row)) {
        await this.count(shelf, answer === "replace" && isComplete && !row.wasRefused);
      } else {
        this.check(shelf, unlisted.length > 0);
      }
    }
    if (answer === "add") return;

    this.unlisted.push(...unlisted);
    let isKept = false;
    for (const shelf of unlisted) {
      // An invalid row may be the one that lists the batch.
      const counts = answer === "replace" && isComplete && (await planCounts(this.client, shelf, 0));
      if (Array.isArray(counts)) this.counts.push(...counts);
      else isKept = true;
    }
    if (isKept) {
      const firstValid = items.find((it) => it.row.problem === undefined);
      firstValid?.row.note(
        "part",
        "the part has other batches, which the file does not list. They stay in stock.",
      );
    }
  }

  private add({ items, part }: Shelf): void {
    for (const item of items) {
      if (isAdded(item)) {
        this.added.add(item.row);
      } else if (item.known && item.quantity !== undefined && isChanged(item)) {
        item.row.reject(
          "quantity",
          `the row was imported with ${quantityText(item.known.lot.registered, part.unit)}. Give additional stock a new reference, or set the default differences=count.`,
        );
      }
    }
  }

  /** Without an answer, only stock that cannot be on the ledger already is added. */
  private check(shelf: Shelf, hasUnlisted: boolean): void {
    const valid = shelf.items.filter((it) => it.quantity !== undefined);
    const changed = valid.filter(isChanged);
    if (totalListed(valid) === totalHeld(shelf.held)) return this.noteSameTotal(shelf);

    const hasOthers = otherLots(shelf).length > 0;
    const mayBeRecorded = hasOthers || shelf.held.some((it) => it.surpluses > 0);
    if (!changed.some((it) => it.known || (isAdded(it) ? mayBeRecorded || hasUnlisted : hasOthers))) {
      if (changed.some(isAdded) || valid.length < shelf.items.length) return this.add(shelf);
      valid[0]?.row.note("quantity", `the row was imported earlier, and now ${DIFFERS}`);
      this.repeated.push(shelf);
      return;
    }

    for (const { row } of changed) row.reject("quantity", DIFFERS);
    if (differencesAnswer(changed[0]?.row) === "skip") this.declined.push(...changed.map((it) => it.row));
    else this.doubtful.push(shelf);
    this.mayOmitLots ||= isPartial(shelf);
  }

  private noteSameTotal({ items }: Shelf): void {
    for (const { row } of items.filter(isAdded)) {
      row.note(
        "quantity",
        "the ledger already has this stock. If it is additional, set the default differences=add.",
      );
    }
  }

  private async count(whole: Shelf, isComplete: boolean): Promise<void> {
    const { items, part } = whole;
    const reject = (reason: string) => {
      for (const { row } of items.filter((it) => it.quantity !== undefined)) {
        row.problem = undefined;
        row.reject("quantity", reason);
        this.uncountable.add(row);
      }
    };

    if (whole.held.length === 0 && items.every((it) => !it.known)) return this.add(whole);
    const invalid = items.find((it) => it.quantity === undefined);
    if (invalid) {
      return reject(`it can only be counted together with row ${invalid.row.number}, which was refused`);
    }

    const listed = totalListed(items);
    const others = new Set(otherLots(whole));
    let shelf = whole;
    if (!isComplete && isPartial(whole)) {
      shelf = { ...whole, held: whole.held.filter((it) => !others.has(it)) };
      const omitted = `the ledger has ${quantityText(totalHeld([...others]), part.unit)} of this stock from rows that the file does not have`;
      if (listed > totalHeld(shelf.held)) {
        return reject(
          `${omitted}. If the file lists all stock of its parts, set the default differences=replace.`,
        );
      }
      items[0]?.row.note("quantity", `${omitted}, which stays in stock`);
    }

    // A new row keeps its own batch number and dates, unless its goods may have moved from another row.
    const added = items.filter(isAdded);
    const isSeparate = others.size === 0 && totalListed(added) <= listed - totalHeld(shelf.held);
    const counted = isSeparate ? items.filter((it) => !isAdded(it)) : items;
    const counts = await planCounts(this.client, { ...shelf, items: counted }, totalListed(counted));
    if (typeof counts === "string") return reject(counts);

    // A row with a quantity of zero was rejected as empty.
    if (counts.length > 0) {
      for (const { row } of counted) row.problem = undefined;
    }
    if (isSeparate) {
      for (const { row } of added) this.added.add(row);
    }
    this.counts.push(...counts);
  }
}

/**
 * Whether the file may list only some locations of the batch, because it lacks stock that another stock list could have
 * added. A delivery from outside is an import too, but it always has a supplier.
 */
function isPartial(shelf: Shelf): boolean {
  const hasSuppliers = shelf.items.some(({ row }) => row.has("supplier"));
  return (
    totalListed(shelf.items) < totalHeld(shelf.held) &&
    otherLots(shelf).some(({ imported }) => imported && (hasSuppliers || !imported.hasSupplier))
  );
}
