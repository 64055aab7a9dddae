/** What waits for a participant. The inbox has no proof, so every command checks its own records. */

import { boolean, list, Nanos, optional, text, tuple, type ValueOf } from "@touchmark/core";
import { choice, isCurrencyCode, notifiers, orders } from "@touchmark/state";
import { get, jsonResponse, visibilityOf } from "../declaration/endpoint.ts";
import { INDEX_PROBLEMS, idText } from "../declaration/pages.ts";
import { idParameter } from "../declaration/parameters.ts";

export const INBOX_ITEMS_MAX = 500;

export const INBOX_ACTIONS = [
  "order.accept",
  "order.make",
  "order.sourceParts",
  "order.assemble",
  "order.leave",
  "order.inspect",
  "order.attachSeals",
  "order.activateSeals",
  "order.unblock",
  "order.ship",
  "order.deliver",
  "order.receive",
  "order.confirm",
  "order.approveProposal",
  "order.giveEvidence",
  "order.rule",
  "order.approveRuling",
  "shop.checkout",
  "shop.accept",
  "shop.make",
  "shop.ship",
  "shop.receive",
  "rfq.bid",
  "rfq.reveal",
  "rfq.choose",
  "reward.decide",
  "invoice.pay",
  "receivable.accept",
  "receivable.claim",
  "advance.fund",
  "advance.consent",
  "hold.post",
  "hold.honour",
  "job.start",
  "job.finish",
  "unit.accept",
  "unit.replace",
  "recall.read",
  "recall.readBlock",
  "recall.readWarning",
  "unit.service",
  "unit.lifeLimit",
  "unit.inspectDamage",
  "unit.certifyUsage",
  "seal.rule",
  "core.return",
  "core.review",
  "core.rule",
  "warranty.answer",
  "warranty.review",
  "warranty.rule",
  "contract.accept",
  "contract.fund",
  "contract.report",
  "contract.restore",
  "contract.terminate",
  "contract.return",
  "contract.close",
  "contract.rule",
  "lot.accept",
  "machine.accept",
  "programme.audit",
  "programme.certify",
  "design.accept",
  "contest.answer",
  "contest.resolve",
  "file.check",
  "file.rule",
  "file.rekey",
  "channel.anchor",
  "channel.refund",
  "channel.close",
  "channel.settle",
  "channel.rule",
  "channel.claim",
  "delegation.accept",
  "participant.verify",
  "participant.object",
  "proposal.vote",
  "proposal.memberVote",
  "contest.appeal",
  "arbiter.reject",
  "file.answer",
  "file.release",
  "staff.accept",
  "auditor.accept",
  "approval.decide",
  "purchase.confirm",
  "purchase.agree",
  "purchase.despatch",
  "shipment.receive",
  "shipment.takeBack",
  "shipment.short",
  // Applications are on the registrar's own server, so only a client adds this one.
  "application.decide",
] as const;
export type InboxAction = (typeof INBOX_ACTIONS)[number];

/** The media type of a saved checkout's ticket. It states the balance at which the inbox lists `shop.checkout`. */
export function ticketMediaType(currency: string, amount: number): string {
  return `application/vnd.touchmark.checkout;currency=${currency};amount=${amount}`;
}

/** Undefined for a file that is not a ticket. */
export function ticketPrice(mediaType: string) {
  const [, currency = "", digits] = /;currency=(.+);amount=(\d+)$/.exec(mediaType) ?? [];
  const amount = Number(digits);
  return isCurrencyCode(currency) && mediaType === ticketMediaType(currency, amount)
    ? { currency, amount }
    : undefined;
}

const inboxItem = tuple({
  action: choice(INBOX_ACTIONS),
  /** The id of the record to act on. */
  record: idText(),
  /** The record's name, serial number or design title. */
  name: optional(text(1, 256)),
  deadline: optional(Nanos.schema),
  /** What happens at the deadline or, without one, until the participant acts. */
  otherwise: text(1, 256),
});
export type InboxItem = ValueOf<typeof inboxItem>;

export const inboxResponse = tuple({
  items: list(inboxItem, 0, INBOX_ITEMS_MAX),
  /** False if a limit left out items or older records. */
  isComplete: boolean,
});
export type Inbox = ValueOf<typeof inboxResponse>;

export const getInbox = get("/v1/inbox", {
  visibility: visibilityOf(orders),
  description:
    "Lists what waits for a participant, by deadline. In members mode, a participant can read only its own inbox. Staff can read the part of their company's inbox that concerns their role.",
  query: { participant: idParameter("acct") },
  response: jsonResponse("The participant's tasks.", inboxResponse),
  problems: INDEX_PROBLEMS,
});

const inboxNotice = tuple({ action: choice(INBOX_ACTIONS), deadline: optional(Nanos.schema) });
export type InboxNotice = ValueOf<typeof inboxNotice>;

export const getInboxNotices = get("/v1/inbox/notices", {
  visibility: visibilityOf(notifiers),
  description:
    "Lists the kind and deadline of each item in a participant's inbox, for the registrar that the participant has named with `notification.set`.",
  query: { participant: idParameter("acct"), registrar: idParameter("acct") },
  response: jsonResponse("The items.", tuple({ items: list(inboxNotice, 0, INBOX_ITEMS_MAX) })),
  problems: INDEX_PROBLEMS,
});
