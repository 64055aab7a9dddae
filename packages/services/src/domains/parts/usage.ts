/** One company's stock, open orders and bills for a part. Every query reads only that company's rows. */
import { PART_USAGE_RECALLS_MAX, PART_USAGE_ROWS_MAX, type PartUsage, type Warning } from "@touchmark/api";
import { partLabel } from "@touchmark/client/text";
import { equalBytes, type Id, idToText, must, Quantity } from "@touchmark/core";
import { REPORT_BYTES, ReadBudget } from "@touchmark/node/execution/read-budget";
import {
  bills,
  designVersions,
  isOrderOpen,
  isPurchaseOpen,
  type Lot,
  lots,
  orders,
  purchaseOrders,
  type Unit,
  unitOfVersion,
  units,
  versionsOfLine,
} from "@touchmark/state";
import type { Viewer } from "../../access/viewer.ts";
import { type Sql, textIn } from "../../indexer/database.ts";
import { accountText, storedId } from "../../indexer/ids.ts";
import type { Present } from "../../indexer/records.ts";
import { findMissingUnits, findUnaccounted } from "../../indexer/unaccounted.ts";
import { findWarnings } from "../recalls/warnings.ts";
import { awaitsDelivery } from "./rows.ts";

/** The records of one kind that a request reads. */
const EXAMINED_MAX = 5_000;

type Rows<Name extends "stock" | "orders" | "usedIn"> = NonNullable<PartUsage[Name]>;
type Condition = Exclude<keyof Rows<"stock">[number], "part" | "label" | "unit">;
type Holding = readonly [part: Id<"vers">, condition: Condition, quantity: number];

interface Request extends Present {
  readonly sql: Sql;
  readonly viewer: Viewer;
  readonly company: Id<"acct">;
  readonly part: Id<"vers">;
  /** The part's revisions, and the suppliers' parts that are mapped to them. */
  readonly parts: readonly Id<"vers">[];
}

function preventsUse({ kind }: Warning): boolean {
  return kind !== "failureResolved" && kind !== "certificateRevoked";
}

export class UsageReport {
  private readonly request: Request;
  private readonly parts: ReadonlySet<string>;
  private isComplete = true;
  /** By recall, one lot in stock that it covers. */
  private readonly recalled = new Map<string, Id<"lot">>();

  constructor(request: Request) {
    this.request = request;
    this.parts = new Set(request.parts.map((it) => idToText("vers", it)));
  }

  async read(): Promise<PartUsage> {
    const { viewer, company } = this.request;
    const section = async <Row>(space: { readonly name: string }, find: () => Promise<readonly Row[]>) => {
      if (!viewer.actsFor(company, (it) => it.reads.includes(space.name))) return undefined;
      const rows = await find();
      this.isComplete &&= rows.length <= PART_USAGE_ROWS_MAX;
      return rows.slice(0, PART_USAGE_ROWS_MAX);
    };
    return {
      stock: await section(lots, () => this.stock()),
      orders: await section(purchaseOrders, () => this.openOrders()),
      usedIn: await section(bills, () => this.uses()),
      isComplete: this.isComplete,
      recalledLots: this.recalledLots(),
    };
  }

  private recalledLots(): readonly Id<"lot">[] | undefined {
    const { state, part } = this.request;
    const ofPart = new Set(findWarnings(state, [idToText("vers", part)]).map((it) => it.source));
    const found = [...this.recalled].flatMap(([recall, lot]) => (ofPart.has(recall) ? [] : [lot]));
    return found.length > 0 ? found.slice(0, PART_USAGE_RECALLS_MAX) : undefined;
  }

  /** `select` has the company as its parameter, and ends with the column of the part. */
  private async collect<Row>(select: string, rowsOf: (id: string) => readonly Row[]): Promise<Row[]> {
    const parts = [...this.parts];
    const found = await this.request.sql.query(`${select} IN (${parts.map(() => "?").join(", ")}) LIMIT ?`, [
      accountText(this.request.company),
      ...parts,
      EXAMINED_MAX,
    ]);
    const budget = new ReadBudget(REPORT_BYTES);
    const rows = Array.from(budget.take(new Set(found.map((it) => textIn(it, "id")))), rowsOf).flat();
    this.isComplete &&= found.length < EXAMINED_MAX && !budget.hasTruncated;
    return rows;
  }

  private describe(part: Id<"vers">) {
    const record = must(this.request.state.get(designVersions, part), "a part in use");
    return { part, label: record.part && partLabel(record.part), unit: unitOfVersion(record) };
  }

  private lotCondition({ status, bestBefore }: Lot, warnings: readonly Warning[]): Condition {
    if (status === "QUARANTINED") return "quarantined";
    if (status === "IN_TRANSIT") return "inTransit";
    const isExpired = bestBefore !== undefined && bestBefore <= this.request.now;
    if (status === "BLOCKED" || isExpired || warnings.some(preventsUse)) return "unusable";
    return "available";
  }

  private unitCondition(id: string, unit: Unit): Condition {
    if (unit.isInTransit) return "inTransit";
    if (unit.flag !== "none" || findWarnings(this.request.state, [id]).some(preventsUse)) return "unusable";
    const isAway = !unit.custodian || !equalBytes(unit.custodian, this.request.company);
    return isAway || unit.offer || unit.lien || isOrderOpen(this.request.state, unit.order)
      ? "reserved"
      : "available";
  }

  private async stock(): Promise<Rows<"stock">> {
    const { state, company } = this.request;
    // The goods may have been sold since they were indexed.
    const ownLots = await this.collect("SELECT id FROM stock WHERE owner = ? AND version", (id) => {
      const lot = state.get(lots, storedId("lot", id));
      return lot?.version && equalBytes(lot.owner, company) ? [{ id, lot, part: lot.version }] : [];
    });
    const missing = await findUnaccounted(
      this.request,
      ownLots.map((it) => storedId("lot", it.id)),
    );
    const inLots = ownLots.flatMap(({ id, lot, part }): readonly Holding[] => {
      const warnings = findWarnings(state, [id]);
      for (const { kind, source } of warnings) {
        if (kind === "recalled") this.recalled.set(source, storedId("lot", id));
      }

      const condition = this.lotCondition(lot, warnings);
      const reserved = condition === "available" ? lot.reserved : 0;
      const unaccounted = missing.get(id)?.unaccounted ?? 0;
      return [
        [part, condition, lot.left - reserved - unaccounted],
        [part, "reserved", reserved],
        [part, "unaccounted", unaccounted],
      ];
    });

    const ownUnits = await this.collect("SELECT id FROM units WHERE stock_owner = ? AND version", (id) => {
      const unit = state.get(units, storedId("unit", id));
      const isOwn = unit?.owner !== undefined && equalBytes(unit.owner, company);
      return isOwn ? [{ id, part: unit.version, condition: this.unitCondition(id, unit) }] : [];
    });
    const missingUnits = await findMissingUnits(
      this.request,
      ownUnits.map((it) => it.id),
    );
    const asUnits = ownUnits.map(
      ({ id, part, condition }): Holding => [part, missingUnits.has(id) ? "unaccounted" : condition, 1],
    );

    const byPart = Map.groupBy([...inLots, ...asUnits], ([part]) => idToText("vers", part));
    return Array.from(byPart, ([part, held]) => {
      const total = (wanted: Condition) => {
        const sum = held.reduce(
          (before, [, condition, quantity]) => before + (condition === wanted ? quantity : 0),
          0,
        );
        return Quantity.of(Math.min(sum, Quantity.max));
      };
      return {
        ...this.describe(storedId("vers", part)),
        available: total("available"),
        reserved: total("reserved"),
        quarantined: total("quarantined"),
        unusable: total("unusable"),
        inTransit: total("inTransit"),
        unaccounted: total("unaccounted"),
      };
    }).sort((a, b) => byLabel(a.label, b.label));
  }

  private sides(buyer: Id<"acct">, seller: Id<"acct"> | undefined) {
    return equalBytes(buyer, this.request.company)
      ? ({ side: "buying", partner: seller } as const)
      : ({ side: "selling", partner: buyer } as const);
  }

  private purchaseLines(order: string): Rows<"orders"> {
    const record = this.request.state.get(purchaseOrders, storedId("pord", order));
    if (record === undefined || !isPurchaseOpen(record)) return [];
    return record.lines
      .filter((it) => it.received < it.quantity && this.parts.has(idToText("vers", it.version)))
      .map((it) => ({
        ...this.describe(it.version),
        ...this.sides(record.buyer, record.supplier),
        order,
        reference: record.reference,
        outsidePartner: record.outsideSupplier,
        isConfirmed: record.status === "CONFIRMED",
        open: Quantity.of(it.quantity - it.received),
        dueAt: it.dueAt,
      }));
  }

  private escrowLines(order: string): Rows<"orders"> {
    const { state, viewer } = this.request;
    const id = storedId("ordr", order);
    const record = state.get(orders, id);
    if (record === undefined || !awaitsDelivery(record) || !viewer.canSeeEntry(orders, id, record)) return [];
    const { version, buyer, maker, quantity, dueAt } = record.terms;
    return [
      {
        ...this.describe(version),
        ...this.sides(buyer, maker),
        order,
        reference: undefined,
        outsidePartner: undefined,
        isConfirmed: record.status !== "PLACED",
        open: Quantity.of(Math.max(quantity - record.received.length, 0)),
        dueAt,
      },
    ];
  }

  private async openOrders(): Promise<Rows<"orders">> {
    const rows = await this.collect(
      "SELECT record AS id FROM ordered_parts WHERE company = ? AND part",
      (id) => (id.startsWith("pord1") ? this.purchaseLines(id) : this.escrowLines(id)),
    );
    // Any business can place an order, so the unconfirmed ones come last.
    return rows.sort((a, b) => Number(b.isConfirmed) - Number(a.isConfirmed) || Number(a.dueAt - b.dueAt));
  }

  private usesIn(assembly: Id<"vers">): Rows<"usedIn"> {
    const { state, viewer } = this.request;
    const bill = state.get(bills, assembly);
    const record = state.get(designVersions, assembly);
    if (!bill || !record || !viewer.canSeeEntry(bills, assembly, bill)) return [];
    const { label: assemblyLabel, unit: assemblyUnit } = this.describe(assembly);
    const output = {
      assembly,
      assemblyLabel,
      assemblyUnit,
      assemblyName: record.part?.name || undefined,
      isRetired: record.status === "RETIRED",
    };
    return bill.lines.flatMap((line) => {
      const { min, max, per, isOptional } = line;
      const listed = versionsOfLine(line);
      const part = listed.find((it) => this.parts.has(idToText("vers", it)));
      return part
        ? [{ ...this.describe(part), ...output, min, max, per, isOptional, isSubstitute: part !== listed[0] }]
        : [];
    });
  }

  private async uses(): Promise<Rows<"usedIn">> {
    const rows = await this.collect("SELECT assembly AS id FROM bill_lines WHERE owner = ? AND part", (id) =>
      this.usesIn(storedId("vers", id)),
    );
    return rows.sort(
      (a, b) => Number(a.isRetired) - Number(b.isRetired) || byLabel(a.assemblyLabel, b.assemblyLabel),
    );
  }
}

const LABEL_ORDER = new Intl.Collator("en", { numeric: true });

function byLabel(a = "", b = ""): number {
  return LABEL_ORDER.compare(a, b);
}
