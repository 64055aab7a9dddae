import { fundOf, money } from "../../indexer/statements/payment-rule.ts";
import type { Domain } from "../domain.ts";
import { GOVERNANCE_INBOX } from "./inbox.ts";

export const governanceDomain: Domain = {
  name: "governance",
  inbox: GOVERNANCE_INBOX,
  payments: {
    "fund.spent": (it, state) => [{ ...money(it), reason: "fund", from: fundOf(state), to: it.to }],
  },
  routes: async () => (await import("./routes.ts")).GOVERNANCE_ROUTES,
};
