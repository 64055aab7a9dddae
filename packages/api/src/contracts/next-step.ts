import { type Contract, hasOpenDispute } from "@touchmark/state/contracts";

export interface ContractStep {
  readonly by: "provider" | "customer" | "arbiter";
  readonly action: "accept" | "fund" | "return" | "close" | "rule";
  /** What happens at the contract's deadline, as a sentence. */
  readonly otherwise: string;
}

const STEPS: Readonly<Partial<Record<Contract["status"], ContractStep>>> = {
  OFFERED: { by: "customer", action: "accept", otherwise: "The offer expires." },
  SUSPENDED: {
    by: "customer",
    action: "fund",
    otherwise: "The period is charged, although the unit may not be used.",
  },
  ENDED: { by: "customer", action: "return", otherwise: "The arbiter decides on the deposit." },
  RETURNED: {
    by: "provider",
    action: "close",
    otherwise: "The return counts as accepted, and the deposit is refunded.",
  },
};

/** The result of a dispute without a ruling, as a clause. `isFinal` means that the dispute ends the contract. */
export function contractOutcomeWithoutRuling({ account }: Contract, isFinal: boolean): string {
  if (!isFinal) return "the provider gets the held charges, and the contract continues";

  const deposit = account?.returnedAt === undefined ? "provider" : "customer";
  return `the provider gets any held charges and arrears, and the deposit goes to the ${deposit}`;
}

/** What happens at the deadline of the open dispute, as sentences. Undefined if there is none. */
export function contractDisputeDefault(contract: Contract): string | undefined {
  const { status, dispute } = contract;
  if (dispute?.until === undefined) return undefined;

  const outcome = contractOutcomeWithoutRuling(contract, status === "DISPUTED");
  return dispute.hasBackup
    ? `Without a ruling, a backup arbiter takes over. If it does not rule either, ${outcome}.`
    : `Without a ruling, ${outcome}.`;
}

/** The step that the contract's status waits for. An ACTIVE contract waits for none. */
export function nextContractStep(contract: Contract): ContractStep | undefined {
  const { status } = contract;
  if (status === "RETURNED" && hasOpenDispute(contract)) {
    return {
      by: "provider",
      action: "close",
      otherwise: "The review is extended, until the open dispute has ended.",
    };
  }
  const otherwise = contractDisputeDefault(contract);
  if (status === "DISPUTED" && otherwise !== undefined) return { by: "arbiter", action: "rule", otherwise };
  return STEPS[status];
}
