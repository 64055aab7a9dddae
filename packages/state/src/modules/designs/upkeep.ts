/** What an owner does with a version that is there (D-5). Orders that were placed go on as they were agreed. */
import { Amount, digestSchema } from "@touchmark/core";
import { operation } from "../../engine/module.ts";
import { check } from "../../engine/refusal.ts";
import { acct, participants } from "../identity/records.ts";
import { takeContent } from "./claims.ts";
import { countVersion, needOwnVersion } from "./design.ts";
import { offerLapsed, remixApproved, represented, repriced, retired } from "./events.ts";
import { payoutTable } from "./payout-table.ts";
import { designVersions, REPRESENTATIONS_MAX, remixApprovals, versionId } from "./records.ts";

export const reprice = operation({
  name: "design.reprice",
  number: 403,
  fields: { version: versionId, price: Amount.schema },
  who: "owner",
  guard:
    "LIVE, not on offer; the price covers what all ancestors ask → a new price and payout table, priceSeq rises",
  codes: ["PARENT_TERMS_UNMET"],
  events: [repriced, offerLapsed],
  objects: (fields) => [fields.version],
  since: 1,
  run(ctx, { version: id, price }) {
    const version = needOwnVersion(ctx, id);
    const priceSeq = version.priceSeq + 1;
    const table = payoutTable(ctx, id, version, price);
    ctx.put(designVersions, id, { ...version, price, priceSeq, table });
    ctx.emit(repriced, { version: id, currency: version.currency, price, priceSeq });
  },
});

export const represent = operation({
  name: "design.represent",
  number: 404,
  fields: { version: versionId, digest: digestSchema, salt: digestSchema },
  who: "owner",
  guard:
    "LIVE, not on offer; a claim of the digest, older than a second and in time; the digest unused; at most 8 → another form of the same content",
  codes: ["CLAIM_TOO_YOUNG", "LIST_FULL"],
  events: [represented, offerLapsed],
  objects: (fields) => [fields.version],
  since: 1,
  run(ctx, { version: id, digest, salt }) {
    const version = needOwnVersion(ctx, id);
    const { representations } = version;
    check(representations.length < REPRESENTATIONS_MAX, "LIST_FULL");
    // It needs a claim like any content: else whatever is seen on its way would be another version's "other form".
    takeContent(ctx, id, { contentDigest: digest, salt });
    ctx.put(designVersions, id, { ...version, representations: [...representations, digest] });
    ctx.emit(represented, { version: id, digest });
  },
});

export const approveRemix = operation({
  name: "design.approveRemix",
  number: 405,
  fields: { version: versionId, designer: acct },
  who: "owner",
  guard: "LIVE, not on offer, remix approval; not approved yet → the designer may derive versions from it",
  codes: [],
  events: [remixApproved, offerLapsed],
  objects: (fields) => [fields.version],
  since: 1,
  run(ctx, { version: id, designer }) {
    const version = needOwnVersion(ctx, id);
    check(version.remix === "approval", "WRONG_STATUS");
    ctx.need(participants, designer);
    const approval = { version: id, designer };
    check(ctx.get(remixApprovals, approval) === undefined, "DUPLICATE");
    ctx.put(remixApprovals, approval, { at: ctx.now });
    ctx.emit(remixApproved, approval);
  },
});

export const retire = operation({
  name: "design.retire",
  number: 410,
  fields: { version: versionId },
  who: "owner",
  guard: "LIVE, not on offer → RETIRED: neither ordered, made nor derived from any more",
  codes: [],
  events: [retired, offerLapsed],
  objects: (fields) => [fields.version],
  since: 1,
  run(ctx, { version: id }) {
    const version = needOwnVersion(ctx, id);
    ctx.put(designVersions, id, { ...version, status: "RETIRED" });
    countVersion(ctx, version.design, -1);
    ctx.emit(retired, { version: id });
  },
});
