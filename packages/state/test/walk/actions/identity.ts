import { DAY, Duration, equalBytes, type Id, must, type Nanos } from "@touchmark/core";
import {
  accountUsage,
  auditorGrants,
  balances,
  consentDigest,
  countBalances,
  credentials,
  currencies,
  delegations,
  firstKeyBinding,
  hasRole,
  managedAccounts,
  type Participant,
  participants,
  type Role,
  recoveryKeyBinding,
  type Scope,
  sessions,
} from "@touchmark/engine";
import type { identityModule } from "@touchmark/engine/testing";
import { type Op, registry } from "../../../src/ledger/ledger.ts";
import type { messagesModule } from "../../../src/modules/messages/module.ts";
import type { machinesModule } from "../../../src/modules/production/machines/module.ts";
import { signerOfKey } from "../keys.ts";
import { type ActionTable, isSame, type WalkAction, type World } from "../world.ts";
import { machineActions } from "./machines.ts";

const REGISTRAR_GRANTED_ROLES: readonly Role[] = [
  "designer",
  "maker",
  "supplier",
  "supplier",
  "carrier",
  "financier",
  "auditor",
];

/** Above this many participants, only self-registration is attempted. */
const PARTICIPANTS_MAX = 60;

function registration(world: World): WalkAction {
  const isSelfRegistration = world.chance(0.3) || world.all(participants).length > PARTICIPANTS_MAX;
  // Sometimes register a second participant for the same legal entity.
  const existingDigest = world.participant(world.anyParticipant()).legalDigest;
  const legalDigest = world.chance(0.1) ? existingDigest : world.digest();
  const registrar = world.withRole("registrar");
  const signer = world.newKey();
  const binding = firstKeyBinding(
    { legalDigest, name: undefined, country: "DE" },
    isSelfRegistration ? undefined : registrar,
  );
  const { key, proof } = world.provePossession(signer, "participant", binding);
  const op = {
    kind: "participant.register",
    key,
    proof,
    legalDigest,
    name: undefined,
    country: "DE",
  } as const;
  return isSelfRegistration ? { sender: key, op } : world.by(registrar, op);
}

function admission(world: World): WalkAction | undefined {
  if (world.all(participants).length > PARTICIPANTS_MAX) return undefined;
  const [registrar, digest, country] = [world.withRole("registrar"), world.digest(), "DE"];
  const binding = firstKeyBinding({ legalDigest: digest, name: undefined, country }, registrar);
  const { key, proof } = world.provePossession(world.newKey(), "participant", binding);
  return world.by(registrar, { kind: "participant.admit", key, proof, digest, country });
}

function pickParticipant(
  world: World,
  matches: (it: Participant, id: Id<"acct">) => boolean,
): Id<"acct"> | undefined {
  return world.pickLikely(participants, matches)?.[0];
}

function byRegistrar(
  world: World,
  id: Id<"acct"> | undefined,
  op: (id: Id<"acct">) => WalkAction["op"],
): WalkAction | undefined {
  return id === undefined ? undefined : world.by(world.withRole("registrar"), op(id));
}

/** Builds an operation sent by the participant's own registrar. */
function byItsRegistrar(
  world: World,
  id: Id<"acct"> | undefined,
  op: (id: Id<"acct">) => WalkAction["op"],
): WalkAction | undefined {
  const registrar = id === undefined ? undefined : world.participant(id).registrar;
  return id === undefined || registrar === undefined ? undefined : world.by(registrar, op(id));
}

function withdrawal(world: World): WalkAction | undefined {
  const grants = world
    .all(participants)
    .flatMap(([id, { roles }]) =>
      roles.flatMap((it) => (it.by === undefined ? [] : [{ participant: id, role: it.role, by: it.by }])),
    );
  if (grants.length === 0) return undefined;
  const { participant, role, by } = world.pick(grants);
  return world.by(by, { kind: "participant.withdraw", participant, role });
}

function affiliation(world: World): WalkAction {
  const participant = world.anyParticipant();
  const other = world.otherThan(participant);
  const until = world.deadline(7n * DAY);
  const otherSigner = signerOfKey(world.keyOf(other));
  const consent = {
    until,
    signature: otherSigner.sign(consentDigest(world.chain, participant, other, until)),
  };
  const op = { kind: "participant.affiliate", participant, other } as const;
  return world.chance(0.8)
    ? world.by(participant, { ...op, consent })
    : world.by(world.withRole("registrar"), { ...op, consent: undefined });
}

function separation(world: World): WalkAction | undefined {
  const participant = pickParticipant(world, (it) => it.affiliates.length > 0);
  const [other] = participant === undefined ? [] : world.participant(participant).affiliates;
  if (participant === undefined || other === undefined) return undefined;
  return world.by(world.withRole("registrar"), { kind: "participant.separate", participant, other });
}

function rotation(world: World): WalkAction {
  const withRecoveryKey = world.chance(0.2)
    ? world.pickMatching(participants, (it) => it.recoveryKey !== undefined)
    : undefined;
  const id = withRecoveryKey === undefined ? world.anyParticipant() : withRecoveryKey[0];
  const sender = withRecoveryKey?.[1].recoveryKey ?? world.keyOf(id);
  return { sender, op: { kind: "participant.rotate", ...world.newKeyFor("participant", id) } };
}

/** Objects to a pending recovery or recovery key, using any of the participant's keys. */
function objection(world: World): WalkAction | undefined {
  const id = pickParticipant(world, (it) => it.recovery !== undefined || it.pendingRecoveryKey !== undefined);
  if (id === undefined) return undefined;
  const { key, previousKey, recoveryKey, recovery } = world.participant(id);
  const keys = [key, previousKey, recoveryKey].filter((it) => it !== undefined);
  // Only the recovery key can stop a recovery that a second registrar has confirmed.
  const sender =
    recovery?.second !== undefined && recoveryKey !== undefined && world.chance(0.7)
      ? recoveryKey
      : world.pick(keys);
  const to = recovery === undefined || world.chance(0.1) ? "recoveryKey" : "recovery";
  return { sender, op: { kind: "participant.object", to } };
}

function startRecovery(world: World): WalkAction {
  const isFree = (it: Participant) =>
    it.recovery === undefined &&
    it.status !== "CLOSED" &&
    (it.recoveryBarredUntil === undefined || world.now > it.recoveryBarredUntil);
  const participant = pickParticipant(world, isFree) ?? world.anyParticipant();
  const op = {
    kind: "participant.recover",
    participant,
    ...world.newKeyFor("participant", participant),
  } as const;
  return world.by(world.withRole("registrar"), op);
}

function confirmRecovery(world: World): WalkAction | undefined {
  const participant = pickParticipant(
    world,
    (it) => it.recovery !== undefined && it.recovery.second === undefined,
  );
  const recovery = participant === undefined ? undefined : world.participant(participant).recovery;
  if (participant === undefined || recovery === undefined) return undefined;
  const another = world.pickMatching(
    participants,
    (it, id) =>
      it.status === "VERIFIED" && hasRole(it, "registrar", world.now) && !equalBytes(id, recovery.registrar),
  );
  const key = world.chance(0.95) ? recovery.key : world.keyOf(participant);
  return world.by(another?.[0] ?? recovery.registrar, {
    kind: "participant.recoverSecond",
    participant,
    key,
  });
}

function closeParticipant(world: World): WalkAction {
  const isFree = (it: Participant, key: Id<"acct">) =>
    it.status === "VERIFIED" &&
    Object.values(world.find(accountUsage, key) ?? {}).every((count) => count === 0) &&
    countBalances({ get: (space, at) => world.find(space, at) }, key) === 0 &&
    it.roles.length === 0;
  const id = pickParticipant(world, isFree) ?? world.anyParticipant();
  return world.by(id, { kind: "participant.close" });
}

/** Routine operations, which most generated scopes allow. */
const ROUTINE_OPERATIONS = /^(?:pay|lot|programme|audit|certificate|machine|accreditation|standard)\./;

function scope(world: World): Scope {
  const routine = registry.operations.filter((it) => ROUTINE_OPERATIONS.test(it.name)).map((it) => it.number);
  const any = registry.operations.map((it) => it.number);
  const count = world.prng.between(1, 32);
  const ops = world.chance(0.97)
    ? world.prng.shuffle(world.chance(0.9) ? routine : any).slice(0, count)
    : [520, 520];
  const limits = world
    .all(currencies)
    .filter(() => world.chance(0.7))
    .map(([currency]) => ({ currency, left: world.pick([0, 30, 100, 1_000]) }));
  const objects = world.chance(0.15)
    ? [
        world.unknownId("lot"),
        ...world
          .all(sessions)
          .slice(0, 3)
          .map(([id]) => id),
      ]
    : undefined;
  return { ops, objects, limits: limits.slice(0, 16), until: world.deadline(world.parameter("sessionMax")) };
}

/** Picks a participant to grant a session or delegation, usually one with money. */
function grantor(world: World): Id<"acct"> {
  const funded = world.pickMatching(balances, ({ free }) => free > 0);
  return funded === undefined || world.chance(0.4) ? world.anyParticipant() : funded[0].account;
}

function sessionGrant(world: World): WalkAction {
  const owner = grantor(world);
  return world.by(owner, {
    kind: "session.grant",
    ...scope(world),
    read: undefined,
    ...world.newKeyFor("session", owner),
  });
}

function sessionRevoke(world: World): WalkAction | undefined {
  const found = world.pickLikely(sessions, (it) => !it.revoked);
  if (found === undefined) return undefined;
  const [session, { grantor: owner, key }] = found;
  const op = { kind: "session.revoke", session } as const;
  return world.chance(0.4) ? { sender: key, op } : world.by(owner, op);
}

function delegationOffer(world: World): WalkAction {
  const from = grantor(world);
  return world.by(from, { kind: "delegation.offer", to: world.otherThan(from), ...scope(world) });
}

function inviteViewer(world: World): WalkAction {
  const from = grantor(world);
  return world.by(from, { kind: "delegation.invite", to: world.otherThan(from), ...viewerTerms(world) });
}

function viewerTerms(world: World) {
  const until = world.deadline(100n * DAY);
  return {
    roles: ["viewer"],
    administers: undefined,
    limit: undefined,
    period: Duration.of(DAY),
    until,
  } as const;
}

function appointViewer(world: World): WalkAction {
  const from = grantor(world);
  const device = { ...world.newKeyFor("device", from), keyUntil: world.deadline(DAY) };
  return world.by(from, { kind: "delegation.appoint", ...viewerTerms(world), ...device });
}

type Managed = Readonly<{ company: Id<"acct">; to: Id<"acct">; key: Uint8Array }>;

/** An action of a company on one of its managed accounts. */
function onManaged(opOf: (world: World, account: Managed) => Op) {
  return (world: World): WalkAction | undefined => {
    const found = world.pickMatching(managedAccounts, () => true);
    if (found === undefined) return undefined;
    const [to, { company, devices }] = found;
    return world.by(company, opOf(world, { company, to, key: devices[0]?.key ?? world.digest() }));
  };
}

function decideUnknown(world: World, kind: "approval.approve" | "approval.reject"): WalkAction {
  return world.by(world.anyParticipant(), { kind, approval: world.unknownId("aprq") });
}

function delegationAccept(world: World): WalkAction | undefined {
  const found = world.pickLikely(delegations, (it) => !it.accepted && world.now <= it.until);
  if (found === undefined) return undefined;
  const [{ from, to }, { id }] = found;
  if (world.find(participants, to) === undefined) return undefined;
  return world.by(to, {
    kind: "delegation.accept",
    from,
    delegation: world.chance(0.97) ? id : world.unknownId("dlgt"),
  });
}

function delegationRevoke(world: World): WalkAction | undefined {
  const all = world.all(delegations);
  if (all.length === 0) return undefined;
  const [{ from, to }] = world.pick(all);
  return world.by(world.find(participants, to) ? world.pick([from, to]) : from, {
    kind: "delegation.revoke",
    from,
    to,
  });
}

const CREDENTIAL_ISSUERS: readonly Role[] = ["registrar", "certifier", "standards", "auditor"];

function credentialIssue(world: World): WalkAction {
  const issuer = world.withRole(world.pick(CREDENTIAL_ISSUERS));
  const until: Nanos | undefined = world.chance(0.5) ? world.deadline(100n * DAY) : undefined;
  const fields = { subject: world.otherThan(issuer), type: "training", digest: world.digest(), until };
  return world.by(issuer, { kind: "credential.issue", ...fields });
}

function answerGrant(world: World, kind: "auditor.accept" | "auditor.revoke"): WalkAction | undefined {
  const pair = world.pickMatching(auditorGrants, () => true)?.[0];
  return pair && world.by(pair.auditor, { kind, ...pair });
}

function setServer(world: World): WalkAction {
  const url = world.chance(0.8) ? "https://example.org" : undefined;
  return world.by(world.withRole("registrar"), { kind: "participant.setServer", url });
}

function setMessageKey(world: World): WalkAction {
  const sender = world.anyParticipant();
  const [encryptionKey, orderKey] = [
    new Uint8Array(32).fill(9),
    new Uint8Array(32).fill(world.chance(0.9) ? 7 : 0),
  ];
  const keys = {
    signingKey: world.keyOf(sender),
    encryptionKey,
    orderKey,
    addressKey: orderKey,
    previousSecret: undefined,
  };
  return world.by(sender, { kind: "participant.setMessageKey", ...keys });
}

function credentialRevoke(world: World): WalkAction | undefined {
  const found = world.pickLikely(
    credentials,
    (it) => it.status === "VALID" && (it.until === undefined || world.now <= it.until),
  );
  return found && world.by(found[1].issuer, { kind: "credential.revoke", credential: found[0] });
}

function reinstatement(world: World): WalkAction | undefined {
  const id = pickParticipant(world, (it) => it.suspendedUntil !== undefined);
  return byItsRegistrar(world, id, (participant) => ({ kind: "participant.reinstate", participant }));
}

/** Excludes genesis participants, which the walk depends on. */
function isSuspendable(world: World, it: Participant, id: Id<"acct">): boolean {
  const isBarred = it.suspensionBarredUntil !== undefined && world.now <= it.suspensionBarredUntil;
  return it.status === "VERIFIED" && it.registrar !== undefined && !isSame(it.registrar, id) && !isBarred;
}

export const identityActions: ActionTable<
  | keyof (typeof identityModule)["operations"]
  | keyof (typeof machinesModule)["operations"]
  | keyof (typeof messagesModule)["operations"]
> = {
  ...machineActions,
  "participant.register": [2, registration],
  "participant.admit": [1, admission],
  "participant.verify": [
    2,
    (world) =>
      byRegistrar(
        world,
        pickParticipant(world, (it) => it.status === "UNVERIFIED" || it.status === "ADMITTED"),
        (participant) => ({ kind: "participant.verify", participant }),
      ),
  ],
  "participant.grant": [
    2,
    (world) =>
      byRegistrar(world, world.anyParticipant(), (participant) => ({
        kind: "participant.grant",
        participant,
        role: world.chance(0.97) ? world.pick(REGISTRAR_GRANTED_ROLES) : "issuer",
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
        pickParticipant(world, (it, id) => isSuspendable(world, it, id)),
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
        pickParticipant(world, (it) => it.pendingRecoveryKey === undefined && it.recovery === undefined) ??
          world.anyParticipant(),
        "one",
      );
      return world.by(id, {
        kind: "participant.setRecoveryKey",
        ...world.newKeyFor("participant", recoveryKeyBinding(id)),
      });
    },
  ],
  "participant.setRecoveryCode": [
    0.5,
    (world) =>
      world.by(pickParticipant(world, (it) => it.status === "ADMITTED") ?? world.anyParticipant(), {
        kind: "participant.setRecoveryCode",
        recoveryCode: world.digest(),
        byBank: world.chance(0.2),
      }),
  ],
  "participant.recover": [1, startRecovery],
  "participant.object": [1.5, objection],
  "participant.recoverSecond": [1.5, confirmRecovery],
  "participant.close": [0.5, closeParticipant],
  "session.grant": [2, sessionGrant],
  "session.revoke": [1, sessionRevoke],
  "delegation.offer": [1.5, delegationOffer],
  "delegation.accept": [2, delegationAccept],
  "delegation.revoke": [0.5, delegationRevoke],
  "delegation.invite": [0.5, inviteViewer],
  "delegation.appoint": [0.5, appointViewer],
  "delegation.update": [
    0.2,
    onManaged((world, { to }) => ({ kind: "delegation.update", to, ...viewerTerms(world) })),
  ],
  "delegation.dismiss": [0.1, onManaged((_, { to }) => ({ kind: "delegation.dismiss", to }))],
  "delegation.addDevice": [
    0.3,
    onManaged((world, { company, to }) => ({
      kind: "delegation.addDevice",
      to,
      ...world.newKeyFor("device", company),
      until: world.deadline(DAY),
    })),
  ],
  "delegation.removeDevice": [0.1, onManaged((_, { key }) => ({ kind: "delegation.removeDevice", key }))],
  "delegation.renewDevices": [
    0.2,
    onManaged((world, { key }) => ({
      kind: "delegation.renewDevices",
      keys: [key],
      until: world.deadline(DAY),
    })),
  ],
  "delegation.revokeAll": [0.1, (world) => world.by(grantor(world), { kind: "delegation.revokeAll" })],
  // The tests in modules/identity/staff.slow.test.ts cover staff that act for a company.
  "approval.request": [
    0.1,
    (world) =>
      world.by(world.anyParticipant(), {
        kind: "approval.request",
        operations: Uint8Array.of(0x90),
        cost: undefined,
      }),
  ],
  "approval.approve": [0.1, (world) => decideUnknown(world, "approval.approve")],
  "approval.reject": [0.1, (world) => decideUnknown(world, "approval.reject")],
  "auditor.grant": [
    0.3,
    (world) =>
      world.by(world.anyParticipant(), {
        kind: "auditor.grant",
        auditor: world.anyParticipant(),
        areas: ["production"],
        until: world.deadline(300n * DAY),
      }),
  ],
  "auditor.accept": [0.2, (world) => answerGrant(world, "auditor.accept")],
  "auditor.revoke": [0.1, (world) => answerGrant(world, "auditor.revoke")],
  "notification.set": [
    0.3,
    (world) =>
      world.by(world.anyParticipant(), {
        kind: "notification.set",
        registrar: world.chance(0.7) ? world.withRole("registrar") : undefined,
      }),
  ],
  "credential.issue": [1, credentialIssue],
  "participant.setMessageKey": [0.5, setMessageKey],
  "participant.setServer": [0.5, setServer],
  "credential.revoke": [0.7, credentialRevoke],
};
