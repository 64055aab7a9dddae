/** How the records and quantities of a supply chain appear. */
import { quantityText } from "@touchmark/client/text";
import { WARNING_LABELS } from "@touchmark/tasks/internal";
import type { ChainNode, Movement } from "@touchmark/tasks/internal/production";
import { Box, Boxes, Building2, Cog, Factory, Layers, Lock, Truck } from "lucide-preact";
import { recordPath } from "../records/record-link.tsx";
import { Badge, type Tone } from "../ui/badge.tsx";

export const KINDS = {
  supplier: { icon: Factory, plural: "suppliers" },
  lot: { icon: Layers, plural: "lots" },
  batch: { icon: Boxes, plural: "batches" },
  job: { icon: Cog, plural: "jobs" },
  unit: { icon: Box, plural: "units" },
  shipment: { icon: Truck, plural: "shipments" },
  customer: { icon: Building2, plural: "customers" },
  hidden: { icon: Lock, plural: "private records" },
} as const;

/** One sum for each unit, such as "1,200 pcs + 3 kg". */
export function totalText(amounts: readonly Pick<Movement, "quantity" | "unit">[]): string {
  const known = amounts.filter((it) => it.quantity);
  return Array.from(
    Map.groupBy(known, (it) => it.unit ?? ""),
    ([unit, all]) => {
      const total = all.reduce((sum, it) => sum + (it.quantity ?? 0), 0);
      return quantityText(total, unit);
    },
  ).join(" + ");
}

export function stockText(nodes: readonly ChainNode[]): string {
  return totalText(nodes.map(({ record }) => ({ quantity: record?.balance?.inStock, unit: record?.unit })));
}

/** For example "200 pcs unaccounted for". Empty if no goods are missing. */
export function unaccountedText(nodes: readonly ChainNode[]): string {
  const total = totalText(
    nodes.map(({ record }) => ({ quantity: record?.balance?.unaccounted, unit: record?.unit })),
  );
  return total && `${total} unaccounted for`;
}

const UNACCOUNTED = "Unaccounted for";

type Flag = readonly [label: string, tone: Tone];

/** These apply only to the goods that are still in a record, and not to all that have passed through it. */
function stockFlags({ record }: ChainNode): readonly Flag[] {
  const flags: readonly (Flag | false)[] = [
    record?.status === "QUARANTINED" && ["In quarantine", "warning"],
    Boolean(record?.balance?.unaccounted) && [UNACCOUNTED, "danger"],
    record?.status === "IN_TRANSIT" && ["In transit", "info"],
  ];
  return flags.filter((it) => it !== false);
}

function findingFlags({ record, hasMore, kind, id }: ChainNode): readonly Flag[] {
  const flags: readonly (Flag | false | undefined)[] = [
    ...(record?.warnings ?? []).map((it): Flag => [WARNING_LABELS[it.kind], "danger"]),
    record?.hasFailedInspection && ["Failed inspection", "danger"],
    record?.hasDeviation && ["Deviation", "info"],
    ...(record?.certificates ?? []).map((it): Flag => [`Certified: ${it.standard}`, "success"]),
    kind === "supplier" && id === undefined && ["Not verified", "neutral"],
    hasMore && ["More not shown", "warning"],
  ];
  return [...new Map(flags.filter((it) => typeof it === "object"))];
}

/** A flag that only some of the records have comes with their number. */
export function flagsOf(nodes: readonly ChainNode[]): readonly Flag[] {
  const all = nodes.flatMap((it) => [...findingFlags(it), ...stockFlags(it)]);
  return [...new Map(all)].map(([label, tone]) => {
    const count = all.filter(([it]) => it === label).length;
    // The number of lots would read as the missing quantity.
    const hasCount = count < nodes.length && label !== UNACCOUNTED;
    return [hasCount ? `${label} (${count})` : label, tone];
  });
}

function Badges({ flags }: { readonly flags: readonly Flag[] }) {
  return (
    <span class="chain-flags">
      {flags.map(([label, tone]) => (
        <Badge tone={tone}>{label}</Badge>
      ))}
    </span>
  );
}

export function Flags({ of }: { readonly of: readonly ChainNode[] }) {
  return <Badges flags={flagsOf(of)} />;
}

/** For a row with a movement's quantity, to which the state of the remaining stock does not apply. */
export function Findings({ of }: { readonly of: ChainNode | undefined }) {
  return <Badges flags={of ? findingFlags(of) : []} />;
}

/** The caller can no longer read the record of sold goods, but can still trace them. */
export function NodeLink({ node }: { readonly node: ChainNode | undefined }) {
  if (node?.id === undefined) return <bdi>{node?.name}</bdi>;
  const isSold = node.record !== undefined && node.record.status === undefined;
  return (
    <a href={isSold ? `/trace/${node.id}` : recordPath(node.id)}>
      {node.kind === "job" && "Job for "}
      <bdi>{node.name}</bdi>
    </a>
  );
}
