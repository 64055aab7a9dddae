import type { Advance, Invoice } from "@touchmark/state";
import { statusBadge } from "../ui/badge.tsx";

/** The status of an invoice, a receivable or an advance. */
export const FinanceBadge = statusBadge<Invoice["status"] | Advance["status"]>({
  OPEN: ["Open", "info"],
  DEFAULTED: ["In default", "danger"],
  PAID: ["Paid", "success"],
  WAIVED: ["Waived", "neutral"],
  REQUESTED: ["Requested", "warning"],
  FUNDED: ["Funded", "info"],
  REPAID: ["Repaid", "success"],
  INVOICED: ["Shortfall invoiced", "warning"],
  CANCELLED: ["Cancelled", "neutral"],
});
