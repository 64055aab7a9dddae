/** The form in which each domain lists its deadlines, and the hostile records that it allows. */
import type { InboxAction, InboxGroup } from "@touchmark/api";
import { ID_BYTES, type Id, type IdKind, must, type Nanos, toId } from "@touchmark/core";
import type { Keyspace } from "@touchmark/state";
import { digestOf } from "../../../packages/state/test/support/parties.ts";
import { Scene } from "../inbox-scene.ts";

type DeadlineCase = {
  readonly story: string;
  /** The text of the row before which the story stops. */
  readonly stopAt: string | undefined;
  /** The time that passes after that. */
  readonly wait?: bigint;
  readonly who: string;
  readonly group: InboxGroup;
  /** Other members cannot file a record like this one, so it must be in the first response. */
  readonly isOnFirstPage: boolean;
};

function caseIn(group: InboxGroup, isOnFirstPage: boolean) {
  return (who: string, story: string, stopAt?: string): DeadlineCase => ({
    who,
    story,
    stopAt,
    group,
    isOnFirstPage,
  });
}

export const signed = caseIn("own", true);
export const unsigned = caseIn("own", false);
export const dispute = caseIn("disputes", false);
export const warning = caseIn("warnings", true);
export const recovery = caseIn("recovery", true);
export const vote = caseIn("other", true);

export const NO_DEADLINE = "It has no deadline.";
export const OPPORTUNITY = "Ignoring it costs only an opportunity.";
export const DUE_DATE = "Its deadline is the due date of an order in production, as for order.make.";

type Classification =
  readonly [DeadlineCase, ...DeadlineCase[]] | typeof NO_DEADLINE | typeof OPPORTUNITY | typeof DUE_DATE;

/** For each inbox action, either the stories in which its deadline can cost a party, or why it needs none. */
export type Deadlines<Action extends InboxAction> = Readonly<Record<Action, Classification>>;

export const VICTIM = toId("acct", digestOf("victim").slice(0, ID_BYTES));

export interface Template {
  readonly kind: IdKind;
  readonly space: unknown;
  recordUntil(until: Nanos): unknown;
}

/** A record of a story, changed so that it names the victim. */
export function template<Kind extends IdKind, V>(
  kind: Kind,
  space: Keyspace<Id<Kind>, V>,
  [story, stopAt, label]: readonly [string, string, string],
  change: (record: V, until: Nanos) => Partial<V>,
): Template {
  const scene = new Scene(story, stopAt);
  const record = must(scene.setup.ledger.view.get(space, scene.id(kind, label)), label);
  return { kind, space, recordUntil: (until) => ({ ...record, ...change(record, until) }) };
}
