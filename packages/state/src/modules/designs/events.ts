import { Amount, digestSchema, idSchema, list, Nanos, optional, tuple } from "@touchmark/core";
import { event } from "../../engine/module.ts";
import {
  AUTHORS_MAX,
  author,
  bps,
  designId,
  policySchema,
  VERSION_PARENTS_MAX,
  versionId,
} from "../../records/designs.ts";
import { countSchema, currencyCode } from "../../records/fields.ts";
import { acct } from "../../records/identity.ts";
import { priceSchema } from "../../records/materials.ts";

const price = { currency: currencyCode, price: Amount.schema } as const;

export const claimed = event("design.claimed", 400, { by: acct, claim: digestSchema, until: Nanos.schema });
export const claimLapsed = event("design.claimLapsed", 401, { by: acct, claim: digestSchema });
/** Emitted for the first version of a design and for each revision. */
export const registered = event("design.registered", 402, {
  design: designId,
  version: versionId,
  seq: countSchema,
  owner: acct,
  contentDigest: digestSchema,
  policy: policySchema,
  authors: list(author, 1, AUTHORS_MAX),
  parents: list(versionId, 0, VERSION_PARENTS_MAX),
  ...price,
});
export const repriced = event("design.repriced", 403, {
  version: versionId,
  ...price,
  priceSeq: countSchema,
});
export const representationAdded = event("design.representationAdded", 404, {
  version: versionId,
  digest: digestSchema,
});
export const remixApproved = event("design.remixApproved", 405, { version: versionId, designer: acct });
export const shareAssigned = event("design.shareAssigned", 406, {
  version: versionId,
  from: acct,
  to: acct,
  bps,
});
export const retired = event("design.retired", 407, { version: versionId });

const royaltyFields = { version: versionId, hold: idSchema("hold"), currency: currencyCode } as const;
export const royaltiesPaid = event("design.royaltiesPaid", 410, {
  ...royaltyFields,
  payees: list(tuple({ payee: acct, amount: Amount.schema }), 1, AUTHORS_MAX),
});
/** The version is contested, so its royalties were moved to the hold `into`. */
export const royaltiesWithheld = event("design.royaltiesWithheld", 411, {
  ...royaltyFields,
  amount: Amount.schema,
  into: idSchema("hold"),
});

export const contested = event("design.contested", 412, {
  version: versionId,
  contester: acct,
  arbiter: acct,
  currency: currencyCode,
  bond: Amount.schema,
  reason: digestSchema,
  until: Nanos.schema,
});
/** `amount` is the returned bond plus the withheld royalties. */
export const contestUpheld = event("design.contestUpheld", 413, {
  version: versionId,
  contester: acct,
  currency: currencyCode,
  amount: Amount.schema,
  reason: digestSchema,
});
/** `by` is absent if the contest timed out. The bond goes to the fund. */
export const contestDismissed = event("design.contestDismissed", 414, {
  version: versionId,
  by: optional(acct),
  currency: currencyCode,
  bond: Amount.schema,
  reason: optional(digestSchema),
});

export const offered = event("design.offered", 420, {
  design: designId,
  owner: acct,
  to: acct,
  price: priceSchema,
  until: Nanos.schema,
});
export const accepted = event("design.accepted", 421, {
  design: designId,
  from: acct,
  to: acct,
  price: priceSchema,
});
export const rescinded = event("design.rescinded", 422, { design: designId, by: acct });
export const offerLapsed = event("design.offerLapsed", 423, { design: designId });
