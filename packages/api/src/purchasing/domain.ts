import type { Domain } from "../declaration/domain.ts";

export const purchasingDomain = {
  name: "purchasing",
  inboxActions: [
    "purchase.confirm",
    "purchase.agree",
    "purchase.despatch",
    "purchase.overdue",
    "shipment.receive",
    "shipment.acceptAdjustment",
    "shipment.takeBack",
    "shipment.reversed",
    "shipment.short",
  ],
  movementReasons: [],
  holdPurposes: [],
} as const satisfies Domain;
