import type { Named } from "@touchmark/engine";
import { expect, test } from "vitest";
import { Company } from "../../../../engine/test/modules/identity/staff-world.ts";
import { codeOf, type Ledger } from "../../support/ledger.ts";
import { amount } from "../../support/money.ts";
import { idIn } from "../certification/world.ts";
import { sendOk } from "../identity/world.ts";
import { RfqFixture } from "./rfq-fixture.ts";

const LIMIT = 10_000;
const CAP = { kind: "pay.cap", cost: { currency: "EUR", amount: amount(LIMIT) } } as const;
const QUOTE = { price: 5_000 };

/** The results when the company's integration sends the operation with a cap, and then without one. */
function codesOf(ledger: Ledger, company: string, op: Named): readonly string[] {
  const from = ledger.id(company);
  const offered = ledger.send(company, new Company(ledger).inviteOp("Sue", "integration", LIMIT));
  const delegation = idIn(offered, "delegation.offered", "dlgt", "delegation");
  sendOk(ledger, "Sue", { kind: "delegation.accept", from, delegation });
  return [[op, CAP], [op]].map((ops) => codeOf(ledger.sendAny({ by: "Sue", for: from, ops })));
}

const SALES: Readonly<Record<string, (it: RfqFixture) => Named>> = {
  "order.accept": (it) => ({ kind: "order.accept", order: it.place(), licence: undefined }),
  "rfq.bid": (it) => it.bidOp(it.auction(), QUOTE),
  "rfq.commit": (it) => it.commitOp("Mia", it.publish(), QUOTE),
  "rfq.reveal"(it) {
    const rfq = it.publish();
    const bid = it.commit("Mia", rfq, QUOTE);
    it.passDeadline(rfq);
    return it.revealOp("Mia", bid, QUOTE);
  },
};

test.each(Object.entries(SALES))("I-21 attack: an integration cannot send %s under a cap", (_, opOf) => {
  const it = new RfqFixture();
  expect(codesOf(it.ledger, "Mia", opOf(it))).toEqual(["COST_UNKNOWN", "ok"]);
});
