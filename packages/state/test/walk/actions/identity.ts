import { DAY, equalBytes, type Id, must, type Nanos } from "@touchmark/core";
import { registry } from "../../../src/modules/all.ts";
import { hasRole } from "../../../src/modules/identity/guards.ts";
import { firstKeyBinding, recoveryKeyBinding } from "../../../src/modules/identity/key-registry.ts";
import type { identityModule } from "../../../src/modules/identity/module.ts";
import { consentDigest } from "../../../src/modules/identity/participants.ts";
import {
  credentials,
  delegations,
  type Participant,
  participants,
  type Role,
  type Scope,
  sessions,
} from "../../../src/records/identity.ts";
import { balances, currencies } from "../../../src/records/payments.ts";
import { signerOfKey } from "../keys.ts";
import { type Deed, type Deeds, isSame, type World } from "../world.ts";
import { machineDeeds } from "./machines.ts";

const BY_REGISTRAR: readonly Role[] = [
  "designer",
  "maker",
  "supplier",
  "supplier",
  "carrier",
  "financier",
  "auditor",
];

/** More than so many, and most of them would be there for nothing. */
const PEOPLE_MAX = 60;

function registration(world: World): Deed {
  const isByItself = world.chance(0.3) || world.all(participants).length > PEOPLE_MAX;
  // Now and then one legal person has two names.
  const twin = world.participant(world.anybody()).legalDigest;
  const legalDigest = world.chance(0.1) ? twin : world.digest();
  const registrar = world.withRole("registrar");
  const signer = world.newKey();
  const serves = firstKeyBinding(legalDigest, isByItself ? undefined : registrar);
  const { key, proof } = world.proven(signer, "participant", serves);
  const op = {
    kind: "participant.register",
    key,
    proof,
    legalDigest,
    name: undefined,
    country: "DE",
  } as const;
  return isByItself ? { sender: key, op } : world.by(registrar, op);
}

function some(world: World, holds: (it: Participant, id: Id<"acct">) => boolean): Id<"acct"> | undefined {
  return world.mostly(participants, holds)?.[0];
}

function byRegistrar(
  world: World,
  id: Id<"acct"> | undefined,
  op: (id: Id<"acct">) => Deed["op"],
): Deed | undefined {
  return id === undefined ? undefined : world.by(world.withRole("registrar"), op(id));
}

/** By the registrar of its own. */
function byItsRegistrar(
  world: World,
  id: Id<"acct"> | undefined,
  op: (id: Id<"acct">) => Deed["op"],
): Deed | undefined {
  const registrar = id === undefined ? undefined : world.participant(id).registrar;
  return id === undefined || registrar === undefined ? undefined : world.by(registrar, op(id));
}

function withdrawal(world: World): Deed | undefined {
  const given = world
    .all(participants)
    .flatMap(([id, { roles }]) =>
      roles.flatMap((it) => (it.by === undefined ? [] : [{ participant: id, role: it.role, by: it.by }])),
    );
  if (given.length === 0) return undefined;
  const { participant, role, by } = world.pick(given);
  return world.by(by, { kind: "participant.withdraw", participant, role });
}

function affiliation(world: World): Deed {
  const participant = world.anybody();
  const other = world.otherThan(participant);
  const until = world.deadline(7n * DAY);
  const asked = signerOfKey(world.keyOf(other));
  const consent = { until, signature: asked.sign(consentDigest(world.chain, participant, other, until)) };
  const op = { kind: "participant.affiliate", participant, other } as const;
  return world.chance(0.8)
    ? world.by(participant, { ...op, consent })
    : world.by(world.withRole("registrar"), { ...op, consent: undefined });
}

function separation(world: World): Deed | undefined {
  const participant = some(world, (it) => it.affiliates.length > 0);
  const [other] = participant === undefined ? [] : world.participant(participant).affiliates;
  if (participant === undefined || other === undefined) return undefined;
  return world.by(world.withRole("registrar"), { kind: "participant.separate", participant, other });
}

function rotation(world: World): Deed {
  const cold = world.chance(0.2) ? world.some(participants, (it) => it.recoveryKey !== undefined) : undefined;
  const id = cold === undefined ? world.anybody() : cold[0];
  const sender = cold?.[1].recoveryKey ?? world.keyOf(id);
  return { sender, op: { kind: "participant.rotate", ...world.newKeyFor("participant", id) } };
}

/** One of those that may have any: objections are by any key that this participant has. */
function objection(world: World): Deed | undefined {
  const id = some(world, (it) => it.recovery !== undefined || it.pendingRecoveryKey !== undefined);
  if (id === undefined) return undefined;
  const { key, previousKey, recoveryKey, recovery } = world.participant(id);
  const keys = [key, previousKey, recoveryKey].filter((it) => it !== undefined);
  // The cold key's objection ends a second stage, and nobody else's does.
  const sender =
    recovery?.second !== undefined && recoveryKey !== undefined && world.chance(0.7)
      ? recoveryKey
      : world.pick(keys);
  const to = recovery === undefined || world.chance(0.1) ? "recoveryKey" : "recovery";
  return { sender, op: { kind: "participant.object", to } };
}

function beginning(world: World): Deed {
  const isFree = (it: Participant) =>
    it.recovery === undefined &&
    it.status !== "CLOSED" &&
    (it.recoveryBarredUntil === undefined || world.now > it.recoveryBarredUntil);
  const participant = some(world, isFree) ?? world.anybody();
  const op = {
    kind: "participant.recover",
    participant,
    ...world.newKeyFor("participant", participant),
  } as const;
  return world.by(world.withRole("registrar"), op);
}

function second(world: World): Deed | undefined {
  const participant = some(world, (it) => it.recovery?.objected === true && it.recovery.second === undefined);
  const its = participant === undefined ? undefined : world.participant(participant).recovery;
  if (participant === undefined || its === undefined) return undefined;
  const another = world.some(
    participants,
    (it, id) =>
      it.status === "VERIFIED" && hasRole(it, "registrar", world.now) && !equalBytes(id, its.registrar),
  );
  const key = world.chance(0.95) ? its.key : world.keyOf(participant);
  return world.by(another?.[0] ?? its.registrar, { kind: "participant.recoverSecond", participant, key });
}

function closing(world: World): Deed {
  const isFree = (it: Participant) =>
    it.status === "VERIFIED" &&
    it.openObjects === 0 &&
    it.balances === 0 &&
    it.dependents === 0 &&
    it.roles.length === 0;
  const id = some(world, isFree) ?? world.anybody();
  return world.by(id, { kind: "participant.close" });
}

/** Operations that whoever has a session or a delegation mostly has it for. */
const DAILY = /^(?:pay|lot|programme|audit|certificate|machine|accreditation|standard)\./;

function scope(world: World): Scope {
  const daily = registry.operations.filter((it) => DAILY.test(it.name)).map((it) => it.number);
  const any = registry.operations.map((it) => it.number);
  const count = world.prng.between(1, 32);
  const ops = world.chance(0.97)
    ? world.prng.shuffle(world.chance(0.9) ? daily : any).slice(0, count)
    : [520, 520];
  const limits = world
    .all(currencies)
    .filter(() => world.chance(0.7))
    .map(([currency]) => ({ currency, left: world.pick([0, 30, 100, 1_000]) }));
  const objects = world.chance(0.15)
    ? [
        world.noId("lot"),
        ...world
          .all(sessions)
          .slice(0, 3)
          .map(([id]) => id),
      ]
    : undefined;
  return { ops, objects, limits: limits.slice(0, 16), until: world.deadline(world.parameter("sessionMax")) };
}

/** Mostly one that has something to spend. */
function grantor(world: World): Id<"acct"> {
  const rich = world.some(balances, ({ free }) => free > 0);
  return rich === undefined || world.chance(0.4) ? world.anybody() : rich[0].account;
}

function sessionGrant(world: World): Deed {
  const of = grantor(world);
  return world.by(of, { kind: "session.grant", ...scope(world), ...world.newKeyFor("session", of) });
}

function sessionRevoked(world: World): Deed | undefined {
  const found = world.mostly(sessions, (it) => !it.revoked);
  if (found === undefined) return undefined;
  const [session, { grantor: of, key }] = found;
  const op = { kind: "session.revoke", session } as const;
  return world.chance(0.4) ? { sender: key, op } : world.by(of, op);
}

function delegationOffer(world: World): Deed {
  const from = grantor(world);
  return world.by(from, { kind: "delegation.offer", to: world.otherThan(from), ...scope(world) });
}

function delegationAccept(world: World): Deed | undefined {
  const found = world.mostly(delegations, (it) => !it.accepted && world.now <= it.until);
  if (found === undefined) return undefined;
  const [{ from, to }, { id }] = found;
  return world.by(to, {
    kind: "delegation.accept",
    from,
    delegation: world.chance(0.97) ? id : world.noId("dlgt"),
  });
}

function delegationRevoke(world: World): Deed | undefined {
  const all = world.all(delegations);
  if (all.length === 0) return undefined;
  const [{ from, to }] = world.pick(all);
  return world.by(world.pick([from, to]), { kind: "delegation.revoke", from, to });
}

const CREDENTIAL_ISSUERS: readonly Role[] = ["registrar", "certifier", "standards", "auditor"];

function credentialIssue(world: World): Deed {
  const issuer = world.withRole(world.pick(CREDENTIAL_ISSUERS));
  const until: Nanos | undefined = world.chance(0.5) ? world.deadline(100n * DAY) : undefined;
  const said = { subject: world.otherThan(issuer), type: "training", digest: world.digest(), until };
  return world.by(issuer, { kind: "credential.issue", ...said });
}

function credentialRevoke(world: World): Deed | undefined {
  const found = world.mostly(
    credentials,
    (it) => it.status === "VALID" && (it.until === undefined || world.now <= it.until),
  );
  return found && world.by(found[1].issuer, { kind: "credential.revoke", credential: found[0] });
}

function reinstatement(world: World): Deed | undefined {
  const id = some(world, (it) => it.suspendedUntil !== undefined);
  return byItsRegistrar(world, id, (participant) => ({ kind: "participant.reinstate", participant }));
}

/** Nobody is suspended that a walk can't do without. */
function isSuspendable(world: World, it: Participant, id: Id<"acct">): boolean {
  const isBarred = it.suspensionBarredUntil !== undefined && world.now <= it.suspensionBarredUntil;
  return it.status === "VERIFIED" && it.registrar !== undefined && !isSame(it.registrar, id) && !isBarred;
}

/** Participants, their keys, sessions, delegations, credentials; machines are in a file of their own. */
export const identityDeeds: Deeds<keyof (typeof identityModule)["operations"]> = {
  ...machineDeeds,
  "participant.register": [2, registration],
  "participant.verify": [
    2,
    (world) =>
      byRegistrar(
        world,
        some(world, (it) => it.status === "UNVERIFIED"),
        (participant) => ({ kind: "participant.verify", participant }),
      ),
  ],
  "participant.grant": [
    2,
    (world) =>
      byRegistrar(world, world.anybody(), (participant) => ({
        kind: "participant.grant",
        participant,
        role: world.chance(0.97) ? world.pick(BY_REGISTRAR) : "issuer",
        until: world.chance(0.3) ? world.deadline(300n * DAY) : undefined,
      })),
  ],
  "participant.withdraw": [0.5, withdrawal],
  "participant.affiliate": [0.7, affiliation],
  "participant.separate": [0.7, separation],
  "participant.suspend": [
    1,
    (world) =>
      byItsRegistrar(
        world,
        some(world, (it, id) => isSuspendable(world, it, id)),
        (participant) => ({
          kind: "participant.suspend",
          participant,
        }),
      ),
  ],
  "participant.reinstate": [1, reinstatement],
  "participant.rotate": [1.5, rotation],
  "participant.setRecoveryKey": [
    1,
    (world) => {
      const id = must(
        some(world, (it) => it.pendingRecoveryKey === undefined && it.recovery === undefined) ??
          world.anybody(),
        "one",
      );
      return world.by(id, {
        kind: "participant.setRecoveryKey",
        ...world.newKeyFor("participant", recoveryKeyBinding(id)),
      });
    },
  ],
  "participant.recover": [1, beginning],
  "participant.object": [1.5, objection],
  "participant.recoverSecond": [1.5, second],
  "participant.close": [0.5, closing],
  "session.grant": [2, sessionGrant],
  "session.revoke": [1, sessionRevoked],
  "delegation.offer": [1.5, delegationOffer],
  "delegation.accept": [2, delegationAccept],
  "delegation.revoke": [0.5, delegationRevoke],
  "credential.issue": [1, credentialIssue],
  "credential.revoke": [0.7, credentialRevoke],
};
