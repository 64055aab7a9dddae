import { Amount } from "@touchmark/core";
import type { Receivable } from "@touchmark/state";

/** FI-10, FI-11: the participant that is paid first from a receivable, what it is owed, and who guarantees how much. */
export function firstClaim({ holder, amount, paid, unpaid, pledge, recourse }: Receivable) {
  if (pledge === undefined) {
    const guaranteed = Amount.of(Math.max(0, amount - paid));
    return { claimant: holder, amount: unpaid, guaranteed, seller: guaranteed > 0 ? recourse : undefined };
  }
  const { financier: claimant, owed, hasRecourse } = pledge;
  return { claimant, amount: owed, guaranteed: owed, seller: hasRecourse ? holder : undefined };
}
