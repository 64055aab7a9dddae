/** H-15: a member publishes one record of a channel on the main chain. */
import { binary, type Id, optional } from "@touchmark/core";
import {
  acct,
  type Context,
  chainCertificate,
  channelId,
  check,
  event,
  includesId,
  operation,
  stateProof,
} from "@touchmark/engine";
import { fileId } from "../../records/files.ts";
import { requireOwnFile } from "../files/permissions.ts";
import { disclosedKey, disclosureIdOf } from "./disclosure-keys.ts";
import { requireLive, requireMember } from "./guards.ts";
import { CertifiedState, PROOF_CODES } from "./proofs.ts";
import {
  DISCLOSED_BYTES_MAX,
  type Disclosure,
  disclosedFiles,
  disclosureId,
  disclosureSubject,
  disclosures,
} from "./records.ts";
import { memberAccounts } from "./registration.ts";

const disclosed = event(
  "channel.disclosed",
  2050,
  { disclosure: disclosureId, channel: channelId, by: acct },
  "public",
);

/** Makes a file of the acting participant readable by everyone. */
function publishFile(ctx: Context, id: Id<"file">): Disclosure["file"] {
  const { digest, plainDigest } = requireOwnFile(ctx, id);
  check(plainDigest === undefined, "WRONG_STATUS", { reason: "the file is encrypted" });
  ctx.put(disclosedFiles, id, true);
  return { id, digest };
}

export const disclose = operation({
  name: "channel.disclose",
  number: 2050,
  fields: {
    channel: channelId,
    subject: disclosureSubject,
    value: binary(1, DISCLOSED_BYTES_MAX),
    certificate: chainCertificate,
    proof: stateProof,
    file: optional(fileId),
  },
  who: "A member of the channel, on the main chain",
  rights: { staff: [], session: "scoped", essential: false },
  description:
    "Publish the public entry of one of the channel's units, lots or certificates, with its proof. `file` is an unencrypted file of yours with further proofs, which anyone can then read. A proof from a later height replaces the earlier disclosure.",
  codes: ["MAIN_CHAIN_ONLY", "NOT_A_MEMBER", ...PROOF_CODES],
  events: [disclosed],
  objects: ({ channel }) => [channel],
  run(ctx, { channel: id, subject, value, certificate, proof, file }) {
    const channel = requireLive(ctx, id);
    requireMember(ctx, channel);

    const disclosure = disclosureIdOf(ctx.chain, id, subject);
    const { height, stateRoot } = certificate;
    check(height > (ctx.get(disclosures, disclosure)?.height ?? 0), "DUPLICATE");
    const state = new CertifiedState(ctx, id, certificate);
    state.requireClaim({ key: disclosedKey(subject), value }, proof);

    const keys = certificate.signers.flatMap((it) => state.anchor.validators[it.validator] ?? []);
    const signers = memberAccounts({
      members: channel.members.filter((it) => includesId(keys, it.validator)),
    });

    const by = ctx.acting;
    const proven = { channel: id, subject, value, height, stateRoot, signers };
    ctx.put(disclosures, disclosure, { ...proven, file: file && publishFile(ctx, file), by, at: ctx.now });
    ctx.emit(disclosed, { disclosure, channel: id, by });
  },
});
