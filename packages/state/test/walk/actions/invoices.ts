import type { Id } from "@touchmark/core";
import { businessTime } from "@touchmark/engine";
import { amountDue } from "../../../src/modules/invoices/interest.ts";
import type { invoicesModule } from "../../../src/modules/invoices/module.ts";
import { invoices, type Receivable, receivables } from "../../../src/records/finance.ts";
import type { ActionTable, WalkAction, World } from "../world.ts";

export function invoiceStatus(world: World, { invoice }: Receivable) {
  return world.find(invoices, invoice)?.status;
}

function pay(world: World): WalkAction | undefined {
  const found = world.pickLikely(invoices, (it) => it.status === "OPEN" || it.status === "DEFAULTED");
  if (found === undefined) return undefined;
  const [invoice, record] = found;
  const due = amountDue(record, businessTime(world.store.view, world.now));
  const amount = world.chance(0.75) ? world.amountUpTo(Math.ceil(due / 4) + 1) : world.amountNear(due);
  return world.by(record.debtor, { kind: "invoice.pay", invoice, amount });
}

export function onReceivable(
  opOf: (receivable: Id<"rcv">) => WalkAction["op"],
  fits: (it: Receivable, world: World) => boolean,
  sender: (it: Receivable, world: World) => Id<"acct">,
) {
  return (world: World): WalkAction | undefined => {
    const found = world.pickLikely(receivables, (it) => fits(it, world));
    return found && world.by(sender(found[1], world), opOf(found[0]));
  };
}

export function isInDefault(it: Receivable, world: World): boolean {
  return it.status === "OPEN" && invoiceStatus(world, it) === "DEFAULTED";
}

export function claimant({ holder, pledge }: Receivable, world: World): Id<"acct"> {
  return world.chance(0.8) ? (pledge?.financier ?? holder) : holder;
}

export const invoiceActions: ActionTable<keyof (typeof invoicesModule)["operations"]> = {
  "invoice.pay": [2, pay],
  "receivable.waive": [
    0.4,
    onReceivable((receivable) => ({ kind: "receivable.waive", receivable }), isInDefault, claimant),
  ],
};
