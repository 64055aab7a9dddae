/**
 * Answers one step of a trace: where goods came from (backward), or where they went (forward). A trace is a graph,
 * which the client walks with further requests. A node is a lot, job, unit or shipment, and an edge is a movement of
 * goods:
 *
 *   steel lot --consumed--> job --made--> batch --split--> lot --shipped--> shipment (partner: the customer)
 *
 * A node's description comes from the state. Most edges come from the index table `flows` (see `flows.ts`), which lacks
 * the movements in pruned blocks. A shipment's edges come from its record.
 *
 * The scope is the companies for which the viewer may read lots: its own account, and those of which it is staff or
 * auditor. Each row of `flows` belongs to one company, and a trace reads the rows of the scope. It therefore ends at a
 * partner, which is a direct supplier or customer. A viewer that sees everything has no such boundary. A lot's balance
 * shows what became of the quantity that came in, and is computed from the same rows.
 *
 * What must stay true:
 * - A company learns neither its suppliers' suppliers nor what its customers did with the goods. It can still trace a
 *   lot that it has sold, so the present status and owner must come through `read`, which asks the viewer. Only
 *   `round-trips.ts` reads a partner's rows, to find goods that came back.
 * - A sale between two companies of the scope has no quantity, or the balance would count the goods twice.
 * - `totals` runs before `edges` for each record. It enforces the request's limit of rows, and `edges` groups all of a
 *   record's rows, however small the page is.
 */
import {
  type LotBalance,
  Problem,
  TRACE_EDGE_KINDS,
  type TraceDirection,
  type TraceEdge,
  type TraceNode,
} from "@touchmark/api";
import {
  bytesToHex,
  equalBytes,
  type Id,
  idFromText,
  idToText,
  isRejection,
  must,
  type Nanos,
} from "@touchmark/core";
import {
  batchDetails,
  batches,
  batchReversals,
  certificateStatus,
  certificates,
  deliveredLots,
  designs,
  designVersions,
  isGoingBack,
  isImplicitJob,
  jobs,
  type Keyspace,
  type Lot,
  lots,
  makersOfLot,
  orders,
  outsideDeliveries,
  receiptAdjustments,
  type ShipmentItem,
  shipments,
  standards,
  unitCertificates,
  units,
} from "@touchmark/state";
import { type Condition, numberIn, type Row, textIn } from "../../indexer/database.ts";
import { accountText, storedId } from "../../indexer/ids.ts";
import { type Reader, type Scope, scopeOf } from "../../indexer/trading-partners.ts";
import { findLotCondition } from "../../indexer/unaccounted.ts";
import { findRoundTrips } from "./round-trips.ts";

/** The rows of `flows` that one request may read. A batch can become 65,536 units. */
const FLOW_ROWS_MAX = 200_000;

export interface TraceQuery {
  readonly direction: TraceDirection;
  readonly position: number | undefined;
  readonly after: number;
  readonly limit: number;
  /** The time at which certificates must be valid. */
  readonly now: Nanos;
}

/** The columns of `flows` that an edge leads from and to. */
const COLUMNS = { forward: ["source", "target"], backward: ["target", "source"] } as const;

/** When a shipment ends, the rows of its receipt replace those of its despatch. */
const IS_CURRENT = `(kind <> 'inTransit' OR
  (SELECT r.status FROM records r WHERE r.id = flows.target) IN ('IN_TRANSIT', 'QUARANTINED'))`;

type Edge = Pick<TraceEdge, "kind"> & Partial<TraceEdge>;
type Description = Partial<Omit<TraceNode, "edges">> & { readonly edges: readonly Edge[] };

const REST_OF_LOT: Condition = ["first_piece IS NULL"];
const ONE_PIECE = { quantity: 1, unit: "pcs" } as const;

function idOf<Kind extends "lot" | "job" | "unit" | "ship">(kind: Kind, text = ""): Id<Kind> | undefined {
  const id = idFromText(kind, text);
  return isRejection(id) ? undefined : id;
}

function itemEdges({ goods, quantity, unit, receipt }: ShipmentItem): readonly Edge[] {
  const sent = goods.kind === "lot" ? idToText("lot", goods.id) : idToText("unit", goods.id);
  if (receipt === undefined) return [{ kind: "despatched", record: sent, quantity, unit }];
  const { lot, accepted } = receipt;
  const edges: readonly Edge[] = [
    { kind: "accepted", record: lot ? idToText("lot", lot) : sent, quantity: accepted, unit },
    { kind: "notAccepted", record: sent, quantity: quantity - accepted, unit },
  ];
  return edges.filter((it) => it.quantity !== 0);
}

/** The totals in the record, for a lot that is older than the node's first block. */
function recordedBalance({ registered, left, moved, consumed, lost, reversed }: Lot): LotBalance {
  return {
    total: registered,
    inStock: left,
    unaccounted: 0,
    split: moved,
    consumed,
    shipped: 0,
    lost,
    reversed: reversed ?? 0,
    converted: 0,
  };
}

function withUnaccounted(balance: LotBalance, quantity = 0): LotBalance {
  // The index can be a block behind the state.
  const unaccounted = Math.min(quantity, balance.inStock);
  return { ...balance, inStock: balance.inStock - unaccounted, unaccounted };
}

/** Answers one request. */
export class Tracer {
  private readonly reader: Reader;
  private readonly query: TraceQuery;
  private readonly scope: Scope;
  private rowsLeft = FLOW_ROWS_MAX;

  constructor(reader: Reader, query: TraceQuery) {
    this.reader = reader;
    this.query = query;
    this.scope = scopeOf(reader.viewer, lots);
  }

  /**
   * Describes a lot, job, unit or shipment, with one page of its edges. Returns undefined if the record does not
   * exist, or if the viewer neither reads it nor has owned it.
   */
  async node(id: string): Promise<TraceNode | undefined> {
    const found = (await this.lot(id)) ?? (await this.job(id)) ?? (await this.unit(id)) ?? this.shipment(id);
    if (found === undefined) return undefined;

    const { name = "", version, status, unit, balance, outsideSupplier, owner } = found;
    const { producers = [], certificates: passes = [], hasFailedInspection = false } = found;
    const { after, limit } = this.query;
    const edges = found.edges.slice(0, limit).map((edge) => ({
      kind: edge.kind,
      record: edge.record,
      partner: edge.partner,
      quantity: edge.quantity,
      unit: edge.unit,
      kept: edge.kept,
    }));
    const next = found.edges.length > limit ? after + limit : undefined;

    return {
      id,
      name,
      version,
      status,
      unit,
      balance,
      outsideSupplier,
      delivery: found.delivery,
      owner,
      producers,
      certificates: passes,
      hasFailedInspection,
      hasDeviation: found.hasDeviation === true,
      edges,
      next,
      isImplicit: found.isImplicit,
    };
  }

  /** Companies outside the scope are left out, because a buyer must not learn the seller's suppliers. */
  private producersOf(makers: readonly Id<"acct">[], version: Id<"vers"> | undefined): readonly string[] {
    const { state } = this.reader;
    const design = version && state.get(designVersions, version)?.design;
    const all = [...makers, design && state.get(designs, design)?.owner].filter((it) => it !== undefined);
    return [...new Set(all.map(accountText))].filter((it) => this.isInScope(it));
  }

  private validPasses(ids: readonly Id<"cert">[] = []): TraceNode["certificates"] {
    const { state } = this.reader;
    return ids
      .filter((id) => certificateStatus(state, id, this.query.now) === "VALID")
      .map((id) => {
        const { standard } = must(state.get(certificates, id), "a listed certificate");
        return {
          id: idToText("cert", id),
          standard: must(state.get(standards, standard), "its standard").code,
        };
      });
  }

  private async lot(text: string): Promise<Description | undefined> {
    const { state } = this.reader;
    const id = idOf("lot", text);
    const lot = id && state.get(lots, id);
    if (id === undefined || lot === undefined) return undefined;

    const readable = this.read(lots, id);
    const incoming = await this.totals(text, "backward");
    const outgoing = await this.totals(text, "forward");
    if (readable === undefined && incoming.length + outgoing.length === 0) return undefined;

    const batch = lot.batch && state.get(batches, lot.batch);
    const condition = readable && (await findLotCondition(this.reader, id, readable));
    const balance = this.balanceOf(lot, incoming, outgoing) ?? (readable && recordedBalance(lot));
    return {
      name: batch?.number ?? lot.class,
      version: lot.version,
      // The status of a sold lot would show whether the customer has used it.
      status: condition?.status,
      unit: lot.unit,
      balance: balance && withUnaccounted(balance, condition?.unaccounted),
      ...this.outsidePartners(id, lot.owner),
      owner: readable && accountText(readable.owner),
      producers: this.producersOf(makersOfLot(state, id), lot.version),
      certificates: this.validPasses(lot.certificates),
      hasFailedInspection: batch?.verdict === "FAIL",
      hasDeviation: batch?.hasDeviation === true,
      edges: await this.goodsEdges(text, [...incoming, ...outgoing], await this.pieceFilter(text)),
    };
  }

  private outsidePartners(lot: Id<"lot">, company: Id<"acct">) {
    const supplier = this.read(batchDetails, lot)?.supplier;
    const delivered = this.read(deliveredLots, { company, lot });
    const delivery = delivered && this.read(outsideDeliveries, { company, index: delivered.index });
    const item = delivery?.note.items.find((it) => equalBytes(it.lot, lot));
    return {
      outsideSupplier: supplier && bytesToHex(supplier),
      delivery: delivery &&
        item && {
          reference: delivery.note.reference,
          customer: bytesToHex(delivery.partner),
          kept: item.quantity - item.returned,
        },
    };
  }

  private balanceOf(lot: Lot, incoming: readonly Row[], outgoing: readonly Row[]): LotBalance | undefined {
    const sum = (rows: readonly Row[]) => rows.reduce((soFar, it) => soFar + (this.quantityIn(it) ?? 0), 0);
    const sumOf = (...kinds: readonly Edge["kind"][]) =>
      sum(outgoing.filter((row) => kinds.some((it) => it === row["kind"])));
    // Found stock takes nothing from the counted lot, and has its own registration or import.
    const total = sum(incoming.filter((row) => row["kind"] !== "found"));
    // Restored goods had already left the lot when they were consumed or written off.
    const restored = sumOf("restored", "recovered");
    const left = total - sum(outgoing) + restored + sumOf("found");
    if (total === 0 || left < 0 || !Number.isSafeInteger(total)) return undefined;
    const withdrawn = lot.status === "WITHDRAWN" ? left : 0;
    return {
      total,
      inStock: left - withdrawn,
      unaccounted: 0,
      split: sumOf("split", "merged") + restored,
      consumed: sumOf("consumed") - sumOf("restored"),
      shipped: sumOf("sold", "shipped", "inTransit", "deliveredOutside"),
      lost: sumOf("lost") - sumOf("recovered") + withdrawn,
      reversed: sumOf("reversed"),
      converted: sumOf("converted"),
    };
  }

  /** A piece leaves a lot in a range that names it, or else with the rest of the lot. */
  private async pieceFilter(lot: string): Promise<Condition | undefined> {
    const { position, direction } = this.query;
    if (position === undefined || direction === "backward") return undefined;
    const named: Condition = ["? BETWEEN first_piece AND first_piece + quantity - 1", position];
    return (await this.edges(lot, named, 0)).length > 0 ? named : REST_OF_LOT;
  }

  private async job(text: string): Promise<Description | undefined> {
    const job = this.read(jobs, idOf("job", text));
    if (job === undefined) return undefined;
    await this.totals(text, this.query.direction);
    const producers = this.producersOf([job.maker], job.version);
    const isImplicit = isImplicitJob(job) || undefined;
    return { version: job.version, status: job.status, isImplicit, producers, edges: await this.edges(text) };
  }

  private async unit(text: string): Promise<Description | undefined> {
    const { state } = this.reader;
    const id = idOf("unit", text);
    const unit = id && state.get(units, id);
    if (unit === undefined) return undefined;

    const readable = this.read(units, id);
    const backward = await this.totals(text, "backward");
    const forward = await this.totals(text, "forward");
    const totals = [...backward, ...forward];
    if (readable === undefined && totals.length === 0) return undefined;

    const edges = [...(await this.goodsEdges(text, totals))];
    const terms = unit.order && state.get(orders, unit.order)?.terms;
    if (terms !== undefined && edges.length <= this.query.limit) {
      const isForward = this.query.direction === "forward";
      const own = isForward ? unit.maker : terms.buyer;
      const partner = isForward ? terms.buyer : unit.maker;
      if (this.isInScope(accountText(own))) edges.push({ kind: "ordered", partner, ...ONE_PIECE });
    }

    return {
      name: unit.serial,
      version: unit.version,
      status: readable?.status,
      owner: readable?.owner && accountText(readable.owner),
      producers: this.producersOf([unit.maker], unit.version),
      certificates: this.validPasses(id && state.get(unitCertificates, id)),
      hasFailedInspection: unit.quality === "FAIL",
      edges,
    };
  }

  private shipment(text: string): Description | undefined {
    const shipment = this.read(shipments, idOf("ship", text));
    if (shipment === undefined) return undefined;
    const edges = shipment.items.flatMap(itemEdges).slice(this.query.after);
    return { name: shipment.reference, status: shipment.status, edges };
  }

  private read<K, V>(space: Keyspace<K, V>, key: K | undefined): V | undefined {
    if (key === undefined) return undefined;
    const value = this.reader.state.get(space, key);
    return value !== undefined && this.reader.viewer.canSeeEntry(space, key, value) ? value : undefined;
  }

  private isInScope(company: string): boolean {
    return this.scope?.includes(company) ?? true;
  }

  /** A lot that is sold within the scope stays in the trace, so the sale must not count. */
  private quantityIn(row: Row): number | undefined {
    const partner = textIn(row, "partner");
    const isInternal = partner !== "" && row["kind"] !== "inTransit" && this.isInScope(partner);
    return isInternal ? undefined : numberIn(row, "quantity");
  }

  private flowsOf(record: string, direction: TraceDirection): Condition {
    const { scope } = this;
    const isOwn = scope === undefined ? "1 = 1" : ["1 = 0", ...scope.map(() => "company = ?")].join(" OR ");
    return [
      `FROM flows WHERE ${COLUMNS[direction][0]} = ? AND (${isOwn}) AND ${IS_CURRENT}`,
      record,
      ...(scope ?? []),
    ];
  }

  /** The quantities by kind and partner. Call it before `edges`, because it enforces the limit of rows. */
  private async totals(record: string, direction: TraceDirection): Promise<readonly Row[]> {
    const [flows, ...parameters] = this.flowsOf(record, direction);
    const rows = await this.reader.sql.query(
      `SELECT kind, partner, SUM(CAST(quantity AS DOUBLE PRECISION)) AS quantity, COUNT(*) AS total
        FROM (SELECT kind, partner, quantity ${flows} LIMIT ?) part GROUP BY kind, partner`,
      [...parameters, this.rowsLeft + 1],
    );
    for (const row of rows) this.rowsLeft -= numberIn(row, "total");
    if (this.rowsLeft >= 0) return rows;
    throw new Problem(
      "QUERY_TOO_LARGE",
      `The records have more than ${FLOW_ROWS_MAX} movements. Trace fewer at once.`,
    );
  }

  /** The round trips of a lot or unit (RC-31), and then its own movements. */
  private async goodsEdges(
    record: string,
    totals: readonly Row[],
    filter?: Condition,
  ): Promise<readonly Edge[]> {
    const { direction, after } = this.query;
    const { scope } = this;
    // A piece that has left the lot in a range did not go to the partner with the rest.
    const hasLeft = filter !== undefined && filter !== REST_OF_LOT;
    if (scope === undefined || hasLeft || totals.every((it) => it["partner"] === "")) {
      return await this.edges(record, filter);
    }
    const { records, isComplete } = await findRoundTrips(this.reader.sql, scope, record, direction);
    const trips = (isComplete ? records : [...records, undefined]).map(
      (it): Edge => ({ kind: "cameBack", record: it }),
    );
    return [...trips.slice(after), ...(await this.edges(record, filter, Math.max(0, after - trips.length)))];
  }

  /** Oldest first, so that new movements do not shift the pages. Returns one edge more than the page holds. */
  private async edges(
    record: string,
    [filter, ...values]: Condition = ["1 = 1"],
    after = this.query.after,
  ): Promise<readonly Edge[]> {
    const { direction, limit } = this.query;
    const [flows, ...parameters] = this.flowsOf(record, direction);
    // An edge has one row for each range of pieces. If any of them fits the filter, all of them count.
    const rows = await this.reader.sql.query(
      `SELECT source, target, kind, partner, SUM(CAST(quantity AS DOUBLE PRECISION)) AS quantity ${flows}
        GROUP BY source, target, kind, partner HAVING COUNT(CASE WHEN ${filter} THEN 1 END) > 0
        ORDER BY MIN(height), MIN(position), kind LIMIT ? OFFSET ?`,
      [...parameters, ...values, limit + 1, after],
    );
    return rows.map((it) => this.edgeOf(it));
  }

  private edgeOf(row: Row): Edge {
    const source = textIn(row, "source");
    const target = textIn(row, "target");
    const partner = textIn(row, "partner");
    const kind = must(
      TRACE_EDGE_KINDS.find((it) => it === row["kind"]),
      "a kind of flow",
    );
    const lot = idOf("lot", source) ?? idOf("lot", target);
    return {
      kind: kind === "installed" && this.isRemoved(source, target) ? "removed" : kind,
      record: textIn(row, COLUMNS[this.query.direction][1]) || undefined,
      partner: partner === "" ? undefined : storedId("acct", partner),
      ...(lot === undefined
        ? ONE_PIECE
        : {
            quantity: this.correctedQuantity(kind, lot, target) ?? this.quantityIn(row),
            unit: this.reader.state.get(lots, lot)?.unit,
          }),
      kept: kind === "shipped" || kind === "inTransit" ? this.keptOf(source, target) : undefined,
    };
  }

  /** CO-3, CO-4: a correction leaves the rows of `flows` as they were, so the net quantity comes from the state. */
  private correctedQuantity(kind: Edge["kind"], lot: Id<"lot">, target: string): number | undefined {
    if (kind === "made" || kind === "imported") return this.read(batchReversals, lot)?.remaining;
    if (kind !== "consumed") return undefined;
    const input = this.read(jobs, idOf("job", target))?.lots.find((it) => equalBytes(it.lot, lot));
    return input && (input.consumed ?? 0);
  }

  /** RT-2: undefined unless the shipment goes back, or some of its goods have come back. */
  private keptOf(goods: string, shipmentText: string): number | undefined {
    const { state } = this.reader;
    const id = storedId("ship", shipmentText);
    const shipment = state.get(shipments, id);
    const adjusted = state.get(receiptAdjustments, id)?.items;
    if (shipment !== undefined && isGoingBack(shipment)) return 0;
    if (shipment === undefined || adjusted === undefined) return undefined;
    const kept = shipment.items.map((item, at) => {
      const edge = itemEdges(item).find((it) => it.kind === "accepted" && it.record === goods);
      const { return: returned = 0, lower = 0 } = adjusted[at] ?? {};
      return edge?.quantity === undefined ? 0 : edge.quantity - returned - lower;
    });
    return kept.reduce((sum, it) => sum + it, 0);
  }

  /** Only the current holders learn that a part has left its assembly. */
  private isRemoved(partText: string, assemblyText: string): boolean {
    const part = storedId("unit", partText);
    const assembly = storedId("unit", assemblyText);
    const isHeld = [part, assembly].some((it) => this.read(units, it) !== undefined);
    const parent = this.reader.state.get(units, part)?.parent;
    return isHeld && (parent === undefined || !equalBytes(parent, assembly));
  }
}
