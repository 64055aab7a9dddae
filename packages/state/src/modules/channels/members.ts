/** H-4: the proposals that add and remove the members of a channel. */

import { type Digest, encode, equalBytes, type Hasher, type Id, type TupleOf } from "@touchmark/core";
import {
  acct,
  actionHandler,
  addArbiter,
  addKey,
  admitKey,
  CHANNEL_ACCOUNTS_MAX,
  type Context,
  chainDigest,
  chainSpace,
  channelLink,
  check,
  confirmSuspension,
  createAccount,
  dropFollowers,
  encryptionKeys,
  endSuspension,
  event,
  executeRoleWithdraw,
  executeValidatorRemove,
  indexName,
  isUsableEncryptionKey,
  newParticipant,
  participantRegistered,
  participants,
  readMembers,
  refuse,
  requireDistinct,
  requireNotClosed,
  roleWithdrawn,
  SINGLETON_KEY,
} from "@touchmark/engine";
import { requireLink } from "./guards.ts";
import { addMemberAction, type MemberRequest, memberRequest, removeMemberAction } from "./records.ts";
import { transferSent, withdrawAll } from "./sending.ts";

const memberFields = { account: acct, participant: acct } as const;
const memberAdded = event("member.added", 2060, memberFields, "public");
const memberRemoved = event("member.removed", 2061, memberFields, "public");

/** Bound to the channel's name, because founders sign their requests before the chain id exists. */
export function memberRequestDigest(hasher: Hasher, channelName: string, request: MemberRequest): Digest {
  return chainDigest({ hasher, chainId: channelName }, "member-request", encode(memberRequest, request));
}

type Addition = TupleOf<typeof addMemberAction.fields>;

function requireSigned(ctx: Context, { request, proof, validatorProof }: Addition): void {
  const message = memberRequestDigest(ctx.chain.hasher, ctx.require(chainSpace, SINGLETON_KEY).name, request);
  const isSigned = (publicKey: Uint8Array, signature: Uint8Array) =>
    ctx.chain.verifier.verify({ algorithm: "ed25519", publicKey, message, signature });
  check(
    isSigned(request.key, proof) && isSigned(request.validatorKey, validatorProof),
    "POSSESSION_UNPROVEN",
  );
}

function registerMember(ctx: Context, { key, legalDigest, name, country, roles }: MemberRequest): Id<"acct"> {
  requireDistinct(roles);
  const id = ctx.newId("acct");
  addKey(ctx, { algorithm: "ed25519", key, record: { kind: "participant", id } });

  const granted = roles.map((role) => ({ role, by: undefined, until: undefined }));
  const profile = { key, legalDigest, name, country };
  createAccount(
    ctx,
    id,
    newParticipant({ ...profile, roles: granted, status: "VERIFIED", memberSince: ctx.now }),
  );
  indexName(ctx, ctx.chain, id, name);

  ctx.emit(participantRegistered, { participant: id, ...profile, by: undefined });
  if (roles.includes("arbiter")) addArbiter(ctx, id);
  return id;
}

/** A returning member keeps its participant, with its records, its history and every role but registrar. */
function reinstateMember(ctx: Context, id: Id<"acct">, { key }: MemberRequest): Id<"acct"> {
  const participant = requireNotClosed(ctx, id);
  check(equalBytes(participant.key, key), "KEY_MISMATCH");
  if (participant.status === "SUSPENDED") endSuspension(ctx, id);
  return id;
}

function addMember(ctx: Context, addition: Addition): void {
  const link = requireLink(ctx);
  const { request } = addition;
  const { account, validatorKey: key, encryptionKey } = request;
  requireSigned(ctx, addition);

  const former = link.members.find((it) => equalBytes(it.account, account));
  check(former?.isRemoved !== false, "DUPLICATE");
  const others = link.members.filter((it) => it !== former);
  check(others.length < CHANNEL_ACCOUNTS_MAX, "TOO_MANY_OPEN");

  const participant = former
    ? reinstateMember(ctx, former.participant, request)
    : registerMember(ctx, request);
  const { legalDigest } = ctx.require(participants, participant);
  const isOperator = (id: Id<"acct">) => equalBytes(ctx.require(participants, id).legalDigest, legalDigest);
  check(!readMembers(ctx).some((it) => isOperator(it.participant)), "ALREADY_VALIDATOR");

  addKey(ctx, { algorithm: "ed25519", key, record: { kind: "validator", id: participant } });
  admitKey(ctx, { participant, key });
  if (encryptionKey !== undefined) {
    check(isUsableEncryptionKey(encryptionKey), "KEY_INVALID");
    ctx.put(encryptionKeys, participant, encryptionKey);
  }

  ctx.put(channelLink, SINGLETON_KEY, {
    ...link,
    members: [...others, { account, participant, isRemoved: false }],
  });
  ctx.emit(memberAdded, { account, participant });
}

/** Ends the member's access, and sends its free balances to the main chain. */
function removeMember(ctx: Context, participant: Id<"acct">): void {
  const link = requireLink(ctx);
  const member = link.members.find((it) => equalBytes(it.participant, participant) && !it.isRemoved);
  if (member === undefined) refuse("NOT_A_MEMBER");

  // Separate proposals may have removed the validator or suspended the participant already.
  const keys = readMembers(ctx).filter((it) => equalBytes(it.participant, participant));
  if (keys.some((it) => it.status !== "LEAVING")) executeValidatorRemove(ctx, participant);
  dropFollowers(ctx, "participant", participant);

  const { status, suspendedUntil, roles } = ctx.require(participants, participant);
  const isBlocked = status === "CLOSED" || (status === "SUSPENDED" && suspendedUntil === undefined);
  if (!isBlocked) confirmSuspension(ctx, participant);

  // H-18: a majority can end the suspension, but only a quorum may appoint a registrar.
  if (roles.some((it) => it.role === "registrar")) executeRoleWithdraw(ctx, participant, "registrar");

  const members = link.members.map((it) => (it === member ? { ...it, isRemoved: true } : it));
  ctx.put(channelLink, SINGLETON_KEY, { ...link, members });
  withdrawAll(ctx, member.account);
  ctx.emit(memberRemoved, { account: member.account, participant });
}

export const memberActions = [
  actionHandler(addMemberAction, {
    codes: ["KEY_MISMATCH"],
    events: [memberAdded, participantRegistered],
    run: addMember,
  }),
  actionHandler(removeMemberAction, {
    codes: ["NOT_A_MEMBER"],
    events: [memberRemoved, roleWithdrawn, transferSent],
    run: (ctx, { participant }) => removeMember(ctx, participant),
  }),
] as const;
