/**
 * Traces goods forwards to their customers, or backwards to their suppliers. The result is a graph in one direction.
 * `supply-chain.ts` joins both directions, and recalls build on that.
 *
 * The subject is the user's text, such as a batch number or a label. It is first resolved to roots, the records at
 * which the trace starts. By default, a lot stands for its whole batch, so there can be several. A `TraceNode` is a
 * lot, job, unit or shipment, and an edge is a movement of its goods. A position is the number of one piece within its
 * batch. It narrows the trace to that piece, and is dropped at a job, a unit or a `cameBack` edge, after which it could
 * mean another piece.
 *
 * The graph comes from a node's index, and is not proven. A caller that signs something because of it must check the
 * records itself, as `recalls/proven-contents.ts` does. Such a check takes the roots as given, so that caller must also
 * set `isStartProven`.
 *
 * A trace that looks complete but is not would hide affected customers. So each known omission stays in the result:
 *
 *   gap                 The roots may not cover the whole batch.
 *   next, of a record   The limit has cut off some of its edges.
 *   a dangling edge     It leads to a record that the caller may not see.
 *   isComplete: false   The node lacks early blocks.
 *
 * A shipment ends a path unless it is a root, because its other goods are unrelated to the traced ones.
 */
import {
  getTrace,
  NAMES_MAX,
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
import { provenBatchesOf } from "../../../records/batch-identity.ts";
import { candidates, preferUnreversed } from "../../../records/names.ts";
import { findOutsideDelivery, resolveBatchLabel, resolveUnit } from "../../../records/production-names.ts";
import { findRelated } from "../../../records/related.ts";
import { findSerial, findSerials } from "../../../records/serial-lookup.ts";
import { readWarnings } from "../../../records/warnings.ts";
import type { TaskClient } from "../../../runtime/client.ts";
import { PartnerList } from "../../../shared/files/partner-list.ts";
import { positionsOf } from "../pieces.ts";
import { type BatchScope, findBatchScope, reportedBatchesOf } from "../whole-batch.ts";

export const TRACE_EDGES_DEFAULT = 1_000;

export interface TraceOptions {
  readonly direction: TraceDirection;
  /** Follows only this piece of the lot: a serial number or a label. */
  readonly piece?: string | undefined;
  /** The maximum number of edges to read. A node that has more has a `next`. */
  readonly limit?: number;
  /** A recall must not start from a serial number, because the node chooses the lot for it. */
  readonly isStartProven?: boolean;
  /** Starts at only the named lot, instead of its whole batch. */
  readonly isSingleLot?: boolean | undefined;
}

export interface Trace extends Start {
  /** By id. An edge can lead to a record that the caller may not see, which is absent here. */
  readonly nodes: ReadonlyMap<string, TraceNode & { readonly warnings: readonly Warning[] }>;
  /** False if the node lacks early blocks, and so the movements in them. */
  readonly isComplete: boolean;
}

interface Start {
  /** Present if the subject is a serial number. */
  readonly item?: SerialItem | undefined;
  readonly roots: readonly string[];
  /** One id for each batch or other record that the subject names, if it can name several. */
  readonly matches?: readonly string[];
  /** For whole batches: the lots from which the ledger spreads a recall to all of them. */
  readonly origins?: readonly string[] | undefined;
  /** Why the roots may not lead to the whole batch. */
  readonly gap?: "lot" | "batch" | undefined;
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

/** One lot of each batch that a name matches. Anyone can choose any name, so the caller's own batches hide all others. */
export async function findBatches(client: TaskClient, text: string) {
  const all = await candidates(client, lots, text);
  const found = (await preferUnreversed(client, [...all])).toReversed();
  const ids = found.map((it) => it.id);
  const reported = await reportedBatchesOf(client, ids);

  const texts = ids.map((it) => idToText("lot", it));
  const isOwn = (at: number) => reported[at] !== texts[at];
  const hasOwn = ids.some((_, at) => isOwn(at));
  const keys = hasOwn ? reported : await provenBatchesOf(client, ids);

  const isWanted = ({ record }: (typeof found)[number], at: number) =>
    hasOwn ? isOwn(at) : !record.parents.some((it) => texts.includes(idToText("lot", it)));
  const wanted = found.flatMap((it, at) => (isWanted(it, at) ? [{ ...it, key: keys[at] }] : []));
  const first = [...Map.groupBy(wanted, (it) => it.key).values()].flatMap((it) => it.slice(0, 1));
  // A node lists each batch before the further lots of any, so only the batches themselves can fill the list.
  return { lots: first, isComplete: all.length < NAMES_MAX || first.length === 1 };
}

async function startOfLots(
  client: TaskClient,
  ids: readonly Id<"lot">[],
  { isSingleLot }: TraceOptions,
): Promise<Start> {
  const textsOf = (all: readonly Id<"lot">[]) => [...new Set(all.map((it) => idToText("lot", it)))];
  const matches = textsOf(ids);
  if (isSingleLot) return { roots: matches, matches, gap: "lot" };
  const scopes: BatchScope[] = [];
  for (const id of ids) scopes.push(await findBatchScope(client, id));
  return {
    roots: textsOf(scopes.flatMap((it) => it.entries)),
    origins: textsOf(scopes.flatMap((it) => it.origins)),
    matches,
    gap: scopes.every((it) => it.isComplete) ? undefined : "batch",
  };
}

/**
 * A recall can start here, so the node must not be able to choose other goods. A lot does not list the pieces that
 * were used or lost, so the proof for those shows only that the lot has used or lost some of the batch.
 */
async function findOwnLot(client: TaskClient, piece: PieceToken): Promise<Id<"lot"> | undefined> {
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
  const lot = (await findOwnLot(client, piece)) ?? piece.batch;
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

async function startOfName(client: TaskClient, text: string, options: TraceOptions): Promise<Start> {
  const found = await findBatches(client, text);
  const start = await startOfLots(
    client,
    found.lots.map((it) => it.id),
    options,
  );
  const others = [
    ...(await candidates(client, shipments, text)).map((it) => idToText("ship", it.id)),
    ...(text.startsWith("job1") ? await candidates(client, jobs, text) : []).map((it) =>
      idToText("job", it.id),
    ),
  ];
  if (start.roots.length + others.length === 0) {
    return {
      roots: [...(await deliveredLotsOf(client, text)), ...(await shipmentsOfPurchase(client, text))],
    };
  }
  return {
    ...start,
    roots: [...start.roots, ...others],
    matches: [...(start.matches ?? []), ...others],
    gap: start.gap ?? (found.isComplete ? undefined : "batch"),
  };
}

/** The records that a subject names. A lot stands for its whole batch. There may be none. */
async function findStart(client: TaskClient, text: string, options: TraceOptions): Promise<Start> {
  const { direction, isStartProven } = options;
  // A full id need not be readable, because sold goods can still be traced.
  const lot = idFromText("lot", text);
  if (!isRejection(lot)) return await startOfLots(client, [lot], options);
  if (/^(?:job|unit|ship)1/.test(text) && !isRejection(fromBech32m(text))) return { roots: [text] };

  const label = await resolveBatchLabel(client, text);
  if (label !== undefined) {
    return "piece" in label
      ? await startOfPiece(client, label.piece, direction)
      : await startOfLots(client, [label.batch], options);
  }

  const named = await startOfName(client, text, options);
  if (named.roots.length > 0) return named;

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
  if (isRejection(lot) || roots.length > 1) {
    throw new InputError(
      "a piece is traced from one lot",
      "Give its serial number alone, or the id of the lot that held it.",
    );
  }

  const batch = (await client.get(lots, lot).catch(ignoreDenial))?.batch ?? lot;
  const { items } = await findSerials(client, piece);
  const known = items.find((it) => it.batch !== undefined && equalBytes(it.batch, batch))?.position;
  if (known !== undefined) return known;

  // The maker knows the pattern, and so also the pieces that have become units.
  const seed = await client.get(pieceSeeds, lot).catch(ignoreDenial);
  if (seed?.serials.kind === "pattern") {
    for (let position = 0; position < seed.count; position++) {
      if (patternSerial(seed.serials, position) === piece) return position;
    }
  }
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
  const queue = [...start.roots];
  const seen = new Set(start.roots);
  let { position } = start;
  let edgesLeft = limit;
  let isComplete = true;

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

/** Leaves out the roots to which an earlier one leads, such as goods that a customer has returned. */
function independentRoots(
  roots: readonly string[],
  nodes: ReadonlyMap<string, TraceNode>,
): readonly string[] {
  const reached = new Set<string>();
  return roots.filter((root) => {
    if (reached.has(root) || !nodes.has(root)) return false;
    const queue = [root];
    for (const id of queue) {
      for (const { record = "" } of nodes.get(id)?.edges ?? []) {
        if (reached.has(record)) continue;
        reached.add(record);
        queue.push(record);
      }
    }
    return true;
  });
}

export async function traceFrom(client: TaskClient, start: Start, options: TraceOptions): Promise<Trace> {
  const { nodes, isComplete } = await readGraph(client, start, options);
  await namePartners(client, nodes);
  const warnings = await readWarnings(client.api, [...nodes.keys()]);
  const traced = new Map<string, TraceNode & { warnings: Warning[] }>(
    [...nodes].map(([id, node]) => [id, { ...node, warnings: [] }]),
  );
  for (const it of warnings) traced.get(it.record)?.warnings.push(it);
  return { ...start, roots: independentRoots(start.roots, nodes), nodes: traced, isComplete };
}

/** `subject` is an id, a label, a material, or a part, batch, serial, order or delivery-note number. */
export async function traceRecords(
  client: TaskClient,
  subject: string,
  options: TraceOptions,
): Promise<Trace> {
  const { piece } = options;
  const start = await findStart(
    client,
    subject,
    piece === undefined ? options : { ...options, isSingleLot: true },
  );
  const ofPiece = piece !== undefined && {
    position: await findPosition(client, start, piece),
    gap: undefined,
  };
  const trace = await traceFrom(client, { ...start, ...ofPiece }, options);
  if (trace.nodes.size > 0) return trace;
  throw new InputError(
    `no lot, piece, unit or shipment of yours matches ${JSON.stringify(subject)}`,
    "Give a batch, serial, order or delivery-note number, or a label. A lot that you have sold needs its full id.",
    "NOT_FOUND",
  );
}

function edgesPast(skipped: ReadonlyMap<string, TraceNode>, node: TraceNode): readonly TraceEdge[] {
  return node.edges.flatMap((edge) => {
    const job = skipped.get(edge.record ?? "");
    if (job === undefined) return [edge];
    // Backwards, the job's edges lead to the inputs. Forwards, its only edge leads to the batch.
    return edge.kind === "made" ? job.edges : job.edges.map(({ record }) => ({ ...edge, record }));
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
