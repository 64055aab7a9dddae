/** Finds an order by name, and explains why an action does not apply to it. */

import { InputError, type Suggestion } from "@touchmark/client";
import { shortId } from "@touchmark/client/text";
import { equalBytes, type Id, idToText } from "@touchmark/core";
import {
  canTakeStep,
  currentArbiter,
  namedParties,
  type Order,
  type OrderAction,
  type OrderRole,
  type OrderStep,
  orderOutcomes,
  orders,
  rolesFor,
  stepsOf,
} from "@touchmark/state";
import type { ResultKinds } from "../../declarations/output-kinds.ts";
import { stateText } from "../../declarations/state-rule.ts";
import { field } from "../../fields/field.ts";
import type { RecordOptions } from "../../fields/records.ts";
import { candidates, participantName, preferring, resolve } from "../../records/names.ts";
import type { TaskClient } from "../../runtime/client.ts";
import type { Field } from "../../runtime/field.ts";
import { withProvenState } from "../../runtime/proven-state.ts";
import { suggest } from "../../runtime/task-runner.ts";
import { orderState } from "./states.ts";

export const ORDER_PARTIES = ["buyer", "maker", "inspector", "carrier", "arbiter"] as const;
export type OrderParty = (typeof ORDER_PARTIES)[number];
type Role = OrderParty | OrderRole;

/** The part that a participant has in an order. The parties are distinct (A-2). A backup arbiter is an arbiter. */
export function partyIn(order: Order, id: Id<"acct"> | undefined): OrderParty | undefined {
  if (id === undefined || !namedParties(order).some((it) => equalBytes(it, id))) return undefined;
  return ORDER_PARTIES.find((it) => order.terms[it] && equalBytes(order.terms[it], id)) ?? "arbiter";
}

/** A-19: the actions that are possible now, as far as the caller can read. */
function readSteps(client: TaskClient, order: Order): Promise<readonly OrderStep[]> {
  return withProvenState(client, (state) => stepsOf(state, order), { isDenialAbsent: true });
}

/** Whether the caller can take one of the actions now. */
export async function canAct(
  client: TaskClient,
  order: Order,
  ...actions: readonly OrderAction[]
): Promise<boolean> {
  const steps = await readSteps(client, order);
  const me = await client.me();
  return actions.some((it) => canTakeStep(steps, it, me));
}

/** Like `partyIn` for the caller, which can also be the financier. */
async function roleIn(client: TaskClient, order: Order): Promise<Role | undefined> {
  const me = await client.me();
  const isMine = ({ by }: OrderStep) => by !== "unknown" && equalBytes(by, me);
  return partyIn(order, me) ?? (await readSteps(client, order)).find(isMine)?.role;
}

/** Each action completes the sentence "You can ...". */
const ACTION_TEXTS: Readonly<Record<OrderAction, string>> = {
  accept: "accept the order",
  decline: "reject the order",
  withdraw: "cancel the order",
  make: "make the units",
  ship: "ship the order",
  rule: "rule on the dispute",
  approveRuling: "approve the ruling",
  confirm: "confirm the order",
  deliver: "deliver the units",
  receive: "receive the units",
  dispute: "open a dispute",
  giveEvidence: "give evidence",
  amend: "propose new terms",
  cancel: "propose to cancel",
  settle: "propose a settlement",
};

/** Reads an order in which the caller has one of these roles. */
export async function requireOwnOrder(
  client: TaskClient,
  id: Id<"ordr">,
  roles: readonly Role[],
): Promise<Order> {
  const order = await client.require(orders, id);
  const role = await roleIn(client, order);
  if (roles.some((it) => it === role)) return order;
  const step = await suggestedStep(client, order);
  const isOwnStep = step !== undefined && equalBytes(step.by, await client.me());
  const names = await Promise.all(
    roles
      .flatMap((it) => (it === "financier" ? [] : (order.terms[it] ?? [])))
      .map((it) => participantName(client, it)),
  );
  throw new InputError(
    `you are not the ${roles.join(" or ")} of order ${shortId("ordr", id)}${role === undefined ? "" : `, but its ${role}`}`,
    names.length === 0 ? "The order names none." : `Only ${names.join(" or ")} can do this.`,
    "NOT_YOURS",
    { fix: isOwnStep ? suggest(step.task, idToText("ordr", id)) : undefined },
  );
}

/** Reads an order on which the caller can take one of the actions now. An error names the first action. */
export async function requireOrderFor(
  client: TaskClient,
  id: Id<"ordr">,
  ...actions: readonly [OrderAction, ...OrderAction[]]
): Promise<Order> {
  const order = await client.require(orders, id);
  if (await canAct(client, order, ...actions)) return order;

  const [action] = actions;
  if (action === "rule" && order.status === "DISPUTED") {
    throw new InputError(
      `you are not the current arbiter of order ${shortId("ordr", id)}`,
      `Only ${await participantName(client, currentArbiter(order))} can do this.`,
      "NOT_YOURS",
    );
  }

  // A financier is not known as one before the order can be disputed.
  const isParty = partyIn(order, await client.me()) !== undefined;
  if (isParty || !rolesFor(action).includes("financier")) {
    await requireOwnOrder(client, id, rolesFor(action));
  }

  const status = stateText(orderState.of(order));
  const message = `order ${shortId("ordr", id)} is ${status}, so you cannot ${ACTION_TEXTS[action]}`;
  if (action === "withdraw" && (await canAct(client, order, "cancel"))) {
    throw new InputError(message, "The maker must now agree to a cancellation.", "WRONG_STATUS", {
      fix: suggest("order.propose", idToText("ordr", id), { isCancellation: "true" }),
    });
  }

  const own = actionsOf(await readSteps(client, order), await client.me());
  const step = await suggestedStep(client, order);
  throw new InputError(message, own === "" ? "" : `You can ${own}.`, "WRONG_STATUS", {
    fix: step === undefined ? suggestShowOrder(id) : await suggestForOrder(client, step.task, id, step.by),
  });
}

/** For example "receive the units, open a dispute or propose a settlement". */
export function actionsOf(steps: readonly OrderStep[], who: OrderStep["by"]): string {
  const isTheirs = ({ by }: OrderStep) =>
    by === "unknown" || who === "unknown" ? by === who : equalBytes(by, who);
  const texts = steps.filter(isTheirs).map((it) => ACTION_TEXTS[it.action]);
  return new Intl.ListFormat("en-GB", { type: "disjunction" }).format(texts);
}

export function suggestShowOrder(id: Id<"ordr">): Suggestion {
  return suggest("order.show", idToText("ordr", id));
}

/** Suggests a task on an order, and names the participant that must run it unless that is the caller. */
export async function suggestForOrder(
  client: TaskClient,
  name: string,
  id: Id<"ordr">,
  party: Id<"acct"> | undefined,
): Promise<Suggestion> {
  const isOther = party !== undefined && !equalBytes(party, await client.me());
  return {
    ...suggest(name, idToText("ordr", id)),
    by: isOther ? await participantName(client, party) : undefined,
  };
}

/** Reports an order's id and status, and suggests its next step. */
export async function orderReport(client: TaskClient, id: Id<"ordr">, message: string) {
  const order = await client.require(orders, id);
  const step = await suggestedStep(client, order);
  const outcome = order.terms.paymentTerms && (await client.get(orderOutcomes, id));
  const invoice =
    outcome?.kind === "settled" ? outcome.invoice && idToText("inv", outcome.invoice) : undefined;
  return {
    message: invoice === undefined ? message : `${message} The maker's share is now owed under an invoice.`,
    order: id,
    status: order.status,
    invoice,
    next: [
      ...(step === undefined ? [] : [await suggestForOrder(client, step.task, id, step.by)]),
      ...(invoice === undefined ? [] : [suggest("finance.invoice.show", invoice)]),
      suggestShowOrder(id),
    ],
  };
}

/** The task that moves an order forward. */
export interface SuggestedStep {
  readonly by: Id<"acct">;
  /** The name of the task, which takes the order. */
  readonly task: string;
}

const ACTION_TASKS: Partial<Readonly<Record<OrderAction, string>>> = {
  accept: "order.accept",
  ship: "order.ship",
  rule: "dispute.rule.order",
  approveRuling: "order.approve",
  confirm: "order.receive",
  deliver: "order.deliver",
  receive: "order.receive",
};

function taskFor({ jobs, purchase }: Order, action: OrderAction): string | undefined {
  if (action !== "make") return ACTION_TASKS[action];
  if (jobs.length > 0) return "production.job.finish";
  return purchase === undefined ? "production.job.start" : "order.mark-made";
}

/**
 * The task that moves an order forward, and who runs it. Undefined if the order has ended, or only waits for its
 * deadline.
 */
export async function suggestedStep(client: TaskClient, order: Order): Promise<SuggestedStep | undefined> {
  const [first] = await readSteps(client, order);
  if (first === undefined || first.by === "unknown") return undefined;
  const { action, by } = first;
  // A-6: the buyer's confirmation can be a proposal, which the maker answers.
  if (action === "confirm" && order.proposal !== undefined && equalBytes(order.proposal.by, by)) {
    return { by: order.terms.maker, task: "order.approve" };
  }
  const task = taskFor(order, action);
  return task === undefined ? undefined : { by, task };
}

/** Takes an order on which the viewer can take one of the actions now. `where` adds a condition. */
export function orderField(
  actions: readonly OrderAction[],
  { where = () => true, ...options }: RecordOptions<"ordr", Order> = {},
): Field<Id<"ordr">> {
  return ownOrderField([...new Set(actions.flatMap(rolesFor))], {
    ...options,
    where: async (order, viewer, id) =>
      (await canAct(viewer.client, order, ...actions)) && (await where(order, viewer, id)),
  });
}

/** Takes an order. A name is looked up among the orders in which the user has one of the roles. */
export function ownOrderField(
  roles: readonly Role[],
  options: RecordOptions<"ordr", Order>,
): Field<Id<"ordr">> {
  return field.record(orders, {
    ...options,
    find(text, { client }, fits) {
      const isOwn = async (order: Order, id: Id<"ordr">) => {
        const role = await roleIn(client, order);
        return role !== undefined && roles.includes(role) && (await fits(order, id));
      };
      const that = `with you as its ${roles.includes("inspector") ? "party" : roles.join(" or ")}`;
      const isOpen = async (order: Order, id: Id<"ordr">) =>
        order.until !== undefined && (await isOwn(order, id));
      return preferring(resolve(client, orders, text, { where: isOpen }), () =>
        resolve(client, orders, text, { where: isOwn, that }),
      ).catch(async (error: unknown) => {
        if (error instanceof InputError && error.code === "NOT_FOUND") {
          await rejectOtherRole(client, text, roles);
        }
        throw error;
      });
    },
  });
}

/** Throws NOT_YOURS if the user is a party to orders with this name, but never has one of the roles. */
async function rejectOtherRole(client: TaskClient, name: string, roles: readonly Role[]): Promise<void> {
  const me = await client.me();
  const own = (await candidates(client, orders, name)).filter((it) => partyIn(it.record, me) !== undefined);
  const order = own.find((it) => it.record.until !== undefined) ?? own[0];
  if (order !== undefined && !own.some(({ record }) => roles.some((it) => it === partyIn(record, me)))) {
    await requireOwnOrder(client, order.id, roles);
  }
}

export function orderOutput<T extends { readonly report: Awaited<ReturnType<typeof orderReport>> }>(
  out: ResultKinds<T>,
) {
  return {
    order: out.id("Order", "ordr", (it) => it.report.order),
    status: out.text("Status", (it) => it.report.status),
    invoice: out.optional.text("Invoice", (it) => it.report.invoice),
  };
}
