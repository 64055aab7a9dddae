import {
  assert,
  bytesToKey,
  type Digest,
  equalBytes,
  type Height,
  type Nanos,
  type View,
} from "@touchmark/core";
import type { Block } from "../protocol/block.ts";
import type { Committee, ValidatorIndex } from "../protocol/committee.ts";
import type {
  FinalBody,
  FinalityCertificate,
  MessageOf,
  PrepareCertificate,
  Signer,
  Vote,
} from "../protocol/messages.ts";
import { contradicts, isSameState } from "./state-split.ts";

export interface Proposal {
  readonly message: MessageOf<"preprepare">;
  readonly digest: Digest;
  /** V-2: the cut is checked for omitted batches as of this time. */
  readonly arrivedAt: Nanos;
  /** P-8: the last time a batch or body that the cut depends on was found missing. */
  incompleteAt: Nanos | undefined;
  /** V-2: why this replica rejected the proposal. A rejected proposal is never reconsidered. */
  rejection: string | undefined;
}

/** Consensus state of one height that is not yet final. */
export class Instance {
  readonly height: Height;
  /** P-6: one proposal per leader, from its highest view. */
  private readonly proposals = new Map<ValidatorIndex, Proposal>();
  readonly prepares = new Ballot();
  readonly commits = new Ballot();
  readonly finals = new FinalBallot();
  readonly certificates = new Certificates();
  /** The commit certificate: a quorum of COMMIT votes in one view. */
  committed: MessageOf<"committed"> | undefined;
  finality: FinalityCertificate | undefined;
  /** Y-1: the cut decided here, as inferred from the parent digest of the next height's decided cut. */
  implied: Digest | undefined;
  /** The views of this replica's last PREPARE and COMMIT. They are restored after a restart (P-7). */
  preparedIn: View | undefined;
  committedIn: View | undefined;
  /** The fields that FINAL signs, from local execution. Not restored after a restart. */
  body: FinalBody | undefined;
  /** P-11: the latest block that the host was asked to execute before its delivery, and the result. */
  speculation: { readonly block: Block; body: FinalBody | undefined } | undefined;
  /** The view of this replica's last FINAL with a view, and whether it has sent one without (P-7). */
  finalSentIn: View | undefined;
  hasSentPlainFinal = false;
  /** P-15: every FINAL that this replica has signed here, also before a restart. */
  private readonly ownFinals: Final[] = [];

  constructor(height: Height) {
    this.height = height;
  }

  /** The digest of the cut decided at this height, if known. */
  get decided(): Digest | undefined {
    return this.committed?.digest ?? this.finality?.digest ?? this.implied;
  }

  /** Records a vote that the replica is about to sign. */
  recordVote(kind: Vote["kind"], view: View): void {
    const last = kind === "prepare" ? this.preparedIn : this.committedIn;
    assert(last === undefined || last < view, "P-1: a vote must be in a later view than the previous one");
    if (kind === "prepare") this.preparedIn = view;
    else this.committedIn = view;
  }

  recordFinal(vote: Final): void {
    this.ownFinals.push(vote);
    if (vote.view === undefined) this.hasSentPlainFinal = true;
    else this.finalSentIn = vote.view;
  }

  /** P-15: whether this replica has already signed another result for the same block. */
  hasSignedOtherThan(result: FinalBody): boolean {
    return this.ownFinals.some((it) => contradicts(it, result));
  }

  /** P-15: whether the current result allows this replica to resend its FINAL. A restart leaves no result. */
  confirms(vote: Final): boolean {
    if (this.body !== undefined) return !contradicts(vote, this.body);

    const speculated = this.speculation?.body;
    return speculated !== undefined && isSameState(vote, speculated);
  }

  get hasSentFinal(): boolean {
    return this.hasSentPlainFinal || this.finalSentIn !== undefined;
  }

  addProposal(leader: ValidatorIndex, proposal: Proposal): "first" | "replaced" | "older" {
    const known = this.proposals.get(leader);
    if (known !== undefined && known.message.view >= proposal.message.view) return "older";
    this.proposals.set(leader, proposal);
    return known === undefined ? "first" : "replaced";
  }

  /** P-6: whether a stored proposal, certificate or decision at this height refers to the cut. */
  references(digest: Digest): boolean {
    if (this.certificates.references(digest)) return true;
    const decided = [this.committed?.digest, this.finality?.digest, this.implied];
    for (const proposal of this.proposals.values()) decided.push(proposal.digest);
    return decided.some((it) => it !== undefined && equalBytes(it, digest));
  }

  proposalOf(leader: ValidatorIndex, view: View): Proposal | undefined {
    const proposal = this.proposals.get(leader);
    return proposal?.message.view === view ? proposal : undefined;
  }
}

/** P-6: the consensus state of each height that is not yet final, created on demand. */
export class Instances {
  private readonly byHeight = new Map<number, Instance>();

  at(height: Height): Instance {
    let instance = this.byHeight.get(height);
    if (instance === undefined) {
      instance = new Instance(height);
      this.byHeight.set(height, instance);
    }
    return instance;
  }

  get all(): Iterable<Instance> {
    return this.byHeight.values();
  }

  find(height: number): Instance | undefined {
    return this.byHeight.get(height);
  }

  forgetThrough(height: number): void {
    for (const known of this.byHeight.keys()) if (known <= height) this.byHeight.delete(known);
  }

  /** P-7: keeps the heights whose FINAL was restored from the WAL, or replay would sign them again. */
  forgetBetween(lower: number, upper: number): void {
    for (const [known, { hasSentFinal }] of this.byHeight) {
      if (known > lower && known < upper && !hasSentFinal) this.byHeight.delete(known);
    }
  }

  clear(): void {
    this.byHeight.clear();
  }
}

/** Returns the signers of these votes in the order that certificates require. */
function sortedByValidator(signers: readonly Signer[]): readonly Signer[] {
  const copies = signers.map(({ validator, signature }) => ({ validator, signature }));
  return copies.sort((a, b) => a.validator - b.validator);
}

/** The votes of one phase at one height. P-6: only each validator's highest view is stored. */
export class Ballot {
  private readonly byValidator = new Map<ValidatorIndex, Vote>();
  /** Vote counts by view and digest. They avoid scanning all votes until a quorum exists. */
  private readonly counts = new Map<View, Map<string, number>>();

  get isEmpty(): boolean {
    return this.byValidator.size === 0;
  }

  has(validator: ValidatorIndex, view: View): boolean {
    return this.byValidator.get(validator)?.view === view;
  }

  /** Returns false if the validator has already voted in this view or a later one. */
  add(vote: Vote): boolean {
    const known = this.byValidator.get(vote.validator);
    if (known !== undefined && known.view >= vote.view) return false;
    if (known !== undefined) this.count(known, -1);
    this.count(vote, 1);
    this.byValidator.set(vote.validator, vote);
    return true;
  }

  private count({ view, digest }: Vote, change: 1 | -1): void {
    const viewCounts = this.counts.get(view) ?? new Map<string, number>();
    const key = bytesToKey(digest);
    const remaining = (viewCounts.get(key) ?? 0) + change;
    assert(remaining >= 0, "P-6: a replaced vote must have been counted");
    if (remaining > 0) viewCounts.set(key, remaining);
    else viewCounts.delete(key);
    if (viewCounts.size > 0) this.counts.set(view, viewCounts);
    else this.counts.delete(view);
  }

  /** Returns the digest and its signers if a quorum voted for one digest in this view. */
  quorum(
    committee: Committee,
    view: View,
    quorum: number,
  ): { digest: Digest; signers: readonly Signer[] } | undefined {
    for (const [key, count] of this.counts.get(view) ?? []) {
      if (count < quorum) continue;
      const votes = [...this.byValidator.values()].filter(
        (it) => it.view === view && committee.isIndex(it.validator) && bytesToKey(it.digest) === key,
      );
      const [first] = votes;
      if (first === undefined || votes.length < quorum) continue;
      return { digest: first.digest, signers: sortedByValidator(votes.slice(0, quorum)) };
    }
    return undefined;
  }
}

type Final = MessageOf<"final">;

/** Validators whose FINAL votes name the same state and the same view. */
interface Group {
  readonly final: Final;
  signers: readonly Final[];
}

/** The FINAL votes for one height. P-6: each validator has one without a view, and one of its highest view. */
export class FinalBallot {
  private readonly plain = new Map<ValidatorIndex, Final>();
  private readonly inView = new Map<ValidatorIndex, Final>();
  private groups: Group[] = [];

  add(final: Final): boolean {
    const votes = final.view === undefined ? this.plain : this.inView;
    const known = votes.get(final.validator);
    if (known !== undefined && (known.view ?? 0) >= (final.view ?? 0)) return false;
    if (known !== undefined) this.remove(known);
    votes.set(final.validator, final);
    // P-11: votes of different views must never add up. Each view may have prepared a different cut.
    const group = this.groups.find((it) => it.final.view === final.view && isSameState(it.final, final));
    if (group === undefined) this.groups.push({ final, signers: [final] });
    else group.signers = [...group.signers, final];
    return true;
  }

  private remove(final: Final): void {
    for (const group of this.groups) group.signers = group.signers.filter((it) => it !== final);
    this.groups = this.groups.filter((it) => it.signers.length > 0);
  }

  /** Whether the validator has sent a FINAL without a view, or one of this view. */
  has(validator: ValidatorIndex, view: View | undefined): boolean {
    return this.plain.has(validator) || (view !== undefined && this.inView.get(validator)?.view === view);
  }

  /** The validators that have signed this result, in any view. */
  signersOf(result: FinalBody): readonly ValidatorIndex[] {
    const groups = this.groups.filter((it) => isSameState(it.final, result));
    return groups.flatMap(({ signers }) => signers.map((it) => it.validator));
  }

  /** Whether any vote has no view, or another view than this one. */
  hasVoteOutside(view: View): boolean {
    return this.groups.some((it) => it.final.view !== view);
  }

  certificate(quorum: number): FinalityCertificate | undefined {
    const group = this.groups.find((it) => it.signers.length >= quorum);
    if (group === undefined) return undefined;
    const { epoch, height, digest, blockHash, stateRoot, nextValidatorsHash, liveHash, view } = group.final;
    const signers = sortedByValidator(group.signers);
    const certificate = {
      epoch,
      height,
      digest,
      blockHash,
      stateRoot,
      validatorsSince: group.final.validatorsSince,
      nextValidatorsHash,
      liveHash,
      signers,
    };
    return view === undefined ? certificate : { ...certificate, view };
  }

  /** Returns one FINAL from each group with at least `minSigners` votes. */
  signedByAtLeast(minSigners: number): readonly Final[] {
    return this.groups.filter((it) => it.signers.length >= minSigners).map((it) => it.final);
  }
}

/** P-1, P-4: the prepare certificates of one height, by view. */
export class Certificates {
  private readonly byView = new Map<View, PrepareCertificate>();

  add(certificate: PrepareCertificate): boolean {
    if (this.byView.has(certificate.view)) return false;
    this.byView.set(certificate.view, certificate);
    return true;
  }

  highestBelow(view: number): PrepareCertificate | undefined {
    let highest: PrepareCertificate | undefined;
    for (const certificate of this.byView.values()) {
      if (certificate.view < view && (highest === undefined || certificate.view > highest.view)) {
        highest = certificate;
      }
    }
    return highest;
  }

  get highest(): PrepareCertificate | undefined {
    return this.highestBelow(Number.POSITIVE_INFINITY);
  }

  forView(view: View): PrepareCertificate | undefined {
    return this.byView.get(view);
  }

  /**
   * P-4: drops the certificates of views below `view`, except the highest, which a view change needs. Those
   * of later views are all kept. An attacker cannot flood them, because each takes a quorum to create.
   */
  forgetBelow(view: number): void {
    const highest = this.highestBelow(view)?.view;
    for (const known of this.byView.keys()) if (known < view && known !== highest) this.byView.delete(known);
  }

  references(digest: Digest): boolean {
    for (const certificate of this.byView.values()) if (equalBytes(certificate.digest, digest)) return true;
    return false;
  }
}
