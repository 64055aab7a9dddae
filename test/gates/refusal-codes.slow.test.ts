import { globSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { catalog, registry } from "@touchmark/state";
import { expect, test } from "vitest";
import { REVIEWED_DOMAINS } from "../../packages/state/test/reviewed/domains.ts";
import type { Tree } from "../../scripts/tidy/tree.ts";
import { ENGINE_INDEX, reachedCodes } from "./refusal-codes.ts";

const SOURCE = join(import.meta.dirname, "../../packages");
const TREE: Tree = globSync(
  [
    ENGINE_INDEX,
    "{engine,state}/src/{modules/**,shared/*,records}/*.ts",
    "engine/src/execution/{checks,actor,timers/outages}.ts",
  ],
  { cwd: SOURCE },
).map((path) => ({ path, text: readFileSync(join(SOURCE, path), "utf8") }));

/** Lower numbers belong to the engine: its checks before an operation, and the common codes. */
const MODULE_CODES_FROM = 100;
const CODES = new Set(catalog.refusals.filter((it) => it.number >= MODULE_CODES_FROM).map((it) => it.code));

/** Codes that a handler reaches only behind a condition that it cannot meet. */
const IMPOSSIBLE: readonly (readonly [codes: string, handlers: string, reason: string])[] = [
  ["AMOUNT_ZERO", "order.place order.buy order.accept order.approve offer.take job.open", "It skips zero."],
  [
    "AMOUNT_ZERO",
    "offer.publish order.propose seal.report unit.regularise receivable.accept invoice.matures shipment.receive",
    "It skips zero.",
  ],
  ["AMOUNT_ZERO", "unit.accept design.accept", "The offer refuses a price or core charge of zero."],
  ["TERMS_CHANGED", "order.confirm", "Its proposal states the current earnings of the inspector."],
  ["AMOUNT_ZERO", "warranty.dispute file.request", "A fee of zero cannot be set."],
  ["AMOUNT_ZERO", "rfq.bid rfq.commit", "`rfq.publish` refuses a bond of zero."],
  [
    "AMOUNT_ZERO",
    "advance.fund advance.repay receivable.redeem",
    "A loan and what is owed on it are positive.",
  ],
  [
    "AMOUNT_ZERO CURRENCY_PAUSED FROZEN INSUFFICIENT_FUNDS",
    "order.confirm",
    "It proposes only a settlement, which holds no money.",
  ],
  ["AMOUNT_ZERO", "design.contest", "The amount is at least a positive minimum."],
  ["CURRENCY_PAUSED FROZEN INSUFFICIENT_FUNDS", "invoice.matures", "It checks these before it debits."],
  [
    "CHALLENGE_USED RESPONSE_REPLAYED RESPONSE_MALLEATED",
    "seal.attest",
    "It has a counter and no signature.",
  ],
  ["QUANTITY_ZERO QUANTITY_EXCEEDED PIECES_MISMATCH", "lot.merge", "It takes all of each open lot."],
  ["RECEIPT_MISMATCH", "shipment.receive", "A supplier cannot sell a unit again while it is being returned."],
  ["KIT_MISMATCH AMOUNT_ZERO", "job.declare lot.import", "It has no kit, and skips zero."],
  ["QUANTITY_ZERO QUANTITY_EXCEEDED", "piece.convert", "It takes one piece from an open, unreserved lot."],
  ["KIT_MISMATCH AMOUNT_ZERO QUANTITY_ZERO", "lot.count", "It has no kit, and skips zero."],
  [
    "PROGRAMME_MISMATCH NOT_IN_PERIOD CAPACITY_EXCEEDED LOT_RECALLED LOT_BLOCKED RECALLS_PENDING PIECES_MISMATCH LIST_FULL",
    "lot.count",
    "It has no programme or inputs, and names no pieces.",
  ],
  [
    "QUANTITY_ZERO QUANTITY_EXCEEDED PIECES_MISMATCH LIST_FULL",
    "lot.inspect",
    "It splits off all of an unreserved lot.",
  ],
  ["STEPS_MISSING", "job.declare", "It refuses a version that requires steps."],
  ["PROGRAMME_MISMATCH NOT_IN_PERIOD CAPACITY_EXCEEDED", "lot.import", "It has no programme."],
  ["LOT_RECALLED LOT_BLOCKED RECALLS_PENDING LIST_FULL", "lot.import", "It has no inputs."],
  ["RECALLS_PENDING", "job.produce", "Only a new lot is pending, and `job.open` refuses it."],
  ["ADMINISTRATOR_LIMIT", "delegation.invite", "No administrator can send it."],
  ["KIT_MISMATCH", "rfq.publish", "It has no kit."],
  ["KIT_MISMATCH BOND_TOO_LOW TERMS_INCOMPLETE", "offer.take", "`offer.publish` checked these fixed terms."],
  ["BOND_TOO_LOW TERMS_INCOMPLETE", "rfq.bid rfq.commit", "`rfq.publish` checked these fixed terms."],
  ["BOND_TOO_LOW", "order.approve", "An amendment does not change the bond."],
  ["LICENCE_MISMATCH LICENCE_EXHAUSTED", "order.place", "It has no licence."],
  ["LICENCE_MISMATCH LICENCE_EXHAUSTED", "offer.take", "`offer.publish` reserved the quota."],
  [
    "QUANTITY_EXCEEDED",
    "job.close job.abort job.overdue order.decline order.withdraw order.leaveAfterCheck order.confirm order.acceptanceEnds order.periodEnds",
    "An ending job releases only the material that it reserved.",
  ],
  [
    "LINE_MISMATCH LINE_EXCEEDED",
    "shipment.receive shipment.takeBack",
    "The despatch booked the quantity on its line.",
  ],
  ["LINE_EXCEEDED", "purchase.receive", "An outside supplier can deliver more than was ordered."],
  ["IN_DEFAULT", "purchase.receive", "An outside supplier is paid outside the ledger."],
  ["QUANTITY_ZERO", "shipment.receive", "It skips zero."],
  ["CREDIT_MISMATCH", "shipment.receive", "The despatch of the return checked its credits."],
  [
    "SSCC_USED SAME_PARTY LINE_MISMATCH",
    "shipment.adjust",
    "It has no packages, and the original's parties and lines.",
  ],
  [
    "LICENCE_MISMATCH LICENCE_EXHAUSTED KIT_MISMATCH TERMS_CHANGED AMOUNT_ZERO CURRENCY_PAUSED FROZEN INSUFFICIENT_FUNDS",
    "purchase.receive",
    "A part that the buyer may make needs no licence or royalty.",
  ],
  [
    "QUANTITY_EXCEEDED PROGRAMME_MISMATCH NOT_IN_PERIOD CAPACITY_EXCEEDED LOT_RECALLED LOT_BLOCKED RECALLS_PENDING PIECES_MISMATCH LIST_FULL",
    "purchase.receive",
    "It has no programme, inputs or pieces.",
  ],
  ["LIST_FULL", "service.revoke", "It shortens the list."],
  [
    "CURRENCY_MISMATCH LINEAGE_TOO_LARGE",
    "design.reprice",
    "Publication checked the lineage, which is fixed.",
  ],
  ["AUDIT_NOT_NEW", "programme.certify", "It is the programme's first decision."],
];

const EXCUSED = new Set(
  [...IMPOSSIBLE, ...REVIEWED_DOMAINS.flatMap((it) => it.impossibleCodes)].flatMap(([codes, handlers]) =>
    handlers.split(" ").flatMap((handler) => codes.split(" ").map((code) => `${handler} ${code}`)),
  ),
);

/** Maps "handler code" to the functions that lead to the code. */
function undeclared(tree: Tree): ReadonlyMap<string, string> {
  const handlers = reachedCodes(tree, CODES);
  const found = new Map<string, string>();
  for (const [isTimer, definitions] of [
    [false, registry.operations],
    [true, registry.timers],
  ] as const)
    for (const { name, number, codes } of definitions) {
      const sources = handlers.filter((it) => it.isTimer === isTimer && it.number === number);
      expect(sources, `the source of ${name}`).not.toEqual([]);
      for (const { code, via } of sources.flatMap((it) => it.reached))
        if (!codes.some((it) => it === code)) found.set(`${name} ${code}`, via.join(" > "));
    }
  return found;
}

test("L-6 every code that an operation or timer can reach is declared, or listed as impossible", () => {
  const found = undeclared(TREE);
  expect([...found].filter(([it]) => !EXCUSED.has(it))).toEqual([]);
  expect([...EXCUSED].filter((it) => !found.has(it))).toEqual([]);
});

test("L-6 a code planted in a shared function is found for the operations and timers that call it", () => {
  const start = "export function releaseHold(";
  const tree = TREE.map(({ path, text }) => ({
    path,
    text: text.replace(start, `${start}planted = refuse("NOT_FROZEN"), `),
  }));
  const found = undeclared(tree);
  expect(found.get("pay.void NOT_FROZEN")).toBe("refundHold > releaseHold");
  expect(["order.periodEnds", "pay.transfer"].filter((it) => found.has(`${it} NOT_FROZEN`))).toEqual([
    "order.periodEnds",
  ]);
});

test("L-94 only reviewed code reads a balance without the check in `money.ts`", () => {
  const readers = TREE.filter(({ text }) => /\b(?:balanceOf\(|(?:get|require)\(\s*balances\b)/.test(text));
  expect(readers.map((it) => it.path).sort()).toEqual([
    "engine/src/modules/identity/customer-recovery.ts", // I-28.
    "engine/src/modules/payments/money.ts",
    "engine/src/modules/payments/transfers.ts", // A freeze.
    "engine/src/records/payments.ts", // I-12: the sender closes its own account.
    "state/src/modules/channels/sending.ts", // The payout of a removed member.
    "state/src/modules/channels/transfers.ts", // A freeze.
    "state/src/modules/finance/receivables.ts", // A freeze.
    "state/src/modules/invoices/payments.ts", // A timer.
  ]);
});
