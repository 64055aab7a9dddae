import type { TraceDirection, TraceEdge, TraceNode } from "@touchmark/api";
import { formatMeasurement, shortIdText } from "@touchmark/client/text";
import { idToText } from "@touchmark/core";
import { describeWarning, versionTitle } from "@touchmark/tasks/internal";
import {
  CHAIN_GAPS,
  describeCustomerGoods,
  describeSerialStatus,
  nameSerials,
  TRACE_EDGES_DEFAULT,
  type Trace,
  traceGoods,
} from "@touchmark/tasks/internal/production";
import { command } from "../../session/command.ts";
import type { Invocation } from "../../session/invocation.ts";
import { RecordFormatter } from "../../session/record-formatter.ts";
import { parseLimit } from "../../terminal/csv.ts";

const EDGES_MAX = 100_000;

interface TraceFlags {
  readonly backward?: boolean;
  readonly piece?: string;
  readonly singleLot?: boolean;
  readonly limit: string;
}

export const addTraceCommand = command("production trace <goods>", {
  summary: "Show where goods went, or what they were made from",
  details:
    "Give a batch, serial, order or delivery-note number, or scan a label. A lot stands for its whole batch. In members mode, the tree shows your own records, and ends at your direct suppliers and customers.",
  examples: ["production trace PLA --as mia", "production trace PLA --backward --as mia"],
  flags: [
    ["--backward", "Trace to the materials and suppliers, instead of the products and customers"],
    ["--piece <serial>", "Follow only this piece of the lot or batch"],
    ["--single-lot", "Leave out the other lots of the batch"],
    ["--limit <count>", "The most movements to show", `${TRACE_EDGES_DEFAULT}`],
  ],
  csv: true,
}).onRead(showTrace);

/** The forward text, and the backward text if that differs. */
const EDGE_TEXTS: Readonly<Record<TraceEdge["kind"], readonly [string, string?]>> = {
  registered: ["registered"],
  imported: ["imported"],
  made: ["made as", "made by"],
  split: ["split into", "split from"],
  merged: ["merged into", "merged from"],
  consumed: ["consumed by", "consumed from"],
  converted: ["became", "converted from"],
  lost: ["lost"],
  reversed: ["reversed"],
  restored: ["returned to stock as", "returned to stock from"],
  recovered: ["write-off reversed as", "write-off reversed from"],
  found: ["found in a count as", "found in a count of"],
  installed: ["installed in", "installed:"],
  removed: ["was installed in", "installed and removed:"],
  recycled: ["recycled into", "recycled from"],
  sold: ["sold to"],
  bought: ["bought from"],
  ordered: ["ordered by", "ordered from"],
  inTransit: ["in transit to"],
  shipped: ["shipped to"],
  received: ["received from"],
  deliveredOutside: ["delivered outside the network"],
  returnedFromOutside: ["deducted from the delivery"],
  despatchReversed: ["reversed in the delivery"],
  offeredToMember: ["offered to the customer, who has joined the network"],
  despatched: ["despatched as"],
  accepted: ["accepted as"],
  notAccepted: ["not accepted, left in"],
  cameBack: ["came back from the partner in", "made by the partner from"],
};

const BALANCE_TERMS = [
  ["inStock", "in stock"],
  ["unaccounted", "unaccounted for"],
  ["split", "split or merged"],
  ["consumed", "consumed"],
  ["shipped", "shipped"],
  ["lost", "lost"],
  ["reversed", "reversed"],
  ["converted", "became units"],
] as const;

function balanceText({ balance, unit = "" }: Pick<TraceNode, "balance" | "unit">): string | undefined {
  if (balance === undefined) return undefined;
  const terms = BALANCE_TERMS.filter(([key]) => balance[key] > 0).map(
    ([key, text]) => `${formatMeasurement(balance[key], unit)} ${text}`,
  );
  return `${formatMeasurement(balance.total, unit)} = ${terms.join(" + ")}`;
}

type NamedEdge = Omit<TraceEdge, "partner"> & Readonly<Record<"partner" | "partnerName", string | undefined>>;
type NamedNode = Omit<TraceNode, "version" | "edges" | "next"> & {
  readonly part: string | undefined;
  readonly product: string | undefined;
  readonly warnings: readonly string[];
  readonly edges: readonly NamedEdge[];
  readonly hasMore: boolean;
};

/** Adds the titles of products and the names of companies. */
async function nameNodes({ client }: Invocation, trace: Trace) {
  const names = new RecordFormatter(client);
  const titles = new Map<string, string>();
  const nodes: NamedNode[] = [];
  for (const { next, version: id, ...node } of trace.nodes.values()) {
    const version = id && idToText("vers", id);
    if (id && version && !titles.has(version)) titles.set(version, await versionTitle(client, id));
    const edges: NamedEdge[] = [];
    for (const { partner, ...edge } of node.edges) {
      edges.push({
        ...edge,
        partner: partner && idToText("acct", partner),
        partnerName: partner && (await names.nameOf(partner)),
      });
    }
    nodes.push({
      ...node,
      part: version,
      product: version && titles.get(version),
      edges,
      warnings: node.warnings.map(describeWarning),
      hasMore: next !== undefined,
    });
  }
  return nodes;
}

function words(...parts: readonly (string | undefined)[]): string {
  return parts.filter(Boolean).join(" ");
}

function nodeText({ id, product, name, status, delivery }: NamedNode): string {
  const kind = id.slice(0, id.indexOf("1"));
  return words(
    kind === "ship" ? "shipment" : kind,
    product,
    name,
    `(${words(shortIdText(id), delivery ? "DELIVERED" : status)})`,
  );
}

function edgeText(
  { kind, quantity, unit = "", partnerName, record }: NamedEdge,
  direction: TraceDirection,
): string {
  if (kind === "cameBack" && record === undefined) {
    return "not followed through the partner: too many movements";
  }
  const [forward, backward = forward] = EDGE_TEXTS[kind];
  const amount = quantity === undefined ? undefined : formatMeasurement(quantity, unit);
  return words(
    amount,
    direction === "forward" ? forward : backward,
    partnerName,
    partnerName && record && "in",
  );
}

function noteLines(node: NamedNode, indent: string): readonly string[] {
  const { edges, hasMore, warnings, outsideSupplier, delivery } = node;
  const notes = [
    balanceText(node),
    outsideSupplier && `Supplier: ${outsideSupplier}`,
    delivery && `Delivery ${delivery.reference} to ${delivery.customer}`,
    delivery &&
      edges.some((it) => it.kind === "deliveredOutside" && it.quantity !== delivery.kept) &&
      `Net of reversals and returns: ${formatMeasurement(delivery.kept, node.unit ?? "")}`,
    ...warnings,
  ];
  return notes.filter(Boolean).map((it) => `${indent}${edges.length > 0 || hasMore ? "│" : " "} ${it}`);
}

function treeLines(
  roots: readonly string[],
  nodes: readonly NamedNode[],
  direction: TraceDirection,
): readonly string[] {
  const byId = new Map(nodes.map((it) => [it.id, it]));
  const lines: string[] = [];
  const shown = new Set<string>();

  const add = (id: string | undefined, lead: string, indent: string): void => {
    const node = byId.get(id ?? "");
    const isRepeated = node !== undefined && shown.has(node.id);
    const text = node ? nodeText(node) : id && shortIdText(id);
    lines.push(words(lead, text, isRepeated ? "(see above)" : ""));
    if (node === undefined || isRepeated) return;

    shown.add(node.id);
    const { edges, hasMore } = node;
    lines.push(...noteLines(node, indent));
    for (const [at, edge] of edges.entries()) {
      const isLast = at === edges.length - 1 && !hasMore;
      const branch = isLast ? "└─ " : "├─ ";
      const trunk = isLast ? "   " : "│  ";
      add(edge.record, indent + branch + edgeText(edge, direction), indent + trunk);
    }
    if (hasMore) lines.push(`${indent}└─ Raise --limit to see more.`);
  };

  for (const root of roots) add(root, "", "");
  return lines;
}

function printEdgesAsCsv({ out }: Invocation, nodes: readonly NamedNode[]): void {
  const rows = nodes.flatMap(({ id, product, name, edges }) =>
    edges.map((edge) => ({ id, product, name, ...edge })),
  );
  out.list(["id", "product", "name", "kind", "quantity", "unit", "record", "partnerName"], rows, "");
}

async function showTrace(cli: Invocation, goods: string, flags: TraceFlags): Promise<void> {
  const { client, out, session } = cli;
  const direction = flags.backward === true ? "backward" : "forward";
  const trace = await traceGoods(client, goods, {
    direction,
    piece: flags.piece,
    isSingleLot: flags.singleLot,
    limit: parseLimit(flags.limit, EDGES_MAX),
  });

  const { roots, gaps } = trace;
  const isComplete = gaps.length === 0;
  const customers = trace.customers?.map(({ customer, ...rest }) => ({
    customer: customer.id,
    name: customer.name,
    ...rest,
  }));

  const nodes = await nameNodes(cli, trace);
  const [item] = trace.item ? await nameSerials(client, [trace.item]) : [];
  const summary = item && `${item.serial} (${item.item}): ${describeSerialStatus(item)}`;
  if (summary !== undefined) out.note(summary);

  if (session.isJson) {
    out.record({ summary, direction, roots, nodes, customers, gaps, isComplete });
  } else if (session.isCsv) {
    printEdgesAsCsv(cli, nodes);
  } else {
    for (const line of treeLines(roots, nodes, direction)) out.note(line);
    if (trace.customers?.length) out.note(isComplete ? "Customers:" : "Some of the customers:");
    for (const it of trace.customers ?? []) out.note(`  ${it.customer.name}: ${describeCustomerGoods(it)}`);
  }

  for (const gap of gaps) client.warn(`The trace is incomplete. ${CHAIN_GAPS[gap]}`);
  out.unproven();
}
