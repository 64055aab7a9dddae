import type { InboxAction } from "@touchmark/api";
import { type Deadlines, dispute, signed } from "../inbox-flood/cases.ts";

export const REMANUFACTURE_DEADLINES: Deadlines<InboxAction<"remanufacture">> = {
  "core.return": [signed("Cy", "core-disputed", "core.return")],
  "core.review": [signed("Mia", "core-disputed", "core.dispute ")],
  "core.rule": [dispute("Backup", "core-disputed", "core.rule")],
};
