/** Finds an order by name, and explains why an action does not apply to it. */

import { InputError, type Suggestion } from "@touchmark/client";
import { shortId } from "@touchmark/client/text";
import { equalBytes, type Id, idToText } from "@touchmark/core";
import { type Order, orderOutcomes, orders, type Terms } from "@touchmark/state";
import { field } from "../fields/field.ts";
import type { RecordOptions } from "../fields/records.ts";
import type { ResultKinds } from "../reads/output-kinds.ts";
import { candidates, participantName, preferring, resolve } from "../records/names.ts";
import type { TaskClient } from "../runtime/client.ts";
import type { Field } from "../runtime/field.ts";
import { suggest } from "../runtime/task.ts";

export type OrderParty = keyof Pick<
  Terms,
  "buyer" | "maker" | "inspector" | "carrier" | "arbiter" | "backupArbiter"
>;

/** Who may take an action, and in which statuses. */
export interface OrderAction {
  readonly by: readonly OrderParty[];
  readonly in: readonly Order["status"][];
}

export const ORDER_PARTIES = ["buyer", "maker", "inspector", "carrier", "arbiter", "backupArbiter"] as const;
const OPEN = ["PLACED", "ACCEPTED", "MAKING", "READY", "SHIPPED", "DELIVERED", "DISPUTED", "RULED"] as const;
const RUNNING = ["ACCEPTED", "MAKING", "READY", "SHIPPED", "DELIVERED", "DISPUTED", "RULED"] as const;

export const ORDER_ACTIONS = {
  accept: { by: ["maker"], in: ["PLACED"] },
  reject: { by: ["maker"], in: ["PLACED"] },
  cancel: { by: ["buyer"], in: ["PLACED"] },
  leave: { by: ["maker"], in: ["ACCEPTED"] },
  assemble: { by: ["maker"], in: ["MAKING", "READY"] },
  ship: { by: ["maker"], in: ["READY"] },
  deliver: { by: ["carrier"], in: ["SHIPPED", "DISPUTED"] },
  receive: { by: ["buyer"], in: ["SHIPPED", "DELIVERED"] },
  confirm: { by: ["buyer"], in: ["DELIVERED"] },
  dispute: { by: ["buyer"], in: ["DELIVERED"] },
  rule: { by: ["arbiter", "backupArbiter"], in: ["DISPUTED"] },
  propose: { by: ["buyer", "maker"], in: RUNNING },
  approve: { by: ["buyer", "maker"], in: RUNNING },
  note: { by: ORDER_PARTIES, in: OPEN },
} as const satisfies Readonly<Record<string, OrderAction>>;

/** The part that a participant has in an order. The parties are distinct (A-2). */
export function partyIn(order: Order, id: Id<"acct"> | undefined): OrderParty | undefined {
  return id && ORDER_PARTIES.find((it) => isParty(order, id, [it]));
}

function isParty({ terms }: Order, id: Id<"acct">, parties: readonly OrderParty[]): boolean {
  return parties.some((name) => terms[name] !== undefined && equalBytes(terms[name], id));
}

export function partyText(parties: readonly OrderParty[]): string {
  return parties.map((it) => (it === "backupArbiter" ? "backup arbiter" : it)).join(" or ");
}

/** Reads an order in which the caller is one of these parties. */
export async function requireOwnOrder(
  client: TaskClient,
  id: Id<"ordr">,
  parties: readonly OrderParty[],
): Promise<Order> {
  const order = await client.require(orders, id);
  const me = await client.me();
  if (isParty(order, me, parties)) return order;
  const role = ORDER_PARTIES.find((it) => isParty(order, me, [it]));
  const step = nextOrderStep(order);
  const names = await Promise.all(
    parties.flatMap((it) => order.terms[it] ?? []).map((it) => participantName(client, it)),
  );
  throw new InputError(
    `you are not the ${partyText(parties)} of order ${shortId("ordr", id)}${role === undefined ? "" : `, but its ${partyText([role])}`}`,
    names.length === 0 ? "The order names none." : `Only ${names.join(" or ")} can do this.`,
    "NOT_YOURS",
    { fix: step !== undefined && step.by === role ? suggest(step.task, idToText("ordr", id)) : undefined },
  );
}

export async function requireOrderFor(
  client: TaskClient,
  id: Id<"ordr">,
  action: OrderAction,
): Promise<Order> {
  const order = await requireOwnOrder(client, id, action.by);
  if (action.in.includes(order.status)) return order;
  const step = nextOrderStep(order);
  const message = `order ${shortId("ordr", id)} is ${order.status}, not ${action.in.join(" or ")}`;
  if (step !== undefined && action === ORDER_ACTIONS.cancel)
    throw new InputError(message, "The maker must now agree to a cancellation.", "WRONG_STATUS", {
      fix: suggest("order.propose", idToText("ordr", id), { isCancellation: "true" }),
    });
  throw new InputError(message, "", "WRONG_STATUS", {
    fix:
      step === undefined
        ? suggestShowOrder(id)
        : await suggestForOrder(client, step.task, id, order.terms[step.by]),
  });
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
  const step = nextOrderStep(order);
  const outcome = order.terms.paymentTerms && (await client.get(orderOutcomes, id));
  const invoice =
    outcome?.kind === "settled" ? outcome.invoice && idToText("inv", outcome.invoice) : undefined;
  return {
    message: invoice === undefined ? message : `${message} The maker's share is now owed under an invoice.`,
    order: id,
    status: order.status,
    invoice,
    next: [
      ...(step === undefined ? [] : [await suggestForOrder(client, step.task, id, order.terms[step.by])]),
      ...(invoice === undefined ? [] : [suggest("finance.invoice.show", invoice)]),
      suggestShowOrder(id),
    ],
  };
}

export interface OrderStep {
  readonly by: OrderParty;
  /** The name of the task, which takes the order. */
  readonly task: string;
  /** What the ledger does when the order's deadline passes. */
  readonly otherwise: string;
}

/** The shop's shorter path for a rate-card order. Undefined where the order follows the usual steps. */
function purchaseStep({ status, jobs }: Order): OrderStep | undefined {
  if (status === "ACCEPTED" || (status === "MAKING" && jobs.length === 0))
    return { by: "maker", task: "order.mark-made", otherwise: "the order fails" };
  return status === "SHIPPED"
    ? { by: "buyer", task: "order.receive", otherwise: "the payment is released" }
    : undefined;
}

/** The usual next step. Undefined once the order has ended. */
export function nextOrderStep(order: Order): OrderStep | undefined {
  const fails = "the order fails";
  const isBackup = order.dispute?.isBackup === true;
  const isWithCarrier = order.terms.carrier !== undefined;
  const steps: Readonly<Record<Order["status"], OrderStep | undefined>> = {
    PLACED: { by: "maker", task: "order.accept", otherwise: "the buyer is refunded" },
    ACCEPTED: { by: "maker", task: "production.job.start", otherwise: fails },
    MAKING: {
      by: "maker",
      task: order.jobs.length > 0 ? "production.job.finish" : "production.job.start",
      otherwise: fails,
    },
    READY: { by: "maker", task: "order.ship", otherwise: fails },
    SHIPPED: {
      by: isWithCarrier ? "carrier" : "buyer",
      task: isWithCarrier ? "order.deliver" : "order.receive",
      otherwise: "the order goes to the arbiter",
    },
    DELIVERED: { by: "buyer", task: "order.receive", otherwise: "the payment is released" },
    DISPUTED: {
      by: isBackup ? "backupArbiter" : "arbiter",
      task: "dispute.rule.order",
      otherwise: isBackup
        ? "the buyer pays for the acceptable units that it has"
        : "the backup arbiter takes over",
    },
    RULED: { by: "buyer", task: "order.approve", otherwise: "the ruling takes effect" },
    SETTLED: undefined,
    CANCELLED: undefined,
  };
  return (order.purchase && purchaseStep(order)) ?? steps[order.status];
}

/** Takes an order to which the viewer can apply the action. `where` adds a condition. */
export function orderField(
  action: OrderAction,
  { where = () => true, ...options }: RecordOptions<"ordr", Order> = {},
): Field<Id<"ordr">> {
  return field.record(orders, {
    ...options,
    where: (order, viewer, id) =>
      action.in.includes(order.status) &&
      action.by.some((it) => viewer.isMe(order.terms[it])) &&
      where(order, viewer, id),
    find(text, { client }, fits) {
      const isOwn = async (order: Order, id: Id<"ordr">) =>
        isParty(order, await client.me(), action.by) && (await fits(order, id));
      const that = `with you as its ${action.by.length === ORDER_PARTIES.length ? "party" : partyText(action.by)}`;
      const isOpen = async (order: Order, id: Id<"ordr">) =>
        order.until !== undefined && (await isOwn(order, id));
      return preferring(resolve(client, orders, text, { where: isOpen }), () =>
        resolve(client, orders, text, { where: isOwn, that }),
      ).catch(async (error: unknown) => {
        if (error instanceof InputError && error.code === "NOT_FOUND")
          await rejectOtherRole(client, text, action);
        throw error;
      });
    },
  });
}

/** Throws NOT_YOURS if the user is a party to orders with this name, but never the one that may take the action. */
async function rejectOtherRole(client: TaskClient, name: string, { by }: OrderAction): Promise<void> {
  const me = await client.me();
  const own = (await candidates(client, orders, name)).filter((it) => isParty(it.record, me, ORDER_PARTIES));
  const order = own.find((it) => it.record.until !== undefined) ?? own[0];
  if (order !== undefined && !own.some((it) => isParty(it.record, me, by)))
    await requireOwnOrder(client, order.id, by);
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
