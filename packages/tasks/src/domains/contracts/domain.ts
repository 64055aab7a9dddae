import type { Domain, InboxTexts } from "../../runtime/domain.ts";

export const contractsDomain: Domain = {
  name: "contracts",
  title: "Contracts",
  prefixes: ["trade", "dispute"],
  load: () => import("./index.ts"),
  reads: () => import("./reads.ts"),
  states: () => import("./states.ts"),
  entities: ["contracts"],
  records: { ctrt: { isSearched: true } },
  inbox: {
    "contract.accept": { summary: "Accept or decline a service contract", risk: "none" },
    "contract.fund": { summary: "Add funds to a service contract", departments: ["finance"], risk: "work" },
    "contract.report": {
      summary: "Submit a meter reading for a service contract",
      commands: ["trade.contract.show"],
      risk: "work",
    },
    "contract.restore": {
      summary: "Repair a unit under contract, hand it back and end its outage",
      risk: "work",
    },
    "contract.terminate": { summary: "Consider a request to end a service contract early", risk: "none" },
    "contract.return": { summary: "Return a unit whose contract has ended", risk: "work" },
    "contract.close": { summary: "Accept or dispute the return of a unit", risk: "work" },
    "contract.reviewDispute": {
      summary: "Follow the dispute about a service contract, and give the arbiter your evidence",
      commands: ["trade.contract.show"],
    },
    "contract.rule": { summary: "Rule on a disputed service contract", commands: ["trade.contract.show"] },
  } satisfies InboxTexts<"contracts">,
};
