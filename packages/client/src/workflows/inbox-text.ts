/** Each inbox action in words, and the CLI commands that deal with it. */
import type { InboxAction, InboxItem } from "../inbox.ts";
import { shortIdText } from "./ids.ts";

/** `ID` stands for the record's id. Other words in capitals are values that the user supplies. */
const ACTIONS: Readonly<Record<InboxAction, readonly [task: string, ...commands: string[]]>> = {
  "order.accept": ["Accept or decline an order", "order accept ID", "order decline ID"],
  "order.make": ["Make the units of an order", "job start ID"],
  "order.sourceParts": [
    "Order the parts of an assembly, unless you have them",
    "order show ID",
    "rfq publish PART --qty COUNT --max-price PRICE --parent ID",
  ],
  "order.assemble": ["Install the parts of an order's units", "order assemble ID"],
  "order.leave": ["Leave an order whose file was ruled unusable", "order leave ID"],
  "order.inspect": ["Inspect the units of an order", "unit inspect --order ID --measure NAME=VALUE"],
  "order.attachSeals": ["Attach seals to the units of an order", "seal attach --order ID"],
  "order.activateSeals": ["Activate the seals of an order", "seal activate --order ID"],
  "order.unblock": ["Get the certificates or working seals that an order needs to ship", "order show ID"],
  "order.ship": ["Ship an order", "order ship ID"],
  "order.deliver": ["Deliver an order", "order deliver ID"],
  "order.receive": ["Receive an order", "order receive ID"],
  "order.confirm": [
    "Confirm or dispute a delivered order",
    "order receive ID",
    "order dispute ID --reason TEXT",
  ],
  "order.approveProposal": ["Consider a proposal about an order", "order approve ID"],
  "order.giveEvidence": ["Give evidence in a disputed order", "order note ID --message TEXT"],
  "order.rule": [
    "Rule on a disputed order",
    "order show ID",
    "order rule ID --winner buyer --reason TEXT",
    "order rule ID --winner maker --reason TEXT",
  ],
  "order.approveRuling": [
    "Read a ruling, and approve it to settle at once",
    "order show ID",
    "order approve ID",
  ],
  "rfq.bid": ["Bid on an RFQ", "rfq bid ID --price PRICE"],
  "rfq.reveal": ["Reveal your sealed bid once bidding closes", "rfq reveal ID --wait"],
  "rfq.choose": ["Choose the winner of an RFQ", "rfq show ID", "rfq choose ID --maker MAKER"],
  "reward.decide": [
    "Approve or reject a reward claim",
    "reward approve ID",
    "reward reject ID --reason TEXT",
  ],
  "invoice.pay": ["Pay an invoice", "invoice pay ID"],
  "receivable.accept": [
    "Accept or decline a part of an invoice",
    "receivable accept ID",
    "receivable rescind ID",
  ],
  "receivable.claim": ["Claim recourse for an invoice in default", "receivable claim ID"],
  "advance.fund": ["Pay or decline an advance on an order", "advance fund ID", "advance cancel ID"],
  "advance.consent": ["Consider a proposal about an order that you financed", "advance consent ID"],
  "hold.post": ["Release or return money on hold", "pay release ID", "pay void ID"],
  "hold.honour": ["Pay out a redemption, then confirm it", "pay show ID", "currency honour ID"],
  "job.start": ["Start a job", "job start ID"],
  "job.finish": ["Finish a job", "job finish ID"],
  "unit.accept": ["Accept a unit", "unit accept ID"],
  "unit.replace": ["Scrap a unit that failed inspection, to make another", "unit scrap ID"],
  "unit.recalled": ["Read the recall of a unit that you own or hold", "unit verify ID", "recall accept ID"],
  "unit.partRecalled": ["Find the recalled part in an assembly", "unit verify ID"],
  "recall.extend": ["Extend your recall to newer lots and jobs", "recall extend ID"],
  "unit.service": ["Have a unit serviced", "service due ID", "service record ID --work maintenance"],
  "unit.lifeLimit": ["Replace a unit that is near or past its life limit", "service due ID", "meter show ID"],
  "unit.inspectDamage": ["Have a damaged unit inspected", "service record ID --work inspection"],
  "unit.certifyUsage": ["Have a certifier establish a unit's usage", "service authorise ID --to CERTIFIER"],
  "seal.rule": [
    "Rule on a suspect seal",
    "seal rule ID --finding genuine",
    "seal rule ID --finding counterfeit",
  ],
  "contract.accept": ["Accept or decline a service contract", "contract accept ID", "contract cancel ID"],
  "contract.fund": ["Add funds to a service contract", "contract fund ID"],
  "contract.report": ["Submit a meter reading for a service contract", "contract show ID"],
  "contract.restore": [
    "Repair a unit under contract, hand it back and end its outage",
    "contract restore ID",
  ],
  "contract.terminate": ["Consider a request to end a service contract early", "contract terminate ID"],
  "contract.return": ["Return a unit whose contract has ended", "contract return ID"],
  "contract.close": [
    "Accept or dispute the return of a unit",
    "contract close ID",
    "contract dispute ID --reason TEXT",
  ],
  "contract.rule": [
    "Rule on a disputed service contract",
    "contract show ID",
    "contract rule ID --winner provider --reason TEXT",
    "contract rule ID --winner customer --reason TEXT",
  ],
  "core.return": ["Return a used unit to get your deposit back", "core return ID --core UNIT"],
  "core.review": ["Accept or dispute a returned core", "core refund ID", "core dispute ID --note TEXT"],
  "core.rule": [
    "Rule on a disputed core",
    "core show ID",
    "core rule ID --uphold --note TEXT",
    "core rule ID --dismiss --note TEXT",
  ],
  "warranty.answer": [
    "Answer a warranty claim",
    "warranty show ID",
    "warranty answer ID --repair",
    "warranty answer ID --reject --note TEXT",
  ],
  "warranty.review": [
    "Accept or dispute the answer to your warranty claim",
    "warranty show ID",
    "warranty close ID",
    "warranty dispute ID",
  ],
  "warranty.rule": [
    "Rule on a warranty claim",
    "warranty show ID",
    "warranty rule ID --uphold --note TEXT",
    "warranty rule ID --dismiss --note TEXT",
  ],
  "lot.accept": ["Accept a lot", "lot accept ID"],
  "machine.accept": ["Accept a machine", "machine accept ID"],
  "programme.audit": [
    "Audit a programme",
    "audit record ID --verdict pass",
    "audit record ID --verdict fail",
  ],
  "programme.certify": ["Certify an audited programme", "programme certify ID"],
  "design.accept": ["Accept or decline a design", "design accept ID", "design rescind ID"],
  "contest.answer": ["Answer a contest of your design", "design show ID", "file grant ID ARBITER"],
  "contest.appeal": ["Consider an appeal of a ruling", "design show ID", "design appeal ID --reasons FILE"],
  "arbiter.reject": [
    "Check the arbiter that was drawn for your case",
    "arbiter show ID",
    "arbiter reject ID",
  ],
  "file.answer": ["Let the arbiter read a challenged file", "file log ID", "file grant ID ARBITER"],
  "contest.resolve": [
    "Decide a contest",
    "design show ID",
    "design resolve ID --uphold --reasons FILE",
    "design resolve ID --dismiss --reasons FILE",
  ],
  "file.check": ["Challenge a file that you paid for, if it is unusable", "file challenge ID --reason TEXT"],
  "file.rule": [
    "Rule on a challenged file",
    "file rule ID --uphold --reason TEXT",
    "file rule ID --dismiss --reason TEXT",
  ],
  "file.rekey": ["Share a file's key with the current validators", "file rekey ID", "file rekey --all"],
  "channel.anchor": ["Anchor a channel to keep it open", "channel show ID", "channel relay NAME"],
  "channel.refund": ["Run the relayer to end an overdue transfer", "channel show ID", "channel relay NAME"],
  "channel.close": ["Consider a vote to close a channel", "channel show ID", "channel close ID"],
  "channel.settle": [
    "Agree on the payout of a closed channel",
    "channel show ID",
    "channel settle ID --accept MEMBER",
    "channel settle ID --pay MEMBER=AMOUNT",
  ],
  "channel.rule": [
    "Divide the pool of a closed channel",
    "channel show ID",
    "channel settle ID --pay MEMBER=AMOUNT",
  ],
  "delegation.accept": ["Accept a delegation", "delegation accept ID"],
  "participant.verify": ["Verify a participant that registered itself", "participant verify ID"],
  "participant.object": ["Object to a change of your keys, unless you asked for it", "participant object"],
  "proposal.vote": ["Vote on a proposal", "proposal show ID", "proposal vote ID yes", "proposal vote ID no"],
  "proposal.memberVote": [
    "Vote on a proposal as a member",
    "proposal show ID",
    "proposal vote ID yes",
    "proposal vote ID no",
  ],
};

/** The commands for an item, without "touchmark". */
export function inboxCommands({ action, record }: Pick<InboxItem, "action" | "record">): readonly string[] {
  const [, ...commands] = ACTIONS[action];
  // In members mode, an arbiter can read only the public part of a seal, and cannot search seals by prefix.
  const id = action === "seal.rule" ? record : shortIdText(record);
  return commands.map((it) => it.replace(/\bID\b/, id));
}

/** For example "Accept or decline an order". */
export function inboxSummary(action: InboxAction): string {
  return ACTIONS[action][0];
}
