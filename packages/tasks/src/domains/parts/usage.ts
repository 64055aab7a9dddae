/** The caller's stock, open orders and bills for a part, as the node's index reports them. */
import { getPartUsage, type PartUsage } from "@touchmark/api";
import { ignoreDenial } from "@touchmark/client";
import { entityOfId, quantityText } from "@touchmark/client/text";
import type { Id } from "@touchmark/core";
import { type IdKind, must, toId } from "@touchmark/core";
import { type Entity, orders, purchaseOrders } from "@touchmark/state";
import { type OutputKinds, tableColumns } from "../../declarations/output-kinds.ts";
import type { ShownState, StateRule } from "../../declarations/state-rule.ts";
import type { TaskClient } from "../../runtime/client.ts";
import { PartnerList } from "../../shared/files/partner-list.ts";
import { purchaseState } from "../../shared/purchasing/purchase-state.ts";
import { orderState } from "../../shared/trade/order-state.ts";

/** The states of the orders and purchase orders, by id. An order that the caller may not read has none. */
async function readOrderStates(client: TaskClient, lines: NonNullable<PartUsage["orders"]>) {
  const ids = [...new Set(lines.map((it) => it.order))];
  const states = new Map<string, ShownState>();

  async function read<Kind extends IdKind, V>(kind: Kind, entity: Entity<Id<Kind>, V>, rule: StateRule<V>) {
    const wanted = ids.filter((it) => it.startsWith(`${kind}1`));
    const keys = wanted.map((it) => toId(kind, must(entityOfId(it), "an order's id").id));
    const records = await client.getMany(entity, keys).catch(ignoreDenial);
    for (const [at, id] of wanted.entries()) {
      const record = records?.[at];
      if (record !== undefined) states.set(id, rule.of(record));
    }
  }

  await Promise.all([read("pord", purchaseOrders, purchaseState), read("ordr", orders, orderState)]);
  return states;
}

export async function readPartUsage(client: TaskClient, part: Id<"vers">) {
  const usage = await client.api.call(getPartUsage, { id: await client.me(), part, signal: client.signal });
  const partners = usage.orders?.some((it) => it.outsidePartner) ? await PartnerList.read(client) : undefined;
  const states = await readOrderStates(client, usage.orders ?? []);
  const lines = usage.orders?.map((it) => ({
    ...it,
    partner: it.outsidePartner ? partners?.describe(it.outsidePartner) : it.partner,
    state: states.get(it.order),
  }));
  return { ...usage, orders: lines, isLocked: partners?.isLocked === true };
}
type Usage = Awaited<ReturnType<typeof readPartUsage>>;
type StockRow = NonNullable<PartUsage["stock"]>[number];

const { PLACED, CONFIRMED } = purchaseState.badges;
const INCOMPLETE =
  "The part has more lots, orders or bills than one request reads, so some are missing here.";

function partColumn<Row extends Pick<StockRow, "part" | "label">>(row: OutputKinds<Row>, label: string) {
  return row.reference(
    label,
    "vers",
    (it) => it.part,
    (it) => it.label,
  );
}

const STOCK_COLUMNS = tableColumns<StockRow>((row) => {
  const ifAny = (label: string, select: (it: StockRow) => number) =>
    row.quantity(label, (it) => (select(it) > 0 ? [select(it), it.unit] : undefined)).optional();
  return {
    part: partColumn(row, "Part"),
    available: row.quantity("Available", (it) => [it.available, it.unit]),
    reserved: ifAny("Reserved", (it) => it.reserved),
    quarantined: ifAny("In quarantine", (it) => it.quarantined),
    unusable: ifAny("Not usable", (it) => it.unusable),
    inTransit: ifAny("Despatched", (it) => it.inTransit),
    unaccounted: ifAny("Unaccounted for", (it) => it.unaccounted),
  };
});

const ORDER_COLUMNS = tableColumns<NonNullable<Usage["orders"]>[number]>((row) => ({
  order: row
    .anyReference(
      "Order",
      (it) => it.order,
      (it) => it.reference,
    )
    .note((it) => it.label),
  part: partColumn(row, "Part").only("json"),
  side: row.text("Side", (it) => it.side).only("json"),
  partner: row
    .participant("With", (it) => it.partner)
    .note((it) => (it.side === "buying" ? "you buy" : "you sell")),
  outstanding: row.quantity("Open", (it) => [it.open, it.unit]),
  dueAt: row.time("Due", (it) => it.dueAt).wide(),
  status: row
    .status({ PLACED, CONFIRMED }, (it) => (it.isConfirmed ? "CONFIRMED" : "PLACED"))
    .only("csv", "json"),
  state: row
    .derivedState({}, (it) => it.state)
    .wide()
    .only("text", "web"),
}));

const USE_COLUMNS = tableColumns<NonNullable<Usage["usedIn"]>[number]>((row) => ({
  assembly: row
    .reference(
      "Used in",
      "vers",
      (it) => it.assembly,
      (it) => it.assemblyLabel,
    )
    .note((it) => it.assemblyName),
  part: partColumn(row, "Listed as").wide(),
  quantity: row
    .quantity("Quantity", (it) => [it.max, it.unit])
    .note((it) => (it.min < it.max ? `at least ${quantityText(it.min, it.unit)}` : undefined)),
  per: row.quantity("Per", (it) => [it.per, it.assemblyUnit]),
  notes: row
    .texts("Notes", (it) =>
      [it.isSubstitute && "substitute", it.isOptional && "optional", it.isRetired && "retired"].filter(
        (note) => note !== false,
      ),
    )
    .optional(),
}));

/** Revisions can have different units, and each unit has its own total. */
function stockNote(stock: readonly StockRow[] = []): string | undefined {
  const totals = Array.from(
    Map.groupBy(stock, (it) => it.unit),
    ([unit, rows]) =>
      quantityText(
        rows.reduce((sum, it) => sum + it.available, 0),
        unit,
      ),
  );
  const notes = [
    stock.length > 1 && `${totals.join(" + ")} available in total.`,
    stock.some((it) => it.unusable > 0) && "Failed, recalled, blocked and expired goods are not usable.",
  ];
  return notes.filter(Boolean).join(" ") || undefined;
}

export function usageOutputs<Data>(out: OutputKinds<Data>, select: (data: Data) => Usage | undefined) {
  const isShown = (name: keyof Usage) => (data: Data) => select(data)?.[name] !== undefined;
  return {
    stock: out
      .table(
        "Your stock",
        (it) => select(it)?.stock,
        () => STOCK_COLUMNS,
        "You have none in stock.",
      )
      .note((it) =>
        select(it)?.isComplete === false ? "You may have more than this." : stockNote(select(it)?.stock),
      )
      .when(isShown("stock")),
    openOrders: out
      .table(
        "Open orders",
        (it) => select(it)?.orders,
        () => ORDER_COLUMNS,
        "You have no open orders for this part.",
      )
      .when(isShown("orders")),
    usedIn: out
      .table(
        "Where used",
        (it) => select(it)?.usedIn,
        () => USE_COLUMNS,
        "None of your bills lists this part.",
      )
      .when(isShown("usedIn")),
    isComplete: out.flag("Complete", (it) => select(it)?.isComplete).only("json"),
    notes: out.notes("", (it) => [select(it)?.isComplete === false && INCOMPLETE]).at("top"),
  };
}
