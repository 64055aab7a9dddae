import type { Id } from "@touchmark/core";
import type { Participant } from "@touchmark/state";
import { shortId } from "./short-id.ts";

const HANDLE_PREFIX = "Customer ";

/** Whether a chosen name could be mistaken for a customer's handle. */
export function looksLikeHandle(name: string): boolean {
  return /^customer\W*[0-9a-z]{8}$/i.test(name);
}

/** I-16: the participant's name or, for a private person, a handle that is derived from the id. */
export function participantLabel(id: Id<"acct">, record: Participant | undefined): string {
  if (record?.name !== undefined) return record.name;
  const short = shortId("acct", id);
  return record?.registrar === undefined ? short : short.toUpperCase().replace("ACCT1", HANDLE_PREFIX);
}

/** OP-1: follows the name of a partner that is not a member. */
export const OUTSIDE_SUFFIX = " (outside the network)";
