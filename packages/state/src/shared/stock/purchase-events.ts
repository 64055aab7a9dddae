/** CO-3: `batch.reverse` must declare this event, and production cannot import purchasing. */
import { idSchema, optional } from "@touchmark/core";
import { acct, event, named } from "@touchmark/engine";

export const purchaseChanged = event(
  "purchase.changed",
  3244,
  { purchase: idSchema("pord"), buyer: acct, supplier: optional(acct) },
  named("buyer", "supplier"),
);
