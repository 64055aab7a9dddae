/** N-122: the validator set changes that a proof file carries, to lead a reader from genesis to its entries. */

import type { SetChange } from "@touchmark/consensus";
import { Epoch, isRejection, type Rejection, type Result } from "@touchmark/core";
import { ClientError } from "./errors.ts";
import type { ProofResponse, SetChangesResponse } from "./responses.ts";
import type { LightCode, TrustedSet } from "./trusted-set.ts";

/** A node that serves proofs, over any transport. `url` names it in errors. */
export interface LightSource {
  readonly url: string;
  setChanges(from: Epoch): Promise<SetChangesResponse>;
  /** A source with several nodes uses `minHeight` to pass over one that is behind (N-164). */
  proof(key: Uint8Array, options?: { readonly minHeight?: number }): Promise<ProofResponse>;
  /** A source with several nodes reads these from the node that sent the proof. */
  setChangesFor?(proof: ProofResponse, from: Epoch): Promise<SetChangesResponse>;
  /** Called with a proof that fails verification. A source with several nodes can then avoid its sender. */
  onUnproven?(proof: ProofResponse): void;
}

/** Keeps the changes of a proof file within the size limit of an encoded value. */
export const FILE_CHANGES_MAX = 4_096;

/** The unverified changes that lead from the epoch `since` up to the epoch `until`, oldest first. */
export async function fetchSetChanges(
  source: Pick<LightSource, "setChanges">,
  until: Epoch,
  since: Epoch = Epoch.min,
): Promise<readonly SetChange[]> {
  const changes: SetChange[] = [];
  for (let from = since; changes.length < FILE_CHANGES_MAX;) {
    const { items } = await source.setChanges(from);
    const last = items.at(-1);
    const earlier = items.filter((it) => it.finality.epoch < until);
    changes.push(...earlier);
    if (last === undefined || earlier.length < items.length || last.finality.epoch < from) break;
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
    if (change.finality.epoch >= until) continue;
    const followed = set.follow(change);
    // The trust point, or another client of its store, may include this change already.
    if (isRejection<LightCode>(followed) && change.finality.epoch >= set.trusted.epoch) return followed;
  }
  return true;
}

/** The error for a proof file whose certificate or entry was rejected. */
export function offlineError(subject: string, rejection: Rejection<LightCode>): ClientError {
  return rejection.code === "FINALITY_OLD"
    ? new ClientError("SIGNERS_RETIRED", subject)
    : new ClientError("UNPROVEN", subject, `${rejection}`);
}
