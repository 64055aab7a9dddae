import { Epoch } from "@touchmark/core";
import { isSameSet, type ValidatorKey } from "../protocol/committee.ts";
import { SET_CHANGES_MAX, SET_CHANGES_PER_MESSAGE, type SetChange } from "../protocol/messages.ts";
import type { ReplicaState } from "../state/replica-state.ts";

/** After this many repeated requests for the next page, the pages may lead past every peer's snapshot. */
const RETRIES_MAX = 8;

/** Y-1: the pages of validator set changes since the replica's epoch, from any peers. None has a gap (M-2). */
export class SetChangePages {
  private readonly state: ReplicaState;
  private changes: readonly SetChange[] = [];
  /** The set that signed the first of `changes`. */
  private signers: readonly ValidatorKey[] = [];
  /** The epoch after each page, in ascending order. */
  private ends: readonly Epoch[] = [];
  private requested = Epoch.of(0);
  private retries = 0;

  constructor(state: ReplicaState) {
    this.state = state;
  }

  /** The latest epoch whose validators this replica has verified. */
  get knownEpoch(): Epoch {
    this.prune();
    return this.ends.at(-1) ?? this.state.committee.epoch;
  }

  /** The number of requests in which `nextRequest` covers every page. */
  get requestsPerPass(): number {
    return this.ends.length + RETRIES_MAX + 1;
  }

  /** The epoch to ask from. It visits each page in turn, because a peer ignores a request beyond its snapshot. */
  nextRequest(): Epoch {
    const { knownEpoch } = this;
    const next = this.ends.find((it) => it > this.requested);
    const isPastLastPage = next === undefined && this.ends.length > 0;
    if (isPastLastPage) this.retries++;

    if (isPastLastPage && this.retries > RETRIES_MAX) {
      this.retries = 0;
      this.requested = this.state.committee.epoch;
    } else {
      this.requested = next ?? knownEpoch;
    }
    return this.requested;
  }

  /** The changes before `epoch`, if a proof may start there. The keys of past epochs may be compromised. */
  before(epoch: Epoch): readonly SetChange[] | undefined {
    this.prune();
    if (epoch !== this.state.committee.epoch && !this.ends.includes(epoch)) return undefined;
    return this.changes.filter((it) => it.finality.epoch < epoch);
  }

  /** Whether the pages prove that there were more changes than these. */
  exceed(changes: readonly SetChange[]): boolean {
    this.prune();
    const { epoch } = this.state.committee;
    return this.changes.length > changes.filter((it) => it.finality.epoch >= epoch).length;
  }

  /** Stores a full page if it extends the earlier ones, and returns whether it did. */
  add(from: Epoch, page: readonly SetChange[]): boolean {
    const last = page[SET_CHANGES_PER_MESSAGE - 1];
    if (from !== this.knownEpoch || last === undefined || this.changes.length >= SET_CHANGES_MAX) {
      return false;
    }
    const epoch = Epoch.of(last.finality.epoch + 1);
    this.changes = [...this.changes, ...page];
    this.signers = this.state.committee.keys;
    this.ends = [...this.ends, epoch];
    this.state.out.push({ kind: "trust", epoch, validators: last.validators });
    return true;
  }

  /** Removes the changes that block sync has passed, or all of them if the blocks led to another set. */
  private prune(): void {
    const { epoch, keys } = this.state.committee;
    const passed = this.changes.filter((it) => it.finality.epoch < epoch);
    this.signers = passed.at(-1)?.validators ?? this.signers;
    const matches = isSameSet(this.signers, keys);
    this.changes = matches ? this.changes.slice(passed.length) : [];
    this.ends = matches ? this.ends.filter((it) => it > epoch) : [];
  }
}
