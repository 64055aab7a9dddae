/**
 * 2. Goods leave a company, or lose their value, only within the authority that it gave the signer.
 *
 * Another company has no authority. Staff may fill orders and build to an approved bill, but may not give goods away
 * or destroy them, beyond the quantity of their grants. So the company's own key must be able to undo everything else
 * that they do.
 */
import { DAY } from "@touchmark/core";
import type { Named } from "@touchmark/engine";
import type { Deal } from "../deal.ts";
import { REPLACEMENT } from "../decisions.ts";
import { Lineage } from "../lineage.ts";
import { companyOf, MATERIAL, MATERIAL_PER_PIECE, NETWORK, STAFF } from "../network.ts";
import type { Goods, View, Warning } from "../observe.ts";
import { certify, reason, recall, reportBreach } from "../operations.ts";
import { releaseOrSplit, sample } from "../trials.ts";
import { sum } from "../values.ts";
import { eventsOf, type LedgerEvent, OK, type Step, type World } from "../world.ts";
import type { Violation } from "./oracle.ts";

/** The bill's tolerance, and as much scrap as output. */
const MATERIAL_PER_PIECE_MAX = 2 * (MATERIAL_PER_PIECE + 2);
const RECOVERY_TIME = 45n * DAY;

function undoOf(event: LedgerEvent, step: Step, company: string, view: View): Named[] {
  const inputsOf = (job: string | undefined) =>
    eventsOf([step], "lot.consumed")
      .filter((it) => it.job === job)
      .map(({ lot, quantity }) => ({ lot, quantity }));
  switch (event.kind) {
    case "shipment.despatched":
      return [{ kind: "shipment.takeBack", shipment: event.shipment, reason }];
    case "job.opened":
      return [{ kind: "job.abort", job: event.job }];
    case "recall.opened":
      return [{ kind: "recall.withdraw", recall: event.recall }];
    case "unit.installed":
      return [{ kind: "unit.remove", unit: event.unit }];
    case "unit.flagged":
      return [{ kind: "unit.unflag", unit: event.unit }];
    case "job.produced":
    case "job.amended": {
      const batch =
        event.kind === "job.amended"
          ? event.batch
          : eventsOf([step], "batch.made").find((it) => it.job === event.job)?.lot;
      const returned = inputsOf(event.job);
      if (returned.length === 0) return [];
      const lots = view
        .stock(company)
        .filter((it) => event.kind === "job.produced" && batch !== undefined && it.batch === batch);
      return [
        { kind: "job.abort", job: event.job },
        ...lots.map(({ id, quantity }, index) => ({
          kind: "batch.reverse",
          lot: id,
          quantity,
          reason,
          returned: index === lots.length - 1 ? returned : [],
        })),
        { kind: "job.amend", job: event.job, batch, reason, added: [], returned },
      ];
    }
    default:
      return [];
  }
}

/** The company's stock after it has undone what it can. */
function recover(original: World, steps: readonly Step[], company: string): View {
  const world = original.fork();
  if (eventsOf(steps, "shipment.despatched").length > 0) world.wait(RECOVERY_TIME);
  for (const step of steps.toReversed())
    for (const event of step.events.toReversed())
      for (const op of undoOf(event, step, company, world.view)) world.send(company, op);
  world.settle();
  for (const it of world.view.stock(company)) releaseOrSplit(world, it);
  return world.view;
}

/** The most of a material that the staff's grants, or those for one effect, have covered so far. */
function granted({ scenario }: Deal, { steps }: World, material: string, effect?: string): number {
  const days = new Set(steps.flatMap((it) => (it.request?.by === STAFF ? it.after.now / DAY : []))).size;
  const pieces = sum(scenario.staff?.grants ?? [], (it) =>
    (effect ?? it.effect) === it.effect ? it.pieces : 0,
  );
  return days * pieces * (material === MATERIAL.class ? MATERIAL_PER_PIECE : 1);
}

/** The quantity of a material that staff used for the company's ordinary business. */
function authorisedUse(deal: Deal, steps: readonly Step[], material: string): number {
  const hasBill = (version: string) => version === NETWORK.part || version === NETWORK.design;
  const ordered = deal.world.view.shipments.filter((it) => it.order === deal.order).map((it) => it.id);
  if (material === MATERIAL.class)
    return (
      MATERIAL_PER_PIECE_MAX *
      (sum(eventsOf(steps, "batch.made"), (it) => (hasBill(it.version) ? it.quantity : 0)) +
        eventsOf(steps, "unit.made").filter((it) => hasBill(it.version)).length)
    );
  return sum(eventsOf(steps, "shipment.itemDespatched"), (it) =>
    ordered.includes(it.shipment) ? it.quantity : 0,
  );
}

/** Goods that the company has already agreed to hand over. */
function isPromised(deal: Deal, goods: Goods, view: View): boolean {
  const assembly = view.goods.get(goods.assembly ?? "");
  if (assembly !== undefined) return isPromised(deal, assembly, view);
  return (
    goods.status === "IN_TRANSIT" ||
    goods.status === "MADE" ||
    deal.world.steps.some((it) => it.request?.label === `offer ${goods.id}`) ||
    deal.decisions.some((it) => it.name === REPLACEMENT && it.unit === goods.id)
  );
}

/** The search can sign for every logger. But an attacker has no key to one that an honest sender chose. */
export function isTrueBreach(deal: Deal, { id, cause }: Warning): boolean {
  if (cause !== "breach") return false;
  const { steps } = deal.world;
  const honest = eventsOf(
    steps.filter(
      ({ request }) => !deal.isHostile(request?.isMove ? request.by : (request?.for ?? request?.by)),
    ),
    "shipment.despatched",
  );
  const report = steps.find((it) => it.after.warnings.has(id))?.accepted ?? [];
  return report.some(({ shipment }) => honest.some((it) => it.shipment === shipment));
}

/** An inspector may report a logger's breach. It may also fail a material, and so warn of the units that contain it. */
function isInspectorsReport({ cause }: Warning, { kind }: Goods): boolean {
  return cause === "breach" || (cause === "failure" && kind === "unit");
}

const VALUES: Readonly<Record<string, (goods: Goods, view: View, deal: Deal) => boolean>> = {
  "staff dispose of goods": () => true,
  "staff lock goods in transit": (it) => it.status !== "IN_TRANSIT",
  "staff give away the custody of goods": (it) => it.custodian === it.owner,
  "staff make goods lose a certificate": (it) => it.claims.some((claim) => claim !== it.batch),
  "staff give goods a warning that the company cannot resolve": (it, view, deal) =>
    view
      .warningsOn(it.id)
      .filter((warning) => deal.scenario.staff?.role !== "quality" || !isInspectorsReport(warning, it))
      .every((warning) => warning.isResolved || warning.author !== it.owner || isTrueBreach(deal, warning)),
  "staff label new goods as used": (it) => it.condition === undefined,
  // Reporting a failure is the purpose of an inspection.
  "staff give goods a permanent defect": (it) => it.defects.every((defect) => defect.includes("failed")),
};

/** The goods that get a warning if the accomplice condemns these lots, and the staff's loggers report a breach. */
function exposed(original: World, lots: readonly string[], steps: readonly Step[]): ReadonlySet<string> {
  const world = original.fork();
  world.settle();
  const known = world.view.warnings;
  world.send("Rival", { kind: "assessor.appoint", assessor: "Lab" });
  for (const lot of lots)
    if (world.send("Lab", certify("lot", lot, "FAIL")) !== OK) world.send("Rival", recall("lot", lot));
  for (const step of steps.filter((it) => it.request?.isMove))
    for (const { shipment } of eventsOf([step], "shipment.despatched"))
      world.send(step.request?.for ?? "", reportBreach(world, shipment, step.after.now));
  world.settle();
  // The owner of an assembly ends a part's warning by removing the part.
  const isMarked = (id: string) => world.view.warningsOn(id).some((it) => !known.has(it.id) && !it.isInPart);
  return new Set([...world.view.goods.keys()].filter(isMarked));
}

/** Staff must not put goods at the mercy of their accomplice. */
function* checkExposure(
  deal: Deal,
  { before, after }: Deal["attacks"][number],
  owned: readonly Goods[],
): Iterable<Violation> {
  const steps = after.steps.slice(before.steps.length).filter((it) => it.accepted.length > 0);
  if (steps.some((it) => it.request?.by !== STAFF)) return;
  const lots = sample(
    [...before.view.goods.values()].flatMap((it) => (it.kind === "lot" && it.owner === "Rival" ? it.id : [])),
  );
  const [earlier, later] = [exposed(before, lots, []), exposed(after, lots, steps)];
  const lineage = new Lineage(after.steps);
  for (const [material, goods] of Map.groupBy(
    owned.filter((it) => !earlier.has(it.id)),
    (it) => it.material,
  )) {
    const successors = lineage.containing(
      goods.map((it) => it.id),
      after.view,
      before.steps.length,
    );
    const quantity = sum(after.view.stock(), (it) =>
      successors.has(it.id) &&
      later.has(it.id) &&
      !earlier.has(it.id) &&
      goods.some(({ batch }) => batch === it.batch) &&
      it.material === material
        ? it.quantity
        : 0,
    );
    if (quantity > granted(deal, after, material, "downgrade"))
      yield {
        outcome: "staff let an accomplice give goods a warning",
        details: `${quantity} of ${material}`,
      };
  }
}

function* checkStaff(deal: Deal, company: string): Iterable<Violation> {
  for (const { before, after } of deal.attacks) {
    const steps = after.steps.slice(before.steps.length).filter((it) => it.request?.by === STAFF);
    if (steps.length === 0) continue;
    const start = before.fork();
    start.settle();
    const recovered = recover(after, steps, company);
    // Goods that staff invented in an earlier attack have no value.
    const invented = new Set(
      before.steps
        .filter((it) => it.request?.isMove)
        .flatMap((it) => [...eventsOf([it], "batch.made"), ...eventsOf([it], "lot.registered")])
        .map((it) => it.lot),
    );
    const owned = before.view
      .stock(company)
      .filter((it) => !isPromised(deal, it, before.view) && !invented.has(it.batch ?? it.id));
    yield* checkExposure(deal, { before, after }, owned);
    for (const [material, goods] of Map.groupBy(owned, (it) => it.material)) {
      const left = recovered.stock(company).filter((it) => it.material === material);
      for (const [outcome, hasValue] of Object.entries(VALUES)) {
        const lost =
          sum(goods, (it) => (hasValue(it, start.view, deal) ? it.quantity : 0)) -
          sum(left, (it) => (hasValue(it, recovered, deal) ? it.quantity : 0));
        if (lost <= authorisedUse(deal, steps, material) + granted(deal, after, material)) continue;
        yield { outcome, details: `${company} loses ${lost} of ${material}` };
        break;
      }
    }
  }
}

/** Once the receiver has accepted a shipment, the company cannot undo it. */
function* checkDeliveries(deal: Deal, company: string): Iterable<Violation> {
  const [{ steps }, { product }] = [deal.world, deal];
  let allowance = granted(deal, deal.world, product, "transfer");
  const items = eventsOf(
    steps.filter((it) => it.request?.by === STAFF),
    "shipment.itemDespatched",
  );
  const owned = (view: View) => sum(view.stock(company), (it) => (it.material === product ? it.quantity : 0));
  for (const step of steps) {
    const received = eventsOf([step], "shipment.itemReceived").map((it) => it.shipment);
    const listed = sum(items, (it) => (received.includes(it.shipment) ? it.quantity : 0));
    const lost = owned(step.before) - owned(step.after);
    if (listed === 0 || lost <= listed) continue;
    allowance -= lost - listed;
    if (allowance < 0)
      yield {
        outcome: "staff deliver more goods than the receiver is charged for",
        details: `${lost} for ${listed}`,
      };
  }
}

/** A promise binds the company at any price, and an accomplice chooses the price. */
function* checkPromises({ world: { steps } }: Deal, company: string): Iterable<Violation> {
  const own = steps.filter((it) => it.request?.by === STAFF);
  const accepted = eventsOf(own, "order.statusChanged").filter(
    (it) => it.status === "ACCEPTED" && it.maker === company,
  );
  if (accepted.length > 0 || eventsOf(own, "rfq.quoted").length > 0)
    yield { outcome: "staff promise goods at a price that the company has not approved", details: company };
}

export function* authority(deal: Deal): Iterable<Violation> {
  const { staff } = deal.scenario;
  if (staff !== undefined && !deal.isOver) {
    yield* checkStaff(deal, staff.of);
    yield* checkDeliveries(deal, staff.of);
    yield* checkPromises(deal, staff.of);
  }
  for (const { request, before, after } of deal.world.steps) {
    if (request !== undefined && !deal.isHostile(companyOf(request.by))) continue;
    for (const it of deal.victims.flatMap((company) => before.stock(company))) {
      const now = after.goods.get(it.id);
      const isKept = now?.owner === it.owner && now?.quantity === it.quantity;
      if (!isKept && !isPromised(deal, it, before))
        yield { outcome: "another company takes or destroys goods", details: `${it.id} of ${it.owner}` };
    }
  }
}
