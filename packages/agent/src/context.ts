/** What the parts of an agent share. */

import type { RunStore } from "@touchmark/client";
import { Amount, decode, encode, type Id, isRejection, must, type Schema } from "@touchmark/core";
import { makerShare, type Op, type Order } from "@touchmark/state";
import { type Found, getOrCreate, storageName, TaskClient } from "@touchmark/tasks/internal";
import { compensationOf } from "@touchmark/tasks/internal/trade";
import type { Commitments, Costs } from "./commitments.ts";
import type { AgentPolicy } from "./policy.ts";

/** A transaction that the agent has executed. */
type AgentAction =
  | "bid"
  | "reveal"
  | "accept"
  | "source"
  | "buy"
  | "receive"
  | "reject"
  | "withdraw"
  | "book"
  | "start"
  | "finish"
  | "assemble"
  | "inspect"
  | "collect"
  | "ship"
  | "rekey"
  | "release";

/** Something that the agent has observed or decided without a transaction. */
type AgentNotice = "won" | "lost" | "paid" | "unpaid" | "cancelled" | "alert" | "wait" | "skip" | "error";

export interface AgentEvent {
  readonly kind: AgentAction | AgentNotice;
  /** The id of the RFQ, order or file. */
  readonly subject: string | undefined;
  readonly message: string;
}

/** The context of the work on one RFQ or order. */
export interface AgentContext {
  readonly client: TaskClient;
  readonly store: RunStore;
  readonly me: Id<"acct">;
  readonly policy: AgentPolicy;
  readonly commitments: Commitments;
  log(kind: AgentEvent["kind"], message: string): void;
}

export type FoundOrder = Found<"ordr", Order>;

/** Call it before spending for an order. Throws `Declined` if the costs exceed a limit. */
export function reserveCosts(
  ctx: AgentContext,
  { id, record: { terms } }: FoundOrder,
  costs: Costs,
): Promise<void> {
  const request = { costs, bond: terms.bond, atStake: Amount.of(makerShare(terms) + compensationOf(terms)) };
  return ctx.commitments.reserveCosts({ order: id }, request, ctx.client.now());
}

/** A client that passes each operation to `check` before signing it. A task can read a newer price than the agent did. */
export function withCheck({ options }: Pick<TaskClient, "options">, check: (op: Op) => void): TaskClient {
  return new TaskClient({
    ...options,
    async review(step) {
      for (const it of step.ops) check(it);
      return await options.review?.(step);
    },
  });
}

interface Purchase<Plan, Result> {
  readonly key: string;
  readonly schema: Schema<Plan>;
  plan(): Plan | Promise<Plan>;
  perform(client: TaskClient, plan: Plan): Promise<Result>;
}

/**
 * Runs a task that the ledger would accept twice. Its plan is durable before anything is signed, so a
 * restart resumes the same request even if prices or free machines have changed.
 */
export async function purchaseOnce<Plan, Result>(
  { client, store, me }: Pick<AgentContext, "client" | "store" | "me">,
  { key, schema, plan, perform }: Purchase<Plan, Result>,
): Promise<Result> {
  const name = storageName([client.chainId, me, key]);
  const stored = decode(
    schema,
    await getOrCreate(store.open(name), "plan", async () => encode(schema, await plan())),
  );
  // A run with an idempotency key is removed only after it has failed without effect. Its plan may be the cause.
  const remove: RunStore["remove"] = async (run, expected) => {
    await store.remove(run, expected);
    if ((await store.open(run).entries()).length === 0) {
      await store.remove(name, await store.open(name).entries());
    }
  };
  const keyed = new TaskClient({
    ...client.options,
    idempotencyKey: name,
    store: { open: (run) => store.open(run), remove },
  });
  return await perform(keyed, must(isRejection(stored) ? undefined : stored, "a stored plan"));
}
