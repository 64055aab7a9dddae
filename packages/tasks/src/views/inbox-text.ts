/** Each inbox action in words, and what the user can do about it. */

import type { InboxAction, InboxItem } from "@touchmark/api";
import type { Suggestion } from "@touchmark/client";
import { loadAllTasks } from "../domains.ts";
import { type AnyTask, recordFieldOf, suggest } from "../runtime/task.ts";

/** The summary, and the commands that show the record. Tasks name the actions that they deal with themselves. */
const ACTIONS: Readonly<Record<InboxAction, readonly [summary: string, ...commands: string[]]>> = {
  "order.accept": ["Accept or reject an order"],
  "order.make": ["Make the units of an order"],
  "order.sourceParts": ["Order the parts of an assembly, unless you have them", "order.show"],
  "order.assemble": ["Install the parts of an order's units"],
  "order.leave": ["Leave an order whose file was ruled unusable"],
  "order.inspect": ["Inspect the units of an order"],
  "order.attachSeals": ["Attach seals to the units of an order"],
  "order.activateSeals": ["Activate the seals of an order"],
  "order.unblock": ["Get the certificates or working seals that an order needs to ship", "order.show"],
  "order.ship": ["Ship an order"],
  "order.deliver": ["Deliver an order"],
  "order.receive": ["Receive an order"],
  "order.confirm": ["Confirm or dispute a delivered order"],
  "order.approveProposal": ["Consider a proposal about an order"],
  "order.giveEvidence": ["Give evidence in a disputed order"],
  "order.rule": ["Rule on a disputed order", "order.show"],
  "order.approveRuling": ["Read a ruling, and approve it to settle at once", "order.show"],
  "shop.checkout": ["Place your saved order, now that the money has arrived", "file.show"],
  "shop.accept": ["Accept or reject a new order"],
  "shop.make": ["Make an order, and mark it as made"],
  "shop.ship": ["Ship an order that you have made"],
  "shop.receive": ["Confirm that your order has arrived, or report a problem"],
  "purchase.confirm": ["Confirm or decline a purchase order"],
  "purchase.agree": ["Consider a change of a purchase order", "purchase.show"],
  "purchase.despatch": ["Despatch the goods of a purchase order", "purchase.show"],
  "shipment.receive": ["Receive a shipment when it arrives", "shipment.show"],
  "shipment.takeBack": ["Take back a shipment that was not received in time", "shipment.show"],
  "shipment.short": ["Check a shipment that was not accepted in full", "shipment.show"],
  "rfq.bid": ["Bid on an RFQ"],
  "rfq.reveal": ["Reveal your sealed bid once bidding closes"],
  "rfq.choose": ["Choose the winner of an RFQ", "trade.rfq.show"],
  "reward.decide": ["Approve or reject a reward claim"],
  "invoice.pay": ["Pay an invoice"],
  "receivable.accept": ["Accept or decline a part of an invoice"],
  "receivable.claim": ["Claim recourse for an invoice in default"],
  "advance.fund": ["Pay or decline an advance on an order"],
  "advance.consent": ["Consider a proposal about an order that you financed"],
  "hold.post": ["Release or return money on hold"],
  "hold.honour": ["Run your bank server to pay out a withdrawal, or refund it", "pay.hold.show"],
  "job.start": ["Start a job"],
  "job.finish": ["Finish a job"],
  "unit.accept": ["Accept a unit"],
  "unit.replace": ["Scrap a unit that failed inspection, to make another"],
  "recall.read": ["Stop using recalled lots or units that you hold", "service.recall.show"],
  "recall.readWarning": ["Check a quality warning on lots or units that you hold", "service.recall.show"],
  "recall.readBlock": ["Stop using blocked material in lots or units that you hold", "service.recall.show"],
  "unit.service": ["Have a unit serviced", "service.due"],
  "unit.lifeLimit": [
    "Replace a unit that is near or past its life limit",
    "service.due",
    "service.meter.show",
  ],
  "unit.inspectDamage": ["Have a damaged unit inspected"],
  "unit.certifyUsage": ["Have a certifier establish a unit's usage"],
  "seal.rule": ["Rule on a suspect seal"],
  "contract.accept": ["Accept or decline a service contract"],
  "contract.fund": ["Add funds to a service contract"],
  "contract.report": ["Submit a meter reading for a service contract", "trade.contract.show"],
  "contract.restore": ["Repair a unit under contract, hand it back and end its outage"],
  "contract.terminate": ["Consider a request to end a service contract early"],
  "contract.return": ["Return a unit whose contract has ended"],
  "contract.close": ["Accept or dispute the return of a unit"],
  "contract.rule": ["Rule on a disputed service contract", "trade.contract.show"],
  "core.return": ["Return a used unit to get your deposit back"],
  "core.review": ["Accept or dispute a returned core"],
  "core.rule": ["Rule on a disputed core", "service.core.show"],
  "warranty.answer": ["Answer a warranty claim", "service.warranty.show"],
  "warranty.review": ["Accept or dispute the answer to your warranty claim", "service.warranty.show"],
  "warranty.rule": ["Rule on a warranty claim", "service.warranty.show"],
  "lot.accept": ["Accept a lot"],
  "machine.accept": ["Accept a machine"],
  "programme.audit": ["Audit a programme"],
  "programme.certify": ["Certify an audited programme"],
  "design.accept": ["Accept or decline a design"],
  "contest.answer": ["Answer a contest of your design", "design.show"],
  "contest.appeal": ["Consider an appeal of a ruling", "design.show"],
  "arbiter.reject": ["Check the arbiter that was drawn for your case", "governance.arbiter.show"],
  "file.answer": ["Let the arbiter read a challenged file", "file.log"],
  "contest.resolve": ["Decide a contest", "design.show"],
  "file.check": ["Challenge a file that you paid for, if it is unusable"],
  "file.rule": ["Rule on a challenged file"],
  "file.rekey": ["Share a file's key with its current holders"],
  "file.release": ["Release a file's key to a waiting reader"],
  "channel.anchor": ["Anchor a channel to keep it open", "channel.show"],
  "channel.refund": ["Run the relayer to end an overdue transfer", "channel.show"],
  "channel.close": ["Consider a vote to close a channel", "channel.show"],
  "channel.settle": ["Agree on the payout of a closed channel", "channel.show"],
  "channel.claim": ["Claim your balance in a closed channel", "channel.show"],
  "channel.rule": ["Divide the pool of a closed channel", "channel.show"],
  "delegation.accept": ["Accept a delegation"],
  "auditor.accept": ["Accept read access as a company's auditor"],
  "staff.accept": ["Accept an invitation to work for a company"],
  "approval.decide": ["Approve or reject a staff member's request"],
  "application.decide": ["Review an application"],
  "participant.verify": ["Verify a participant that registered itself"],
  "participant.object": ["Object to a change of your keys, unless you asked for it"],
  "proposal.vote": ["Vote on a proposal", "governance.proposal.show"],
  "proposal.memberVote": ["Vote on a proposal as a member", "governance.proposal.show"],
};

function takesRecord(task: AnyTask, record: string): boolean {
  if (recordFieldOf(task, record) !== undefined) return true;
  const [first] = Object.values(task.input);
  if (first?.kind.control.kind === "participant") return record.startsWith("acct1");
  // An argument that takes several kinds of record, such as an arbitration case, is a text field.
  return first?.kind.control.kind === "text" && first.options.isPositional === true && !recordFieldOf(task);
}

const REFUSING_VERBS = ["reject", "cancel", "dispute", "report"];

/** What the user can do about an item. Tasks that refuse something come last. */
export async function inboxSuggestions({
  action,
  record,
}: Pick<InboxItem, "action" | "record">): Promise<readonly Suggestion[]> {
  const [, ...commands] = ACTIONS[action];
  const rank = ({ name }: AnyTask) =>
    REFUSING_VERBS.findIndex((it) => name.split(".").at(-1)?.startsWith(it));
  const tasks = (await loadAllTasks())
    .filter((it) => it.inbox?.includes(action))
    .toSorted((a, b) => rank(a) - rank(b));
  return [
    ...commands.map((it) => suggest(it, record)),
    ...tasks.map((it) => suggest(it.name, takesRecord(it, record) ? record : undefined)),
  ];
}

/** For example "Accept or reject an order". */
export function inboxSummary(action: InboxAction): string {
  return ACTIONS[action][0];
}
