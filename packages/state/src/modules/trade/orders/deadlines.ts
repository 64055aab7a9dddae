/** the timer of an accepted order. It does what `nextSteps` has announced. */

import { type Amount, assert, type Id, must } from "@touchmark/core";
import { type Context, releaseHold, timer } from "@touchmark/engine";
import { orders } from "../../../records/orders.ts";
import { deadlineExtended, extendDispute } from "../../../shared/arbitration/disputes.ts";
import { granted } from "../../../shared/file-access/grants.ts";
import { endJob } from "../../../shared/jobs/transitions.ts";
import { releaseQuota } from "../../../shared/licensing/quota.ts";
import { disputeOf, passToBackup } from "./disputes.ts";
import {
  CANCELLATION_EVENTS,
  changeOrder,
  holdBalance,
  postponeOrder,
  reassigned,
  refundOrder,
  SETTLEMENT_EVENTS,
  TIMERS,
} from "./lifecycle.ts";
import { nextSteps } from "./next-steps.ts";
import { settle } from "./settlement.ts";
import { noticeEnd } from "./shipping.ts";

export const periodEnds = timer({
  ...TIMERS.periodEnds,
  number: 611,
  description:
    "End the current period of an accepted order. At the final deadline, the order becomes OVERDUE. After a notice or a ruling, it settles. An undecided dispute passes to a backup arbiter. If the backup does not rule either, the buyer pays for the units that it has received and kept.",
  events: [...SETTLEMENT_EVENTS, ...CANCELLATION_EVENTS, reassigned, granted, deadlineExtended],
  run(ctx, { order: id }): void {
    const order = ctx.require(orders, id);
    const { otherwise } = must(nextSteps(ctx, id, order, "full"), "the next steps of an open order");
    if (otherwise.kind === "settle") settle(ctx, id, otherwise.settlement);
    else if (otherwise.kind === "overdue") markOverdue(ctx, id, otherwise.refund);
    else if (otherwise.kind === "backup") passToBackup(ctx, id);
    else {
      const isExtended =
        otherwise.kind === "extend" && extendDispute(ctx, periodEnds, { order: id }, disputeOf(ctx, id));
      assert(isExtended, "an accepted order's only other step is an extension");
    }
  },
  postpone: postponeOrder,
  refund: refundOrder,
});

/** Production stops, because nobody would pay the royalties of further units. */
function markOverdue(ctx: Context, id: Id<"ordr">, refund: Amount): void {
  const order = ctx.require(orders, id);
  const { escrow, licence, quota, jobs, status } = order;
  // The jobs of an order that has all its units are left to close normally.
  const aborted = status === "MAKING" ? jobs : [];
  for (const job of aborted) endJob(ctx, job, "ABORTED", 0);
  if (licence !== undefined && quota > 0) releaseQuota(ctx, licence, { units: quota, test: false });
  if (escrow !== undefined) releaseHold(ctx, escrow, refund);
  changeOrder(ctx, id, {
    escrow: holdBalance(ctx, escrow) > 0 ? escrow : undefined,
    jobs: aborted.length > 0 ? [] : jobs,
    quota: 0,
    until: noticeEnd(ctx, order),
    status: "OVERDUE",
  });
}
