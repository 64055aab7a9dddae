/**
 * The rows of `flows`: each movement of goods, recorded for one company. A sale has a row for each side, so a trace
 * that reads only a company's own rows ends at its direct suppliers and customers.
 */
import { REVERSAL_PREFIX, type TraceEdge } from "@touchmark/api";
import { type Id, must } from "@touchmark/core";
import { isEvent, type Named, type Positions, type Receipt } from "@touchmark/state";
import type { ReceiptContext } from "../../indexer/event-rule.ts";
import { accountText, idText } from "../../indexer/ids.ts";
import type { NewRow } from "../../indexer/row-rule.ts";

interface Flow {
  readonly kind: TraceEdge["kind"];
  readonly company: Id<"acct">;
  readonly source?: string | undefined;
  readonly target?: string;
  readonly partner?: Id<"acct">;
  readonly quantity: number;
  readonly positions?: Positions | undefined;
}

const GOODS_EVENT = /^(?:lot|batch|unit|shipment)\./;

const lotText = (id: Id<"lot">) => idText("lot", id);
const unitText = (id: Id<"unit">) => idText("unit", id);

function sale(goods: string, quantity: number, from: Id<"acct">, to: Id<"acct">): readonly Flow[] {
  return [
    { kind: "sold", company: from, partner: to, source: goods, quantity },
    { kind: "bought", company: to, partner: from, target: goods, quantity },
  ];
}

function tradeFlows(event: Named, { shipped }: Relations): readonly Flow[] {
  if (isEvent(event, "delivery.sent", "delivery.reduced")) {
    const lot = lotText(event.lot);
    const goods = { company: event.sender, quantity: event.quantity, positions: event.positions };
    if (event.kind === "delivery.sent") return [{ ...goods, kind: "deliveredOutside", source: lot }];
    const kind = event.reason.startsWith(REVERSAL_PREFIX) ? "despatchReversed" : "returnedFromOutside";
    return [{ ...goods, kind: event.isOffered ? "offeredToMember" : kind, target: lot }];
  }
  if (isEvent(event, "unit.accepted") && event.what !== "custody" && !shipped.has(unitText(event.unit))) {
    return sale(unitText(event.unit), 1, event.from, event.to);
  }
  if (!isEvent(event, "shipment.itemDespatched", "shipment.itemReceived")) return [];
  const { sender, receiver, goods } = event;
  const shipment = idText("ship", event.shipment);
  const sent = goods.kind === "lot" ? lotText(goods.id) : unitText(goods.id);
  const outgoing = { company: sender, partner: receiver, target: shipment };
  if (event.kind === "shipment.itemDespatched") {
    return [{ ...outgoing, kind: "inTransit", source: sent, quantity: event.quantity }];
  }
  if (event.accepted === 0) return [];
  const accepted = event.lot === undefined ? sent : lotText(event.lot);
  const quantity = event.accepted;
  return [
    { ...outgoing, kind: "shipped", source: accepted, quantity },
    { kind: "received", company: receiver, partner: sender, source: shipment, target: accepted, quantity },
  ];
}

function productionFlow(event: Named, { converted, mergedBy, recycledFrom }: Relations): Flow | undefined {
  if (isEvent(event, "lot.registered")) {
    const target = lotText(event.lot);
    const source = recycledFrom.get(target);
    return {
      kind: source ? "recycled" : "registered",
      company: event.owner,
      source,
      target,
      quantity: event.quantity,
    };
  }
  if (isEvent(event, "lot.movedInto")) {
    const target = lotText(event.into);
    const company = must(mergedBy.get(target), "the owner of the merged lot");
    return { kind: "merged", company, source: lotText(event.lot), target, quantity: event.quantity };
  }
  if (isEvent(event, "unit.made") && !converted.has(unitText(event.unit))) {
    const source = idText("job", event.job);
    return { kind: "made", company: event.maker, source, target: unitText(event.unit), quantity: 1 };
  }
  if (isEvent(event, "batch.made")) {
    const batch = { company: event.maker, target: lotText(event.lot), quantity: event.quantity };
    if (event.origin === "imported") return { ...batch, kind: "imported" };
    return { ...batch, kind: "made", source: event.job && idText("job", event.job) };
  }
  if (isEvent(event, "unit.installed")) {
    return {
      kind: "installed",
      company: event.owner,
      source: unitText(event.unit),
      target: unitText(event.into),
      quantity: 1,
    };
  }
  if (isEvent(event, "lot.found")) {
    const { owner: company, quantity } = event;
    return { kind: "found", company, source: lotText(event.lot), target: lotText(event.into), quantity };
  }
  if (isEvent(event, "batch.reversed") && event.quantity > 0) {
    const { maker: company, quantity, positions } = event;
    return { kind: "reversed", company, source: lotText(event.lot), quantity, positions };
  }
  if (!isEvent(event, "lot.split", "lot.consumed", "lot.restored", "lot.lost", "piece.converted")) {
    return undefined;
  }
  const from = { company: event.owner, source: lotText(event.lot) };
  if (event.kind === "piece.converted") {
    const positions = [{ first: event.position, last: event.position }];
    return { ...from, kind: "converted", target: unitText(event.into), quantity: 1, positions };
  }
  const portion = { ...from, quantity: event.quantity, positions: event.positions };
  if (event.kind === "lot.split") return { ...portion, kind: "split", target: lotText(event.part) };
  if (event.kind === "lot.restored") {
    return { ...portion, kind: event.wasLost ? "recovered" : "restored", target: lotText(event.into) };
  }
  if (event.kind === "lot.lost") return { ...portion, kind: "lost" };
  return { ...portion, kind: "consumed", target: idText("job", event.job) };
}

/** Serialised goods have one row for each range of pieces. */
function rowsOf({
  kind,
  company,
  partner,
  source = "",
  target = "",
  quantity,
  positions,
}: Flow): readonly NewRow[] {
  return (positions ?? [undefined]).map((range) => ({
    kind,
    company: accountText(company),
    partner: partner === undefined ? "" : accountText(partner),
    source,
    target,
    quantity: range === undefined ? quantity : range.last - range.first + 1,
    first_piece: range?.first,
  }));
}

/** Some movements take two events of a receipt to describe. */
function relationsIn(events: readonly Named[]) {
  const converted = new Set<string>();
  const shipped = new Set<string>();
  const mergedBy = new Map<string, Id<"acct">>();
  const recycledFrom = new Map<string, string>();
  for (const event of events) {
    if (isEvent(event, "piece.converted")) converted.add(unitText(event.into));
    if (isEvent(event, "shipment.itemReceived") && event.goods.kind === "unit") {
      shipped.add(unitText(event.goods.id));
    }
    if (isEvent(event, "lot.merged")) mergedBy.set(lotText(event.lot), event.owner);
    if (isEvent(event, "unit.recycled")) {
      for (const lot of event.lots) recycledFrom.set(lotText(lot), unitText(event.unit));
    }
  }
  return { converted, shipped, mergedBy, recycledFrom };
}
type Relations = ReturnType<typeof relationsIn>;

export function flowRows({ events }: Receipt, { height, firstEvent }: ReceiptContext): readonly NewRow[] {
  if (!events.some((it) => GOODS_EVENT.test(it.kind))) return [];
  const relations = relationsIn(events);
  return events.flatMap((event, at) => {
    const own = productionFlow(event, relations);
    const flows = own === undefined ? tradeFlows(event, relations) : [own];
    return flows.flatMap(rowsOf).map((row) => ({ height, position: firstEvent + at, ...row }));
  });
}
