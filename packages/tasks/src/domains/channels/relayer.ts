/** Sends the planned steps. A relayer stores nothing, and remembers only when to retry. */

import { refusalTitle } from "@touchmark/client";
import type { LightCrypto } from "@touchmark/client/light";
import { HOUR, type Id, type Nanos, SECOND } from "@touchmark/core";
import type { ChannelClients } from "./channel-field.ts";
import { NodeChain } from "./node-chain.ts";
import { CHAIN_NAMES, type ChainName, type RelayChain } from "./relay-chain.ts";
import {
  describeTransfer,
  planRelay,
  type RelayPlan,
  type RelayProblem,
  type RelayStep,
  type TransferRef,
  transientMessage,
} from "./relay-plan.ts";

export interface RelayerOptions {
  readonly id: Id<"chan">;
  readonly main: RelayChain;
  readonly channel: RelayChain;
  readonly now: () => Nanos;
  readonly crypto?: LightCrypto | undefined;
  /** Relays only this transfer, or none, besides the validator set changes and the anchors that transfers need. */
  readonly only?: TransferRef | "no transfer" | undefined;
  /** H-17: also claims the balances of a closed channel, which reveals them on the main chain. */
  readonly claims?: boolean | undefined;
}

export interface RelayRound {
  /** The state before the round's steps. */
  readonly state: RelayPlan["state"];
  /** The steps that this relayer executed. */
  readonly executed: readonly (RelayStep & { readonly to: ChainName })[];
  /** The number of steps that another relayer executed first. */
  readonly superseded: number;
  readonly problems: readonly RelayProblem[];
}

/** Per direction. It bounds the length of a round, so that a backlog cannot delay an anchor. */
const ROUND_TRANSFERS_MAX = 32;
const RETRY_DELAY_MIN = 2n * SECOND;
const RETRY_DELAY_MAX = 60n * SECOND;
/** A closed channel can keep making blocks. */
const CLAIM_INTERVAL = HOUR;
/** The refusals of a step that has been executed already. */
const SUPERSEDED_CODES: readonly string[] = [
  "DUPLICATE",
  "ANCHOR_NOT_NEW",
  "WRONG_STATUS",
  "CHANNEL_BLOCKS_NEEDED",
];

interface Retry {
  readonly at: bigint;
  readonly delay: bigint;
  /** Reported again in the rounds that skip the step. */
  readonly problem?: RelayProblem | undefined;
}

interface Results {
  readonly executed: RelayRound["executed"][number][];
  superseded: number;
  readonly problems: RelayProblem[];
}

/** Whether a chain could not be read or anchored. One transfer's problem is not the relayer's failure. */
export function isFailure({ chain, transfer }: RelayProblem): boolean {
  return chain !== undefined && transfer === undefined;
}

function retryName(to: ChainName, { kind, transfer }: RelayStep): string {
  return transfer === undefined ? `${kind} ${to}` : describeTransfer(transfer);
}

/**
 * Relays between the main chain and one channel, in rounds. Each round plans from the current state of both chains,
 * so a restart loses no work, and several relayers can run at once. A step that fails is retried after a delay that
 * doubles up to a maximum.
 */
export class Relayer {
  private readonly options: RelayerOptions;
  /** The transfers and other steps whose last attempt failed. */
  private readonly retries = new Map<string, Retry>();
  private readonly nextClaims = new Map<string, bigint>();

  constructor(options: RelayerOptions) {
    this.options = options;
  }

  /** A relayer that uses the nodes and the keys of these clients. */
  static connect(
    { main, channel }: ChannelClients,
    id: Id<"chan">,
    scope?: Pick<RelayerOptions, "only" | "claims">,
  ): Relayer {
    const chains = { main: new NodeChain(main), channel: new NodeChain(channel) };
    return new Relayer({ id, ...chains, now: () => main.now(), crypto: main.options.crypto, ...scope });
  }

  /** Plans and sends once. Failures of a node or a step are in the result, and are not thrown. */
  async round(): Promise<RelayRound> {
    const { only, claims, now, ...options } = this.options;
    const { state, steps, problems } = await planRelay({
      ...options,
      now: now(),
      select: (from, pending) => this.select(from, pending),
      transfersOnly: only !== undefined,
      selectClaim: (it) => claims === true && (this.nextClaims.get(it) ?? 0n) <= now(),
    });
    for (const { transfer } of problems) {
      if (transfer !== undefined) this.postpone(describeTransfer(transfer));
    }

    const results: Results = { executed: [], superseded: 0, problems: [...problems] };
    await Promise.all(CHAIN_NAMES.map((to) => this.sendAll(to, steps[to], results)));

    for (const chain of CHAIN_NAMES) {
      if (problems.some((it) => it.chain === chain)) this.options[chain].useNextNode?.();
    }
    this.forgetFinished();
    return { state, ...results };
  }

  /** Transfers that have not failed come first, so that those which cannot be delivered never block them. */
  private select(from: ChainName, pending: readonly number[]): readonly number[] {
    const { only } = this.options;
    if (only === "no transfer") return [];

    const retryAt = (seq: number) => this.retries.get(describeTransfer({ from, seq }))?.at ?? 0n;
    return pending
      .filter((seq) => only === undefined || (only.from === from && only.seq === seq))
      .filter((seq) => this.isDue(describeTransfer({ from, seq })))
      .sort((a, b) => Number(retryAt(a) - retryAt(b)))
      .slice(0, ROUND_TRANSFERS_MAX);
  }

  /**
   * Sends the validator set changes in order, and stops at one that it does not execute. The other steps follow in
   * parallel.
   */
  private async sendAll(to: ChainName, steps: readonly RelayStep[], results: Results): Promise<void> {
    for (const step of steps) if (step.kind === "validators" && !(await this.send(to, step, results))) return;
    await Promise.all(steps.filter((it) => it.kind !== "validators").map((it) => this.send(to, it, results)));
  }

  /** Resolves to whether this relayer executed the step. */
  private async send(to: ChainName, step: RelayStep, results: Results): Promise<boolean> {
    const name = retryName(to, step);
    if (!this.isDue(name)) {
      const problem = this.retries.get(name)?.problem;
      if (problem !== undefined) results.problems.push(problem);
      return false;
    }

    const failure = await this.options[to].send(step.op).catch(transientMessage);
    const hasCausedBlock = step.kind === "block" && failure === "ANCHOR_NOT_NEW";
    if (failure === undefined || hasCausedBlock) {
      this.retries.delete(name);
      if (step.kind === "claim") this.nextClaims.set(step.description, this.options.now() + CLAIM_INTERVAL);
      results.executed.push({ ...step, to });
      return true;
    }

    if (SUPERSEDED_CODES.includes(failure)) {
      results.superseded++;
      // The next step is due at once, unless the node keeps serving the old state.
      if (this.retries.has(name)) this.postpone(name);
      else this.retries.set(name, { at: this.options.now(), delay: 0n });
      return false;
    }

    const title = refusalTitle(failure);
    const message = `cannot ${step.description}: ${title === undefined ? failure : `${title} (${failure})`}`;
    const problem = { chain: to, message, transfer: step.transfer };
    results.problems.push(problem);
    this.postpone(name, problem);
    return false;
  }

  private isDue(name: string): boolean {
    return (this.retries.get(name)?.at ?? 0n) <= this.options.now();
  }

  private postpone(name: string, problem?: RelayProblem): void {
    const doubled = 2n * (this.retries.get(name)?.delay ?? 0n) || RETRY_DELAY_MIN;
    const delay = doubled < RETRY_DELAY_MAX ? doubled : RETRY_DELAY_MAX;
    this.retries.set(name, { at: this.options.now() + delay, delay, problem });
  }

  /** A step that is still needed is tried again soon after it is due, so an old entry belongs to a finished one. */
  private forgetFinished(): void {
    const before = this.options.now() - 10n * RETRY_DELAY_MAX;
    for (const [name, { at }] of this.retries) if (at < before) this.retries.delete(name);
  }
}
