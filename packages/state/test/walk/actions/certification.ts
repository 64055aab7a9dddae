import { DAY, Duration, type Id, Nanos, Quantity } from "@touchmark/core";
import { hasRole, machines } from "@touchmark/engine";
import type { Op } from "../../../src/ledger/ledger.ts";
import type { certificationModule } from "../../../src/modules/certification/module.ts";
import { certificates } from "../../../src/records/certificates.ts";
import {
  type Accreditation,
  accreditations,
  assessors,
  audits,
  OFFICES,
  type Office,
  type Programme,
  programmes,
  type Standard,
  standards,
  usedCapacity,
} from "../../../src/records/certification.ts";
import { type ActionTable, type Entry, isSame, type WalkAction, type World } from "../world.ts";
import { CLASSES, lotWith, UNIT } from "./materials.ts";

type ProgrammeEntry = Entry<Id<"prog">, Programme>;

function standardWith(world: World, ...statuses: readonly Standard["status"][]) {
  return world.pickLikely(standards, (it) => statuses.includes(it.status));
}

/** Picks a participant with an active accreditation for one of these offices under the standard. */
export function accreditedHolder(
  world: World,
  standard: Id<"stnd">,
  ...offices: readonly Office[]
): Id<"acct"> | undefined {
  const matches = (it: Accreditation) =>
    isSame(it.standard, standard) &&
    offices.includes(it.office) &&
    it.status === "ACTIVE" &&
    world.now <= it.until;
  return world.pickMatching(accreditations, matches)?.[1].holder;
}

/** usually has the company appoint the assessor first, if it has not. */
export function byAssessor(
  world: World,
  company: Id<"acct"> | undefined,
  assessor: Id<"acct">,
  op: Op,
): WalkAction {
  if (company === undefined) return world.by(assessor, op);
  const record = world.find(assessors, { company, assessor });
  const isAppointed = record !== undefined && record.dismissedAt === undefined;
  return isAppointed || world.chance(0.1)
    ? world.by(assessor, op)
    : world.by(company, { kind: "assessor.appoint", assessor });
}

function bodyOf(world: World, standard: Id<"stnd">): Id<"acct"> {
  return world.find(standards, standard)?.body ?? world.anyParticipant();
}

function publishStandard(world: World): WalkAction {
  const code = `ISO ${9_000 + world.prng.below(12)}`;
  const auditMaxAge = Duration.of(BigInt(world.prng.between(1, 200)) * DAY);
  return world.by(world.withRole("standards"), {
    kind: "standard.publish",
    code,
    version: world.prng.between(1, 20),
    digest: world.digest(),
    auditMaxAge,
  });
}

function canHoldOffice(world: World, holder: Id<"acct">, office: Office): boolean {
  return office === "lab" || hasRole(world.participant(holder), office, world.now);
}

function accreditation(world: World): WalkAction | undefined {
  const found = standardWith(world, "CURRENT", "SUPERSEDED");
  if (found === undefined) return undefined;
  const [standard, { body }] = found;
  const offices = OFFICES.filter((it) => accreditedHolder(world, standard, it) === undefined);
  const office = world.pick(offices.length > 0 && world.chance(0.7) ? offices : OFFICES);
  const candidate = office === "lab" ? world.anyParticipant() : world.withRole(office);
  const holder =
    canHoldOffice(world, candidate, office) || world.chance(0.2) ? candidate : world.anyParticipant();
  const until = world.chance(0.7)
    ? world.after(BigInt(world.prng.between(100, 1_000)) * DAY)
    : world.deadline(world.parameter("accreditationMax"));
  return world.by(body, { kind: "accreditation.grant", standard, holder, office, until });
}

function byStandardsBody(
  world: World,
  matches: (it: Accreditation) => boolean,
  op: (id: Id<"accr">) => WalkAction["op"],
): WalkAction | undefined {
  const found = world.pickLikely(accreditations, matches);
  return found && world.by(bodyOf(world, found[1].standard), op(found[0]));
}

function applyForProgramme(world: World): WalkAction | undefined {
  const isReady = ({ status }: Standard, id: Id<"stnd">) =>
    status === "CURRENT" && accreditedHolder(world, id, "auditor") !== undefined;
  const found = world.pickLikely(standards, isReady);
  if (found === undefined) return undefined;
  const maxTerm = world.parameter("programmeMax");
  const from = world.chance(0.7) ? world.now : world.deadline(maxTerm);
  const to = world.chance(0.9)
    ? Nanos.of(from + BigInt(world.prng.between(1, 400)) * DAY)
    : world.deadline(maxTerm);
  return world.by(world.withRole("supplier"), {
    kind: "programme.apply",
    standard: found[0],
    class: world.pick(CLASSES),
    unit: UNIT,
    capacity: world.quantityNear(world.pick([500, 2_000, 100_000])),
    from,
    to,
  });
}

/** Whether the application can still be certified. */
function isUndecided(world: World, { status, lapsesAt, to }: Programme): boolean {
  return status === "APPLIED" && world.now <= lapsesAt && world.now < to;
}

function recordAudit(world: World): WalkAction | undefined {
  const isLive = (it: Programme) =>
    it.status === "ACTIVE" || it.status === "SUSPENDED" || isUndecided(world, it);
  const isReady = (it: Programme) =>
    isLive(it) && accreditedHolder(world, it.standard, "auditor") !== undefined;
  const found = world.pickLikely(programmes, isReady);
  if (found === undefined) return undefined;
  const auditor = accreditedHolder(world, found[1].standard, "auditor") ?? world.withRole("auditor");
  const verdict = world.chance(0.75) ? "PASS" : "FAIL";
  return byAssessor(world, found[1].producer, auditor, {
    kind: "audit.record",
    programme: found[0],
    verdict,
    digest: world.digest(),
  });
}

/** The programme's newest passed audit. Sometimes a failed audit, or an audit of any programme. */
function auditFor(world: World, id: Id<"prog">): Id<"audt"> | undefined {
  const all = world.all(audits);
  const own = all.filter(([, it]) => isSame(it.programme, id)).sort(([, a], [, b]) => (a.at < b.at ? 1 : -1));
  const passed = own.filter(([, it]) => it.verdict === "PASS");
  if (all.length > 0 && world.chance(0.08)) return world.pick(all)[0];
  const failed = own.filter(([, it]) => it.verdict === "FAIL");
  return (world.chance(0.75) || failed.length === 0 ? passed : failed)[0]?.[0];
}

function certifyProgramme(world: World): WalkAction | undefined {
  const isReady = (it: Programme, id: Id<"prog">) =>
    isUndecided(world, it) &&
    auditFor(world, id) !== undefined &&
    world.find(standards, it.standard)?.status === "CURRENT" &&
    accreditedHolder(world, it.standard, "certifier") !== undefined;
  const found = world.pickLikely(programmes, isReady);
  const audit = found && auditFor(world, found[0]);
  if (found === undefined || audit === undefined) return undefined;
  const certifier = accreditedHolder(world, found[1].standard, "certifier") ?? world.withRole("certifier");
  return byAssessor(world, found[1].producer, certifier, {
    kind: "programme.certify",
    programme: found[0],
    audit,
  });
}

/** Picks the programme's certifier or its standards body. */
function overseer(world: World, [, { certifier, standard }]: ProgrammeEntry): Id<"acct"> {
  const body = bodyOf(world, standard);
  return certifier !== undefined && world.chance(0.7) ? certifier : body;
}

function amendProgramme(world: World): WalkAction | undefined {
  const found = world.pickLikely(programmes, (it) => it.status === "ACTIVE" || it.status === "SUSPENDED");
  if (found === undefined) return undefined;
  const [programme, { capacity }] = found;
  const used = world.find(usedCapacity, programme) ?? 0;
  const audit = auditFor(world, programme);
  const isIncrease = audit !== undefined && world.chance(0.6);
  const next = isIncrease
    ? capacity + world.prng.between(1, 1_000)
    : world.near(world.pick([used, capacity]));
  return world.by(overseer(world, found), {
    kind: "programme.amend",
    programme,
    capacity: Quantity.of(Math.min(next, Quantity.max)),
    audit: isIncrease || world.chance(0.3) ? audit : undefined,
  });
}

function byOverseer(
  world: World,
  status: Programme["status"],
  op: (id: Id<"prog">) => WalkAction["op"],
): WalkAction | undefined {
  const found = world.pickLikely(programmes, (it) => it.status === status);
  if (found === undefined) return undefined;
  const { suspendedBy } = found[1];
  const by =
    status === "SUSPENDED" && suspendedBy !== undefined && world.chance(0.8)
      ? suspendedBy
      : overseer(world, found);
  return world.by(by, op(found[0]));
}

function certificate(world: World): WalkAction | undefined {
  const isReady = ({ status }: Standard, id: Id<"stnd">) =>
    status !== "WITHDRAWN" && accreditedHolder(world, id, "lab", "certifier") !== undefined;
  const found = world.pickLikely(standards, isReady);
  if (found === undefined) return undefined;
  const lot = lotWith(world, world.pick(["OPEN", "OPEN", "IN_TRANSIT"]));
  const machine = world.pickLikely(machines, (it) => it.status === "ACTIVE");
  const subjects = [
    ...(lot === undefined ? [] : [{ kind: "lot", id: lot[0] } as const]),
    ...(machine === undefined || world.chance(0.6) ? [] : [{ kind: "machine", id: machine[0] } as const]),
    ...(world.chance(0.05) ? [{ kind: "unit", id: world.unknownId("unit") } as const] : []),
  ];
  if (subjects.length === 0) return undefined;
  const issuer = accreditedHolder(world, found[0], "lab", "certifier") ?? world.anyParticipant();
  const value = { code: "melt", value: world.prng.between(-500, 500), unit: "C" };
  const subject = world.pick(subjects);
  return byAssessor(world, (subject.kind === "lot" ? lot : machine)?.[1].owner, issuer, {
    kind: "certificate.issue",
    subject,
    standard: found[0],
    verdict: world.chance(0.8) ? "PASS" : "FAIL",
    values: world.pick([[], [value], [value], [value, value]]),
    digest: world.digest(),
    until: world.chance(0.5) ? world.deadline(200n * DAY) : undefined,
    encryptionKey: world.chance(0.1) ? world.prng.bytes(32) : undefined,
  });
}

export const certificationActions: ActionTable<keyof (typeof certificationModule)["operations"]> = {
  "standard.publish": [0.5, publishStandard],
  "standard.supersede": [
    0.5,
    (world) => {
      const found = standardWith(world, "CURRENT");
      if (found === undefined) return undefined;
      const [standard, { body, version }] = found;
      const auditMaxAge = Duration.of(BigInt(world.prng.between(1, 300)) * DAY);
      const next = Math.min(version + world.pick([1, 1, 5, 0]), Number.MAX_SAFE_INTEGER);
      return world.by(body, {
        kind: "standard.supersede",
        standard,
        version: next,
        digest: world.digest(),
        auditMaxAge,
      });
    },
  ],
  "standard.withdraw": [
    0.2,
    (world) => {
      const found = standardWith(world, "CURRENT", "SUPERSEDED", "SUPERSEDED");
      return found && world.by(found[1].body, { kind: "standard.withdraw", standard: found[0] });
    },
  ],
  "accreditation.grant": [4, accreditation],
  "accreditation.suspend": [
    1,
    (world) =>
      byStandardsBody(
        world,
        (it) => it.status === "ACTIVE",
        (id) => ({
          kind: "accreditation.suspend",
          accreditation: id,
          reason: world.digest(),
        }),
      ),
  ],
  "accreditation.reinstate": [
    2,
    (world) =>
      byStandardsBody(
        world,
        (it) => it.suspendedAt !== undefined && it.status !== "REVOKED",
        (id) => ({
          kind: "accreditation.reinstate",
          accreditation: id,
        }),
      ),
  ],
  "accreditation.revoke": [
    0.7,
    (world) =>
      byStandardsBody(
        world,
        (it) => it.status !== "REVOKED",
        (id) => ({
          kind: "accreditation.revoke",
          accreditation: id,
          reason: world.digest(),
        }),
      ),
  ],
  "assessor.appoint": [
    0.5,
    (world) =>
      world.by(world.anyParticipant(), { kind: "assessor.appoint", assessor: world.withRole("certifier") }),
  ],
  "assessor.dismiss": [
    0.5,
    (world) => {
      const [key] = world.pickLikely(assessors, (it) => it.dismissedAt === undefined) ?? [];
      return key && world.by(key.company, { kind: "assessor.dismiss", assessor: key.assessor });
    },
  ],
  "programme.apply": [3, applyForProgramme],
  "audit.record": [4, recordAudit],
  "programme.certify": [5, certifyProgramme],
  "programme.amend": [2, amendProgramme],
  "programme.suspend": [
    1,
    (world) => {
      const status = world.chance(0.8) ? "ACTIVE" : "SUSPENDED";
      return byOverseer(world, status, (programme) => ({
        kind: "programme.suspend",
        programme,
        reason: world.digest(),
      }));
    },
  ],
  "programme.reinstate": [
    2,
    (world) => byOverseer(world, "SUSPENDED", (programme) => ({ kind: "programme.reinstate", programme })),
  ],
  "programme.revoke": [
    0.5,
    (world) =>
      byOverseer(world, "ACTIVE", (programme) => ({
        kind: "programme.revoke",
        programme,
        reason: world.digest(),
      })),
  ],
  "certificate.issue": [6, certificate],
  "certificate.revoke": [
    1,
    (world) => {
      const found = world.pickLikely(certificates, (it) => it.revokedBy === undefined);
      if (found === undefined) return undefined;
      const [id, { issuer, standard }] = found;
      const by = world.chance(0.7) ? issuer : bodyOf(world, standard);
      return world.by(by, { kind: "certificate.revoke", certificate: id, reason: world.digest() });
    },
  ],
};
