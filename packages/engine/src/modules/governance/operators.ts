/** G-7: one vote admits the validator of an organisation, and registers the organisation if it is new. */
import { type Digest, encode, equalBytes, type Id } from "@touchmark/core";
import { type ChainHasher, type Context, chainDigest } from "../../execution/module.ts";
import { indexName } from "../../execution/participant-names.ts";
import { check } from "../../execution/refusal.ts";
import { readMembers } from "../../execution/validators.ts";
import { channelLink } from "../../records/channel-link.ts";
import { type Action, type NewOperator, newOperator } from "../../records/governance.ts";
import { keys, newParticipant, participants } from "../../records/identity.ts";
import { createAccount } from "../../records/payments.ts";
import { SINGLETON_KEY } from "../../store/keyspace.ts";
import { requireCandidate } from "../identity/guards.ts";
import { addKey } from "../identity/key-registry.ts";
import { participantRegistered } from "../identity/participants.ts";
import { admitKey } from "./validators.ts";

/** Both keys sign the whole entry, so a proposer cannot pair the organisation with a validator key of its own. */
export function newOperatorDigest(chain: ChainHasher, operator: NewOperator): Digest {
  return chainDigest(chain, "new-operator", encode(newOperator, operator));
}

type Profile = Omit<NewOperator, "validatorKey">;

/** The name may be in use. Otherwise a registrar could block the admission by registering it first. */
function register(ctx: Context, profile: Profile): Id<"acct"> {
  const { key, name } = profile;
  const id = ctx.newId("acct");
  addKey(ctx, { algorithm: "ed25519", key, record: { kind: "participant", id } });
  createAccount(ctx, id, newParticipant({ ...profile, status: "VERIFIED", memberSince: ctx.now }));
  indexName(ctx, ctx.chain, id, name);
  ctx.emit(participantRegistered, { participant: id, ...profile, by: undefined });
  return id;
}

/** Voters decide on the profile in the action, so it must be the account's own. */
function requireSame(ctx: Context, id: Id<"acct">, profile: Profile): Id<"acct"> {
  const { key, legalDigest, name, country } = requireCandidate(ctx, id);
  const isSameEntity = equalBytes(legalDigest, profile.legalDigest) && country === profile.country;
  check(equalBytes(key, profile.key) && isSameEntity && name === profile.name, "KEY_MISMATCH");
  return id;
}

export function executeOperatorAdd(
  ctx: Context,
  { operator, proof, validatorProof }: Extract<Action, { kind: "operator.add" }>,
): void {
  const { validatorKey, ...profile } = operator;
  const { key, legalDigest } = profile;
  // H-4: a channel's operators must be its members.
  check(ctx.get(channelLink, SINGLETON_KEY) === undefined, "MAIN_CHAIN_ONLY");

  const message = newOperatorDigest(ctx.chain, operator);
  const isSigned = (publicKey: Uint8Array, signature: Uint8Array) =>
    ctx.chain.verifier.verify({ algorithm: "ed25519", publicKey, message, signature });
  check(isSigned(key, proof) && isSigned(validatorKey, validatorProof), "POSSESSION_UNPROVEN");

  const legalEntities = readMembers(ctx).map((it) => ctx.require(participants, it.participant).legalDigest);
  check(!legalEntities.some((it) => equalBytes(it, legalDigest)), "ALREADY_VALIDATOR");

  const holder = ctx.get(keys, key);
  const id = holder?.kind === "participant" ? requireSame(ctx, holder.id, profile) : register(ctx, profile);
  addKey(ctx, { algorithm: "ed25519", key: validatorKey, record: { kind: "validator", id } });
  admitKey(ctx, { participant: id, key: validatorKey });
}
