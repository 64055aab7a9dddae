import * as chain from "../../../engine/test/invariants/payments.ts";
import { type Reader, readAll } from "../../../engine/test/invariants/reader.ts";
import { channelPools } from "../../src/modules/channels/records.ts";

/** H-7: the money in the pools of channels is part of the supply. */
export function moneyViolations(reader: Reader): readonly chain.Violation[] {
  const pools = [...readAll(reader, channelPools)].map(([{ currency }, { amount }]) => ({
    currency,
    amount,
  }));
  return chain.moneyViolations(reader, pools);
}
