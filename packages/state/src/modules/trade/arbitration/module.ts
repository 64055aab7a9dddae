/** The rejection of a drawn arbiter. See docs/spec/manufacturing/modules/arbitration.md. */

import { acct, check, event, type Module, operation, refuse, requireActing } from "@touchmark/engine";
import { bothSides, drawFields } from "../../../shared/arbitration/draws.ts";
import { arbiterDraws, arbitrationCase } from "../../../shared/arbitration/records.ts";

const rejected = event("arbiter.rejected", 1182, { ...drawFields, candidate: acct }, bothSides);

/** AR-2: the second draw waits for the end of the period, so that the respondent cannot predict it either. */
const reject = operation({
  name: "arbiter.reject",
  number: 1180,
  fields: { case: arbitrationCase },
  who: "The side that did not file the case or the appeal",
  rights: { staff: [], session: "scoped", essential: true },
  description:
    "Reject the arbiter that was drawn for a case, within the `drawRejectionTerm` parameter. Another is drawn when that period ends, and cannot be rejected.",
  events: [rejected],
  alwaysAllowed: true,
  objects: (fields) => [fields.case.id],
  run(ctx, { case: key }) {
    // L-95: a draw shows that the case is disputed.
    const draw = ctx.get(arbiterDraws, key) ?? refuse("NOT_YOURS");
    const { filer, respondent, candidate } = draw;
    requireActing(ctx, respondent);
    if (candidate === undefined) refuse("WRONG_STATUS", { reason: "no arbiter has been drawn yet" });
    check(!draw.isRejected, "DUPLICATE");
    check(ctx.now <= draw.until, "DEADLINE_PASSED");
    ctx.put(arbiterDraws, key, { ...draw, isRejected: true });
    ctx.emit(rejected, { case: key, filer, respondent, candidate });
  },
});

export const arbitrationModule = {
  name: "arbitration",
  operations: { "arbiter.reject": reject },
  timers: [],
} as const satisfies Module;
