import {
  bytesToKey,
  type Digest,
  Epoch,
  equalBytes,
  Height,
  HOUR,
  type Id,
  must,
  Nanos,
  Seq,
  SIGNATURE_BYTES,
  toTxid,
  View,
} from "@touchmark/core";
import {
  actionRuleOf,
  batchDigest,
  type DoubleVote,
  deposits,
  isSameId,
  laterSecretDigest,
  memberVotes,
  type Proposal,
  participants,
  proposals,
  readValidatorSet,
  type SignedBatch,
  versionsOf,
  voteDigest,
  wasSecretUsed,
} from "@touchmark/engine";
import type { governanceModule } from "@touchmark/engine/testing";
import { endorsementDigest } from "@touchmark/engine/testing";
import { scheduledDigest } from "@touchmark/state";
import { LATER_SECRETS } from "../../support/genesis.ts";
import { signerOfKey } from "../keys.ts";
import { type ActionTable, isSame, type WalkAction, type World } from "../world.ts";
import { drawProposalAction, members } from "./proposal-actions.ts";

/** Participants whose votes count: current validators that are not suspended. */
function voters(world: World): readonly Id<"acct">[] {
  const current = new Set(readValidatorSet(world.store.view).current.map(bytesToKey));
  const active = members(world).filter(
    (it) => current.has(bytesToKey(it.key)) && it.suspendedAt === undefined,
  );
  return active.map((it) => it.participant);
}

function openProposal(world: World): WalkAction {
  const eligible = voters(world).filter((id) => world.participant(id).status === "VERIFIED");
  const proposer = eligible.length > 0 && world.chance(0.95) ? world.pick(eligible) : world.anyParticipant();
  const action = drawProposalAction(world);
  const closesAt = world.chance(0.8)
    ? world.after(BigInt(world.prng.between(1, 14 * 24)) * HOUR)
    : world.deadline(world.parameter("proposalTerm"));
  // G-1: a participant can request its own limits.
  const sender = action.kind === "limits.set" && world.chance(0.5) ? action.participant : proposer;
  return world.by(sender, { kind: "proposal.open", action, closesAt });
}

function isPending(world: World, { status, closesAt, executesAt }: Proposal): boolean {
  return (
    (status === "OPEN" && world.now <= closesAt) || (status === "PASSED" && world.now <= (executesAt ?? 0n))
  );
}

function vote(world: World): WalkAction | undefined {
  const isEligible = (id: Id<"acct">) => world.participant(id).status === "VERIFIED" || world.chance(0.1);
  const eligible = voters(world).filter(isEligible);
  const isOpen = (it: Proposal) => (it.status === "OPEN" && isPending(world, it)) || world.chance(0.003);
  const found = world.pickMatching(proposals, isOpen);
  if (found === undefined) return undefined;
  const [proposal, { votes }] = found;
  const undecided = eligible.filter((id) => !votes.some((it) => equalBytes(it.participant, id)));
  if (undecided.length === 0 && !world.chance(0.05)) return undefined;
  const by = undecided.length > 0 && world.chance(0.95) ? world.pick(undecided) : world.anyParticipant();
  const before = votes.find((it) => equalBytes(it.participant, by))?.approves;
  const approves = before === undefined || world.chance(0.1) ? world.chance(0.9) : !before;
  return world.by(by, { kind: "proposal.vote", proposal, approves });
}

/**
 * Usually casts a normal vote. Sometimes reverses a vote on a proposal that has passed but not yet executed.
 */
function voteOrReverse(world: World): WalkAction | undefined {
  const found = world.pickMatching(proposals, (it) => it.status === "PASSED" && isPending(world, it));
  if (found === undefined || !world.chance(0.1)) return vote(world);
  const [proposal, { votes }] = found;
  const { participant, approves } = must(world.pick(votes), "a vote");
  return world.by(participant, { kind: "proposal.vote", proposal, approves: !approves });
}

function memberVote(world: World): WalkAction | undefined {
  const found = world.pickLikely(proposals, (it) => isPending(world, it) && actionRuleOf(it.action).veto);
  // G-3: sometimes a legal entity that has already voted tries again.
  const existingVote = world.pickMatching(
    memberVotes,
    (_, key) => found !== undefined && isSame(key.proposal, found[0]),
  );
  const legalEntity = world.chance(0.3) ? existingVote?.[0].legalDigest : undefined;
  const repeatVoter = world.pickMatching(participants, ({ legalDigest }) => isSame(legalDigest, legalEntity));
  return (
    found &&
    world.by(repeatVoter?.[0] ?? world.anyParticipant(), {
      kind: "proposal.memberVote",
      proposal: found[0],
      approves: world.chance(0.5),
    })
  );
}

function declareReady(world: World): WalkAction | undefined {
  const all = members(world);
  const joining = all.filter((it) => it.status === "JOINING");
  if (joining.length === 0 && !world.chance(0.05)) return undefined;
  const { key, participant } = world.pick(joining.length > 0 && world.chance(0.95) ? joining : all);
  return world.by(participant, { kind: "validator.ready", key });
}

function rotateValidator(world: World): WalkAction {
  const { key, participant } = world.pick(members(world));
  const { key: newKey, proof } = world.newKeyFor("validator", participant);
  return world.by(participant, { kind: "validator.rotate", key, newKey, proof });
}

function setRecoveryKey(world: World): WalkAction {
  const { key } = world.pick(members(world));
  const recoveryKey = world.newKey().publicKey;
  const endorsement = signerOfKey(key).sign(endorsementDigest(world.chain.chainId, recoveryKey));
  return { sender: key, op: { kind: "validator.setRecoveryKey", recoveryKey, endorsement } };
}

/** Most announcements agree, so that walks include rotations. */
function setNextSecret(world: World): WalkAction {
  const digests = LATER_SECRETS.map((it) => laterSecretDigest(world.chain, it));
  const unused = digests.find((it) => !wasSecretUsed(world.store.view, it));
  const digest = unused !== undefined && world.prng.chance(0.9) ? unused : world.pick(digests);
  const { key } = members(world).find((it) => !isSameId(it.nextSecret, digest)) ?? world.pick(members(world));
  return { sender: key, op: { kind: "validator.setNextSecret", digest } };
}

/** At most one validator is ready, because a recorded walk must stay at its own ledger version. */
function setUpgradeReady(world: World): WalkAction {
  const { scheduled } = versionsOf(world.store.view);
  const [ready] = scheduled?.ready ?? [];
  const upgrade = scheduled?.upgrade ?? { kind: "ledger", version: 2 };
  const digest = scheduledDigest(world.store.view);
  const op = { kind: "validator.setUpgradeReady", upgrade, isReady: ready === undefined, digest } as const;
  return { sender: ready ?? world.pick(members(world)).key, op };
}

function signedBatch(world: World, lane: Uint8Array, seq: number, isInvalid: boolean): SignedBatch {
  const head = world.now;
  const timestamps = isInvalid ? [2n, 1n] : [1n, 2n];
  const sightings = timestamps.map((timestamp) => ({
    txid: toTxid(world.digest()),
    timestamp: Nanos.of(timestamp),
  }));
  const body = {
    epoch: Epoch.of(world.epoch),
    lane,
    seq: Seq.of(seq),
    prev: world.digest(),
    head,
    sightings,
  };
  const unsigned = { ...body, signature: new Uint8Array(SIGNATURE_BYTES) };
  return { ...body, signature: signerOfKey(lane).sign(batchDigest(world.chain, unsigned)) };
}

function doubleVote(world: World, key: Uint8Array): DoubleVote {
  const at = {
    phase: "commit",
    epoch: Epoch.of(world.epoch),
    view: View.of(1),
    height: Height.of(world.height),
  } as const;
  const side = (digest: Digest) => ({
    digest,
    signature: signerOfKey(key).sign(voteDigest(world.chain, at, digest)),
  });
  const one = world.digest();
  return { key, ...at, first: side(one), second: side(world.chance(0.1) ? one : world.digest()) };
}

/**
 * Picks the validator to accuse. Rarely picks a second active one, because with more than f suspended no
 * proposal can pass.
 */
function pickOffender(world: World): Uint8Array {
  const all = members(world);
  const toleratesFault = all.every((it) => it.suspendedAt === undefined) && all.length > 3;
  const joining = all.filter((it) => it.status === "JOINING" || it.status === "WAITING");
  const suspended = all.filter((it) => it.suspendedAt !== undefined);
  if (toleratesFault || world.chance(0.02)) return world.pick(all).key;
  return world.pick([...joining, ...suspended, ...(joining.length + suspended.length === 0 ? all : [])]).key;
}

function depositEvidence(world: World): WalkAction {
  const lane = world.pick(members(world)).key;
  return world.by(world.anyParticipant(), {
    kind: "evidence.deposit",
    batch: signedBatch(world, lane, world.prng.between(1, 3), false),
  });
}

function submitEvidence(world: World): WalkAction {
  const key = pickOffender(world);
  const known = world.pickMatching(deposits, (it, { lane }) => it.until >= world.now && isSame(lane, key));
  if (known !== undefined && world.chance(0.6)) {
    const [{ lane, by }, { seq }] = known;
    return world.by(by, {
      kind: "evidence.submit",
      proof: { kind: "batch", batch: signedBatch(world, lane, seq, false) },
    });
  }
  const first = signedBatch(world, key, 7, false);
  const second = signedBatch(world, key, world.chance(0.8) ? 7 : 8, false);
  const proof = world.pick([
    { kind: "votes", votes: doubleVote(world, key) } as const,
    { kind: "batches", first, second: world.chance(0.9) ? second : first } as const,
    { kind: "batch", batch: signedBatch(world, key, 9, world.chance(0.8)) } as const,
  ]);
  return world.by(world.anyParticipant(), { kind: "evidence.submit", proof });
}

export const governanceActions: ActionTable<keyof (typeof governanceModule)["operations"]> = {
  "proposal.open": [4, openProposal],
  "proposal.vote": [24, voteOrReverse],
  "proposal.memberVote": [3.5, memberVote],
  "validator.ready": [5, declareReady],
  "validator.rotate": [1, rotateValidator],
  "validator.setRecoveryKey": [1, setRecoveryKey],
  "validator.setNextSecret": [2, setNextSecret],
  "validator.setUpgradeReady": [1, setUpgradeReady],
  "evidence.deposit": [1, depositEvidence],
  "evidence.submit": [0.7, submitEvidence],
};
