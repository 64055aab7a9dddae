/** Both directions of a trace as one graph, in which companies are nodes too. It is not proven. */
import type { TraceDirection, TraceEdge, TraceNode, Warning } from "@touchmark/api";
import { InputError } from "@touchmark/client";
import { type Id, type IdKind, idToText, must } from "@touchmark/core";
import { versionTitle } from "../records/design-metadata.ts";
import { participantName } from "../records/names.ts";
import { batchesOf } from "../runtime/batches.ts";
import type { TaskClient } from "../runtime/client.ts";
import { findLots, type Trace, traceRecords, withoutImplicitJobs } from "./trace.ts";

/** The movements that are read in each direction. */
export const CHAIN_MOVEMENTS = { default: 2_000, max: 20_000 } as const;
const PARALLEL_NAMES = 8;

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

/** Always points the way that the goods moved. */
export interface Movement extends Pick<TraceEdge, "kind" | "quantity" | "unit"> {
  readonly from: string;
  readonly to: string;
}

export interface Delivery extends Pick<TraceEdge, "kind" | "quantity" | "unit"> {
  readonly customer: ChainNode;
  readonly goods: ChainNode;
  readonly shipment: ChainNode | undefined;
}

export interface SupplyChain {
  readonly root: ChainNode;
  readonly nodes: ReadonlyMap<string, ChainNode>;
  readonly movements: readonly Movement[];
  readonly deliveries: readonly Delivery[];
  /** The reasons why the graph may lack some of the caller's own records. */
  readonly gaps: readonly (keyof typeof CHAIN_GAPS)[];
}

export const CHAIN_GAPS = {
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
    for (const record of nodes.values())
      if (kindOf(record) !== "shipment")
        for (const edge of distinctEdges(record)) this.addEdge(this.nodeOf(record.id), edge, direction);
  }

  /** Goods that are rejected or private have no movement of their own that leads to their shipment. */
  addContents({ key, record }: ChainNode): void {
    const linked = new Set(
      [...this.movements.values()].flatMap(({ from, to }) => (from === key ? to : to === key ? from : [])),
    );
    for (const { record: goods, kind, quantity, unit } of record?.edges ?? [])
      if (goods !== undefined && !linked.has(goods))
        this.add({ from: this.nodeOf(goods).key, to: key, kind, quantity, unit }, goods);
  }

  private addEdge(goods: ChainNode, edge: TraceEdge, direction: TraceDirection): void {
    const { kind, quantity, unit } = edge;
    const next = edge.record === undefined ? undefined : this.nodeOf(edge.record);
    const company = this.companyOf(goods, edge, direction === "forward" ? "customer" : "supplier");
    const stops = [goods, next, company].flatMap((it) => it?.key ?? []);
    const path = direction === "forward" ? stops : stops.toReversed();
    for (const [at, to] of path.slice(1).entries())
      this.add({ from: must(path[at], "the previous stop"), to, kind, quantity, unit }, path.join());
    // OP-5: a partner that has returned everything, such as a subcontractor, has no goods to recall.
    const kept = kind === "deliveredOutside" ? goods.record?.delivery?.kept : undefined;
    if (company?.kind !== "customer" || kept === 0) return;
    const held = quantity && Math.min(quantity, kept ?? quantity);
    this.deliveries.push({ customer: company, goods, shipment: next, kind, quantity: held, unit });
  }

  private add(movement: Movement, path: string): void {
    this.movements.set(`${path} ${movement.from} ${movement.kind}`, movement);
  }

  private companyOf({ record }: ChainNode, edge: TraceEdge, kind: "customer" | "supplier") {
    const id = edge.partner && idToText("acct", edge.partner);
    if (id !== undefined)
      return this.keep({ key: `${kind} ${id}`, id, kind, name: this.names.get(id) ?? id });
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
    for (const batch of batchesOf([...distinct], PARALLEL_NAMES))
      await Promise.all(batch.map(async ([text, id]) => names.set(text, await nameOf(client, id))));
  };
  const versions = records.map((it) => it.version);
  const partners = records.flatMap((it) => it.edges).map((it) => it.partner);
  await Promise.all([read("vers", versions, versionTitle), read("acct", partners, participantName)]);
  return names;
}

/** `goods` must name one record, as for `traceRecords`. */
export async function readSupplyChain(
  client: TaskClient,
  goods: string,
  limit: number = CHAIN_MOVEMENTS.default,
): Promise<SupplyChain> {
  const forward = await traceRecords(client, goods, { direction: "forward", limit, isStartProven: true });
  const [start, ...others] = forward.roots;
  if (start === undefined || others.length > 0)
    throw new InputError(
      `${forward.roots.length} records match ${JSON.stringify(goods)}`,
      ["Give one of these ids:", ...forward.roots].join("\n"),
    );
  const backward = await traceRecords(client, start, { direction: "backward", limit });
  const builder = new ChainBuilder(
    await readNames(client, [...forward.nodes.values(), ...backward.nodes.values()]),
  );
  // A record in both traces keeps its forward edges.
  builder.addRecords(backward);
  builder.addRecords(forward);
  // A recall names the jobs of declared batches, so they remain as records, but are not drawn.
  builder.addMovements(withoutImplicitJobs(backward), "backward");
  builder.addMovements(withoutImplicitJobs(forward), "forward");
  const { nodes, deliveries, movements } = builder;
  const root = must(nodes.get(start), "the traced record");
  if (root.kind === "shipment") builder.addContents(root);
  const all = [...nodes.values()];
  const edges = [...forward.nodes.values(), ...backward.nodes.values()].flatMap((it) => it.edges);
  const gaps = [
    all.some((it) => it.hasMore) && ("limit" as const),
    all.some((it) => it.kind === "hidden") && ("hidden" as const),
    edges.some((it) => it.kind === "cameBack" && it.record === undefined) && ("partner" as const),
    !forward.isComplete && ("pruned" as const),
  ].filter((it) => it !== false);
  return { root, nodes, deliveries, movements: [...movements.values()], gaps };
}

/** The lots, jobs and units that contain the goods of `starts`. The search does not continue after an `isEnd`. */
export function downstreamOf(
  { nodes }: SupplyChain,
  starts: readonly ChainNode[],
  isEnd: (node: ChainNode) => boolean = () => false,
): readonly ChainNode[] {
  const reached = new Set(starts);
  for (const node of reached)
    for (const { kind, record = "" } of isEnd(node) ? [] : (node.record?.edges ?? [])) {
      const next = nodes.get(record);
      if (next?.record !== undefined && next.kind !== "shipment" && kind !== "removed") reached.add(next);
    }
  return [...reached].filter((it) => it.kind !== "shipment");
}

/** The ids of lots with more of the same goods: the lot that the root was split from, or others of its batch. */
export async function findRelatedLots(client: TaskClient, chain: SupplyChain): Promise<readonly string[]> {
  const { root, movements } = chain;
  const sameBatch = root.kind === "batch" ? await findLots(client, root.record?.name ?? "") : [];
  const parents = movements.filter((it) => it.to === root.key && it.kind === "split").map((it) => it.from);
  const covered = new Set(downstreamOf(chain, [root]).map((it) => it.key));
  return [...new Set([...sameBatch.map((it) => idToText("lot", it)), ...parents])].filter(
    (it) => !covered.has(it),
  );
}
