import type { Contract } from "@touchmark/state/contracts";
import { statusBadge } from "../ui/badge.tsx";

export const ContractBadge = statusBadge<Contract["status"]>({
  OFFERED: ["Offered", "warning"],
  ACTIVE: ["Active", "success"],
  SUSPENDED: ["Suspended", "danger"],
  ENDED: ["Awaiting return", "warning"],
  RETURNED: ["Returned", "info"],
  DISPUTED: ["Disputed", "danger"],
  CLOSED: ["Closed", "neutral"],
  CANCELLED: ["Cancelled", "neutral"],
});
