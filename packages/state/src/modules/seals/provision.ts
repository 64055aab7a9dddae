/** SE-1: how a seal comes into the state: its chip is new, and shows that it is there. */
import { concatBytes, encode, type Id, optional } from "@touchmark/core";
import { type Context, operation } from "../../engine/module.ts";
import { check, refuse } from "../../engine/refusal.ts";
import { needIndependent, needRole } from "../identity/guards.ts";
import { addKey, possessionDigest } from "../identity/key-registry.ts";
import { acct } from "../identity/records.ts";
import { type Answer, answerSchema, type Heard, hear } from "./chip.ts";
import { provisioned } from "./events.ts";
import { type Chip, chipSchema, seals, sealUids, uidSchema } from "./records.ts";

/** What a chip's birth names beside its key: who issues it, and its UID. */
export function servesOfChip(issuer: Id<"acct">, uid: Uint8Array): Uint8Array {
  return concatBytes(encode(acct, issuer), encode(uidSchema, uid));
}

type Attested = Extract<Chip, { kind: "attested" }>;

/** "So many of them" means something only where each of them is another one, and none is who gains by what they say. */
function checkVerifiers(ctx: Context, { verifiers, threshold, binder }: Attested): void {
  check(threshold <= verifiers.length, "THRESHOLD_TOO_HIGH");
  for (const [i, verifier] of verifiers.entries()) {
    needRole(ctx, verifier, "sealVerifier");
    for (const other of [binder, ...verifiers.slice(i + 1)]) needIndependent(ctx, verifier, other);
  }
}

interface Birth {
  readonly seal: Id<"seal">;
  readonly uid: Uint8Array;
  readonly answer: Answer | undefined;
}

/** The chip's key comes into the state as every key does: new, fit, and held by whoever has the chip (I-2). */
function takeChip(ctx: Context, chip: Chip, { seal, uid, answer }: Birth): Heard | undefined {
  if (chip.kind === "attested") {
    check(answer === undefined, "PROFILE_DIFFERS");
    checkVerifiers(ctx, chip);
    return undefined;
  }
  const { algorithm, key } = chip;
  addKey(ctx, { algorithm, key, record: { kind: "seal", id: seal } });
  const birth = possessionDigest(ctx.chain, "seal", key, servesOfChip(ctx.acting, uid));
  return hear(ctx, chip, birth, answer);
}

export const provision = operation({
  name: "seal.provision",
  number: 900,
  fields: { uid: uidSchema, chip: chipSchema, answer: optional(answerSchema) },
  who: "seal issuer",
  guard:
    "role sealIssuer; UID and key never used before; the chip signs its birth, and wasn't opened; of an attested chip: verifiers with role sealVerifier, independent of one another and of its binder, and no fewer than must agree → PROVISIONED",
  codes: ["UID_USED", "PROFILE_DIFFERS", "PROOF_INVALID", "CHIP_OPENED", "THRESHOLD_TOO_HIGH"],
  events: [provisioned],
  since: 1,
  run(ctx, { uid, chip, answer }) {
    const issuer = ctx.acting;
    needRole(ctx, issuer, "sealIssuer");
    check(ctx.get(sealUids, uid) === undefined, "UID_USED");
    const id = ctx.newId("seal");
    const heard = takeChip(ctx, chip, { seal: id, uid, answer });
    const reading = heard?.reading;
    if (reading?.tampered === true) refuse("CHIP_OPENED");
    ctx.put(sealUids, uid, id);
    ctx.put(seals, id, {
      chip,
      uid,
      issuer,
      unit: undefined,
      slot: undefined,
      boundBy: undefined,
      counter: reading?.counter ?? 0,
      shownAt: ctx.height,
      signature: heard?.signature,
      answeredTo: ctx.height,
      lastProof: undefined,
      receivedFor: undefined,
      accused: undefined,
      suspendedBy: undefined,
      status: "PROVISIONED",
    });
    ctx.emit(provisioned, { seal: id, issuer, uid });
  },
});
