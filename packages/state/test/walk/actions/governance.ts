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
import { readValidatorSet } from "../../../src/engine/validators.ts";
import {
  batchDigest,
  type DoubleVote,
  type SignedBatch,
  voteDigest,
} from "../../../src/modules/governance/consensus-messages.ts";
import type { governanceModule } from "../../../src/modules/governance/module.ts";
import { deposits, memberVotes, type Proposal, proposals } from "../../../src/records/governance.ts";
import { ACTION_RULES } from "../../../src/records/governance-actions.ts";
import { participants } from "../../../src/records/identity.ts";
import { signerOfKey } from "../keys.ts";
import { type Deed, type Deeds, isSame, type World } from "../world.ts";
import { drawAction, members } from "./proposal-actions.ts";

/** Those whose votes count. */
function voters(world: World): readonly Id<"acct">[] {
  const current = new Set(readValidatorSet(world.store.view).current.map(bytesToKey));
  const seats = members(world).filter(
    (it) => current.has(bytesToKey(it.key)) && it.suspendedAt === undefined,
  );
  return seats.map((it) => it.participant);
}

function opened(world: World): Deed {
  const able = voters(world).filter((id) => world.participant(id).status === "VERIFIED");
  const proposer = able.length > 0 && world.chance(0.95) ? world.pick(able) : world.anybody();
  const action = drawAction(world);
  const closesAt = world.chance(0.8)
    ? world.after(BigInt(world.prng.between(1, 14 * 24)) * HOUR)
    : world.deadline(world.parameter("proposalTerm"));
  return world.by(proposer, { kind: "proposal.open", action, closesAt });
}

function isPending(world: World, { status, closesAt, executesAt }: Proposal): boolean {
  return (
    (status === "OPEN" && world.now <= closesAt) || (status === "PASSED" && world.now <= (executesAt ?? 0n))
  );
}

function voted(world: World): Deed | undefined {
  const isAble = (id: Id<"acct">) => world.participant(id).status === "VERIFIED" || world.chance(0.1);
  const able = voters(world).filter(isAble);
  const isOpen = (it: Proposal) => (it.status === "OPEN" && isPending(world, it)) || world.chance(0.003);
  const found = world.some(proposals, isOpen);
  if (found === undefined) return undefined;
  const [proposal, { votes }] = found;
  const silent = able.filter((id) => !votes.some((it) => equalBytes(it.participant, id)));
  if (silent.length === 0 && !world.chance(0.05)) return undefined;
  const by = silent.length > 0 && world.chance(0.95) ? world.pick(silent) : world.anybody();
  const before = votes.find((it) => equalBytes(it.participant, by))?.approves;
  const approves = before === undefined || world.chance(0.1) ? world.chance(0.9) : !before;
  return world.by(by, { kind: "proposal.vote", proposal, approves });
}

/** Those who change their minds before it takes effect. */
function votedAgain(world: World): Deed | undefined {
  const found = world.some(proposals, (it) => it.status === "PASSED" && isPending(world, it));
  if (found === undefined || !world.chance(0.1)) return voted(world);
  const [proposal, { votes }] = found;
  const { participant, approves } = must(world.pick(votes), "a vote");
  return world.by(participant, { kind: "proposal.vote", proposal, approves: !approves });
}

function memberVoted(world: World): Deed | undefined {
  const found = world.mostly(proposals, (it) => isPending(world, it) && ACTION_RULES[it.action.kind].veto);
  // G-3: who has voted tries again.
  const given = world.some(memberVotes, (_, key) => found !== undefined && isSame(key.proposal, found[0]));
  const legal = world.chance(0.3) ? given?.[0].legalDigest : undefined;
  const again = world.some(participants, ({ legalDigest }) => isSame(legalDigest, legal));
  return (
    found &&
    world.by(again?.[0] ?? world.anybody(), {
      kind: "proposal.memberVote",
      proposal: found[0],
      approves: world.chance(0.5),
    })
  );
}

function ready(world: World): Deed | undefined {
  const all = members(world);
  const joining = all.filter((it) => it.status === "JOINING");
  if (joining.length === 0 && !world.chance(0.05)) return undefined;
  const { key, participant } = world.pick(joining.length > 0 && world.chance(0.95) ? joining : all);
  return world.by(participant, { kind: "validator.ready", key });
}

function rotated(world: World): Deed {
  const { key, participant } = world.pick(members(world));
  const { key: newKey, proof } = world.newKeyFor("validator", participant);
  return world.by(participant, { kind: "validator.rotate", key, newKey, proof });
}

function signedBatch(world: World, lane: Uint8Array, seq: number, isBroken: boolean): SignedBatch {
  const head = world.now;
  const timestamps = isBroken ? [2n, 1n] : [1n, 2n];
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

/** With more than f faulty nobody could pass anything any more: that is tried too, but seldom. */
function faulty(world: World): Uint8Array {
  const all = members(world);
  const isBorne = all.every((it) => it.suspendedAt === undefined) && all.length > 3;
  const joining = all.filter((it) => it.status === "JOINING" || it.status === "WAITING");
  const suspended = all.filter((it) => it.suspendedAt !== undefined);
  if (isBorne || world.chance(0.02)) return world.pick(all).key;
  return world.pick([...joining, ...suspended, ...(joining.length + suspended.length === 0 ? all : [])]).key;
}

function deposited(world: World): Deed {
  const lane = world.pick(members(world)).key;
  return world.by(world.anybody(), {
    kind: "evidence.deposit",
    batch: signedBatch(world, lane, world.prng.between(1, 3), false),
  });
}

function submitted(world: World): Deed {
  const key = faulty(world);
  const known = world.some(deposits, (it, { lane }) => it.until >= world.now && isSame(lane, key));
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
  return world.by(world.anybody(), { kind: "evidence.submit", proof });
}

/** Proposals, votes, seats, evidence. */
export const governanceDeeds: Deeds<keyof (typeof governanceModule)["operations"]> = {
  "proposal.open": [4, opened],
  "proposal.vote": [24, votedAgain],
  "proposal.memberVote": [3.5, memberVoted],
  "validator.ready": [5, ready],
  "validator.rotate": [1, rotated],
  "evidence.deposit": [1, deposited],
  "evidence.submit": [0.7, submitted],
};
