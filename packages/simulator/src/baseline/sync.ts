/** Retransmission and catch-up in the baseline. Their timing follows P-6, so it adds the same traffic. */
import type { FinalityCertificate, LaneBatch, MessageOf, PeerKey, Verified } from "@touchmark/consensus";
import { bytesToKey, type Digest, Height, type Nanos, View } from "@touchmark/core";
import type { LeaderAgreement } from "./agreement.ts";
import { EPOCH, RELAY } from "./chain.ts";
import type { LeaderParts } from "./rounds.ts";

/** Relays and skipped retransmissions are reconsidered this often. */
const CHECKS_PER_INTERVAL = 4n;

export class LeaderSync {
  private readonly parts: LeaderParts;
  private readonly agreement: LeaderAgreement;
  private readonly respondedAt = new Map<string, Nanos>();
  /** The highest finality certificate that this replica has seen, and a peer that may have its block. */
  private highest: { readonly finality: FinalityCertificate; readonly peer: PeerKey } | undefined;
  private checkAt = 0n;
  private resendAt = 0n;
  private pingAt = 0n;
  /** Until then, a height became final so recently that the next one is not overdue. */
  private overdueAt = 0n;

  constructor(parts: LeaderParts, agreement: LeaderAgreement) {
    this.parts = parts;
    this.agreement = agreement;
  }

  get nextAt(): bigint {
    return this.checkAt;
  }

  receive(from: PeerKey, message: Verified): void {
    const { finalHeight, rounds } = this.agreement;
    switch (message.kind) {
      case "batch":
        this.onBatch(from, message.batch);
        break;
      case "cut":
        rounds.addCut(message.cut);
        break;
      case "block":
        this.onBlock(from, message);
        break;
      case "finality":
        if (message.finality.height < finalHeight) this.sendStatus(from);
        this.adopt(message.finality, from);
        break;
      case "ping":
        if (message.height < finalHeight || message.view < this.acceptedView) this.sendStatus(from);
        break;
      case "getBlock":
        this.serveBlock(from, message.height);
        break;
      case "getCut":
        this.serveCut(from, message.height, message.digest);
        break;
      case "getBatches":
        for (const { id } of message.batches) this.serveBatch(from, id.seq, id.digest);
        break;
      default:
    }
  }

  private get acceptedView(): View {
    return this.parts.views.accepted?.view ?? View.of(0);
  }

  private onBatch(from: PeerKey, batch: LaneBatch): void {
    const { chain, out } = this.parts;
    if (batch.seq !== RELAY) {
      chain.addBatch(batch);
      return;
    }
    const missing = chain.missingOf(batch);
    if (missing.length > 0) out.fetch(missing, [from]);
  }

  private onBlock(from: PeerKey, { cut, finality, batches }: MessageOf<"block">): void {
    if (cut.height !== this.agreement.finalHeight + 1) return;
    for (const batch of batches) this.parts.chain.addBatch(batch);
    this.agreement.rounds.addCut(cut);
    this.adopt(finality, from);
  }

  private serveBlock(to: PeerKey, height: number): void {
    const final = this.parts.chain.finals.get(height);
    if (final === undefined) return;
    const { block, batches } = final.candidate;
    this.parts.out.send(to, { kind: "block", cut: block.cut, finality: final.finality, batches });
  }

  private serveCut(to: PeerKey, height: number, digest: Digest): void {
    const cut = this.agreement.rounds.find(height)?.cuts.get(bytesToKey(digest));
    if (cut === undefined) this.serveBlock(to, height);
    else this.parts.out.send(to, { kind: "cut", epoch: EPOCH, cut });
  }

  private serveBatch(to: PeerKey, height: number, digest: Digest): void {
    const batch = this.parts.chain.batchOf(digest);
    if (batch === undefined) this.serveBlock(to, height);
    else this.parts.out.send(to, { kind: "batch", batch });
  }

  /** Helps a peer that is behind, at most once per interval. */
  sendStatus(to: PeerKey): void {
    const { config, views, out } = this.parts;
    const { now, finality } = this.agreement;
    const last = this.respondedAt.get(bytesToKey(to));
    if (last !== undefined && now < last + config.params.resendInterval) return;

    this.respondedAt.set(bytesToKey(to), now);
    if (finality !== undefined) out.send(to, { kind: "finality", finality });
    if (views.accepted !== undefined) out.send(to, views.accepted);
  }

  adopt(finality: FinalityCertificate, peer: PeerKey): void {
    const { finalHeight, rounds } = this.agreement;
    if (finality.epoch !== EPOCH || finality.height <= finalHeight) return;

    const round = rounds.at(finality.height);
    if (round !== undefined) round.finality ??= finality;
    if (finality.height >= (this.highest?.finality.height ?? 0)) this.highest = { finality, peer };
    this.requestNextBlock();
  }

  onFinal(): void {
    this.overdueAt = this.agreement.now + this.parts.config.params.batchingDelay;
    this.requestNextBlock();
  }

  /** Requests the next block if only a later height has a certificate. */
  private requestNextBlock(): void {
    const height = Height.of(this.agreement.finalHeight + 1);
    if (this.highest === undefined || this.highest.finality.height < height) return;
    if (this.agreement.rounds.find(height)?.finality !== undefined) return;
    this.parts.out.send(this.highest.peer, { kind: "getBlock", height });
  }

  tick(): void {
    const { config, out } = this.parts;
    const { resendInterval, pingInterval } = config.params;
    const { now, finalHeight } = this.agreement;
    if (now < this.checkAt) return;
    this.checkAt = now + resendInterval / CHECKS_PER_INTERVAL;

    this.relayToLeader();

    if (now >= this.resendAt && now >= this.overdueAt) {
      this.resendAt = now + resendInterval;
      this.resend();
    }

    // A replica that missed the last certificate has nothing pending. Nobody replies with its clock.
    if (now >= this.pingAt) {
      this.pingAt = now + pingInterval;
      out.broadcast({ kind: "ping", nonce: now, epoch: EPOCH, view: this.acceptedView, height: finalHeight });
    }
  }

  /** The leader may have missed a body. Touchmark's leader would learn of it from the lanes. */
  private relayToLeader(): void {
    const { chain, committee, config, views, out } = this.parts;
    const { now, self } = this.agreement;
    if (self === undefined || self === views.leader) return;

    const overdue = chain
      .waitingSince(now - config.params.inclusionDelay)
      .filter((it) => !it.isKnownToLeader);
    if (overdue.length === 0) return;
    out.send(committee.keyOf(views.leader), { kind: "batch", batch: chain.createRelay(overdue, now) });
  }

  /**
   * Repeats what peers may have lost: unfinished messages, the latest certificate, a request for the next
   * block, and overdue transactions.
   */
  private resend(): void {
    const { chain, config, out } = this.parts;
    const { now, self, unfinished, finalHeight } = this.agreement;
    const isBehind = this.highest !== undefined && this.highest.finality.height > finalHeight;
    const isQuiet = self !== undefined && unfinished.length === 0 && !chain.hasPending && !isBehind;
    if (isQuiet) return;

    for (const message of unfinished) out.broadcast(message);
    const finality = isBehind ? this.highest?.finality : this.agreement.finality;
    if (finality !== undefined) out.broadcast({ kind: "finality", finality });
    if (isBehind) out.broadcast({ kind: "getBlock", height: Height.of(finalHeight + 1) });

    // A view change needs a quorum of validators that wait for the same transactions.
    const overdue = chain.waitingSince(now - config.params.viewTimeout / 2n);
    if (self === undefined || overdue.length === 0) return;
    out.broadcast({ kind: "batch", batch: chain.createRelay(overdue, now) });
  }
}
