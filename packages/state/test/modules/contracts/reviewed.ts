import * as records from "../../../src/modules/contracts/records.ts";
import type { ReviewedDomain } from "../../reviewed/domain.ts";

export const contractsReviewed: ReviewedDomain = {
  records,
  deniedToIntegrations: {
    contract: "accept acceptReturn cancel dispute offer reportOutage restore return rule terminate",
  },
  impossibleCodes: [["AMOUNT_ZERO", "contract.offer contract.accept contract.dispute", "It skips zero."]],
  routineOperations: ["contract.fund"],
  unmovedTimers: ["contract.offerExpires", "contract.periodEnds"],
  acceptances: ["contract.accept"],
  privateIds: ["ctrt"],
};
