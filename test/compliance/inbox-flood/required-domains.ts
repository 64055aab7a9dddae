/** The deadlines and hostile records of the domains that every network has. */
import type { InboxAction } from "@touchmark/api";
import { holds, orders, units, warrantyClaims } from "@touchmark/state";
import {
  type Deadlines,
  DUE_DATE,
  dispute,
  NO_DEADLINE,
  OPPORTUNITY,
  recovery,
  signed,
  type Template,
  template,
  unsigned,
  VICTIM,
  vote,
  warning,
} from "./cases.ts";

export const REQUIRED_DEADLINES = {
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
  "unit.accept": [signed("Cy", "seal-reported", "Cy      | unit.accept unit=b1 what=custody")],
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

  "invoice.pay": [signed("Cy", "credit-paid", "invoice.pay")],
} satisfies Partial<Deadlines<InboxAction>>;

export const REQUIRED_TEMPLATES: readonly Template[] = [
  template("ordr", orders, ["order-overdue", "@53 d", "three"], ({ terms }, until) => ({
    terms: { ...terms, inspector: VICTIM },
    until,
  })),
  template("ordr", orders, ["bracket-ordered", "order.accept", "three"], ({ terms }, until) => ({
    terms: { ...terms, maker: VICTIM },
    until,
  })),
  // A sham dispute between two other members.
  template("ordr", orders, ["order-overdue", "order.rule", "three"], ({ terms, dispute: filed }, until) => ({
    terms: { ...terms, arbiter: VICTIM },
    dispute: filed && { ...filed, backup: undefined },
    until,
  })),
  template("hold", holds, ["hold-deadline", "pay.post", "deposit"], (_, until) => ({
    owner: { kind: "parties", releaser: VICTIM, payee: VICTIM } as const,
    until,
  })),
  template("wclm", warrantyClaims, ["warranty-claimed", "remedy=refund", "crack"], (_, until) => ({
    warrantor: VICTIM,
    until,
  })),
  template("unit", units, ["unit-sold", "amount=200", "b1"], ({ offer }, until) => ({
    offer: offer && { ...offer, to: VICTIM, until },
    order: undefined,
  })),
];
