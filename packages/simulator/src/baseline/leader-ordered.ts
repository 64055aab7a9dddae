import {
  type CheckedBody,
  Committee,
  type Effect,
  type FinalityCertificate,
  type Input,
  type Message,
  type MessageOf,
  type PeerKey,
  type PrepareCertificate,
  type ReplicaConfig,
  type SignedOnce,
  type StateMachine,
  type Verified,
  type WalRecord,
} from "@touchmark/consensus";
import { Outbox } from "@touchmark/consensus/internal";
import { assert, bytesToKey, must, Nanos, View } from "@touchmark/core";
import { LeaderAgreement } from "./agreement.ts";
import { EPOCH, LeaderChain } from "./chain.ts";
import { LeaderSync } from "./sync.ts";
import { LeaderViews } from "./view-change.ts";

/**
 * Leader-ordered PBFT: the baseline for comparisons. The leader orders transactions as they reach it. Pipelining,
 * batching, speculative execution, parameters and message formats are the same as for `Replica`.
 *
 * It has no lanes, clock confirmation, complaints, epochs or checkpoints, and does not adapt to a slow host.
 */
export class LeaderOrdered implements StateMachine<Input, Effect> {
  private readonly config: ReplicaConfig;
  private readonly committee: Committee;
  private readonly chain: LeaderChain;
  private readonly views: LeaderViews;
  private readonly agreement: LeaderAgreement;
  private readonly sync: LeaderSync;
  private readonly out = new Outbox();
  private readonly arrivals = new Map<number, Nanos>();
  private viewDeadline: Nanos | undefined;
  private failedViews = 0;
  private lastNewViewSent = -1;

  constructor(config: ReplicaConfig) {
    this.config = config;
    this.committee = new Committee(EPOCH, config.genesis.validators);
    this.chain = new LeaderChain(config);
    this.views = new LeaderViews(config, this.committee);

    const { committee, chain, views, out } = this;
    const parts = { config, committee, chain, views, out };
    this.agreement = new LeaderAgreement(parts, (step) => this.onProgress(step));
    this.sync = new LeaderSync(parts, this.agreement);
  }

  step(input: Input): readonly Effect[] {
    if (input.now > this.agreement.now) this.agreement.now = input.now;
    this.handle(input);
    this.agreement.advance();
    this.runTimers();
    return this.out.take();
  }

  /** M-4: drops the votes that can no longer change anything, before the host verifies them. */
  screen(message: Message): Message | undefined {
    const { finalHeight, rounds, postponedCommits } = this.agreement;
    if (message.kind !== "prepare" && message.kind !== "commit" && message.kind !== "final") return message;
    if (message.kind === "commit" && postponedCommits.has(message.height)) return message;
    if (message.height <= finalHeight) return undefined;

    const round = rounds.find(message.height);
    if (message.kind === "prepare") return round?.certificates.has(message.view) ? undefined : message;
    const certificate = message.kind === "commit" ? round?.decided : round?.finality;
    return certificate === undefined ? message : undefined;
  }

  private handle(input: Input): void {
    switch (input.kind) {
      case "start":
        if (!input.recovered.observeOnly) {
          this.agreement.self = this.committee.indexOf(this.config.signer.publicKey);
        }
        for (const record of input.recovered.records) this.restore(record);
        break;
      case "arrived":
        for (const ref of input.refs) this.arrivals.set(ref, this.agreement.now);
        break;
      case "checked":
        for (const it of input.bodies) this.onChecked(it);
        break;
      case "executed":
        this.agreement.onExecuted(input.executed);
        break;
      case "speculated":
        this.agreement.onSpeculated(input);
        break;
      case "message":
        this.receive(input.from, input.message);
        break;
      case "tick":
        break;
    }
  }

  private onChecked({ ref, transaction }: CheckedBody): void {
    const arrived = this.arrivals.get(ref) ?? this.agreement.now;
    this.arrivals.delete(ref);
    if (transaction !== undefined && this.chain.addTransaction(transaction, arrived)) {
      this.out.persist({ kind: "body", transaction, arrived });
    }
  }

  private receive(from: PeerKey, message: Verified): void {
    // The host also accepts signatures for the next epoch, which would make a certificate invalid.
    if ("epoch" in message && message.epoch !== EPOCH) return;
    switch (message.kind) {
      case "preprepare":
        this.agreement.onPreprepare(message);
        break;
      case "prepare":
      case "commit":
        if (message.view < this.views.view) this.sync.sendStatus(from);
        this.agreement.onVote(message);
        break;
      case "final":
        this.onFinal(from, message);
        break;
      case "viewChange":
        if (message.view <= this.views.view && this.views.isEstablished) this.sync.sendStatus(from);
        this.views.addViewChange(message);
        break;
      case "newView":
        this.onNewView(from, message);
        break;
      default:
        this.sync.receive(from, message);
    }
  }

  private onFinal(from: PeerKey, message: MessageOf<"final">): void {
    const round = this.agreement.rounds.at(message.height);
    if (round === undefined || round.finality !== undefined) return;
    round.finals.add(message);
    const finality = round.finals.certificate(this.committee.quorum);
    if (finality !== undefined) this.sync.adopt(finality, from);
  }

  private onNewView(from: PeerKey, message: MessageOf<"newView">): void {
    const choice = this.views.validate(message);
    if (choice === undefined) return;

    this.views.enter(message);
    this.out.persist({ kind: "acceptedView", newView: message });
    this.out.observe({ kind: "newView", view: message.view });
    this.viewDeadline = undefined;
    this.agreement.proposeAt = 0n;
    if (choice.base !== undefined) this.sync.adopt(choice.base, from);
  }

  /** P-5: progress resets the view timer. */
  private onProgress(step: "delivered" | "final"): void {
    this.viewDeadline = undefined;
    this.failedViews = 0;
    if (step === "final") this.sync.onFinal();
  }

  private startViewChange(to: View, reason: string): void {
    const { self, finality, rounds } = this.agreement;
    if (self === undefined) return;
    this.failedViews += 1;
    this.viewDeadline = undefined;
    this.agreement.broadcastSigned(this.views.leave(to, self, finality, rounds.prepared));
    this.out.observe({ kind: "viewChange", view: to, reason });
  }

  private runTimers(): void {
    const { now, self, rounds, proposeAt, postponedCommits, nextTimerDue } = this.agreement;
    if (self !== undefined) this.runViewTimer();
    this.sync.tick();

    let next = this.sync.nextAt;
    for (const at of [this.viewDeadline, nextTimerDue, rounds.retryAt, proposeAt, postponedCommits.nextAt]) {
      if (at !== undefined && at > now && at < next) next = at;
    }
    this.out.push({ kind: "wake", at: Nanos.of(next) });
  }

  /** P-5: changes view if pending work makes no progress, or if the new leader sends no NEW-VIEW in time. */
  private runViewTimer(): void {
    const { views, agreement } = this;
    const peerView = views.viewRequestedByPeers;
    if (peerView !== undefined) this.startViewChange(peerView, "f + 1 peers changed view");

    const isWaiting = views.isEstablished ? agreement.waitsForLeader : views.hasViewChangeQuorum;
    if (!isWaiting) this.viewDeadline = undefined;
    else this.viewDeadline ??= Nanos.of(agreement.now + this.timeout);
    if (this.viewDeadline !== undefined && agreement.now >= this.viewDeadline) {
      this.startViewChange(View.of(views.view + 1), "timer");
    }

    const leads =
      !views.isEstablished && views.leader === agreement.self && this.lastNewViewSent < views.view;
    const newView = leads ? views.createNewView() : undefined;
    if (newView === undefined) return;
    this.lastNewViewSent = newView.view;
    agreement.broadcastSigned(newView);
  }

  private get timeout(): bigint {
    const { viewTimeout, viewTimeoutMax } = this.config.params;
    let timeout: bigint = viewTimeout;
    for (let failed = 0; failed < this.failedViews && timeout < viewTimeoutMax; failed++) timeout *= 2n;
    return timeout < viewTimeoutMax ? timeout : viewTimeoutMax;
  }

  /** P-7: replays one WAL record. Final blocks are delivered again, and signed messages are resent unchanged. */
  private restore(record: WalRecord): void {
    const { agreement, chain, views } = this;
    if (record.kind === "body") chain.addTransaction(record.transaction, record.arrived);
    else if (record.kind === "batch") chain.addBatch(record.batch);
    else if (record.kind === "cut") agreement.rounds.addCut(record.cut);
    else if (record.kind === "certificate") this.restoreCertificate(record.certificate);
    else if (record.kind === "finality") this.restoreFinal(record.finality);
    else if (record.kind === "acceptedView") views.enter(record.newView);
    // S-3: a replica that started from an outdated WAL only observes, so it resends nothing.
    else if (record.kind === "sent" && agreement.self !== undefined) this.restoreSent(record.message);
  }

  private restoreCertificate(certificate: PrepareCertificate): void {
    const round = must(this.agreement.rounds.at(certificate.height), "the round of a stored certificate");
    const cut = must(round.cuts.get(bytesToKey(certificate.digest)), "the cut of a stored certificate");
    round.certificates.set(certificate.view, certificate);
    round.prepared = { cut, certificate };
  }

  private restoreFinal(finality: FinalityCertificate): void {
    const { chain, agreement } = this;
    const { height, digest } = finality;
    const cut = must(agreement.rounds.find(height)?.cuts.get(bytesToKey(digest)), "the cut of a final block");
    const evaluation = chain.evaluate(chain.tip, cut, digest);
    assert(evaluation.kind === "ready", "P-7: the WAL must hold all data of a final block");

    const { candidate } = evaluation;
    chain.deliver(candidate);
    chain.settle({ candidate, finality });
    agreement.rounds.forget(height);
    this.out.push({ kind: "deliver", block: candidate.block });
  }

  private restoreSent(message: SignedOnce): void {
    if (message.kind === "viewChange") this.views.resume(message);
    if (message.kind === "newView") this.lastNewViewSent = message.view;
    this.agreement.recordSigned(message);
  }
}
