import {
  Committee,
  DEFAULT_SETTINGS,
  type FinalityCertificate,
  type Genesis,
  type Message,
  type PeerKey,
  type Rules,
  rulesAt,
  type ValidatorIndex,
  type ValidatorKey,
} from "@touchmark/consensus";
import { bytesToKey, Epoch, equalBytes, Height, must } from "@touchmark/core";
import type { ExecutedReport } from "./ports.ts";

/** The number of epochs whose committees are kept. Older certificates can no longer be verified. */
const EPOCHS_RETAINED = 130;

/** The validator sets that this node knows, and the recipients of broadcasts. */
export class CommitteeRegistry {
  private readonly ownKey: ValidatorKey;
  private readonly rules: Rules;
  private adoptedEpoch = 0;
  private readonly committees = new Map<number, Committee>();
  /** The committee of the latest executed height. */
  current: Committee;
  /** M-5: the first epoch that has not ended at this node. The keys of earlier ones may be retired. */
  openEpoch = Epoch.of(0);
  /** The recipients of broadcasts: all validators and joiners (E-1) except this node. */
  others: readonly ValidatorKey[] = [];
  /** Whether this node is a validator or a joiner. */
  hasLane = false;

  constructor(ownKey: ValidatorKey, { validators, settings = DEFAULT_SETTINGS }: Genesis, rules: Rules) {
    this.ownKey = ownKey;
    this.rules = rules;
    this.current = this.register(Epoch.of(0), validators, settings.version);
    this.setLaneOwners(validators);
  }

  committeeOf(epoch: Epoch): Committee | undefined {
    return this.committees.get(epoch);
  }

  /** P-20: the validator that must have signed the message, if only a leader may sign its kind. */
  leaderFor(message: Message): ValidatorIndex | undefined {
    if (message.kind !== "preprepare" && message.kind !== "newView") return undefined;
    return this.committeeOf(message.epoch)?.leaderOf(message.view);
  }

  update({ epoch, validators, nextValidators, nextSettings, joiners }: ExecutedReport): void {
    this.current = this.register(epoch, validators);
    // Each block predicts the next committee, and the epoch's last block decides it. Y-1: so does a checkpoint,
    // which can be adopted while earlier blocks are still being executed.
    if (epoch + 1 !== this.adoptedEpoch) {
      this.register(Epoch.of(epoch + 1), nextValidators ?? validators, nextSettings.version);
    }
    // K-2: after a recovery, the next validators have never been joiners.
    const all = new Map(
      [...validators, ...joiners, ...(nextValidators ?? [])].map((key) => [bytesToKey(key), key]),
    );
    this.setLaneOwners([...all.values()]);
  }

  /** Y-1: the replica continues from a checkpoint of this epoch. */
  adopt(epoch: Epoch, validators: readonly ValidatorKey[], version: number): void {
    this.adoptedEpoch = epoch;
    this.register(epoch, validators, version);
  }

  /** The replica has reached the height of this certificate. */
  finalized({ epoch, nextValidatorsHash }: FinalityCertificate): void {
    this.openEpoch = nextValidatorsHash === undefined ? epoch : Epoch.of(epoch + 1);
  }

  /** E-12: without a `version`, the epoch keeps its election. */
  private register(epoch: Epoch, validators: readonly ValidatorKey[], version?: number): Committee {
    const known = this.committees.get(epoch);
    const { election } = version === undefined ? (known ?? this.current) : rulesAt(this.rules, version);
    if (known?.election === election && equalKeyLists(known.keys, validators)) return known;
    const committee = new Committee(epoch, validators, election);
    this.committees.set(epoch, committee);
    this.committees.delete(epoch - EPOCHS_RETAINED);
    return committee;
  }

  /** Y-1: forgets no committee, because this node is still in an earlier epoch. */
  registerAhead(epoch: Epoch, validators: readonly ValidatorKey[]): void {
    const { election } = this.committees.get(epoch) ?? this.current;
    this.committees.set(epoch, new Committee(epoch, validators, election));
  }

  private setLaneOwners(keys: readonly ValidatorKey[]): void {
    this.others = keys.filter((key) => !equalBytes(key, this.ownKey));
    this.hasLane = this.others.length < keys.length;
  }
}

export function equalKeyLists(a: readonly ValidatorKey[], b: readonly ValidatorKey[]): boolean {
  return a.length === b.length && a.every((key, i) => equalBytes(key, b[i] ?? new Uint8Array()));
}

/** N-74: the final heights that other validators report. They show whether this node is behind. */
export class PeerHeights {
  private readonly reported = new Map<string, Height>();
  private readonly lags = new Map<string, number>();
  /** This node's latest final height. */
  ownHeight = 0;
  private isConfirmed = false;

  /** Records the height in a validator's ping. */
  record(from: PeerKey, height: Height): void {
    this.reported.set(bytesToKey(from), height);
    // Compared on arrival, because this node finalises more blocks before the next ping.
    this.lags.set(bytesToKey(from), Math.max(0, this.ownHeight - height));
  }

  /** A report becomes outdated without a connection, unless the chain needs every vote to advance. */
  peerDown(key: PeerKey, committee: Committee): void {
    if (committee.quorum < committee.n) this.reported.delete(bytesToKey(key));
    this.isConfirmed &&= this.networkHeight(committee) !== undefined;
  }

  /**
   * `networkHeight` is only a lower bound, which one liar among f + 1 can choose. A height up to `limit` therefore
   * counts only after a quorum has reported no more. That quorum includes an honest signer of the latest block.
   */
  confirmedHeight(committee: Committee, ownKey: PeerKey, limit: number): Height | undefined {
    const height = this.networkHeight(committee);
    const isBehind = height !== undefined && height > limit;
    const agrees = (key: PeerKey) =>
      equalBytes(key, ownKey) || (this.reported.get(bytesToKey(key)) ?? Number.POSITIVE_INFINITY) <= limit;
    this.isConfirmed =
      !isBehind && (this.isConfirmed || committee.keys.filter(agrees).length >= committee.quorum);
    return isBehind || this.isConfirmed ? height : undefined;
  }

  /** N-23: how far a validator was behind this node at its latest ping. */
  blocksBehind(key: PeerKey): number | undefined {
    return this.lags.get(bytesToKey(key));
  }

  /** The highest height that f + 1 validators report, so at least one honest validator has reached it. */
  networkHeight({ keys, f }: Committee): Height | undefined {
    const heights = keys.flatMap((key) => this.reported.get(bytesToKey(key)) ?? []).sort((a, b) => b - a);
    if (heights.length > f) return must(heights[f], "the height reported by f + 1 validators");
    // A sole validator has no peers to compare with.
    return keys.length === 1 ? Height.of(0) : undefined;
  }
}
