/** Reduces a supply chain of any size to a number of boxes that a person can read. */
import { must } from "@touchmark/core";
import type { ChainNode, Movement, SupplyChain } from "./supply-chain.ts";

/** A longer row is grouped by product, or else by kind. */
const ROW_BOXES_MAX = 4;
/** Records that are further from the root share the last row. */
const DISTANCE_MAX = 10;

export interface ChainBox {
  /** The first member. All members have its kind. */
  readonly first: ChainNode;
  readonly members: readonly ChainNode[];
  /** The members, and the other lots of their batches. */
  readonly records: readonly ChainNode[];
}

export interface ChainArrow {
  readonly from: ChainBox;
  readonly to: ChainBox;
  readonly movements: readonly Movement[];
}

function findingsOf(node: ChainNode | undefined): string {
  const { warnings = [], certificates = [] } = node?.record ?? {};
  return [...warnings.map((it) => it.source), ...certificates.map((it) => it.id)].join();
}

/** The movements that take goods to a customer. */
const DELIVERY_KINDS: readonly Movement["kind"][] = ["shipped", "inTransit", "sold", "deliveredOutside"];
/** The movements after which goods are still of the same batch. */
const SAME_BATCH_KINDS: readonly Movement["kind"][] = ["split", "restored", "recovered"];

/** Draws a job as its only batch, and a lot that was split off for a customer as its parent. */
function withoutIntermediates({ roots, nodes, movements }: SupplyChain): readonly Movement[] {
  const outgoing = Map.groupBy(movements, (it) => it.from);
  const makesOnlyBatch = ({ from, to, kind }: Movement) =>
    kind === "made" && nodes.get(to)?.kind === "batch" && outgoing.get(from)?.length === 1;
  const splitsForCustomer = ({ from, to, kind }: Movement) => {
    const isDelivered = kind === "split" && outgoing.get(to)?.every((it) => DELIVERY_KINDS.includes(it.kind));
    const part = nodes.get(to);
    return (
      isDelivered && part?.record?.balance?.inStock === 0 && findingsOf(part) === findingsOf(nodes.get(from))
    );
  };

  const replacements = new Map<string, string>();
  for (const movement of movements) {
    if (makesOnlyBatch(movement)) replacements.set(movement.from, movement.to);
    if (splitsForCustomer(movement)) replacements.set(movement.to, movement.from);
  }

  for (const node of nodes.values()) {
    const mustBeDrawn = roots.includes(node) || node.hasMore || node.kind === "hidden";
    if (mustBeDrawn) replacements.delete(node.key);
  }

  const drawn = (key: string) => replacements.get(key) ?? key;
  return movements.map((it) => ({ ...it, from: drawn(it.from), to: drawn(it.to) }));
}

/** By the key of a lot: the first lot of its batch in the chain, in whose box it is drawn. */
function firstLotsOf({ root, roots, nodes }: SupplyChain, movements: readonly Movement[]) {
  const sources = new Map(roots.slice(1).map((it) => [it.key, root.key]));

  // BA-4: the deliveries of one supplier with the same part and number are one batch.
  const deliveries = Map.groupBy(nodes.values(), ({ key, record }) =>
    record?.outsideSupplier && record.name
      ? JSON.stringify([record.outsideSupplier, record.version?.join(), record.name])
      : key,
  );
  for (const [first, ...later] of deliveries.values()) {
    for (const node of later) {
      if (first && !roots.includes(node)) sources.set(node.key, first.key);
    }
  }

  for (const { from, to, kind } of movements) {
    const isOneBatch =
      SAME_BATCH_KINDS.includes(kind) || (kind === "merged" && nodes.get(to)?.kind === "batch");
    if (!isOneBatch || from === to || to === root.key) continue;

    const hasRecords = nodes.get(from)?.record && nodes.get(to)?.record;
    if (hasRecords && !sources.has(to)) sources.set(to, from);
  }

  return new Map(Array.from(sources.keys(), (it) => [it, firstSourceOf(it, sources)]));
}

function firstSourceOf(key: string, sources: ReadonlyMap<string, string>): string {
  // The set ends a cycle, which only a faulty node can report.
  const path = new Set([key]);
  for (const it of path) path.add(sources.get(it) ?? it);
  return [...path].at(-1) ?? key;
}

/** The steps from the root, which are negative upstream. */
function distancesFrom(root: string, movements: readonly Movement[]): ReadonlyMap<string, number> {
  const outgoing = Map.groupBy(movements, (it) => it.from);
  const incoming = Map.groupBy(movements, (it) => it.to);
  const distances = new Map([[root, 0]]);
  for (const [key, distance] of distances) {
    for (const { to } of outgoing.get(key) ?? []) if (!distances.has(to)) distances.set(to, distance + 1);
    for (const { from } of incoming.get(key) ?? []) {
      if (!distances.has(from)) distances.set(from, distance - 1);
    }
  }
  return distances;
}

function boxesOf(
  row: readonly ChainNode[],
  otherLotsOf: (node: ChainNode) => readonly ChainNode[],
): readonly ChainBox[] {
  const groupBy = (keyOf: (node: ChainNode) => string) => [...Map.groupBy(row, keyOf).values()];
  const choices = [groupBy((it) => it.key), groupBy((it) => `${it.kind} ${it.product}`)];
  const groups = choices.find((it) => it.length <= ROW_BOXES_MAX) ?? groupBy((it) => it.kind);
  return groups.map((members) => ({
    first: must(members[0], "a member"),
    members,
    records: members.flatMap((it) => [it, ...otherLotsOf(it)]),
  }));
}

export function groupSupplyChain(chain: SupplyChain): {
  readonly boxes: readonly ChainBox[];
  readonly arrows: readonly ChainArrow[];
} {
  const ofLots = withoutIntermediates(chain);
  const firstLots = firstLotsOf(chain, ofLots);
  const drawn = (key: string) => firstLots.get(key) ?? key;
  const movements = ofLots.map((it) => ({ ...it, from: drawn(it.from), to: drawn(it.to) }));
  const otherLots = Map.groupBy(firstLots.keys(), drawn);
  const nodesOf = (keys: readonly string[] = []) => keys.flatMap((it) => chain.nodes.get(it) ?? []);

  const distances = distancesFrom(chain.root.key, movements);
  const rows = Map.groupBy(distances, ([key, distance]) =>
    key === chain.root.key ? "root" : Math.max(-DISTANCE_MAX, Math.min(DISTANCE_MAX, distance)),
  );
  const boxes = [...rows.values()].flatMap((row) =>
    boxesOf(nodesOf(row.map(([key]) => key)), (it) => nodesOf(otherLots.get(it.key))),
  );

  return { boxes, arrows: arrowsBetween(boxes, movements) };
}

/** One arrow for all movements from one box to another. Movements within a box get none. */
function arrowsBetween(boxes: readonly ChainBox[], movements: readonly Movement[]): ChainArrow[] {
  const byMember = new Map(boxes.flatMap((box) => box.members.map((it) => [it.key, box] as const)));
  const boxOf = (key: string) => must(byMember.get(key), "the box of a record");

  const arrows = [...Map.groupBy(movements, (it) => boxOf(it.from))].flatMap(([from, leaving]) =>
    [...Map.groupBy(leaving, (it) => boxOf(it.to))].map(([to, between]) => ({
      from,
      to,
      movements: between,
    })),
  );
  return arrows.filter((it) => it.from !== it.to);
}
