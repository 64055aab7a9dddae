/** Seal events with a `unit` field are also part of that unit's digital thread (U-1). */
import { Amount, boolean, Height, idSchema, optional } from "@touchmark/core";
import { event } from "../../engine/module.ts";
import { currencyCode } from "../../records/fields.ts";
import { acct } from "../../records/identity.ts";
import { sealId, uidSchema } from "../../records/seals.ts";
import { slotName, unitId } from "../../records/units.ts";

const seal = { seal: sealId } as const;
const sealOnUnit = { ...seal, unit: unitId } as const;

export const provisioned = event("seal.provisioned", 900, { ...seal, issuer: acct, uid: uidSchema });
export const attached = event("seal.bound", 901, { ...sealOnUnit, slot: slotName, by: acct });
export const activated = event("seal.activated", 902, { ...sealOnUnit, by: acct });
/** `height` is the challenge's block. `order` is set for a buyer's receipt proof. */
export const proven = event("seal.proven", 903, {
  ...sealOnUnit,
  by: acct,
  height: Height.schema,
  order: optional(idSchema("ordr")),
});
export const tampered = event("seal.tampered", 904, { ...sealOnUnit, by: acct });
/** `isCloned` is true if the chip's signatures prove a clone, and false for a report. */
export const suspected = event("seal.suspected", 905, { ...sealOnUnit, by: acct, isCloned: boolean });
/** `by` is absent if the case timed out. */
export const cleared = event("seal.cleared", 906, { ...sealOnUnit, by: optional(acct) });
export const suspended = event("seal.suspended", 907, { ...sealOnUnit, by: acct });
export const resumed = event("seal.resumed", 908, { ...sealOnUnit, by: acct });
export const retired = event("seal.retired", 909, sealOnUnit);
/** The seal was retired without ever being bound. */
export const discarded = event("seal.discarded", 910, { ...seal, by: acct });
/** The bond of reporter `by` was paid to `payee`. */
export const caseEnded = event("seal.caseEnded", 911, {
  ...seal,
  by: acct,
  payee: acct,
  currency: currencyCode,
  amount: Amount.schema,
});
