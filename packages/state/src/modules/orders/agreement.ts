/**
 * what buyer and maker agree on while the order runs: to settle it, to call it off, or to change its terms. One proposes,
 * the other approves the very same, before anything else has happened to the order.
 *
 * Of buyer, maker and arbiter two decide: so once there is a ruling, either party alone makes it final by approving it.
 */
import {
  concatBytes,
  type Digest,
  digestSchema,
  domainDigest,
  Epoch,
  encode,
  equalBytes,
  type Id,
  type ValueOf,
  variant,
} from "@touchmark/core";
import { type Chain, type Context, operation } from "../../engine/module.ts";
import { check, refuse } from "../../engine/refusal.ts";
import { needOwnKey } from "../identity/guards.ts";
import { amend, amendment } from "./amendment.ts";
import { AMENDMENT_CODES } from "./codes.ts";
import { giveBack } from "./escrow.ts";
import { amended, CANCELLATION_EVENTS, noted, proposed, SETTLEMENT_EVENTS } from "./events.ts";
import { endOrder, needOrder, replaceOrder } from "./lifecycle.ts";
import { type Order, orderId, orders, ruling } from "./records.ts";
import { checkUnits } from "./rulings.ts";
import { settle } from "./settlement.ts";
import { escrowOf } from "./terms.ts";

/** What the two may agree on. */
const proposalSchema = variant({
  settle: [1, { ruling }],
  cancel: [2, {}],
  amend: [3, { terms: amendment }],
});
export type Proposal = ValueOf<typeof proposalSchema>;

/** In which statuses. Units that have left are settled for, not called off. */
const ALLOWED_IN = {
  settle: ["READY", "SHIPPED", "DELIVERED", "DISPUTED", "RULED"],
  cancel: ["ACCEPTED", "MAKING", "READY"],
  amend: ["ACCEPTED", "MAKING"],
} as const satisfies Readonly<Record<Proposal["kind"], readonly Order["status"][]>>;

const NO_EPOCH = Epoch.of(0);

/** The state keeps a proposal's digest; who approves says what it approves. */
export function proposalDigest(
  chain: Pick<Chain, "chainId" | "hasher">,
  id: Id<"ordr">,
  proposal: Proposal,
): Digest {
  const domain = { type: "order-proposal", chainId: chain.chainId, epoch: NO_EPOCH };
  return domainDigest(chain.hasher, domain, concatBytes(id, encode(proposalSchema, proposal)));
}

function needParty(ctx: Context, id: Id<"ordr">, proposal: Proposal): Order {
  const order = needOrder(ctx, id, ...ALLOWED_IN[proposal.kind]);
  const { buyer, maker } = order.terms;
  check(equalBytes(buyer, ctx.acting) || equalBytes(maker, ctx.acting), "NOT_YOURS");
  return order;
}

export const propose = operation({
  name: "order.propose",
  number: 619,
  fields: { order: orderId, proposal: proposalSchema },
  who: "its buyer, its maker",
  guard:
    "settle: from READY on; cancel: ACCEPTED, MAKING, READY; amend: ACCEPTED, MAKING; the buyer proposes what is dearer by its own key only → proposed, instead of what was proposed before; it lapses with every transition",
  codes: [],
  events: [proposed],
  objects: (fields) => [fields.order],
  since: 1,
  run(ctx, { order: id, proposal }) {
    const order = needParty(ctx, id, proposal);
    const { terms } = order;
    const isDearer = proposal.kind === "amend" && escrowOf({ ...terms, ...proposal.terms }) > escrowOf(terms);
    if (isDearer && equalBytes(terms.buyer, ctx.acting)) needOwnKey(ctx);
    const digest = proposalDigest(ctx.chain, id, proposal);
    replaceOrder(ctx, id, { ...order, proposal: { by: ctx.acting, digest } });
    ctx.emit(proposed, { order: id, by: ctx.acting, digest });
  },
});

export const approve = operation({
  name: "order.approve",
  number: 620,
  fields: { order: orderId, proposal: proposalSchema },
  who: "its buyer, its maker: the one that didn't propose it; of a ruling, either",
  guard:
    "the proposal is the one that stands, or the ruling → done at once; settle: S as agreed; cancel: what is left of E and the reserve to the buyer, the bond to the maker; amend: the placement guard again, and the difference of E held or returned",
  codes: ["TERMS_CHANGED", "UNITS_DIFFER", ...AMENDMENT_CODES],
  events: [...SETTLEMENT_EVENTS, ...CANCELLATION_EVENTS, amended],
  exitSet: true,
  objects: (fields) => [fields.order],
  since: 1,
  run(ctx, { order: id, proposal }) {
    const order = needParty(ctx, id, proposal);
    needAgreement(ctx, id, order, proposal);
    replaceOrder(ctx, id, { ...order, proposal: undefined });
    carryOut(ctx, id, order, proposal);
  },
});

function needAgreement(ctx: Context, id: Id<"ordr">, order: Order, proposal: Proposal): void {
  const digest = proposalDigest(ctx.chain, id, proposal);
  const { ruling: ruled, proposal: open } = order;
  const isRuling =
    ruled !== undefined &&
    equalBytes(digest, proposalDigest(ctx.chain, id, { kind: "settle", ruling: ruled.ruling }));
  if (isRuling) return;
  if (open === undefined || !equalBytes(open.digest, digest)) refuse("TERMS_CHANGED");
  check(!equalBytes(open.by, ctx.acting), "NOT_YOURS");
}

function carryOut(ctx: Context, id: Id<"ordr">, order: Order, proposal: Proposal): void {
  switch (proposal.kind) {
    case "settle":
      checkUnits(order, proposal.ruling);
      settle(ctx, id, proposal.ruling);
      return;
    case "cancel": {
      const { escrow, reserve, bond } = endOrder(ctx, id, "CANCELLED");
      for (const hold of [escrow, reserve, bond]) giveBack(ctx, hold);
      return;
    }
    case "amend":
      amend(ctx, id, proposal.terms);
      return;
  }
}

export const note = operation({
  name: "order.note",
  number: 621,
  fields: { order: orderId, digest: digestSchema },
  who: "whoever the order names",
  guard: "the digest of a document is told",
  codes: [],
  events: [noted],
  objects: (fields) => [fields.order],
  since: 1,
  run(ctx, { order: id, digest }) {
    const { buyer, maker, inspector, carrier, arbiter, backupArbiter } = ctx.need(orders, id).terms;
    const named = [buyer, maker, inspector, carrier, arbiter, backupArbiter];
    check(
      named.some((it) => it !== undefined && equalBytes(it, ctx.acting)),
      "NOT_YOURS",
    );
    ctx.emit(noted, { order: id, by: ctx.acting, digest });
  },
});
