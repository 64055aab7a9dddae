import { Amount, digestSchema, idSchema, integer, text } from "@touchmark/core";
import { event } from "../../engine/module.ts";
import { acct } from "../identity/records.ts";
import { currencyCode } from "../payments/currency-code.ts";
import { kitId } from "./records.ts";

const price = { currency: currencyCode, fee: Amount.schema } as const;

export const published = event("kit.published", 430, {
  kit: kitId,
  author: acct,
  version: idSchema("vers"),
  machineModel: text(1, 64),
  settingsDigest: digestSchema,
  ...price,
});
export const kitRepriced = event("kit.repriced", 431, {
  kit: kitId,
  ...price,
  feeSeq: integer(1, Number.MAX_SAFE_INTEGER),
});
export const kitRetired = event("kit.retired", 432, { kit: kitId });
export const feePaid = event("kit.feePaid", 433, {
  kit: kitId,
  hold: idSchema("hold"),
  payee: acct,
  currency: currencyCode,
  amount: Amount.schema,
  units: integer(1, Number.MAX_SAFE_INTEGER),
});
