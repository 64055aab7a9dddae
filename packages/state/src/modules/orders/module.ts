import type { Machine } from "../../engine/module.ts";
import { accept, acceptanceEnds, decline, useLicence, withdraw } from "./acceptance.ts";
import { approve, note, propose } from "./agreement.ts";
import { dispute, rulingTermEnds } from "./disputes.ts";
import { productionEnds } from "./failing.ts";
import { offerEnds, publish, take, withdraw as withdrawOffer } from "./offers.ts";
import { place } from "./placement.ts";
import { rule, rulingTakesEffect } from "./rulings.ts";
import { confirm, deliver, ship, windowEnds } from "./shipping.ts";

/** Offers and orders, their money from escrow to settlement, and who decides when they disagree (2b §6). */
export const ordering = {
  name: "orders",
  operations: {
    "offer.publish": publish,
    "offer.withdraw": withdrawOffer,
    "offer.take": take,
    "order.place": place,
    "order.accept": accept,
    "order.decline": decline,
    "order.withdraw": withdraw,
    "order.ship": ship,
    "order.deliver": deliver,
    "order.confirm": confirm,
    "order.dispute": dispute,
    "order.rule": rule,
    "order.propose": propose,
    "order.approve": approve,
    "order.note": note,
    "order.useLicence": useLicence,
  },
  timers: [offerEnds, acceptanceEnds, productionEnds, windowEnds, rulingTermEnds, rulingTakesEffect],
} as const satisfies Machine;
