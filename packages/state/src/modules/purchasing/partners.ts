/** OP-1, OP-2: a company's encrypted list of partners outside the network. */
import { digestSchema, equalBytes, list } from "@touchmark/core";
import { event, operation } from "../../engine/module.ts";
import { check } from "../../engine/refusal.ts";
import { grantedKey } from "../../records/files.ts";
import { acct, participants } from "../../records/identity.ts";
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
import { named } from "../../store/visibility.ts";
import { requireVerified } from "../identity/guards.ts";

const recorded = event("partner.recorded", 3400, { company: acct }, named("company"));

export const recordPartners = operation({
  name: "partner.record",
  number: 3400,
  fields: {
    fingerprint: digestSchema,
    partners: list(encryptedPartner, 0, PARTNERS_PER_OPERATION_MAX),
    copies: list(grantedKey, 0, PARTNER_KEY_COPIES_MAX),
  },
  who: "A verified participant",
  rights: { staff: ["buyer", "production", "warehouse", "integration"], session: "daily", essential: false },
  description:
    "Add or change the encrypted details of your outside partners, and store copies of the list's key for your staff. The first use fixes the key's `fingerprint`.",
  codes: ["TERMS_CHANGED", "LIST_FULL"],
  events: [recorded],
  run(ctx, { fingerprint, partners, copies }) {
    const company = ctx.acting;
    requireVerified(ctx, company);
    const before = ctx.get(partnerLists, { company }) ?? { count: 0, fingerprint, companyKey: undefined };
    check(equalBytes(fingerprint, before.fingerprint), "TERMS_CHANGED", {
      reason: "your list of partners has another key",
    });
    let { count, companyKey } = before;
    for (const partner of partners) {
      const key = { company, reference: partner.reference };
      const index = ctx.get(partnerIndexes, key) ?? count++;
      ctx.put(partnerIndexes, key, index);
      ctx.put(outsidePartners, { company, index }, partner);
    }
    check(count <= PARTNERS_MAX, "LIST_FULL", { max: PARTNERS_MAX });
    const ownKey = ctx.require(participants, company).key;
    for (const { key, encrypted } of copies) {
      // The ledger cannot check a copy, so staff could otherwise lock the company out.
      if (ctx.delegate !== undefined && ctx.get(partnerKeys, { company, key }) !== undefined) continue;
      ctx.put(partnerKeys, { company, key }, encrypted);
      if (equalBytes(key, ownKey)) companyKey = key;
    }
    ctx.put(partnerLists, { company }, { count, fingerprint, companyKey });
    ctx.emit(recorded, { company });
  },
});
