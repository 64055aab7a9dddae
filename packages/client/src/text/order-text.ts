/** What happens at an order's deadline, in the words that the inbox, notices, commands and pages share. */
import type { Order, Otherwise, Settlement } from "@touchmark/state";

type FormatMoney = (minorUnits: number) => string;

/** Who gets what, in complete sentences. */
export function settlementText({ terms }: Order, settlement: Settlement, money: FormatMoney): string {
  const { payable, division, total, forfeited, arbiterFee } = settlement;
  const { earned, penalty, charges } = division;
  const forMaker = earned + (charges === undefined ? 0 : charges.shipping + charges.tax);
  const ordered = `${terms.quantity} ${terms.quantity === 1 ? "unit" : "units"}`;
  const goods = payable.length === terms.quantity ? ordered : `${payable.length} of ${ordered}`;

  const payment = [
    `The buyer pays ${money(total)} for ${goods}${terms.paymentTerms === undefined ? "" : " on payment terms"}.`,
    `The maker's share is ${money(forMaker)}${penalty > 0 ? `, after a late penalty of ${money(penalty)}` : ""}.`,
  ];
  const noPayment = [
    total === 0 ? "The buyer pays nothing." : `The buyer pays only ${money(total)}, for inspection.`,
    "The maker is not paid.",
  ];

  return [
    ...(payable.length > 0 ? payment : noPayment),
    forfeited > 0 && `The buyer receives ${money(forfeited)} of the maker's bond.`,
    arbiterFee.buyer > 0 && `The buyer pays the arbiter ${money(arbiterFee.buyer)}.`,
    arbiterFee.maker > 0 && `The maker pays the arbiter ${money(arbiterFee.maker)}.`,
  ]
    .filter((it) => it !== false)
    .join(" ");
}

const CAUSES = {
  notice: "The order settles, unless a party disputes it.",
  ruling: "The ruling takes effect.",
  noRuling: "The order settles without a ruling.",
} as const;

/** What happens if nobody acts before the order's deadline, in complete sentences. */
export function otherwiseText(order: Order, otherwise: Otherwise, money: FormatMoney): string {
  switch (otherwise.kind) {
    case "cancel":
      return "The order is cancelled, and the buyer is refunded.";
    case "overdue": {
      const outcome = settlementText(order, otherwise.settlement, money);
      const { refund } = otherwise;
      const start = refund > 0 ? `The buyer is refunded ${money(refund)}, and a notice` : "A notice";
      return `${start} starts. It ends with this outcome, unless a party disputes it: ${outcome}`;
    }
    case "settle":
      return `${CAUSES[otherwise.cause]} ${settlementText(order, otherwise.settlement, money)}`;
    case "backup":
      return "Without a ruling, the dispute passes to a backup arbiter.";
    case "extend":
      return "The backup arbiter can no longer rule, so the dispute gets more time and, if possible, another arbiter.";
    case "unknown":
      return "The outcome is unknown, because it depends on a record that you cannot read.";
  }
}
