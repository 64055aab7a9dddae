/** I-24: the grant that lets a registrar's server learn when to send a participant an email. */

import { optional } from "@touchmark/core";
import { event, operation } from "../../execution/module.ts";
import { acct, notifiers } from "../../records/identity.ts";
import { named } from "../../store/visibility.ts";
import { requireRole } from "./guards.ts";

const fields = { registrar: optional(acct) } as const;
const notifierSet = event("notification.set", 2804, { participant: acct, ...fields }, named("participant"));

export const setNotifier = operation({
  name: "notification.set",
  number: 2804,
  fields,
  who: "The participant",
  rights: { staff: [], session: "daily", essential: true },
  description:
    "Let a registrar see the kind and deadline of each item in your inbox, and the amounts with which your orders will settle. It sees no names. This replaces any earlier grant. Without `registrar`, it ends the grant.",
  events: [notifierSet],
  by: ["key", "session"],
  run(ctx, { registrar }) {
    if (registrar === undefined) ctx.remove(notifiers, ctx.acting);
    else {
      requireRole(ctx, registrar, "registrar");
      ctx.put(notifiers, ctx.acting, registrar);
    }
    ctx.emit(notifierSet, { participant: ctx.acting, registrar });
  },
});
