import type { InboxAction } from "@touchmark/api";
import { type Deadlines, OPPORTUNITY, signed } from "../inbox-flood/cases.ts";

export const SHOP_DEADLINES: Deadlines<InboxAction<"shop">> = {
  "shop.checkout": OPPORTUNITY,
  "shop.accept": OPPORTUNITY,
  "shop.make": [signed("Mia", "shop-order", "job.declare")],
  "shop.ship": [signed("Mia", "shop-order", "order.ship")],
  "shop.receive": [signed("Cy", "shop-order", "nothing")],
};
