import { setTimeout } from "node:timers/promises";
import {
  type Chain,
  checkParams,
  defaultParams,
  type FinalityCertificate,
  isValidatorKey,
  type Params,
  startingPoint,
  type ValidatorKey,
} from "@touchmark/consensus";
import { bytesToHex, Epoch, equalBytes, Height } from "@touchmark/core";
import { previousProgram } from "@touchmark/core/internal/launcher";
import { nativeVerifier } from "@touchmark/core/native";
import {
  deadlinesToMove,
  LEDGER_VERSION,
  parkingOf,
  SINGLETON_KEY,
  type Upgrade,
  validatorSet,
} from "@touchmark/engine";
import { NodeClock } from "../clock/clock.ts";
import { ClockMonitor, queryChrony } from "../clock/clock-monitor.ts";
import { splitList } from "../config/config.ts";
import { type OpenedHome, readForks } from "../config/home.ts";
import { readHomeVersion, writeHomeVersion } from "../config/home-version.ts";
import type { LoopStart, ReplicaFactory } from "../consensus/loop.ts";
import type { LoopListener } from "../consensus/ports.ts";
import { ProgressMonitor } from "../consensus/progress-monitor.ts";
import { type LoadedFork, loadFork } from "../consensus/protocol-file.ts";
import { ExecutorThread } from "../execution/executor-thread.ts";
import { FinalHeights } from "../execution/final-heights.ts";
import { pruningOf } from "../execution/pruner.ts";
import { reconcileWithWal } from "../execution/restart.ts";
import { interruptedImport } from "../execution/state-import.ts";
import { earlierVersion, requireVotedRules, upgradeObstacle } from "../execution/supported-version.ts";
import { type Liveness, LivenessMonitor, namedValidators, shortKey } from "../membership/liveness.ts";
import { MEMBER_REQUESTS, Membership } from "../membership/membership.ts";
import { membersIn } from "../membership/peer-set.ts";
import { VOTING_REQUEST, VotingReports } from "../membership/voting-reports.ts";
import { listenAddress } from "../p2p/addresses.ts";
import { TOPICS } from "../p2p/gossip.ts";
import { Libp2pTransport } from "../p2p/libp2p-transport.ts";
import { PeerManager } from "../p2p/peer-manager.ts";
import { PEER_FAULTS } from "../p2p/peer-score.ts";
import { REJECTION_FIXES } from "../p2p/transport.ts";
import { NodeError } from "../runtime/errors.ts";
import type { NodeLedger } from "../runtime/ledger.ts";
import { RELEASE } from "../runtime/release.ts";
import { type KeyHolder, openKeyHolder } from "../signer/key-holder.ts";
import { SigningGuard } from "../signer/signing-guard.ts";
import { thresholdsOf } from "../storage/disk-space.ts";
import { Wal } from "../storage/wal/wal.ts";
import { SnapshotPolicy } from "../sync/snapshot-policy.ts";
import { type ImportNeeds, STATE_REQUEST } from "../sync/snapshot-protocol.ts";
import { StateSync } from "../sync/state-sync.ts";
import type { Log } from "../telemetry/log.ts";
import { NodeMetrics } from "../telemetry/node-metrics.ts";
import { VerifierPool } from "../verify/verifier-pool.ts";
import { API_REQUESTS, type PeerRequestServer, withApiRequests } from "./api-requests.ts";
import { logDamage } from "./damage-log.ts";
import { logFault } from "./fault-log.ts";
import { Lifecycle } from "./lifecycle.ts";
import { createPeerHandlers, createProtocol, type Protocol, REQUESTS } from "./protocol.ts";
import { pauseForTree } from "./tree-pause.ts";
import { watchLedgerVersion } from "./version-watch.ts";

const RETRY_DELAY_MS = 2_000;
const CHUNK_TIMEOUT_MS = 10_000;
/** Logged by archive nodes, which need every block and so cannot catch up by state sync. */
const BLOCK_UNAVAILABLE_WARNING =
  "no peer serves the next block; set storage.archive = false to continue from the latest snapshot instead";
const SNAPSHOT_UNAVAILABLE_WARNING =
  "no peer serves the next block or a snapshot; check the peers, or start from a file with `touchmark node snapshot import`";

const EARLIER_BLOCK_WARNING =
  "the next block has an earlier ledger version, so this node waits for a snapshot; if the chain is still at that version, run a release of that version instead";

export interface NodeOptions {
  /** Replaces the standard replica, to run a consensus fork. Called again on each restart in this process. */
  readonly createReplica?: ReplicaFactory | undefined;
  /** Replaces the default intervals of snapshots and pruning. All nodes of a chain need the same values. */
  readonly params?: Partial<Pick<Params, "snapshotEvery" | "retainedHeights">>;
}

export interface NodeStatus {
  readonly key: Uint8Array;
  readonly chainId: string;
  readonly genesis: Uint8Array;
  readonly version: string;
  readonly isValidator: boolean;
  readonly epoch: Epoch;
  readonly finalHeight: Height;
  readonly peers: number;
  /** The size of the validator set. */
  readonly validators: number;
  /** A height that an honest validator reports as final. Undefined until enough have reported. */
  readonly networkHeight: Height | undefined;
  /** The reason the node halted, if it has. */
  readonly halted: string | undefined;
  /** S-7: why the node's clock cannot be used, and what to do. */
  readonly clockFault: string | undefined;
  /** N-47: the progress of state sync, while it runs. */
  readonly stateSync: string | undefined;
  readonly liveness: Liveness;
  /** N-396: true while the API refuses reads after a crash. */
  readonly isReplaying?: boolean;
  /** E-11: the version and the parameters of the current epoch. */
  readonly consensus?: Protocol["loop"]["inForce"];
}

/** What a node tells the services that run beside it. It never waits for them. */
export interface NodeServices extends PeerRequestServer {
  final(height: Height, finality: FinalityCertificate): void;
  /** The peers or the epoch have changed, or the node has halted. */
  statusChanged(): void;
  reconfigure(home: OpenedHome): Promise<void>;
}

interface StartOptions extends NodeOptions {
  readonly ledger: NodeLedger;
  /** The node that ran from the same home in this process and stopped in order to restart. */
  readonly previous: TouchmarkNode | undefined;
  /** Called before consensus starts. It adds its resources to the node's lifecycle. */
  startServices(node: TouchmarkNode): Promise<NodeServices>;
}

const MIB = 1024 * 1024;

type Storage = Awaited<ReturnType<typeof openStorage>>;

/** Opens the key, the chain database and the WAL, and checks that they belong together. */
async function openStorage(
  ledger: NodeLedger,
  home: OpenedHome,
  log: Log,
  lifecycle: Lifecycle,
  params: Params,
) {
  const { paths, config, genesis, secrets } = home;
  const holder = lifecycle.add(await openKeyHolder(home.validatorKey));
  const { publicKey: key } = holder.signer;
  if (!isValidatorKey(key)) throw new NodeError("CONFIG_INVALID", { at: paths.validatorKey });

  const executor = lifecycle.add(
    await ExecutorThread.start(ledger, {
      path: paths.chain,
      genesis: genesis.bytes,
      ...secrets,
      sync: config["storage.sync"],
      freeBytesMin: thresholdsOf(config).reserve.bytes,
      keepsHistory: config["storage.history"],
      treeCacheBytes: config["storage.tree-cache-mib"] * MIB,
      onTreeProgress: (entries, total) =>
        total === undefined
          ? log.info("reading the entries to build the state tree", { entries })
          : log.info("building the state tree", { entries, total }),
      ...pruningOf(config["storage.retention-days"], config["storage.archive"], params.retainedHeights),
    }),
  );
  if (executor.hasRebuiltTree) {
    log.warn("rebuilt a missing or damaged state tree. Unless you restored this node, check its disk");
  }

  const isOwnVersion = executor.reader.versions.active === LEDGER_VERSION;
  // L-1005: an idle chain has no block for a minute, and an operator could install a wrong build on further nodes.
  if (isOwnVersion) requireVotedRules(executor.reader.view, paths.home);

  // N-367: a state sync changes the version without an activation.
  if (isOwnVersion && readHomeVersion(paths.home) !== LEDGER_VERSION) {
    writeHomeVersion(paths.home, LEDGER_VERSION);
  }
  const metrics = new NodeMetrics();
  metrics.startAtZero(PEER_FAULTS, TOPICS);
  lifecycle.add(logDamage(paths.data, log, metrics));
  executor.onFault = (report) => logFault(report, log, metrics);
  // N-371: the end of a ledger version is no fault. The caller switches programs or reports it.
  executor.onFailure = (error) =>
    error.code === "UPGRADE_REQUIRED" ? lifecycle.stop(error) : lifecycle.fail(error);

  const chain: Chain = { chainId: executor.chainId, hasher: holder.hasher, forks: readForks(paths) };
  const wal = lifecycle.add(await Wal.open({ path: paths.wal, chain, onFailure: lifecycle.fail, log }));
  const { records: stored, bodies } = wal.takeRecovered();
  const { records, replayHeight } = await reconcileWithWal(executor, stored);
  const isValidator = membersIn(executor.reader.view).some((it) => equalBytes(it, key));
  const guard = new SigningGuard(wal, { path: paths.signed, records, isValidator });
  holder.signAgain(chain, startingPoint({ records, stateHeight: executor.height }).records);
  return { holder, key, executor, metrics, chain, params, wal, guard, records, bodies, replayHeight };
}

/** N-3: everything that a vote depends on. Start-up runs from `start` down to `startConsensus`. */
export class TouchmarkNode {
  /** With the settings of the latest reload. */
  home: OpenedHome;
  readonly log: Log;
  readonly lifecycle: Lifecycle;
  readonly params: Params;
  readonly key: ValidatorKey;
  readonly executor: ExecutorThread;
  /** N-396: clients may have seen this height before the last crash. */
  readonly replayHeight: Height;
  readonly clock: NodeClock;
  readonly clocks: ClockMonitor;
  readonly transport: Libp2pTransport;
  readonly peerManager: PeerManager;
  readonly protocol: Protocol;
  readonly membership: Membership;
  readonly progress: ProgressMonitor;
  signerFailure: NodeError | undefined;
  private readonly holder: KeyHolder;
  private readonly metrics: NodeMetrics;
  private readonly finalHeights: FinalHeights;
  private readonly listener: LoopListener;
  private readonly liveness: LivenessMonitor;
  readonly voting: VotingReports;
  private readonly sync: StateSync;
  private readonly snapshots: SnapshotPolicy;
  /** Set if no peer served the snapshot. The next start then looks for a newer one instead of resuming. */
  private hasSyncFailed = false;
  /** The epoch of the latest executed block. The replica's own epoch starts lower, while it replays the WAL. */
  private epoch: Epoch;
  private halted: string | undefined;
  private services: NodeServices | undefined;

  static start(home: OpenedHome, log: Log, options: StartOptions): Promise<TouchmarkNode> {
    const lifecycle = new Lifecycle(log);
    return lifecycle.start(async () => {
      const params = { ...defaultParams(home.genesis.validators.length), ...options.params };
      checkParams(params);
      const loaded = await loadFork(home.config["consensus.protocol"]);
      const fork = { ...loaded, createReplica: options.createReplica ?? loaded.createReplica };
      const storage = await openStorage(options.ledger, home, log, lifecycle, params);
      const node = new TouchmarkNode(home, log, lifecycle, storage, { ...options, fork });
      await node.run(storage.records, options);
      return node;
    });
  }

  /** Connects the components. Nothing is sent or received until the network starts. */
  private constructor(
    home: OpenedHome,
    log: Log,
    lifecycle: Lifecycle,
    storage: Storage,
    { fork, previous }: StartOptions & { readonly fork: LoadedFork },
  ) {
    const { config } = home;
    const { holder, key, executor, metrics, chain, params, guard } = storage;
    const { signer, hasher } = holder;
    const head = executor.reader.block(executor.height);
    this.home = home;
    this.log = log;
    this.lifecycle = lifecycle;
    this.params = params;
    this.key = key;
    this.executor = executor;
    this.holder = holder;
    this.metrics = metrics;
    this.replayHeight = storage.replayHeight;
    this.epoch = executor.reader.view.get(validatorSet, SINGLETON_KEY)?.epoch ?? Epoch.of(0);
    this.finalHeights = new FinalHeights(executor.height, (height, finality) => {
      metrics.final(height);
      this.liveness.final(height);
      this.services?.final(height, finality);
    });
    lifecycle.add(watchLedgerVersion(executor.ledger, executor.reader.view, log));

    this.clock = lifecycle.add(NodeClock.startWithLog(log, head?.horizon));
    const pool = lifecycle.add(
      new VerifierPool({
        ...chain,
        ledger: executor.ledger,
        threads: config["threads.verifiers"],
        onFailure: lifecycle.fail,
      }),
    );
    executor.useVerifiers(pool.executorPorts);
    executor.onStateMissing = (height, needs) => this.watchSync(this.syncState(height, needs));
    executor.onEarlierBlock = (height, version) => this.handleEarlierBlock(height, version);
    this.sync = lifecycle.add(this.createSync());
    this.snapshots = this.createSnapshotPolicy();

    if (fork.forkId !== "") log.info("running a consensus fork", { forkId: fork.forkId });
    this.transport = this.createTransport({ ...chain, forkId: fork.forkId });
    this.listener = this.createListener();
    const { clock, transport, listener } = this;
    this.protocol = createProtocol({
      replica: {
        chain,
        params,
        genesis: executor.genesis,
        signer,
        splitHeight: config["consensus.split-height"],
        ...(this.snapshots.needsEveryBlock && { archives: true }),
      },
      fork,
      key,
      wal: storage.wal,
      guardedWal: holder.guard(guard),
      bodies: storage.bodies,
      executor,
      outboxPath: home.paths.outbox,
      clock,
      missedChange: (epoch) => this.membership.missed.firstFrom(epoch),
      isMember: (peer) => this.membership.currentMembers.some((it) => equalBytes(it, peer)),
      witnesses: () => this.membership.witnesses,
      isClockWrong: () => this.clocks.fault?.isWrong === true,
      prefersBlocks: () => this.prefersBlocks,
      snapshots: this.snapshots,
      pool,
      transport,
      listener,
      stages: metrics.stages,
      log,
      metrics,
    });
    const { loop, mempool, rateLimiter, follower } = this.protocol;

    this.clocks = new ClockMonitor({
      key,
      params,
      now: () => clock.now(),
      tracking: queryChrony,
      committee: () => (loop.isRunning ? loop.committees.current : undefined),
      log,
      // N-20: timers assume that time never goes back, so a corrected clock needs new services.
      onFault: () => {
        if (clock.wasWallClockSet()) this.restart("the system clock was set; continuing with the new time");
      },
    });
    this.peerManager = new PeerManager({
      transport,
      allowed: splitList(config["p2p.allow-list"]),
      // Bans that a wrong clock has timed could last for years.
      bans: previous?.clocks.fault === undefined ? (previous?.peerManager.report.bans ?? []) : [],
      committee: () => loop.committees.current,
      isListed: (peer) => this.membership.isPermitted(peer),
      log,
      metrics,
      now: Date.now,
    });
    const closables = [this.clocks, this.peerManager, mempool, rateLimiter, loop, follower, transport];
    for (const closable of closables) lifecycle.add(closable);

    this.membership = new Membership({
      executor,
      guard,
      clock,
      home,
      signer,
      hasher,
      transport,
      certificates: {
        contradictingFinality: () => loop.contradictingFinality,
        lastSignedHeight: () => loop.lastSignedHeight,
        isValid: (finality) => loop.isValidFinality(finality),
      },
      admit: (peers) => this.peerManager.admit(peers),
      isBanned: (peer) => this.peerManager.isBanned(peer),
      fault: (from, fault) => this.peerManager.fault(from, fault),
      canSkipTo: (height) => !this.prefersBlocks && height > executor.height + params.retainedHeights,
      isCutOff: () => this.networkHeight === undefined,
      onBecameMember: () => this.restart("this node's key is now a validator key; restarting"),
      // The mempool drops a transaction that is submitted before the replica runs.
      isCaughtUp: () =>
        loop.isRunning &&
        this.finalHeights.latest >=
          (loop.peerHeights.networkHeight(loop.committees.current) ?? Number.POSITIVE_INFINITY),
      submit: (bytes) => void mempool.submit([bytes]),
      log: (message) => this.log.info(message),
    });
    lifecycle.add(this.membership);
    this.liveness = this.createLivenessMonitor();
    this.voting = this.createVotingReports();
    this.progress = lifecycle.add(this.createProgressMonitor());
  }

  private createVotingReports(): VotingReports {
    const { liveness, transport } = this;
    const { loop } = this.protocol;
    const counted = () => {
      const { validators } = liveness.report;
      const receivesVotes = loop.isRunning && validators.some((it) => equalBytes(it.key, this.key));
      if (!receivesVotes) return undefined;
      return validators.map(({ key, absence }) => ({ key, isVoting: absence === undefined }));
    };

    return new VotingReports({
      counted,
      validators: () => loop.committees.current.keys,
      isConfigured: (peer) => this.membership.configured.all.some((it) => equalBytes(it.key, peer)),
      peers: () => transport.connections.map((it) => it.key),
      request: (...request) => transport.request(...request),
    });
  }

  private createProgressMonitor(): ProgressMonitor {
    return new ProgressMonitor({
      diagnose: () => this.protocol.loop.diagnose(),
      labelOf: (key) => `${this.liveness.nameOf(key)} (${shortKey(key)})`.trim(),
    });
  }

  private createLivenessMonitor(): LivenessMonitor {
    const { key, clocks, executor, protocol } = this;
    const replicaState = () => {
      const isStopped =
        this.halted !== undefined || this.sync.targetHeight !== undefined || executor.hasWaitedForTree;
      if (isStopped) return "stopped";
      return protocol.loop.isRunning ? "running" : "starting";
    };

    return new LivenessMonitor({
      key,
      clocks,
      validators: () => namedValidators(executor.reader.view),
      horizonOf: (height) =>
        height === 0 ? executor.genesis.time : executor.reader.block(Height.of(height))?.horizon,
      sample: () => ({
        finalHeight: this.finalHeights.latest,
        networkHeight: this.networkHeight,
        peers: this.transport.connections.map((it) => it.key),
        replica: replicaState(),
        params: this.paramsInForce,
      }),
    });
  }

  /** N-1004: applies the reloadable settings, which the caller has validated. */
  async reconfigure(home: OpenedHome): Promise<void> {
    this.home = home;
    this.peerManager.allowed = splitList(home.config["p2p.allow-list"]);
    this.membership.setConfiguredPeers(home.config.peers);
    await this.services?.reconfigure(home);
  }

  private async run(records: LoopStart["records"], { startServices, previous }: StartOptions): Promise<void> {
    await this.finalHeights.restore(this.executor);
    this.lifecycle.add(this.liveness).start();
    await this.startNetwork();
    this.lifecycle.add(this.voting).start();
    this.services = await startServices(this);
    const { executor, log, protocol } = this;
    pauseForTree({ executor, log, loop: protocol.loop, restart: (reason) => this.restart(reason) });
    executor.startBackgroundWork((percent) => log.info("preparing the next ledger secret", { percent }));
    void this.startConsensus(records, previous?.hasSyncFailed === true);
  }

  private async startNetwork(): Promise<void> {
    const { transport, protocol, membership } = this;
    const { follower, loop } = protocol;
    const handlers = createPeerHandlers(protocol, this.executor, this.listener, (message, key) => {
      this.log.info(message, { peers: transport.peers.length });
      if (message === "peer up") follower.peerUp(key);
      else {
        for (const it of [follower, this.liveness]) it.peerDown(key);
        loop.peerHeights.peerDown(key, loop.committees.current);
      }
      this.services?.statusChanged();
    });
    const withApi = withApiRequests(handlers, transport, () => this.services);
    await transport.start(membership.handlers(this.voting.handlers(withApi)));
    membership.announce();
    if (!membership.isMember) await follower.startGossip(this.finalHeights.latest);
  }

  private async startConsensus(records: LoopStart["records"], hasSyncFailed: boolean): Promise<void> {
    const { paths } = this.home;
    const { executor, lifecycle } = this;
    this.holder.onDisconnect((error) => void this.handleSignerFailure(error));
    const mayResume = !hasSyncFailed && !this.snapshots.needsEveryBlock;
    try {
      const unfinished = mayResume ? interruptedImport(paths.chain, records, executor.height) : undefined;
      if (unfinished !== undefined) return executor.adopt(unfinished);
      this.watchSync(this.sync.catchUp());
      // N-64: peers must first confirm that the WAL lacks no batch that this validator signed.
      await this.membership.maySign;
      if (lifecycle.isRunning) {
        this.protocol.loop.start({ records, stateHeight: executor.height, observeOnly: false });
      }
    } catch (error) {
      if (!(error instanceof NodeError)) throw error;
      lifecycle.fail(error);
    }
  }

  /** Stops the node so that the program starts it again from the same home. */
  private restart(reason: string): void {
    this.protocol.loop.stop();
    this.log.info(reason);
    this.lifecycle.restart();
  }

  /** N-368: otherwise the replica stalls, because no block is executed. It then asks for a snapshot. */
  private handleEarlierBlock(height: Height, version: number): void {
    const at = this.home.paths.home;
    if (version === LEDGER_VERSION - 1 && previousProgram("touchmark-node", process.env) !== undefined) {
      this.lifecycle.stop(new NodeError("PREVIOUS_PROGRAM_REQUIRED", { at }));
    } else if (this.snapshots.needsEveryBlock) {
      this.lifecycle.fail(earlierVersion(at, height, version));
    } else {
      this.snapshots.canExecuteBlocks = false;
      this.log.warn(EARLIER_BLOCK_WARNING, { height, version, programVersion: LEDGER_VERSION });
    }
  }

  /** N-47: runs state sync, then restarts from the new state, or from the old one if it failed. */
  private async syncState(height: Height, needs: ImportNeeds | undefined): Promise<void> {
    const { executor, log, lifecycle, sync } = this;
    if (!lifecycle.isRunning) return;
    // The replica would collect blocks that cannot be executed yet, and then adopt a newer checkpoint.
    this.protocol.loop.stop();
    log.info("local state is too far behind; starting state sync", { height, localHeight: executor.height });
    if (await sync.download(height, needs, (chunks) => executor.importChunks(chunks))) {
      log.info("state sync complete; restarting", { height });
    } else if (lifecycle.isRunning) {
      log.warn("state sync failed; restarting", { height, error: "no peer serves the snapshot" });
      this.hasSyncFailed = true;
      sync.abandon();
    }
    lifecycle.restart();
  }

  private watchSync(phase: Promise<void>): void {
    phase.catch((cause) =>
      this.lifecycle.fail(new NodeError("STORE_IO", { at: this.home.paths.data, cause })),
    );
  }

  private createSnapshotPolicy(): SnapshotPolicy {
    return new SnapshotPolicy({
      path: this.home.paths.chain,
      config: this.home.config,
      params: this.params,
      isFounder: this.executor.genesis.validators.some((it) => equalBytes(it, this.key)),
      configuredPeers: () => this.membership.configured.newestKeys,
      finalHeight: () => this.executor.height,
      startedAt: this.clock.now(),
    });
  }

  private createSync(): StateSync {
    const { log } = this;
    return new StateSync({
      path: this.home.paths.chain,
      retainedHeights: this.params.retainedHeights,
      log,
      finalHeight: () => this.finalHeights.latest,
      networkHeight: () => this.networkHeight,
      network: {
        peers: () => this.transport.connections.map((it) => it.key),
        request: (peer, body) => this.transport.request(peer, STATE_REQUEST, body, CHUNK_TIMEOUT_MS),
        now: () => performance.now(),
        sleep: (ms) => setTimeout(ms),
        rejected: (from, code) => {
          // N-599: one peer's claim cannot stop this node, and may be true.
          if (code === "CHUNK_SECRET") {
            const { message } = new NodeError("SECRET_OUTDATED", {
              at: `snapshot of peer ${bytesToHex(from)}`,
            });
            return log.error("cannot use a peer's snapshot", { code: "SECRET_OUTDATED", error: message });
          }
          log.warn("a peer sent an invalid snapshot chunk", { from: bytesToHex(from), code });
          this.peerManager.fault(from, "CHUNK");
        },
      },
    });
  }

  private createListener(): LoopListener {
    const { metrics } = this;
    return {
      event: (event) => {
        metrics.replicaEvent(event);
        if (event.kind === "clock") this.clocks.setConfirmed(event.status === "confirmed");
        if (event.kind === "laneInFuture") this.clocks.reportFutureLane(event.lane, event.head);
        if (event.kind === "blockUnavailable" && this.snapshots.needsEveryBlock) {
          this.log.warn(BLOCK_UNAVAILABLE_WARNING, { height: event.height });
        }
        if (event.kind === "snapshotUnavailable") {
          this.log.warn(SNAPSHOT_UNAVAILABLE_WARNING, { height: event.height });
        }
      },
      observed: (from, message) => this.liveness.record(from, message),
      pong: (from, pong) => this.clocks.recordPong(from, pong),
      sighted: (batch) => metrics.stages.sighted(batch),
      delivered: (block) => {
        metrics.delivered(block);
        this.snapshots.delivered(block.cut.horizon);
      },
      executed: ({ height, epoch, writeMs }) => {
        // N-1020: the other threads build their routes and tables only as they start.
        if (this.executor.ledger.customModules?.haveChanged(this.executor.reader.view) === true) {
          if (this.lifecycle.isRunning) this.restart("a vote has changed the custom modules; restarting");
          return;
        }
        if (epoch > this.epoch) {
          this.epoch = epoch;
          this.services?.statusChanged();
        }
        metrics.executed(height, writeMs);
        this.membership.executed();
        this.finalHeights.executed(height);
      },
      final: (height, finality) => this.finalHeights.final(height, finality),
      rejected: (_from, code) => metrics.messageRejected(code),
      fault: (from, fault) => this.peerManager.fault(from, fault),
      signerFailed: (error) => void this.handleSignerFailure(error),
      evidence: (against, evidence) => {
        this.log.warn("a validator signed two conflicting batches", { key: bytesToHex(against) });
        metrics.doubleSigned({ validator: shortKey(against), name: this.liveness.nameOf(against) });
        this.membership.reportEvidence(against, evidence);
      },
      halted: (diagnosis) => this.halt(diagnosis),
    };
  }

  private createTransport(chain: Chain & Pick<LoadedFork, "forkId">): Libp2pTransport {
    const { config, nodeKey } = this.home;
    return new Libp2pTransport({
      nodeSeed: nodeKey.bytes,
      listen: [listenAddress(config["p2p.host"], config["p2p.port"])],
      ...chain,
      verifier: nativeVerifier,
      signer: this.holder.signer,
      requests: [...REQUESTS, ...MEMBER_REQUESTS, ...API_REQUESTS, VOTING_REQUEST],
      keyChanges: () => this.membership.keyChanges,
      followersMax: config["p2p.max-followers"],
      isListed: (key) => this.membership.isPermitted(key),
      isNeeded: (key) => this.protocol.loop.needsPeer(key),
      onRejection: ({ code, by, address, detail }) =>
        this.log.warn("connection rejected", {
          code,
          by,
          address,
          ...(detail && { detail }),
          ...REJECTION_FIXES[code],
        }),
      onUnreachable: (address, error) => this.log.info("peer unreachable", { address, error }),
      onEveryRejection: (notice) => this.peerManager.connectionRejected(notice),
      isBarred: (address) => this.peerManager.isBarred(address),
      isBanned: (key) => this.peerManager.isBanned(key),
    });
  }

  renderMetrics(): Promise<string> {
    const { executor, metrics, clocks } = this;
    const { follower } = this.protocol;
    const status = this.status();
    const labelsOf = (key: Uint8Array) => ({ validator: shortKey(key), name: this.liveness.nameOf(key) });

    const sample = {
      ...clocks.report,
      lanes: clocks.fresh,
      futureLanes: clocks.futureLaneCount,
      time: this.clock.now(),
    };
    metrics.updateClocks(sample, labelsOf);

    metrics.updateLiveness(status.liveness, this.paramsInForce.idleInterval, labelsOf);
    const { first } = executor.reader;
    metrics.updateStatus(status, first);
    metrics.stateFetchProgress(this.sync.share);

    const canRun = (it: Upgrade) => upgradeObstacle(executor.ledger, executor.reader.view, it) === undefined;
    metrics.updateVersions(executor.reader.view, canRun, labelsOf);
    metrics.updateTimers(parkingOf(executor.reader.view).count, deadlinesToMove(executor.reader.view));
    metrics.updateGossip(follower.gossipPeers.length, follower.outbox.size);

    return metrics.toText();
  }

  private get prefersBlocks(): boolean {
    return (this.sync.prefersBlocks && this.snapshots.canExecuteBlocks) || this.snapshots.needsEveryBlock;
  }

  private get paramsInForce(): Params {
    return this.protocol.loop.inForce?.params ?? this.params;
  }

  /** N-74, N-426: validators report their heights only to each other. */
  private get networkHeight(): Height | undefined {
    // The replica is stopped during a download or a pause (T-18), so its estimate could make the node look ready.
    if (this.sync.targetHeight !== undefined) return this.sync.targetHeight;
    if (this.executor.hasWaitedForTree) return undefined;
    const { loop, follower } = this.protocol;
    const { current, hasLane } = loop.committees;
    const { latest } = this.finalHeights;
    const limit = latest + this.params.window;
    if (!hasLane || follower.networkHeight.isAbove(limit)) return follower.estimateHeight(latest);
    // Until the replica has replayed its WAL, the committee is an earlier one, such as a sole founder.
    if (!loop.isRunning || current.epoch < this.epoch) return undefined;
    return loop.peerHeights.confirmedHeight(current, this.key, limit);
  }

  status(): NodeStatus {
    const { committees } = this.protocol.loop;
    const { keys } = committees.current;
    return {
      key: this.key,
      chainId: this.executor.chainId,
      genesis: this.executor.genesis.digest,
      version: RELEASE,
      isValidator: keys.some((it) => equalBytes(it, this.key)),
      epoch: this.epoch,
      finalHeight: this.finalHeights.latest,
      peers: this.transport.peers.length,
      validators: keys.length,
      networkHeight: this.networkHeight,
      halted: this.halted,
      clockFault: this.clocks.fault?.message,
      stateSync: this.sync.progress,
      liveness: this.liveness.report,
      isReplaying: this.finalHeights.latest < this.replayHeight,
      consensus: this.protocol.loop.inForce,
    };
  }

  /** N-102: halts the node. If the signer was only unreachable, restarts the node once it is back. */
  private async handleSignerFailure(error: NodeError): Promise<void> {
    // A lost connection must not restart a node that has halted for another reason.
    if (this.halted !== undefined) return;
    this.protocol.loop.stop();
    this.signerFailure = error;
    this.halt(error.message);
    if (error.code === "SIGNER_REFUSED") return;
    this.metrics.signerLost();
    while (this.lifecycle.isRunning && !(await this.holder.isAvailable())) await setTimeout(RETRY_DELAY_MS);
    if (this.lifecycle.isRunning) this.restart("the signer is reachable again; restarting");
  }

  /** The replica stops permanently. The API stays up and reports the diagnosis. */
  private halt(diagnosis: string): void {
    this.halted = diagnosis;
    this.log.error("consensus halted; this node sends no more messages", { diagnosis });
    this.services?.statusChanged();
  }
}
