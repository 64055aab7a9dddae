/** What waits for a participant. The inbox is one node's word, so every command checks its own records. */
import {
  boolean,
  type Id,
  idToText,
  list,
  Nanos,
  optional,
  text,
  tuple,
  type ValueOf,
  where,
} from "@touchmark/core";
import { choice } from "@touchmark/state";
import type { Api, CallOptions } from "./http.ts";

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
  "unit.recalled",
  "unit.partRecalled",
  "recall.extend",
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
  "delegation.accept",
  "participant.verify",
  "participant.object",
  "proposal.vote",
  "proposal.memberVote",
  "contest.appeal",
  "arbiter.reject",
  "file.answer",
] as const;
export type InboxAction = (typeof INBOX_ACTIONS)[number];

/** Ids end up in commands that people paste into a shell, so a node must not be able to send other text. */
export function idText() {
  return where(text(1, 90), (it) => /^[a-z]+1[a-z0-9]+$/.test(it));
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

/** The earliest deadline comes first. In members mode, a participant can read only its own inbox. */
export function readInbox(api: Api, participant: Id<"acct">, { signal }: CallOptions = {}): Promise<Inbox> {
  const query = { participant: idToText("acct", participant) };
  return api.json(inboxResponse, { path: "/v1/inbox", query, signal });
}
