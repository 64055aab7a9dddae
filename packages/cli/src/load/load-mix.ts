/**
 * The requests of a load test. An *action* is a kind of request, and the *mix* says how often each is sent.
 * The *preflight* is a trial of every action before the test.
 */
import { type Api, ApiError, op, TransactionBuilder } from "@touchmark/client";
import { nativeSigner } from "@touchmark/client/native";
import { Amount, type Id, Nanos, type SecretKey } from "@touchmark/core";
import type { Op } from "@touchmark/state";
import { CliError, EXIT, usageError } from "../terminal/errors.ts";
import type { RequestResult } from "./load-run.ts";

const ACTIONS = ["pay", "hold", "read"] as const;
type Action = (typeof ACTIONS)[number];

const WEIGHT_MAX = 1_000;
/** How long a `pay.hold` lasts. It is long enough that the hold cannot end before it is executed. */
const HOLD_NANOS = 60_000_000_000n;
const NANOS_IN_A_MILLISECOND = 1_000_000n;
const ONE = Amount.of(1);
/** Small enough that the preflight is not rate limited. */
const PREFLIGHT_CONCURRENCY = 64;

/**
 * Request number `seq` picks its key and node by the fractional part of `seq * step`. The steps are
 * irrational, so that no key or node always gets the same action.
 */
const [KEY_STEP, NODE_STEP] = [(Math.sqrt(5) - 1) / 2, Math.SQRT2 - 1];

/** Expands a mix such as `pay=8,read=2` into an evenly interleaved cycle of actions. */
export function parseMix(text: string): readonly Action[] {
  const turns = text.split(",").flatMap((part) => {
    const [, name, weight = "1"] = /^([a-z]+)(?:=(\d{1,4}))?$/.exec(part.trim()) ?? [];
    const action = ACTIONS.find((it) => it === name);
    const count = Number(weight);
    if (action === undefined || count > WEIGHT_MAX)
      throw usageError(
        `invalid --mix entry ${part}`,
        `Use ${ACTIONS.join(", ")} with weights up to ${WEIGHT_MAX}, such as pay=8,read=2.`,
      );
    return Array.from({ length: count }, (_, i) => ({ action, at: (i + 0.5) / count }));
  });
  if (turns.length === 0)
    throw usageError("--mix has no action with a positive weight", "For example: --mix pay=8,read=2");
  return turns.toSorted((a, b) => a.at - b.at).map((it) => it.action);
}

function itemAt<T>(items: readonly T[], at: number): T {
  const item = items[at % items.length];
  if (item === undefined) throw new TypeError("the list is empty");
  return item;
}

function strideIndex(seq: number, step: number, count: number): number {
  return Math.floor(((seq * step) % 1) * count);
}

/** Chooses the key and the node for a request. */
export function chooseKeyAndNode(
  seq: number,
  keys: number,
  nodes: number,
): readonly [keyIndex: number, nodeIndex: number] {
  return [strideIndex(seq, KEY_STEP, keys), strideIndex(seq, NODE_STEP, nodes)];
}

export interface Party {
  /** The key's name. */
  readonly name: string;
  readonly id: Id<"acct">;
  readonly key: SecretKey;
}

export interface LoadMixOptions {
  readonly apis: readonly Api[];
  readonly chainId: string;
  readonly parties: readonly Party[];
  readonly currency: string;
  readonly mix: readonly Action[];
  /** Operations per transaction. */
  readonly ops: number;
  /** Aborts requests in flight. */
  readonly signal: AbortSignal;
}

/** A retryable error does not fail the preflight: the network may already be under load. */
function preflightResult(error: unknown): RequestResult {
  if (error instanceof ApiError) return error.isRetryable ? "ok" : error.code;
  throw error;
}

/** Generates requests in which the parties pay each other one minor unit, spread over all nodes. */
export class LoadMix {
  private readonly options: LoadMixOptions;
  private readonly builders: readonly TransactionBuilder[];

  constructor(options: LoadMixOptions) {
    this.options = options;
    const { chainId, parties } = options;
    this.builders = parties.map(({ key }) => new TransactionBuilder({ chainId, signer: nativeSigner(key) }));
  }

  actionOf(seq: number): Action {
    return itemAt(this.options.mix, seq);
  }

  request(seq: number): Promise<RequestResult> {
    const { apis, parties } = this.options;
    const [keyIndex, nodeIndex] = chooseKeyAndNode(seq, parties.length, apis.length);
    return this.send(itemAt(apis, nodeIndex), this.actionOf(seq), keyIndex);
  }

  /**
   * Tries each action once per key, using every node, so that a setup error is found before the test starts.
   */
  async preflight(): Promise<void> {
    const { apis, mix, parties } = this.options;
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
      if (failed !== undefined)
        throw new CliError(
          failed.result,
          EXIT.refused,
          `preflight ${failed.action} by ${failed.name} failed with ${failed.result}`,
          "Each key needs a balance in the currency. Choose keys with --as alice,bob.",
        );
    }
  }

  private async send(api: Api, action: Action, keyIndex: number): Promise<RequestResult> {
    const { parties, signal } = this.options;
    if (action === "read") {
      await api.participant(itemAt(parties, keyIndex).id, { signal });
      return "ok";
    }
    const transaction = itemAt(this.builders, keyIndex).build(...this.operations(action, keyIndex));
    const { status, failure } = await api.submit(transaction, { wait: "final", signal });
    return status === "ok" ? "ok" : (failure?.code ?? status.toUpperCase());
  }

  private operations(action: Exclude<Action, "read">, keyIndex: number): readonly Op[] {
    const { parties, currency, ops } = this.options;
    const from = itemAt(parties, keyIndex).id;
    const to = itemAt(parties, keyIndex + 1).id;
    const money = { currency, amount: ONE };
    // The hold is never paid out, so the money returns to the payer at `until`.
    const until = Nanos.of(BigInt(Date.now()) * NANOS_IN_A_MILLISECOND + HOLD_NANOS);
    const operation =
      action === "pay"
        ? op("pay.transfer", { to, ...money })
        : op("pay.hold", { payee: to, releaser: from, until, ...money });
    return Array.from({ length: ops }, () => operation);
  }
}
