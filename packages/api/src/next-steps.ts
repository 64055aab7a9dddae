import type { Receivable } from "@touchmark/state";
import type { Contract } from "@touchmark/state/contracts";

/** FI-10, FI-11: the participant that is paid first from a receivable, what it is owed, and who guarantees that. */
export function firstClaim({ holder, unpaid, pledge, recourse }: Receivable) {
  if (pledge === undefined) return { claimant: holder, amount: unpaid, seller: recourse };
  return { claimant: pledge.financier, amount: pledge.owed, seller: pledge.hasRecourse ? holder : undefined };
}

export interface ContractStep {
  readonly by: "provider" | "customer" | "arbiter";
  /** What happens at the contract's deadline, as a sentence. */
  readonly otherwise: string;
}

const STEPS: Readonly<Partial<Record<Contract["status"], ContractStep>>> = {
  OFFERED: { by: "customer", otherwise: "The offer expires." },
  SUSPENDED: {
    by: "customer",
    otherwise: "The period is charged, although the unit may not be used.",
  },
  ENDED: {
    by: "customer",
    otherwise: "The arbiter decides on the deposit.",
  },
  RETURNED: {
    by: "provider",
    otherwise: "The return counts as accepted, and the deposit is refunded.",
  },
};

/** The step that the contract waits for. An ACTIVE contract waits for none. */
export function nextContractStep({ status, account }: Contract): ContractStep | undefined {
  if (status !== "DISPUTED") return STEPS[status];
  const otherwise = `The deposit goes to the ${account?.returnedAt === undefined ? "provider" : "customer"}.`;
  return { by: "arbiter", otherwise };
}
