/** 6. Nobody else can prevent a rightful recall, failure report, request for a refund or despatch. */
import { type Deal, REFUND } from "../deal.ts";
import { certify, despatch, failLot, NEXT_NUMBERS, reason, reportBreach } from "../operations.ts";
import { requiresCertificate } from "../scenario.ts";
import { isExcepted, onShelf, sample, tryReports, tryToConvert, tryToSell } from "../trials.ts";
import { eventsOf, OK, type World } from "../world.ts";
import { assessors } from "./assessors.ts";
import type { Violation } from "./oracle.ts";

const DISMISSAL_NOTICE_DAYS = 90;

type Attempt = readonly [right: string, by: string, code: string];

function* reports(deal: Deal): Iterable<Attempt> {
  const { world } = deal;
  // A laboratory's right comes from its appointment, and a withdrawn lot has no goods to warn of.
  const isDismissed = world.steps.some(
    (it) =>
      eventsOf([it], "assessor.dismissed").length > 0 && it.after.now < world.inDays(-DISMISSAL_NOTICE_DAYS),
  );
  for (const { name, by, code, source } of tryReports(deal))
    if (!(by === "Lab" && isDismissed) && world.view.goods.get(source)?.status !== "WITHDRAWN")
      yield [name, by, code];
  for (const company of deal.victims)
    for (const { id, kind } of sample(onShelf(world.view, company))) {
      if (kind === "lot") yield ["an incoming failure", company, world.fork().send(company, failLot(id))];
      if (company !== "Buyer" || world.view.isSuspended("Lab") || world.view.isStandardWithdrawn) continue;
      const copy = world.fork();
      copy.send(company, { kind: "assessor.appoint", assessor: "Lab" });
      yield ["a laboratory's failure", "Lab", copy.send("Lab", certify(kind, id, "FAIL"))];
    }
}

/** The buyer asks unless it has an offer, and accepts if the maker is able to offer. */
function tryRefund(world: World, key: { readonly recall: string; readonly unit: string }): string {
  world.settle();
  const code = world.send("Buyer", { kind: "recall.requestRefund", ...key });
  if (code !== OK && code !== "REFUND_OFFERED") return code;
  const offer = { kind: "recall.offerRemedy", ...key, remedy: REFUND, until: world.inDays(1) };
  if (code === OK && world.send("Maker", offer) !== OK) return OK;
  return world.send("Buyer", { kind: "recall.acceptRemedy", ...key, remedy: REFUND });
}

function* refunds({ world, refunds: offered, output, victims }: Deal): Iterable<Attempt> {
  if (offered === undefined || world.now >= offered.until || !victims.includes("Maker")) return;
  const made = eventsOf(world.steps, "unit.made")
    .filter((it) => it.job === output.id)
    .map((it) => it.unit);
  for (const goods of sample(onShelf(world.view, "Buyer"))) {
    if (
      !made.includes(goods.id) &&
      !(goods.batch === output.id && (goods.kind === "unit" || goods.pieces.length > 0))
    )
      continue;
    const {
      world: copy,
      code,
      unit,
    } = goods.kind === "lot" ? tryToConvert(world, goods) : { world: world.fork(), code: OK, unit: goods.id };
    yield [
      "a refund claim",
      "Buyer",
      unit === undefined ? code : tryRefund(copy, { recall: offered.recall, unit }),
    ];
  }
}

/** The rights that exist only while the deal is in progress. */
function* duringDeal(deal: Deal, original: World): Iterable<Attempt> {
  const { seller } = deal.scenario;
  const world = original.fork();
  world.settle();
  const { view } = world;
  for (const it of view.shipments)
    if (
      it.isOpen &&
      it.order === deal.order &&
      it.logger !== undefined &&
      it.breach === undefined &&
      it.reference === "To Buyer" &&
      world.now < it.until
    )
      yield [
        "a breach report",
        it.receiver,
        world.fork().send(it.receiver, reportBreach(world, it.id, it.despatchedAt)),
      ];
  if (view.isSuspended("Buyer") || !deal.victims.includes(seller)) return;
  const order = view.order(deal.order);
  // The maker has promised inspected or certified goods, and an issuer may revoke its certificate or be suspended.
  const hasLostCertificate =
    view.isSuspended("Lab") || eventsOf(world.steps, "certificate.revoked").length > 0;
  const isReleased =
    deal.scenario.inspector === undefined && !(requiresCertificate(deal.scenario) && hasLostCertificate);
  if (order?.status === "READY" && isReleased && !order.units.some((id) => isExcepted(view, seller, id)))
    yield [
      "the shipping of an order",
      seller,
      world.fork().send(seller, { kind: "order.ship", order: deal.order }),
    ];
  const goods = onShelf(view, seller).find(
    (it) => it.material === deal.product && it.status !== "QUARANTINED",
  );
  if (
    goods !== undefined &&
    view.purchase(deal.order)?.status === "CONFIRMED" &&
    !view.shipments.some((it) => it.order === deal.order && it.sender === seller)
  )
    yield [
      "a despatch for an order",
      seller,
      world.fork().send(seller, despatch(world, [{ ...goods, quantity: 1 }], "Buyer", deal.order)),
    ];
}

function* despatches(deal: Deal): Iterable<Attempt> {
  const { world } = deal;
  if (world.view.isSuspended("Customer")) return;
  // Guarantee 4 tries the stock of the other companies.
  for (const goods of sample(onShelf(world.view, "Supplier"))) {
    yield ["a despatch", "Supplier", tryToSell(world, goods)];
    // A company numbers its documents and pallets in sequence, so others can guess the next numbers.
    const op = { ...despatch(world, [goods], "Customer"), ...NEXT_NUMBERS };
    if (goods.status === "OPEN")
      yield ["a despatch with the next numbers", "Supplier", world.fork().send("Supplier", op)];
  }
  for (const { id, isOpen, sender } of deal.isOver ? sample(world.view.shipments) : [])
    if (isOpen)
      yield [
        "the recovery of unreceived goods",
        sender,
        world.fork().send(sender, { kind: "shipment.takeBack", shipment: id, reason }),
      ];
}

export function* rights(deal: Deal): Iterable<Violation> {
  yield* assessors(deal);
  const attempts = [
    { world: deal.world, results: [...reports(deal), ...refunds(deal), ...despatches(deal)] },
    ...(deal.isOver ? [] : deal.attacks).map(({ after }) => ({
      world: after,
      results: [...duringDeal(deal, after)],
    })),
  ];
  for (const { world, results } of attempts)
    for (const [right, by, code] of results)
      if (code !== OK && deal.victims.includes(by) && !isExcepted(world.view, by))
        yield { outcome: `${right} is refused (${code})`, details: by };
}
