import { bytesToHex, DAY, type Id, Nanos } from "@touchmark/core";
import { balances, type StateView } from "@touchmark/engine";
import { codeUseDigest } from "../../../src/modules/recalls/codes.ts";
import type { recallsModule } from "../../../src/modules/recalls/module.ts";
import { certificates } from "../../../src/records/certificates.ts";
import { designs, designVersions } from "../../../src/records/designs.ts";
import { jobs } from "../../../src/records/fabrication.ts";
import { lotProducers, lots } from "../../../src/records/materials.ts";
import {
  isQualityCause,
  type RecallSource,
  type Remedy,
  recalls,
  remedies,
  remedyOffers,
  scratchCodes,
} from "../../../src/records/recalls.ts";
import { holdersOf, type Unit, units } from "../../../src/records/units.ts";
import {
  acknowledgementOfUnit,
  hasReachedUnit,
  isAffected,
} from "../../../src/shared/digital-thread/unit-warnings.ts";
import { countsOf } from "../../../src/shared/warnings/marks.ts";
import { signerOf } from "../keys.ts";
import { type ActionTable, isSame, type WalkAction, type World } from "../world.ts";

function viewOf(world: World): StateView {
  return { get: world.find.bind(world) };
}

/** The acknowledgement for a sale or installation. It is sometimes missing. */
export function acknowledgementOf(
  world: World,
  unit: Id<"unit">,
): { readonly acknowledged?: number | undefined } {
  const view = viewOf(world);
  return isAffected(view, unit) && world.chance(0.6)
    ? { acknowledged: acknowledgementOfUnit(view, unit) }
    : {};
}

/** The acknowledgement for a job's lots, if they have marks. It is sometimes missing. */
export function recallsOfLots(world: World, used: readonly { readonly lot: Id<"lot"> }[]) {
  const marks = used.reduce(
    (sum, { lot: id }) => sum + countsOf(viewOf(world), { kind: "lot", id }).added,
    0,
  );
  return marks > 0 && world.chance(0.8) ? marks : undefined;
}

function openBy(
  world: World,
  issuer: Id<"acct"> | undefined,
  source: RecallSource,
  own: readonly Id<"cert">[] = [],
): WalkAction | undefined {
  const op = { kind: "recall.open", source, reason: "Defect", notice: undefined, certificates: own } as const;
  return issuer && world.by(issuer, op);
}

function openCertified(world: World): WalkAction | undefined {
  const [id, { subject, issuer } = { subject: undefined, issuer: undefined }] =
    world.pickMatching(certificates, (it) => it.subject.kind === "lot") ?? [];
  return id && subject?.kind === "lot" ? openBy(world, issuer, subject, [id]) : undefined;
}

function open(world: World): WalkAction | undefined {
  if (world.chance(0.1)) return openCertified(world);
  const [id, unit] = world.pickLikely(units, (it) => it.royalty === "PAID") ?? [];
  const job = unit && world.find(jobs, unit.job);
  if (id === undefined || unit === undefined || job === undefined) return undefined;
  const design = world.find(designVersions, unit.version)?.design;
  const lot = job.lots[0]?.lot;
  const origin = lot && (world.find(lots, lot)?.parents[0] ?? lot);
  const period = { from: world.pick([Nanos.of(0n), world.after(-DAY)]), to: world.now };
  const sameMaker = world.all(jobs).filter(([, it]) => isSame(it.maker, unit.maker));
  return world.pick([
    openBy(world, unit.maker, { kind: "units", ids: [id] }),
    openBy(world, unit.maker, { kind: "units", ids: [id] }),
    openBy(world, unit.maker, { kind: "job", id: unit.job }),
    openBy(world, unit.maker, { kind: "jobs", ids: sameMaker.map(([key]) => key) }),
    job.machine && openBy(world, unit.maker, { kind: "machine", id: job.machine, ...period }),
    openBy(world, design && world.find(designs, design)?.owner, { kind: "version", id: unit.version }),
    origin && openBy(world, world.find(lotProducers, origin)?.[0], { kind: "lot", id: origin }),
  ]);
}

/** Few walks would otherwise sell or install an affected unit. */
function passOnAffected(world: World): WalkAction | undefined {
  const found = world.pickMatching(units, (it, id) => it.status === "LIVE" && isAffected(viewOf(world), id));
  if (found?.[1].owner === undefined) return undefined;
  const [unit, { owner, offer }] = found;
  const acknowledgement = acknowledgementOf(world, unit);
  if (offer !== undefined)
    return world.by(offer.to, {
      kind: "unit.accept",
      unit,
      what: offer.what,
      price: offer.price,
      ...acknowledgement,
    });
  const isAssembly = (it: Unit, id: Id<"unit">) =>
    (it.status === "LIVE" || it.status === "MADE") && isSame(it.owner, owner) && !isSame(id, unit);
  const into = world.pickMatching(units, isAssembly)?.[0];
  if (into !== undefined)
    return world.by(owner, { kind: "unit.install", unit, into, slot: "recalled", ...acknowledgement });
  const terms = { to: world.otherThan(owner), price: undefined, until: world.after(100n * DAY) };
  return world.by(owner, { kind: "unit.offer", unit, what: "ownership", ...terms });
}

/** Usually an open one. Nobody has the key of a quality notice's issuer. */
export function pickRecall(world: World) {
  const found = world.pickLikely(recalls, (it) => it.status === "OPEN" && !isQualityCause(it.cause));
  return found && isQualityCause(found[1].cause) ? undefined : found;
}

/** An open recall and a unit that it has usually reached. */
function target(world: World) {
  const [recall, record] = pickRecall(world) ?? [];
  if (recall === undefined || record === undefined) return undefined;
  const isWanted = (_: Unit, id: Id<"unit">) =>
    hasReachedUnit(viewOf(world), recall, id) &&
    (!world.find(remedies, { recall, unit: id }) || world.chance(0.3));
  const unit = world.pickLikely(units, isWanted)?.[0];
  const own = world.pickLikely(balances, (it, key) => it.free > 0 && isSame(key.account, record.issuer));
  const refund: Remedy = {
    kind: "refund",
    currency: own?.[0].currency ?? world.currency(),
    amount: world.amountNear(9),
  };
  return unit && { recall, unit, issuer: record.issuer, refund };
}

function requestRefund(world: World): WalkAction | undefined {
  const found = target(world);
  const record = found && world.find(units, found.unit);
  if (found === undefined || record === undefined) return undefined;
  const op = { kind: "recall.requestRefund", recall: found.recall, unit: found.unit } as const;
  return world.by(holdersOf(viewOf(world), record).owner, op);
}

function offerRemedy(world: World): WalkAction | undefined {
  const found = target(world);
  if (found === undefined) return undefined;
  const { recall, unit, issuer, refund } = found;
  const own = world.pickMatching(units, (it) => it.status === "LIVE" && isSame(it.owner, issuer))?.[0];
  const spare = world.chance(0.3) ? unit : own;
  const repair = { kind: "repair", report: world.digest() } as const;
  const remedy =
    world.pick<Remedy | undefined>([refund, repair, spare && { kind: "replacement", unit: spare }]) ?? repair;
  const until = world.deadline(world.parameter("deadlineMax"));
  return world.by(issuer, { kind: "recall.offerRemedy", recall, unit, remedy, until });
}

function acceptRemedy(world: World): WalkAction | undefined {
  const offer = world.chance(0.7) ? world.pickLikely(remedyOffers, (it) => world.now <= it.until) : undefined;
  const claim = target(world);
  const [key, remedy] = offer === undefined ? [claim, claim?.refund] : [offer[0], offer[1].remedy];
  const unit = key && world.find(units, key.unit);
  if (key === undefined || remedy === undefined || unit === undefined) return undefined;
  const op = { kind: "recall.acceptRemedy", recall: key.recall, unit: key.unit, remedy } as const;
  return world.by(holdersOf(viewOf(world), unit).owner, op);
}

function codeOf(unit: Id<"unit">) {
  return signerOf(`code of ${bytesToHex(unit)}`);
}

function byMaker(world: World, op: (unit: Id<"unit">) => WalkAction["op"]): WalkAction | undefined {
  const found = world.pickLikely(units, (it) => isSame(it.owner, it.maker) && it.status !== "SCRAPPED");
  return found && world.by(found[1].maker, op(found[0]));
}

function useCode(world: World): WalkAction | undefined {
  const unit = world.pickMatching(scratchCodes, (it) => it.firstUse === undefined || world.chance(0.3))?.[0];
  if (unit === undefined) return undefined;
  const use = { unit, nonce: world.prng.bytes(16), country: world.pick([undefined, "DE"]) };
  const signature = (world.chance(0.8) ? codeOf(unit) : signerOf("guess")).sign(
    codeUseDigest(world.chain, use),
  );
  return world.by(world.anyParticipant(), { kind: "code.use", ...use, signature });
}

export const recallActions: ActionTable<keyof (typeof recallsModule)["operations"]> = {
  "recall.open": [6, (world) => (world.chance(0.5) ? passOnAffected(world) : undefined) ?? open(world)],
  "recall.withdraw": [
    1,
    (world) => {
      const found = pickRecall(world);
      return found && world.by(found[1].issuer, { kind: "recall.withdraw", recall: found[0] });
    },
  ],
  "certificate.accept": [
    1,
    (world) => {
      const [certificate, record] = world.pickMatching(certificates, (it) => it.subject.kind === "lot") ?? [];
      const producer =
        record?.subject.kind === "lot" ? world.find(lotProducers, record.subject.id)?.[0] : undefined;
      return certificate && producer && world.by(producer, { kind: "certificate.accept", certificate });
    },
  ],
  "recall.requestRefund": [4, requestRefund],
  "recall.offerRemedy": [9, offerRemedy],
  "recall.acceptRemedy": [9, acceptRemedy],
  "code.register": [
    2,
    (world) => byMaker(world, (unit) => ({ kind: "code.register", unit, key: codeOf(unit).publicKey })),
  ],
  "code.use": [3, useCode],
  "unit.assignMarket": [
    1,
    (world) => byMaker(world, (unit) => ({ kind: "unit.assignMarket", unit, market: "EU" })),
  ],
};
