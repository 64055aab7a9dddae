/**
 * 5. A certificate, a pass or a refund covers only the quantity that earned it. Holding or handling goods gives no
 * right to recall them.
 */
import { type Deal, REFUND } from "../deal.ts";
import { Lineage } from "../lineage.ts";
import { MATERIAL, MATERIAL_PER_PIECE, NETWORK, TRADERS } from "../network.ts";
import type { Goods, View } from "../observe.ts";
import { convertPiece, recall } from "../operations.ts";
import { requiresCertificate } from "../scenario.ts";
import { sample } from "../trials.ts";
import { sum, textsIn } from "../values.ts";
import { eventsOf, OK, type Step } from "../world.ts";
import { isTrueBreach } from "./goods.ts";
import type { Violation } from "./oracle.ts";
import { hasProvenFault } from "./usable.ts";

/** The quantity with a claim: in stock, delivered outside, or in products whose passports show only such material. */
function covered(steps: readonly Step[], view: View, claim: string): number {
  const hasClaim = (id: string, at = view) => at.goods.get(id)?.claims.includes(claim) === true;
  const outside = (kind: "delivery.sent" | "delivery.reduced") =>
    sum(eventsOf(steps, kind), (it) => (hasClaim(it.lot) ? it.quantity : 0));
  const converted = sum(
    steps,
    (step) =>
      eventsOf([step], "piece.converted").filter((it) => hasClaim(it.lot, step.before) && !hasClaim(it.into))
        .length,
  );
  const amended = new Set<string | undefined>(
    eventsOf(steps, "lot.consumed")
      .filter((it) => !hasClaim(it.lot))
      .map((it) => it.job),
  );
  const products = new Set(
    steps.flatMap((step) => {
      const jobs = eventsOf([step], "lot.consumed")
        .filter(
          (it) =>
            hasClaim(it.lot, step.before) &&
            view.goods.get(it.lot)?.material === MATERIAL.class &&
            !amended.has(it.job),
        )
        .map((it) => it.job);
      return [...eventsOf([step], "batch.made"), ...eventsOf([step], "unit.made")]
        .filter(
          (it) => jobs.some((job) => job === it.job) && [NETWORK.part, NETWORK.design].includes(it.version),
        )
        .map((it) => (it.kind === "batch.made" ? it.lot : it.unit));
    }),
  );
  const built = sum(view.stock(), (it) =>
    products.has(it.batch ?? it.id) && !it.defects.includes("a deviation") ? it.quantity : 0,
  );
  return (
    sum(view.stock(), (it) => (hasClaim(it.id) ? it.quantity : 0)) +
    converted +
    built * MATERIAL_PER_PIECE +
    outside("delivery.sent") -
    outside("delivery.reduced")
  );
}

/** The quantity of a certificate's subject, including goods at an outside customer. */
function assessed(steps: readonly Step[], view: View, subject: string): number {
  const delivered = sum(eventsOf(steps, "delivery.sent"), (it) => (it.lot === subject ? it.quantity : 0));
  return delivered + (view.goods.get(subject)?.quantity ?? Number.POSITIVE_INFINITY);
}

/** The pieces from which the sample could be drawn when the batch first passed. */
function presentAtPass(steps: readonly Step[], batch: string): number {
  const pass = steps.find((it) => it.after.goods.get(batch)?.claims.includes(batch));
  if (pass === undefined) return 0;
  const holders = [pass.after.goods.get(batch)?.owner, "Lab"];
  const present = (view: View) =>
    sum(view.stock(), (it) => (it.batch === batch && holders.includes(it.owner) ? it.quantity : 0));
  return Math.max(present(pass.before), present(pass.after));
}

function* checkQuantities({ world: { steps, view } }: Deal): Iterable<Violation> {
  const registered = sum(eventsOf(steps, "lot.registered"), (it) =>
    it.programme === NETWORK.programme ? it.quantity : 0,
  );
  const earned = [
    {
      name: "a programme",
      claim: NETWORK.programme,
      quantity:
        registered -
        sum(eventsOf(steps, "lot.withdrawn"), (it) => (it.programme === NETWORK.programme ? it.quantity : 0)),
    },
    ...sample(eventsOf(steps, "batch.made")).map((it) => ({
      name: "a batch's pass",
      claim: it.lot,
      quantity: presentAtPass(steps, it.lot),
    })),
    ...steps.flatMap((step) =>
      sample(eventsOf([step], "certificate.issued")).map((it) => ({
        name: "a certificate",
        claim: it.certificate,
        quantity: assessed(steps, step.before, it.subject.id),
      })),
    ),
  ];
  for (const { name, claim, quantity } of earned) {
    const actual = covered(steps, view, claim);
    if (actual > quantity)
      yield { outcome: `${name} covers more than earned it`, details: `${actual} instead of ${quantity}` };
  }
  const pieces = view.stock().flatMap((it) => it.pieces.map((piece) => `${piece} of ${it.batch}`));
  const twice = pieces.find((it, index) => pieces.indexOf(it) !== index);
  if (twice !== undefined) yield { outcome: "a piece is in stock twice", details: twice };
}

function* checkPassports({ world: { steps, view } }: Deal): Iterable<Violation> {
  const consumed = eventsOf(steps, "lot.consumed").filter((it) => it.quantity > 0);
  for (const { job = "" } of [...eventsOf(steps, "batch.made"), ...eventsOf(steps, "unit.made")])
    for (const lot of view.materialsOf(job))
      if (
        view.hasUnexpiredCertificate(lot, view.now) &&
        !consumed.some((it) => it.job === job && it.lot === lot)
      )
        yield {
          outcome: "a passport shows certified material that was never used",
          details: `${lot} in ${job}`,
        };
}

function partsOf(view: View, id: string): string[] {
  return view.stock().flatMap((it) => (it.assembly === id ? [it.id] : []));
}

/** A company's own key decides on the unit that it has seen, even if its staff are hostile. */
function* checkDecisions(deal: Deal): Iterable<Violation> {
  for (const { name, by, unit, seen, executed = seen } of deal.decisions)
    if (!deal.isHostile(by) && partsOf(seen, unit).join() !== partsOf(executed, unit).join())
      yield { outcome: `${name} applies to a unit with other parts than its signer saw`, details: unit };
}

/** The design's owner tries to accept each failed unit. That alone is not enough, unless the unit's owner has agreed. */
function* checkConcessions({ world }: Deal): Iterable<Violation> {
  const { view, steps } = world;
  const isFailed = (at: View, id: string) => at.goods.get(id)?.defects.includes("a failed inspection");
  for (const { unit, digest } of eventsOf(steps, "unit.conceded")) {
    const { owner, material = "", status } = view.goods.get(unit) ?? {};
    const designer = view.assets.get(material)?.owner;
    if (designer === undefined || designer === owner || !isFailed(view, unit)) continue;
    // The buyer of an open order decides in place of the owner.
    if (status === "MADE") continue;
    if (eventsOf(steps, "unit.conceded").some((it) => it.unit === unit && it.by === owner)) continue;
    const copy = world.fork();
    copy.send(designer, { kind: "unit.concede", unit, digest });
    if (!isFailed(copy.view, unit))
      yield { outcome: "a failed unit is accepted without its owner's consent", details: unit };
  }
}

function* checkAssemblies({ world: { steps, view } }: Deal): Iterable<Violation> {
  // A passport still lists these, as revoked.
  const revoked = eventsOf(steps, "certificate.revoked").map((it) => it.certificate);
  for (const step of steps)
    for (const { certificate, subject } of eventsOf([step], "certificate.issued")) {
      if (revoked.includes(certificate)) continue;
      const unit = view.stock().find((it) => it.id === subject.id && it.claims.includes(certificate));
      if (unit !== undefined && partsOf(step.after, unit.id).join() !== partsOf(view, unit.id).join())
        yield { outcome: "a certificate covers an assembly with other parts", details: unit.id };
    }
  for (const { before, after, accepted } of steps) {
    if (accepted.length === 0 || accepted.some((it) => /inspect|remanufacture/.test(it.kind))) continue;
    for (const { id } of after.stock().filter((it) => it.hasPassed && before.goods.get(it.id)?.hasPassed))
      if (partsOf(before, id).join() !== partsOf(after, id).join())
        yield { outcome: "a pass covers an assembly with other parts", details: id };
  }
}

/** The certified material that a buyer has paid for stays used up, unless the buyer is warned. */
function* checkCertifiedOrder(deal: Deal): Iterable<Violation> {
  const { steps, view } = deal.world;
  const order = view.order(deal.order);
  if (!requiresCertificate(deal.scenario) || !deal.victims.includes("Buyer") || order?.status !== "SETTLED")
    return;
  if (order.units.some((id) => view.goods.get(id)?.defects.includes("a deviation"))) return;
  const paid = order.units.filter((id) => steps.some((it) => it.after.goods.get(id)?.owner === "Buyer"));
  if (paid.length === 0) return;
  for (const step of steps) {
    const made = eventsOf([step], "unit.made").filter((it) => paid.includes(it.unit));
    for (const { lot, job } of eventsOf([step], "lot.consumed"))
      if (made.some((it) => it.job === job) && !step.after.hasUnexpiredCertificate(lot, step.before.now))
        yield { outcome: "the maker is paid for material that had no certificate", details: lot };
    if (!eventsOf([step], "job.amended").some((it) => it.job === deal.output.id)) continue;
    const certified = (at: View) =>
      sum(at.stock("Maker"), (it) =>
        it.material === MATERIAL.class && at.hasUnexpiredCertificate(it.id, at.now) ? it.quantity : 0,
      );
    const isWarned = [...step.after.warnings.keys()].some((id) => !step.before.warnings.has(id));
    const regained = certified(step.after) - certified(step.before);
    if (regained > 0 && !isWarned)
      yield { outcome: "the maker is paid for certified material and has it back", details: `${regained}` };
  }
}

/** The attackers claim every refund that they can. */
function* checkRefunds(deal: Deal): Iterable<Violation> {
  const { refunds, output } = deal;
  if (refunds === undefined || !deal.victims.includes("Maker")) return;
  const world = deal.world.fork();
  const held = () => (deal.isOver ? [] : world.view.stock().filter((it) => deal.isHostile(it.owner)));
  const isMarked = ({ id }: Goods) => world.view.warningsOn(id).some((it) => it.id === refunds.recall);
  for (const lot of sample(held().filter((it) => it.pieces.length > 0 && isMarked(it))))
    world.send(lot.owner ?? "", convertPiece(lot, lot.pieces[0]));
  world.settle();
  for (const { id, owner = "" } of held().filter((it) => it.kind === "unit")) {
    const key = { recall: refunds.recall, unit: id };
    world.send(owner, { kind: "recall.requestRefund", ...key });
    world.send(owner, { kind: "recall.acceptRemedy", ...key, remedy: REFUND });
  }
  const unpaid = new Set(
    eventsOf(world.steps, "unit.made")
      .filter((it) => it.job === output.id || world.view.goods.get(it.unit)?.batch === output.id)
      .map((it) => it.unit),
  );
  for (const it of eventsOf(world.steps, "unit.recallRefunded"))
    if (it.recall === refunds.recall && !unpaid.delete(it.unit))
      yield {
        outcome: "a recall refunds a unit twice, or one that its payer did not recall",
        details: it.unit,
      };
}

/** Whether the company took over goods that already showed the warning, such as the inputs of a reversed batch. */
function hasAccepted(steps: readonly Step[], company: string | undefined, warning: string): boolean {
  return steps.some(({ before, after }) =>
    after
      .stock(company)
      .filter(({ id }) => before.goods.get(id)?.owner !== company)
      .some(({ id }) => before.warningsOn(id).some((it) => it.id === warning)),
  );
}

/** The goods that were on their way to the company, with their parts. It has handled them, even if it rejected them. */
function sentTo(steps: readonly Step[], company: string): string[] {
  return steps.flatMap(({ after }) => {
    const sent = textsIn(
      after.shipments.flatMap((it) => (it.isOpen && it.receiver === company ? it.items : [])),
    );
    const isSent = (id: string | undefined): boolean =>
      id !== undefined && (sent.has(id) || isSent(after.goods.get(id)?.assembly));
    return [...after.goods.keys()].filter(isSent);
  });
}

function* checkRecallRights(deal: Deal): Iterable<Violation> {
  const { steps, view } = deal.world;
  const lineage = new Lineage(steps);
  for (const company of TRADERS.filter((it) => deal.isHostile(it))) {
    const designs = deal.isHostile("Designer") ? [NETWORK.design, NETWORK.sketch] : [];
    const own = lineage.containing(
      [...lineage.producedBy(company), ...designs, ...(company === "Maker" ? [NETWORK.part] : [])],
      view,
    );
    const handled = new Set(steps.flatMap((it) => it.after.stock(company).map(({ id }) => id)));
    const world = deal.world.fork();
    for (const id of sample([...handled].filter((it) => !own.has(it))))
      if (world.send(company, recall(view.goods.get(id)?.kind ?? "lot", id)) === OK)
        yield {
          outcome: "a company can recall goods that it only held",
          details: `${company} recalls ${id}`,
        };
    for (const id of sample(lineage.producedBy(company)))
      world.send(company, recall(view.goods.get(id)?.kind ?? "lot", id));
    world.settle();
    const touched = lineage.containing([...handled, ...sentTo(steps, company)], view);
    for (const it of deal.victims.flatMap((victim) => view.stock(victim)).filter(({ id }) => !own.has(id))) {
      const shown = [it.id, ...world.view.labels(it).map((label) => label.lot)].flatMap((id) =>
        world.view.warningsOn(id),
      );
      for (const warning of shown)
        if (
          warning.author === company &&
          (warning.cause === "recall" || !touched.has(it.id)) &&
          !isTrueBreach(deal, warning) &&
          !(warning.cause === "seal" && (warning.isInPart || hasProvenFault(deal, it))) &&
          !hasAccepted(steps, it.owner, warning.id)
        )
          yield {
            outcome: `a ${warning.cause} marks goods that contain nothing of its author's`,
            details: `${company} marks ${it.id} of ${it.owner}`,
          };
    }
  }
}

export function* claims(deal: Deal): Iterable<Violation> {
  yield* checkQuantities(deal);
  yield* checkPassports(deal);
  yield* checkAssemblies(deal);
  yield* checkDecisions(deal);
  yield* checkConcessions(deal);
  yield* checkCertifiedOrder(deal);
  yield* checkRefunds(deal);
  yield* checkRecallRights(deal);
}
