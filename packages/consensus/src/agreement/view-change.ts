import { assert, type Digest, equalBytes, type Height, View } from "@touchmark/core";
import type { ValidatorIndex } from "../protocol/committee.ts";
import type { FinalityCertificate, MessageOf, Prepared, ViewChange } from "../protocol/messages.ts";
import { newViewDigest, viewChangeDigest } from "../protocol/signing.ts";
import type { ReplicaState } from "../state/replica-state.ts";
import type { Delivery } from "./delivery.ts";
import type { OpenChain } from "./open-chain.ts";
import type { Voting } from "./voting.ts";

type NewView = MessageOf<"newView">;

export interface ViewListener {
  /** Called after this replica leaves this view. */
  left(view: View): void;
  /** Called after this replica accepts a NEW-VIEW. */
  entered(): void;
}

interface ViewChangerContext {
  readonly state: ReplicaState;
  readonly open: Pick<OpenChain, "add">;
  readonly delivery: Pick<Delivery, "adoptFinality">;
  readonly voting: Pick<Voting, "adoptCertificate" | "prepared">;
}

/**
 * P-4: view change. A replica that leaves a view broadcasts VIEW-CHANGE with its certificates. The next
 * leader collects a quorum of them into NEW-VIEW, from which every replica computes the cuts that must be
 * re-proposed.
 */
export class ViewChanger {
  private readonly context: ViewChangerContext;
  private readonly listener: ViewListener;
  /** P-5: the highest-view VIEW-CHANGE received from each validator. */
  private readonly claims = new Map<ValidatorIndex, ViewChange>();
  private chosen = new Map<number, Digest>();
  /** The NEW-VIEW of the current view. View 0 has none. */
  accepted: NewView | undefined;
  ownViewChange: MessageOf<"viewChange"> | undefined;
  ownNewView: NewView | undefined;

  constructor(context: ViewChangerContext, listener: ViewListener) {
    this.context = context;
    this.listener = listener;
  }

  /** P-4: the digest of the cut that this view must re-propose at the height. */
  chosenAt(height: number): Digest | undefined {
    return this.chosen.get(height);
  }

  /** P-5: the number of validators that have requested this view or a later one. */
  private countRequesting(view: number): number {
    let count = 0;
    for (const claim of this.claims.values()) if (claim.view >= view) count++;
    return count;
  }

  /** P-5: the timer for a pending view starts only once a quorum has requested that view. */
  get quorumHasLeft(): boolean {
    const { state } = this.context;
    return this.countRequesting(state.view) >= state.committee.quorum;
  }

  /** P-12: whether the validator has requested the view after this replica's. */
  hasLeft(validator: ValidatorIndex): boolean {
    return this.claims.get(validator)?.view === this.context.state.view + 1;
  }

  /** Whether the validator has requested this replica's view or a later one. */
  hasRequested(validator: ValidatorIndex): boolean {
    const claim = this.claims.get(validator);
    return claim !== undefined && claim.view >= this.context.state.view;
  }

  leaveFor(view: View, reason: string): void {
    const { state } = this.context;
    if (view <= state.view || state.halted) return;
    const previous = state.view;
    state.view = view;
    state.viewActive = false;
    this.chosen.clear();
    state.out.observe({ kind: "viewChange", view, reason });
    if (state.self !== undefined) this.sendViewChange(state.self);
    this.listener.left(previous);
  }

  private sendViewChange(self: ValidatorIndex): void {
    const { state } = this.context;
    assert(
      (this.ownViewChange?.view ?? 0) < state.view,
      "P-4: a replica must request each view at most once",
    );
    const body = {
      epoch: state.committee.epoch,
      view: state.view,
      finality: state.epochFinality,
      prepared: this.context.voting.prepared,
    };
    const signature = state.signer.sign(viewChangeDigest(state.chain, body));
    const message = { kind: "viewChange" as const, ...body, validator: self, signature };
    this.ownViewChange = message;
    state.out.persistAndBroadcast(message);
  }

  onViewChange(message: ViewChange): void {
    const { state } = this.context;
    this.adoptCertificates(message);
    const known = this.claims.get(message.validator);
    if (known !== undefined && known.view >= message.view) return;
    this.claims.set(message.validator, message);
    // P-5: follow f + 1 validators to a higher view, however distant, because one of them is correct.
    const claim = highestViewClaimedBy(
      [...this.claims.values()].map((it) => it.view),
      state.committee.f + 1,
    );
    if (claim !== undefined && claim > state.view) {
      const view = state.rules.agreement.viewOnClaims(claim, state.view);
      this.leaveFor(View.of(view), "P-5 CLAIMS");
    }
    this.sendNewViewIfReady();
  }

  private adoptCertificates(message: ViewChange): void {
    if (message.finality !== undefined) this.context.delivery.adoptFinality(message.finality);
    for (const { cut, certificate } of message.prepared) {
      if (cut.height <= this.context.state.delivered.height) continue;
      this.context.open.add(cut, certificate.digest);
      this.context.voting.adoptCertificate(certificate);
    }
  }

  /** P-4: as the leader of the pending view, sends NEW-VIEW once a quorum has requested exactly that view. */
  private sendNewViewIfReady(): void {
    const { state } = this.context;
    if (state.viewActive || !state.isLeader || this.ownNewView?.view === state.view) return;

    const changes = [...this.claims.values()]
      .filter((it) => it.view === state.view)
      .sort((a, b) => a.validator - b.validator)
      .slice(0, state.committee.quorum);
    if (changes.length < state.committee.quorum) return;

    const { chosen } = chooseForView(changes);
    const body = {
      epoch: state.committee.epoch,
      view: state.view,
      viewChanges: changes,
      chosen: chosen.map((it) => ({ height: it.cut.height, digest: it.certificate.digest })),
    };
    const signature = state.signer.sign(newViewDigest(state.chain, body));
    const message: NewView = { kind: "newView", ...body, signature };

    this.ownNewView = message;
    state.out.persistAndBroadcast(message);
  }

  onNewView(message: NewView): void {
    const { state } = this.context;
    if (message.view < state.view || (message.view === state.view && state.viewActive)) return;

    const choice = chooseForView(message.viewChanges);
    // P-4: recompute the choice and ignore a leader that chose differently. The VIEW-CHANGEs are signed, so
    // the leader cannot remove a certificate from them.
    if (!sameChoice(message.chosen, choice.chosen)) {
      state.out.observe({ kind: "ignored", message: "newView", reason: "P-4 CHOICE" });
      return;
    }

    for (const change of message.viewChanges) this.adoptCertificates(change);
    this.accept(message);
    state.out.persist({ kind: "acceptedView", newView: message });
    state.out.observe({ kind: "newView", view: message.view });
    this.listener.entered();
  }

  /** Enters the view of a NEW-VIEW received from a peer or restored from the WAL. */
  accept(message: NewView): void {
    const { state } = this.context;
    assert(message.epoch === state.committee.epoch, "E-1: a NEW-VIEW must belong to the current epoch");
    const lowestView = state.viewActive ? state.view + 1 : state.view;
    assert(message.view >= lowestView, "P-4: views must be entered in ascending order");
    state.view = message.view;
    state.viewActive = true;
    this.accepted = message;
    this.chosen = new Map(message.chosen.map((it) => [it.height, it.digest]));
  }

  /** E-1: every epoch starts at view 0. */
  reset(): void {
    this.claims.clear();
    this.chosen.clear();
    this.accepted = undefined;
    this.ownViewChange = undefined;
    this.ownNewView = undefined;
    this.context.state.view = View.of(0);
    this.context.state.viewActive = true;
  }
}

export interface ViewChoice {
  /** The highest finality certificate among the VIEW-CHANGE messages, or undefined at the start of an epoch. */
  readonly base: FinalityCertificate | undefined;
  /** The cuts that the new view must re-propose, at consecutive ascending heights. */
  readonly chosen: readonly Prepared[];
}

/**
 * P-4: computes where a new view starts, deterministically from a quorum of VIEW-CHANGE messages. Starting
 * above the highest finality certificate, each height takes the cut with the highest-view prepare certificate
 * among the cuts that extend the cut chosen for the previous height. The first height without such a cut ends
 * the list. A committed cut is never replaced, because every quorum includes a correct validator that signed
 * its COMMIT, and that validator reports its certificate or a later one on the same chain.
 *
 * Without a finality certificate, the list starts at the lowest prepared height. If any cut is committed, that is
 * the epoch's first height, which a replica that started from a snapshot does not know.
 */
export function chooseForView(viewChanges: readonly ViewChange[]): ViewChoice {
  const base = highestFinality(viewChanges);
  const chosen: Prepared[] = [];
  const heights = viewChanges.flatMap(({ prepared }) => prepared.map((it) => it.cut.height));
  let next = bestAt(viewChanges, base === undefined ? Math.min(...heights) : base.height + 1, base?.digest);
  while (next !== undefined) {
    chosen.push(next);
    next = bestAt(viewChanges, next.cut.height + 1, next.certificate.digest);
  }
  return { base, chosen };
}

export function highestFinality(viewChanges: readonly ViewChange[]): FinalityCertificate | undefined {
  let highest: FinalityCertificate | undefined;
  for (const { finality } of viewChanges) {
    if (finality !== undefined && (highest === undefined || finality.height > highest.height)) {
      highest = finality;
    }
  }
  return highest;
}

function bestAt(
  viewChanges: readonly ViewChange[],
  height: number,
  parent: Uint8Array | undefined,
): Prepared | undefined {
  let best: Prepared | undefined;
  for (const { prepared } of viewChanges) {
    for (const candidate of prepared) {
      if (candidate.cut.height !== height) continue;
      if (parent !== undefined && !equalBytes(candidate.cut.parent, parent)) continue;
      // A view certifies at most one cut per height, so there are no ties.
      if (best === undefined || candidate.certificate.view > best.certificate.view) best = candidate;
    }
  }
  return best;
}

/** P-5: the highest view such that at least `count` validators have requested it or a later one. */
export function highestViewClaimedBy(claims: Iterable<number>, count: number): number | undefined {
  return [...claims].sort((a, b) => b - a)[count - 1];
}

export function sameChoice(
  a: readonly { readonly height: Height; readonly digest: Uint8Array }[],
  b: readonly Prepared[],
): boolean {
  const isSame = (it: (typeof a)[number], other: Prepared | undefined) =>
    it.height === other?.cut.height && equalBytes(it.digest, other.certificate.digest);
  return a.length === b.length && a.every((it, i) => isSame(it, b[i]));
}
