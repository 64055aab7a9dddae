/** Which tasks to offer to a user. This only shortens lists: the ledger decides what is allowed. */
import { ROLES, type Role, roleCovers, type StaffRole } from "@touchmark/state";
import type { AnyTask } from "../runtime/task.ts";

/** An operator votes in governance. A business is verified, and a participant may be a customer. */
type Audience = readonly (Role | "operator" | "verified" | "participant")[];

const EVERYONE: Audience = ["participant"];
const BUSINESSES: Audience = ["verified"];
const PRODUCERS: Audience = ["maker", "supplier"];

/** A company that has only these roles oversees the trade of others. */
const OVERSEERS: readonly Role[] = [
  "registrar",
  "standards",
  "certifier",
  "auditor",
  "arbiter",
  "issuer",
  "attestor",
];

function under(prefix: string, verbs: string): readonly string[] {
  return verbs.split(" ").map((it) => `${prefix}.${it}`);
}

/** By the first words of a task's name. The longest match applies. Other tasks are for businesses that trade. */
const AUDIENCES: readonly (readonly [Audience, readonly string[]])[] = [
  [
    EVERYONE,
    [
      ...under(
        "participant",
        "close erase notification object rotate session set-recovery-code staff.accept",
      ),
      ...under("pay", "transfer withdraw"),
      ...under("shop", "buy receive report review"),
      ...under("unit", "code.check seal.scan"),
      ...under("service", "recall.accept warranty.create warranty.close warranty.dispute"),
      "certification.assessor",
      "message",
    ],
  ],
  [
    BUSINESSES,
    [
      ...["participant", "pay", "file", "message.share", "governance.proposal.vote", "production.machine"],
      ...[
        "production.batch.inspect",
        "production.job.inspect",
        "finance.reward.accept",
        "finance.reward.reject",
      ],
      ...under("unit", "inspect note fingerprint"),
    ],
  ],
  [["operator"], ["governance.proposal"]],
  [
    ["registrar"],
    [
      ...under(
        "participant",
        "application approve grant-role revoke-role recover separate suspend reinstate verify",
      ),
      ...under("unit.gtin", "confirm-prefix revoke-prefix"),
    ],
  ],
  [["registrar", "issuer"], ["participant.set-server"]],
  [["registrar", "certifier", "standards", "auditor"], ["participant.credential"]],
  [["issuer"], ["pay.currency"]],
  [["attestor"], under("pay.currency", "approve attest")],
  [["standards"], under("certification", "standard accreditation")],
  [["auditor"], ["certification.audit", "production.machine.calibrate"]],
  [
    ["certifier", "standards"],
    ["certification", ...under("production.lot", "block unblock")],
  ],
  [["certifier"], ["production.machine.certify", ...under("service.meter", "bind certify")]],
  [
    ["arbiter"],
    [
      "file",
      "design.contest",
      "order",
      "unit.seal",
      "service.core",
      "service.warranty",
      "trade.contract",
    ].map((it) => `${it}.rule`),
  ],
  [["designer"], ["design", "service.plan"]],
  [["designer", "maker"], under("design", "contest licence.revoke")],
  [
    ["maker"],
    [
      ...["shop", "shop.review.reply", "production.job", "trade.bid", "trade.offer", "finance.advance"],
      ...under("design", "kit licence.take licence.grant-kit"),
      ...under("order", "accept reject assemble leave ship"),
      ...under("unit", "assign-market code regularise remanufacture"),
    ],
  ],
  [["supplier"], ["production.lot.create", "unit.recycle"]],
  [PRODUCERS, ["certification.programme.create"]],
  [[...PRODUCERS, "designer"], ["certification.certificate.accept"]],
  [
    [...PRODUCERS, "designer"],
    ["part", "import", "production.batch", "production.lot.import"],
  ],
  [[...PRODUCERS, "designer", "certifier"], ["service.recall"]],
  [["carrier"], ["order.deliver"]],
  [["financier"], under("finance.advance", "accept consent reject")],
  [["sealIssuer"], ["unit.seal.create", "unit.ntag.register"]],
];

const AUDIENCE_BY_PREFIX = new Map(
  AUDIENCES.flatMap(([audience, names]) => names.map((it) => [it, audience])),
);

/** `traits` are the company's roles, and the other words of `Audience` that apply to it. */
export function isTaskFor({ name }: AnyTask, traits: readonly string[]): boolean {
  const audience = name
    .split(".")
    .map((_, at, words) => AUDIENCE_BY_PREFIX.get(words.slice(0, at + 1).join(".")))
    .findLast((it) => it !== undefined);
  if (audience !== undefined) return audience.some((it) => traits.includes(it));
  const roles = ROLES.filter((it) => traits.includes(it));
  return traits.includes("verified") && (roles.length === 0 || roles.some((it) => !OVERSEERS.includes(it)));
}

/** The tasks of each operation that staff can send, unless the task's name ends with that of the operation. */
const TASKS_BY_OPERATION: Readonly<Record<string, readonly string[]>> = {
  "advance.cancel": ["finance.advance.reject"],
  "advance.fund": ["finance.advance.accept"],
  "batch.declare": ["production.batch.create"],
  "code.register": ["unit.code.create"],
  "delegation.appoint": ["participant.staff.appoint"],
  "delegation.dismiss": ["participant.staff.remove"],
  "delegation.update": ["participant.staff.change"],
  "file.register": ["file.create"],
  "file.request": ["file.download", "shop.check-file"],
  "gtin.assignUnits": ["unit.gtin.assign"],
  "job.abort": ["production.job.cancel"],
  "job.acknowledgeRecalls": ["production.job.acknowledge-recall"],
  "job.declare": ["shop.made"],
  "job.inspect": ["unit.inspect"],
  "job.open": under("production.job", "create start step"),
  "job.produce": ["production.job.finish"],
  "lot.import": under("import", "stock serials"),
  "lot.lose": ["production.lot.write-off"],
  "lot.offer": ["production.lot.transfer"],
  "lot.quarantine": ["service.recall.quarantine"],
  "lot.register": ["production.lot.create"],
  "offer.publish": ["trade.offer.create"],
  "offer.withdraw": ["trade.offer.cancel"],
  "order.accept": ["shop.accept"],
  "order.buy": ["shop.buy"],
  "order.confirm": ["shop.receive"],
  "order.decline": ["order.reject"],
  "order.dispute": ["shop.report"],
  "order.leaveAfterCheck": ["shop.leave"],
  "order.note": ["message.send"],
  "order.place": ["order.create"],
  "order.ship": ["shop.ship"],
  "order.withdraw": ["order.cancel"],
  "part.map": ["import.supplier-parts"],
  "part.register": ["part.create", "part.revise", "import.parts"],
  "pay.hold": ["pay.hold.create"],
  "pay.post": ["pay.hold.release"],
  "pay.void": ["pay.hold.cancel"],
  "piece.convert": ["production.lot.convert"],
  "purchase.agree": ["purchase.accept-change"],
  "purchase.create": ["import.purchase-orders"],
  "purchase.propose": under("purchase", "change reject-change"),
  "rateCard.set": ["shop.card.set"],
  "rateCard.withdraw": ["shop.card.withdraw"],
  "recall.offerRemedy": ["service.recall.offer"],
  "recall.open": under("service.recall", "create affected"),
  "recall.withdraw": ["service.recall.cancel"],
  "receivable.claimRecourse": ["finance.receivable.claim"],
  "receivable.offer": under("finance.receivable", "sell pledge transfer"),
  "receivable.rescind": under("finance.receivable", "cancel-offer reject"),
  "rfq.bid": ["trade.bid.create"],
  "rfq.publish": ["trade.rfq.create"],
  "rfq.reveal": ["trade.bid.reveal"],
  "seal.bind": ["unit.seal.attach", "unit.ntag.attach"],
  "seal.prove": ["order.receive", ...under("unit.seal", "scan activate")],
  "unit.install": ["order.assemble"],
  "unit.offer": ["unit.transfer"],
  "warranty.claim": ["service.warranty.create"],
};

/** The operation that decides whether a staff member can do the task. */
export function staffOperationOf({ name }: AnyTask): string {
  const listed = Object.entries(TASKS_BY_OPERATION).find(([, names]) => names.includes(name));
  const ending = name.split(".").slice(-2).join(".");
  return listed?.[0] ?? ending.replaceAll(/-(.)/g, (_, letter: string) => letter.toUpperCase());
}

/** Whether the roles allow the task, alone or with an approval. Without roles, the company itself acts. */
export function isTaskForStaff(
  task: AnyTask,
  roles: readonly (StaffRole | "auditor")[] | undefined,
): boolean {
  if (roles === undefined) return true;
  return roleCovers(
    roles.filter((it) => it !== "auditor"),
    staffOperationOf(task),
  );
}
