/** Events of seals. Whatever has a field `unit` stands in the thread of that unit, too. */
import { Amount, boolean, Height, idSchema, optional } from "@touchmark/core";
import { event } from "../../engine/module.ts";
import { acct } from "../identity/records.ts";
import { currencyCode } from "../payments/currency-code.ts";
import { slotName, unitId } from "../units/records.ts";
import { sealId, uidSchema } from "./records.ts";

const seal = { seal: sealId } as const;
const bound = { ...seal, unit: unitId } as const;

export const provisioned = event("seal.provisioned", 900, { ...seal, issuer: acct, uid: uidSchema });
export const attached = event("seal.bound", 901, { ...bound, slot: slotName, by: acct });
export const activated = event("seal.activated", 902, { ...bound, by: acct });
/** Fresh: it answered to this height's block. `order`: its buyer had the unit in hand. */
export const proven = event("seal.proven", 903, {
  ...bound,
  by: acct,
  height: Height.schema,
  order: optional(idSchema("ordr")),
});
/** The chip itself says that it was opened. */
export const tampered = event("seal.tampered", 904, { ...bound, by: acct });
/** `isCloned`: the chip's own signatures show it; else somebody has reported it. */
export const doubted = event("seal.doubted", 905, { ...bound, by: acct, isCloned: boolean });
/** Nobody, where no arbiter looked at it in time. */
export const cleared = event("seal.cleared", 906, { ...bound, by: optional(acct) });
export const suspended = event("seal.suspended", 907, { ...bound, by: acct });
export const resumed = event("seal.resumed", 908, { ...bound, by: acct });
export const retired = event("seal.retired", 909, bound);
/** It never was on anything. */
export const discarded = event("seal.discarded", 910, { ...seal, by: acct });
/** Whose the bond is with which somebody doubted it: again who had it, or whoever was wronged. */
export const caseEnded = event("seal.caseEnded", 911, {
  ...seal,
  by: acct,
  payee: acct,
  currency: currencyCode,
  amount: Amount.schema,
});
