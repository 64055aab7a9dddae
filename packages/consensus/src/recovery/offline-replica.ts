import {
  assert,
  equalBytes,
  Height,
  must,
  type Nanos,
  type SignatureVerifier,
  type Txid,
} from "@touchmark/core";
import type { OpenCut } from "../agreement/open-chain.ts";
import type { Block, ExecutionResult } from "../protocol/block.ts";
import type { Committee } from "../protocol/committee.ts";
import type {
  Cut,
  FinalBody,
  FinalityCertificate,
  PrepareCertificate,
  Recovery,
} from "../protocol/messages.ts";
import { RULES, type Rules } from "../protocol/rules.ts";
import { MessageVerifier } from "../protocol/verify.ts";
import { Incarnation } from "../replica/replica.ts";
import type { Effect, ReplicaConfig } from "../state/io.ts";
import type { Checkpoint, WalEntry } from "../wal/records.ts";
import {
  type Body,
  CollectedRecords,
  type Decision,
  isOmittedBy,
  type Position,
} from "./collected-records.ts";

type Result = Omit<ExecutionResult, "admission">;

/** The ledger that an offline replica runs on. */
export interface OfflineHost {
  /** The rules of the chain, if it runs a fork. */
  readonly rules?: Rules | undefined;
  readonly verifier: SignatureVerifier;
  /** Executes a block, or returns the stored result of one that is already executed. */
  execute(block: Block): Result;
  /** Like `execute`, but does not store the block, because only a manifest can make it final. */
  preview(block: Block): Result;
  /** The stored result of the checkpoint's height. */
  resultAt(height: Height): Result;
  /** A body that the records lack. A cut can need one that is in a later block, or in none (O-2). */
  storedBody?(txid: Txid): Body | undefined;
}

const NO_ADMISSION = { accepts: () => false };

/**
 * K-5: derives every block that may be final from the WAL records that the operators have collected, without a
 * network. The checkpoint and the metadata of bodies must be trustworthy. All other records are verified.
 */
export class OfflineReplica {
  private readonly replica: Incarnation;
  private readonly host: OfflineHost;
  private readonly collected: CollectedRecords;
  /** The records that the delivered blocks needed. */
  readonly records: WalEntry[] = [];
  /** The certificates among the records that confirm this host's results. P-15: the others prove only the order. */
  readonly confirmations: FinalityCertificate[] = [];
  /** The highest height that a valid certificate shows to be committed. */
  certifiedHeight = 0;
  /** The highest delivered height that is committed. Later blocks are only previewed. */
  readonly committedHeight: Height = Height.max;
  /** P-11: the highest-view certificate of the next height. Only its block can be final there. */
  readonly highestPrepared: PrepareCertificate | undefined;
  /** The certificate of the block that was delivered after the committed ones, if there is one. */
  readonly prepared: PrepareCertificate | undefined;
  /** Why the replica stopped, if the records contradict each other or the ledger. */
  diagnosis: string | undefined;
  /** The latest checkpoint among the delivered heights. */
  checkpoint: Checkpoint | undefined;

  /** If `targetOf` returns the position of a recovery block, delivers only the ancestors of that block. */
  constructor(
    config: ReplicaConfig,
    start: { readonly checkpoint: Checkpoint | undefined; readonly records: readonly WalEntry[] },
    host: OfflineHost,
    targetOf: (committee: Committee) => Position | undefined = () => undefined,
  ) {
    this.host = host;
    const messages = new MessageVerifier(config.chain, () => this.committee, host.verifier);
    this.collected = new CollectedRecords(config.chain, messages, start.records);
    this.replica = new Incarnation(config, host.rules ?? RULES, { ...start, records: [] }, 0);

    const { state } = this.replica;
    const recovered = {
      records: [],
      stateHeight: state.finalHeight,
      admission: NO_ADMISSION,
      observeOnly: true,
    };
    this.perform(this.replica.step({ kind: "start", now: state.now, recovered }));

    let target = targetOf(this.committee);
    while (this.deliverEpoch(target)) target = targetOf(this.committee);
    this.committedHeight = this.height;

    // An epoch's last block is never final before it is committed, and no recovery block could follow it.
    const isOpen = this.next.height < state.epochEnd && !state.halted;
    const certificates = isOpen ? this.collected.prepared(this.committee.epoch, this.next) : [];
    this.highestPrepared = certificates[0];
    this.prepared = this.deliverPrepared(certificates, target);
  }

  /** The validators of the next height. */
  get committee(): Committee {
    return this.replica.state.committee;
  }

  /** The highest delivered height. */
  get height(): Height {
    return this.replica.state.delivered.height;
  }

  /** The position after the highest delivered block. */
  get next(): Position {
    return { height: Height.of(this.height + 1), parent: this.replica.state.delivered.digest };
  }

  /**
   * K-2: delivers the recovery block after the last block, and returns what its manifest must sign. Its
   * horizon is at least `resumeAt`. Can be called only once.
   */
  recover(recovery: Recovery, resumeAt: Nanos): { readonly cut: Cut; readonly body: FinalBody } {
    const { state, lanes, open, instances } = this.replica;
    assert(
      this.uncertifiedEpochEnd === undefined,
      "K-2: a recovery block needs a height in the current epoch",
    );

    const { horizon } = state.delivered;
    const { height, parent } = this.next;
    const tips = state.roster.map((key) => {
      const { seq, digest } = must(lanes.get(key), "a lane of the roster").settled;
      return { seq, digest };
    });
    const cut = { height, parent, horizon: resumeAt > horizon ? resumeAt : horizon, tips, recovery };

    const instance = instances.at(height);
    instance.implied = open.add(cut).digest;
    this.tick();
    return { cut, body: must(instance.body, "the result of the recovery block") };
  }

  /** The result of the last committed height, if it ends its epoch and has no finality certificate. */
  get uncertifiedEpochEnd(): FinalBody | undefined {
    const { state, instances } = this.replica;
    return this.height === state.epochEnd ? instances.find(this.height)?.body : undefined;
  }

  /** Returns true if the next epoch has started. */
  private deliverEpoch(target: Position | undefined): boolean {
    const { epoch } = this.committee;
    const decisions = this.collected.decisions(epoch, this.height);
    this.certifiedHeight = Math.max(this.height, ...decisions.keys());
    // The target is for a recovery in progress. An earlier recovery's block is part of the chain.
    const isRecovered = [...decisions.values()].some(
      (it) => this.collected.cut(it.digest)?.recovery !== undefined,
    );
    while (this.committee.epoch === epoch) {
      const { height } = this.next;
      const decision = decisions.get(height);
      if (decision === undefined) return false;
      const isOmitted = target !== undefined && !isRecovered && isOmittedBy(target, height, decision.digest);
      if (isOmitted || !this.deliver(decision)) return false;
    }
    return true;
  }

  /** A lower view is no substitute for missing data: a decided cut is the cut of every later view (P-4). */
  private deliverPrepared(
    certificates: readonly PrepareCertificate[],
    target: Position | undefined,
  ): PrepareCertificate | undefined {
    const certificate = certificates.find((it) =>
      target === undefined ? it.height > this.certifiedHeight : equalBytes(it.digest, target.parent),
    );
    if (certificate === undefined || !this.deliver({ digest: certificate.digest })) return undefined;
    this.records.push({ kind: "certificate", certificate });
    return certificate;
  }

  /** Returns false if the block's data is incomplete, or if the replica has halted. */
  private deliver({ digest, certificate }: Decision): boolean {
    const { state, lanes, open, instances, delivery } = this.replica;
    const cut = this.collected.cut(digest);
    if (cut === undefined) return false;

    const batches = state.roster.flatMap((key, i) => {
      const { settled } = must(lanes.get(key), "a lane of the roster");
      return this.collected.path(settled, cut.tips[i] ?? settled);
    });
    for (const batch of batches) lanes.add(batch, batch.epoch, state.now, true);
    if (!this.addBodies(open.add(cut))) return false;

    for (const batch of batches) this.records.push({ kind: "batch", batch });
    this.records.push({ kind: "cut", epoch: this.committee.epoch, cut });
    if (certificate !== undefined) this.records.push(certificate);

    if (certificate?.kind === "finality") delivery.restoreFinality(certificate.finality);
    instances.at(cut.height).implied = digest;
    this.tick();

    const isConfirmed = certificate?.kind === "finality" && state.finalHeight === cut.height;
    if (isConfirmed) this.confirmations.push(certificate.finality);
    return this.height === cut.height && !state.halted;
  }

  /**
   * Adds only the bodies that the cut needs, and returns false if data is missing. Each of these bodies has
   * f + 1 sightings, so a correct validator has checked its signature. Any other body may be forged.
   */
  private addBodies(cut: OpenCut): boolean {
    const { state, open } = this.replica;
    for (;;) {
      const evaluation = open.evaluate(cut);
      // The replica halts with a diagnosis when it tries to deliver an invalid cut.
      if (evaluation.kind !== "needsBodies") {
        return evaluation.kind === "ready" || evaluation.kind === "invalid";
      }
      const found = evaluation.records.flatMap((record) => {
        const body = this.collected.body(record.txid) ?? this.host.storedBody?.(record.txid);
        return body === undefined ? [] : { record, body };
      });
      if (found.length === 0) return false;
      // These bodies can fill the block, so that the missing ones are no longer needed.
      cut.missing = undefined;
      for (const { record, body } of found) {
        state.table.hold(record, body.transaction, body.arrived);
        this.records.push(body);
      }
    }
  }

  private tick(): void {
    this.perform(this.replica.step({ kind: "tick", now: this.replica.state.now }));
  }

  private perform(effects: readonly Effect[]): void {
    const queue = [...effects];
    for (const effect of queue) {
      if (effect.kind === "halt") this.diagnosis = effect.diagnosis;
      if (effect.kind === "persist" && effect.record.kind === "checkpoint") {
        this.checkpoint = effect.record.checkpoint;
      }
      const result = this.resultOf(effect);
      if (result === undefined) continue;
      const executed = { ...result, admission: NO_ADMISSION };
      const next = this.replica.step({ kind: "executed", now: this.replica.state.now, executed });
      for (const it of next) queue.push(it);
    }
  }

  private resultOf(effect: Effect): Result | undefined {
    if (effect.kind === "adopt") return this.host.resultAt(effect.finality.height);
    if (effect.kind !== "deliver") return undefined;
    const { block } = effect;
    return block.height > this.committedHeight ? this.host.preview(block) : this.host.execute(block);
  }
}
