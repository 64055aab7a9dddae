/** Traces goods forwards to their customers, or backwards to their suppliers. A trace is not proven. */
import {
  getTrace,
  SEARCH_PAGE_MAX,
  type SerialItem,
  TRACE_RECORDS_MAX,
  type TraceDirection,
  type TraceEdge,
  type TraceNode,
  type Warning,
} from "@touchmark/api";
import { InputError, ignoreDenial, withinRateLimit } from "@touchmark/client";
import { equalBytes, fromBech32m, type Id, idFromText, idToText, isRejection, must } from "@touchmark/core";
import {
  batchDetails,
  batches,
  hasPosition,
  jobs,
  lots,
  type PieceToken,
  patternSerial,
  pieceSeeds,
  purchaseOrders,
  shipments,
  unitOfPiece,
} from "@touchmark/state";
import { PartnerList } from "../files/partner-list.ts";
import { candidates } from "../records/names.ts";
import { findOutsideDelivery, resolveBatchLabel, resolveUnit } from "../records/production-names.ts";
import { findRelated } from "../records/related.ts";
import { findSerial, findSerials } from "../records/serial-lookup.ts";
import { readWarnings } from "../records/warnings.ts";
import { batchesOf } from "../runtime/batches.ts";
import type { TaskClient } from "../runtime/client.ts";
import { positionsOf } from "./pieces.ts";

export const TRACE_EDGES_DEFAULT = 1_000;

export interface TraceOptions {
  readonly direction: TraceDirection;
  /** Follows only this piece of the lot: a serial number or a label. */
  readonly piece?: string | undefined;
  /** The maximum number of edges to read. A node that has more has a `next`. */
  readonly limit?: number;
  /** A recall must not start from a serial number, because the node chooses the lot for it. */
  readonly isStartProven?: boolean;
}

export interface Trace {
  /** Present if the subject is a serial number. */
  readonly item?: SerialItem | undefined;
  readonly roots: readonly string[];
  /** By id. An edge can lead to a record that the caller may not see, which is absent here. */
  readonly nodes: ReadonlyMap<string, TraceNode & { readonly warnings: readonly Warning[] }>;
  /** False if the node lacks early blocks, and so the movements in them. */
  readonly isComplete: boolean;
}

interface Start {
  readonly item?: SerialItem;
  readonly roots: readonly string[];
  readonly position?: number | undefined;
}

type Query = {
  readonly direction?: TraceDirection;
  readonly position?: number | undefined;
  readonly after?: number;
  readonly limit: number;
};

function readNodes({ api, signal }: TaskClient, ids: readonly string[], query: Query) {
  return withinRateLimit(() => api.call(getTrace, { ...query, records: ids.join(), signal }));
}

/** RC-1: whether the caller may recall the lot without a certificate. Only nodes can read a lot's producers. */
export async function isProducerOf(client: TaskClient, lot: Id<"lot">): Promise<boolean> {
  const [node] = (await readNodes(client, [idToText("lot", lot)], { limit: 1 })).items;
  return node?.producers.includes(idToText("acct", await client.me())) ?? false;
}

/** The numbers of a job's first batches. The node suggests the batches, and each is proven. */
export async function batchNumbersOf(client: TaskClient, job: Id<"job">, limit: number) {
  const [node] = (await readNodes(client, [idToText("job", job)], { direction: "forward", limit })).items;
  const numbers: string[] = [];
  for (const { record = "" } of node?.edges.slice(0, limit) ?? []) {
    const id = idFromText("lot", record);
    if (isRejection(id)) continue;
    const madeBy = (await client.get(batchDetails, id).catch(ignoreDenial))?.job;
    const number = madeBy && equalBytes(madeBy, job) && (await client.get(batches, id))?.number;
    if (number) numbers.push(number);
  }
  return { numbers, hasMore: numbers.length !== node?.edges.length || node.next !== undefined };
}

/** A batch number names the batch's first lot for its maker, and the received lots for a customer. */
export async function findLots(client: TaskClient, text: string): Promise<readonly Id<"lot">[]> {
  const found = await candidates(client, lots, text);
  if (text.startsWith("lot1")) return found.map((it) => it.id);
  const roots: Id<"lot">[] = [];
  for (const { id, record } of found) {
    const { batch, parents } = record;
    if (batch !== undefined && (await client.get(lots, batch).catch(ignoreDenial))) roots.push(batch);
    else if (!parents.some((parent) => found.some((it) => equalBytes(it.id, parent)))) roots.push(id);
  }
  return roots;
}

/**
 * A recall can start here, so the node must not be able to choose other goods. A lot does not list the pieces that
 * were used or lost, so the proof for those shows only that the lot has used or lost some of the batch.
 */
async function ownLotOf(client: TaskClient, piece: PieceToken): Promise<Id<"lot"> | undefined> {
  const { lot } = await withinRateLimit(() => client.api.piece(piece));
  if (lot === undefined) return undefined;
  const { batch, positions = [], consumed, lost } = await client.require(lots, lot);
  const fits = hasPosition(positions, piece.position) || consumed + lost > 0;
  if (fits && batch !== undefined && equalBytes(batch, piece.batch)) return lot;
  throw client.light.unproven("the piece is not in the lot that the node named");
}

async function startOfPiece(
  client: TaskClient,
  piece: PieceToken,
  direction: TraceDirection,
): Promise<Start> {
  if ((await client.get(batches, piece.batch)) === undefined) return { roots: [] };
  const lot = (await ownLotOf(client, piece)) ?? piece.batch;
  const places = [
    idToText("lot", piece.batch),
    idToText("lot", lot),
    idToText("unit", unitOfPiece(client.hasher, piece)),
  ];
  const { items } = await readNodes(client, places, { limit: 1 });
  const visible = places.filter((id) => items.some((it) => it.id === id));
  return {
    roots: direction === "forward" ? visible.slice(0, 1) : visible.slice(-1),
    position: piece.position,
  };
}

async function startOfItem(client: TaskClient, item: SerialItem, direction: TraceDirection): Promise<Start> {
  const { batch, record, position } = item;
  const isFromBatch = direction === "forward" && position !== undefined && batch !== undefined;
  const first = isFromBatch
    ? (await readNodes(client, [idToText("lot", batch)], { limit: 1 })).items[0]
    : undefined;
  return { item, roots: [first?.id ?? record], position };
}

async function deliveredLotsOf(client: TaskClient, reference: string): Promise<readonly string[]> {
  return (
    (await findOutsideDelivery(client, reference))?.note.items.map((it) => idToText("lot", it.lot)) ?? []
  );
}

async function shipmentsOfPurchase(client: TaskClient, reference: string): Promise<readonly string[]> {
  const found: string[] = [];
  for (const { id } of await candidates(client, purchaseOrders, reference)) {
    const related = await findRelated(
      client,
      shipments,
      idToText("pord", id),
      ({ order }) => order !== undefined && equalBytes(order, id),
    );
    found.push(...related.map((it) => idToText("ship", it.id)));
  }
  return found;
}

/** The records that a subject of `traceGoods` names. There may be none. */
export async function findTraceStart(
  client: TaskClient,
  text: string,
  { direction, isStartProven }: TraceOptions,
): Promise<Start> {
  // A full id need not be readable, because sold goods can still be traced.
  if (/^(?:lot|job|unit|ship)1/.test(text) && !isRejection(fromBech32m(text))) return { roots: [text] };
  const label = await resolveBatchLabel(client, text);
  if (label !== undefined)
    return "piece" in label
      ? await startOfPiece(client, label.piece, direction)
      : { roots: [idToText("lot", label.batch)] };
  const named = [
    ...(await findLots(client, text)).map((it) => idToText("lot", it)),
    ...(await candidates(client, shipments, text)).map((it) => idToText("ship", it.id)),
    ...(text.startsWith("job1") ? await candidates(client, jobs, text) : []).map((it) =>
      idToText("job", it.id),
    ),
  ];
  if (named.length === 0)
    named.push(...(await deliveredLotsOf(client, text)), ...(await shipmentsOfPurchase(client, text)));
  if (named.length > 0) return { roots: [...new Set(named)] };
  const item = isStartProven ? undefined : await findSerial(client, text);
  if (item !== undefined) return await startOfItem(client, item, direction);
  try {
    return { roots: [idToText("unit", (await resolveUnit(client, text)).id)] };
  } catch (error) {
    if (error instanceof InputError && error.code === "NOT_FOUND") return { roots: [] };
    throw error;
  }
}

async function findPosition(client: TaskClient, { roots }: Start, piece: string): Promise<number> {
  const lot = idFromText("lot", roots[0] ?? "");
  if (isRejection(lot) || roots.length > 1)
    throw new InputError("a piece is traced from one lot", "Give the id of the lot that held it.");
  const batch = (await client.get(lots, lot).catch(ignoreDenial))?.batch ?? lot;
  const { items } = await findSerials(client, piece);
  const known = items.find((it) => it.batch !== undefined && equalBytes(it.batch, batch))?.position;
  if (known !== undefined) return known;
  // The maker knows the pattern, and so also the pieces that have become units.
  const seed = await client.get(pieceSeeds, lot).catch(ignoreDenial);
  if (seed?.serials.kind === "pattern")
    for (let position = 0; position < seed.count; position++)
      if (patternSerial(seed.serials, position) === piece) return position;
  return must((await positionsOf(client, lot, [piece]))[0], "the piece's position").first;
}

/** Continues the node's first page, up to `max` edges. */
async function readEdges(client: TaskClient, node: TraceNode, query: Query, max: number) {
  const edges: TraceEdge[] = [...node.edges];
  let { next } = node;
  while (next !== undefined && edges.length < max) {
    const [more] = (await readNodes(client, [node.id], { ...query, after: next, limit: SEARCH_PAGE_MAX }))
      .items;
    edges.push(...(more?.edges ?? []));
    next = more?.edges.length ? more.next : undefined;
  }
  return { edges: edges.slice(0, max), next: edges.length > max ? max : next };
}

/** Reads the graph breadth first, so that a limit cuts off the most distant records. */
async function readGraph(
  client: TaskClient,
  start: Start,
  { direction, limit = TRACE_EDGES_DEFAULT }: TraceOptions,
) {
  const nodes = new Map<string, TraceNode>();
  const [queue, seen] = [[...start.roots], new Set(start.roots)];
  let { position } = start;
  let [edgesLeft, isComplete] = [limit, true];
  while (queue.length > 0) {
    const ids = queue.splice(0, TRACE_RECORDS_MAX);
    // The output of a job is another batch, with positions of its own.
    if (ids.some((it) => /^(?:job|unit)1/.test(it))) position = undefined;
    const query = { direction, position, limit: Math.max(1, Math.min(SEARCH_PAGE_MAX, edgesLeft)) };
    const page = await readNodes(client, ids, query);
    isComplete &&= page.isComplete;
    for (const node of page.items) {
      // The other goods in a shipment have nothing to do with the traced ones.
      const isEnd = node.id.startsWith("ship1") && !start.roots.includes(node.id);
      const { edges, next } = isEnd
        ? { edges: [], next: undefined }
        : await readEdges(client, node, query, edgesLeft);
      edgesLeft -= edges.length;
      nodes.set(node.id, { ...node, edges, next });
      // RC-31: the goods that came back can be another batch.
      if (edges.some((it) => it.kind === "cameBack")) position = undefined;
      for (const { record } of edges) {
        if (record === undefined || seen.has(record)) continue;
        seen.add(record);
        queue.push(record);
      }
    }
  }
  return { nodes, isComplete };
}

/** Replaces the references of outside partners, whose names no node can read. */
async function namePartners(client: TaskClient, nodes: Map<string, TraceNode>): Promise<void> {
  let partners: PartnerList | undefined;
  for (const [id, node] of nodes) {
    const { outsideSupplier, delivery } = node;
    if (outsideSupplier === undefined && delivery === undefined) continue;
    partners ??= await PartnerList.read(client);
    nodes.set(id, {
      ...node,
      outsideSupplier: outsideSupplier && partners.describe(outsideSupplier),
      delivery: delivery && { ...delivery, customer: partners.describe(delivery.customer) },
    });
  }
}

/** `subject` is an id, a label, a material, or a part, batch, serial, order or delivery-note number. */
export async function traceRecords(
  client: TaskClient,
  subject: string,
  options: TraceOptions,
): Promise<Trace> {
  const start = await findTraceStart(client, subject, options);
  const position =
    options.piece === undefined ? start.position : await findPosition(client, start, options.piece);
  const { nodes, isComplete } = await readGraph(client, { ...start, position }, options);
  if (nodes.size === 0)
    throw new InputError(
      `no lot, piece, unit or shipment of yours matches ${JSON.stringify(subject)}`,
      "Give a batch, serial, order or delivery-note number, or a label. A lot that you have sold needs its full id.",
      "NOT_FOUND",
    );
  await namePartners(client, nodes);
  const warnings = await readWarnings(client.api, [...nodes.keys()]);
  const traced = new Map<string, TraceNode & { warnings: Warning[] }>(
    [...nodes].map(([id, node]) => [id, { ...node, warnings: [] }]),
  );
  for (const it of warnings) traced.get(it.record)?.warnings.push(it);
  return { item: start.item, roots: start.roots.filter((it) => nodes.has(it)), nodes: traced, isComplete };
}

function edgesPast(skipped: ReadonlyMap<string, TraceNode>, node: TraceNode): readonly TraceEdge[] {
  return node.edges.flatMap((edge) => {
    const job = skipped.get(edge.record ?? "");
    if (job === undefined) return [edge];
    // Backwards, the job's edges lead to the inputs. Forwards, its only edge leads to the batch.
    return edge.kind === "made" ? job.edges : job.edges.map(({ record }) => ({ ...edge, record }));
  });
}

/** Like `withoutImplicitJobs`, for one level of the graph. A job remains if its inputs do not fit the page. */
export async function skipImplicitJobs(
  client: TaskClient,
  nodes: readonly TraceNode[],
  direction: TraceDirection,
): Promise<readonly TraceNode[]> {
  const ids = nodes
    .flatMap((it) => it.edges)
    .flatMap(({ record }) => (record?.startsWith("job1") ? record : []));
  const implicit = new Map<string, TraceNode>();
  for (const some of batchesOf([...new Set(ids)], TRACE_RECORDS_MAX))
    for (const it of (await readNodes(client, some, { direction, limit: SEARCH_PAGE_MAX })).items)
      if (it.isImplicit && it.next === undefined) implicit.set(it.id, it);
  return nodes.map((node) => {
    const edges = edgesPast(implicit, node);
    return edges.length > SEARCH_PAGE_MAX ? node : { ...node, edges };
  });
}

/** Links a declared batch directly to its inputs. */
export function withoutImplicitJobs(trace: Trace): Trace {
  const implicit = new Map([...trace.nodes].filter(([id, it]) => it.isImplicit && !trace.roots.includes(id)));
  const shown = [...trace.nodes].filter(([id]) => !implicit.has(id));
  const nodes = shown.map(([id, node]) => {
    const edges = edgesPast(implicit, node);
    const isCut = node.edges.some((it) => implicit.get(it.record ?? "")?.next !== undefined);
    return [id, { ...node, edges, next: node.next ?? (isCut ? edges.length : undefined) }] as const;
  });
  return { ...trace, nodes: new Map(nodes) };
}

/** The trace as a user sees it. */
export async function traceGoods(client: TaskClient, subject: string, options: TraceOptions): Promise<Trace> {
  return withoutImplicitJobs(await traceRecords(client, subject, options));
}
