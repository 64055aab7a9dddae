import { type Digest, Epoch, equalBytes, ZERO_DIGEST } from "@touchmark/core";
import { SET_CHANGES_MAX, SET_CHANGES_PER_MESSAGE, type SetChange } from "../protocol/messages.ts";
import { extendSetHistory } from "../protocol/signing.ts";
import { isSameSet } from "../state/epochs.ts";
import type { ReplicaState } from "../state/replica-state.ts";

/** After this many repeated requests for the next page, an earlier page may have omitted a change. */
const RETRIES_MAX = 8;

/**
 * Y-1: the pages of validator set changes since the replica's epoch, from any peers. A peer can omit a change, or
 * replace it with the end of a later epoch, but cannot make it earlier. Where two pages first differ, the earlier
 * epoch therefore wins. A correct page is never replaced, and no state is kept for any peer.
 */
export class SetChangePages {
  private readonly state: ReplicaState;
  private changes: readonly SetChange[] = [];
  /** The hash chain of the changes before `changes`. */
  private history: Digest | undefined;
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

  /** The epoch to ask from. It visits each page in turn, so that correct peers can replace a faulty one. */
  nextRequest(): Epoch {
    const { knownEpoch } = this;
    const next = this.ends.find((it) => it > this.requested);
    if (next === undefined && this.ends.length > 0 && ++this.retries > RETRIES_MAX) {
      this.retries = 0;
      this.requested = this.state.committee.epoch;
    } else this.requested = next ?? knownEpoch;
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

  /** Stores a full page if it extends or corrects the earlier ones, and returns whether it did. */
  add(from: Epoch, page: readonly SetChange[]): boolean {
    const { committee, setHistory, out } = this.state;
    const before = this.before(from);
    const last = page[SET_CHANGES_PER_MESSAGE - 1];
    if (before === undefined || last === undefined || before.length >= SET_CHANGES_MAX) return false;
    // Every epoch's end verifies, and one without a change could be earlier than the next real change.
    const keys = before.at(-1)?.validators ?? committee.keys;
    if (page.some((it, i) => isSameSet(page[i - 1]?.validators ?? keys, it.validators))) return false;
    const difference = page
      .map((it, i) => it.finality.epoch - (this.changes[before.length + i]?.finality.epoch ?? Epoch.max))
      .find((it) => it !== 0);
    if (difference === undefined || difference > 0) return false;
    const epoch = Epoch.of(last.finality.epoch + 1);
    this.changes = [...before, ...page];
    this.history = setHistory;
    this.ends = [...this.ends.filter((it) => it <= from), epoch];
    out.push({ kind: "trust", epoch, validators: last.validators });
    return true;
  }

  /** Removes the changes that block sync has passed, or all of them if the blocks had other changes. */
  private prune(): void {
    if (this.changes.length === 0) return;
    const { chain, committee, setHistory } = this.state;
    const passed = this.changes.filter((it) => it.finality.epoch < committee.epoch);
    this.history = extendSetHistory(chain, this.history, passed);
    const matches = equalBytes(this.history ?? ZERO_DIGEST, setHistory ?? ZERO_DIGEST);
    this.changes = matches ? this.changes.slice(passed.length) : [];
    this.ends = matches ? this.ends.filter((it) => it > committee.epoch) : [];
  }
}
