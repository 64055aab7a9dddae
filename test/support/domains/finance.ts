import { op } from "@touchmark/client";
import { Amount, encode, must } from "@touchmark/core";
import { advances, agreementSchema, decodeStored, orders } from "@touchmark/state";
import { idOf } from "../ids.ts";
import type { EndToEndDomain, RecordWriter } from "./domain.ts";

const ADVANCE = "finance advance create $ordr --from financier --amount 1 --repayment 1.10 --as mia";

/** Mia borrows against a second order like the demo's. Its cancellation leaves an invoice against her. */
async function addRecords({ world, api, send, until: dueAt, order: { terms } }: RecordWriter): Promise<void> {
  const agreement = decodeStored(agreementSchema, encode(agreementSchema, terms), "terms");
  const deal = { maker: terms.maker, kit: undefined, unitPrice: Amount.of(910), acceptBy: dueAt, dueAt };
  await send("cy", op("order.place", { ...deal, agreement }));
  const order = must((await api.list(orders, { status: "PLACED" })).items[0], "the new order").id;
  await send("mia", op("order.accept", { order, licence: undefined }));
  const loan = {
    amount: Amount.of(300),
    repayment: Amount.of(310),
    lateInterest: { bpsPerYear: 0, capBps: 0 },
  };
  await send(
    "mia",
    op("advance.request", { order, financier: idOf("acct", world.account("financier")), ...loan }),
  );
  const advance = must((await api.list(advances)).items[0], "an advance").id;
  const proposal = { kind: "cancel" } as const;
  await Promise.all([
    send("financier", op("advance.fund", { advance })),
    send("mia", op("order.propose", { order, proposal })),
  ]);
  await send("financier", op("advance.consent", { advance, proposal }));
  await send("cy", op("order.approve", { order, proposal }));
  // Paying the loan into the pool restores the free balance that the demo left.
  const invoice = must(
    (await api.list(advances)).items[0]?.record.shortfall,
    "the invoice for the shortfall",
  );
  await send("mia", op("invoice.pay", { invoice, amount: loan.amount }));
}

export const financeEndToEnd: EndToEndDomain = {
  pages: { financier: ["/lists/advances"] },
  addRecords,
  partyLists: { advances: "mia" },
  tradeDemos: ["chain-finance"],
  guide: "finance",
  stateCases: {
    advances: {
      viewer: "mia",
      command: "finance advance",
      hasNoLinks: true,
      inbox: [["financier", "advance.fund", "Requested"]],
      story: [
        [
          "order create Gear --maker mia --quantity 1 --price 5 --as cy",
          "order accept $ordr --as mia",
          ADVANCE,
        ],
        "finance advance cancel $advn --as mia",
        [ADVANCE, "finance advance accept $advn --as financier"],
        "finance advance repay $advn --as mia",
      ],
    },
  },
};
