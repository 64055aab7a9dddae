/** The payments workload. The *mix* says how often each action is sent. */
import { type Api, ApiError, op } from "@touchmark/client";
import { Amount, MINUTE } from "@touchmark/core";
import type { Op } from "@touchmark/state";
import { CliError, EXIT, usageError } from "../terminal/errors.ts";
import { quotaAdviceOf } from "./bottleneck.ts";
import type { Request, RequestResult } from "./load-run.ts";
import {
  apisOf,
  type Builder,
  builderOf,
  chooseIndex,
  fromNow,
  itemAt,
  type Nodes,
  type Party,
  submit,
} from "./workload.ts";
import type { Workload } from "./workload-api.ts";

const ACTIONS = ["pay", "hold", "read"] as const;
type Action = (typeof ACTIONS)[number];

const WEIGHT_MAX = 1_000;
/** How long a `pay.hold` lasts. It is long enough that the hold cannot end before it is executed. */
const HOLD_DURATION = MINUTE;
const ONE = Amount.of(1);
/** Small enough that the preflight is not rate limited. */
const PREFLIGHT_CONCURRENCY = 64;

/** Expands a mix such as `pay=8,read=2` into an evenly interleaved cycle of actions. */
export function parseMix(text: string, source = "--mix"): readonly Action[] {
  const turns = text.split(",").flatMap((part) => {
    const [, name, weight = "1"] = /^([a-z]+)(?:=(\d{1,4}))?$/.exec(part.trim()) ?? [];
    const action = ACTIONS.find((it) => it === name);
    const count = Number(weight);
    if (action === undefined || count > WEIGHT_MAX) {
      throw usageError(
        `${source}: invalid entry ${part}`,
        `Use ${ACTIONS.join(", ")} with weights up to ${WEIGHT_MAX}, such as pay=8,read=2.`,
      );
    }
    return Array.from({ length: count }, (_, i) => ({ action, at: (i + 0.5) / count }));
  });
  if (turns.length === 0) {
    throw usageError(`${source}: no action has a positive weight`, "For example: pay=8,read=2");
  }
  return turns.toSorted((a, b) => a.at - b.at).map((it) => it.action);
}

export interface PaymentsPlan {
  readonly kind: "payments";
  readonly nodes: Nodes;
  readonly parties: readonly Party[];
  readonly currency: string;
  readonly mix: readonly Action[];
  /** Operations per transaction. */
  readonly ops: number;
}

/** A retryable error does not fail the preflight: the network may already be under load. */
function preflightResult(error: unknown): RequestResult {
  if (error instanceof ApiError) return error.isRetryable ? "ok" : error.code;
  throw error;
}

/** Generates requests in which the parties pay each other one minor unit, spread over all nodes. */
export class Payments implements Workload {
  private readonly plan: PaymentsPlan;
  private readonly signal: AbortSignal;
  private readonly apis: readonly Api[];
  private readonly builders: readonly Builder[];

  /** `signal` aborts the requests in flight. */
  constructor(plan: PaymentsPlan, signal: AbortSignal) {
    this.plan = plan;
    this.signal = signal;
    this.apis = apisOf(plan.nodes, itemAt(plan.parties, 0));
    this.builders = plan.parties.map(({ key }) => builderOf(plan.nodes, key, this.apis));
  }

  request(seq: number): Request {
    const { apis, plan } = this;
    const action = itemAt(plan.mix, seq);
    const api = itemAt(apis, chooseIndex(seq, 1, apis.length));
    const result = this.send(api, action, chooseIndex(seq, 0, plan.parties.length));
    return { action, isRead: action === "read", result };
  }

  async preflight(): Promise<void> {
    const { apis } = this;
    const { mix, parties } = this.plan;
    const indexes = Array.from({ length: Math.max(apis.length, parties.length) }, (_, index) => index);
    const all = indexes.flatMap((index) => [...new Set(mix)].map((action) => ({ index, action })));
    for (let from = 0; from < all.length; from += PREFLIGHT_CONCURRENCY) {
      const chunk = all.slice(from, from + PREFLIGHT_CONCURRENCY);
      const results = await Promise.all(
        chunk.map(async ({ index, action }) => {
          const result = await this.send(itemAt(apis, index), action, index % parties.length).catch(
            preflightResult,
          );
          return { name: itemAt(parties, index).name, action, result };
        }),
      );
      const failed = results.find(({ result }) => result !== "ok");
      if (failed !== undefined) {
        throw new CliError(
          failed.result,
          EXIT.refused,
          `preflight ${failed.action} by ${failed.name} failed with ${failed.result}`,
          quotaAdviceOf(failed.result) ??
            "Each key needs a balance in the currency. Choose keys with --as alice,bob.",
        );
      }
    }
  }

  private async send(api: Api, action: Action, keyIndex: number): Promise<RequestResult> {
    const { plan, signal } = this;
    if (action === "read") {
      await api.participant(itemAt(plan.parties, keyIndex).id, { signal });
      return "ok";
    }
    const transaction = itemAt(this.builders, keyIndex).build(...this.operations(action, keyIndex));
    return (await submit(api, transaction, signal)).code;
  }

  private operations(action: Exclude<Action, "read">, keyIndex: number): readonly Op[] {
    const { parties, currency, ops } = this.plan;
    const from = itemAt(parties, keyIndex).id;
    const to = itemAt(parties, keyIndex + 1).id;
    const money = { currency, amount: ONE };
    // The hold is never paid out, so the money returns to the payer at `until`.
    const until = fromNow(HOLD_DURATION);
    const operation =
      action === "pay"
        ? op("pay.transfer", { to, ...money })
        : op("pay.hold", { payee: to, releaser: from, until, ...money });
    return Array.from({ length: ops }, () => operation);
  }
}
