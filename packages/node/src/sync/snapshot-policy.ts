import { existsSync, rmSync, writeFileSync } from "node:fs";
import { isSameSet, type Params, type PeerKey, type ValidatorKey } from "@touchmark/consensus";
import { bytesToKey, equalBytes, type Nanos } from "@touchmark/core";
import type { Settings } from "../config/settings.ts";

interface SnapshotPolicyOptions {
  /** The directory of the chain database. */
  readonly path: string;
  readonly config: Pick<Settings, "storage.archive" | "storage.history">;
  readonly params: Pick<Params, "retainedHeights">;
  /** Whether this node's key is a validator in the genesis. */
  readonly isFounder: boolean;
  readonly startedAt: Nanos;
  configuredPeers(): readonly PeerKey[];
  finalHeight(): number;
}

/** N-47: decides which snapshots a node may adopt. A node is "new" from its first start until it has caught up. */
export class SnapshotPolicy {
  /** N-368: false once the node has met a block of an earlier ledger version. */
  canExecuteBlocks = true;
  private readonly options: SnapshotPolicyOptions;
  /** This empty file exists while the node is new. */
  private readonly marker: string;
  private isNew: boolean;
  /** The validators that signed each witness's latest offer. */
  private readonly offers = new Map<string, readonly ValidatorKey[]>();

  constructor(options: SnapshotPolicyOptions) {
    this.options = options;
    this.marker = `${options.path}.joining`;
    if (options.finalHeight() === 0 && !options.isFounder) writeFileSync(this.marker, "");
    this.isNew = existsSync(this.marker);
  }

  /** A snapshot replaces the stored blocks, which an archive node must keep once it has joined. */
  get needsEveryBlock(): boolean {
    const { config } = this.options;
    return config["storage.archive"] && (!this.isNew || config["storage.history"]);
  }

  /** The peers that must confirm a snapshot. Retired keys can sign any history that starts at the genesis. */
  get witnesses(): readonly PeerKey[] {
    return this.isNew ? this.options.configuredPeers() : [];
  }

  /** Records a verified offer, and returns whether the replica may see it. */
  accepts(from: PeerKey, height: number, signers: readonly ValidatorKey[]): boolean {
    if (!this.isNew) return !this.needsEveryBlock;
    const { config, params, finalHeight } = this.options;
    const isNear = height <= finalHeight() + params.retainedHeights;
    if (config["storage.archive"] && isNear && this.canExecuteBlocks) return false;
    const { witnesses } = this;
    if (witnesses.some((it) => equalBytes(it, from))) this.offers.set(bytesToKey(from), signers);
    const agreeing = witnesses.filter((it) => isSameSet(this.offers.get(bytesToKey(it)) ?? [], signers));
    // A node without configured peers has only the genesis to trust.
    return witnesses.length === 0 || 3 * agreeing.length > witnesses.length;
  }

  /** A height would not show that the node has caught up, because it cannot verify those of later epochs. */
  delivered(horizon: Nanos): void {
    if (!this.isNew || !this.canExecuteBlocks || horizon < this.options.startedAt) return;
    this.isNew = false;
    rmSync(this.marker, { force: true });
  }
}
