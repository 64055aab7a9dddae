import { SET_CHANGES_PAGE, setChangesResponse } from "@touchmark/api";
import { TrustedSet, type TrustPoint } from "@touchmark/client/light";
import { NATIVE_CRYPTO } from "@touchmark/client/native";
import { Committee, type FinalityCertificate, isSameSet, SET_CHANGES_MAX } from "@touchmark/consensus";
import { decode, type Epoch, isRejection } from "@touchmark/core";
import type { FetchChanges } from "../p2p/handshake.ts";

/** N-64: the request for a page of validator set changes. Its body is the first epoch. */
export const CHANGES_REQUEST = "changes";

interface EpochSet extends Pick<TrustPoint, "epoch" | "validators"> {
  /** The certificate that named this set, unless it is the set of the executed state. */
  readonly finality?: FinalityCertificate;
}

interface MissedChangesOptions {
  /** The validators of the latest executed state. */
  trusted(): TrustPoint;
  onChange(): void;
}

/**
 * N-64: the validator sets that peers have proved, and that this node has not reached by executing blocks. They
 * decide which peers the node asks, and which votes it ignores. The replica verifies every change again.
 */
export class MissedChanges {
  private readonly options: MissedChangesOptions;
  /** Empty, or the set of the executed state followed by the later ones. */
  private sets: readonly EpochSet[] = [];
  private isClosed = false;

  constructor(options: MissedChangesOptions) {
    this.options = options;
  }

  get exist(): boolean {
    return this.sets.length > 0;
  }

  /** The newest proven set, or else the set of the executed state. */
  get committee(): Committee {
    const { epoch, validators } = this.newest;
    return new Committee(epoch, validators);
  }

  /** M-5: the certificate of the first proven change in this epoch or a later one. */
  firstFrom(epoch: Epoch): FinalityCertificate | undefined {
    return this.sets.find((it) => it.finality !== undefined && it.finality.epoch >= epoch)?.finality;
  }

  private get newest(): EpochSet {
    return this.sets.at(-1) ?? this.options.trusted();
  }

  /** Verifies one page of a peer's changes. Resolves to whether the peer may have another. */
  async follow(fetch: FetchChanges): Promise<boolean> {
    if (this.isClosed) return false;
    const from = this.newest.epoch;
    const page = decode(setChangesResponse, await fetch(from, setChangesResponse.maxBytes));
    if (this.isClosed || isRejection(page)) return false;
    const own = this.options.trusted();
    const set = new TrustedSet({ ...own, ...this.newest }, NATIVE_CRYPTO);
    const added: EpochSet[] = [];
    // Another peer may have supplied the first changes meanwhile.
    for (const change of page.items.filter((it) => it.finality.epoch >= set.trusted.epoch)) {
      if (this.sets.length > SET_CHANGES_MAX || isRejection(set.follow(change))) break;
      added.push({ epoch: set.trusted.epoch, ...change });
    }
    if (added.length > 0) {
      this.sets = [...(this.exist ? this.sets : [own]), ...added];
      this.options.onChange();
    }
    return page.items.length === SET_CHANGES_PAGE && this.newest.epoch > from;
  }

  /** Forgets the sets once the executed blocks have reached the last one, or have led to a different set. */
  executed(): void {
    if (!this.exist || this.isClosed) return;
    const { epoch, validators } = this.options.trusted();
    const reached = this.sets.findLast((it) => it.epoch <= epoch);
    if (reached !== this.newest && isSameSet(reached?.validators ?? [], validators)) return;
    this.sets = [];
    this.options.onChange();
  }

  close(): void {
    this.isClosed = true;
  }
}
