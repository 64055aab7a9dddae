import { boolean, integer, Nanos, optional } from "@touchmark/core";
import { event } from "../../engine/module.ts";
import { acct } from "../identity/records.ts";
import { licenceId, licenceSubject } from "./records.ts";

/** By the owner, or taken by the grantee. */
export const granted = event("licence.granted", 450, {
  licence: licenceId,
  subject: licenceSubject,
  grantor: acct,
  grantee: acct,
  taken: boolean,
  quota: integer(0, Number.MAX_SAFE_INTEGER),
  until: Nanos.schema,
});
/** The wrapped key is there, or another one. */
export const keyDelivered = event("licence.keyDelivered", 451, { licence: licenceId, grantee: acct });
/** By the owner, or given back by the grantee; by nobody, where its time was over. */
export const ended = event("licence.ended", 452, { licence: licenceId, by: optional(acct) });
