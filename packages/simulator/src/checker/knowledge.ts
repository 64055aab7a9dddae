import type {
  FinalityCertificate,
  Message,
  MessageOf,
  PrepareCertificate,
  ViewChange,
} from "@touchmark/consensus";
import { bytesToKey } from "@touchmark/core";
import type { RunLog } from "./run-log.ts";
import { textOf, type VotePosition, voteStatement } from "./statements.ts";

/**
 * The proposals and certificates that one host has received, or could assemble from the votes it has received.
 * Nothing is forgotten, so this is at least what its replica knows.
 */
export class Knowledge {
  private readonly log: RunLog;
  private readonly voters = new Map<string, Set<number>>();
  /** The statements of proposals, prepare certificates and commit certificates. */
  private readonly statements = new Set<string>();
  /** The cuts with a prepare or commit certificate, by height and view. */
  private readonly certified = new Map<number, Map<number, string>>();
  /** The views that the FINALs of a height name. A plain FINAL counts as `undefined`. */
  private readonly finalViews = new Map<number, Set<number | undefined>>();
  private readonly committed = new Set<string>();
  private readonly final = new Set<string>();
  /** The view and the digest of each finality certificate. */
  private readonly finalInView = new Set<string>();
  private highestFinal = 0;

  constructor(log: RunLog) {
    this.log = log;
    this.final.add(bytesToKey(log.setup.genesis.digest));
  }

  hasProposal(at: VotePosition, digest: string): boolean {
    return this.statements.has(textOf(voteStatement("preprepare", at, digest)));
  }

  isPrepared(at: VotePosition, digest: string): boolean {
    return this.statements.has(textOf(voteStatement("prepare", at, digest)));
  }

  /** Whether a later view has certified another cut at this height. */
  isSuperseded({ height, view }: VotePosition, digest: string): boolean {
    return [...(this.certified.get(height) ?? [])].some(([later, cut]) => later > view && cut !== digest);
  }

  isCommitted(at: VotePosition, digest: string): boolean {
    return this.statements.has(textOf(voteStatement("commit", at, digest)));
  }

  hasFinalsOfSeveralViews(height: number): boolean {
    return (this.finalViews.get(height)?.size ?? 0) > 1;
  }

  addFinalView({ height, view }: MessageOf<"final">): void {
    this.finalViews.set(height, (this.finalViews.get(height) ?? new Set<number | undefined>()).add(view));
  }

  isFinal(digest: string): boolean {
    return this.final.has(digest);
  }

  isFinalIn(view: number, digest: string): boolean {
    return this.finalInView.has(`${view}/${digest}`);
  }

  /** Y-1: a finality certificate also decides all lower heights. */
  isDecided(height: number, digest: string): boolean {
    return height <= this.highestFinal || this.committed.has(digest);
  }

  /** The message must have passed verification. */
  learn(message: Message): void {
    switch (message.kind) {
      case "preprepare":
        this.statements.add(this.textOf(message));
        if (message.parentCertificate !== undefined) this.addPrepared(message.parentCertificate);
        break;
      case "prepare":
        if (this.completesQuorum(message)) this.addPrepared(message);
        break;
      case "commit":
        if (this.completesQuorum(message)) this.addCommitted(message);
        break;
      case "final":
        this.addFinalView(message);
        if (this.completesQuorum(message)) this.addFinal(message);
        break;
      case "committed":
        this.addCommitted(message);
        break;
      case "finality":
      case "block":
      case "snapshot":
        this.addFinal(message.finality);
        break;
      case "viewChange":
        this.addViewChange(message);
        break;
      case "newView":
        for (const it of message.viewChanges) this.addViewChange(it);
        break;
      default:
        break;
    }
  }

  private textOf(message: Message): string {
    const statement = this.log.statements.of(message);
    return statement === undefined ? "" : textOf(statement);
  }

  private completesQuorum(vote: Message & { readonly epoch: number; readonly validator: number }): boolean {
    const text = this.textOf(vote);
    const voters = this.voters.get(text) ?? new Set();
    this.voters.set(text, voters.add(vote.validator));
    return voters.size === this.log.sets.of(vote.epoch)?.quorum;
  }

  private addPrepared(it: Omit<PrepareCertificate, "signers">): void {
    this.statements.add(textOf(voteStatement("prepare", it, bytesToKey(it.digest))));
    this.addCertified(it);
  }

  private addCertified({ height, view, digest }: Omit<PrepareCertificate, "signers">): void {
    const cuts = this.certified.get(height) ?? new Map<number, string>();
    this.certified.set(height, cuts.set(view, bytesToKey(digest)));
  }

  private addCommitted(it: Omit<PrepareCertificate, "signers">): void {
    this.statements.add(textOf(voteStatement("commit", it, bytesToKey(it.digest))));
    this.addCertified(it);
    this.committed.add(bytesToKey(it.digest));
  }

  private addFinal({ height, digest, view }: Omit<FinalityCertificate, "signers">): void {
    this.finalInView.add(`${view}/${bytesToKey(digest)}`);
    this.final.add(bytesToKey(digest));
    this.highestFinal = Math.max(this.highestFinal, height);
  }

  private addViewChange({ finality, prepared }: ViewChange): void {
    if (finality !== undefined) this.addFinal(finality);
    for (const it of prepared) this.addPrepared(it.certificate);
  }
}
