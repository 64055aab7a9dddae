/** Service contracts: power by the hour and rentals. See docs/spec/modules/contracts.md. */
import type { Module } from "../../engine/module.ts";
import { accept, cancel, offer, offerExpires } from "./agreement.ts";
import {
  acceptReturn,
  dispute,
  refundablePeriodEnds,
  returnEnds,
  returnUnit,
  reviewEnds,
  rule,
  rulingTermEnds,
} from "./closing.ts";
import { fund, reportOutage, restore, terminate } from "./periods.ts";

export const contractsModule = {
  name: "contracts",
  operations: {
    "contract.offer": offer,
    "contract.cancel": cancel,
    "contract.accept": accept,
    "contract.fund": fund,
    "contract.reportOutage": reportOutage,
    "contract.restore": restore,
    "contract.terminate": terminate,
    "contract.return": returnUnit,
    "contract.acceptReturn": acceptReturn,
    "contract.dispute": dispute,
    "contract.rule": rule,
  },
  timers: [offerExpires, refundablePeriodEnds, returnEnds, reviewEnds, rulingTermEnds],
} as const satisfies Module;
