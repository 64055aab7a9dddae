import type { Module } from "@touchmark/engine";
import { reversalHook } from "../production/fabrication/reversal.ts";
import { issueCredit } from "./credits.ts";
import { replaceDeliveryLink, sendDelivery, takeBackDelivery } from "./deliveries.ts";
import { readingsEnd } from "./late-readings.ts";
import { agree, cancel, close, confirm, create, propose } from "./orders.ts";
import { recordPartners } from "./partners.ts";
import { lowerOutsideReceipt, receive, receiveOutside } from "./receipts.ts";
import { adjust } from "./returns.ts";
import { allowReversal, despatch, handOver, reportBreach, takeBack } from "./shipments.ts";

/** Purchase orders and shipments. See docs/spec/manufacturing/modules/purchasing.md. */
export const purchasingModule = {
  name: "purchasing",
  operations: {
    "partner.record": recordPartners,
    "delivery.send": sendDelivery,
    "delivery.takeBack": takeBackDelivery,
    "delivery.replaceLink": replaceDeliveryLink,
    "purchase.create": create,
    "purchase.confirm": confirm,
    "purchase.propose": propose,
    "purchase.agree": agree,
    "purchase.cancel": cancel,
    "purchase.close": close,
    "purchase.receive": receiveOutside,
    "credit.issue": issueCredit,
    "shipment.adjust": adjust,
    "shipment.despatch": despatch,
    "shipment.handOver": handOver,
    "shipment.reportBreach": reportBreach,
    "shipment.allowReversal": allowReversal,
    "shipment.takeBack": takeBack,
    "shipment.receive": receive,
  },
  timers: [readingsEnd],
  hooks: [reversalHook.handler(lowerOutsideReceipt)],
} as const satisfies Module;
