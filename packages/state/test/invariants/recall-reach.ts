/** RC-3, RC-5: compares the marks with a search of the records' own references. */
import { bytesToHex as hex, type Id, must } from "@touchmark/core";
import { isSameId } from "@touchmark/engine";
import { type Reader, readAll, viewOf } from "@touchmark/engine/testing";
import { shipments } from "../../src/modules/purchasing/records.ts";
import { jobCorrections, jobs } from "../../src/records/fabrication.ts";
import {
  batchDetails,
  batches,
  batchPredecessors,
  foundStock,
  lotAcquisitions,
  lots,
} from "../../src/records/materials.ts";
import { deliveredLots, outsideDeliveries } from "../../src/records/partners.ts";
import {
  blockWarnings,
  forwardLinks,
  jobPeriods,
  qualitySources,
  type Recall,
  recallBacklog,
  recallConsents,
  recallCounts,
  recallMarks,
  recallSources,
  recalls,
  remedies,
  VERSION_MARKS_MAX,
  waitingIndexes,
} from "../../src/records/recalls.ts";
import { units } from "../../src/records/units.ts";
import { convertedPieces } from "./pieces.ts";

type Edges = ReadonlyMap<string, readonly { readonly to: string }[]>;

function edgesOf(reader: Reader): { readonly madeInto: Edges; readonly installedIn: Edges } {
  const edges = (to: Uint8Array, inputs: readonly (Uint8Array | undefined)[]) =>
    inputs.filter((it) => it !== undefined).map((it) => ({ from: hex(it), to: hex(to) }));
  const all = [...readAll(reader, units)];
  const made = [
    ...[...readAll(reader, foundStock)].flatMap(([id, it]) => edges(id, [it.counted])),
    ...[...readAll(reader, batches)].flatMap(([id, it]) => edges(id, [it.version])),
    ...[...readAll(reader, batchDetails)].flatMap(([id, it]) => edges(id, [it.job])),
    ...[...readAll(reader, batchPredecessors)].flatMap(([id, it]) => edges(id, it)),
    ...[...readAll(reader, lots)].flatMap(([id, it]) => edges(id, [...it.parents, it.recycledFrom])),
    ...[...readAll(reader, jobs)].flatMap(([id, it]) => it.lots.flatMap(({ lot }) => edges(id, [lot]))),
    ...[...readAll(reader, jobCorrections)].flatMap(([id, it]) => edges(id, it.linked)),
    ...[...convertedPieces(reader)].flatMap(([unit, lot]) => edges(unit, [lot])),
    ...all.flatMap(([id, it]) => edges(id, [it.job, it.version])),
  ];
  const installed = all.flatMap(([id, { parent }]) => (parent === undefined ? [] : edges(parent, [id])));
  return {
    madeInto: Map.groupBy(made, (it) => it.from),
    installedIn: Map.groupBy(installed, (it) => it.from),
  };
}

/**
 * CO-2, RC-15: the state does not show when a mark arrived, so a final copy is an edge only if its target is marked.
 * A block ends where a warning stands for it.
 */
function withCorrections(
  reader: Reader,
  edges: Edges,
  block: Id<"rcll">,
  marked: ReadonlyMap<string, boolean>,
): Edges {
  const warned = [...readAll(reader, blockWarnings)]
    .filter(([key]) => hex(key.block) === hex(block) && !marked.has(hex(key.subject.id)))
    .map(([key]) => hex(key.subject.id));
  const all = new Map([...edges].map(([from, next]) => [from, next.filter((it) => !warned.includes(it.to))]));
  for (const [{ from }, { kind, to }] of readAll(reader, forwardLinks))
    if (kind === "mayContainNow" && marked.has(hex(to.id)))
      all.set(hex(from.id), [...(all.get(hex(from.id)) ?? []), { to: hex(to.id) }]);
  return all;
}

/**
 * QU-2: cuts the edges to the goods that the owner had passed on. Returns a function that does so for the children of
 * one lot. The state does not show who held a unit at the time.
 */
function keptGoods(
  reader: Reader,
  edges: Map<string, readonly { readonly to: string }[]>,
  recall: Id<"rcll">,
  marked: ReadonlyMap<string, boolean>,
) {
  const view = viewOf(reader);
  const { originator: company, inspected } = must(view.get(qualitySources, recall), "a source");
  const batch = inspected && view.get(lots, inspected.lot)?.batch;
  const { openedAt } = must(view.get(recalls, recall), "a notice");
  const allLots = new Map([...readAll(reader, lots)].map(([id, lot]) => [hex(id), { id, ...lot }]));
  const allUnits = new Set([...readAll(reader, units)].map(([id]) => hex(id)));
  // Goods that contain a recycled product, and found pieces, count as products. None of their edges is cut.
  const recycled = [...allLots].filter(([, it]) => it.recycledFrom && marked.has(hex(it.recycledFrom)));
  const found = [...allLots].filter(
    ([id, it]) => it.batch && view.get(foundStock, it.id) && marked.has(id) && !isSameId(it.batch, batch),
  );
  const visited = new Set(search(edges, new Map([...recycled, ...found]).keys(), []));
  type Children = readonly { readonly to: string }[];
  const keep = (children: Children): Children =>
    children.flatMap(({ to }) => {
      const lot = allLots.get(to);
      if (allUnits.has(to)) return marked.get(to) === false ? [{ to }] : [];
      if (lot === undefined || lot.registeredAt >= openedAt) return [{ to }];
      if (lot.parents.length === 0 && !view.get(foundStock, lot.id)) return [];
      const delivered = view.get(deliveredLots, { company, lot: lot.id });
      if (delivered && view.get(outsideDeliveries, { company, index: delivered.index })?.token)
        return keep(edges.get(to) ?? []);
      if (!isSameId(lot.owner, company))
        return (view.get(lotAcquisitions, lot.id) ?? 0n) >= openedAt ? [{ to }] : [];
      if (!visited.has(to)) {
        visited.add(to);
        edges.set(to, keep(edges.get(to) ?? []));
      }
      return [{ to }];
    });
  return keep;
}

/** QU-2: only the links show which records came from a lot after its incoming inspection. */
function withInspection(
  reader: Reader,
  edges: Edges,
  recall: Id<"rcll">,
  marked: ReadonlyMap<string, boolean>,
): Edges {
  const view = viewOf(reader);
  const source = view.get(qualitySources, recall);
  if (source?.inspected === undefined || view.get(recalls, recall)?.as === "laboratory") return edges;
  const from = { kind: "lot", id: source.inspected.lot } as const;
  const failed = hex(must(source.subjects[0], "the failed lot").id);
  const earlier = Array.from({ length: source.inspected.links }, (_, index) =>
    must(view.get(forwardLinks, { from, index }), "a link"),
  )
    // CO-2: a final copy is closed to later notices.
    .filter(({ kind, to }) => kind !== "mayContainNow" || marked.has(hex(to.id)))
    .map((it) => it.to);
  const reached = earlier.filter(
    ({ kind, id }) => kind !== "job" || isSameId(must(view.get(jobs, id), "a job").maker, source.originator),
  );
  const later = (edges.get(failed) ?? []).filter(({ to }) => !earlier.some((it) => hex(it.id) === to));
  const [all, children] = [new Map(edges), reached.map((it) => ({ to: hex(it.id) }))];
  return all.set(failed, [...later, ...keptGoods(reader, all, recall, marked)(children)]);
}

/** SH-5: pending readings concern only the goods that the receiver did not accept. */
function acceptedLots(reader: Reader, recall: Id<"rcll">): readonly string[] {
  return [...readAll(reader, shipments)]
    .filter(([, it]) => isSameId(it.pendingReadings, recall))
    .flatMap(([, it]) => it.items.flatMap(({ receipt }) => (receipt?.lot ? [hex(receipt.lot)] : [])));
}

function search(edges: Edges, starts: Iterable<string>, excluded: readonly string[]): ReadonlySet<string> {
  const found = new Set([...starts].filter((it) => !excluded.includes(it)));
  for (const from of found)
    for (const { to } of edges.get(from) ?? []) if (!excluded.includes(to)) found.add(to);
  return found;
}

function startsOf(reader: Reader, id: Id<"rcll">, recall: Recall, marked: ReadonlyMap<string, boolean>) {
  const view = viewOf(reader);
  if (recall.status === "WITHDRAWN") return [];
  const source = view.get(recallSources, id);
  // OP-7
  const first =
    source?.kind === "lot" && recall.cause === "recall" && view.get(batchDetails, source.id)?.firstDelivery;
  if (source?.kind === "lot" && first) return [hex(source.id), hex(first)];
  if (source === undefined)
    return must(view.get(qualitySources, id), "a source").subjects.map((it) => hex(it.id));
  if (source.kind !== "machine") return ("ids" in source ? source.ids : [source.id]).map((it) => hex(it));
  const covered = [...readAll(reader, jobs)].filter(([job, { machine, maker }]) => {
    const period = view.get(jobPeriods, job);
    if (machine === undefined || hex(machine) !== hex(source.id)) return false;
    if (period === undefined || period.from > source.to) return false;
    if (recall.as === "producer" && hex(maker) !== hex(recall.issuer)) return false;
    const consent = {
      subject: { kind: "machine", id: machine },
      producer: maker,
      certifier: recall.issuer,
    } as const;
    if (recall.as === "certifier" && !view.get(recallConsents, consent)) return false;
    // The state does not show whether the consent is older than the recall.
    if (recall.as === "certifier") return marked.has(hex(job));
    // The state does not show whether an idle job was still running when the recall reached it.
    return (period.to >= source.from && period.from < recall.openedAt) || marked.has(hex(job));
  });
  return covered.map(([job]) => hex(job));
}

/** RC-13: a new unit does not get a copy of every mark of a version that has many. */
function uncopiedUnits(reader: Reader, recall: Id<"rcll">): readonly string[] {
  const view = viewOf(reader);
  const source = view.get(recallSources, recall);
  if (source?.kind !== "version" || (view.get(recallCounts, source)?.added ?? 0) <= VERSION_MARKS_MAX)
    return [];
  return [...readAll(reader, units)]
    .filter(([, it]) => hex(it.version) === hex(source.id))
    .map(([id]) => hex(id));
}

export function* reachFaults(reader: Reader): Iterable<string> {
  const all = [...readAll(reader, recalls)];
  if (all.length === 0 || viewOf(reader).get(recallBacklog, 0) !== undefined) return;
  const { madeInto, installedIn } = edgesOf(reader);
  const stored = [...readAll(reader, recallMarks)].filter(([key]) => key.subject.kind !== "product");
  const marks = Map.groupBy(stored, ([, it]) => hex(it.recall));
  const waits = [...readAll(reader, waitingIndexes)]
    .map(([key]) => key)
    .filter((it) => it.subject.kind !== "product");
  const repairs = [...readAll(reader, remedies)].filter(([, it]) => it.kind === "repair").map(([key]) => key);
  for (const [{ id }, { isPending }] of readAll(reader, recallCounts))
    if (isPending) yield `${hex(id)}: is pending without a backlog`;
  for (const [id, recall] of all) {
    const name = hex(id);
    if (recall.isSpreading) yield `recall ${name}: is spreading without a backlog`;
    const marked = new Map(marks.get(name)?.map(([{ subject }, it]) => [hex(subject.id), it.isInPart]));
    const repaired = repairs.filter((it) => hex(it.recall) === name).map((it) => hex(it.unit));
    const waiting = waits.filter((it) => hex(it.recall) === name).map((it) => hex(it.subject.id));
    if (recall.status === "WITHDRAWN" && waiting.length > 0)
      yield `recall ${name}: waits although it is withdrawn`;
    const own = search(
      withInspection(reader, withCorrections(reader, madeInto, id, marked), id, marked),
      startsOf(reader, id, recall, marked),
      [...repaired, ...waiting, ...(recall.cause === "readings" ? acceptedLots(reader, id) : [])],
    );
    const affected = search(installedIn, own, []);
    const uncopied = uncopiedUnits(reader, id);
    for (const it of marked.keys()) if (!affected.has(it)) yield `recall ${name}: must not mark ${it}`;
    for (const it of affected)
      if (marked.get(it) !== !own.has(it) && !uncopied.includes(it)) yield `recall ${name}: misses ${it}`;
  }
}
