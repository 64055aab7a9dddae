/** N-872: the facts from the maker's private records that the arbiter of a late order needs. They change no payment. */
import type { Id, Nanos } from "@touchmark/core";
import type { Context } from "@touchmark/engine";
import { type SubOrder, subOrders } from "../../../records/bills.ts";
import { partShares } from "../../../records/designs.ts";
import { attachments, fileRequests, files, firstRequests, refundedRequests } from "../../../records/files.ts";
import { licences } from "../../../records/licences.ts";
import { type Order, type OrderFact, orderOutcomes, orders } from "../../../records/orders.ts";
import { finalDeadline } from "./terms.ts";

/** Without a time, the fact has not happened. */
type Candidate = readonly [kind: OrderFact["kind"], at: Nanos | false | undefined, by?: Id<"acct">];

export function factsOf(ctx: Context, id: Id<"ordr">, order: Order): readonly OrderFact[] {
  const facts = (candidates: readonly Candidate[], part?: Id<"vers">) =>
    candidates.flatMap(([kind, at, by]) =>
      typeof at === "bigint" ? [{ kind, at: at < order.placedAt ? undefined : at, by, part }] : [],
    );
  return [
    ...facts(licenceFacts(ctx, order)),
    ...facts(shareFacts(ctx, order)),
    ...facts(fileFacts(ctx, order)),
    ...(ctx.get(subOrders, id) ?? []).flatMap((it) => facts(subOrderFacts(ctx, it), it.version)),
  ];
}

function licenceFacts(ctx: Context, { licence: id }: Order): readonly Candidate[] {
  if (id === undefined) return [];
  const { grantor, grantedAt, status, until, revoked, stoppedBy } = ctx.require(licences, id);
  return [
    ["licenceGranted", grantedAt, grantor],
    revoked === undefined
      ? ["licenceExpired", status === "EXPIRED" && until]
      : [stoppedBy ? "licenceStopped" : "licenceRevoked", revoked.at, revoked.by],
  ];
}

function shareFacts(ctx: Context, { terms, placedAt }: Order): readonly Candidate[] {
  const { mayMake, withdrawnAt } = ctx.get(partShares, { version: terms.version, with: terms.maker }) ?? {};
  return [
    ["shareWithdrawn", withdrawnAt !== undefined && (!mayMake || withdrawnAt >= placedAt) && withdrawnAt],
  ];
}

function fileFacts(ctx: Context, { terms }: Order): readonly Candidate[] {
  const formats = (ctx.get(attachments, { kind: "version", id: terms.version }) ?? [])
    .filter((it) => it.role === "content" || it.role === "representation")
    .map((it) => it.file);
  if (formats.length === 0) return [["fileMissing", ctx.now]];
  const requests = formats
    .flatMap((file) =>
      [refundedRequests, firstRequests].map((it) => ctx.get(it, { file, requester: terms.maker })),
    )
    .filter((it) => it !== undefined);
  if (requests.length > 0) return requests.flatMap((it) => requestFacts(ctx, it));
  const needsKey = formats.every((it) => ctx.get(files, it)?.plainDigest !== undefined);
  return [["fileNotRequested", needsKey && ctx.now]];
}

function requestFacts(ctx: Context, id: Id<"freq">): readonly Candidate[] {
  const { at, status, statusAt, challenge } = ctx.require(fileRequests, id);
  return [
    ["fileRequested", at],
    ["fileNotReleased", status === "WAITING" && ctx.now],
    ["challengeOpen", status === "CHALLENGED" && ctx.now],
    [challenge ? "challengeUpheld" : "fileNotReleased", status === "REFUNDED" && statusAt],
    ["challengeFailed", challenge && status === "CONFIRMED" && statusAt],
  ];
}

function subOrderFacts(ctx: Context, { order: id }: SubOrder): readonly Candidate[] {
  if (id === undefined) return [["partsNotAwarded", ctx.now]];
  const { placedAt, deliveredAt, status, terms } = ctx.require(orders, id);
  const ordered = ["partsOrdered", placedAt] as const;
  if (deliveredAt !== undefined) return [ordered, ["partsDelivered", deliveredAt]];
  if (status === "CANCELLED") return [ordered, ["partsCancelled", ctx.require(orderOutcomes, id).at]];
  return [ordered, ["partsOverdue", finalDeadline(terms) < ctx.now && finalDeadline(terms)]];
}
