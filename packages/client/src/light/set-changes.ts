/** N-122: the validator set changes that a proof file carries, to lead a reader from genesis to its entries. */
import type { SetChange } from "@touchmark/consensus";
import { Epoch, isRejection, type Result } from "@touchmark/core";
import type { LightSource } from "./light-client.ts";
import type { LightCode, TrustedSet } from "./trusted-set.ts";

/** Bounds a proof file at a few hundred megabytes. */
export const FILE_CHANGES_MAX = 10_000;

/** The unverified changes that lead from genesis up to the epoch, oldest first. */
export async function fetchSetChanges(
  source: Pick<LightSource, "setChanges">,
  until: Epoch,
): Promise<readonly SetChange[]> {
  const changes: SetChange[] = [];
  for (let from = Epoch.of(0); changes.length < FILE_CHANGES_MAX; ) {
    const { items } = await source.setChanges(from);
    const last = items.at(-1);
    const earlier = items.filter((it) => it.finality.epoch < until);
    changes.push(...earlier);
    if (last === undefined || earlier.length < items.length) break;
    from = Epoch.of(last.finality.epoch + 1);
  }
  return changes;
}

/** Follows the changes before the epoch `until`. */
export function followSetChanges(
  set: TrustedSet,
  changes: readonly SetChange[],
  until: Epoch = Epoch.max,
): Result<true, LightCode> {
  for (const change of changes) {
    const { epoch } = change.finality;
    // A trust point later than genesis already includes the earlier changes.
    if (epoch < set.trusted.epoch || epoch >= until) continue;
    const followed = set.follow(change);
    if (isRejection<LightCode>(followed)) return followed;
  }
  return true;
}
