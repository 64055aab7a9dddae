import type { MovementReason } from "@touchmark/api";
import { type Id, idToText } from "@touchmark/core";
import { channelLink, SINGLETON_KEY } from "@touchmark/state";
import type { EventRules } from "../../indexer/event-rule.ts";
import { type Money, money, type Payment, type PaymentsOf } from "../../indexer/statements/payment-rule.ts";

function channelPayment(it: Money & { readonly channel: Id<"chan"> }, reason: MovementReason): Payment {
  return { ...money(it), reason, record: idToText("chan", it.channel) };
}

/** The main chain sends deposits and receives withdrawals, and a channel does the opposite. */
function channelTransfer(
  side: "from" | "to",
): PaymentsOf<"channel.transferSent" | "channel.transferReceived"> {
  return (it, state) => {
    const isMain = state.get(channelLink, SINGLETON_KEY) === undefined;
    const reason = isMain === (side === "from") ? "channelDeposit" : "channelWithdrawal";
    return [{ ...channelPayment(it, reason), [side]: it.holder }];
  };
}

export const CHANNEL_PAYMENTS: EventRules<Payment> = {
  "channel.transferSent": channelTransfer("from"),
  "channel.transferReceived": channelTransfer("to"),
  "channel.transferRefunded": (it) => [{ ...channelPayment(it, "channelRefund"), to: it.holder }],
  "channel.paidOut": (it) => [{ ...channelPayment(it, "channelPayout"), to: it.to }],
};
