/**
 * Transfers of a design's ownership (D-7) and of an author's share (D-6), and consent to be shown as an author
 * (D-11). The owner revises, prices, licenses and retires versions, while the authors receive the royalties.
 */

import { compareBytes, equalBytes, type Id, Nanos, trailing } from "@touchmark/core";
import {
  acct,
  addDependent,
  check,
  closeObject,
  countSchema,
  either,
  event,
  HOLDING_CODES,
  includesId,
  named,
  openObject,
  operation,
  refuse,
  removeDependent,
  requireActing,
  transferred,
  withoutId,
} from "@touchmark/engine";
import {
  bps,
  designId,
  designOffers,
  designOwner,
  designs,
  designVersions,
  type Version,
  versionId,
  versionParties,
} from "../../records/designs.ts";
import { priceSchema } from "../../records/materials.ts";
import { recordFormerOwner } from "../../shared/ownership/former-owners.ts";
import { checkTransferOffer, isSamePrice, payPrice } from "../../shared/ownership/offers.ts";
import { offerExpires, offerLapsed, requireDesign, requireNotPart, requireOwnDesign } from "./versions.ts";

const shareAssigned = event(
  "design.shareAssigned",
  406,
  { version: versionId, from: acct, to: acct, bps },
  either(named("from"), versionParties("public")),
);
const offered = event(
  "design.offered",
  420,
  { design: designId, owner: acct, to: acct, price: priceSchema, until: Nanos.schema },
  named("owner", "to"),
);
const accepted = event(
  "design.accepted",
  421,
  { design: designId, from: acct, to: acct, price: priceSchema },
  named("from", "to"),
);
const rescinded = event(
  "design.rescinded",
  422,
  { design: designId, by: acct },
  either(named("by"), designOwner),
);

export const offer = operation({
  name: "design.offer",
  number: 407,
  fields: { design: designId, to: acct, price: priceSchema, until: Nanos.schema },
  who: "The design's owner",
  rights: { staff: [], session: "scoped", essential: false },
  description:
    "Offer a design to another participant, for a price or for free. The design cannot be changed until the offer is accepted, rescinded or expires.",
  codes: ["SAME_PARTY", "AMOUNT_ZERO"],
  events: [offered, offerLapsed],
  objects: (fields) => [fields.design],
  run(ctx, { design: id, to, price, until }) {
    const design = requireOwnDesign(ctx, id);
    requireNotPart(ctx.require(designVersions, design.head));
    checkTransferOffer(ctx, to, price, until);
    ctx.setTimer(offerExpires, until, { design: id });
    ctx.put(designOffers, id, { to, price, offeredAt: ctx.now, until });
    ctx.emit(offered, { design: id, owner: design.owner, to, price, until });
  },
});

export const accept = operation({
  name: "design.accept",
  number: 408,
  fields: {
    design: designId,
    head: versionId,
    current: countSchema,
    price: priceSchema,
    offeredAt: trailing(Nanos.schema),
  },
  who: "The offer's receiver",
  rights: { staff: [], session: "daily", essential: false },
  description:
    "Accept an offered design and pay for it in one step. `head` (the newest version), `current` (the number of available versions) and `price` must match the design and the offer. With `offeredAt`, the offer must be the one made at that time, so its files are unchanged.",
  // AMOUNT_ZERO is not listed, because `design.offer` refuses a price of zero.
  codes: ["TERMS_CHANGED", ...HOLDING_CODES],
  events: [accepted, transferred, offerLapsed],
  objects: (fields) => [fields.design],
  run(ctx, { design: id, head, current, price, offeredAt }) {
    const design = requireDesign(ctx, id);
    const from = design.owner;
    const terms = ctx.get(designOffers, id);
    requireActing(ctx, from, terms?.to);
    if (terms === undefined) return refuse("WRONG_STATUS", { reason: "there is no pending offer" });
    const to = ctx.acting;
    requireActing(ctx, terms.to);

    const isSame = equalBytes(head, design.head) && current === design.current;
    const isSameOffer = offeredAt === undefined || offeredAt === terms.offeredAt;
    check(isSame && isSameOffer && isSamePrice(price, terms.price), "TERMS_CHANGED");

    payPrice(ctx, from, price);
    if (design.current > 0) {
      closeObject(ctx, from);
      openObject(ctx, to);
    }

    ctx.cancelTimer(offerExpires, terms.until, { design: id });
    ctx.put(designs, id, { ...design, owner: to });
    recordFormerOwner(ctx, id, from, design.seq);
    ctx.remove(designOffers, id);
    ctx.emit(accepted, { design: id, from, to, price });
  },
});

export const rescind = operation({
  name: "design.rescind",
  number: 409,
  fields: { design: designId },
  who: "The design's owner or the offer's receiver",
  rights: { staff: [], session: "scoped", essential: true },
  description: "Cancel a pending offer of a design. The owner keeps the design.",
  events: [rescinded, offerLapsed],
  objects: (fields) => [fields.design],
  run(ctx, { design: id }) {
    const { owner } = requireDesign(ctx, id);
    const terms = ctx.get(designOffers, id);
    requireActing(ctx, owner, terms?.to);
    if (terms === undefined) return refuse("WRONG_STATUS", { reason: "there is no pending offer" });
    ctx.cancelTimer(offerExpires, terms.until, { design: id });
    ctx.remove(designOffers, id);
    ctx.emit(rescinded, { design: id, by: ctx.acting });
  },
});

type Authors = Version["authors"];

export const assign = operation({
  name: "design.assign",
  number: 406,
  fields: { version: versionId, to: acct },
  who: "An author of the version",
  rights: { staff: [], session: "scoped", essential: false },
  description:
    "Assign the author's whole share of a version to another participant, who receives its future royalties. Allowed in any version status.",
  codes: ["SAME_PARTY"],
  events: [shareAssigned],
  objects: (fields) => [fields.version],
  run(ctx, { version: id, to }) {
    const from = ctx.acting;
    const version = ctx.require(designVersions, id);
    const share = version.authors.find((it) => equalBytes(it.payee, from));
    if (share === undefined) return refuse("NOT_YOURS");
    check(!equalBytes(from, to), "SAME_PARTY");
    const others = version.authors.filter((it) => it !== share);
    const authors = withShare(others, to, share.bps);
    // I-12: each author counts the version once among the records that keep its account from closing.
    if (authors.length > others.length) addDependent(ctx, to);
    removeDependent(ctx, from);
    ctx.put(designVersions, id, { ...version, authors });
    ctx.emit(shareAssigned, { version: id, from, to, bps: share.bps });
  },
});

const authorConfirmed = event(
  "design.authorConfirmed",
  408,
  { version: versionId, author: acct },
  versionParties("public"),
);

export const confirmAuthorship = operation({
  name: "design.confirm",
  number: 414,
  fields: { version: versionId },
  who: "An author that the version's registration named",
  rights: { staff: [], session: "scoped", essential: false },
  description:
    "Agree to be shown as an author of a version, for example in passports. Royalties are paid without this.",
  events: [authorConfirmed],
  objects: (fields) => [fields.version],
  run(ctx, { version: id }) {
    const version = ctx.require(designVersions, id);
    const { confirmedAuthors, unconfirmedAuthors } = version;
    check(!includesId(confirmedAuthors, ctx.acting), "DUPLICATE");
    requireActing(ctx, ...unconfirmedAuthors);
    ctx.put(designVersions, id, {
      ...version,
      confirmedAuthors: [...confirmedAuthors, ctx.acting],
      unconfirmedAuthors: withoutId(unconfirmedAuthors, ctx.acting),
    });
    ctx.emit(authorConfirmed, { version: id, author: ctx.acting });
  },
});

function withShare(authors: Authors, payee: Id<"acct">, added: number): Authors {
  const existing = authors.find((it) => equalBytes(it.payee, payee));
  const rest = authors.filter((it) => it !== existing);
  return [...rest, { payee, bps: added + (existing?.bps ?? 0) }].sort((a, b) =>
    compareBytes(a.payee, b.payee),
  );
}
