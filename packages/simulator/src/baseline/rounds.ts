/** The baseline's state for each height that is not final yet, and the data that each height needs. */
import {
  type Committee,
  type Cut,
  cutDigest,
  type FinalityCertificate,
  type MessageOf,
  type PrepareCertificate,
  type Prepared,
  type ReplicaConfig,
} from "@touchmark/consensus";
import { Ballot, FinalBallot, type Outbox } from "@touchmark/consensus/internal";
import { bytesToKey, type Digest, equalBytes, Height, type Nanos } from "@touchmark/core";
import { type Candidate, type ChainTip, EPOCH, type LeaderChain } from "./chain.ts";
import type { LeaderViews } from "./view-change.ts";

export class Round {
  readonly height: Height;
  readonly prepares = new Ballot();
  readonly commits = new Ballot();
  readonly finals = new FinalBallot();
  /** The digest that each view's leader proposed first. */
  readonly proposals = new Map<number, Digest>();
  readonly certificates = new Map<number, PrepareCertificate>();
  readonly cuts = new Map<string, Cut>();
  readonly candidates = new Map<string, Candidate>();
  /** P-4: the certificate behind this replica's latest COMMIT. Its VIEW-CHANGE carries it. */
  prepared: Prepared | undefined;
  /** The latest views in which this replica proposed and voted. */
  proposedIn = -1;
  preparedIn = -1;
  committedIn = -1;
  finalSentIn = -1;
  hasSentPlainFinal = false;
  /** The view and the cut for which a quorum sent COMMIT. */
  committed: { readonly view: number; readonly digest: Digest } | undefined;
  finality: FinalityCertificate | undefined;
  /** P-11: the latest block that the host was asked to execute before its delivery. */
  speculated: Candidate | undefined;
  delivered: Candidate | undefined;
  /** The latest execution, which may have been speculative. */
  result: { readonly block: Candidate; readonly stateRoot: Digest } | undefined;
  /** When each kind of missing data was last requested. */
  readonly requestedAt = new Map<string, Nanos>();

  constructor(height: Height) {
    this.height = height;
  }

  get decided(): Digest | undefined {
    return this.finality?.digest ?? this.committed?.digest;
  }

  /** Records a signed vote or proposal, so that the replica signs no other in its place (P-7). */
  recordSigned(message: MessageOf<"preprepare" | "prepare" | "commit" | "final">): void {
    if (message.view === undefined) this.hasSentPlainFinal = true;
    else if (message.kind === "preprepare") this.proposedIn = message.view;
    else if (message.kind === "prepare") this.preparedIn = message.view;
    else if (message.kind === "commit") this.committedIn = message.view;
    else this.finalSentIn = message.view;
  }
}

export interface LeaderParts {
  readonly config: ReplicaConfig;
  readonly committee: Committee;
  readonly chain: LeaderChain;
  readonly views: LeaderViews;
  readonly out: Outbox;
}

export class Rounds {
  /** When the latest request for missing data is repeated. */
  retryAt: bigint | undefined;
  private readonly parts: LeaderParts;
  private readonly byHeight = new Map<number, Round>();

  constructor(parts: LeaderParts) {
    this.parts = parts;
  }

  /** P-6: messages are buffered only for two windows above the last final height. */
  at(height: number): Round | undefined {
    const { chain, config } = this.parts;
    const ahead = height - chain.finalTip.height;
    if (ahead <= 0 || ahead > 2 * config.params.window) return undefined;

    const round = this.byHeight.get(height) ?? new Round(Height.of(height));
    this.byHeight.set(height, round);
    return round;
  }

  find(height: number): Round | undefined {
    return this.byHeight.get(height);
  }

  forget(height: number): void {
    this.byHeight.delete(height);
  }

  /** P-4: the certificates that a VIEW-CHANGE carries, by height. */
  get prepared(): readonly Prepared[] {
    const prepared = [...this.byHeight.values()].flatMap((it) => it.prepared ?? []);
    return prepared.sort((a, b) => a.cut.height - b.cut.height);
  }

  /** Returns the cut's digest. */
  addCut(cut: Cut): Digest {
    const digest = cutDigest(this.parts.config.chain, EPOCH, cut);
    this.at(cut.height)?.cuts.set(bytesToKey(digest), cut);
    return digest;
  }

  /** V-1: the block with this digest, if it is valid and all its data is in the WAL. Requests missing data. */
  blockOf(round: Round, parent: ChainTip, digest: Digest, now: Nanos): Candidate | undefined {
    const { chain, out } = this.parts;
    const key = bytesToKey(digest);
    const known = round.delivered ?? round.candidates.get(key);
    if (known !== undefined) {
      const extendsParent = equalBytes(known.block.cut.parent, parent.digest);
      return extendsParent && equalBytes(known.digest, digest) ? known : undefined;
    }

    const cut = round.cuts.get(key);
    const evaluation =
      cut === undefined ? ({ kind: "needsCut" } as const) : chain.evaluate(parent, cut, digest);
    if (evaluation.kind === "ready") {
      const { candidate } = evaluation;
      for (const batch of candidate.batches) out.persist({ kind: "batch", batch });
      out.persist({ kind: "cut", epoch: EPOCH, cut: candidate.block.cut });
      round.candidates.set(key, candidate);
      return candidate;
    }
    if (evaluation.kind === "invalid") return undefined;

    for (const peer of this.peersToAsk(round, evaluation.kind, now)) {
      if (evaluation.kind === "needsCut") {
        out.send(peer, { kind: "getCut", height: round.height, digest });
      } else if (evaluation.kind === "needsBodies") {
        out.fetch(evaluation.txids, [peer]);
      } else {
        const batches = evaluation.tips.map((tip) => ({ above: tip.seq, id: { lane: peer, ...tip } }));
        out.send(peer, { kind: "getBatches", batches });
      }
    }
    return undefined;
  }

  /** The first request goes to the leader, and each retry to every other validator. */
  private peersToAsk(round: Round, missing: string, now: Nanos): Committee["keys"] {
    const { committee, config, views } = this.parts;
    const { fetchAfter } = config.params;
    const last = round.requestedAt.get(missing);
    if (last !== undefined && now < last + fetchAfter) {
      this.retryAt = last + fetchAfter;
      return [];
    }

    round.requestedAt.set(missing, now);
    this.retryAt = now + fetchAfter;
    const peers = last === undefined ? [committee.keyOf(views.leader)] : committee.keys;
    return peers.filter((it) => !equalBytes(it, config.signer.publicKey));
  }
}
