import { statusBadge } from "../ui/badge.tsx";
import type { Contract } from "@touchmark/state/contracts";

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
