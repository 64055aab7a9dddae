/**
 * BM-6: divides lots or units among the lines of a bill. One lot can match several lines, so the first match can be
 * the wrong one. This is a maximum flow from supplies, through the items that they are, to the lines that accept
 * those items. Going through items keeps the number of edges linear in the size of the input.
 */
import { bytesToKey, type Id, Quantity } from "@touchmark/core";
import { type BillLine, type BillLines, versionsOfLine } from "../../records/bills.ts";
import type { Material } from "../../records/designs.ts";

/** Bounds the work. A bill without overlaps needs at most one path for each line and supply. */
const PATHS_PER_NODE_MAX = 4;

export interface SupplyKind {
  readonly class?: string | undefined;
  readonly unit?: string | undefined;
  readonly version?: Id<"vers"> | undefined;
  /** The part to which the bill's owner has mapped `version`. */
  readonly mapped?: Id<"vers"> | undefined;
}

export interface Supply extends SupplyKind {
  readonly quantity: number;
}

function classKey(kind: SupplyKind): string {
  return `class ${JSON.stringify([kind.class, kind.unit])}`;
}

function versionKey(version: Id<"vers">): string {
  return `version ${bytesToKey(version)}`;
}

function keysOfLine(line: BillLine): readonly string[] {
  return line.item.kind === "class" ? [classKey(line.item)] : versionsOfLine(line).map(versionKey);
}

function keysOfSupply(kind: SupplyKind): readonly string[] {
  return [...[kind.version, kind.mapped].filter((it) => it !== undefined).map(versionKey), classKey(kind)];
}

/** Returns a test of whether any of the lines accepts a supply. */
export function acceptedBy(lines: BillLines): (kind: SupplyKind) => boolean {
  const keys = new Set(lines.flatMap(keysOfLine));
  return (kind) => keysOfSupply(kind).some((it) => keys.has(it));
}

/** Returns a test of whether a line accepts any of the supplies. */
export function suppliedBy(kinds: readonly SupplyKind[]): (line: BillLine) => boolean {
  const keys = new Set(kinds.flatMap(keysOfSupply));
  return (line) => keysOfLine(line).some((it) => keys.has(it));
}

/** Rounds down, but never to nothing. Otherwise many small outputs would need no input. */
export function minimumOf({ min, per, isOptional }: BillLine, output: number): bigint {
  const total = isOptional ? 0n : BigInt(min) * BigInt(output);
  return total > 0n && total < per ? 1n : total / BigInt(per);
}

export function maximumOf({ max, per }: BillLine, output: number): bigint {
  return (BigInt(max) * BigInt(output) + BigInt(per - 1)) / BigInt(per);
}

/** The bounds of each material class for one unit of output, in the order of the lines. */
export function materialsOf(lines: BillLines): readonly Material[] {
  const totals = new Map<string, Material>();
  const add = (a: number, b: bigint) => Quantity.of(Math.min(a + Number(b), Quantity.max));
  for (const line of lines) {
    const { item } = line;
    if (item.kind !== "class") continue;
    const { min = 0, max = 0 } = totals.get(classKey(item)) ?? {};
    totals.set(classKey(item), {
      class: item.class,
      unit: item.unit,
      min: add(min, minimumOf(line, 1)),
      max: add(max, maximumOf(line, 1)),
    });
  }
  return [...totals.values()];
}

/** A supply, an item or a line. Maps are filled in the order of the input, so the result is deterministic. */
class FlowNode {
  /** These edges have no limit. */
  readonly next: FlowNode[] = [];
  /** The positive flows into this node, which a later path can redirect. */
  readonly inflow = new Map<FlowNode, bigint>();
  /** Only a line has a target. */
  target = 0n;
  filled = 0n;
}

/** Called after each search, with the number of edges that it examined. */
type Charge = (steps: number) => void;

/** Breadth-first search for a line below its target. Nodes that lead to none are added to `exhausted`. */
function findPath(start: FlowNode, exhausted: Set<FlowNode>) {
  const previous = new Map<FlowNode, FlowNode | undefined>([[start, undefined]]);
  let steps = 0;
  for (const node of previous.keys()) {
    for (const neighbours of [node.next, node.inflow.keys()]) {
      for (const neighbour of neighbours) {
        steps++;
        if (previous.has(neighbour) || exhausted.has(neighbour)) continue;
        previous.set(neighbour, node);
        if (neighbour.filled < neighbour.target) {
          return { steps, path: { line: neighbour, edges: edgesTo(neighbour, previous) } };
        }
      }
    }
  }
  for (const node of previous.keys()) exhausted.add(node);
  return { steps, path: undefined };
}

type Edge = readonly [from: FlowNode, to: FlowNode];

function edgesTo(end: FlowNode, previous: ReadonlyMap<FlowNode, FlowNode | undefined>): readonly Edge[] {
  const edges: Edge[] = [];
  let to = end;
  for (let from = previous.get(to); from !== undefined; from = previous.get(to)) {
    edges.push([from, to]);
    to = from;
  }
  return edges;
}

/**
 * Sends as much as the path allows to its line, and returns that quantity. A forward edge has no limit. An edge
 * against an earlier flow cancels that flow, and so can carry no more than it.
 */
function send(edges: readonly Edge[], line: FlowNode, available: bigint): bigint {
  const limits = [line.target - line.filled, ...edges.flatMap(([from, to]) => from.inflow.get(to) ?? [])];
  const sent = limits.reduce((least, it) => (it < least ? it : least), available);
  for (const [from, to] of edges) {
    const opposite = from.inflow.get(to);
    if (opposite === undefined) to.inflow.set(from, (to.inflow.get(from) ?? 0n) + sent);
    else if (opposite === sent) from.inflow.delete(to);
    else from.inflow.set(to, opposite - sent);
  }
  line.filled += sent;
  return sent;
}

interface Match<L, S> {
  readonly lines: readonly { readonly line: L; readonly filled: bigint }[];
  readonly supplies: readonly { readonly supply: S; readonly taken: number }[];
}

/**
 * Fills the lines up to each of the `targets` in turn, and prefers earlier supplies. A line's total never falls, so
 * a later target cannot take what an earlier one needs. At the limit of work, the match is valid but incomplete.
 */
export function matchBill<L extends BillLine, S extends Supply>(
  lines: readonly L[],
  supplies: readonly S[],
  targets: readonly ((line: L) => bigint)[],
  charge?: Charge,
): Match<L, S> {
  const items = new Map<string, FlowNode>();
  const sinks = lines.map((line) => ({ line, node: new FlowNode() }));
  for (const { line, node } of sinks) {
    for (const key of keysOfLine(line)) {
      const item = items.get(key) ?? new FlowNode();
      item.next.push(node);
      items.set(key, item);
    }
  }

  const sources = supplies.map((supply) => ({ supply, node: new FlowNode(), left: BigInt(supply.quantity) }));
  for (const { supply, node } of sources) {
    node.next.push(...keysOfSupply(supply).flatMap((it) => items.get(it) ?? []));
  }

  for (const targetOf of targets) {
    for (const { line, node } of sinks) node.target = targetOf(line);

    const exhausted = new Set<FlowNode>();
    let pathsLeft = PATHS_PER_NODE_MAX * (lines.length + supplies.length);
    for (const source of sources) {
      for (; source.left > 0n && pathsLeft > 0; pathsLeft--) {
        const { path, steps } = findPath(source.node, exhausted);
        charge?.(steps);
        if (path === undefined) break;
        source.left -= send(path.edges, path.line, source.left);
      }
    }
  }

  return {
    lines: sinks.map(({ line, node }) => ({ line, filled: node.filled })),
    supplies: sources.map(({ supply, left }) => ({ supply, taken: supply.quantity - Number(left) })),
  };
}

/**
 * Returns "shortage" if a line stays below its minimum, "excess" if a supply is left over at the maximums, and
 * undefined if all supplies can be divided so that every line is within its bounds.
 */
export function findImbalance(
  lines: BillLines,
  supplies: readonly Supply[],
  output: number,
  charge?: Charge,
): "shortage" | "excess" | undefined {
  const match = matchBill(
    lines,
    supplies,
    [(it) => minimumOf(it, output), (it) => maximumOf(it, output)],
    charge,
  );
  if (match.lines.some((it) => it.filled < minimumOf(it.line, output))) return "shortage";
  return match.supplies.some((it) => it.taken < it.supply.quantity) ? "excess" : undefined;
}
