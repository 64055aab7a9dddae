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
} from "@touchmark/core";
import { type ChainCertificate, chainCertificate } from "../../engine/certificates.ts";
import { type Context, event, operation } from "../../engine/module.ts";
import { check } from "../../engine/refusal.ts";
import { channelAnchors, channelId, validatorKeys } from "../../records/channels.ts";
import { cancelCloseRequest, closeRequestCancelled } from "./closing.ts";
import { requireSide } from "./guards.ts";
import { CertifiedState, headProof, PROOF_CODES, requireSignedBy, signaturesIn } from "./proofs.ts";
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
  // The set change may have been proven with a certificate that did not end its epoch.
  const epoch = certificate.epoch < before.epoch ? certificate.epoch : before.epoch;
  ctx.put(channelAnchors, channel, { ...before, epoch, height, stateRoot, time });
  ctx.emit(anchored, { channel, height, stateRoot });
}

function followChange(
  ctx: Context,
  channel: Id<"chan">,
  { certificate, validators }: ValueOf<typeof setChange>,
): void {
  const before = ctx.require(channelAnchors, channel);
  // Every certificate names a next set. Accepting an unchanged one would invalidate all earlier certificates.
  const isUnchanged = equalBytes(concatBytes(...validators), concatBytes(...before.validators));
  check(!isUnchanged, "ANCHOR_NOT_NEW");
  requireSignedBy(ctx, before, certificate);
  const isNext = ctx.chain.certificates.isNextSet({ chainId: before.chainId, validators }, certificate);
  check(isNext && certificate.epoch < Epoch.max, "CERTIFICATE_INVALID");
  const epoch = Epoch.of(certificate.epoch + 1);
  ctx.put(channelAnchors, channel, { ...before, epoch, validators, changeHeight: certificate.height });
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
  description:
    "Record a later final block of the other chain, or up to eight changes of its validator set. On the main chain, a recent block cancels a request to close the channel.",
  codes: [...PROOF_CODES, "ANCHOR_NOT_NEW"],
  events: [anchored, validatorsChanged, closeRequestCancelled, ...MEMBER_EVENTS],
  alwaysAllowed: true,
  signatures: ({ update }) =>
    update.kind === "block"
      ? signaturesIn(update)
      : update.changes.reduce((sum, it) => sum + signaturesIn(it), 0),
  objects: ({ channel }) => [channel],
  run(ctx, { channel, update }) {
    const side = requireSide(ctx, channel);
    if (update.kind === "block") {
      anchorBlock(ctx, channel, update.certificate, update.head);
      if (side.kind === "main") cancelCloseRequest(ctx, channel, side.channel);
      return;
    }
    for (const change of update.changes) {
      followChange(ctx, channel, change);
      if (side.kind === "main") updateMembers(ctx, channel);
    }
  },
});
