import {
  type CheckedBody,
  Committee,
  type Effect,
  type ExecutionResult,
  type FinalityCertificate,
  type Input,
  type LaneBatch,
  type MessageOf,
  type PeerKey,
  type ReplicaConfig,
  type SignedOnce,
  type StateMachine,
  type Verified,
  type Vote,
  type WalRecord,
} from "@touchmark/consensus";
import { Outbox } from "@touchmark/consensus/internal";
import { bytesToKey, type Height, Nanos, View } from "@touchmark/core";
import { EPOCH, LeaderAgreement } from "./agreement.ts";
import { createRelay, LeaderChain, RELAY, replayWal } from "./chain.ts";
import { LeaderViews } from "./view-change.ts";

/**
 * Leader-ordered PBFT: the baseline for comparisons. The leader orders transactions as they
 * reach it, one height at a time. Inputs, effects, messages and
 * certificates are the same as for `Replica`.
 *
 * It has no lanes, clock confirmation, epochs or pipelining, and it never frees transaction bodies.
 */
export class LeaderOrdered implements StateMachine<Input, Effect> {
  private readonly config: ReplicaConfig;
  private readonly committee: Committee;
  private readonly chain: LeaderChain;
  private readonly views: LeaderViews;
  private readonly agreement: LeaderAgreement;
  private readonly out = new Outbox();
  private readonly arrivals = new Map<number, Nanos>();
  private readonly respondedAt = new Map<string, Nanos>();
  /** The highest height that a peer has proved final. */
  private ahead: { readonly height: number; readonly peer: PeerKey } | undefined;
  private resendAt: Nanos;
  private viewDeadline: Nanos | undefined;
  private failedViews = 0;
  private lastNewViewSent = -1;

  constructor(config: ReplicaConfig) {
    this.config = config;
    this.committee = new Committee(EPOCH, config.genesis.validators);
    this.chain = new LeaderChain(config);
    this.views = new LeaderViews(config, this.committee);
    const { committee, chain, views, out } = this;
    this.agreement = new LeaderAgreement({ config, committee, chain, views, out }, () => this.onProgress());
    this.resendAt = config.genesis.time;
  }

  step(input: Input): readonly Effect[] {
    if (input.now > this.agreement.now) this.agreement.now = input.now;
    this.handle(input);
    this.agreement.advance();
    this.runTimers();
    return this.out.take();
  }

  private handle(input: Input): void {
    switch (input.kind) {
      case "start":
        if (!input.recovered.observeOnly)
          this.agreement.self = this.committee.indexOf(this.config.signer.publicKey);
        this.restore(input.recovered.records);
        break;
      case "arrived":
        for (const ref of input.refs) this.arrivals.set(ref, this.agreement.now);
        break;
      case "checked":
        for (const it of input.bodies) this.onChecked(it);
        break;
      case "executed":
        this.onExecuted(input.executed);
        break;
      case "message":
        this.receive(input.from, input.message);
        break;
      case "speculated":
      case "tick":
        break;
    }
  }

  private onChecked({ ref, transaction }: CheckedBody): void {
    const arrived = this.arrivals.get(ref) ?? this.agreement.now;
    this.arrivals.delete(ref);
    if (transaction !== undefined && this.chain.addTransaction(transaction, arrived))
      this.out.persist({ kind: "body", transaction, arrived });
  }

  private onExecuted(executed: ExecutionResult): void {
    const { agreement } = this;
    const round = agreement.roundAt(executed.height);
    if (round !== undefined) round.executed = executed;
    const known = agreement.executed?.height ?? 0;
    if (executed.height > known) agreement.executed = executed;
  }

  private receive(from: PeerKey, message: Verified): void {
    // The host also accepts signatures for the next epoch, which would make a certificate invalid.
    if ("epoch" in message && message.epoch !== EPOCH) return;
    switch (message.kind) {
      case "batch":
        this.onBatch(from, message.batch);
        break;
      case "preprepare":
        if (!this.notifyIfBehind(from, message.cut.height, message.view)) this.onPreprepare(message);
        break;
      case "prepare":
      case "commit":
        if (!this.notifyIfBehind(from, message.height, message.view)) this.onVote(message);
        break;
      case "final":
        if (this.notifyIfBehind(from, message.height, this.views.view)) break;
        this.agreement.roundAt(message.height)?.finals.add(message);
        break;
      case "viewChange":
        if (message.view <= this.views.view && this.views.isEstablished) this.sendStatus(from);
        this.views.addViewChange(message);
        break;
      case "newView":
        this.onNewView(from, message);
        break;
      default:
        this.receiveSync(from, message);
    }
  }

  private receiveSync(from: PeerKey, message: Verified): void {
    if (message.kind === "finality") this.adopt(message.finality, from);
    else if (message.kind === "block") this.onBlock(from, message);
    else if (message.kind === "getBlock") this.serveBlock(from, message.height);
    else if (message.kind === "getBatches") {
      for (const { id: name } of message.batches) {
        const batch = this.chain.batchOf(name.digest);
        if (batch !== undefined) this.out.send(from, { kind: "batch", batch });
      }
    }
  }

  /** P-6: if the message shows that its sender lags, helps the sender to catch up and returns true. */
  private notifyIfBehind(from: PeerKey, height: number, view: number): boolean {
    if (height > this.agreement.finalHeight && view >= this.views.view) return false;
    this.sendStatus(from);
    return true;
  }

  private sendStatus(from: PeerKey): void {
    const { now, finality } = this.agreement;
    const last = this.respondedAt.get(bytesToKey(from));
    if (last !== undefined && now < last + this.config.params.resendInterval) return;
    this.respondedAt.set(bytesToKey(from), now);
    if (finality !== undefined) this.out.send(from, { kind: "finality", finality });
    if (this.views.accepted !== undefined) this.out.send(from, this.views.accepted);
  }

  private onBatch(from: PeerKey, batch: LaneBatch): void {
    if (batch.seq !== RELAY) {
      this.chain.addBatch(batch);
      return;
    }
    const missing = this.chain.missingOf(batch);
    if (missing.length > 0) this.out.fetch(missing, [from]);
  }

  private onPreprepare(message: MessageOf<"preprepare">): void {
    const round = this.agreement.roundAt(message.cut.height);
    if (round === undefined || round.proposals.has(message.view)) return;
    round.proposals.set(message.view, message);
    round.addCut(message.cut, this.agreement.digestOf(message.cut));
  }

  private onVote(vote: Vote): void {
    const round = this.agreement.roundAt(vote.height);
    if (vote.kind === "prepare") round?.prepares.add(vote);
    else round?.commits.add(vote);
  }

  private onNewView(from: PeerKey, message: MessageOf<"newView">): void {
    const choice = this.views.validate(message);
    if (choice === undefined) return;
    const { agreement } = this;
    this.views.enter(message);
    this.out.persist({ kind: "acceptedView", newView: message });
    this.out.observe({ kind: "newView", view: message.view });
    this.viewDeadline = undefined;
    agreement.sentMessages = agreement.sentMessages.filter((it) => it.kind === "final" || it === message);
    if (choice.base !== undefined) this.adopt(choice.base, from);
    for (const { cut, certificate } of choice.chosen) {
      agreement.roundAt(cut.height)?.addCut(cut, certificate.digest);
    }
  }

  private adopt(finality: FinalityCertificate, from: PeerKey): void {
    const { height } = finality;
    const { agreement } = this;
    if (height <= agreement.finalHeight) return;
    const round = agreement.roundAt(height);
    if (round !== undefined) round.finality = finality;
    if (this.ahead === undefined || height >= this.ahead.height) this.ahead = { height, peer: from };
    const isKnown = height === agreement.open && round?.cutOf(finality.digest) !== undefined;
    if (!isKnown) this.out.send(from, { kind: "getBlock", height: agreement.open });
  }

  private serveBlock(from: PeerKey, height: Height): void {
    const final = this.chain.finals.get(height);
    if (final === undefined) return;
    const { cut, finality, batch } = final;
    this.out.send(from, { kind: "block", cut, finality, batches: [batch] });
  }

  private onBlock(from: PeerKey, { cut, finality, batches }: MessageOf<"block">): void {
    if (cut.height !== this.agreement.open) return;
    for (const batch of batches) this.chain.addBatch(batch);
    this.agreement.roundAt(cut.height)?.addCut(cut, finality.digest);
    this.adopt(finality, from);
  }

  /** P-5: progress resets the view timer. A lagging replica also requests the next block. */
  private onProgress(): void {
    this.viewDeadline = undefined;
    this.failedViews = 0;
    const { ahead, agreement } = this;
    const isNext = agreement.finalHeight === this.chain.tip.height;
    if (ahead !== undefined && isNext && ahead.height > agreement.finalHeight) {
      this.out.send(ahead.peer, { kind: "getBlock", height: agreement.open });
    }
  }

  private startViewChange(to: View, reason: string): void {
    const { agreement } = this;
    if (agreement.self === undefined) return;
    const prepared = agreement.roundAt(agreement.open)?.prepared;
    this.failedViews += 1;
    this.viewDeadline = undefined;
    agreement.sentMessages = agreement.sentMessages.filter((it) => it.kind === "final");
    const carried = prepared === undefined ? [] : [prepared];
    agreement.broadcastSigned(this.views.leave(to, agreement.self, agreement.finality, carried));
    this.out.observe({ kind: "viewChange", view: to, reason });
  }

  private runTimers(): void {
    const { agreement, config } = this;
    const { now } = agreement;
    if (agreement.self !== undefined) this.runViewTimer();
    if (now >= this.resendAt) {
      this.resendAt = Nanos.of(now + config.params.resendInterval);
      this.resend();
    }
    const requestedAt = agreement.roundAt(agreement.open)?.requestedAt;
    const times = [this.resendAt, this.viewDeadline, agreement.executed?.nextTimerDue];
    if (requestedAt !== undefined) times.push(Nanos.of(requestedAt + config.params.fetchAfter));
    const next = times.reduce(
      (a, b) => (b !== undefined && b > now && (a === undefined || b < a) ? b : a),
      undefined,
    );
    if (next !== undefined) this.out.push({ kind: "wake", at: next });
  }

  private resend(): void {
    const { finality, sentMessages, self, ownKey, now } = this.agreement;
    for (const message of sentMessages) this.out.broadcast(message);
    if (finality !== undefined) this.out.broadcast({ kind: "finality", finality });
    if (self === undefined || !this.chain.hasPending) return;
    // Tell the leader about pending transactions that it may lack. Broadcast, because the view may have
    // changed.
    const batch = createRelay(this.config, EPOCH, ownKey, this.chain.takeNext(), now);
    this.out.broadcast({ kind: "batch", batch });
  }

  /** P-5: changes view if pending work makes no progress, or if the new leader sends no NEW-VIEW in time. */
  private runViewTimer(): void {
    const { views, agreement } = this;
    const peerView = views.viewRequestedByPeers;
    if (peerView !== undefined) this.startViewChange(peerView, "f + 1 peers changed view");
    const isProposed = (agreement.roundAt(agreement.open)?.proposals.size ?? 0) > 0;
    const isWaiting = views.isEstablished
      ? agreement.hasWorkToPropose || isProposed
      : views.hasViewChangeQuorum;
    if (!isWaiting) this.viewDeadline = undefined;
    else this.viewDeadline ??= Nanos.of(agreement.now + this.timeout);
    if (this.viewDeadline !== undefined && agreement.now >= this.viewDeadline)
      this.startViewChange(View.of(views.view + 1), "timer");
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

  /** P-7: recovers from the WAL. Previously signed messages are resent unchanged. */
  private restore(records: readonly WalRecord[]): void {
    const { agreement } = this;
    const restored = replayWal(this.config.chain, this.chain, records);
    for (const block of restored.blocks) this.out.push({ kind: "deliver", block });
    agreement.finality = restored.finality;
    if (restored.acceptedView !== undefined) this.views.enter(restored.acceptedView);
    for (const cut of restored.cuts) agreement.roundAt(cut.height)?.addCut(cut, agreement.digestOf(cut));
    for (const certificate of restored.certificates) {
      const round = agreement.roundAt(certificate.height);
      const cut = round?.cutOf(certificate.digest);
      if (round !== undefined && cut !== undefined) round.prepared = { cut, certificate };
    }
    // S-3: a replica that started from an outdated WAL only observes, so it resends nothing.
    if (agreement.self !== undefined) for (const message of restored.sent) this.restoreSent(message);
  }

  private restoreSent(message: SignedOnce): void {
    if (message.kind === "viewChange") {
      if (message.view > this.views.view) this.views.resume(message);
    } else if (message.kind === "newView") {
      this.lastNewViewSent = message.view;
    } else {
      const round = this.agreement.roundAt(
        message.kind === "preprepare" ? message.cut.height : message.height,
      );
      if (round === undefined) return;
      if (message.kind === "preprepare") round.proposedIn = message.view;
      else if (message.kind === "prepare") round.preparedIn = message.view;
      else if (message.kind === "commit") round.committedIn = message.view;
      else round.hasSentFinal = true;
    }
    this.agreement.sentMessages.push(message);
  }
}
