import type { Rfq } from "@touchmark/state";
import { statusBadge } from "../ui/badge.tsx";

export const RfqBadge = statusBadge<Rfq["status"]>({
  OPEN: ["Open", "info"],
  REVEALING: ["Revealing", "warning"],
  CHOOSING: ["Choosing", "warning"],
  AWARDED: ["Awarded", "success"],
  CANCELLED: ["Cancelled", "neutral"],
  FAILED: ["No winner", "neutral"],
});
