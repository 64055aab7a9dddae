import { assert, type Digest, Epoch, equalBytes, Height, type Nanos, View } from "@touchmark/core";
import { type TransactionRecord, TransactionTable } from "../order/transaction-table.ts";
import type { ExecutionResult } from "../protocol/block.ts";
import { Committee, isValidatorKey, type ValidatorIndex, type ValidatorKey } from "../protocol/committee.ts";
import { epochParams, rulesAt } from "../protocol/epoch-rules.ts";
import type { FinalityCertificate } from "../protocol/messages.ts";
import type { Params } from "../protocol/params.ts";
import { RULES, type Rules } from "../protocol/rules.ts";
import { DEFAULT_SETTINGS, type EpochSettings } from "../protocol/settings.ts";
import type { Chain, DigestSigner } from "../protocol/signing.ts";
import type { Checkpoint } from "../wal/records.ts";
import { Batching } from "./batching.ts";
import { Outbox, type ReplicaConfig } from "./io.ts";
import { JoinerSchedule } from "./joiner-schedule.ts";
import { LagMonitor } from "./lag-monitor.ts";

/** The last delivered height, on which the next cut builds. */
export interface Delivered {
  readonly height: Height;
  readonly digest: Digest;
  readonly blockHash: Digest;
  readonly horizon: Nanos;
}

/**
 * The state shared by all components of a replica. Each field has one writer: `Incarnation` for `now`,
 * `Delivery` for the delivered, executed and final heights, `Epochs` for the committee, and `ViewChanger` for
 * the view.
 */
export class ReplicaState {
  readonly config: ReplicaConfig;
  private readonly baseRules: Rules;
  /** E-10: these three change between epochs, so a component must not keep a copy of a value that can change. */
  settings: EpochSettings;
  params: Params;
  rules: Rules;
  readonly chain: Chain;
  readonly signer: DigestSigner;
  readonly ownKey: ValidatorKey;
  readonly out = new Outbox();
  readonly table: TransactionTable;
  readonly lag = new LagMonitor();
  readonly batching = new Batching(this);

  now: Nanos;
  /**
   * P-7, S-3: set if the WAL is lost or outdated. The replica then follows the chain but signs nothing. It
   * could otherwise contradict a vote or a batch that it has forgotten.
   */
  observing = false;
  halted = false;
  /** P-7: true from the start until the host has executed every block that the WAL yields. */
  isReplayingBlocks = true;

  private members: Committee;
  private selfIndex: ValidatorIndex | undefined;
  readonly joiners = new JoinerSchedule();
  /** E-1: the last height of this epoch, as currently known. */
  epochEnd: Height;
  /** E-1: the first executed height that calls for the end of this epoch. */
  endCalledAt: Height | undefined;
  /** M-2: the first epoch of the current validator set. */
  validatorsSince: Epoch = Epoch.min;

  delivered: Delivered;
  /** Execution results by height, from the last final height on. */
  readonly executed = new Map<number, ExecutionResult>();
  executedHeight: Height;
  finalHeight: Height;
  finality: FinalityCertificate | undefined;
  /** The highest known finality certificate of this epoch, whether or not its height is delivered. */
  highestFinality: FinalityCertificate | undefined;

  view: View = View.of(0);
  /** False from leaving a view until the next NEW-VIEW is accepted. */
  viewActive = true;

  constructor(config: ReplicaConfig, rules: Rules = RULES, hashSeed = 0) {
    const { genesis, params } = config;
    this.config = config;
    this.baseRules = rules;
    this.settings = genesis.settings ?? DEFAULT_SETTINGS;
    this.params = epochParams(config, rules, this.settings, genesis.validators.length);
    this.rules = rulesAt(rules, this.settings.version);
    this.chain = config.chain;
    this.signer = config.signer;
    this.table = new TransactionTable(hashSeed, params.txidHashBits);
    this.now = genesis.time;
    const { publicKey } = config.signer;
    assert(isValidatorKey(publicKey), "a replica's key must be 32 bytes");
    this.ownKey = publicKey;
    this.members = new Committee(Epoch.of(0), genesis.validators, this.rules.election);
    this.selfIndex = this.members.indexOf(config.signer.publicKey);
    this.epochEnd = Height.of(this.params.epochHeights);
    this.delivered = {
      height: Height.of(0),
      digest: genesis.digest,
      blockHash: genesis.digest,
      horizon: genesis.time,
    };
    this.executedHeight = Height.of(0);
    this.finalHeight = Height.of(0);
  }

  /** Y-1: starts from a checkpoint. The first `executed` input will be for the checkpoint's height. */
  startFrom({ data, finality }: Pick<Checkpoint, "data" | "finality">): void {
    const { epoch, height, digest, blockHash, horizon } = data.order;
    this.setEpoch(epoch, data.validators, data.settings);
    this.epochEnd = data.epochEnd;
    this.validatorsSince = finality.validatorsSince;
    this.joiners.restore(data.joiners);
    this.delivered = { height, digest, blockHash, horizon };
    this.executedHeight = Height.of(height - 1);
    this.finalHeight = height;
    this.finality = finality;
  }

  private setEpoch(epoch: Epoch, keys: readonly ValidatorKey[], settings: EpochSettings): void {
    this.settings = settings;
    this.params = epochParams(this.config, this.baseRules, settings, keys.length);
    this.rules = rulesAt(this.baseRules, settings.version);
    this.members = new Committee(epoch, keys, this.rules.election);
    this.selfIndex = this.members.indexOf(this.signer.publicKey);
  }

  get committee(): Committee {
    return this.members;
  }

  /** This replica's validator index, or undefined for joiners, followers and observers. */
  get self(): ValidatorIndex | undefined {
    return this.observing ? undefined : this.selfIndex;
  }

  /** E-1: validators and admitted joiners have a lane. Followers do not. */
  get runsLane(): boolean {
    return this.self !== undefined || (!this.observing && this.roster.some((key) => this.isSelf(key)));
  }

  get leaderKey(): ValidatorKey {
    return this.committee.keyOf(this.committee.leaderOf(this.view));
  }

  get isLeader(): boolean {
    return this.self !== undefined && this.self === this.committee.leaderOf(this.view);
  }

  get newestFinality(): FinalityCertificate | undefined {
    return this.highestFinality ?? this.finality;
  }

  /** The newest finality certificate, unless it is of the previous epoch. */
  get epochFinality(): FinalityCertificate | undefined {
    const finality = this.newestFinality;
    return finality?.epoch === this.committee.epoch ? finality : undefined;
  }

  /** M-5: whether the epoch's keys may be retired. A replay passes through epochs that ended long ago. */
  hasEnded(epoch: Epoch): boolean {
    if (epoch !== this.committee.epoch) return epoch < this.committee.epoch;
    return this.isReplayingBlocks && this.epochFinality?.nextValidatorsHash !== undefined;
  }

  /** M-5: whether the key is that of a validator or a joiner, in an epoch that has not ended. */
  isMember(key: ValidatorKey): boolean {
    if (this.hasEnded(this.committee.epoch)) return false;
    if (this.committee.indexOf(key) !== undefined) return true;
    return this.joiners.has(key);
  }

  /** The highest height known to be final, whether or not it is delivered. */
  get highestFinalHeight(): number {
    return this.newestFinality?.height ?? 0;
  }

  /** Y-1: whether the replica is too far behind to take part in current votes. */
  get isFarBehind(): boolean {
    return this.highestFinalHeight > this.delivered.height + this.params.window;
  }

  /** The cut digest of the last final height. */
  get finalDigest(): Digest {
    return this.finality?.digest ?? this.config.genesis.digest;
  }

  /**
   * The lanes in the cut at a height: the committee, then the joiners admitted at least `window` heights
   * earlier. Every voter has executed that earlier height (P-2), so all voters compute the same list.
   */
  rosterAt(height: number): readonly ValidatorKey[] {
    return this.joiners.rosterAt(height, this.committee);
  }

  /** The roster of the next height to deliver. */
  get roster(): readonly ValidatorKey[] {
    return this.rosterAt(this.delivered.height + 1);
  }

  /** E-1: installs the next committee after the epoch's last height. */
  startEpoch(keys: readonly ValidatorKey[], settings = this.settings): void {
    this.setEpoch(Epoch.of(this.committee.epoch + 1), keys, settings);
    this.epochEnd = Height.of(this.finalHeight + this.params.epochHeights);
    this.endCalledAt = undefined;
    this.joiners.startEpoch(this.committee);
  }

  /**
   * V-3: whether a change of epoch waits for a block at this height. That holds for the rest of the epoch
   * once the block that calls for its end is final, and a quorum can therefore vote. It also holds for the
   * first height of a new validator set, at which the ledger activates that set.
   */
  isNeededForEpochChange(height: number): boolean {
    const { finalHeight, endCalledAt, committee } = this;
    if (endCalledAt !== undefined && endCalledAt <= finalHeight) return height <= this.epochEnd;
    const isFirst = height === finalHeight + 1 && this.finality?.nextValidatorsHash !== undefined;
    return isFirst && this.validatorsSince === committee.epoch;
  }

  /** When the earliest timer is due in the state after this height. Height 0 is genesis. */
  timerDueAt(height: number): Nanos | undefined {
    const genesisTimer = height === 0 ? this.config.genesis.nextTimerDue : undefined;
    return this.executed.get(height)?.nextTimerDue ?? genesisTimer;
  }

  /** V-3: when the earliest ledger timer is due after each executed height, from the last final one on. */
  get timersDue(): readonly { readonly height: number; readonly due: Nanos }[] {
    const heights = this.finalHeight === 0 ? new Set([0, ...this.executed.keys()]) : this.executed.keys();
    return [...heights].flatMap((height) => {
      const due = this.timerDueAt(height);
      return due === undefined ? [] : [{ height, due }];
    });
  }

  /**
   * P-2: whether finality and local execution have advanced far enough to vote at this height. A block
   * changes the lanes and the epoch's end only `window` heights later, so all voters agree on both.
   */
  windowOpen(height: number): boolean {
    const { window } = this.params;
    // Y-1: after starting from a checkpoint, wait for its state before voting.
    if (this.executedHeight < this.finalHeight) return false;
    return (
      height <= this.finalHeight + window && height <= this.epochEnd && this.executedHeight >= height - window
    );
  }

  /** O-2: whether the transaction is ordered or expired, so that no future cut can include it. */
  isFinished({ orderedAt, metadata }: TransactionRecord): boolean {
    return (
      orderedAt !== undefined || (metadata !== undefined && this.delivered.horizon >= metadata.validUntil)
    );
  }

  isSelf(key: Uint8Array): boolean {
    return key === this.ownKey || equalBytes(key, this.ownKey);
  }
}
