import type { Domain } from "../declaration/domain.ts";

export const shopDomain = {
  name: "shop",
  inboxActions: ["shop.checkout", "shop.accept", "shop.make", "shop.ship", "shop.receive"],
  movementReasons: [],
  holdPurposes: [],
} as const satisfies Domain;
