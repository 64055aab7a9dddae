/** N-262: the session that a browser uses for daily work, and the steps that it may sign. */
import { type Id, MINUTE } from "@touchmark/core";
import { type Op, participants, type Session } from "@touchmark/state";
import type { WorkflowClient } from "./client.ts";
import { operationNamed } from "./scopes.ts";

/**
 * No spending limit bounds an operation that gives away or destroys a design, unit, lot or file, that rules on
 * a dispute or that certifies. Those are left out, so they need the participant's key.
 */
export const DAILY_OPERATIONS: Readonly<Record<string, readonly string[]>> = {
  design: ["claim", "register", "revise", "reprice", "addRepresentation", "approveRemix", "accept"],
  kit: ["publish", "reprice"],
  licence: ["grant", "take"],
  file: ["register", "attach", "grant", "revoke", "restrict", "setFee", "request", "challenge"],
  offer: ["publish", "withdraw", "take"],
  order: [
    "place",
    "accept",
    "decline",
    "withdraw",
    "ship",
    "deliver",
    "confirm",
    "dispute",
    "note",
    "useLicence",
  ],
  rfq: ["publish", "bid", "commit", "reveal", "choose", "cancel"],
  job: ["open", "produce", "inspect", "close"],
  lot: ["register", "split", "merge", "accept"],
  unit: ["accept", "install", "note"],
  seal: ["provision", "bind", "prove", "attest", "reportClone"],
  pay: ["transfer"],
};

export function dailyOperationNames(): readonly string[] {
  return Object.entries(DAILY_OPERATIONS).flatMap(([noun, verbs]) => verbs.map((verb) => `${noun}.${verb}`));
}

/** A transaction must reach a block before the session ends, because nodes reject the key after that. */
const SIGNING_MARGIN_MINUTES = 2n;

export type SessionStatus = "active" | "expired" | "revoked";

export interface SessionState {
  readonly id: Id<"sess">;
  readonly record: Session;
  readonly status: SessionStatus;
}

/** I-8: a key rotation or a suspension revokes a session without changing its record. */
export async function sessionState(
  client: WorkflowClient,
  id: Id<"sess">,
  record: Session,
): Promise<SessionState> {
  if (client.now() + SIGNING_MARGIN_MINUTES * MINUTE > record.until) return { id, record, status: "expired" };
  const { sessionGeneration } = await client.require(participants, record.grantor);
  const isCurrent = !record.revoked && record.generation === sessionGeneration;
  return { id, record, status: isCurrent ? "active" : "revoked" };
}

/** Whether the scope lists every operation. The ledger alone knows what they spend (N-260). */
export function sessionCovers({ record, status }: SessionState, ops: readonly Op[]): boolean {
  return status === "active" && ops.every(({ kind }) => record.ops.includes(operationNamed(kind)));
}
