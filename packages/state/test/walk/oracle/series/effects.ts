import type { Op } from "../../../../src/modules/all.ts";
import type { OracleContext } from "../model.ts";
import type { Effect, OpOf } from "../modules/payments.ts";
import * as batches from "./batches.ts";
import { countLot, restoreLot } from "./counts.ts";
import { sendOutside, takeBackOutside } from "./deliveries.ts";
import * as parts from "./parts.ts";
import * as purchases from "./purchases.ts";
import { decide, inspectLot } from "./quality.ts";
import { adjust, issueCredit } from "./returns.ts";
import { amend, reverse } from "./reversals.ts";
import * as shipments from "./shipments.ts";

type Handler<T> = (ctx: OracleContext, op: T) => void;

const HANDLERS: { readonly [Kind in Op["kind"]]?: Handler<OpOf<Kind>> } = {
  "part.register": parts.register,
  "part.correct": parts.correct,
  "part.share": parts.share,
  "part.approveDeviation": parts.approveDeviation,
  "part.map": parts.map,
  "part.unmap": parts.unmap,
  "part.setBill": parts.setBill,
  // `jobEffect` handles an output of units.
  "job.produce": batches.produce,
  "job.declare": batches.declare,
  "batch.reverse": reverse,
  "job.amend": amend,
  "batch.inspect": batches.inspect,
  "lot.import": batches.importRows,
  "lot.restore": restoreLot,
  "lot.count": countLot,
  "lot.quarantine": batches.quarantine,
  "lot.inspect": inspectLot,
  "lot.decide": decide,
  "lot.release": batches.release,
  "piece.convert": batches.convert,
  "delivery.send": sendOutside,
  "delivery.takeBack": takeBackOutside,
  "purchase.create": purchases.create,
  "purchase.confirm": purchases.changeStatus,
  "purchase.cancel": purchases.changeStatus,
  "purchase.close": purchases.changeStatus,
  "purchase.propose": purchases.propose,
  "purchase.agree": purchases.agree,
  "purchase.receive": purchases.receive,
  "credit.issue": issueCredit,
  "shipment.adjust": adjust,
  "shipment.despatch": shipments.despatch,
  "shipment.handOver": shipments.handOver,
  "shipment.reportBreach": shipments.reportBreach,
  "shipment.allowReversal": shipments.allowReversal,
  "shipment.takeBack": shipments.takeBack,
  "shipment.receive": shipments.receive,
};

/**
 * A row of these operations can depend on the rows before it, so a handler changes the model while it checks. A
 * refused transaction restores the model.
 */
export function seriesEffect(ctx: OracleContext, op: Op): Effect | "other" {
  const handler = HANDLERS[op.kind] as Handler<Op> | undefined;
  if (handler === undefined) return "other";
  handler(ctx, op);
  return undefined;
}
