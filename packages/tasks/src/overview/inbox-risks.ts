/** What a participant risks by ignoring an inbox item. It decides what webhooks and the agent report. */
import { type InboxAction, type InboxItem, NOTICE_ENDING_TERM } from "@touchmark/api";
import type { Nanos } from "@touchmark/core";

/**
 * - `none`: an offer lapses, or nothing changes.
 * - `work`: ordinary work, which costs something only if it is late.
 * - `decision`: a warning, or an outcome that takes effect unless a person acts.
 */
type InboxRisk = "none" | "work" | "decision";

const WITHOUT_RISK = new Set<InboxAction>([
  "advance.fund",
  "application.decide",
  "auditor.accept",
  "channel.close",
  "contract.accept",
  "contract.terminate",
  "delegation.accept",
  "design.accept",
  "lot.inspect",
  "lot.resolve",
  "machine.accept",
  "order.accept",
  "participant.verify",
  "proposal.limitRequest",
  "proposal.memberVote",
  "proposal.vote",
  "purchase.agree",
  "purchase.confirm",
  "purchase.despatch",
  "purchase.overdue",
  "recall.readWithdrawal",
  "recall.release",
  "receivable.accept",
  "reward.decide",
  "rfq.bid",
  "shipment.acceptAdjustment",
  "shipment.receive",
  "shipment.reversed",
  "shipment.short",
  "shipment.takeBack",
  "shop.accept",
  "shop.checkout",
  "staff.accept",
  "unit.accept",
  "unit.certifyUsage",
  "unit.handBack",
  "unit.inspect",
  "unit.inspectDamage",
  "unit.lifeLimit",
  "unit.service",
]);

const WORK = new Set<InboxAction>([
  "approval.decide",
  "contract.close",
  "contract.fund",
  "contract.report",
  "contract.restore",
  "contract.return",
  "core.return",
  "file.check",
  "file.rekey",
  "file.release",
  "hold.honour",
  "hold.post",
  "invoice.pay",
  "job.finish",
  "job.start",
  "order.activateSeals",
  "order.assemble",
  "order.attachSeals",
  "order.confirm",
  "order.deliver",
  "order.getInspection",
  "order.inspect",
  "order.make",
  "order.receive",
  "order.reviewWarning",
  "order.ship",
  "order.sourceParts",
  "order.unblock",
  "programme.audit",
  "programme.certify",
  "recall.answerRequests",
  "rfq.choose",
  "rfq.reveal",
  "shop.make",
  "shop.receive",
  "shop.ship",
  "unit.getBack",
  "unit.performStep",
  "unit.replace",
]);

/** An action that no list names needs a decision, so a new action is reported by default. */
export function riskOf(action: InboxAction): InboxRisk {
  if (WITHOUT_RISK.has(action)) return "none";
  return WORK.has(action) ? "work" : "decision";
}

export function endsSoon({ deadline }: InboxItem, now: Nanos): boolean {
  return deadline !== undefined && deadline - now <= NOTICE_ENDING_TERM;
}
