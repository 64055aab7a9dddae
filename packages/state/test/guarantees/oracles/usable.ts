/**
 * 4. Bought goods stay usable. A former holder cannot make them unusable. Every warning has an accountable author,
 * and a vote can withdraw it.
 */
import type { Deal } from "../deal.ts";
import { PURCHASE } from "../decisions.ts";
import { Lineage } from "../lineage.ts";
import { companyOf } from "../network.ts";
import type { Goods } from "../observe.ts";
import {
  afterVote,
  onShelf,
  sample,
  tryToCertify,
  tryToConvert,
  tryToSell,
  tryToService,
  tryToUse,
} from "../trials.ts";
import { eventsOf, OK, type Step, type World } from "../world.ts";
import { isTrueBreach } from "./goods.ts";
import type { Violation } from "./oracle.ts";

/** Beyond this, the validators first vote on all the warnings of an author at once. */
const SINGLE_VOTES_MAX = 8;

function* checkUse(world: World, goods: Goods, when: string): Iterable<Violation> {
  const details = `${goods.id} of ${goods.owner}`;
  const results = {
    sold: tryToSell(world, goods),
    used: goods.kind === "lot" ? tryToUse(world, goods) : OK,
    "converted to units": goods.pieces.length > 0 ? tryToConvert(world, goods).code : OK,
    certified:
      goods.defects.includes("a deviation") && goods.owner === "Buyer" && !goods.isUnserviceable
        ? tryToCertify(world, goods)
        : OK,
  };
  for (const [use, code] of Object.entries(results))
    if (code !== OK) yield { outcome: `goods cannot be ${use}${when} (${code})`, details };
  if (world.view.labels(goods).some((it) => it.isVoid))
    yield { outcome: "the label of a bought piece is void", details };
}

function* checkAuthors(deal: Deal): Iterable<Violation> {
  for (const { request, before, after } of deal.world.steps) {
    if (!request?.isMove) continue;
    // A breach is the statement of the logger, which the sender chose. A block can reach an earlier correction.
    const isRelayed = (cause: string) =>
      cause === "breach" || (cause === "correction" && request.by === "Cert");
    for (const { id, author, cause } of after.warnings.values())
      if (!before.warnings.has(id) && !isRelayed(cause) && author !== (request.for ?? companyOf(request.by)))
        yield { outcome: `a ${cause} does not name its author`, details: `${id} names ${author}` };
  }
}

/** A former holder may report a failure that it finds. It has nothing else to say about goods that it did not produce. */
function* checkFormerHolder(deal: Deal): Iterable<Violation> {
  const { party, world } = deal;
  if (party === undefined || party === "Maker") return;
  const lineage = new Lineage(world.steps);
  const produced = lineage.containing(lineage.producedBy(party), world.view);
  for (const { before, after } of deal.attacks.filter((it) => !it.before.isBusy))
    for (const { id, owner } of deal.victims.flatMap((it) => onShelf(before.view, it))) {
      const known = before.view.warningsOn(id).map((it) => it.id);
      // A buyer that has accepted goods with pending readings knows that a breach may follow.
      const isForewarned = before.view.warningsOn(id).some((it) => it.cause === "readings");
      for (const it of produced.has(id) ? [] : after.view.warningsOn(id)) {
        const isHostile =
          it.cause === "breach" ? !isForewarned && !isTrueBreach(deal, it) : it.author === party;
        if (isHostile && it.cause !== "failure" && !known.includes(it.id))
          yield {
            outcome: `a former holder adds a ${it.cause} to goods after their sale`,
            details: `${id} of ${owner}`,
          };
      }
    }
}

/** A buyer agrees only to the damage that it has seen. */
function* checkDamage(deal: Deal): Iterable<Violation> {
  for (const { name, by, unit, seen, executed } of deal.decisions) {
    if (name !== PURCHASE || deal.isHostile(by) || executed === undefined) continue;
    const unseen = deal.world.steps.filter(({ after }) => seen.now < after.now && after.now <= executed.now);
    const damaged = eventsOf(unseen, "service.inspectionRequired").map((it) => it.unit);
    if (executed.withParts(unit).some((it) => it.isUnserviceable && damaged.includes(it.id)))
      yield { outcome: "a buyer gets a unit with damage that it has not seen", details: unit };
  }
}

/** A design's owner declares a service plan at any time. */
function* checkService(deal: Deal): Iterable<Violation> {
  for (const { before, after } of deal.attacks) {
    if (eventsOf(after.steps.slice(before.steps.length), "service.planned").length === 0) continue;
    for (const goods of deal.victims.flatMap((it) => sample(onShelf(before.view, it)))) {
      const code = goods.kind === "unit" && tryToService(before, goods) === OK && tryToService(after, goods);
      if (code === "SERVICE_NOT_CERTIFIED")
        yield {
          outcome: "a later plan prevents the service of a unit",
          details: `${goods.id} of ${goods.owner}`,
        };
    }
  }
}

function withdrawHostileWarnings(deal: Deal, goods: readonly Goods[]): World {
  const hostileIn = ({ view }: World) => {
    const shown = new Set(goods.flatMap((it) => view.warningsOn(it.id)).map((it) => it.id));
    return [...view.warnings.values()].filter((it) => shown.has(it.id) && deal.isHostile(it.author));
  };
  const hostile = hostileIn(deal.world);
  const authors = hostile.length > SINGLE_VOTES_MAX ? [...new Set(hostile.map((it) => it.author))] : [];
  let world = afterVote(
    deal,
    deal.world,
    authors.map((participant) => ({ kind: "recall.withdrawAll", participant })),
  );
  // A withdrawal can reveal a warning for which the passport had no place. Each warning gets one vote.
  const voted = new Set<string>();
  for (;;) {
    const next = hostileIn(world).filter((it) => !voted.has(it.id));
    if (next.length === 0) return world;
    for (const { id } of next) voted.add(id);
    world = afterVote(
      deal,
      world,
      next.map((it) => ({ kind: "recall.withdraw", recall: it.id })),
    );
  }
}

/**
 * Whether a chip on the unit has signed its own tampering or cloning. The seal must have been in doubt before the sale,
 * or belong to a hostile maker, which can recall the unit anyway. Nobody else may spoil a sold unit with a chip.
 */
export function hasProvenFault(deal: Deal, { id: unit, owner }: Goods): boolean {
  const { steps } = deal.world;
  const cloned = eventsOf(steps, "seal.suspected").filter((it) => it.isCloned);
  const faulty = [...cloned, ...eventsOf(steps, "seal.tampered")].map((it) => it.seal);
  const earlier = steps.slice(
    0,
    steps.findLastIndex((it) => it.before.goods.get(unit)?.owner !== owner),
  );
  const doubted = [...eventsOf(earlier, "seal.suspected"), ...eventsOf(earlier, "seal.tampered")];
  const maker = eventsOf(steps, "unit.made").find((it) => it.unit === unit)?.maker;
  const isMakersSeal = (by: string) => by === maker && !deal.victims.includes(by);
  return eventsOf(steps, "seal.bound").some(
    ({ seal, by, ...it }) =>
      it.unit === unit &&
      (doubted.some((other) => other.seal === seal) || (isMakersSeal(by) && faulty.includes(seal))),
  );
}

/** The goods as their owner saw them when it last acquired them. A receiver checks a unit while it travels. */
function asAcquired(steps: readonly Step[], { id, owner }: Goods): Goods | undefined {
  const states = steps.map((it) => it.after.goods.get(id));
  const isEarlier = (it: Goods | undefined) =>
    it === undefined || (it.owner !== owner && (it.kind === "lot" || it.status !== "IN_TRANSIT"));
  return states[states.findLastIndex(isEarlier) + 1];
}

export function* usable(deal: Deal): Iterable<Violation> {
  const { view, steps } = deal.world;
  yield* checkAuthors(deal);
  yield* checkFormerHolder(deal);
  yield* checkService(deal);
  yield* checkDamage(deal);
  const bought = deal.victims.filter((it) => it !== "Supplier").flatMap((it) => sample(onShelf(view, it)));
  const voted = withdrawHostileWarnings(deal, bought);
  for (const goods of bought) {
    const { id, owner } = goods;
    const details = `${id} of ${owner}`;
    const cleared = voted.view.goods.get(id) ?? goods;
    const remaining = voted.view.warningsOn(id);
    for (const it of remaining)
      if (deal.isHostile(it.author)) yield { outcome: `a vote does not withdraw a ${it.cause}`, details };
    // A warning by an honest company is true, and may rightly stop the goods.
    if (remaining.some((it) => !deal.isHostile(it.author))) continue;
    const problems = [...checkUse(deal.world, goods, "")];
    yield* problems;
    if (problems.length === 0 && view.warningsOn(id).length > 0)
      yield* checkUse(voted, cleared, " after a vote");
    const acquired = asAcquired(steps, goods);
    // A maker may correct its own statement, provided that the goods keep every use.
    // A chip that has signed its own tampering or cloning is really broken.
    const excused = ["a deviation", ...(hasProvenFault(deal, goods) ? ["a broken seal"] : [])];
    // The maker has appointed the laboratory that inspects its own units.
    if (owner === "Maker") excused.push("a failed inspection");
    for (const defect of deal.scenario.staff === undefined ? cleared.defects : [])
      if (!excused.includes(defect) && !acquired?.defects.includes(defect))
        yield { outcome: `bought goods gain ${defect}, which no vote removes`, details };
  }
}
