/** The session that a browser uses for daily work, and the steps that it may sign. */
import { equalBytes, type Id, idToText, MINUTE } from "@touchmark/core";
import { keys, type Op, type Session, sessions } from "@touchmark/state";
import { findRelated } from "../../records/related.ts";
import { hasSessionEnded } from "../../records/session-proofs.ts";
import type { TaskClient } from "../../runtime/client.ts";
import { operationNamed } from "./scopes.ts";

/** A transaction must reach a block before the session ends, because nodes reject the key after that. */
const SIGNING_MARGIN_MINUTES = 2n;

/** An ending session is still valid on the ledger, but is too close to its expiry to sign with. */
type SessionStatus = "active" | "ending" | "ended";

export interface SessionState {
  readonly id: Id<"sess">;
  readonly record: Session;
  readonly status: SessionStatus;
}

async function sessionState(client: TaskClient, id: Id<"sess">, record: Session): Promise<SessionState> {
  if (await hasSessionEnded(client, record)) return { id, record, status: "ended" };
  const left = record.until - client.now();
  return { id, record, status: left < SIGNING_MARGIN_MINUTES * MINUTE ? "ending" : "active" };
}

/** The proven state of the session that has this key. */
export async function sessionOfKey(client: TaskClient, key: Uint8Array): Promise<SessionState | undefined> {
  const holder = await client.get(keys, key);
  if (holder?.kind !== "session") return undefined;
  return await sessionState(client, holder.id, await client.require(sessions, holder.id));
}

/** The caller's sessions that have not ended, each proven. A node can still omit some. */
export async function activeSessions(client: TaskClient): Promise<readonly SessionState[]> {
  const me = await client.me();
  const isOpen = (it: Session) => equalBytes(it.grantor, me) && !it.revoked;
  const found = await findRelated(client, sessions, idToText("acct", me), isOpen);
  const states = await Promise.all(found.map(({ id, record }) => sessionState(client, id, record)));
  return states.filter((it) => it.status === "active" || it.status === "ending");
}

/** Whether the scope lists every operation. The ledger alone knows what they spend. */
export function sessionCovers({ id, record, status }: SessionState, ops: readonly Op[]): boolean {
  // L-8: a session can always revoke itself.
  const isCovered = (it: Op) =>
    it.kind === "session.revoke" ? equalBytes(it.session, id) : record.ops.includes(operationNamed(it.kind));
  return status === "active" && ops.every(isCovered);
}
