/** H-5: each chain follows the other's blocks and validator set. */
import {
  concatBytes,
  digestSchema,
  Epoch,
  equalBytes,
  Height,
  type Id,
  list,
  tuple,
  type ValueOf,
  variant,
  ZERO_DIGEST,
} from "@touchmark/core";
import {
  acct,
  type ChainCertificate,
  type Context,
  chainCertificate,
  channelAnchors,
  channelId,
  check,
  countSchema,
  event,
  includesId,
  operation,
  refuse,
  validatorKeys,
} from "@touchmark/engine";
import { cancelCloseRequest, closeRequestCancelled } from "./closing.ts";
import { acceptsClaims, requireSide, type Side } from "./guards.ts";
import { CertifiedState, headProof, PROOF_CODES, requireSignedBy, withProven } from "./proofs.ts";
import { channels } from "./records.ts";
import { MEMBER_EVENTS, updateMembers } from "./registration.ts";

export const ANCHOR_CHANGES_MAX = 8;

const anchored = event(
  "channel.anchored",
  2010,
  { channel: channelId, height: Height.schema, stateRoot: digestSchema },
  "public",
);
const validatorsChanged = event(
  "channel.validatorsChanged",
  2011,
  { channel: channelId, epoch: Epoch.schema, validators: validatorKeys },
  "public",
);

const recoveryConfirmed = event(
  "channel.recoveryConfirmed",
  2012,
  { channel: channelId, member: acct, height: Height.schema, count: countSchema, needed: countSchema },
  "public",
);

const setChange = tuple({ certificate: chainCertificate, validators: validatorKeys });

function anchorBlock(
  ctx: Context,
  channel: Id<"chan">,
  certificate: ChainCertificate,
  head: ValueOf<typeof headProof>,
): void {
  const { height, stateRoot } = certificate;
  const before = ctx.require(channelAnchors, channel);
  check(height > before.height, "ANCHOR_NOT_NEW", { height, anchoredHeight: before.height });
  // The block's own time counts. Otherwise old certificates, sent one by one, would keep a halted channel open.
  const blockTime = new CertifiedState(ctx, channel, certificate).requireTime(head);
  const capped = blockTime < ctx.now ? blockTime : ctx.now;
  const time = capped > before.time ? capped : before.time;
  ctx.put(channelAnchors, channel, { ...ctx.require(channelAnchors, channel), height, stateRoot, time });
  ctx.emit(anchored, { channel, height, stateRoot });
}

/**
 * K-7: records that the sender accepts a recovery of the main chain. Returns true once more than two thirds of
 * the members do. Until then the channel accepts nothing from the recovered chain, so the bridge is paused.
 */
function confirmRecovery(
  ctx: Context,
  channel: Id<"chan">,
  side: Side,
  certificate: ChainCertificate,
): boolean {
  // A failed channel is closed instead (H-11).
  if (side.kind === "main") return refuse("CERTIFICATE_INVALID");

  const before = ctx.require(channelAnchors, channel);
  const { height, blockHash, stateRoot, nextValidatorsHash = ZERO_DIGEST } = certificate;
  const manifest = ctx.chain.hasher.sha256(concatBytes(blockHash, stateRoot, nextValidatorsHash));
  const { chainId, provenHeight, provenHash } = before;
  const isOmitted =
    height === provenHeight + 1
      ? ctx.chain.certificates.omitsParent(chainId, certificate, provenHash)
      : height <= provenHeight;
  check(!isOmitted, "RECOVERY_CONFLICT", { height, provenHeight });

  const members = side.link.members.filter((it) => !it.isRemoved).map((it) => it.participant);
  check(includesId(members, ctx.acting), "NOT_A_MEMBER");
  // A relayer may hold a member's session key, but it must not decide for the member.
  check(ctx.via === "key", "NOT_PERMITTED");

  const others = (before.confirmations ?? []).filter(
    ({ member }) => includesId(members, member) && !equalBytes(member, ctx.acting),
  );
  const confirmations = [...others, { member: ctx.acting, height, manifest }];
  ctx.put(channelAnchors, channel, { ...before, confirmations });

  const count = confirmations.filter((it) => equalBytes(it.manifest, manifest)).length;
  const needed = Math.floor((2 * members.length) / 3) + 1;
  ctx.emit(recoveryConfirmed, { channel, member: ctx.acting, height, count, needed });
  return count >= needed;
}

function followChange(
  ctx: Context,
  channel: Id<"chan">,
  side: Side,
  { certificate, validators }: ValueOf<typeof setChange>,
): void {
  const before = ctx.require(channelAnchors, channel);
  // Accepting an unchanged set would only invalidate its earlier certificates.
  const isUnchanged = equalBytes(concatBytes(...validators), concatBytes(...before.validators));
  check(!isUnchanged, "ANCHOR_NOT_NEW");

  requireSignedBy(ctx, before, certificate);
  const isNext = ctx.chain.certificates.isNextSet({ chainId: before.chainId, validators }, certificate);
  check(isNext && certificate.epoch < Epoch.max, "CERTIFICATE_INVALID");
  if (certificate.recovery !== undefined && !confirmRecovery(ctx, channel, side, certificate)) return;

  const epoch = Epoch.of(certificate.epoch + 1);
  const { confirmations: _, ...proven } = withProven(before, certificate);
  const previousSet = { epoch: before.epoch, validators: before.validators, lastHeight: certificate.height };
  const forClaims = side.kind === "main" ? { previousSet } : {};
  ctx.put(channelAnchors, channel, { ...proven, epoch, validators, ...forClaims });
  ctx.emit(validatorsChanged, { channel, epoch, validators });
}

export const anchor = operation({
  name: "channel.anchor",
  number: 2010,
  fields: {
    channel: channelId,
    update: variant({
      block: [1, { certificate: chainCertificate, head: headProof }],
      changes: [2, { changes: list(setChange, 1, ANCHOR_CHANGES_MAX) }],
    }),
  },
  who: "Any participant, on either chain",
  rights: { staff: [], session: "scoped", essential: false },
  description:
    "Record a later final block of the other chain, or up to eight changes of its validator set. On the main chain, a recent block cancels a request to close the channel. A recovery of the main chain takes effect once more than two thirds of the members have sent it.",
  codes: [...PROOF_CODES, "ANCHOR_NOT_NEW", "RECOVERY_CONFLICT", "NOT_A_MEMBER"],
  events: [anchored, validatorsChanged, recoveryConfirmed, closeRequestCancelled, ...MEMBER_EVENTS],
  alwaysAllowed: true,
  objects: ({ channel }) => [channel],
  run(ctx, { channel, update }) {
    const record = ctx.get(channels, channel);
    // H-17: a member could otherwise prevent every claim by changing its validator key. The members stay fixed.
    if (update.kind === "changes" && record !== undefined && acceptsClaims(record)) {
      for (const change of update.changes) {
        followChange(ctx, channel, { kind: "main", channel: record }, change);
      }
      return;
    }
    const side = requireSide(ctx, channel);
    if (update.kind === "block") {
      anchorBlock(ctx, channel, update.certificate, update.head);
      if (side.kind === "main") cancelCloseRequest(ctx, channel, side.channel);
      return;
    }
    for (const change of update.changes) {
      followChange(ctx, channel, side, change);
      if (side.kind === "main") updateMembers(ctx, channel);
    }
  },
});
