/** An inbox rule is a pure function from one record to the entries that it gives a participant. */

import type { InboxAction, OrderNotice } from "@touchmark/api";
import { equalBytes, type Id, type IdKind, idToText, type Nanos } from "@touchmark/core";
import { type Bidder, hasRole, type Participant, type Role } from "@touchmark/state";

/** The latest state and time. `acting` is the participant whose inbox it is. */
export type InboxContext = Bidder;

export interface InboxEntry {
  readonly action: InboxAction;
  readonly deadline: Nanos | undefined;
  readonly otherwise: string;
  /** The id of the record to act on, if it is not the one that the rule examined. */
  readonly record?: string;
  readonly notice?: OrderNotice;
}

export function entry(action: InboxAction, deadline: Nanos | undefined, otherwise: string): InboxEntry {
  return { action, deadline, otherwise };
}

export function about<Kind extends IdKind>(kind: Kind, id: Id<Kind>, it: InboxEntry): InboxEntry {
  return { ...it, record: idToText(kind, id) };
}

export function isMe({ acting }: InboxContext, ...parties: readonly (Id<"acct"> | undefined)[]): boolean {
  return parties.some((it) => it !== undefined && equalBytes(it, acting));
}

export const OFFER_EXPIRES = "The offer expires.";

export function isVerifiedAs({ now }: InboxContext, me: Participant, ...roles: readonly Role[]): boolean {
  return me.status === "VERIFIED" && roles.some((it) => hasRole(me, it, now));
}
