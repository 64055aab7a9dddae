import {
  moneyViolations as chainViolations,
  type Reader,
  readAll,
  type Violation,
} from "@touchmark/engine/testing";
import { channelPools } from "../../src/modules/channels/records.ts";

/** H-7: the money in the pools of channels is part of the supply. */
export function moneyViolations(reader: Reader): readonly Violation[] {
  const pools = [...readAll(reader, channelPools)].map(([{ currency }, { amount }]) => ({
    currency,
    amount,
  }));
  return chainViolations(reader, pools);
}
