/**
 * a party asks an arbiter to replace an order's pending outcome, which is the one that applies if nobody objects.
 * The buyer, the maker or the financier of an advance can do so once the order has shipped or is overdue.
 *
 * The named arbiter is the one in the order's terms. If it does not rule in time, the ledger draws a backup. The named
 * arbiter is its own backup if no other is eligible. Each has one `rulingTerm`, which the order's timer ends:
 *
 *   DISPUTED, named arbiter --no ruling--> DISPUTED, backup --no ruling--> SETTLED for the received units
 *   DISPUTED --order.rule--> RULED --settlementDelay--> SETTLED as ruled
 *
 * If the backup is no longer allowed to rule, the term is extended up to a limit, and an eligible arbiter replaces it
 * if there is one. Buyer and maker can agree on their own settlement at any point, even after a ruling.
 *
 * These must stay true:
 *
 * - A dispute always ends, even if no arbiter acts. The escrow would otherwise stay locked.
 * - Opening a dispute takes no money, because both sides prepaid the arbiter's fee. An empty or frozen account can
 *   therefore still dispute.
 * - Only the current arbiter can rule, and only once. A ruling moves no money until the order settles.
 * - Units can change hands while the arbiter decides. A ruling therefore names the received and the tendered units,
 *   and is adapted instead of refused, or a party could block it until the term ends.
 */

import { bytesToKey, digestSchema, equalBytes, type Id, must, trailing } from "@touchmark/core";
import {
  addDependent,
  type Context,
  check,
  fromNow,
  isSameId,
  operation,
  postponeUntil,
  removeDependent,
} from "@touchmark/engine";
import { attachments, fileDigests, hasFileGrant } from "../../../records/files.ts";
import {
  currentArbiter,
  financierOf,
  type Order,
  orderDocuments,
  orderFacts,
  orderId,
  orders,
  orderUnits,
  ruling as rulingSchema,
} from "../../../records/orders.ts";
import { type Dispute, drawBackup, requireArbiter } from "../../../shared/arbitration/disputes.ts";
import { addDocument } from "../../../shared/file-access/order-documents.ts";
import { shareVersion } from "../../designs/versions.ts";
import { revealPart } from "../../files/unlisted-parts.ts";
import { factsOf } from "./facts.ts";
import { changeOrder, disputed, reassigned, ruled, statusChanged } from "./lifecycle.ts";
import { requireStep } from "./next-steps.ts";
import { adaptRuling } from "./outcome.ts";
import { isPartOrder } from "./part-licences.ts";

export const dispute = operation({
  name: "order.dispute",
  number: 617,
  fields: { order: orderId, digest: digestSchema },
  who: "The order's buyer or maker, or the financier of its advance",
  rights: { staff: ["buyer", "production", "finance", "integration"], session: "daily", essential: true },
  staffCost: { none: "The arbiter's fee counted when it was prepaid" },
  description:
    "Ask the arbiter to decide an order that has shipped or is overdue, before it settles. The arbiter's fee is prepaid. The `rulingTerm` parameter sets how long the arbiter has to rule.",
  events: [statusChanged, disputed],
  alwaysAllowed: true,
  objects: (fields) => [fields.order],
  run(ctx, { order: id, digest }) {
    ctx.put(orderFacts, id, factsOf(ctx, id, requireStep(ctx, id, "dispute")));
    addDocument(ctx, id, "dispute", digest);
    const opened = { by: ctx.acting, at: ctx.now, backup: undefined };
    changeOrder(ctx, id, { dispute: opened, until: fromNow(ctx, "rulingTerm"), status: "DISPUTED" });
    ctx.emit(disputed, { order: id, by: ctx.acting, digest });
  },
});

export function disputeOf(ctx: Context, id: Id<"ordr">): Dispute & { readonly arbiter: Id<"acct"> } {
  const order = ctx.require(orders, id);
  const { buyer, maker, inspector, carrier } = order.terms;
  const financier = financierOf(ctx, order);
  const earningInspector = order.inspectionEarned > 0 ? inspector : undefined;
  return {
    case: { kind: "order", id },
    sides: [buyer, maker, carrier, financier, earningInspector].filter((it) => it !== undefined),
    // An inspector needs no role, so the author of the terms could otherwise exclude the only other arbiter by naming it.
    interested: inspector === undefined ? [] : [inspector],
    arbiter: currentArbiter(order),
    documents: [
      ...termDocuments(ctx, order),
      ...(ctx.get(orderDocuments, id) ?? []).map((it) => [it.by, it.digest] as const),
    ],
    appoint: (successor) => appointBackup(ctx, id, successor),
    postpone: (by) => postponeUntil(ctx, orders, id, by),
  };
}

/** N-872: the contract and the configuration, if the named arbiter can read them. The terms could name any file's digest. */
function termDocuments(ctx: Context, { terms }: Order) {
  const digests = [terms.termsDigest, terms.configDigest].filter((it) => it !== undefined);
  return [terms.buyer, terms.maker]
    .flatMap((party) => digests.map((digest) => [party, digest] as const))
    .filter(([registrant, digest]) => {
      const file = ctx.get(fileDigests, { registrant, digest });
      return file !== undefined && hasFileGrant(ctx, file, terms.arbiter);
    });
}

/** AR-6: the named arbiter has not ruled in time. */
export function passToBackup(ctx: Context, id: Id<"ordr">): void {
  appointBackup(ctx, id, drawBackup(ctx, disputeOf(ctx, id)));
  changeOrder(ctx, id, { until: fromNow(ctx, "rulingTerm") });
}

function appointBackup(ctx: Context, id: Id<"ordr">, backup: Id<"acct">): void {
  const order = ctx.require(orders, id);
  const opened = must(order.dispute, "the dispute of a disputed order");
  if (opened.backup !== undefined) removeBackup(ctx, id, order, opened.backup);
  addDependent(ctx, backup);
  ctx.put(orders, id, { ...order, dispute: { ...opened, backup } });
  const terms = { ...order.terms, arbiter: backup };
  shareVersion(ctx, terms, []);
  // A timer must not refuse, which `revealPart` does for a part without a file.
  const hasFile = ctx.get(attachments, { kind: "version", id: terms.version })?.[0] !== undefined;
  if (isPartOrder(ctx, order) && hasFile) revealPart(ctx, terms);
  ctx.emit(reassigned, { order: id, backupArbiter: backup });
}

/** The list of documents has room for only one backup's notes. Their events remain. */
function removeBackup(ctx: Context, id: Id<"ordr">, { terms }: Order, backup: Id<"acct">): void {
  removeDependent(ctx, backup);
  if (isSameId(backup, terms.arbiter)) return;
  const documents = ctx.require(orderDocuments, id).filter((it) => !equalBytes(it.by, backup));
  ctx.put(orderDocuments, id, documents);
}

export function checkListedUnits(order: Order, listed: Order["units"]): void {
  const remaining = new Set(order.units.map(bytesToKey));
  for (const unit of listed) check(remaining.delete(bytesToKey(unit)), "INVALID_VOID_UNITS", { unit });
}

export const rule = operation({
  name: "order.rule",
  number: 618,
  fields: {
    order: orderId,
    ruling: rulingSchema,
    digest: digestSchema,
    received: trailing(orderUnits),
    tendered: trailing(orderUnits),
  },
  who: "The order's arbiter or, if it has not ruled in time, only the backup arbiter",
  rights: { staff: [], session: "scoped", essential: true },
  description:
    "Rule on a disputed order. List the units that the buyer need not pay for, and waive any part of the late penalty. Divide the maker's and the inspector's earnings, the bond and the arbiter's fee. `received` and `tendered` are required. They list the units that you saw as received, and as only tendered. One that the maker has since taken back is void, and a void unit that the buyer has since accepted is not scrapped. The ruling cannot be replaced, and takes effect after the `settlementDelay` parameter.",
  codes: ["INVALID_VOID_UNITS", "TERMS_INCOMPLETE"],
  events: [statusChanged, ruled],
  alwaysAllowed: true,
  objects: (fields) => [fields.order],
  run(ctx, { order: id, ruling, digest, received, tendered }) {
    const order = requireStep(ctx, id, "rule");
    const by = currentArbiter(order);
    requireArbiter(ctx, by);
    check(received !== undefined, "TERMS_INCOMPLETE", { missing: "the list of received units" });
    check(tendered !== undefined, "TERMS_INCOMPLETE", { missing: "the list of tendered units" });
    checkListedUnits(order, received);
    checkListedUnits(order, tendered);
    checkListedUnits(order, ruling.voidUnits);

    const adapted = adaptRuling(order, ruling, { received, tendered });
    // The delay gives buyer and maker time to agree on something else.
    const until = fromNow(ctx, "settlementDelay");
    changeOrder(ctx, id, { ruling: { by, at: ctx.now, ...adapted }, until, status: "RULED" });
    addDocument(ctx, id, "ruling", digest);

    const { voidUnits, buyerBps } = adapted.ruling;
    ctx.emit(ruled, { order: id, by, voided: voidUnits.length, buyerBps, digest });
  },
});
