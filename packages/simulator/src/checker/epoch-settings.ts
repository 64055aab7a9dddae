/** E-10, E-11: the settings of each epoch, derived independently of the consensus package. */
import { DEFAULT_SETTINGS, type EpochSettings, type Params } from "@touchmark/consensus";
import type { RunLog } from "./run-log.ts";

/** An epoch has the settings that result from the last block before it. */
export function settingsOf({ deliveries, setup }: RunLog, epoch: number): EpochSettings {
  const last = deliveries.chain.findLast(({ block }) => block.epoch < epoch);
  const executed = last && deliveries.executedAt(last.block.height);
  return executed?.nextSettings ?? setup.genesis.settings ?? DEFAULT_SETTINGS;
}

export function differ(a: EpochSettings, b: EpochSettings): boolean {
  const values = new Map(Object.entries(a));
  return Object.entries(b).some(([name, value]) => values.get(name) !== value);
}

export function withBlockLimits(params: Params, settings: EpochSettings): Params {
  const { blockTransactionsMax = params.blockTransactionsMax, blockBytesMax = params.blockBytesMax } =
    settings;
  return { ...params, blockTransactionsMax, blockBytesMax };
}
