/** Describes validators and view changes in the same words in commands and pages. */
import { bytesToHex } from "@touchmark/core";
import type { NamedValidator, Overview, OverviewValidator, ViewChange } from "./node.ts";

const CAUSES: Readonly<Record<string, string>> = {
  "P-5 TIMER": "No block arrived in time",
  "P-5 CLAIMS": "Other validators had already left the view",
  "P-8 SLOW LEADER": "The leader repeatedly delayed transactions",
  "P-12 COMPLAINTS": "Other validators complained about the leader",
};

/** A consensus fork can have reasons of its own. */
export function viewChangeCause({ reason }: ViewChange): string {
  return CAUSES[reason] ?? reason;
}

export function validatorName({ key, name }: NamedValidator): string {
  return name ?? bytesToHex(key);
}

export function validatorNames(validators: readonly NamedValidator[]): string {
  return validators
    .map(validatorName)
    .sort((a, b) => a.localeCompare(b))
    .join(", ");
}

/** The ledger's status ACTIVE would suggest that the validator runs, which the ledger cannot know. */
export function membershipOf(status: string): string {
  return status === "ACTIVE" ? "MEMBER" : status;
}

const VOTING_TEXTS = { VOTING: "yes", NOT_VOTING: "no", UNKNOWN: "unknown" } as const;

export function votingText(voting: NonNullable<OverviewValidator["voting"]>): string {
  return VOTING_TEXTS[voting];
}

interface VotingSummary {
  readonly level: "healthy" | "unknown" | "degraded" | "stopped";
  readonly text: string;
}

/** N-1012: undefined for a caller that sees only the membership. */
export function votingSummary({ validators }: Pick<Overview, "validators">): VotingSummary | undefined {
  const set = validators.filter((it) => it.voting !== undefined);
  if (set.length === 0) return undefined;

  const total = set.length;
  const absent = set.filter((it) => it.voting === "NOT_VOTING");
  const names = absent.length === 0 ? "" : ` Not voting: ${validatorNames(absent)}.`;
  if (set.some((it) => it.voting === "UNKNOWN")) {
    const text = `This node receives no votes, and its peers have not reported on every validator. Ask a validator's node.${names}`;
    return { level: "unknown", text };
  }

  // C-2: the chain needs all validators except the number of faults that it tolerates.
  const needed = total - Math.floor((total - 1) / 3);
  const voting = total - absent.length;
  const counts = `${voting} of ${total} validators vote. The chain needs ${needed}`;
  if (voting < needed) return { level: "stopped", text: `${counts}, so it has lost its quorum.${names}` };
  return { level: voting < total ? "degraded" : "healthy", text: `${counts}.${names}` };
}
