/** Only its grantor may read a session, so the holder of its key shows the record to others with a proof. */
import { proofResponse } from "@touchmark/api";
import { HEAD_KEY } from "@touchmark/client/light";
import { idSchema, tuple, type ValueOf } from "@touchmark/core";
import { keys, participants, type Session, sessions, storeKey } from "@touchmark/state";
import type { TaskClient } from "../runtime/client.ts";

export const sessionProof = tuple({ id: idSchema("sess"), head: proofResponse, entry: proofResponse });
export type SessionProof = ValueOf<typeof sessionProof>;

/** I-8: a key rotation or a suspension revokes a session without changing its record. */
export async function hasSessionEnded(client: TaskClient, record: Session): Promise<boolean> {
  const { sessionGeneration } = await client.require(participants, record.grantor);
  return record.revoked || record.generation !== sessionGeneration || client.now() > record.until;
}

/** Fetches the proofs of a key's session, for `verifySession`. Undefined unless the key belongs to a session. */
export async function proveSession(client: TaskClient, key: Uint8Array): Promise<SessionProof | undefined> {
  const use = await client.get(keys, key);
  if (use?.kind !== "session") return undefined;
  return {
    id: use.id,
    head: await client.api.proof(HEAD_KEY),
    entry: await client.api.proof(storeKey(sessions, use.id)),
  };
}

/** Verifies the proofs, and returns the session. Undefined unless they are recent, and the session has not ended. */
export async function verifySession(
  client: TaskClient,
  { id, head, entry }: SessionProof,
): Promise<Session | undefined> {
  if (entry.value === undefined) return undefined;
  const { header } = await client.light.verifyHead(head);
  // An old proof could show a session that has since been revoked.
  if (!client.light.isFresh(header.time) || entry.height < header.height) return undefined;
  await client.light.verify(storeKey(sessions, id), entry);
  const record = client.light.decode(sessions, entry.value);
  return (await hasSessionEnded(client, record)) ? undefined : record;
}
