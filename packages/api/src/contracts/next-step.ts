import type { Contract } from "@touchmark/state/contracts";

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
