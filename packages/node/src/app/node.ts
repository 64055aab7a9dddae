import { setTimeout } from "node:timers/promises";
import {
  type Chain,
  checkParams,
  defaultParams,
  isValidatorKey,
  type Params,
  type ReplicaConfig,
  startingPoint,
  type ValidatorKey,
} from "@touchmark/consensus";
import { bytesToHex, equalBytes, type Height, must, type Signer } from "@touchmark/core";
import { nativeVerifier } from "@touchmark/core/native";
import { parkingOf } from "@touchmark/state";
import { Admin, startAdminServer } from "../admin/admin-server.ts";
import { ApiKeyStore } from "../admin/api-keys.ts";
import { watchLedgerVersion } from "../admin/version-watch.ts";
import { ApiThread } from "../api/api-thread.ts";
import { API_REQUESTS, type NodeStatus, type ValidatorClocks } from "../api/node-link.ts";
import { NodeClock } from "../clock/clock.ts";
import { ClockMonitor, queryChrony } from "../clock/clock-monitor.ts";
import { publishApiUrl } from "../config/api-url.ts";
import { splitList } from "../config/config.ts";
import { type OpenedHome, readForks } from "../config/home.ts";
import type { ConsensusLoop, LoopStart, ReplicaFactory } from "../consensus/loop.ts";
import type { LoopListener } from "../consensus/ports.ts";
import { loadProtocol } from "../consensus/protocol-file.ts";
import { ExecutorThread } from "../execution/executor-thread.ts";
import { FinalHeights } from "../execution/final-heights.ts";
import { pruningOf } from "../execution/pruner.ts";
import { reconcileWithWal } from "../execution/restart.ts";
import { interruptedImport } from "../execution/state-import.ts";
import { MEMBER_REQUESTS, Membership, type MembershipOptions } from "../membership/membership.ts";
import { membersIn } from "../membership/peer-set.ts";
import { listenAddress } from "../p2p/addresses.ts";
import { Libp2pTransport } from "../p2p/libp2p-transport.ts";
import { PeerManager } from "../p2p/peer-manager.ts";
import { REJECTION_FIXES } from "../p2p/transport.ts";
import { causeOf, NodeError } from "../runtime/errors.ts";
import { RELEASE } from "../runtime/release.ts";
import { type KeyHolder, openKeyHolder } from "../signer/key-holder.ts";
import { SigningGuard } from "../signer/signing-guard.ts";
import { isOutOfSpace, thresholdsOf } from "../storage/disk-space.ts";
import { Wal } from "../storage/wal/wal.ts";
import { type ImportNeeds, STATE_REQUEST } from "../sync/snapshot-protocol.ts";
import { SnapshotUnavailable, StateSync } from "../sync/state-sync.ts";
import type { Log } from "../telemetry/log.ts";
import { NodeMetrics } from "../telemetry/node-metrics.ts";
import { VerifierPool } from "../verify/verifier-pool.ts";
import { apiConfigOf } from "./api-config.ts";
import { peerRequester, withApiRequests } from "./api-requests.ts";
import { logDamage } from "./damage-log.ts";
import { type DiagnosticSources, networkViewOf, reportOf } from "./diagnostics.ts";
import { logFault } from "./fault-log.ts";
import type { Follower } from "./follower.ts";
import type { HostMonitor } from "./host-monitor.ts";
import { createPeerHandlers, createProtocol, type Protocol, REQUESTS } from "./protocol.ts";

type Closable = { close(): Promise<void> | void } | { stop(): void };

/** Resources that are closed in the reverse order of their registration. */
class ResourceStack {
  private readonly closers: (() => Promise<void> | void)[] = [];

  add<T extends Closable>(resource: T): T {
    const closable: Closable = resource;
    this.closers.unshift(() => ("close" in closable ? closable.close() : closable.stop()));
    return resource;
  }

  async close(): Promise<void> {
    for (const close of this.closers.splice(0)) await close();
  }
}

const RETRY_DELAY_MS = 2_000;
const CHUNK_TIMEOUT_MS = 10_000;
/** Logged by archive nodes, which need every block and so cannot catch up by state sync. */
const BLOCK_UNAVAILABLE_WARNING =
  "no peer serves the next block; set storage.archive = false to continue from the latest snapshot instead";

export interface NodeOptions {
  /** Replaces the standard replica, to run a consensus fork. Called again on each restart in this process. */
  readonly createReplica?: ReplicaFactory | undefined;
  /** Replaces the default intervals of snapshots and pruning. All nodes of a chain need the same values. */
  readonly params?: Partial<Pick<Params, "snapshotEvery" | "retainedHeights">>;
}

function paramsOf({ genesis }: OpenedHome, options: NodeOptions): Params {
  const params = { ...defaultParams(genesis.validators.length), ...options.params };
  checkParams(params);
  return params;
}

interface StartOptions extends NodeOptions {
  /** The node that ran from the same home in this process and stopped in order to restart. */
  readonly previous?: TouchmarkNode | undefined;
  readonly host: HostMonitor;
}

/**
 * N-3: the composition root. Starts the databases, threads, network, consensus loop and API in dependency
 * order, and stops them in reverse order.
 */
export class TouchmarkNode {
  private readonly outcome = Promise.withResolvers<NodeError | undefined>();
  /** Resolves when the node has stopped, to the error that stopped it if there was one. */
  readonly ended: Promise<NodeError | undefined> = this.outcome.promise;
  readonly chainId: string;
  private readonly executor: ExecutorThread;
  private readonly resources: ResourceStack;
  private readonly log: Log;
  private readonly metrics = new NodeMetrics();
  private readonly key: ValidatorKey;
  /** Set if the node stopped to be started again in this process, such as after state sync (N-47). */
  wantsRestart = false;
  private stopping: Promise<void> | undefined;
  private isStarted = false;
  /** A failure waits for the end of startup. Otherwise the services that start after it would stay open. */
  private startupFailure: NodeError | undefined;
  private readonly host: HostMonitor;
  private readonly finalHeights: FinalHeights;
  private halted: string | undefined;
  private signerFailure: NodeError | undefined;
  private loop: ConsensusLoop | undefined;
  private transport: Libp2pTransport | undefined;
  private peerManager: PeerManager | undefined;
  private clocks: ClockMonitor | undefined;
  private membership: Membership | undefined;
  private follower: Follower | undefined;
  private api: ApiThread | undefined;

  private constructor(
    executor: ExecutorThread,
    key: ValidatorKey,
    log: Log,
    resources: ResourceStack,
    host: HostMonitor,
  ) {
    this.host = host;
    this.executor = executor;
    this.resources = resources;
    this.log = log;
    this.key = key;
    this.chainId = executor.chainId;
    this.finalHeights = new FinalHeights(executor.height, (height, finality) => {
      this.metrics.final(height);
      this.api?.final(height, finality);
    });
  }

  static async start(home: OpenedHome, log: Log, options: StartOptions): Promise<TouchmarkNode> {
    const resources = new ResourceStack();
    try {
      const holder = resources.add(await openKeyHolder(home.validatorKey));
      const { publicKey: key } = holder.signer;
      if (!isValidatorKey(key)) throw new NodeError("CONFIG_INVALID", { at: home.paths.validatorKey });
      const { paths, config, genesis, secrets } = home;
      const { retainedHeights } = paramsOf(home, options);
      const executor = resources.add(
        await ExecutorThread.start({
          path: paths.chain,
          genesis: genesis.bytes,
          ...secrets,
          sync: config["storage.sync"],
          freeBytesMin: thresholdsOf(config).reserve.bytes,
          keepsHistory: config["storage.history"],
          ...pruningOf(config["storage.retention-days"], config["storage.archive"], retainedHeights),
        }),
      );
      const node = new TouchmarkNode(executor, key, log, resources, options.host);
      resources.add(logDamage(paths.data, log, node.metrics));
      executor.onFault = (report) => logFault(report, log, node.metrics);
      await node.startServices(home, holder, options).finally(() => node.endStartup());
      holder.onDisconnect((error) => void node.handleSignerFailure(error, holder));
      return node;
    } catch (error) {
      await resources.close();
      throw error;
    }
  }

  get apiPort(): number {
    return must(this.api, "the API thread of a started node").apiPort;
  }

  get isRunning(): boolean {
    return this.stopping === undefined;
  }

  stop(): Promise<void> {
    return this.shutDown(undefined);
  }

  private shutDown(error: NodeError | undefined): Promise<void> {
    this.stopping ??= this.resources.close().then(() => this.outcome.resolve(error));
    return this.stopping;
  }

  private endStartup(): void {
    this.isStarted = true;
    if (this.startupFailure !== undefined) throw this.startupFailure;
  }

  private fail(error: NodeError): void {
    if (!this.isStarted) {
      this.startupFailure ??= error;
      return;
    }
    const fields = { code: error.code, error: error.message, cause: causeOf(error) };
    // N-553: the supervisor logs a full disk, which is not fatal.
    if (!isOutOfSpace(error)) this.log.error("stopping after a fatal error", fields);
    void this.shutDown(error);
  }

  private async startServices(home: OpenedHome, holder: KeyHolder, options: StartOptions): Promise<void> {
    const { previous } = options;
    const { paths, config } = home;
    const createReplica = options.createReplica ?? (await loadProtocol(config["consensus.protocol"]));
    const { executor, resources, key } = this;
    const { signer, hasher } = holder;
    const chain = { chainId: executor.chainId, hasher, forks: readForks(paths) };
    const onFailure = (error: NodeError): void => this.fail(error);
    executor.onFailure = onFailure;
    const wal = resources.add(await Wal.open({ path: paths.wal, chain, onFailure, log: this.log }));
    const { records: stored, bodies } = wal.takeRecovered();
    const { records, replayHeight } = await reconcileWithWal(executor, stored);
    await this.finalHeights.restore(executor);
    const isMember = membersIn(executor.reader.view).some((it) => equalBytes(it, key));
    const guard = new SigningGuard(wal, { path: paths.signed, records, isValidator: isMember });
    holder.signAgain(chain, startingPoint({ records, stateHeight: executor.height }).records);
    const guardedWal = holder.guard(guard);
    const horizon = executor.reader.block(executor.height)?.horizon;
    const clock = resources.add(NodeClock.startWithLog(this.log, horizon));
    const threads = config["threads.verifiers"];
    const activeVersion = () => executor.activeVersion();
    const pool = resources.add(new VerifierPool({ ...chain, threads, activeVersion, onFailure }));
    executor.useVerifiers(pool.executorPorts);
    const transport = this.createTransport(home, chain, signer);
    const params = paramsOf(home, options);
    this.clocks = resources.add(this.createClockMonitor(clock, params));
    resources.add(watchLedgerVersion(executor.reader.view, this.log));
    const telemetry = { log: this.log, metrics: this.metrics };
    const peerManager = resources.add(this.createPeerManager(home, transport, previous));
    this.peerManager = peerManager;
    const archives = config["storage.archive"] ? { archives: true as const } : {};
    const replica: ReplicaConfig = { chain, params, genesis: executor.genesis, signer, ...archives };
    const listener = this.createListener(config, holder);
    const stores = { wal, guardedWal, bodies, executor, outboxPath: paths.outbox };
    const isClockWrong = () => this.clocks?.fault?.isWrong === true;
    const services = {
      clock,
      isClockWrong,
      pool,
      transport,
      listener,
      stages: this.metrics.stages,
      ...telemetry,
    };
    const protocol = createProtocol({ replica, createReplica, key, ...stores, ...services });
    const { loop, mempool, rateLimiter, follower } = protocol;
    this.transport = transport;
    this.loop = loop;
    resources.add(mempool);
    resources.add(rateLimiter);
    resources.add(loop);
    this.follower = resources.add(follower);
    resources.add(transport);
    executor.onStateMissing = (height, needs) => void this.syncState(height, needs);
    const members = this.createMembership(home, holder, protocol, { executor, guard, clock });
    this.membership = resources.add(members);
    await this.startNetwork(protocol, members, listener);
    const apiKeys = new ApiKeyStore(paths.apiKeys);
    const facts = { key, home, params, reader: executor.reader, clock, clocks: this.clocks };
    const diagnostics = { ...facts, protocol, transport, peerManager, members };
    const api = resources.add(await this.startApi(diagnostics, apiKeys, replayHeight));
    this.api = api;
    const stop = (): void => void this.stop();
    const admin = new Admin({ log: this.log, peers: peerManager, profilePath: paths.profile, stop });
    const sources = { status: () => this.status(), metrics: () => this.renderMetrics() };
    const parts = { paths, executor, admin, apiKeys, api, membership: members, log: this.log };
    const report = () => reportOf(diagnostics, this.signerFailure);
    const disks = { disks: () => this.host.disks.disks, freeBytesMin: thresholdsOf(config).reserve.bytes };
    const { encryptionKeys } = home;
    resources.add(await startAdminServer({ encryptionKeys, ...parts, ...sources, ...disks, report }));
    this.log.info("started", { chain: chain.chainId, height: executor.height, api: this.api.apiPort });
    this.resume(home, members, records, previous === undefined);
  }

  private resume(
    home: OpenedHome,
    members: Membership,
    records: LoopStart["records"],
    isFirst: boolean,
  ): void {
    const { paths, config } = home;
    const { executor } = this;
    // Resume an interrupted state sync only on the process's first start. If no peer has that snapshot any
    // more, the node restarts within the process and must then look for a newer snapshot.
    const mayResume = isFirst && !config["storage.archive"];
    const unfinished = mayResume ? interruptedImport(paths.chain, records, executor.height) : undefined;
    if (unfinished === undefined)
      void this.startConsensus(members, { records, stateHeight: executor.height, observeOnly: false });
    else executor.adopt(unfinished);
  }

  private createPeerManager(
    home: OpenedHome,
    transport: Libp2pTransport,
    previous?: TouchmarkNode,
  ): PeerManager {
    return new PeerManager({
      transport,
      allowed: splitList(home.config["p2p.allow-list"]),
      // Bans that a wrong clock has timed could last for years.
      bans: previous?.clocks?.fault === undefined ? (previous?.peerManager?.report.bans ?? []) : [],
      committee: () => this.loop?.committees.current,
      isListed: (peer) => this.membership?.isPermitted(peer) === true,
      log: this.log,
      metrics: this.metrics,
      now: Date.now,
    });
  }

  private createClockMonitor(clock: NodeClock, params: Params): ClockMonitor {
    return new ClockMonitor({
      key: this.key,
      params,
      now: () => clock.now(),
      tracking: queryChrony,
      committee: () => (this.loop?.isRunning === true ? this.loop.committees.current : undefined),
      log: this.log,
      // N-20: timers assume that time never goes back, so a corrected clock needs new services.
      onFault: () => {
        if (clock.wasWallClockSet()) this.restart("the system clock was set; continuing with the new time");
      },
    });
  }

  private async startNetwork(protocol: Protocol, members: Membership, listener: LoopListener): Promise<void> {
    const transport = must(this.transport, "the transport");
    const { follower } = protocol;
    const handlers = createPeerHandlers(protocol, this.executor, listener, (message, key) => {
      this.log.info(message, { peers: transport.peers.length });
      if (message === "peer up") follower.peerUp(key);
      else follower.peerDown(key);
    });
    await transport.start(withApiRequests(members.handlers(handlers), transport, () => this.api));
    members.announce();
    if (!members.isMember) await follower.startGossip(this.finalHeights.latest);
  }

  private createMembership(
    home: OpenedHome,
    { signer, hasher }: KeyHolder,
    { loop, mempool }: Protocol,
    services: Pick<MembershipOptions, "executor" | "guard" | "clock">,
  ): Membership {
    return new Membership({
      ...services,
      home,
      signer,
      hasher,
      transport: must(this.transport, "the transport"),
      admit: (peers) => this.peerManager?.admit(peers),
      isBanned: (key) => this.peerManager?.isBanned(key) === true,
      fault: (from, fault) => this.peerManager?.fault(from, fault),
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
  }

  /** N-64: starts the replica once peers confirm that the WAL lacks no batch that this validator signed. */
  private async startConsensus(members: Membership, start: LoopStart): Promise<void> {
    try {
      await members.maySign;
      if (this.stopping !== undefined) return;
      this.loop?.start(start);
    } catch (error) {
      if (!(error instanceof NodeError)) throw error;
      this.fail(error);
    }
  }

  /** Stops the node so that the program starts it again from the same home. */
  private restart(reason: string): void {
    this.loop?.stop();
    this.log.info(reason);
    this.wantsRestart = this.stopping === undefined;
    void this.shutDown(undefined);
  }

  /** N-47: runs state sync, then restarts from the new state, or from the old one if it failed. */
  private async syncState(height: Height, needs: ImportNeeds): Promise<void> {
    const { executor, log, metrics } = this;
    const transport = must(this.transport, "the transport");
    const peerManager = must(this.peerManager, "the peer manager");
    log.info("local state is too far behind; starting state sync", { height, localHeight: executor.height });
    const sync = new StateSync(height, {
      peers: () => transport.peers.map((it) => it.key),
      request: (peer, body) => transport.request(peer, STATE_REQUEST, body, CHUNK_TIMEOUT_MS),
      importChunk: (chunk) => executor.importChunk(chunk),
      sleep: (ms) => setTimeout(ms),
      listener: {
        progress: (fraction) => metrics.stateFetchProgress(fraction),
        rejected: (from, code) => {
          // N-599: one peer's claim cannot stop this node, and may be true.
          if (code === "CHUNK_SECRET") {
            const { message } = new NodeError("SECRET_OUTDATED", {
              at: `snapshot of peer ${bytesToHex(from)}`,
            });
            return log.error("cannot use a peer's snapshot", { code: "SECRET_OUTDATED", error: message });
          }
          log.warn("a peer sent an invalid snapshot chunk", { from: bytesToHex(from), code });
          peerManager.fault(from, "CHUNK");
        },
      },
    });
    this.resources.add(sync);
    try {
      await sync.run(needs);
      this.log.info("state sync complete; restarting", { height });
    } catch (error) {
      if (!(error instanceof SnapshotUnavailable)) throw error;
      this.log.warn("state sync failed; restarting", { height, error: error.message });
      await setTimeout(RETRY_DELAY_MS);
    }
    this.wantsRestart = this.stopping === undefined;
    await this.shutDown(undefined);
  }

  private createListener(config: OpenedHome["config"], holder: KeyHolder): LoopListener {
    const { metrics } = this;
    return {
      event: (event) => {
        metrics.replicaEvent(event);
        if (event.kind === "clock") this.clocks?.setConfirmed(event.status === "confirmed");
        if (event.kind === "laneInFuture") this.clocks?.reportFutureLane(event.lane, event.head);
        if (event.kind === "blockUnavailable" && config["storage.archive"])
          this.log.warn(BLOCK_UNAVAILABLE_WARNING, { height: event.height });
      },
      pong: (from, pong) => this.clocks?.recordPong(from, pong),
      sighted: (batch) => metrics.stages.sighted(batch),
      delivered: (block) => metrics.delivered(block),
      executed: ({ height, writeMs }) => {
        metrics.executed(height, writeMs);
        this.membership?.executed();
        this.finalHeights.executed(height);
      },
      final: (height, finality) => this.finalHeights.final(height, finality),
      rejected: (_from, code) => metrics.messageRejected(code),
      fault: (from, fault) => this.peerManager?.fault(from, fault),
      signerFailed: (error) => void this.handleSignerFailure(error, holder),
      evidence: (against, evidence) => {
        this.log.warn("a validator signed two conflicting batches", { key: bytesToHex(against) });
        this.membership?.reportEvidence(against, evidence);
      },
      halted: (diagnosis) => this.halt(diagnosis),
    };
  }

  private createTransport({ config, nodeKey }: OpenedHome, chain: Chain, signer: Signer): Libp2pTransport {
    return new Libp2pTransport({
      nodeSeed: nodeKey.bytes,
      listen: [listenAddress(config["p2p.host"], config["p2p.port"])],
      ...chain,
      verifier: nativeVerifier,
      signer,
      requests: [...REQUESTS, ...MEMBER_REQUESTS, ...API_REQUESTS],
      keyChanges: () => this.membership?.configured,
      followersMax: config["p2p.max-followers"],
      isListed: (key) => this.membership?.isPermitted(key) === true,
      onRejection: ({ code, by, address }) =>
        this.log.warn("connection rejected", { code, by, address, ...REJECTION_FIXES[code] }),
      onUnreachable: (address, error) => this.log.info("peer unreachable", { address, error }),
      onEveryRejection: (notice) => this.peerManager?.connectionRejected(notice),
      isBarred: (address) => this.peerManager?.isBarred(address) === true,
      isBanned: (key) => this.peerManager?.isBanned(key) === true,
    });
  }

  private startApi(
    sources: DiagnosticSources,
    apiKeys: ApiKeyStore,
    replayHeight: Height,
  ): Promise<ApiThread> {
    const { loop, mempool, follower, submit } = sources.protocol;
    publishApiUrl(sources.home);
    return ApiThread.start({
      ...apiConfigOf(sources.home, process.env),
      finalHeight: this.finalHeights.latest,
      replayHeight,
      apiKeys: apiKeys.digests,
      host: {
        submit,
        pendingTransaction: (txid) => Promise.resolve(mempool.bodyOf(txid) ?? follower.outbox.bodyOf(txid)),
        status: () => Promise.resolve(this.status()),
        peers: () => Promise.resolve(sources.peerManager.report),
        clocks: () => Promise.resolve(this.validatorClocks()),
        validatorVersions: () =>
          must(this.membership, "the membership").supportedVersions(loop.committees.current.keys),
        network: () => networkViewOf(sources),
        metrics: () => this.renderMetrics(),
        prove: (key) => this.executor.prove(key),
        // This thread also sends the blocks to the executor, so none comes between these requests.
        proveAll: (keys) => Promise.all(keys.map((key) => this.executor.prove(key))),
        requestPeer: peerRequester(must(this.transport, "the transport")),
        log: (level, message, fields) => this.log[level](message, fields),
      },
      onInternalError: (stack) => this.log.error("internal error in an API request", { stack }),
      onFailure: (error) => this.fail(error),
    });
  }

  private validatorClocks(): ValidatorClocks {
    const { uncertainty, lanes } = must(this.clocks, "the clock monitor").report;
    const { peerHeights } = must(this.loop, "the consensus loop");
    return {
      uncertainty,
      lanes: lanes.map((it) => ({ ...it, blocksBehind: peerHeights.blocksBehind(it.key) })),
    };
  }

  private async renderMetrics(): Promise<string> {
    const { executor, metrics, clocks, follower } = this;
    if (clocks !== undefined) {
      const sample = { ...clocks.report, futureLanes: clocks.futureLaneCount };
      metrics.updateClocks(sample, (key) => this.loop?.committees.current.indexOf(key));
    }
    const { first, versions } = executor.reader;
    metrics.updateStatus(this.status(), first);
    metrics.updateVersions(versions);
    metrics.updateParkedTimers(parkingOf(executor.reader.view).count);
    metrics.updateGossip(follower?.gossipPeers.length ?? 0, follower?.outbox.size ?? 0);
    return (await metrics.toText()) + (await this.host.renderMetrics());
  }

  /** N-74, N-426: validators report their heights only to each other. */
  private get networkHeight(): Height | undefined {
    const { committees, peerHeights } = must(this.loop, "the consensus loop");
    if (committees.hasLane) return peerHeights.networkHeight(committees.current);
    return this.follower?.estimateHeight(this.finalHeights.latest);
  }

  private status(): NodeStatus {
    const { committees } = must(this.loop, "the consensus loop");
    const { epoch, keys } = committees.current;
    return {
      key: this.key,
      chainId: this.chainId,
      genesis: this.executor.genesis.digest,
      version: RELEASE,
      isValidator: keys.some((it) => equalBytes(it, this.key)),
      epoch,
      finalHeight: this.finalHeights.latest,
      peers: must(this.transport, "the transport").peers.length,
      validators: keys.length,
      networkHeight: this.networkHeight,
      halted: this.halted,
      clockFault: this.clocks?.fault?.message,
    };
  }

  /** N-102: halts the node. If the signer was only unreachable, restarts the node once it is back. */
  private async handleSignerFailure(error: NodeError, holder: KeyHolder): Promise<void> {
    // A lost connection must not restart a node that has halted for another reason.
    if (this.halted !== undefined) return;
    this.loop?.stop();
    this.signerFailure = error;
    this.halt(error.message);
    if (error.code === "SIGNER_REFUSED") return;
    this.metrics.signerLost();
    while (this.stopping === undefined && !(await holder.isAvailable())) await setTimeout(RETRY_DELAY_MS);
    if (this.stopping === undefined) this.restart("the signer is reachable again; restarting");
  }

  /** The replica stops permanently. The API stays up and reports the diagnosis. */
  private halt(diagnosis: string): void {
    this.halted = diagnosis;
    this.log.error("consensus halted; this node sends no more messages", { diagnosis });
    this.api?.halted(diagnosis);
  }
}
