/** One rule for each kind of record gives the state that lists, pages, documents and the CLI show. */
import { MILLISECOND, Nanos } from "@touchmark/core";
import type { Entity } from "@touchmark/state";
import type { TaskClient } from "../runtime/client.ts";
import type { Badge, Badges } from "./output.ts";

export interface ShownState<Status extends string = string> {
  /** The code that JSON and CSV have. */
  readonly status: Status;
  readonly badge: Badge;
  /** The badge says more than the code, for example that a confirmed order is overdue. */
  readonly isException?: boolean;
}

export interface StateRule<V = unknown, Status extends string = string> {
  readonly entity: Pick<Entity, "path">;
  readonly badges: Badges<Status>;
  /** The state that follows from the record and the current time. */
  of(record: V): ShownState<Status>;
  /** Replaces `of` for a kind whose state also depends on other records. Some kinds need the record's id. */
  read?(client: TaskClient, record: V, id?: string): Promise<ShownState>;
}

interface Declaration<V, Status extends string> extends Pick<StateRule<V, Status>, "badges" | "read"> {
  status(record: V): NoInfer<Status>;
  exception?(record: V, now: Nanos): Badge | undefined;
  /** Other words for the same status. */
  synonym?(record: V): Badge | undefined;
}

export function shownState<Status extends string>(
  badges: Badges<Status>,
  status: NoInfer<Status>,
  exception?: Badge,
): ShownState<Status> {
  return { status, badge: exception ?? badges[status], isException: exception !== undefined };
}

export function stateRule<K, V, Status extends string>(
  entity: Entity<K, V>,
  { status, exception, synonym, ...rule }: Declaration<NoInfer<V>, Status>,
): StateRule<V, Status> {
  const of = (record: V): ShownState<Status> => {
    const now = Nanos.of(BigInt(Date.now()) * MILLISECOND);
    const state = shownState(rule.badges, status(record), exception?.(record, now));
    return state.isException ? state : { ...state, badge: synonym?.(record) ?? state.badge };
  };
  return { ...rule, entity, of };
}

/** The rule of a kind whose state is its field `status`. */
export function statusRule<K, V extends { readonly status: string }>(
  entity: Entity<K, V>,
  badges: Badges<NoInfer<V>["status"]>,
): StateRule<V, V["status"]> {
  return stateRule<K, V, V["status"]>(entity, { badges, status: (it) => it.status });
}

/** For a terminal, such as "CONFIRMED (overdue)". It starts with the code, because filters accept codes. */
export function stateText({ status, badge: [label], isException }: ShownState): string {
  return isException ? `${status} (${label.toLowerCase()})` : status;
}
