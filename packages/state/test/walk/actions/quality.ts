import { accreditations, assessors } from "../../../src/records/certification.ts";
import { lots } from "../../../src/records/materials.ts";
import {
  isResolved,
  type MarkDecision,
  OWNER_DECISIONS,
  qualitySources,
  recallMarks,
  recalls,
} from "../../../src/records/recalls.ts";
import type { ActionTable, WalkAction, World } from "../world.ts";
import { lotWith } from "./materials.ts";

function failedLot(
  world: World,
  matches: (decision: MarkDecision | undefined, isByLaboratory: boolean) => boolean,
) {
  const found = world.all(recallMarks).flatMap(([{ subject }, { recall: failure, decision }]) => {
    if (subject.kind !== "lot") return [];
    const [record, notice] = [world.find(lots, subject.id), world.find(recalls, failure)];
    if (!record?.left || notice?.cause !== "failure" || !matches(decision, notice.as === "laboratory"))
      return [];
    return [{ lot: subject.id, owner: record.owner, failure, decision }];
  });
  return found.length === 0 ? undefined : world.pick(found);
}

function inspect(world: World): WalkAction | undefined {
  const [kind, digest] = ["lot.inspect", world.digest()] as const;
  const due = failedLot(world, (it) => it === "rework");
  if (due !== undefined && world.chance(0.5))
    return world.by(due.owner, { kind, lot: due.lot, verdict: "PASS", reworked: [due.failure], digest });
  const found = lotWith(world, world.chance(0.25) ? "EXHAUSTED" : "OPEN");
  const verdict = world.pick(["PASS", "FAIL"] as const);
  return found && world.by(found[1].owner, { kind, lot: found[0], verdict, reworked: [], digest });
}

function decide(world: World, found = failedLot(world, (it) => !isResolved(it))): WalkAction | undefined {
  const decision = world.pick(OWNER_DECISIONS);
  return (
    found &&
    world.by(found.owner, {
      kind: "lot.decide",
      lot: found.lot,
      failures: [found.failure],
      decision,
      reason: "Burrs",
    })
  );
}

function failByLaboratory(world: World): WalkAction | undefined {
  const [lot, laboratory] = [
    lotWith(world, "OPEN"),
    world.pickMatching(accreditations, (it) => it.office !== "auditor"),
  ];
  if (lot === undefined || laboratory === undefined) return undefined;
  const [company, assessor] = [lot[1].owner, laboratory[1].holder];
  if (world.find(assessors, { company, assessor }) === undefined)
    return world.by(company, { kind: "assessor.appoint", assessor });
  return world.by(assessor, {
    kind: "certificate.issue",
    subject: { kind: "lot", id: lot[0] },
    standard: laboratory[1].standard,
    verdict: "FAIL",
    values: [],
    digest: world.digest(),
    until: undefined,
    encryptionKey: undefined,
  });
}

/** Takes the next step toward a laboratory's resolution, which independent actions would rarely reach. */
function resolve(world: World): WalkAction | undefined {
  const found = failedLot(world, (it, isByLaboratory) => isByLaboratory && !isResolved(it));
  if (found === undefined) return failByLaboratory(world);
  const { lot, failure, decision } = found;
  if (decision !== "useAsIs" && decision !== "rework") return decide(world, found);
  const laboratory = world.find(qualitySources, failure)?.originator;
  return (
    laboratory &&
    world.by(laboratory, { kind: "lot.resolve", lot, failure, decision, digest: world.digest() })
  );
}

export type QualityOperation = "lot.inspect" | "lot.decide" | "lot.resolve";

export const qualityActions: ActionTable<QualityOperation> = {
  "lot.inspect": [1, inspect],
  "lot.decide": [1, (world) => decide(world)],
  "lot.resolve": [1, resolve],
};
