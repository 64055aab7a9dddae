import { periodEnds } from "../../../src/modules/contracts/periods.ts";
import { contracts } from "../../../src/modules/contracts/records.ts";
import { unitUsage } from "../../../src/records/meters.ts";
import { timerName, type WalkDomain } from "../../walk/domain.ts";
import { disputeCheck } from "../../walk/hostile/disputes.ts";
import { lifecycle } from "../../walk/lifecycle.ts";
import { withAlteredReads, withTimer } from "../../walk/planted-faults/planting.ts";
import { CONTRACT_TIMERS, contractViolations } from "./invariants.ts";

export const contractsWalk: WalkDomain = {
  name: "contracts",
  violations: contractViolations,
  *openEntities(store) {
    for (const [, { terms, until }] of store.all(contracts)) if (until !== undefined) yield terms.provider;
  },
  *dependents(store) {
    for (const [, { terms, account, until }] of store.all(contracts))
      if (account !== undefined && until !== undefined) yield* [terms.customer, terms.arbiter];
  },
  *timers(store) {
    for (const [id, { status, until, dispute }] of store.all(contracts)) {
      if (until !== undefined && status !== "DISPUTED")
        yield timerName(CONTRACT_TIMERS[status] ?? status, until, id);
      if (dispute?.until !== undefined) yield timerName("contract.rulingTermEnds", dispute.until, id);
    }
  },
  lifecycles: [
    // SC-2
    lifecycle(contracts, {
      statusOf: (it) => it.status,
      transitions: {
        OFFERED: ["ACTIVE", "CANCELLED"],
        ACTIVE: ["SUSPENDED", "ENDED"],
        SUSPENDED: ["ACTIVE", "ENDED"],
        ENDED: ["RETURNED", "DISPUTED"],
        RETURNED: ["CLOSED", "DISPUTED"],
        DISPUTED: ["CLOSED"],
        CLOSED: [],
        CANCELLED: [],
      },
      fieldViolation: ({ account: previous }, { account: current }) =>
        previous && current && (current.periods > previous.periods || current.billed.at < previous.billed.at)
          ? "term extended, or billing moved back"
          : undefined,
    }),
  ],
  directTests: {
    "contracts-usage": { story: "rental-metered.story" },
  },
  plantedFaults: [
    // SC-3: a period is settled without its readings.
    [
      "contracts-usage",
      withTimer(periodEnds, (ctx, fields) =>
        periodEnds.run(
          withAlteredReads(ctx, unitUsage, () => undefined),
          fields,
        ),
      ),
    ],
  ],
  disputes: disputeCheck(contracts, (it) => it.terms.arbiter),
};
