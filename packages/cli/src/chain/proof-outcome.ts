/**
 * N-162: reports the outcome of `seal.prove`. The transaction also succeeds if the response reveals a
 * clone or tampering, so the authenticity result decides the exit code.
 */
import type { OnceOutcome } from "@touchmark/client";
import { type ChipChallenge, verifyAuthenticity } from "@touchmark/client/light";
import type { Id } from "@touchmark/core";
import { isChipRefusal } from "@touchmark/tasks/internal";
import {
  authenticityJson,
  authenticityLines,
  requireGenuine,
  scopeLines,
} from "../domains/units/authenticity-output.ts";
import { provenReader } from "../session/invocation.ts";
import { outcomeRow, printOutcome } from "../session/outcomes.ts";
import type { Session } from "../session/session.ts";

function challengeOf({ kind, code, height, isVerified, isResent }: OnceOutcome): ChipChallenge {
  // The earlier run may have scanned another item.
  if (isResent) return { kind: "failed", detail: "An earlier run of this command signed the proof" };
  if (kind !== "ok") return { kind: "failed", detail: `Transaction status: ${code ?? kind}` };
  return isVerified && height !== undefined
    ? { kind: "executed", height }
    : { kind: "failed", detail: "The transaction's outcome is not verified" };
}

/** Throws unless the result is genuine. */
export async function printProofOutcome(
  session: Session,
  seal: Id<"seal">,
  outcome: OnceOutcome,
): Promise<void> {
  const { out, isJson } = session;
  const reader = await provenReader(session);
  const authenticity = await verifyAuthenticity(reader, {
    seal,
    challenge: challengeOf(outcome),
  });

  // A refusal for another reason, such as the sender's quota, says nothing about the item. It has its own advice.
  const isUnrelated =
    outcome.kind !== "ok" && outcome.kind !== "received" && !isChipRefusal(outcome.code ?? "");
  if (isUnrelated && authenticity.result === "unverified") return await printOutcome(session, outcome);

  const { isVerified: isProven, isResent } = outcome;
  if (isJson) {
    out.record({ authenticity: authenticityJson(authenticity), ...outcomeRow(outcome), isProven, isResent });
  } else {
    const { txid, status, code, reason } = outcomeRow(outcome);
    out.note(...authenticityLines(authenticity), ...scopeLines(authenticity), "");
    const state = status === "ok" ? "recorded" : status;
    out.record({ txid, proof: isProven ? state : `${state} (not verified)`, code, reason });
  }

  requireGenuine(authenticity);
}
