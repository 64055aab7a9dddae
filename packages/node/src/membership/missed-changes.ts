import {
  Committee,
  type FinalityCertificate,
  isSameSet,
  type PeerKey,
  SET_CHANGES_MAX,
} from "@touchmark/consensus";
import { bytesToKey, decode, type Epoch, isRejection } from "@touchmark/core";
import { SET_CHANGES_PAGE, setChangesResponse, TrustedSet, type TrustPoint } from "@touchmark/light";
import { NATIVE_CRYPTO } from "@touchmark/light/native";
import type { FetchChanges } from "../p2p/handshake.ts";

/** N-64: the request for a page of validator set changes. Its body is the first epoch. */
export const CHANGES_REQUEST = "changes";

/** The name of the one history that all peers other than the witnesses extend. */
const SHARED = "";

interface EpochSet extends Pick<TrustPoint, "epoch" | "validators"> {
  /** The certificate that named this set, unless it is the set of the executed state. */
  readonly finality?: FinalityCertificate;
}

interface MissedChangesOptions {
  /** The validators of the latest executed state. */
  trusted(): TrustPoint;
  /** One key for each configured peer. */
  witnesses(): readonly PeerKey[];
  onChange(): void;
}

/**
 * N-64: the validator sets that peers have proved, and that this node has not reached by executing blocks. They
 * decide which peers the node asks, and which votes it ignores. The replica verifies every change again.
 */
export class MissedChanges {
  private readonly options: MissedChangesOptions;
  /** By witness: a set of the executed state, followed by the later ones. Retired keys can prove false ones. */
  private readonly histories = new Map<string, readonly EpochSet[]>();
  /** The same histories. The one that most witnesses support comes first. */
  private ranked: readonly (readonly EpochSet[])[] = [];
  private isClosed = false;

  constructor(options: MissedChangesOptions) {
    this.options = options;
  }

  get exist(): boolean {
    return this.ranked.length > 0;
  }

  /** The newest proven set, or else the set of the executed state. */
  get committee(): Committee {
    const { epoch, validators } = this.newestOf(this.ranked[0]);
    return new Committee(epoch, validators);
  }

  /** Whether the changes that this witness has supplied so far lead to `committee`. */
  agreesWith(witness: PeerKey): boolean {
    const { validators } = this.newestOf(this.histories.get(bytesToKey(witness)));
    return isSameSet(validators, this.newestOf(this.ranked[0]).validators);
  }

  /** M-5: the certificate of the first proven change in this epoch or a later one. */
  firstFrom(epoch: Epoch): FinalityCertificate | undefined {
    const isLater = (it?: EpochSet) => it?.finality !== undefined && it.finality.epoch >= epoch;
    return this.ranked.find((sets) => isLater(sets.at(-1)))?.find(isLater)?.finality;
  }

  private newestOf(sets: readonly EpochSet[] | undefined): EpochSet {
    return sets?.at(-1) ?? this.options.trusted();
  }

  /** Verifies one page of a peer's changes. Resolves to whether the peer may have another. */
  async follow(fetch: FetchChanges, peer?: PeerKey): Promise<boolean> {
    if (this.isClosed) return false;

    const name = peer && this.witnesses.includes(bytesToKey(peer)) ? bytesToKey(peer) : SHARED;
    const from = this.newestOf(this.histories.get(name)).epoch;
    const page = decode(setChangesResponse, await fetch(from, setChangesResponse.maxBytes));
    if (this.isClosed || isRejection(page)) return false;

    const own = this.options.trusted();
    const sets = this.histories.get(name) ?? [own];
    const set = new TrustedSet({ ...own, ...this.newestOf(sets) }, NATIVE_CRYPTO);
    const added: EpochSet[] = [];
    // Another peer may have supplied the first changes meanwhile.
    for (const change of page.items.filter((it) => it.finality.epoch >= set.trusted.epoch)) {
      if (sets.length > SET_CHANGES_MAX || isRejection(set.follow(change))) break;
      added.push({ epoch: set.trusted.epoch, ...change });
    }

    if (added.length > 0) {
      this.histories.set(name, [...sets, ...added]);
      this.rank();
    }
    return page.items.length === SET_CHANGES_PAGE && set.trusted.epoch > from;
  }

  /** Forgets a history once the executed blocks have reached its last set, or have led to a different set. */
  executed(): void {
    if (!this.exist || this.isClosed) return;
    const { epoch, validators } = this.options.trusted();
    for (const [name, sets] of this.histories) {
      const reached = sets.findLast((it) => it.epoch <= epoch);
      if (reached === sets.at(-1) || !isSameSet(reached?.validators ?? [], validators)) {
        this.histories.delete(name);
      }
    }
    if (this.histories.size < this.ranked.length) this.rank();
  }

  private get witnesses(): readonly string[] {
    return this.options.witnesses().map(bytesToKey);
  }

  /** A witness supports every history that contains its own last set. */
  private rank(): void {
    const { histories, witnesses } = this;
    for (const name of histories.keys()) {
      if (name !== SHARED && !witnesses.includes(name)) histories.delete(name);
    }
    const ends = witnesses.flatMap((it) => histories.get(it)?.at(-1) ?? []);
    const supportOf = (sets: readonly EpochSet[]) =>
      ends.filter((end) =>
        sets.some((it) => it.epoch === end.epoch && isSameSet(it.validators, end.validators)),
      ).length;
    this.ranked = [...histories.values()]
      .map((sets) => ({ sets, support: supportOf(sets), epoch: this.newestOf(sets).epoch }))
      .sort((a, b) => b.support - a.support || b.epoch - a.epoch)
      .map((it) => it.sets);
    this.options.onChange();
  }

  close(): void {
    this.isClosed = true;
  }
}
