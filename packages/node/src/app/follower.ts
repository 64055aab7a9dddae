/**
 * N-420: connects a follower's gossip, outbox and forwarder to its consensus loop and mempool. A validator
 * never starts gossip. It uses this class only to empty an outbox from its time as a follower.
 */
import {
  type ArchivedBlock,
  type Block,
  type FinalityCertificate,
  type MessageOf,
  message,
  ownMessage,
  type PeerKey,
  type ReplicaConfig,
  type SubmitResult,
} from "@touchmark/consensus";
import { encode, equalBytes, type Height, type Txid } from "@touchmark/core";
import type { Clock } from "../clock/clock.ts";
import type { ConsensusLoop } from "../consensus/loop.ts";
import type { LoopListener } from "../consensus/ports.ts";
import type { ExecutorThread } from "../execution/executor-thread.ts";
import { BlockGossip } from "../gossip/block-gossip.ts";
import { NetworkHeight } from "../gossip/network-height.ts";
import { Outbox } from "../gossip/outbox.ts";
import { TransactionCheck } from "../gossip/transaction-check.ts";
import { TransactionGossip } from "../gossip/transaction-gossip.ts";
import { Forwarder } from "../mempool/forwarder.ts";
import type { NodeMempool } from "../mempool/node-mempool.ts";
import type { GossipNetwork } from "../p2p/gossip.ts";
import type { GossipRouter } from "../p2p/gossip-router.ts";
import type { Libp2pTransport } from "../p2p/libp2p-transport.ts";
import { unlessDamaged } from "../storage/damage-reports.ts";
import { localDisk } from "../storage/disk.ts";
import type { Log } from "../telemetry/log.ts";
import type { NodeMetrics } from "../telemetry/node-metrics.ts";
import type { VerifierPool } from "../verify/verifier-pool.ts";

/** N-426: how often a follower sends its latest certificate to the followers that it is connected to. */
const ANNOUNCE_MS = 2_000;

export interface FollowerOptions {
  readonly replica: Pick<ReplicaConfig, "chain" | "params" | "genesis">;
  readonly clock: Clock;
  readonly executor: Pick<ExecutorThread, "reader" | "height" | "accepts">;
  readonly pool: Pick<VerifierPool, "verifyTransactions">;
  readonly transport: Libp2pTransport;
  readonly listener: Pick<LoopListener, "fault">;
  readonly outboxPath: string;
  readonly log: Pick<Log, "warn">;
  readonly metrics: Pick<NodeMetrics, "gossipMessage">;
}

export class Follower {
  private readonly options: FollowerOptions;
  private readonly loop: ConsensusLoop;
  private readonly mempool: NodeMempool;
  private readonly forwarder: Forwarder;
  private readonly blocks: BlockGossip;
  private readonly transactions: TransactionGossip;
  readonly outbox: Outbox;
  readonly networkHeight: NetworkHeight;
  /** Y-1: true if this node has known of a later block for a whole interval without making progress. */
  isStalled = false;
  private router: GossipRouter | undefined;
  private timer: NodeJS.Timeout | undefined;
  private isClosed = false;
  private finality: FinalityCertificate | undefined;
  /** The final height at the previous announcement, if this node was behind then. */
  private behindAt: number | undefined;

  constructor(options: FollowerOptions, loop: ConsensusLoop, mempool: NodeMempool) {
    const { replica, clock, executor, pool, transport, log } = options;
    const { chain, params } = replica;
    this.options = options;
    this.loop = loop;
    this.mempool = mempool;
    const now = () => clock.now();
    const isInBlock = (txid: Txid) => this.isInBlock(txid);
    const network = this.createNetwork();
    this.networkHeight = new NetworkHeight(params, now, () => loop.committees.openEpoch);
    this.forwarder = new Forwarder({
      validators: () => this.validators,
      f: () => loop.committees.current.f,
      request: (to, name, body, timeoutMs) => transport.request(to, name, body, timeoutMs),
    });
    const check = new TransactionCheck({
      chainId: chain.chainId,
      params,
      now,
      accepts: (sender) => executor.accepts(sender),
      verify: (bodies) => pool.verifyTransactions(bodies),
    });
    const forward = (bodies: readonly Uint8Array[]) => this.forward(bodies);
    this.transactions = new TransactionGossip({ ...chain, network, check, now, isInBlock, forward });
    this.blocks = new BlockGossip(executor.height, {
      chain,
      network,
      now,
      bodyOf: (txid) => mempool.bodyOf(txid),
      epoch: () => loop.committees.openEpoch,
      trustsEpoch: () => loop.trustsOpenEpoch,
      verify: (block) => loop.verifyInPool(block, encode(message, block)),
      apply: (from, block, bodies) => this.apply(from, block, bodies),
      announce: (finality) => this.announce(finality),
    });
    const file = { disk: localDisk, path: options.outboxPath, warn: (text: string) => log.warn(text) };
    this.outbox = new Outbox({ ...file, check, now, isInBlock, send: (bodies) => this.send(bodies) });
  }

  /** Call once the transport has started, and only if this node is not a member. */
  async startGossip(finalHeight: Height): Promise<void> {
    const { transport, executor, listener, metrics } = this.options;
    this.finality = await executor.reader.finality(finalHeight);
    const gossip = await import("../p2p/gossip-router.ts");
    if (this.isClosed) return;
    const router = new gossip.GossipRouter({
      transport,
      isMember: (key) => this.isMember(key),
      validators: {
        blocks: (from, bytes) => this.blocks.validate(from, bytes),
        transactions: (_from, bytes) => this.transactions.validate(bytes),
      },
      onResult: (from, topic, result) => {
        const isValid = result === "accept" || result === "ignore";
        metrics.gossipMessage(topic, isValid ? result : "reject");
        if (!isValid) listener.fault(from, result);
      },
    });
    this.router = router;
    this.timer = setInterval(() => this.tick(), ANNOUNCE_MS);
    await router.start();
  }

  async close(): Promise<void> {
    this.isClosed = true;
    clearInterval(this.timer);
    await Promise.all([this.outbox.close(), this.router?.close()]);
  }

  get gossipPeers(): readonly PeerKey[] {
    return this.router?.peers ?? [];
  }

  /** N-426: the network's height, as far as this node can tell. */
  estimateHeight(height: Height): Height | undefined {
    const { executor, replica } = this.options;
    const horizon = executor.reader.block(height)?.horizon ?? replica.genesis.time;
    return this.networkHeight.estimate({ height, horizon });
  }

  /** N-67, N-425: submits the transactions of this node's clients. Gossip may reach further validators. */
  submit(bodies: readonly Uint8Array[]): Promise<readonly SubmitResult[]> {
    const usesGossip =
      this.validators.length <= this.loop.committees.current.f && this.gossipPeers.length > 0;
    return usesGossip ? this.outbox.submit(bodies) : this.forwarder.submit(bodies);
  }

  peerUp(key: PeerKey): void {
    this.router?.peerUp(key);
  }

  peerDown(key: PeerKey): void {
    this.router?.peerDown(key);
  }

  delivered(block: Block): void {
    if (this.router !== undefined) this.blocks.delivered(block);
  }

  final(block: ArchivedBlock): void {
    if (this.router === undefined) return;
    this.finality = block.finality;
    this.blocks.final(block);
  }

  private createNetwork(): GossipNetwork {
    const peers = () => this.gossipPeers;
    return {
      get peers() {
        return peers();
      },
      publish: (topic, bytes) => this.router?.publish(topic, bytes),
    };
  }

  private get validators(): readonly PeerKey[] {
    const keys = this.options.transport.connections.map((it) => it.key);
    return keys.filter((it) => this.loop.committees.current.indexOf(it) !== undefined);
  }

  private isMember(key: PeerKey): boolean {
    return this.loop.committees.others.some((it) => equalBytes(it, key));
  }

  /** A damaged record counts as absent. The only cost is that a transaction is sent again. */
  private isInBlock(txid: Txid): boolean {
    return unlessDamaged(() => this.options.executor.reader.body(txid)) !== undefined;
  }

  /** The node's role and links may have changed since the outbox accepted these transactions. */
  private send(bodies: readonly Uint8Array[]): void {
    if (!this.loop.committees.hasLane) {
      this.transactions.publish(bodies);
      this.forward(bodies);
    } else if (this.loop.isRunning) void this.mempool.submit(bodies);
  }

  /** The results are not needed, because the outbox that holds a transaction sends it until it is ordered. */
  private forward(bodies: readonly Uint8Array[]): void {
    if (this.validators.length > 0) void this.forwarder.submit(bodies);
  }

  private apply(from: PeerKey, block: MessageOf<"block">, bodies: readonly Uint8Array[]): void {
    // A stopped replica would never free these bodies.
    if (this.loop.isRunning) this.mempool.receiveFinal(from, bodies);
    void this.loop.accept(from, ownMessage(block));
  }

  private announce(finality: FinalityCertificate): void {
    const { transport } = this.options;
    const bytes = encode(message, { kind: "finality", finality });
    for (const { key } of transport.connections) {
      if (!this.isMember(key)) transport.send(key, "consensus", bytes);
    }
  }

  private tick(): void {
    this.router?.openStreams();
    const height = this.finality?.height ?? 0;
    this.isStalled = height === this.behindAt;
    this.behindAt = this.networkHeight.isAbove(height) ? height : undefined;
    if (this.finality !== undefined) this.announce(this.finality);
  }
}
