import { Committee, type Election, findElectionDefect, type ValidatorKey } from "@touchmark/consensus";
import { Epoch } from "@touchmark/core";

/** Validators that lead none of the first `ROUNDS` × n views come last. */
const ROUNDS = 8;

/**
 * The genesis validators in the order in which they first lead. Hosts are numbered in this order, so a script
 * that attacks host 0 attacks the first leader under any election.
 */
export function inLeaderOrder(keys: readonly ValidatorKey[], election: Election): readonly ValidatorKey[] {
  const committee = new Committee(Epoch.min, keys, election);
  if (findElectionDefect(election, committee) !== undefined) return keys;
  const leaders = Array.from({ length: ROUNDS * committee.n }, (_, view) => committee.leaderOf(view));
  return [...new Set([...leaders, ...committee.indexes])].map((it) => committee.keyOf(it));
}
