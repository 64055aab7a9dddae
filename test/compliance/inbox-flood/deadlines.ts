/** For every inbox action, either the stories in which its deadline can cost a party, or why it needs none. */
import type { InboxAction, InboxGroup } from "@touchmark/api";
import { DAY, SECOND } from "@touchmark/core";

export interface DeadlineCase {
  readonly story: string;
  /** The text of the row before which the story stops. */
  readonly stopAt: string | undefined;
  /** The time that passes after that. */
  readonly wait?: bigint;
  readonly who: string;
  readonly group: InboxGroup;
  /** Other members cannot file a record like this one, so it must be in the first response. */
  readonly isOnFirstPage: boolean;
}

function caseIn(group: InboxGroup, isOnFirstPage: boolean) {
  return (who: string, story: string, stopAt?: string): DeadlineCase => ({
    who,
    story,
    stopAt,
    group,
    isOnFirstPage,
  });
}

const signed = caseIn("own", true);
const unsigned = caseIn("own", false);
const dispute = caseIn("disputes", false);
const warning = caseIn("warnings", true);
const recovery = caseIn("recovery", true);
const vote = caseIn("other", true);

const NO_DEADLINE = "It has no deadline.";
const OPPORTUNITY = "Ignoring it costs only an opportunity.";
const DUE_DATE = "Its deadline is the due date of an order in production, as for order.make.";

type Classification =
  | readonly [DeadlineCase, ...DeadlineCase[]]
  | typeof NO_DEADLINE
  | typeof OPPORTUNITY
  | typeof DUE_DATE;

export const DEADLINES: Readonly<Record<InboxAction, Classification>> = {
  "delegation.accept": OPPORTUNITY,
  "participant.verify": NO_DEADLINE,
  "participant.object": [recovery("Mia", "recovery", "key=key(third)")],
  "staff.accept": OPPORTUNITY,
  "auditor.accept": OPPORTUNITY,
  "approval.decide": [
    unsigned("Cy", "staff", "approval=second"),
    unsigned("Otto", "staff", "approval=second"),
  ],
  "application.decide": NO_DEADLINE,

  "proposal.vote": [vote("Cert", "veto", "proposal.passed")],
  "proposal.memberVote": [vote("Cy", "veto", "DUPLICATE")],
  "proposal.limitRequest": OPPORTUNITY,
  "arbiter.reject": [signed("Ben", "contest-undecided", "NOT_YOURS")],

  "hold.post": [unsigned("Cy", "hold-deadline", "pay.post")],
  "hold.honour": [unsigned("Iss", "redemption", "pay.void")],

  "file.check": [signed("Mia", "file-refunded", "file.challenge")],
  "file.rule": [dispute("Arb", "file-refunded", "challenge request=mias}")],
  "file.rekey": NO_DEADLINE,
  "file.answer": NO_DEADLINE,
  "file.release": [unsigned("Ada", "file-withheld", "file.keyReleased")],

  "design.accept": OPPORTUNITY,
  "contest.answer": [signed("Ben", "contests", "design.resolve")],
  "contest.resolve": [dispute("Arb", "contests", "design.resolve")],
  "contest.appeal": [signed("Ben", "contest-appealed", "NOT_YOURS")],

  "order.accept": OPPORTUNITY,
  "order.make": [signed("Mia", "bracket-ordered")],
  "order.sourceParts": [signed("Mia", "assembly-ordered", "offer.publish")],
  "order.assemble": [signed("Mia", "assembly-ordered", "unit.install")],
  "order.inspect": DUE_DATE,
  "order.attachSeals": [signed("Mia", "seal", "seal.bind")],
  "order.activateSeals": DUE_DATE,
  "order.unblock": DUE_DATE,
  "order.ship": [signed("Mia", "bracket-made", "status=SHIPPED")],
  "order.deliver": OPPORTUNITY,
  "order.receive": [signed("Cy", "bracket-delivered", "unit.accept")],
  "order.confirm": [signed("Cy", "bracket-delivered", "order.confirm")],
  "order.reviewOutcome": [signed("Cy", "order-overdue", "@53 d"), signed("Mia", "order-overdue", "@53 d")],
  "order.approveProposal": [signed("Cy", "order-agreed", "order.approve")],
  "order.giveEvidence": [signed("Cy", "order-overdue", "order.rule")],
  "order.rule": [
    dispute("Arb", "licence-withheld", "order.rule"),
    dispute("Backup", "order-overdue", "order.rule"),
  ],
  "order.approveRuling": [signed("Ben", "licence-withheld", "order.settled")],
  "order.getInspection": DUE_DATE,
  "order.reviewWarning": DUE_DATE,
  "rfq.bid": OPPORTUNITY,
  "rfq.reveal": [signed("Max", "licence-withheld", "biddingEnds")],
  "rfq.choose": [signed("Cy", "chosen-bid", "bid=maxs2 ")],
  "unit.replace": DUE_DATE,
  "unit.getBack": DUE_DATE,
  "unit.performStep": DUE_DATE,

  "job.start": [signed("Mia", "bracket-made", "job.start")],
  "job.finish": [signed("Mia", "bracket-made", "job.produce")],
  "machine.accept": NO_DEADLINE,
  "lot.decide": NO_DEADLINE,
  "lot.inspect": NO_DEADLINE,
  "lot.resolve": NO_DEADLINE,

  // The unit is on its way back to its owner.
  "unit.accept": [signed("Mia", "core-disputed", "core.rule")],
  "unit.inspect": NO_DEADLINE,
  "unit.handBack": NO_DEADLINE,
  "seal.rule": [dispute("Arb", "seal-reported", "seal.caseEnds")],

  "programme.audit": OPPORTUNITY,
  "programme.certify": OPPORTUNITY,

  "purchase.confirm": NO_DEADLINE,
  "purchase.agree": NO_DEADLINE,
  "purchase.despatch": NO_DEADLINE,
  "purchase.overdue": NO_DEADLINE,
  "shipment.receive": NO_DEADLINE,
  "shipment.acceptAdjustment": NO_DEADLINE,
  "shipment.takeBack": NO_DEADLINE,
  "shipment.reversed": NO_DEADLINE,
  "shipment.short": NO_DEADLINE,

  "recall.quarantine": NO_DEADLINE,
  "recall.read": [warning("Cy", "lot-recalled", "recall.requestRefund")],
  "recall.readBlock": NO_DEADLINE,
  "recall.readWarning": [warning("Cy", "purchase-order", "shipment.takeBack")],
  "recall.readWithdrawal": NO_DEADLINE,
  "recall.release": NO_DEADLINE,
  "recall.answerRequests": [signed("Sue", "lot-recalled", "recall.offerRemedy")],
  "recall.acceptRemedy": [signed("Cy", "lot-recalled", "recall.acceptRemedy")],

  "unit.service": NO_DEADLINE,
  "unit.lifeLimit": NO_DEADLINE,
  "unit.inspectDamage": NO_DEADLINE,
  "unit.certifyUsage": NO_DEADLINE,
  "warranty.answer": [unsigned("Mia", "warranty-claimed", "remedy=refund")],
  "warranty.review": [signed("Cy", "warranty-claimed", "warranty.dispute ")],
  "warranty.rule": [dispute("Arb", "warranty-claimed", "warranty.rule")],

  "invoice.pay": [signed("Cy", "invoice-paid", "receivable.redeem")],

  "shop.checkout": OPPORTUNITY,
  "shop.accept": OPPORTUNITY,
  "shop.make": [signed("Mia", "shop-order", "job.declare")],
  "shop.ship": [signed("Mia", "shop-order", "order.ship")],
  "shop.receive": [signed("Cy", "shop-order", "nothing")],

  "receivable.accept": OPPORTUNITY,
  "receivable.claim": [signed("Max", "invoice-defaulted", "claimRecourse")],
  "advance.fund": NO_DEADLINE,
  "advance.consent": [signed("Max", "advance-repaid", "advance.consent")],

  "contract.accept": OPPORTUNITY,
  "contract.fund": [signed("Cy", "rental", "contract.fund")],
  "contract.report": [{ ...signed("Cy", "rental-metered"), wait: DAY + SECOND }],
  "contract.restore": [signed("Mia", "rental", "contract.restore ")],
  "contract.terminate": [signed("Mia", "rental", "endsAt=@3 d")],
  "contract.return": [signed("Cy", "rental", "contract.return")],
  "contract.close": [signed("Mia", "rental", "contract.acceptReturn")],
  "contract.reviewDispute": [signed("Cy", "rental-damaged", "AWARD_TOO_HIGH")],
  "contract.rule": [dispute("Arb", "rental-damaged", "AWARD_TOO_HIGH")],

  "core.return": [signed("Cy", "core-disputed", "core.return")],
  "core.review": [signed("Mia", "core-disputed", "core.dispute ")],
  "core.rule": [dispute("Backup", "core-disputed", "core.rule")],

  "reward.decide": OPPORTUNITY,

  "channel.anchor": [signed("Mia", "channel-halted", "channel.graceEnds")],
  "channel.refund": NO_DEADLINE,
  "channel.close": NO_DEADLINE,
  "channel.settle": [signed("Mia", "channel-halted", "channel.claim ")],
  "channel.rule": [{ ...dispute("Arb", "channel-forked", "channel.paidOut"), wait: SECOND }],
  "channel.claim": [signed("Mia", "channel-halted", "channel.claim ")],
};
