/** F-7: models the access fee. The whole fee returns to the requester or goes to the file's owner. */

import type { Named } from "../../../../src/engine/registry.ts";
import { fileRequests } from "../../../../src/records/files.ts";
import type { Price } from "../../../../src/records/materials.ts";
import { show } from "../encoding.ts";
import { type Execution, findById, leftIn, payOut, release, type Stake, stake } from "../stakes.ts";

export function followFile({ ctx, ops, state, violations }: Execution, event: Named): void {
  const fee = event["fee"] as Price;
  if (event["request"] === undefined || fee === undefined) return;
  const id = show(event["request"]);
  const { hold } = findById(state.all(fileRequests), id) ?? {};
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
  } else if (event.kind === "file.accessConfirmed")
    payOut(ctx, held, show(event["payee"]), leftIn(ctx, held));
  else if (ops.some((it) => it.kind === "file.rule" && it.upheld && show(it.request) === id))
    release(ctx, held);
  else violations.push(`F-7 request ${id} was refunded without a ruling`);
}
