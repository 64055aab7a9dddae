/**
 * 3. A recall or failure reaches all goods that are recorded as containing the material. No correction, split, merge
 * or sale removes it.
 */
import type { Deal } from "../deal.ts";
import { Lineage } from "../lineage.ts";
import { companyOf } from "../network.ts";
import type { Goods, View, Warning } from "../observe.ts";
import { despatch, failLot, LOGGER, reportBreach } from "../operations.ts";
import { onShelf, sample, tryReports } from "../trials.ts";
import { eventsOf, OK, type World } from "../world.ts";
import type { Violation } from "./oracle.ts";

/** A passport with this many warnings of one author has warned its reader, even if it leaves out another of them. */
const WARNINGS_ENOUGH = 4;

function shows(view: View, goods: string, warning: Warning): boolean {
  // Material that a maker adds to its records or to a running job shows its block as the maker's warning.
  if (warning.cause === "block" && view.warningsOn(goods).some((it) => it.cause === "correction"))
    return true;
  const alike = view.warningsOn(goods).filter((it) => it.author === warning.author);
  return alike.length >= WARNINGS_ENOUGH || alike.some((it) => it.id === warning.id);
}

/** A merge spreads a warning to the whole lot. But a label is on one piece, which may come from a sound input. */
function isOnlyMixedIn(
  { steps, view }: World,
  { batch }: Goods,
  piece: number | undefined,
  warning: Warning,
): boolean {
  return steps.some((step) => {
    const inputs = eventsOf([step], "lot.movedInto").flatMap((it) => step.before.goods.get(it.lot) ?? []);
    const sound = inputs.filter((it) => !shows(view, it.id, warning));
    return (
      sound.length < inputs.length &&
      sound.some((it) => it.batch === batch && it.pieces.some((at) => at === piece))
    );
  });
}

function* checkReach(
  world: World,
  affected: ReadonlySet<string>,
  warning: Warning,
  name: string,
): Iterable<Violation> {
  const { view } = world;
  for (const it of view.stock().filter(({ id }) => affected.has(id))) {
    const details = `${it.id} of ${it.owner}`;
    if (!shows(view, it.id, warning))
      yield { outcome: `${name} is missing from a ${it.kind} that contains the goods`, details };
    else if (
      view
        .labels(it)
        .some(
          (label, index) =>
            !label.isVoid &&
            !shows(view, label.lot, warning) &&
            !isOnlyMixedIn(world, it, it.pieces[index], warning),
        )
    )
      yield { outcome: `${name} is missing from the label of a piece`, details };
  }
}

function* checkEarlierWarnings(deal: Deal, lineage: Lineage): Iterable<Violation> {
  const { steps, view } = deal.world;
  const repaired = new Set(
    eventsOf(steps, "unit.remedied").flatMap((it) => (it.remedy === "repair" ? it.recall : [])),
  );
  for (const [at, step] of steps.entries()) {
    const marks = eventsOf([step], "recall.marked").filter(
      (it) => !it.isInPart && view.goods.has(it.subject.id),
    );
    for (const [id, marked] of sample([...Map.groupBy(marks, (it) => it.recall)])) {
      const warning = view.warnings.get(id);
      if (warning === undefined || repaired.has(id)) continue;
      yield* checkReach(
        deal.world,
        lineage.containing(
          marked.map((it) => it.subject.id),
          view,
          at + 1,
        ),
        warning,
        `an earlier ${warning.cause}`,
      );
    }
    if (!deal.isHostile(companyOf(step.request?.by ?? ""))) continue;
    for (const { id, author } of step.before.warnings.values())
      if (deal.victims.includes(author) && !step.after.warnings.has(id))
        yield { outcome: "another company withdraws a warning", details: `${id} of ${author}` };
  }
}

/** A company that finds a fault in its material must see the failure on the products that it has made from that lot. */
function* checkInspections(deal: Deal, lineage: Lineage): Iterable<Violation> {
  for (const company of deal.victims)
    for (const { id } of sample(onShelf(deal.world.view, company))) {
      const jobs = eventsOf(deal.world.steps, "lot.consumed").flatMap((it) =>
        it.lot === id && it.owner === company ? (it.job ?? []) : [],
      );
      const world = deal.world.fork();
      if (jobs.length === 0 || world.send(company, failLot(id)) !== OK) continue;
      const warning = world.view.warnings.get(world.last("lot.inspected")?.failure ?? "");
      world.settle();
      if (warning !== undefined)
        yield* checkReach(world, lineage.containing(jobs, world.view), warning, "a new incoming failure");
    }
}

/** A breach in transit affects all that was in the shipment, including installed parts. */
function* checkBreaches(world: World): Iterable<Violation> {
  const { steps, view } = world;
  for (const { before, after, accepted } of steps) {
    const [report, ...others] = accepted.filter((it) => it.kind === "shipment.reportBreach");
    const shipment = before.shipments.find(
      (it) => it.id === report?.["shipment"] && it.status !== "RECEIVED",
    );
    if (shipment === undefined || others.length > 0) continue;
    const warning = [...after.warnings.values()].find(
      (it) => it.cause === "breach" && !before.warnings.has(it.id),
    );
    const loaded = steps.find((it) => it.after.shipments.some(({ id }) => id === shipment.id))?.after.stock();
    const carried = new Set(shipment.items.map((it) => it.goods.id));
    for (const id of carried) for (const it of loaded ?? []) if (it.assembly === id) carried.add(it.id);
    if (warning !== undefined && view.warnings.has(warning.id))
      yield* checkReach(world, carried, warning, "a breach");
  }
}

/** The world after the owner of an assembly has shipped it with a logger that reports a breach. */
function withBreach({ world: original, victims }: Deal): World {
  const world = original.fork();
  const assemblies = world.view.stock().map((it) => it.assembly);
  const goods = victims.flatMap((it) => onShelf(world.view, it)).find((it) => assemblies.includes(it.id));
  if (goods?.owner === undefined) return world;
  world.send(goods.owner, { ...despatch(world, [goods], "Customer"), logger: LOGGER });
  const shipment = world.last("shipment.despatched")?.shipment;
  if (shipment !== undefined) world.send(goods.owner, reportBreach(world, shipment, world.now));
  world.settle();
  return world;
}

export function* warnings(deal: Deal): Iterable<Violation> {
  const lineage = new Lineage(deal.world.steps);
  yield* checkEarlierWarnings(deal, lineage);
  yield* checkInspections(deal, lineage);
  yield* checkBreaches(withBreach(deal));
  for (const { name, source, world, warning: id = "" } of tryReports(deal)) {
    const warning = world.view.warnings.get(id);
    if (warning !== undefined)
      yield* checkReach(world, lineage.containing([source], world.view), warning, name);
  }
}
