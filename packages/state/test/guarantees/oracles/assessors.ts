/** Part of guarantee 6: a client cannot escape its assessor by parting with a design, a machine or a unit. */
import type { Deal } from "../deal.ts";
import { ASSESSOR } from "../network.ts";
import type { Asset, View } from "../observe.ts";
import { certify, recall } from "../operations.ts";
import { sample } from "../trials.ts";
import { eventsOf, OK, type World } from "../world.ts";
import type { Violation } from "./oracle.ts";

/** A day less than the guarantee's 90 days. */
const REPORTING_DAYS = 89;

function* checkAsset(world: World, { kind, id }: Asset): Iterable<Violation> {
  const { steps } = world;
  const views = [...steps.map((it) => it.before), world.view];
  const recent = views.filter((it) => it.now >= world.inDays(-REPORTING_DAYS));
  const ownerIn = (view: View) => view.assets.get(id)?.owner;
  const failure = world.fork().send(ASSESSOR, certify(kind, id, "FAIL"));
  if (failure !== OK && recent.some((it) => it.clientsOf(ASSESSOR).includes(ownerIn(it))))
    yield {
      outcome: `an assessor cannot fail a ${kind} that its client has owned (${failure})`,
      details: id,
    };
  const maker = eventsOf(steps, "unit.made").find((it) => it.unit === id)?.maker;
  const holders = [maker, ...views.map(ownerIn)];
  if (
    failure === OK &&
    !views.some((it) => it.clientsOf(ASSESSOR).some((client) => holders.includes(client)))
  )
    yield { outcome: `an assessor can fail a ${kind} that no client has owned`, details: id };
  const issued = eventsOf(steps, "certificate.issued").filter((it) => it.subject.id === id);
  for (const { certificate, producer, certifier } of eventsOf(steps, "certificate.accepted")) {
    const isOwn = certifier === ASSESSOR && issued.some((it) => it.certificate === certificate);
    if (!isOwn || !recent.some((it) => ownerIn(it) === producer)) continue;
    const source = kind === "machine" ? { kind, id, from: 0n, to: world.now } : { kind, id };
    const code = world.fork().send(ASSESSOR, { ...recall(kind, id), source, certificates: [certificate] });
    if (code !== OK)
      yield { outcome: `a certifier cannot recall a ${kind} that it has certified (${code})`, details: id };
  }
}

/** Tries the assessor's rights on everything that an attack has moved. */
export function* assessors({ attacks, isOver }: Deal): Iterable<Violation> {
  for (const { before, after } of isOver ? [] : attacks) {
    const moved = [...after.view.assets.values()].filter(({ id, owner, assembly }) => {
      const earlier = before.view.assets.get(id);
      return earlier !== undefined && (earlier.owner !== owner || earlier.assembly !== assembly);
    });
    for (const asset of sample(moved)) yield* checkAsset(after, asset);
  }
}
