import type { Contest } from "@touchmark/state";
import type { NextStep } from "../declaration/next-step.ts";

/** The ledger deletes a contest when it ends, so every contest has a next step. Its arbiter may not be drawn yet. */
export function nextContestStep(contest: Contest): NextStep<"loser" | "arbiter", "appeal" | "resolve"> {
  const { ruling, appeal, isReassigned, until } = contest;
  if (ruling !== undefined && appeal === undefined) {
    return { by: "loser", action: "appeal", until, otherwise: "The ruling takes effect." };
  }

  const sequel = isReassigned ? "ends" : "passes to another arbiter, if there is one";
  return { by: "arbiter", action: "resolve", until, otherwise: `Without a decision, the contest ${sequel}.` };
}
