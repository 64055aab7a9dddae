import { ignoreDenial } from "@touchmark/client";
import { invoices, receivables } from "@touchmark/state";
import { shownState, stateRule, statusRule } from "../../declarations/state-rule.ts";

export const invoiceState = statusRule(invoices, {
  OPEN: ["Open", "info"],
  DEFAULTED: ["In default", "danger"],
  PAID: ["Paid", "success"],
  WAIVED: ["Waived", "neutral"],
});

export const receivableState = stateRule(receivables, {
  badges: invoiceState.badges,
  status: (it) => it.status,
  // Only the invoice records a default.
  async read(client, { status, invoice }) {
    const { badges } = invoiceState;
    const owed = status === "OPEN" ? await client.get(invoices, invoice).catch(ignoreDenial) : undefined;
    return shownState(badges, status, owed?.status === "DEFAULTED" ? badges.DEFAULTED : undefined);
  },
});

export const STATE_RULES = { invoiceState, receivableState };
