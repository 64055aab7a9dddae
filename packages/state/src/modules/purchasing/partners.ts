/** OP-1, OP-2: a company's encrypted list of partners outside the network. */
import { digestSchema, equalBytes, list, trailing, type ValueOf } from "@touchmark/core";
import {
  acct,
  type Context,
  check,
  event,
  isSameId,
  named,
  operation,
  participants,
  requireVerified,
} from "@touchmark/engine";
import { grantedKey } from "../../records/files.ts";
import {
  encryptedPartner,
  outsidePartners,
  PARTNER_KEY_COPIES_MAX,
  PARTNERS_MAX,
  PARTNERS_PER_OPERATION_MAX,
  partnerIndexes,
  partnerKeys,
  partnerLists,
} from "../../records/partners.ts";

const recorded = event("partner.recorded", 3400, { company: acct }, named("company"));

export const recordPartners = operation({
  name: "partner.record",
  number: 3400,
  fields: {
    fingerprint: digestSchema,
    partners: list(encryptedPartner, 0, PARTNERS_PER_OPERATION_MAX),
    copies: list(grantedKey, 0, PARTNER_KEY_COPIES_MAX),
    replaces: trailing(digestSchema),
  },
  who: "A verified participant",
  rights: { staff: ["buyer", "production", "warehouse", "integration"], session: "daily", essential: false },
  staffCost: { counted: "Changing a partner needs an approver, except for a server without a cap" },
  description:
    "Add or change the encrypted details of your outside partners, and store copies of the list's key for your staff. The first use fixes the key's `fingerprint`. Only your own key can change it, by naming the old one in `replaces`.",
  codes: ["TERMS_CHANGED", "LIST_FULL"],
  events: [recorded],
  run(ctx, { fingerprint, partners, copies, replaces }) {
    const company = ctx.acting;
    requireVerified(ctx, company);

    const before = ctx.get(partnerLists, { company }) ?? { count: 0, fingerprint, companyKey: undefined };
    // An employee could have started the list with a key that the company does not have.
    check(replaces === undefined || ctx.via === "key", "NOT_YOURS", {
      reason: "only the company's own key can replace the list's key",
    });
    check(equalBytes(replaces ?? fingerprint, before.fingerprint), "TERMS_CHANGED", {
      reason: "your list of partners has another key",
    });

    const count = storePartners(ctx, partners, before.count);
    check(count <= PARTNERS_MAX, "LIST_FULL", { max: PARTNERS_MAX });

    const ownKey = ctx.require(participants, company).key;
    for (const { key, encrypted } of copies) {
      // The ledger cannot check a copy, so staff or a stolen session could otherwise lock the company out.
      const mayReplace = isSameId(before.companyKey, key) ? ctx.via === "key" : ctx.delegate === undefined;
      if (!mayReplace && ctx.get(partnerKeys, { company, key }) !== undefined) continue;
      ctx.put(partnerKeys, { company, key }, encrypted);
    }

    // After a rotation, a false copy for the new key must not hide the true copy for the previous one.
    const mayMove = ctx.via === "key" || before.companyKey === undefined;
    const movesToOwnKey = mayMove && ctx.get(partnerKeys, { company, key: ownKey }) !== undefined;
    const companyKey = movesToOwnKey ? ownKey : before.companyKey;
    ctx.put(partnerLists, { company }, { count, fingerprint, companyKey });
    ctx.emit(recorded, { company });
  },
});

/** Adds or replaces partners in the acting company's list, and returns the list's new length. */
function storePartners(
  ctx: Context,
  partners: readonly ValueOf<typeof encryptedPartner>[],
  countBefore: number,
): number {
  const company = ctx.acting;
  let count = countBefore;
  for (const partner of partners) {
    const key = { company, reference: partner.reference };
    const knownIndex = ctx.get(partnerIndexes, key);
    const index = knownIndex ?? count;
    if (knownIndex === undefined) count++;

    // I-21: false details would keep recall notices from the customer.
    if (index < countBefore && ctx.delegate !== undefined) ctx.countTrade();
    ctx.put(partnerIndexes, key, index);
    ctx.put(outsidePartners, { company, index }, partner);
  }
  return count;
}
