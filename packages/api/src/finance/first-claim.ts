import type { Receivable } from "@touchmark/state";

/** FI-10, FI-11: the participant that is paid first from a receivable, what it is owed, and who guarantees that. */
export function firstClaim({ holder, unpaid, pledge, recourse }: Receivable) {
  if (pledge === undefined) return { claimant: holder, amount: unpaid, seller: recourse };
  return { claimant: pledge.financier, amount: pledge.owed, seller: pledge.hasRecourse ? holder : undefined };
}
