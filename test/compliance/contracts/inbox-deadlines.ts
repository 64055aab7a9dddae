import type { InboxAction } from "@touchmark/api";
import { DAY, SECOND } from "@touchmark/core";
import { contracts } from "@touchmark/state/contracts";
import { type Deadlines, dispute, OPPORTUNITY, signed, template, VICTIM } from "../inbox-flood/cases.ts";

export const CONTRACTS_DEADLINES: Deadlines<InboxAction<"contracts">> = {
  "contract.accept": OPPORTUNITY,
  "contract.fund": [signed("Cy", "rental", "contract.fund")],
  "contract.report": [{ ...signed("Cy", "rental-metered"), wait: DAY + SECOND }],
  "contract.restore": [signed("Mia", "rental", "contract.restore ")],
  "contract.terminate": [signed("Mia", "rental", "endsAt=@3 d")],
  "contract.return": [signed("Cy", "rental", "contract.return")],
  "contract.close": [signed("Mia", "rental", "contract.acceptReturn")],
  "contract.reviewDispute": [signed("Cy", "rental-damaged", "AWARD_TOO_HIGH")],
  "contract.rule": [dispute("Arb", "rental-damaged", "AWARD_TOO_HIGH")],
};

export const HOSTILE_CONTRACT_OFFER = template(
  "ctrt",
  contracts,
  ["rental", "contract.accept", "lease"],
  ({ terms }, until) => ({
    terms: { ...terms, customer: VICTIM },
    until,
  }),
);
