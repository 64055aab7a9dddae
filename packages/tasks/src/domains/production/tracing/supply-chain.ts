/** Both directions of a trace as one graph, in which companies are nodes too. It is not proven. */
import type { TraceDirection, TraceEdge, TraceNode, Warning } from "@touchmark/api";
import { InputError, ignoreDenial } from "@touchmark/client";
import { quantityText } from "@touchmark/client/text";
import { type Id, type IdKind, idFromText, idToText, isRejection, must } from "@touchmark/core";
import { readerOf } from "../../../declarations/read-fields.ts";
import { versionTitle } from "../../../records/design-metadata.ts";
import { participantName } from "../../../records/names.ts";
import { batchesOf } from "../../../runtime/batches.ts";
import type { TaskClient } from "../../../runtime/client.ts";
import { readBatches } from "../whole-batch.ts";
import {
  findBatches,
  type Trace,
  type TraceOptions,
  traceFrom,
  traceRecords,
  withoutImplicitJobs,
} from "./trace.ts";

/** The movements that are read in each direction. */
export const CHAIN_MOVEMENTS = { default: 2_000, max: 20_000 } as const;
const PARALLEL_NAMES = 8;
const MATCHES_SHOWN_MAX = 10;

export interface ChainNode {
  /** A record's id. A company has one node as a supplier, and another as a customer. */
  readonly key: string;
  readonly kind: "supplier" | "lot" | "batch" | "job" | "unit" | "shipment" | "customer" | "hidden";
  readonly name: string;
  /** Absent for a hidden record, and for a partner outside the network. */
  readonly id?: string;
  readonly product?: string | undefined;
  readonly record?: TraceNode & { readonly warnings: readonly Warning[] };
  /** The limit has cut off some of its movements. */
  readonly hasMore?: boolean;
}

/** Always points the way that the goods moved. A later return does not change `quantity`. */
export interface Movement extends Pick<TraceEdge, "kind" | "quantity" | "unit"> {
  readonly from: string;
  readonly to: string;
  /** What an outside partner has returned, or the sender has reversed. A member's return is a movement of its own. */
  readonly takenBack?: number | undefined;
}

/** One row of the chain's table: a movement, or goods that have left a lot's stock without one. */
export interface ChainRow extends Pick<Movement, "from" | "quantity" | "unit"> {
  readonly kind: Movement["kind"] | "takenBack" | "unaccountedFor" | "writtenOff";
  readonly to?: string;
}

export interface Delivery extends Pick<TraceEdge, "kind" | "quantity" | "unit"> {
  readonly customer: ChainNode;
  readonly goods: ChainNode;
  readonly shipment: ChainNode | undefined;
}

/** What one customer has got of one product, and has not returned. */
export interface CustomerGoods {
  readonly customer: ChainNode;
  readonly product: string;
  /** Absent if the trace is incomplete, because a sum of only some deliveries would mislead. */
  readonly quantity: number | undefined;
  readonly unit: string;
}

export interface SupplyChain {
  /** The first of `roots`, which names the chain. */
  readonly root: ChainNode;
  /** For a batch, the lots in which the company made or received it. */
  readonly roots: readonly ChainNode[];
  /** For a whole batch: the lots from which the ledger spreads a recall to all of it. */
  readonly origins: readonly string[] | undefined;
  readonly nodes: ReadonlyMap<string, ChainNode>;
  readonly movements: readonly Movement[];
  readonly deliveries: readonly Delivery[];
  /** The reasons why the graph may lack some of the caller's own records. */
  readonly gaps: readonly (keyof typeof CHAIN_GAPS)[];
}

export const CHAIN_GAPS = {
  lot: "It covers only one lot, and not the rest of its batch.",
  batch: "The node did not list all lots of the batch.",
  limit: "There are more movements than were read.",
  hidden: "Some records are private to others, and the trace stops at them.",
  partner: "A partner has too many movements to follow. Ask it which of its deliveries contain your goods.",
  pruned: "This node lacks early blocks, so old movements may be missing. Use a node that keeps all blocks.",
} as const;

function kindOf({ id, version }: TraceNode): ChainNode["kind"] {
  if (id.startsWith("lot1")) return version === undefined ? "lot" : "batch";
  if (id.startsWith("job1")) return "job";
  return id.startsWith("unit1") ? "unit" : "shipment";
}

/** A unit that was made for an order and then sold to its buyer has moved only once. */
function distinctEdges({ edges }: TraceNode): readonly TraceEdge[] {
  const partnerOf = ({ partner }: TraceEdge) => partner && idToText("acct", partner);
  const traded = new Set(edges.filter((it) => it.kind !== "ordered").map(partnerOf));
  return edges.filter((it) => it.kind !== "ordered" || !traded.has(partnerOf(it)));
}

class ChainBuilder {
  readonly nodes = new Map<string, ChainNode>();
  readonly deliveries: Delivery[] = [];
  /** Both traces can find the same movement. */
  readonly movements = new Map<string, Movement>();
  private readonly names: ReadonlyMap<string, string>;

  constructor(names: ReadonlyMap<string, string>) {
    this.names = names;
  }

  addRecords({ nodes }: Trace): void {
    for (const [id, record] of nodes) {
      const product = record.version && this.names.get(idToText("vers", record.version));
      const hasMore = record.next !== undefined || this.nodes.get(id)?.hasMore === true;
      const name = record.name || (product ?? "");
      this.nodes.set(id, { key: id, id, kind: kindOf(record), name, product, record, hasMore });
    }
  }

  addMovements({ nodes }: Trace, direction: TraceDirection): void {
    for (const record of nodes.values()) {
      if (kindOf(record) !== "shipment") {
        for (const edge of distinctEdges(record)) this.addEdge(this.nodeOf(record.id), edge, direction);
      }
    }
  }

  /** Goods that are rejected or private have no movement of their own that leads to their shipment. */
  addContents({ key, record }: ChainNode): void {
    const linked = new Set<string>();
    for (const { from, to } of this.movements.values()) {
      if (from === key) linked.add(to);
      else if (to === key) linked.add(from);
    }

    for (const { record: goods, kind, quantity, unit } of record?.edges ?? []) {
      if (goods !== undefined && !linked.has(goods)) {
        this.add({ from: this.nodeOf(goods).key, to: key, kind, quantity, unit }, goods);
      }
    }
  }

  private addEdge(goods: ChainNode, edge: TraceEdge, direction: TraceDirection): void {
    const { kind, quantity, unit } = edge;
    const kept = kind === "deliveredOutside" ? goods.record?.delivery?.kept : edge.kept;
    const takenBack = kind === "deliveredOutside" ? quantity && quantity - (kept ?? quantity) : undefined;
    const next = edge.record === undefined ? undefined : this.nodeOf(edge.record);
    const company = this.companyOf(goods, edge, direction === "forward" ? "customer" : "supplier");

    const stops = [goods, next, company].flatMap((it) => it?.key ?? []);
    const path = direction === "forward" ? stops : stops.toReversed();
    for (const [at, to] of path.slice(1).entries()) {
      const from = must(path[at], "the previous stop");
      this.add({ from, to, kind, quantity, unit, takenBack }, path.join());
    }

    // OP-5: a partner that has returned everything, such as a subcontractor, has no goods to recall.
    if (company?.kind !== "customer" || kept === 0) return;
    const held = quantity && Math.min(quantity, kept ?? quantity);
    this.deliveries.push({ customer: company, goods, shipment: next, kind, quantity: held, unit });
  }

  private add(movement: Movement, path: string): void {
    this.movements.set(`${path} ${movement.from} ${movement.kind}`, movement);
  }

  private companyOf({ record }: ChainNode, edge: TraceEdge, kind: "customer" | "supplier") {
    const id = edge.partner && idToText("acct", edge.partner);
    if (id !== undefined) {
      return this.keep({ key: `${kind} ${id}`, id, kind, name: this.names.get(id) ?? id });
    }
    const customer = edge.kind === "deliveredOutside" ? record?.delivery?.customer : undefined;
    const name = edge.kind === "imported" ? record?.outsideSupplier : customer;
    return name === undefined ? undefined : this.keep({ key: `outside ${kind} ${name}`, kind, name });
  }

  private nodeOf(key: string): ChainNode {
    return this.keep({ key, kind: "hidden", name: "Private record" });
  }

  private keep(node: ChainNode): ChainNode {
    const kept = this.nodes.get(node.key) ?? node;
    this.nodes.set(node.key, kept);
    return kept;
  }
}

async function readNames(client: TaskClient, records: readonly TraceNode[]) {
  const names = new Map<string, string>();
  const read = async <Kind extends IdKind>(
    kind: Kind,
    ids: readonly (Id<Kind> | undefined)[],
    nameOf: (client: TaskClient, id: Id<Kind>) => Promise<string>,
  ) => {
    const distinct = new Map(ids.flatMap((id) => (id ? [[idToText(kind, id), id] as const] : [])));
    for (const batch of batchesOf([...distinct], PARALLEL_NAMES)) {
      await Promise.all(batch.map(async ([text, id]) => names.set(text, await nameOf(client, id))));
    }
  };
  const versions = records.map((it) => it.version);
  const partners = records.flatMap((it) => it.edges).map((it) => it.partner);
  await Promise.all([read("vers", versions, versionTitle), read("acct", partners, participantName)]);
  return names;
}

function gapsOf(traces: readonly Trace[]): SupplyChain["gaps"] {
  const nodes = traces.flatMap((it) => [...it.nodes.values()]);
  const edges = nodes.flatMap((it) => it.edges);
  const known = new Set(nodes.map((it) => it.id));
  return [
    traces[0]?.gap ?? (false as const),
    nodes.some((it) => it.next !== undefined) && ("limit" as const),
    edges.some((it) => it.record !== undefined && !known.has(it.record)) && ("hidden" as const),
    edges.some((it) => it.kind === "cameBack" && it.record === undefined) && ("partner" as const),
    traces.some((it) => !it.isComplete) && ("pruned" as const),
  ].filter((it) => it !== false);
}

/**
 * RC-31: a round trip has no quantity, so it gets that of the goods in which it ends. Several despatches can lead to
 * one receipt. Only the first of them gets its quantity, so that a sum counts the goods once.
 */
function withReturnedQuantities(movements: readonly Movement[], nodes: SupplyChain["nodes"]) {
  const counted = new Set<string>();
  return movements.map((movement): Movement => {
    if (movement.kind !== "cameBack" || counted.has(movement.to)) return movement;
    counted.add(movement.to);

    const { kind, record } = must(nodes.get(movement.to), "the end of a movement");
    if (kind === "unit") return { ...movement, quantity: 1, unit: "pcs" };
    return { ...movement, quantity: record?.balance?.total, unit: record?.unit };
  });
}

async function chainOf(client: TaskClient, forward: Trace, backward?: Trace): Promise<SupplyChain> {
  const traces = backward ? [forward, backward] : [forward];
  const records = traces.flatMap((it) => [...it.nodes.values()]);
  const builder = new ChainBuilder(await readNames(client, records));

  // A record in both traces keeps its forward edges.
  for (const it of traces.toReversed()) builder.addRecords(it);
  // A recall names the jobs of declared batches, so they remain as records, but are not drawn.
  if (backward) builder.addMovements(withoutImplicitJobs(backward), "backward");
  builder.addMovements(withoutImplicitJobs(forward), "forward");

  const { nodes, deliveries, movements } = builder;
  const roots = forward.roots.map((it) => must(nodes.get(it), "a traced record"));
  for (const it of roots) if (it.kind === "shipment") builder.addContents(it);

  return {
    root: must(roots[0], "the traced record"),
    roots,
    origins: forward.origins,
    nodes,
    deliveries,
    movements: withReturnedQuantities([...movements.values()], nodes),
    gaps: gapsOf(traces),
  };
}

/** For example "HEAT-1, BRASS, from Acme Metals". */
async function describeMatch(client: TaskClient, id: string): Promise<string> {
  const { nodes } = await traceFrom(client, { roots: [id] }, { direction: "backward", limit: 1 });
  const { name, version, outsideSupplier, edges = [] } = nodes.get(id) ?? {};
  const partner = edges.find((it) => it.partner)?.partner;
  const supplier = outsideSupplier ?? (partner && (await participantName(client, partner)));
  const parts = [name, version && (await versionTitle(client, version)), supplier && `from ${supplier}`];
  return `  ${id}  ${parts.filter(Boolean).join(", ")}`;
}

/** A trace reaches only the deliveries of a bought batch that were used. This adds the others. */
async function traceSources(client: TaskClient, roots: readonly string[], limit: number): Promise<Trace> {
  const trace = (from: readonly string[]) =>
    traceFrom(client, { roots: from }, { limit, direction: "backward" });
  const used = await trace(roots);

  const me = await readerOf(client);
  const bought = [...used.nodes.values()]
    .filter((it) => it.outsideSupplier !== undefined && !roots.includes(it.id))
    .map((it) => idFromText("lot", it.id))
    .flatMap((it) => (isRejection(it) ? [] : [it]));
  const batches = me && (await readBatches(client, me, bought).catch(ignoreDenial));
  const entries = [...new Set(batches?.values())].flatMap((it) =>
    it.entries.map((id) => idToText("lot", id)),
  );

  const others = await trace(entries.filter((it) => !used.nodes.has(it)).slice(0, limit));
  const deliveries = [...others.nodes].filter(([, it]) => it.outsideSupplier !== undefined);
  return { ...used, nodes: new Map([...used.nodes, ...deliveries]) };
}

/** `goods` must name one batch or other record, as for `traceRecords`. */
export async function readSupplyChain(
  client: TaskClient,
  goods: string,
  { limit = CHAIN_MOVEMENTS.default, isSingleLot }: Pick<TraceOptions, "limit" | "isSingleLot"> = {},
): Promise<SupplyChain> {
  const options = { limit, isSingleLot, isStartProven: true };
  const forward = await traceRecords(client, goods, { ...options, direction: "forward" });
  const { matches = [], roots } = forward;
  if (matches.length > 1) {
    const lines = await Promise.all(
      matches.slice(0, MATCHES_SHOWN_MAX).map((it) => describeMatch(client, it)),
    );
    throw new InputError(
      `${JSON.stringify(goods)} matches ${matches.length} different batches or shipments`,
      ["Give one of these ids:", ...lines].join("\n"),
      "AMBIGUOUS",
    );
  }
  return await chainOf(client, forward, await traceSources(client, roots, limit));
}

/** Each row has one quantity. Returns, missing goods and write-offs have rows of their own. */
export function chainRowsOf(chain: SupplyChain): readonly ChainRow[] {
  const moved = chain.movements.flatMap(({ takenBack, ...movement }): readonly ChainRow[] => {
    const { from, to, unit } = movement;
    if (!takenBack) return [movement];
    return [movement, { from: to, to: from, kind: "takenBack", quantity: takenBack, unit }];
  });

  const gone = downstreamOf(chain, chain.roots).flatMap(({ key, record }): readonly ChainRow[] => [
    { from: key, kind: "unaccountedFor", quantity: record?.balance?.unaccounted, unit: record?.unit },
    { from: key, kind: "writtenOff", quantity: record?.balance?.lost, unit: record?.unit },
  ]);
  return [...moved, ...gone.filter((it) => it.quantity)];
}

/** Who has the traced goods, or products that contain them. */
export function customersOf(chain: SupplyChain): readonly CustomerGoods[] {
  const affected = new Set(downstreamOf(chain, chain.roots));
  const deliveries = chain.deliveries.filter((it) => affected.has(it.goods));
  const productOf = ({ goods }: Delivery) => goods.product ?? goods.name;
  const groups = Map.groupBy(deliveries, (it) =>
    JSON.stringify([it.customer.key, it.goods.record?.version?.join(), productOf(it), it.unit]),
  );
  return Array.from(groups.values(), (all) => {
    const first = must(all[0], "a delivery");
    const isKnown = chain.gaps.length === 0 && all.every((it) => it.quantity !== undefined);
    const quantity = isKnown ? all.reduce((sum, it) => sum + (it.quantity ?? 0), 0) : undefined;
    return { customer: first.customer, product: productOf(first), quantity, unit: first.unit ?? "" };
  });
}

/** For example "70 pcs of VALVE". */
export function describeCustomerGoods({ product, quantity, unit }: CustomerGoods): string {
  return quantity === undefined ? product : `${quantityText(quantity, unit)} of ${product}`;
}

/** One direction of a trace, as a user sees it. Only a forward trace of more than one piece has customers. */
export async function traceGoods(client: TaskClient, subject: string, options: TraceOptions) {
  const trace = await traceRecords(client, subject, options);
  const hasCustomers = options.direction === "forward" && trace.position === undefined;
  const customers = hasCustomers ? customersOf(await chainOf(client, trace)) : undefined;
  return { ...withoutImplicitJobs(trace), customers, gaps: gapsOf([trace]) };
}

/** The lots, jobs and units that contain the goods of `starts`. The search does not continue after an `isEnd`. */
export function downstreamOf(
  { nodes }: SupplyChain,
  starts: readonly ChainNode[],
  isEnd: (node: ChainNode) => boolean = () => false,
): readonly ChainNode[] {
  const reached = new Set(starts);
  for (const node of reached) {
    for (const { kind, record = "" } of isEnd(node) ? [] : (node.record?.edges ?? [])) {
      const next = nodes.get(record);
      if (next?.record !== undefined && next.kind !== "shipment" && kind !== "removed") reached.add(next);
    }
  }
  return [...reached].filter((it) => it.kind !== "shipment");
}

/** One lot of each other batch that has the root's part and number, such as that of another outside supplier. */
export async function findNamesakes(client: TaskClient, chain: SupplyChain): Promise<readonly string[]> {
  const { name = "", version } = chain.root.record ?? {};
  if (chain.root.kind !== "batch" || chain.origins === undefined) return [];
  return (await findBatches(client, name)).lots
    .filter((it) => it.record.version?.join() === version?.join())
    .map((it) => idToText("lot", it.id))
    .filter((it) => !chain.nodes.has(it));
}
