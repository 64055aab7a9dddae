/** Connects the consensus loop and the mempool to each other, to the WAL and to the network. */
import type {
  FinalityCertificate,
  Fork,
  Params,
  PeerKey,
  ReplicaConfig,
  SubmitResult,
} from "@touchmark/consensus";
import { decode, Epoch, equalBytes, isRejection } from "@touchmark/core";
import type { Clock } from "../clock/clock.ts";
import { FallbackPeers, type FollowerLinks, notifyFollowers } from "../consensus/followers.ts";
import { ConsensusLoop } from "../consensus/loop.ts";
import type { LoopListener, MempoolPort, WalPort, WitnessesPort } from "../consensus/ports.ts";
import type { ExecutorThread } from "../execution/executor-thread.ts";
import { SUBMIT_REQUEST, serveSubmit } from "../mempool/forwarder.ts";
import { NodeMempool } from "../mempool/node-mempool.ts";
import type { HashedTransaction, StageTracker } from "../mempool/ports.ts";
import { PeerRateLimiter } from "../p2p/peer-rate-limit.ts";
import type { TransportHandlers } from "../p2p/transport.ts";
import { countingSigner, countingVerifier } from "../runtime/work-signatures.ts";
import { unlessDamaged } from "../storage/damage-reports.ts";
import type { Wal } from "../storage/wal/wal.ts";
import type { SnapshotPolicy } from "../sync/snapshot-policy.ts";
import { STATE_REQUEST, snapshotRequest } from "../sync/snapshot-protocol.ts";
import type { NodeMetrics } from "../telemetry/node-metrics.ts";
import type { VerifierPool } from "../verify/verifier-pool.ts";
import { Follower, type FollowerOptions } from "./follower.ts";

/** S-2 (d): the name of the request that fetches transaction bodies (their signed bytes). */
const BODIES_REQUEST = "content";
const BODIES_TIMEOUT_MS = 2_000;

/** The request names that a node serves, apart from the requests that `Membership` handles. */
export const REQUESTS = [BODIES_REQUEST, STATE_REQUEST, SUBMIT_REQUEST];

export interface ProtocolOptions extends Pick<FollowerOptions, "transport" | "outboxPath" | "log"> {
  readonly metrics: NodeMetrics;
  readonly replica: ReplicaConfig;
  readonly fork: Fork;
  readonly key: PeerKey;
  readonly clock: Clock;
  /** N-64: the first set change from this epoch on that peers have proved, while this node is behind. */
  missedChange(epoch: Epoch): FinalityCertificate | undefined;
  isMember(key: PeerKey): boolean;
  witnesses(): WitnessesPort;
  /** S-7: whether the validators contradict `clock`. */
  isClockWrong(): boolean;
  /** N-701: whether the node must not adopt a snapshot now. */
  prefersBlocks(): boolean;
  readonly snapshots: SnapshotPolicy;
  readonly wal: Wal;
  /** The WAL as the replica sees it, with the checks that prevent double-signing. */
  readonly guardedWal: WalPort;
  /** Transaction bodies recovered from the WAL. Emptied once the mempool has loaded them. */
  readonly bodies: Map<string, Uint8Array>;
  readonly executor: ExecutorThread;
  readonly pool: VerifierPool;
  readonly listener: LoopListener;
  readonly stages: StageTracker;
}

export interface Protocol {
  readonly loop: ConsensusLoop;
  readonly mempool: NodeMempool;
  readonly rateLimiter: PeerRateLimiter;
  readonly follower: Follower;
  /** Submits transactions from the client with this address. */
  submit(transactions: readonly HashedTransaction[], client: string): Promise<readonly SubmitResult[]>;
}

/** N-3: creates the consensus loop, the mempool and the peer rate limiter, and wires them together. */
export function createProtocol(options: ProtocolOptions): Protocol {
  const { replica, key, clock, guardedWal, bodies, executor, pool, transport, listener } = options;
  const peers = () => transport.connections.map((it) => it.key);

  const fallback = new FallbackPeers({
    peers,
    isValidator: (peer) => loop.committees.current.indexOf(peer) !== undefined,
    isStalled: () => follower.isStalled,
  });
  const route = (peer: PeerKey): PeerKey => {
    const isCurrentValidator = loop.committees.hasLane && options.missedChange(Epoch.min) === undefined;
    return isCurrentValidator ? peer : fallback.choose(peer);
  };

  // E-11: of the parameters that decide which transactions are admitted, only this one changes between epochs.
  const params: Params = {
    ...replica.params,
    get minValidity() {
      return (loop.inForce ?? replica).params.minValidity;
    },
  };
  const withEpochParams = { ...options, replica: { ...replica, params } };

  const mempool: NodeMempool = createMempool(withEpochParams, () => loop, route);
  const loop: ConsensusLoop = new ConsensusLoop({ ...replica, signer: countingSigner(replica.signer) }, key, {
    ...options.fork,
    missedChange: options.missedChange,
    isMember: options.isMember,
    witnesses: options.witnesses,
    prefersBlocks: options.prefersBlocks,
    snapshots: options.snapshots,
    clock,
    wal: guardedWal,
    executor,
    mempool: mempoolPortOf(mempool, bodies),
    peers: { send: (to, bytes) => void transport.send(route(to), "consensus", bytes) },
    verifier: countingVerifier,
    verifierPool: pool,
    listener: {
      ...listener,
      event(event) {
        if (event.kind === "declined") mempool.core.declined(event.txid, event.reason);
        listener.event(event);
      },
      delivered(block) {
        follower.delivered(block);
        mempool.core.ordered(block.height, block.transactions);
        listener.delivered(block);
      },
      executed(report) {
        mempool.core.executed(report.height);
        listener.executed(report);
      },
      final(height, finality) {
        notifyFollowers(followers, height, finality);
        listener.final(height, finality);
      },
      sent: (kind, recipients) => options.metrics.messagesSent(kind, recipients),
      offered: (height) => void executor.serveSnapshot({ kind: "lease", height, includesState: true }),
      archived: (block) => follower.final(block),
      certified: (finality) => follower.networkHeight.recordCertificate(finality),
      pong(from, pong) {
        // Any peer can replay a validator's pong.
        if (loop.committees.current.indexOf(from) !== undefined) follower.networkHeight.recordContact();
        listener.pong(from, pong);
      },
    },
  });
  executor.onExecuted = (report) => loop.executed(report);
  executor.onSpeculated = (result) => loop.step({ kind: "speculated", ...result });

  const rateLimiter = new PeerRateLimiter({
    now: () => performance.now(),
    pause: (peer) => transport.pause(peer, "consensus"),
    resume: (peer) => transport.resume(peer, "consensus"),
    flooded: (peer) => listener.fault(peer, "FLOOD"),
  });

  const followers: FollowerLinks = {
    ownKey: key,
    committees: loop.committees,
    peers,
    send: (to, bytes) => void transport.send(to, "consensus", bytes),
  };
  const follower: Follower = new Follower(withEpochParams, loop, mempool);

  const submit: Protocol["submit"] = (transactions, client) => {
    // N-64: until the replica runs, an accepted transaction would never enter a lane.
    if (!loop.isRunning) return Promise.resolve(transactions.map(() => ({ status: "busy" })));
    if (options.isClockWrong()) {
      return Promise.resolve(transactions.map(() => ({ status: "rejected", code: "NODE_CLOCK_WRONG" })));
    }

    if (loop.committees.hasLane) return mempool.submitHashed(transactions, client);
    return follower.submit(transactions.map((it) => it.bytes));
  };

  return { loop, mempool, rateLimiter, follower, submit };
}

/** The mempool as the consensus loop sees it. */
function mempoolPortOf(mempool: NodeMempool, recoveredBodies: Map<string, Uint8Array>): MempoolPort {
  return {
    restore(records) {
      const missing = mempool.restore(records, recoveredBodies);
      recoveredBodies.clear();
      return missing;
    },
    bodyOf: (txid) => mempool.bodyOf(txid),
    isWithinBudget: (txid) => mempool.core.isWithinBudget(txid),
    fetch: (txids, from) => mempool.core.fetch(txids, from),
    release: (txids) => mempool.core.release(txids),
    dropped: (refs) => mempool.core.dropped(refs),
  };
}

/** `loop` is a function because the mempool and the loop refer to each other. */
function createMempool(
  options: ProtocolOptions,
  loop: () => ConsensusLoop,
  route: (peer: PeerKey) => PeerKey,
): NodeMempool {
  const { replica, clock, wal, executor, pool, transport, listener, stages } = options;
  const { chain, params } = replica;
  return new NodeMempool({
    chainId: chain.chainId,
    params,
    hasher: chain.hasher,
    clock,
    wal,
    verifier: pool,
    stages,
    blocks: { bodyOf: (txid) => unlessDamaged(() => executor.reader.coveredBody(txid)) },
    peers: {
      get others(): readonly PeerKey[] {
        return loop().committees.others;
      },
      send(to, frame) {
        options.metrics.messagesSent("bodies", 1);
        transport.send(to, "content", frame);
      },
      request: (to, body) => transport.request(route(to), BODIES_REQUEST, body, BODIES_TIMEOUT_MS),
      pause: (peer) => transport.pause(peer, "content"),
      resume: (peer) => transport.resume(peer, "content"),
      fault: (from, fault) => listener.fault(from, fault),
    },
    registry: executor.ledger.registry,
    ledger: executor,
    step: (input) => loop().step(input),
    isReplicaRunning: () => loop().isRunning,
  });
}

/** The components that receive traffic from peers. */
export interface Receivers {
  readonly loop: Pick<ConsensusLoop, "receive" | "isRunning"> & {
    readonly committees: Pick<ConsensusLoop["committees"], "hasLane" | "others">;
  };
  readonly mempool: Pick<NodeMempool, "receiveBundle" | "submit" | "serveBodies">;
  readonly rateLimiter: Pick<PeerRateLimiter, "consume">;
}

/** Routes frames and requests from peers. N-104: every decoder behind these handlers is fuzzed. */
export function createPeerHandlers(
  { loop, mempool, rateLimiter }: Receivers,
  executor: Pick<ExecutorThread, "serveSnapshot">,
  { rejected, fault }: Pick<LoopListener, "rejected" | "fault">,
  onPeerChange: (message: "peer up" | "peer down", key: PeerKey) => void,
): TransportHandlers {
  return {
    frame(from, streamName, bytes) {
      if (streamName === "consensus") {
        rateLimiter.consume(from, bytes.length);
        loop.receive(from, bytes);
        return;
      }
      // N-413: a follower's bundles would bypass the limits on clients. The sender is not penalised, because
      // it may be a validator that this node does not know yet.
      if (!loop.committees.others.some((it) => equalBytes(it, from))) return;
      // A stopped replica would never free these bodies, so ignore them. It can fetch them later.
      if (loop.isRunning && !mempool.receiveBundle(from, bytes)) {
        rejected(from, "BUNDLE");
        fault(from, "MALFORMED");
      }
    },
    request(from, name, body) {
      if (name === SUBMIT_REQUEST) {
        // N-67: a node without a lane rejects forwarded transactions. The follower tries another validator.
        if (!loop.isRunning || !loop.committees.hasLane) {
          return Promise.reject(new Error("this node is not an active validator"));
        }
        return serveSubmit(body, (transactions) => mempool.submit(transactions, from));
      }
      if (name === STATE_REQUEST) {
        const request = decode(snapshotRequest, body);
        if (!isRejection(request)) return executor.serveSnapshot(request, from);
      } else {
        const response = name === BODIES_REQUEST ? mempool.serveBodies(body) : undefined;
        if (response !== undefined) return Promise.resolve(response);
      }
      fault(from, "MALFORMED");
      return Promise.reject(new Error("unknown or malformed request"));
    },
    peerUp: (key) => onPeerChange("peer up", key),
    peerDown: (key) => onPeerChange("peer down", key),
  };
}
