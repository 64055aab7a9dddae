import type { Op } from "@touchmark/state";

export const CONTRACT_TITLES = {
  "contract.accept": "Accept the contract",
  "contract.acceptReturn": "Accept the return, and close the contract",
  "contract.cancel": "Cancel the offer of a contract",
  "contract.dispute": "Take the contract to its arbiter",
  "contract.fund": "Add money to the contract",
  "contract.offer": "Offer a contract",
  "contract.reportOutage": "Report an outage",
  "contract.restore": "Report the end of an outage",
  "contract.return": "Report that you have returned the unit",
  "contract.rule": "Decide the dispute about a contract",
  "contract.terminate": "End the contract after this period",
} satisfies Partial<Record<Op["kind"], string>>;
