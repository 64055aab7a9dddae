import { offer as offerReceivable } from "../../../src/modules/finance/receivables.ts";
import { approve } from "../../../src/modules/trade/orders/proposals.ts";
import { advances, receivables } from "../../../src/records/finance.ts";
import type { WalkDomain } from "../../walk/domain.ts";
import { lifecycle } from "../../walk/lifecycle.ts";
import { withAlteredReads, withOperation } from "../../walk/planted-faults/planting.ts";
import { advanceViolations } from "./invariants.ts";

export const financeWalk: WalkDomain = {
  name: "finance",
  violations: advanceViolations,
  *dependents(store) {
    for (const [, { financier, status }] of store.all(advances)) if (status === "FUNDED") yield financier;
  },
  lifecycles: [
    lifecycle(advances, {
      statusOf: (it) => it.status,
      transitions: {
        REQUESTED: ["FUNDED", "CANCELLED"],
        FUNDED: ["REPAID", "INVOICED"],
        REPAID: [],
        INVOICED: [],
        CANCELLED: [],
      },
    }),
  ],
  directTests: {
    "finance-pledge": { story: "invoice-paid.story" },
    "finance-consent": { story: "advance-repaid.story" },
  },
  plantedFaults: [
    // FI-5: a pledged receivable can be offered again.
    [
      "finance-pledge",
      withOperation(offerReceivable, (ctx, fields) =>
        offerReceivable.run(
          withAlteredReads(ctx, receivables, (it) => ({ ...it, pledge: undefined })),
          fields,
        ),
      ),
    ],
    // FI-13: buyer and maker can change a financed order without the financier's consent.
    [
      "finance-consent",
      withOperation(approve, (ctx, fields) =>
        approve.run(
          fields.proposal.kind === "amend"
            ? withAlteredReads(ctx, advances, (it) => ({ ...it, status: "REPAID" as const }))
            : ctx,
          fields,
        ),
      ),
    ],
  ],
};
