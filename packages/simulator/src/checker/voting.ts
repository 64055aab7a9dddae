import type { Message, MessageOf, ViewChange } from "@touchmark/consensus";
import { bytesToKey } from "@touchmark/core";
import type { RunEvent, RunEventKind } from "../world/events.ts";
import { nameOfKey } from "./helpers.ts";
import { Knowledge } from "./knowledge.ts";
import type { Property, PropertyName } from "./property.ts";
import type { RunLog } from "./run-log.ts";
import { textOf, type VotePosition, voteStatement } from "./statements.ts";

/** A PRE-PREPARE, PREPARE or COMMIT. */
interface Vote extends VotePosition {
  readonly kind: "preprepare" | "prepare" | "commit";
  readonly digest: string;
}

/** P-4: where a view starts: above the final height `base`, with these cuts at the next heights. */
interface Choice {
  readonly base: number;
  readonly digests: readonly string[];
}

/** The messages that a validator signs once, and must remember. */
type Binding = MessageOf<"preprepare" | "prepare" | "commit" | "final" | "viewChange" | "newView">;

const BINDING_KINDS: ReadonlySet<string> = new Set([
  "preprepare",
  "prepare",
  "commit",
  "final",
  "viewChange",
  "newView",
]);

function isBinding(message: Message): message is Binding {
  return BINDING_KINDS.has(message.kind);
}

/**
 * The rules that prevent forks. A replica that breaks one seldom causes a fork in the same run, so each is
 * checked when a correct replica signs or delivers, against what its host has received.
 * - P-1, P-2: a vote extends a chain of its view's certificates, within the window above a final height.
 * - P-4: a vote follows the NEW-VIEW of its view, and a VIEW-CHANGE reports every cut that its signer committed.
 * - P-7: a replica signs nothing twice and never returns to a view that it has left, even after a restart.
 * - P-11: a FINAL with a view follows a COMMIT or a commit certificate of that view, and a plain one a delivery.
 * - P-13: a COMMIT that is never sent binds its signer once the FINAL that follows it is sent.
 * - No replica prepares a cut against its lock: a different cut that an earlier view may have committed.
 */
export class Voting implements Property {
  readonly name: PropertyName = "voting";
  readonly kinds: readonly RunEventKind[] = [
    "signed",
    "sent",
    "received",
    "crashed",
    "delivered",
    "final",
    "replicaEvent",
  ];
  private readonly log: RunLog;
  /** The events are checked at the end, when the validators of every epoch are known. */
  private readonly events: RunEvent[] = [];

  constructor(log: RunLog) {
    this.log = log;
  }

  observe(event: RunEvent): void {
    if (event.kind === "sent" && !isBinding(event.message)) return;
    if (event.kind === "replicaEvent" && event.replicaEvent.kind !== "newView") return;
    // Any host's proposal can be the first sight of a cut.
    if (event.kind === "sent" && event.message.kind === "preprepare") this.log.statements.of(event.message);
    if (this.log.hosts.correct(event.host) !== undefined) this.events.push(event);
  }

  finish(): readonly string[] {
    const voters = new Map<number, Voter>();
    const violations: string[] = [];
    for (const event of this.events) {
      const voter = voters.get(event.host) ?? new Voter(this.log);
      voters.set(event.host, voter);
      const violation = voter.observe(event);
      if (violation !== undefined) violations.push(`host ${event.host} ${violation}`);
    }
    return [...violations, ...this.votesAgainstLocks(voters)];
  }

  /** A cut may be committed once the Byzantine validators could complete a quorum of COMMITs for it. */
  private votesAgainstLocks(voters: ReadonlyMap<number, Voter>): readonly string[] {
    const votes = [...voters].flatMap(([host, voter]) => voter.sentVotes.map((vote) => ({ host, ...vote })));
    return [...Map.groupBy(votes, (it) => it.height).values()].flatMap((atHeight) => {
      const commits = atHeight.filter((it) => it.kind === "commit");
      const lock = commits.find(({ epoch, view, digest }) => {
        const set = this.log.sets.of(epoch);
        const count = commits.filter((it) => it.view === view && it.digest === digest).length;
        return set !== undefined && set.byzantine <= set.f && count + set.byzantine >= set.quorum;
      });
      const against = lock && atHeight.find((it) => it.view > lock.view && it.digest !== lock.digest);
      if (lock === undefined || against === undefined) return [];
      const cut = `${nameOfKey(lock.digest)} may have been committed in view ${lock.view}`;
      return `host ${against.host} signed ${describe(against)}, although ${cut}`;
    });
  }
}

function describe({ kind, view, height, digest }: Vote): string {
  return `a ${kind} for ${nameOfKey(digest)} at height ${height} of view ${view}`;
}

/** P-4: recomputes the cuts that a new view must propose again. */
function choiceOf(viewChanges: readonly ViewChange[]): Choice {
  const [finality] = viewChanges.flatMap((it) => it.finality ?? []).sort((a, b) => b.height - a.height);
  const newestFirst = viewChanges
    .flatMap((it) => it.prepared)
    .sort((a, b) => b.certificate.view - a.certificate.view);
  const [lowest] = newestFirst.toSorted((a, b) => a.cut.height - b.cut.height);
  const base = finality?.height ?? (lowest?.cut.height ?? 1) - 1;
  const digests: string[] = [];
  for (let parent = bytesToKey(finality?.digest ?? lowest?.cut.parent ?? new Uint8Array()); ;) {
    const child = newestFirst.find((it) => bytesToKey(it.cut.parent) === parent);
    if (child === undefined) return { base, digests };
    parent = bytesToKey(child.certificate.digest);
    digests.push(parent);
  }
}

/** One correct host, across its restarts. Each check returns a description of the violation, if there is one. */
class Voter {
  private readonly log: RunLog;
  private readonly knowledge: Knowledge;
  /** What the host has signed, by slot. A crash may erase a message that was not sent. */
  private readonly signed = new Map<string, { readonly message: Binding; readonly isSent: boolean }>();
  /** By epoch and view. A crash may erase an accepted NEW-VIEW, so a view can have several. */
  private readonly choices = new Map<string, readonly Choice[]>();
  /** The COMMITs that the host has signed. One that was not sent before a crash may still be in the WAL. */
  private readonly commits = new Set<string>();
  /** The COMMIT that precedes each early FINAL in the WAL. */
  private readonly commitBefore = new Map<Binding, Binding>();
  private readonly delivered = new Set<string>();
  private lastReceived: Message | undefined;
  private finalHeight = 0;

  constructor(log: RunLog) {
    this.log = log;
    this.knowledge = new Knowledge(log);
  }

  get sentVotes(): readonly Vote[] {
    return [...this.signed.values()].flatMap((it) => (it.isSent ? (this.voteOf(it.message) ?? []) : []));
  }

  observe(event: RunEvent): string | undefined {
    switch (event.kind) {
      case "received":
        this.lastReceived = event.message;
        if (event.rejection === undefined) this.knowledge.learn(event.message);
        return undefined;
      case "replicaEvent":
        return this.enterView();
      case "signed":
        return isBinding(event.message) ? this.sign(event.message) : undefined;
      case "sent":
        // A NEW-VIEW may be another validator's, and then binds this host no more than accepting it did.
        if (isBinding(event.message)) this.record(event.message, true);
        return undefined;
      case "crashed":
        for (const [slot, { isSent }] of this.signed) if (!isSent) this.signed.delete(slot);
        return undefined;
      case "final":
        this.finalHeight = Math.max(this.finalHeight, event.finality.height);
        return undefined;
      case "delivered": {
        const { height, digest } = event.block;
        this.delivered.add(bytesToKey(digest));
        const isDecided = this.knowledge.isDecided(height, bytesToKey(digest));
        return isDecided ? undefined : `delivered height ${height} without a commit or finality certificate`;
      }
      default:
        return undefined;
    }
  }

  private slotOf(message: Binding): string {
    return this.log.statements.of(message)?.slot ?? "";
  }

  private record(message: Binding, isSent: boolean): void {
    this.signed.set(this.slotOf(message), { message, isSent });
    const commit = this.commitBefore.get(message);
    if (isSent && commit !== undefined) this.record(commit, true);
  }

  private signFinal(final: MessageOf<"final">): void {
    this.knowledge.addFinalView(final);
    const { view } = final;
    if (view === undefined) return;
    const { slot } = voteStatement("commit", { ...final, view }, bytesToKey(final.digest));
    const commit = this.signed.get(slot);
    if (commit !== undefined) this.commitBefore.set(final, commit.message);
  }

  private voteOf(message: Binding): Vote | undefined {
    if (message.kind !== "preprepare" && message.kind !== "prepare" && message.kind !== "commit") {
      return undefined;
    }
    const { kind, epoch, view } = message;
    const { height } = kind === "preprepare" ? message.cut : message;
    return { kind, epoch, view, height, digest: this.log.statements.of(message)?.value ?? "" };
  }

  private enterView(): string | undefined {
    const message = this.lastReceived;
    if (message?.kind !== "newView") return "entered a view without a NEW-VIEW";
    const choice = choiceOf(message.viewChanges);
    const name = `${message.epoch}/${message.view}`;
    this.choices.set(name, [...(this.choices.get(name) ?? []), choice]);
    const isSame = message.chosen.map((it) => bytesToKey(it.digest)).join("") === choice.digests.join("");
    return isSame ? undefined : `accepted a NEW-VIEW for view ${message.view} that chooses the wrong cuts`;
  }

  /**
   * Checks a message that the host has signed against the voting rules, and returns the first rule that it
   * breaks. The message is recorded after the checks, so that it cannot justify itself.
   */
  private sign(message: Binding): string | undefined {
    const slot = this.slotOf(message);
    if (this.signed.has(slot)) return `signed its ${slot} a second time`;

    const vote = this.voteOf(message);
    const reason =
      this.leftView(message) ??
      (vote && (this.againstNewView(vote) ?? this.unjustified(vote))) ??
      (message.kind === "final" ? this.unjustifiedFinal(message) : undefined) ??
      (message.kind === "viewChange" ? this.omission(message) : undefined);

    this.record(message, false);
    if (vote?.kind === "commit") this.commits.add(textOf(voteStatement("commit", vote, vote.digest)));
    if (message.kind === "final") this.signFinal(message);
    // O-5: a leader votes for its own proposal without waiting for it to return.
    if (message.kind === "preprepare") this.knowledge.learn(message);

    if (reason === undefined) return undefined;
    return `signed ${vote === undefined ? `its ${slot}` : describe(vote)} ${reason}`;
  }

  private leftView(message: Binding): string | undefined {
    if (message.view === undefined) return undefined;
    for (const { message: it } of this.signed.values()) {
      if (it.view !== undefined && it.epoch === message.epoch && it.view > message.view) {
        return `after its ${it.kind} of view ${it.view}`;
      }
    }
    return undefined;
  }

  private againstNewView({ kind, epoch, view, height, digest }: Vote): string | undefined {
    if (view === 0) return undefined;
    const choices = this.choices.get(`${epoch}/${view}`);
    if (choices === undefined) return "before it accepted a NEW-VIEW";
    // A Byzantine leader can send two NEW-VIEWs. A COMMIT follows the certificate, whichever of them it came from.
    if (kind === "commit") return undefined;
    const isAllowed = ({ base, digests }: Choice) =>
      height > base && (digests[height - base - 1] ?? digest) === digest;
    return choices.some(isAllowed) ? undefined : "against the choice of the NEW-VIEW";
  }

  private unjustified(vote: Vote): string | undefined {
    const { knowledge } = this;
    if (vote.height <= this.finalHeight) return `although height ${this.finalHeight} is final`;
    if (this.log.statements.cutOf(vote.digest)?.recovery !== undefined) return "that replaces validator keys";
    if (vote.kind === "prepare" && !knowledge.hasProposal(vote, vote.digest)) return "without a proposal";
    if (vote.kind === "commit" && !knowledge.isPrepared(vote, vote.digest)) {
      return "without a prepare certificate";
    }
    const ancestors = this.ancestorsOf(vote, ({ digest }) => knowledge.isFinal(digest));
    const gap = ancestors.find((it) => !knowledge.isPrepared(it, it.digest));
    if (gap !== undefined) return `without that view's certificate for its ancestor at height ${gap.height}`;
    return ancestors.length < this.log.setup.params.window ? undefined : "outside the window";
  }

  /**
   * Why the host should not have signed this FINAL, or undefined if it was allowed to. A FINAL with a view
   * needs a commit or finality certificate of that view, or else the host's own COMMIT and a final parent.
   */
  private unjustifiedFinal(message: MessageOf<"final">): string | undefined {
    const { epoch, view, height } = message;
    const digest = bytesToKey(message.digest);
    if (view === undefined) return this.unjustifiedPlainFinal(height, digest);

    if (view > 0 && !this.choices.has(`${epoch}/${view}`)) return "before it accepted a NEW-VIEW";
    if ((message.liveHash ?? message.nextValidatorsHash) !== undefined) {
      return "at a height that has only plain FINALs";
    }

    const at = { epoch, view, height };
    if (this.knowledge.isCommitted(at, digest) || this.knowledge.isFinalIn(view, digest)) return undefined;
    if (!this.commits.has(textOf(voteStatement("commit", at, digest)))) {
      return "without a COMMIT or a commit certificate of that view";
    }

    const parent = this.log.statements.cutOf(digest)?.parent;
    const isParentFinal = parent === undefined || this.knowledge.isFinal(bytesToKey(parent));
    return isParentFinal ? undefined : "without the finality certificate of its parent";
  }

  private unjustifiedPlainFinal(height: number, digest: string): string | undefined {
    if (!this.delivered.has(digest)) return "before it delivered the block";
    if (this.knowledge.hasFinalsOfSeveralViews(height)) return undefined;
    for (const { message } of this.signed.values()) {
      if (message.kind === "final" && message.height === height) {
        return "although all FINALs name the same view";
      }
    }
    return undefined;
  }

  /** The same vote for each ancestor of the cut, downwards, up to but excluding the first that `isEnd`. */
  private ancestorsOf(vote: Vote, isEnd: (ancestor: Vote) => boolean): readonly Vote[] {
    const parent = this.log.statements.cutOf(vote.digest)?.parent;
    if (parent === undefined) return [];
    const ancestor = { ...vote, height: vote.height - 1, digest: bytesToKey(parent) };
    return isEnd(ancestor) ? [] : [ancestor, ...this.ancestorsOf(ancestor, isEnd)];
  }

  /** P-4: a later view's certificate for another cut proves that no quorum shared the COMMIT, which releases it. */
  private omission({ epoch, finality, prepared }: ViewChange): string | undefined {
    const previousEnd = this.log.deliveries.chain.findLast((it) => it.block.epoch < epoch)?.block;
    const base = (finality ?? previousEnd)?.height ?? 0;
    for (const { message } of this.signed.values()) {
      const vote = message.kind === "commit" && message.epoch === epoch ? this.voteOf(message) : undefined;
      if (vote === undefined || vote.height <= base) continue;
      const omitted = [vote, ...this.ancestorsOf(vote, (it) => it.height <= base)].find(
        (it) =>
          !prepared.some(
            ({ certificate }) => certificate.height === it.height && certificate.view >= it.view,
          ) && !this.knowledge.isSuperseded(it, it.digest),
      );
      if (omitted !== undefined) {
        return `without the certificate for height ${omitted.height}, on which its commit in view ${vote.view} relied`;
      }
    }
    return undefined;
  }
}
