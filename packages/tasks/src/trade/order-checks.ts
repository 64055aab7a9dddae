/** Finds an order by name, and explains why an action does not apply to it. */

import { InputError } from "@touchmark/client";
import { shortId } from "@touchmark/client/text";
import { equalBytes, type Id } from "@touchmark/core";
import { type Order, orders, type Terms } from "@touchmark/state";
import { type Found, participantName, resolve } from "../records/names.ts";
import type { WorkflowClient } from "../runtime/client.ts";
import { field } from "../fields/field.ts";
import type { RecordOptions } from "../fields/records.ts";
import type { Field } from "../runtime/field.ts";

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
  decline: { by: ["maker"], in: ["PLACED"] },
  withdraw: { by: ["buyer"], in: ["PLACED"] },
  leave: { by: ["maker"], in: ["ACCEPTED"] },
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

/** The part that a participant has in an order. The parties are distinct. */
export function partyIn(order: Order, id: Id<"acct"> | undefined): OrderParty | undefined {
  return id && ORDER_PARTIES.find((it) => isParty(order, id, [it]));
}

function isParty({ terms }: Order, id: Id<"acct">, parties: readonly OrderParty[]): boolean {
  return parties.some((name) => terms[name] !== undefined && equalBytes(terms[name], id));
}

/**
 * Finds an order by id, prefix or design title. A title means the caller's order that the action applies to.
 * Failing that it means another of the caller's orders, so that an interrupted action can resume.
 */
export async function findOrder(
  client: WorkflowClient,
  text: string,
  action: OrderAction,
): Promise<Found<"ordr", Order>> {
  const isMine = async (order: Order) => isParty(order, await client.me(), action.by);
  for (const statuses of [action.in, OPEN]) {
    const where = async (order: Order) => statuses.some((it) => it === order.status) && (await isMine(order));
    try {
      return await resolve(client, orders, text, { where });
    } catch (error) {
      if (!(error instanceof InputError && error.code === "NOT_FOUND")) throw error;
    }
  }
  const that =
    action.by.length === ORDER_PARTIES.length ? "of yours" : `with you as its ${partyText(action.by)}`;
  return await resolve(client, orders, text, { where: isMine, that });
}

function partyText(parties: readonly OrderParty[]): string {
  return parties.map((it) => (it === "backupArbiter" ? "backup arbiter" : it)).join(" or ");
}

/** Reads an order in which the caller is one of these parties. */
export async function requireOwnOrder(
  client: WorkflowClient,
  id: Id<"ordr">,
  parties: readonly OrderParty[],
): Promise<Order> {
  const order = await client.require(orders, id);
  if (isParty(order, await client.me(), parties)) return order;
  const names = await Promise.all(
    parties.flatMap((it) => order.terms[it] ?? []).map((it) => participantName(client, it)),
  );
  throw new InputError(
    `you are not the ${partyText(parties)} of order ${shortId("ordr", id)}`,
    names.length === 0 ? "The order names none." : `Only ${names.join(" or ")} can do this. Check --as.`,
    "NOT_YOURS",
  );
}

export async function requireOrderFor(
  client: WorkflowClient,
  id: Id<"ordr">,
  action: OrderAction,
): Promise<Order> {
  const order = await requireOwnOrder(client, id, action.by);
  if (action.in.includes(order.status)) return order;
  const short = shortId("ordr", id);
  const step = nextOrderStep(id, order);
  const next =
    step === undefined ? "" : `Next, the ${partyText([step.by])} runs \`touchmark ${step.command}\`. `;
  throw new InputError(
    `order ${short} is ${order.status}, not ${action.in.join(" or ")}`,
    `${next}\`touchmark order show ${short}\` has the details.`,
    "WRONG_STATUS",
  );
}

export interface OrderStep {
  readonly by: OrderParty;
  /** Without "touchmark". */
  readonly command: string;
  /** What the ledger does when the order's deadline passes. */
  readonly otherwise: string;
}

/** The usual next step. Undefined once the order has ended. */
export function nextOrderStep(id: Id<"ordr">, order: Order): OrderStep | undefined {
  const short = shortId("ordr", id);
  const fails = "the order fails";
  const isBackup = order.dispute?.isBackup === true;
  const isWithCarrier = order.terms.carrier !== undefined;
  const steps: Readonly<Record<Order["status"], OrderStep | undefined>> = {
    PLACED: { by: "maker", command: `order accept ${short}`, otherwise: "the buyer is refunded" },
    ACCEPTED: { by: "maker", command: `production job start ${short}`, otherwise: fails },
    MAKING: {
      by: "maker",
      command: `job ${order.jobs.length > 0 ? "finish" : "start"} ${short}`,
      otherwise: fails,
    },
    READY: { by: "maker", command: `order ship ${short}`, otherwise: fails },
    SHIPPED: {
      by: isWithCarrier ? "carrier" : "buyer",
      command: `order ${isWithCarrier ? "deliver" : "receive"} ${short}`,
      otherwise: "the order goes to the arbiter",
    },
    DELIVERED: { by: "buyer", command: `order receive ${short}`, otherwise: "the payment is released" },
    DISPUTED: {
      by: isBackup ? "backupArbiter" : "arbiter",
      command: `order rule ${short} --winner buyer|maker --reason TEXT`,
      otherwise: isBackup
        ? "the buyer pays for the acceptable units that it has"
        : "the backup arbiter takes over",
    },
    RULED: { by: "buyer", command: `order approve ${short}`, otherwise: "the ruling takes effect" },
    SETTLED: undefined,
    CANCELLED: undefined,
  };
  return steps[order.status];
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
      const where = async (order: Order, id: Id<"ordr">) =>
        isParty(order, await client.me(), action.by) && (await fits(order, id));
      const that = `with you as its ${action.by.length === ORDER_PARTIES.length ? "party" : partyText(action.by)}`;
      return resolve(client, orders, text, { where, that });
    },
  });
}
