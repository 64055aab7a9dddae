import { DAY, type Id, must } from "@touchmark/core";
import { encryptionKeys, machines, readValidatorSet, type StateView } from "@touchmark/engine";
import type { Op } from "../../../src/ledger/ledger.ts";
import { REPORTED_FILES_MAX } from "../../../src/modules/files/expiry.ts";
import type { filesModule } from "../../../src/modules/files/module.ts";
import { certificates } from "../../../src/records/certificates.ts";
import { standards } from "../../../src/records/certification.ts";
import { contests, designVersions } from "../../../src/records/designs.ts";
import {
  type AccessReason,
  accessTermsOf,
  attachments,
  contentDigestOf,
  FILE_BYTES_MAX,
  type FileRecord,
  type FileRequest,
  type FileSubject,
  fileDigests,
  fileGrants,
  fileOwner,
  fileRequests,
  files,
  isRequestAccepted,
  subjectOwner,
} from "../../../src/records/files.ts";
import { licences } from "../../../src/records/licences.ts";
import { currentArbiter, orders } from "../../../src/records/orders.ts";
import { type ActionTable, type Entry, isSame, type WalkAction, type World } from "../world.ts";
import { licenceOf } from "./orders.ts";

function viewOf(world: World): StateView {
  return { get: (space, key) => world.find(space, key) };
}

function custodyOf(world: World) {
  const custodians = world.all(encryptionKeys).slice(0, world.prng.between(1, 3));
  if (custodians.length === 0) return undefined;
  const shares = custodians.map(([id, key]) => ({
    custodian: world.chance(0.02) ? world.anyParticipant() : id,
    key,
    encrypted: world.prng.bytes(48),
    digest: world.digest(),
  }));
  const ownerCopies = [{ key: world.prng.bytes(32), encrypted: world.prng.bytes(48) }];
  if (world.chance(0.3)) return { threshold: 0, shares: [], ownerCopies };
  return { threshold: world.chance(0.9) ? shares.length : world.prng.between(1, 4), shares, ownerCopies };
}

/** Usually the encrypted content of a version, so that the file can be attached. */
function register(
  world: World,
  version = world.pickLikely(designVersions, (it) => it.status === "LIVE"),
): WalkAction {
  const owner = version && subjectOwner(viewOf(world), { kind: "version", id: version[0] });
  const custody = world.chance(0.85) ? custodyOf(world) : undefined;
  const content = version?.[1].contentDigest ?? world.digest();
  return world.by(owner ?? world.anyParticipant(), {
    kind: "file.register",
    size: world.pick([1, 100_000, FILE_BYTES_MAX]),
    mediaType: "model/stl",
    digest: custody === undefined ? content : world.digest(),
    encryption: custody && { plainDigest: content, ...custody },
  });
}

export function ownerAction(
  opOf: (file: Id<"file">, world: World, record: FileRecord) => Op | undefined,
  matches: (record: FileRecord) => boolean = (it) => it.plainDigest !== undefined,
) {
  return (world: World): WalkAction | undefined => {
    const found = world.pickLikely(files, (it) => it.status === "LIVE" && matches(it));
    const op = found && opOf(found[0], world, found[1]);
    return found && op && world.by(fileOwner(viewOf(world), found[1]), op);
  };
}

function attachOp(file: Id<"file">, world: World, record: FileRecord): Op | undefined {
  const found = world.pickLikely(designVersions, (it) => isSame(it.contentDigest, contentDigestOf(record)));
  const role = world.chance(0.9) ? "content" : "image";
  return found && { kind: "file.attach", file, subject: { kind: "version", id: found[0] }, role };
}

type Claim = readonly [requester: Id<"acct">, reason: AccessReason];

/** Every participant that may have a reason to read the file. */
function claimsTo(world: World, file: Id<"file">, subject: FileSubject | undefined): readonly Claim[] {
  const certificate = world.pickMatching(certificates, (it) => it.subject.kind === "machine")?.[0];
  const matching = <K, V>(
    space: Parameters<typeof world.all<K, V>>[0],
    claimOf: (key: K, value: V) => Claim | false,
  ) =>
    world.all(space).flatMap(([key, value]) => {
      const claim = claimOf(key, value);
      return claim === false ? [] : [claim];
    });
  return [
    ...matching(fileGrants, (key) => isSame(key.file, file) && [key.grantee, { kind: "grant" }]),
    ...matching(
      licences,
      (licence, it) =>
        isSame(it.subject.id, subject?.id) && [it.grantee, { kind: "licence", licence, certificate }],
    ),
    ...matching(
      orders,
      (order, it) => it.status === "DISPUTED" && [currentArbiter(it), { kind: "dispute", order }],
    ),
    ...matching(
      contests,
      (version, it) =>
        isSame(version, subject?.id) &&
        it.arbiter !== undefined && [it.arbiter, { kind: "contest", version }],
    ),
    ...matching(
      fileRequests,
      (id, it) =>
        isSame(it.file, file) &&
        it.challenge?.arbiter !== undefined && [it.challenge.arbiter, { kind: "challenge", request: id }],
    ),
  ];
}

function request(world: World): WalkAction | undefined {
  const found =
    world.pickLikely(files, (it) => it.attachedTo !== undefined && it.plainDigest !== undefined) ??
    world.pickLikely(files, (it) => it.status === "LIVE");
  if (found === undefined) return undefined;
  const [file, record] = found;
  const claims = claimsTo(world, file, record.attachedTo);
  const own: Claim = [fileOwner(viewOf(world), record), { kind: "owner" }];
  const [requester, reason] = claims.length === 0 || world.chance(0.1) ? own : world.pick(claims);
  const fee = world.chance(0.95) ? accessTermsOf(viewOf(world), record).fee : undefined;
  return world.by(requester, { kind: "file.request", file, reason, recipient: world.prng.bytes(32), fee });
}

function termsAction(opOf: (subject: FileSubject, world: World) => Op) {
  return ownerAction(
    (_, world, { attachedTo }) => attachedTo && opOf(attachedTo, world),
    (it) => it.plainDigest !== undefined && it.attachedTo !== undefined,
  );
}

/** Accepts the request, or releases the key if it is accepted. */
function answer(world: World, [id, record]: Entry<Id<"freq">, FileRequest>): WalkAction {
  const file = must(world.find(files, record.file), "a file");
  const owner = fileOwner(viewOf(world), file);
  if (!isRequestAccepted(record, file)) return world.by(owner, { kind: "file.accept", request: id });
  return world.by(owner, { kind: "file.release", request: id, encrypted: world.prng.bytes(64) });
}

function answerWaiting(world: World): WalkAction | undefined {
  const found = world.pickLikely(fileRequests, (it) => it.status === "WAITING");
  return found && answer(world, found);
}

/** The next step from a maker's request to the ruling on its challenge. */
function challengeStep(world: World, [id, record]: Entry<Id<"freq">, FileRequest>): WalkAction | undefined {
  const { file, requester, challenge, status } = record;
  const digest = world.digest();
  if (status === "WAITING") return answer(world, [id, record]);
  if (challenge === undefined) return world.by(requester, { kind: "file.challenge", request: id, digest });
  if (challenge.arbiter === undefined) return undefined;
  if (challenge.isExamined)
    return world.by(challenge.arbiter, { kind: "file.rule", request: id, upheld: true, digest });
  const reason = { kind: "challenge", request: id } as const;
  return world.by(challenge.arbiter, {
    kind: "file.request",
    file,
    reason,
    recipient: digest,
    fee: undefined,
  });
}

/** Takes the maker of an accepted order one step towards a file's refund. Random actions would almost never get there. */
export function advanceChallenge(world: World): WalkAction | undefined {
  const found = world.all(orders).find(([, it]) => it.status === "ACCEPTED");
  if (found === undefined) return undefined;
  const [order, { terms }] = found;
  const subject = { kind: "version", id: terms.version } as const;
  const version = must(world.find(designVersions, subject.id), "a version");
  const owner = subjectOwner(viewOf(world), subject);
  if (owner === undefined) return undefined;
  const file = world.find(attachments, subject)?.find((it) => it.role === "content")?.file;
  const record = file && world.find(files, file);
  if (file === undefined || record?.plainDigest === undefined) {
    const stored = world.find(fileDigests, { registrant: owner, digest: version.contentDigest });
    if (stored === undefined || isSame(stored, file)) return register(world, [subject.id, version]);
    return world.by(owner, { kind: "file.attach", file: stored, subject, role: "content" });
  }
  const open = world.pickMatching(
    fileRequests,
    (it) =>
      isSame(it.file, file) &&
      isSame(it.requester, terms.maker) &&
      ["WAITING", "PENDING", "CHALLENGED"].includes(it.status),
  );
  if (open !== undefined) return challengeStep(world, open);
  const licence = licenceOf(world, terms.maker, subject.id);
  if (licence === undefined) {
    const grant = { machine: undefined, order, quota: 1, scrap: 0, tests: 0, until: world.after(100n * DAY) };
    return world.by(owner, { kind: "licence.grant", subject, grantee: terms.maker, ...grant });
  }
  const reason = { kind: "licence", licence, certificate: undefined } as const;
  return world.by(terms.maker, {
    kind: "file.request",
    file,
    reason,
    recipient: world.digest(),
    fee: accessTermsOf(viewOf(world), record).fee,
  });
}

export const fileActions: ActionTable<keyof (typeof filesModule)["operations"]> = {
  "custodian.setKey": [
    0.7,
    (world) => world.by(world.anyParticipant(), { kind: "custodian.setKey", key: world.prng.bytes(32) }),
  ],
  "file.register": [1.5, register],
  "file.attach": [3, ownerAction(attachOp, (it) => it.attachedTo === undefined)],
  "file.remove": [
    0.3,
    ownerAction(
      (file) => ({ kind: "file.remove", file }),
      () => true,
    ),
  ],
  "file.reportMissing": [
    0.3,
    (world) => {
      const ids = world
        .all(files)
        .slice(-REPORTED_FILES_MAX)
        .map(([id]) => id);
      const sender = world.pick(readValidatorSet(world.store.view).current);
      return ids.length === 0 ? undefined : { sender, op: { kind: "file.reportMissing", files: ids } };
    },
  ],
  "file.registerEvidence": [
    1,
    (world) => {
      const found = world.pickLikely(orders, (it) => it.status === "DISPUTED" || it.status === "RULED");
      const { op } = register(world);
      return found && op.kind === "file.register"
        ? world.by(found[1].terms.buyer, { ...op, kind: "file.registerEvidence", order: found[0] })
        : undefined;
    },
  ],
  "file.registerTelemetry": [
    0.5,
    (world) => {
      const sender = world.pickLikely(machines, (it) => it.status === "ACTIVE")?.[1].key;
      const { op } = register(world);
      return sender && op.kind === "file.register"
        ? { sender, op: { ...op, kind: "file.registerTelemetry" } }
        : undefined;
    },
  ],
  "file.rekey": [
    0.3,
    ownerAction((file, world) => {
      const custody = custodyOf(world);
      return custody && { kind: "file.rekey", file, ...custody };
    }),
  ],
  "file.replace": [
    1,
    ownerAction((file, world, { plainDigest }) => {
      const found = world.pickLikely(
        files,
        (it, id) => it.status === "LIVE" && isSame(it.plainDigest, plainDigest) && !isSame(id, file),
      );
      return found && { kind: "file.replace", file, replacement: found[0] };
    }),
  ],
  "file.grant": [
    0.5,
    ownerAction((file, world) => ({ kind: "file.grant", file, grantee: world.anyParticipant() })),
  ],
  "file.revoke": [
    0.3,
    (world) => {
      const found = world.pickMatching(fileGrants, () => true);
      return found && world.by(found[1].by, { kind: "file.revoke", ...found[0] });
    },
  ],
  "file.restrict": [
    0.3,
    termsAction((subject, world) => {
      const standard = world.chance(0.4) ? world.pickMatching(standards, () => true)?.[0] : undefined;
      const kind = world.pick(["certificate", "machine"] as const);
      return { kind: "file.restrict", subject, restriction: standard && { kind, standard } };
    }),
  ],
  "file.setFee": [
    1.5,
    termsAction((subject, world) => {
      const fee = { currency: world.currency(), amount: world.amountNear(40) };
      return { kind: "file.setFee", subject, fee: world.chance(0.9) ? fee : undefined };
    }),
  ],
  "file.request": [4, request],
  "file.accept": [3, answerWaiting],
  "file.release": [3, answerWaiting],
  "file.challenge": [
    4,
    (world) => {
      const found = world.pickLikely(fileRequests, (it) => it.status === "PENDING");
      const digest = world.digest();
      return found && world.by(found[1].requester, { kind: "file.challenge", request: found[0], digest });
    },
  ],
  "file.rule": [
    3,
    (world) => {
      const found = world.pickMatching(fileRequests, (it) => it.status === "CHALLENGED");
      if (found === undefined) return undefined;
      const { arbiter } = must(found[1].challenge, "a challenge");
      const ruling = { request: found[0], upheld: world.chance(0.7), digest: world.digest() };
      return arbiter && world.by(arbiter, { kind: "file.rule", ...ruling });
    },
  ],
};
