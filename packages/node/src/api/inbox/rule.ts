/** An inbox rule is a pure function from one record to the tasks that it gives a participant. */
import type { InboxAction } from "@touchmark/api";
import { equalBytes, type Id, type IdKind, idToText, type Nanos } from "@touchmark/core";
import type { Bidder } from "@touchmark/state";

/** The latest state and time. `acting` is the participant whose inbox it is. */
export type InboxContext = Bidder;

export interface Task {
  readonly action: InboxAction;
  readonly deadline: Nanos | undefined;
  readonly otherwise: string;
  /** The id of the record to act on, if it is not the one that the rule examined. */
  readonly record?: string;
}

export function task(action: InboxAction, deadline: Nanos | undefined, otherwise: string): Task {
  return { action, deadline, otherwise };
}

export function about<Kind extends IdKind>(kind: Kind, id: Id<Kind>, it: Task): Task {
  return { ...it, record: idToText(kind, id) };
}

export function isMe({ acting }: InboxContext, ...parties: readonly (Id<"acct"> | undefined)[]): boolean {
  return parties.some((it) => it !== undefined && equalBytes(it, acting));
}
