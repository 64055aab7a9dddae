/** P-20: what hosts need to test an election. */
import { View } from "@touchmark/core";
import { type Election, type Electorate, readOnlyElectorate } from "./committee.ts";

const SAMPLED_VIEWS = 64;
/** An election may take this many times as long as round robin to reach a correct leader. */
const SLOWDOWN_MAX = 32;

/** The most consecutive views that are needed for f + 1 different leaders, one of which must be correct. */
export function viewsToCorrectLeader(election: Election, electorate: Electorate): number {
  const leaders: number[] = [];
  let longest = 0;
  for (let first = 0; first < SAMPLED_VIEWS; first++) {
    const seen = new Set<number | undefined>();
    for (let view = first; seen.size <= electorate.f; view++) {
      if (view - first === SLOWDOWN_MAX * (electorate.f + 1)) return Number.POSITIVE_INFINITY;
      leaders[view] ??= election(electorate, view);
      seen.add(leaders[view]);
      longest = Math.max(longest, view - first + 1);
    }
  }
  return longest;
}

function defectOf(election: Election, electorate: Electorate): string | undefined {
  const { n, f } = electorate;
  const views = [...Array.from({ length: SAMPLED_VIEWS }, (_, view) => view), View.max];
  const results = views.map((view) => ({ view, leader: election(electorate, view) }));

  const invalid = results.find(({ leader }) => !Number.isInteger(leader) || leader < 0 || leader >= n);
  if (invalid !== undefined) {
    return `returned ${invalid.leader} for view ${invalid.view}. It must return an index from 0 to ${n - 1}`;
  }

  // The reverse order exposes an election that counts its calls.
  const changed = results.findLast(({ view, leader }) => election(electorate, view) !== leader);
  if (changed !== undefined) {
    return `returned two different leaders for view ${changed.view}. It must depend only on its arguments`;
  }

  if (Number.isFinite(viewsToCorrectLeader(election, electorate))) return undefined;
  return `chose fewer than ${f + 1} different leaders in ${SLOWDOWN_MAX * (f + 1)} consecutive views. It must rotate, so that a faulty leader is replaced`;
}

/** Describes how the election breaks its contract for these validators, if a sample of views shows it. */
export function findElectionDefect(election: Election, electorate: Electorate): string | undefined {
  const subject = `in epoch ${electorate.epoch} with ${electorate.n} validators, the leader election`;
  try {
    const defect = defectOf(election, readOnlyElectorate(electorate));
    return defect && `${subject} ${defect}`;
  } catch (error) {
    return `${subject} threw ${error}`;
  }
}
