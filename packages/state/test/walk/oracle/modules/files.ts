/** F-7: models the access fee. The whole fee returns to the requester or goes to the file's owner. */

import type { Named } from "../../../../src/engine/registry.ts";
import { fileRequests, files } from "../../../../src/records/files.ts";
import type { Price } from "../../../../src/records/materials.ts";
import { show } from "../encoding.ts";
import { type Execution, findById, leftIn, payOut, release, type Stake, stake } from "../stakes.ts";

export function followFile({ ctx, ops, state, violations }: Execution, event: Named): void {
  const fee = event["fee"] as Price;
  if (event["request"] === undefined || fee === undefined) return;
  const id = show(event["request"]);
  const { hold, released, at = 0n } = findById(state.all(fileRequests), id) ?? {};
  const file = findById(state.all(files), show(event["file"]));
  const isWithheld = file?.isDirect === true && released === undefined;
  const held: Stake = {
    entity: id,
    part: "fee",
    payer: show(event["requester"]),
    currency: fee.currency,
    hold,
  };
  if (event.kind === "file.requested") {
    if (!ops.some((it) => it.kind === "file.request" && it.fee !== undefined && show(it.fee) === show(fee)))
      violations.push(`F-7 request ${id} was charged a fee that it did not state`);
    stake(ctx, held, BigInt(fee.amount));
  } else if (event.kind === "file.accessConfirmed") {
    // An earlier request may have been answered by the custodians of the previous bytes.
    if (isWithheld && at > file.registeredAt)
      violations.push(`F-14 request ${id} paid for a key that was never released`);
    payOut(ctx, held, show(event["payee"]), leftIn(ctx, held));
  } else if (isWithheld || ops.some((it) => it.kind === "file.rule" && it.upheld && show(it.request) === id))
    release(ctx, held);
  else violations.push(`F-7 request ${id} was refunded without a ruling`);
}
