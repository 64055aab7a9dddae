/** I-16: a registrar admits private customers, usually with a session key on its integration server. */

import { digestSchema, HOUR, trailing } from "@touchmark/core";
import { type Context, chainDigest, operation } from "../../execution/module.ts";
import { check } from "../../execution/refusal.ts";
import { countryCode, withCharge } from "../../records/fields.ts";
import { admissionUsage, newParticipant, publicKey } from "../../records/identity.ts";
import { createAccount } from "../../records/payments.ts";
import { requireRole } from "./guards.ts";
import { claimKey, firstKeyBinding, proofSchema } from "./key-registry.ts";
import { participantRegistered } from "./participants.ts";

/** A leaky bucket that holds one hour's admissions. All keys of a registrar share it. */
function countAdmission(ctx: Context): void {
  const max = ctx.parameter("admissionsPerHour");
  check(max > 0, "ADMISSION_LIMIT", { max });
  const usage = withCharge(ctx.get(admissionUsage, ctx.acting), max, HOUR / BigInt(max), ctx.now);
  check(usage.level <= HOUR, "ADMISSION_LIMIT", { max, until: ctx.now + usage.level - HOUR });
  ctx.put(admissionUsage, ctx.acting, usage);
}

export const admitCustomer = operation({
  name: "participant.admit",
  number: 2600,
  fields: {
    key: publicKey,
    proof: proofSchema,
    digest: digestSchema,
    country: countryCode,
    recoveryCode: trailing(publicKey),
  },
  who: "A registrar, with its key or a session",
  // I-16: a session may sign, because the new account has no authority and the ledger limits the rate.
  rights: { staff: [], session: "scoped", essential: false },
  description:
    "Admit a private customer with a new key and a proof of possession. `digest` is a salted digest of the personal data, and `recoveryCode` the public key of the customer's recovery code. The account has no name and small quotas. The `admissionsPerHour` parameter limits each registrar.",
  codes: ["ADMISSION_LIMIT"],
  events: [participantRegistered],
  by: ["key", "session"],
  run(ctx, { key, proof, digest, country, recoveryCode }) {
    const by = ctx.acting;
    requireRole(ctx, by, "registrar");
    countAdmission(ctx);

    const id = ctx.newId("acct");
    const binding = firstKeyBinding({ legalDigest: digest, name: undefined, country }, by);
    claimKey(ctx, { algorithm: "ed25519", key, record: { kind: "participant", id }, binding, proof });

    // Hashed again, so that an account that is verified later cannot have the legal digest of a business.
    const profile = {
      key,
      legalDigest: chainDigest(ctx.chain, "customer", digest),
      name: undefined,
      country,
    };
    const participant = newParticipant({ ...profile, status: "ADMITTED", registrar: by });
    createAccount(ctx, id, { ...participant, recoveryCode });
    ctx.emit(participantRegistered, { participant: id, ...profile, by });
  },
});
