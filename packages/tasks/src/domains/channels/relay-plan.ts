/** Derives the operations that each chain needs from proven state. Planning sends nothing. */

import { ApiError, ClientError, InputError, op } from "@touchmark/client";
import { type LightCrypto, PORTABLE_CRYPTO } from "@touchmark/client/light";
import type { FinalityCertificate } from "@touchmark/consensus";
import { Duration, equalBytes, type Id, MINUTE, type Nanos } from "@touchmark/core";
import {
  acceptsClaims,
  anchorNeededForDeposits,
  CLAIM_LAG_MAX,
  channelPools,
  INITIAL_VERSIONS,
  type Keyspace,
  type Op,
  provenWithdrawals,
  receivedTransfers,
  type SentTransfer,
  SINGLETON_KEY,
  sentTransfers,
  versions,
} from "@touchmark/state";
import { AnchoredSet } from "./anchored-set.ts";
import { deliveryObstacle } from "./delivery-obstacle.ts";
import { claimOf } from "./pool-claims.ts";
import {
  type CertifiedEntry,
  CHAIN_NAMES,
  type ChainName,
  otherChain,
  proveAbsence,
  proveEntry,
  type ReadableChain,
  transferNoun,
} from "./relay-chain.ts";
import {
  type ChannelState,
  isChannelLive,
  type MainState,
  readChannelState,
  readMainState,
} from "./relay-state.ts";

export interface TransferRef {
  /** The chain that sent the transfer. */
  readonly from: ChainName;
  readonly seq: number;
}

export interface RelayStep {
  readonly kind:
    | "validators"
    | "anchor"
    | "block"
    | "prove"
    | "receive"
    | "acknowledge"
    | "refund"
    | "fork"
    | "closure"
    | "claim";
  readonly op: Op;
  /** For example "deliver deposit 3". */
  readonly description: string;
  readonly transfer?: TransferRef;
}

export interface RelayProblem {
  /** The chain that could not be read or written. Undefined if a transfer only has to wait. */
  readonly chain: ChainName | undefined;
  readonly message: string;
  readonly transfer?: TransferRef | undefined;
}

export interface RelayPlan {
  /** Undefined for a chain that could not be read. */
  readonly state: { readonly main: MainState | undefined; readonly channel: ChannelState | undefined };
  /** The steps to send to each chain. The `validators` steps come first, and must execute in order. */
  readonly steps: Readonly<Record<ChainName, readonly RelayStep[]>>;
  readonly problems: readonly RelayProblem[];
}

interface PlanOptions {
  readonly id: Id<"chan">;
  readonly main: ReadableChain;
  readonly channel: ReadableChain;
  readonly now: Nanos;
  readonly crypto?: LightCrypto | undefined;
  /** Chooses the pending transfers to work on. The default is all of them. */
  readonly select?: ((from: ChainName, pending: readonly number[]) => readonly number[]) | undefined;
  /** Plans only transfers, and the validator set changes, blocks and anchors that they need. */
  readonly transfersOnly?: boolean | undefined;
  /** Whether to plan the claim that has this description. The default is no claims. */
  readonly selectClaim?: ((description: string) => boolean) | undefined;
}

const ANCHOR_INTERVAL_MAX = 10n * MINUTE;
const ANCHORS_PER_TIMEOUT = 6n;
/** H-19: a main chain of an earlier ledger version releases a withdrawal with its first proof. */
const FIRST_VERSION_WITH_TWO_PROOFS = 2;

/** The interval is fixed, so that the times of anchors reveal nothing about activity in the channel. */
export function anchorInterval(anchorTimeout: Duration): Duration {
  const share = anchorTimeout / ANCHORS_PER_TIMEOUT;
  return Duration.of(share < ANCHOR_INTERVAL_MAX ? share : ANCHOR_INTERVAL_MAX);
}

/** The message of a failure that a later round may not have. Throws any other error again. */
export function transientMessage(error: unknown): string {
  const isTransient =
    error instanceof ApiError ||
    (error instanceof ClientError && error.code !== "ABORTED") ||
    (error instanceof InputError && (error.code === "NOT_FOUND" || error.code === "ACCESS_DENIED"));
  if (isTransient) return error.message;
  throw error;
}

export function describeTransfer({ from, seq }: TransferRef): string {
  return `${transferNoun(from)} ${seq}`;
}

export async function planRelay(options: PlanOptions): Promise<RelayPlan> {
  const problems: RelayProblem[] = [];
  const unreadable = (chain: ChainName) => (error: unknown) =>
    void problems.push({ chain, message: transientMessage(error) });
  const [main, channel] = await Promise.all([
    readMainState(options.main, options.id).catch(unreadable("main")),
    readChannelState(options.channel, options.id).catch(unreadable("channel")),
  ]);

  const state = { main, channel };
  for (const chain of CHAIN_NAMES) {
    if (state[chain]?.isFresh === false) {
      problems.push({
        chain,
        message: "its latest block is old: the chain has halted, or the node is behind",
      });
    }
  }

  if (main === undefined || channel === undefined) {
    return { state, steps: { main: [], channel: [] }, problems };
  }
  const planner = new Planner(options, { main, channel }, problems);
  return { state, steps: await planner.plan(), problems };
}

interface States {
  readonly main: MainState;
  readonly channel: ChannelState;
}

class Planner {
  private readonly options: PlanOptions;
  private readonly state: States;
  private readonly problems: RelayProblem[];
  private readonly steps: Record<ChainName, RelayStep[]> = { main: [], channel: [] };
  /** For each chain, the other chain's validator set that it will have after the planned changes. */
  private readonly sets: Readonly<Record<ChainName, AnchoredSet>>;

  constructor(options: PlanOptions, state: States, problems: RelayProblem[]) {
    const { crypto = PORTABLE_CRYPTO } = options;
    this.options = options;
    this.state = state;
    this.problems = problems;
    this.sets = {
      main: new AnchoredSet(state.main.anchor, crypto),
      channel: new AnchoredSet(state.channel.anchor, crypto),
    };
  }

  /**
   * Plans the steps for both chains: set changes and anchors, then closure, claims and transfers. A fork report is
   * planned alone.
   */
  async plan(): Promise<RelayPlan["steps"]> {
    const { transfersOnly, select = (_, pending) => pending } = this.options;
    // The fork check comes first, because a later anchor or set change would erase the evidence.
    if (!transfersOnly && this.accepts("main")) await this.planForkReport().catch(this.failed("channel"));
    if (this.steps.main.length > 0) return this.steps;

    for (const to of CHAIN_NAMES.filter((it) => this.accepts(it))) {
      await this.planSetChanges(to).catch(this.failed(otherChain(to)));
      if (!transfersOnly) this.planAnchor(to);
    }

    if (this.accepts("main")) this.planAnchorForDeposits();
    if (!transfersOnly) this.planClosure();
    await this.planClaims().catch(this.failed("channel"));
    for (const from of CHAIN_NAMES) {
      for (const seq of select(from, this.state[from].pending)) await this.planTransfer({ from, seq });
    }
    return this.steps;
  }

  /** A transaction for a halted chain would only wait until it expires. */
  private accepts(to: ChainName): boolean {
    return this.state[to].isFresh && (to === "channel" || isChannelLive(this.state.main.record.value));
  }

  private prove<K, V>(chain: ChainName, space: Keyspace<K, V>, key: K) {
    return proveEntry(this.options[chain], space, key, this.state[chain].head);
  }

  private failed(chain: ChainName, transfer?: TransferRef): (error: unknown) => undefined {
    return (error) => void this.problems.push({ chain, message: transientMessage(error), transfer });
  }

  /** Adds a step if the destination will accept its certificate. */
  private add(to: ChainName, certificate: FinalityCertificate, step: RelayStep): void {
    if (!this.accepts(to)) return;
    if (this.sets[to].hasSigned(certificate)) this.steps[to].push(step);
    else {
      const message = `cannot ${step.description} yet: the anchored validator set did not sign its certificate`;
      this.problems.push({ chain: otherChain(to), message, transfer: step.transfer });
    }
  }

  /** Compares the block that the main chain has anchored with the channel's own. */
  private async planForkReport(): Promise<void> {
    const { height, stateRoot } = this.state.main.anchor;
    const latest = this.state.channel.head.certificate;
    if (height === 0 || height > latest.height) return;
    const certificate =
      height === latest.height ? latest : await this.options.channel.source.finality(height);
    if (certificate?.height !== height || equalBytes(certificate.stateRoot, stateRoot)) return;
    this.add("main", certificate, {
      kind: "fork",
      op: op("channel.reportFork", { channel: this.options.id, certificate, other: undefined }),
      description: `report a fork of the channel at height ${height}`,
    });
  }

  private async planSetChanges(to: ChainName): Promise<void> {
    const from = otherChain(to);
    const { epoch } = this.state[from].head.certificate;
    for (const changes of await this.sets[to].follow(this.options[from], epoch)) {
      this.steps[to].push({
        kind: "validators",
        op: op("channel.anchor", { channel: this.options.id, update: { kind: "changes", changes } }),
        description: `anchor ${changes.length} validator set change${changes.length === 1 ? "" : "s"}`,
      });
    }
    const height = this.sets[to].recovery?.certificate.height;
    if (height === undefined) return;
    const message = `it was recovered at height ${height}, so transfers are paused until the members confirm the recovery`;
    this.problems.push({ chain: from, message });
  }

  /** The anchor's own time decides when the next is due, so several relayers share one schedule. */
  private planAnchor(to: ChainName): void {
    const { now } = this.options;
    const { anchor } = this.state[to];
    const { value, certificate } = this.state[otherChain(to)].head;
    const { anchorTimeout, status } = this.state.main.record.value;

    const time = value.header.time < now ? value.header.time : now;
    const cancelsRequest = to === "main" && status === "CLOSING" && now - time < anchorTimeout;
    const isDue =
      anchor.height === 0 || cancelsRequest || time - anchor.time >= anchorInterval(anchorTimeout);
    if (isDue && certificate.height > anchor.height) this.addAnchor(to, "anchor");
  }

  /** Sends the other chain's latest block, at most once in a round. */
  private addAnchor(to: ChainName, kind: "anchor" | "block"): void {
    if (this.steps[to].some((it) => it.kind === "anchor" || it.kind === "block")) return;

    const { certificate, ...head } = this.state[otherChain(to)].head;
    const anchored = `${to === "main" ? "channel" : "main-chain"} block ${certificate.height}`;
    this.add(to, certificate, {
      kind,
      op: op("channel.anchor", { channel: this.options.id, update: { kind: "block", certificate, head } }),
      description: kind === "anchor" ? `anchor ${anchored}` : "cause a block",
    });
  }

  /**
   * An idle channel makes one block a minute. Any transaction causes another, even a refused one, and every
   * relayer's key can send an anchor. A height that is far ahead belongs to a fork, or this node is behind.
   */
  private planBlockTowards(height: number): void {
    const missing = height - this.state.channel.head.certificate.height;
    if (missing <= CLAIM_LAG_MAX + 1) this.addAnchor("channel", "block");
  }

  /** H-20: deposits are refused after a validator set change, so this anchor does not wait for the interval. */
  private planAnchorForDeposits(): void {
    const needed = anchorNeededForDeposits(this.state.main.anchor);
    if (needed === undefined) return;

    if (this.state.channel.head.certificate.height >= needed) this.addAnchor("main", "anchor");
    else this.planBlockTowards(needed);
  }

  private planClosure(): void {
    const { value: record, certificate, proof } = this.state.main.record;
    if (record.closure === undefined || this.state.channel.link.isClosed) return;
    this.add("channel", certificate, {
      kind: "closure",
      op: op("channel.confirmClosure", { record, certificate, proof }),
      description: "confirm the channel's closure",
    });
  }

  /** H-17: claims each later block, because another member's claim may be of an earlier state that suits it. */
  private async planClaims(): Promise<void> {
    const { id, now, channel, selectClaim } = this.options;
    const { record, isFresh } = this.state.main;
    const { closure, currencies } = record.value;
    if (closure === undefined || !acceptsClaims(record.value) || !isFresh) return;
    // A claim reveals the balances, so it waits for an agreement. Trust in a halted chain could expire meanwhile.
    if (closure.reason === "agreement" && now <= closure.agreeBy) return;
    for (const { code: currency } of currencies) {
      const description = `claim the ${currency} balances`;
      if (selectClaim?.(description) !== true) continue;
      const { value: pool } = await this.prove("main", channelPools, { channel: id, currency });
      if (!pool?.amount || (pool.claim?.height ?? 0) >= this.state.channel.head.certificate.height) continue;
      await this.planSetChanges("main");
      this.steps.main.push({
        kind: "claim",
        op: await claimOf(channel, this.state.channel, currency),
        description,
      });
    }
  }

  private async planTransfer(transfer: TransferRef): Promise<void> {
    const { from, seq } = transfer;
    const key = { channel: this.options.id, seq };
    const sent = await this.prove(from, sentTransfers, key).catch(this.failed(from, transfer));
    if (sent?.value?.status !== "PENDING") return;
    await this.planPending(transfer, { ...sent, value: sent.value }).catch(
      this.failed(otherChain(from), transfer),
    );
  }

  private async planPending(transfer: TransferRef, sent: CertifiedEntry<SentTransfer>): Promise<void> {
    const to = otherChain(transfer.from);
    const key = { channel: this.options.id, seq: transfer.seq };
    const { value: isApplied, certificate, proof } = await this.prove(to, receivedTransfers, key);
    const { deadline } = sent.value;
    if (isApplied) {
      this.add(transfer.from, certificate, {
        kind: "acknowledge",
        op: op("channel.acknowledge", { ...key, certificate, proof }),
        description: `acknowledge ${describeTransfer(transfer)}`,
        transfer,
      });
    } else if (this.state[to].head.value.header.time > deadline) {
      await this.planRefund(transfer, deadline);
    } else if (this.options.now > deadline) {
      this.wait(transfer, "its deadline has passed, and the refund needs a later block");
    } else {
      await this.planDelivery(transfer, sent);
    }
  }

  private async planRefund(transfer: TransferRef, deadline: Nanos): Promise<void> {
    const key = { channel: this.options.id, seq: transfer.seq };
    const absence = await proveAbsence(this.options[otherChain(transfer.from)], receivedTransfers, key);
    if (absence === undefined || absence.head.value.header.time <= deadline) return;
    const { certificate, ...head } = absence.head;
    this.add(transfer.from, certificate, {
      kind: "refund",
      op: op("channel.refund", { ...key, certificate, proof: absence.proof, head }),
      description: `refund ${describeTransfer(transfer)}`,
      transfer,
    });
  }

  private async planDelivery(transfer: TransferRef, sent: CertifiedEntry<SentTransfer>): Promise<void> {
    const { id } = this.options;
    const to = otherChain(transfer.from);
    const read = async <K, V>(space: Keyspace<K, V>, key: K) => (await this.prove(to, space, key)).value;
    const obstacle = await deliveryObstacle(read, to, id, sent.value);
    if (obstacle !== undefined) return this.wait(transfer, obstacle);

    const { certificate, proof } = sent;
    const needed = await this.heightToDeliver(transfer);
    if (needed !== undefined && certificate.height < needed) {
      if (this.accepts("channel")) this.planBlockTowards(needed);
      else this.wait(transfer, `the channel must reach block ${needed} first`);
      return;
    }

    const { status: _, ...fields } = sent.value;
    this.add(to, certificate, {
      kind: needed === undefined ? "prove" : "receive",
      op: op("channel.receive", { channel: id, seq: transfer.seq, certificate, proof, transfer: fields }),
      description: `${needed === undefined ? "prove" : "deliver"} ${describeTransfer(transfer)}`,
      transfer,
    });
  }

  /** H-19: the lowest height whose proof delivers the transfer. Undefined for a withdrawal without a first proof. */
  private async heightToDeliver({ from, seq }: TransferRef): Promise<number | undefined> {
    if (from === "main") return 0;

    const { value: { active } = INITIAL_VERSIONS } = await this.prove("main", versions, SINGLETON_KEY);
    if (active < FIRST_VERSION_WITH_TWO_PROOFS) return 0;

    const key = { channel: this.options.id, epoch: this.sets.main.epoch, seq };
    const { value: first } = await this.prove("main", provenWithdrawals, key);
    return first === undefined ? undefined : first + CLAIM_LAG_MAX;
  }

  private wait(transfer: TransferRef, reason: string): void {
    const message = `${describeTransfer(transfer)} cannot be delivered: ${reason}`;
    this.problems.push({ chain: undefined, message, transfer });
  }
}
