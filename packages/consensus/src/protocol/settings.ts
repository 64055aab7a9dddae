/** E-10: the settings that the ledger chooses for an epoch. */
import { Duration, integer, optional, tuple, type ValueOf } from "@touchmark/core";

const VERSION_FORMAT_MAX = 65_535;
const BLOCK_LIMIT_FORMAT_MAX = 0xffff_ffff;
const blockLimit = optional(integer(1, BLOCK_LIMIT_FORMAT_MAX));

/** The ledger version, and the parameters that a vote has changed. The ledger bounds them (L-1040). */
export const epochSettings = tuple({
  version: integer(1, VERSION_FORMAT_MAX),
  viewTimeout: optional(Duration.schema),
  idleInterval: optional(Duration.schema),
  blockTransactionsMax: blockLimit,
  blockBytesMax: blockLimit,
});
export type EpochSettings = ValueOf<typeof epochSettings>;

export const DEFAULT_SETTINGS: EpochSettings = {
  version: 1,
  viewTimeout: undefined,
  idleInterval: undefined,
  blockTransactionsMax: undefined,
  blockBytesMax: undefined,
};

export function isSameSettings(a: EpochSettings, b: EpochSettings): boolean {
  return (
    a.version === b.version &&
    a.viewTimeout === b.viewTimeout &&
    a.idleInterval === b.idleInterval &&
    a.blockTransactionsMax === b.blockTransactionsMax &&
    a.blockBytesMax === b.blockBytesMax
  );
}
