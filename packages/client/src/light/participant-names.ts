import { equalBytes, type Hasher, type Id } from "@touchmark/core";
import { type Keyspace, nameKey, type Participant, participantNames, participants } from "@touchmark/state";
import { looksLikeHandle, participantLabel } from "../text/participant-label.ts";
import { shortId } from "../text/short-id.ts";

/** Words of printable ASCII characters, with single spaces between them. */
const PLAIN_NAME = /^[!-~]+(?: [!-~]+)*$/;

/** I-14: a participant's name for display. The short id follows a name that is shared, or that could imitate another. */
export async function provenName(
  chain: { readonly hasher: Hasher },
  get: <K, V>(space: Keyspace<K, V>, key: K) => Promise<V | undefined>,
  id: Id<"acct">,
): Promise<string> {
  const record = await get(participants, id);
  if (record?.name === undefined) return participantLabel(id, record);
  const holders = await get(participantNames, nameKey(chain, record.name));
  const isUnique = holders?.count === 1 && equalBytes(holders.first, id);
  const isClear = PLAIN_NAME.test(record.name) && !looksLikeHandle(record.name);
  return isUnique && isClear ? record.name : `${record.name} (${shortId("acct", id)})`;
}

/** A passport has this in place of a private person's name, handle and id. */
export const PRIVATE_CUSTOMER = "a private customer";

/** Whether the participant was admitted as a customer, and never verified. */
export function isPrivatePerson({ status, suspendedFrom, memberSince }: Participant): boolean {
  return status === "CLOSED" ? memberSince === undefined : (suspendedFrom ?? status) === "ADMITTED";
}
