import { assert, Height, isRejection, must, type SignatureVerifier, View } from "@touchmark/core";
import type { Block, ExecutionResult } from "../protocol/block.ts";
import type { Committee } from "../protocol/committee.ts";
import type { Cut, FinalBody, Message, Recovery } from "../protocol/messages.ts";
import { RULES } from "../protocol/rules.ts";
import { MessageVerifier } from "../protocol/verify.ts";
import { Incarnation } from "../replica/replica.ts";
import type { Effect, ReplicaConfig } from "../state/io.ts";
import type { Checkpoint, WalEntry } from "../wal/records.ts";

type Result = Omit<ExecutionResult, "admission">;

/** The ledger that an offline replica runs on. */
export interface OfflineHost {
  readonly verifier: SignatureVerifier;
  /** Executes a block, or returns the stored result of one that is already executed. */
  execute(block: Block): Result;
  /** The stored result of the checkpoint's height. */
  resultAt(height: Height): Result;
}

type Certificate = Extract<WalEntry, { readonly kind: "committed" | "finality" }>;

const NO_ADMISSION = { accepts: () => false };

/**
 * K-5: derives the committed blocks from the WAL records that the operators have collected, without a
 * network. The checkpoint and the metadata of bodies must be trustworthy. All other records are verified.
 */
export class OfflineReplica {
  private readonly replica: Incarnation;
  private readonly host: OfflineHost;
  private readonly messages: MessageVerifier;
  /** Certificates of later epochs, which cannot be verified yet. */
  private pending: readonly Certificate[];
  /** The verified records. A WAL with the checkpoint and these records can deliver the same blocks. */
  readonly records: WalEntry[];
  /** The highest height that a valid certificate shows to be committed. */
  certifiedHeight: Height;
  /** Why the replica stopped, if the records contradict each other or the ledger. */
  diagnosis: string | undefined;

  /** Delivers no block above the height `until`. */
  constructor(
    config: ReplicaConfig,
    start: { readonly checkpoint: Checkpoint | undefined; readonly records: readonly WalEntry[] },
    host: OfflineHost,
    until: number = Height.max,
  ) {
    this.host = host;
    this.messages = new MessageVerifier(config.chain, () => this.committee, host.verifier);
    this.pending = start.records.filter((it) => it.kind === "committed" || it.kind === "finality");
    this.records = start.records.filter(
      (it) => it.kind === "body" || it.kind === "cut" || (it.kind === "batch" && this.isValid(it)),
    );
    this.replica = new Incarnation(config, RULES, { ...start, records: [...this.records] }, 0);
    const { state } = this.replica;
    this.certifiedHeight = state.delivered.height;
    const recovered = {
      records: [],
      stateHeight: state.finalHeight,
      admission: NO_ADMISSION,
      observeOnly: true,
    };
    this.perform(this.replica.step({ kind: "start", now: state.now, recovered }));
    while (this.addCertificates(until)) this.tick();
  }

  /** The validators of the next height. */
  get committee(): Committee {
    return this.replica.state.committee;
  }

  /** The highest delivered height. */
  get height(): Height {
    return this.replica.state.delivered.height;
  }

  /**
   * K-2: delivers the recovery block after the last committed block, and returns what its manifest must
   * sign. The host must not store that block yet. Can be called only once.
   */
  recover(recovery: Recovery): { readonly cut: Cut; readonly body: FinalBody } {
    const { state, lanes, open, instances } = this.replica;
    assert(
      this.uncertifiedEpochEnd === undefined,
      "K-2: a recovery block needs a height in the current epoch",
    );
    const { digest: parent, horizon } = state.delivered;
    const height = Height.of(this.height + 1);
    const tips = state.roster.map((key) => {
      const { seq, digest } = must(lanes.get(key), "a lane of the roster").settled;
      return { seq, digest };
    });
    const cut = { height, parent, horizon, tips, recovery };
    const { digest } = open.add(cut);
    const instance = instances.at(height);
    // A certificate whose data is lost may have decided another cut.
    instance.finality = undefined;
    instance.committed = {
      kind: "committed",
      epoch: this.committee.epoch,
      view: View.min,
      height,
      digest,
      signers: [],
    };
    this.tick();
    return { cut, body: must(instance.body, "the result of the recovery block") };
  }

  /** The result of the last committed height, if it ends its epoch and has no finality certificate. */
  get uncertifiedEpochEnd(): FinalBody | undefined {
    const { state, instances } = this.replica;
    return this.height === state.epochEnd ? instances.find(this.height)?.body : undefined;
  }

  private isValid(message: Message): boolean {
    return !isRejection(this.messages.verify(message));
  }

  /** Adds the certificates of the current epoch. Returns false if there were none. */
  private addCertificates(until: number): boolean {
    const { instances, delivery, state } = this.replica;
    const { epoch } = this.committee;
    const signed = (it: Certificate) => (it.kind === "committed" ? it.certificate : it.finality);
    const current = this.pending.filter((it) => signed(it).epoch === epoch);
    this.pending = this.pending.filter((it) => signed(it).epoch > epoch);
    for (const record of current) {
      const { height } = signed(record);
      if (
        height <= state.finalHeight ||
        !this.isValid(record.kind === "committed" ? record.certificate : record)
      )
        continue;
      this.records.push(record);
      if (height > this.certifiedHeight) this.certifiedHeight = height;
      if (height > until) continue;
      if (record.kind === "committed") instances.at(height).committed = record.certificate;
      else delivery.restoreFinality(record.finality);
    }
    return current.length > 0;
  }

  private tick(): void {
    this.perform(this.replica.step({ kind: "tick", now: this.replica.state.now }));
  }

  private perform(effects: readonly Effect[]): void {
    const queue = [...effects];
    for (const effect of queue) {
      if (effect.kind === "halt") this.diagnosis = effect.diagnosis;
      const result = this.resultOf(effect);
      if (result === undefined) continue;
      const executed = { ...result, admission: NO_ADMISSION };
      const next = this.replica.step({ kind: "executed", now: this.replica.state.now, executed });
      for (const it of next) if (it.kind === "deliver" || it.kind === "halt") queue.push(it);
    }
  }

  private resultOf(effect: Effect): Result | undefined {
    if (effect.kind === "adopt") return this.host.resultAt(effect.finality.height);
    return effect.kind === "deliver" ? this.host.execute(effect.block) : undefined;
  }
}
