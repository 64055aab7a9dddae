import { setTimeout } from "node:timers/promises";
import {
  type Chain,
  defaultParams,
  isValidatorKey,
  type ReplicaConfig,
  startingPoint,
  type ValidatorKey,
} from "@touchmark/consensus";
import { bytesToHex, equalBytes, type Height, must, type Signer } from "@touchmark/core";
import { nativeVerifier } from "@touchmark/core/native";
import { unknownVersion } from "@touchmark/state";
import { Admin } from "../admin/admin.ts";
import { AdminDoor } from "../admin/admin-door.ts";
import { Operator } from "../admin/operator.ts";
import { VersionWatch } from "../admin/version-watch.ts";
import { ApiThread } from "../api/api-thread.ts";
import type { NodeStatus } from "../api/ports.ts";
import { askChrony } from "../clock/chrony.ts";
import { ClockWatch } from "../clock/clock-watch.ts";
import { NodeClock } from "../clock/node-clock.ts";
import { listOf } from "../config/config.ts";
import type { OpenedHome } from "../config/home.ts";
import { SigningGuard } from "../config/signing-guard.ts";
import type { Loop, LoopStart } from "../consensus/loop.ts";
import type { LoopListener } from "../consensus/ports.ts";
import { ExecutorThread } from "../execution/executor-thread.ts";
import { FinalHeights } from "../execution/final-heights.ts";
import { retentionOf } from "../execution/pruner.ts";
import { type ImportWants, unfinishedState } from "../execution/state-import.ts";
import { membersIn } from "../membership/members.ts";
import { MEMBER_REQUESTS, Membership, type MembershipParts } from "../membership/membership.ts";
import { Admission } from "../p2p/admission.ts";
import { listenAddress } from "../p2p/host.ts";
import { Libp2pTransport } from "../p2p/libp2p-transport.ts";
import { NodeError } from "../runtime/errors.ts";
import { type KeyHolder, openKeyHolder } from "../signer/key-holder.ts";
import { signerAnswers } from "../signer/remote-signer.ts";
import { Wal } from "../storage/wal/wal.ts";
import { fetchFromPeers, UNSERVED } from "../sync/peers-state.ts";
import { StateGone } from "../sync/state-fetch.ts";
import type { Log } from "../telemetry/log.ts";
import { NodeMetrics } from "../telemetry/node-metrics.ts";
import { VerifierPool } from "../verify/verifier-pool.ts";
import { Opened } from "./opened.ts";
import { createProtocol, handlersOf, type Protocol, REQUESTS } from "./protocol.ts";

const VERSION = "0.1.0";
const AGAIN_AFTER_MS = 2_000;

/**
 * N-3: the composition root: home, databases, threads, network, loop and API, put together and started in the order
 * in which they need one another, and stopped the other way round. It ends by `stop`, or by what went wrong.
 */
export class TouchmarkNode {
  /** Settles when the node has stopped: with what made it stop, if that wasn't asked for. */
  readonly ended: Promise<NodeError | undefined>;
  readonly chainId: string;
  private readonly opened: Opened;
  private readonly log: Log;
  private readonly metrics = new NodeMetrics();
  private readonly key: ValidatorKey;
  /** It has ended to start again: from a state that it has fetched (N-47), or as a member (N-64). */
  isToGoOn = false;
  private settle: (error: NodeError | undefined) => void = () => undefined;
  private stopping: Promise<void> | undefined;
  private readonly finals: FinalHeights;
  private halted: string | undefined;
  private loop: Loop | undefined;
  private transport: Libp2pTransport | undefined;
  private admission: Admission | undefined;
  private clocks: ClockWatch | undefined;
  private membership: Membership | undefined;
  private api: ApiThread | undefined;

  private constructor(executor: ExecutorThread, key: ValidatorKey, log: Log, opened: Opened) {
    this.opened = opened;
    this.log = log;
    this.key = key;
    this.chainId = executor.chainId;
    this.finals = new FinalHeights(executor.height, (height, finality) => {
      this.metrics.final(height);
      this.api?.final(height, finality);
    });
    this.ended = new Promise((resolve) => {
      this.settle = resolve;
    });
  }

  /** `before`: the one that ran in this process from the same home, and ended to start again. */
  static async start(home: OpenedHome, log: Log, before?: TouchmarkNode): Promise<TouchmarkNode> {
    const opened = new Opened();
    try {
      const holder = opened.add(await openKeyHolder(home), (it) => it.close());
      const { publicKey: key } = holder.signer;
      if (!isValidatorKey(key)) throw new NodeError("CONFIG_INVALID", { at: home.paths.validatorKey });
      const { paths, config, genesis } = home;
      const { "storage.sync": sync, "storage.history": keepsHistory, "storage.keep-days": days } = config;
      const kept = { path: paths.chain, keepsHistory, ...retentionOf(days) };
      const started = await ExecutorThread.start({ genesis: genesis.bytes, sync, ...kept });
      const executor = opened.add(started, (it) => it.close());
      const node = new TouchmarkNode(executor, key, log, opened);
      await node.begin(home, executor, holder, before);
      return node;
    } catch (error) {
      await opened.close();
      throw error;
    }
  }

  get apiPort(): number {
    return must(this.api, "the API of a node that has started").apiPort;
  }

  stop(): Promise<void> {
    return this.end(undefined);
  }

  private end(error: NodeError | undefined): Promise<void> {
    this.stopping ??= this.opened.close().then(() => this.settle(error));
    return this.stopping;
  }

  private failed(error: NodeError): void {
    this.log.error("stopped by a failure", { code: error.code, what: error.message });
    void this.end(error);
  }

  private async begin(
    home: OpenedHome,
    executor: ExecutorThread,
    holder: KeyHolder,
    before: TouchmarkNode | undefined,
  ): Promise<void> {
    const { paths, config } = home;
    const { opened, key } = this;
    const { signer, hasher } = holder;
    const chain = { chainId: executor.chainId, hasher };
    const onFailure = (error: NodeError): void => this.failed(error);
    executor.onFailure = onFailure;
    await this.finals.begin(executor);
    const wal = opened.add(await Wal.open({ path: paths.wal, chain, onFailure }), (it) => it.close());
    const { records, contents } = wal.takeRecovered();
    const hasSeat = membersIn(executor.reader.view).some((it) => equalBytes(it, key));
    const guard = new SigningGuard(wal, { path: paths.signed, records, hasSeat });
    holder.recall(chain, startingPoint({ records, stateHeight: executor.height }).records);
    const log = holder.guard(guard);
    const horizon = executor.reader.block(executor.height)?.horizon;
    const clock = opened.add(NodeClock.startFor(this.log, horizon), (it) => it.close());
    const threads = config["threads.verifiers"];
    const pool = opened.add(new VerifierPool({ chainId: chain.chainId, threads, onFailure }), (it) =>
      it.close(),
    );
    executor.helpedBy(pool.helpers);
    const transport = this.createTransport(home, chain, signer);
    const allowed = listOf(config["p2p.allow-list"]);
    const committee = () => this.loop?.book.newest;
    const times = { now: () => clock.now(), tracking: askChrony, committee, log: this.log };
    const clocks = opened.add(new ClockWatch(times), (it) => it.close());
    this.clocks = clocks;
    opened.add(new VersionWatch(executor.reader.view, this.log), (it) => it.close());
    const watch = { log: this.log, metrics: this.metrics, now: Date.now };
    const bans = before?.admission?.report.bans ?? [];
    const admission = opened.add(new Admission({ transport, allowed, bans, committee, ...watch }), (it) =>
      it.close(),
    );
    this.admission = admission;
    const params = defaultParams(executor.genesis.validators.length);
    const archives = config["storage.archive"] ? { archives: true as const } : {};
    const replica: ReplicaConfig = { chain, params, genesis: executor.genesis, signer, ...archives };
    const listener = this.createListener(config);
    const stores = { wal, log, contents, executor };
    const protocol = createProtocol({
      replica,
      key,
      clock,
      pool,
      transport,
      listener,
      stages: this.metrics.stages,
      ...stores,
    });
    const { loop, ingress, pace } = protocol;
    this.transport = transport;
    this.loop = loop;
    opened.add(ingress, (it) => it.stop());
    opened.add(pace, (it) => it.stop());
    opened.add(loop, (it) => it.stop());
    opened.add(transport, (it) => it.close());
    const onPeers = (what: string): void => this.log.info(what, { peers: transport.peers.length });
    executor.onBehind = (height, wants) => void this.fetchState(executor, height, wants);
    const members = this.createMembership(home, { executor, holder, guard, clock, protocol });
    this.membership = opened.add(members, (it) => it.close());
    await transport.start(members.handlers(handlersOf(protocol, executor, listener, onPeers)));
    members.begin();
    this.api = opened.add(await this.startApi(home, executor, protocol), (it) => it.close());
    const asked = { status: () => this.status(executor), metrics: () => this.measured(executor) };
    opened.add(await Operator.start({ paths, executor, log: this.log, ...asked }), (it) => it.close());
    this.log.info("started", { chain: chain.chainId, height: executor.height, api: this.api.apiPort });
    // Once: where nobody has that state any more, this node has started again in place, and finds a newer one.
    const goesOn = before === undefined && !config["storage.archive"];
    const unfinished = goesOn ? unfinishedState(paths.chain, records, executor.height) : undefined;
    if (unfinished === undefined)
      void this.join(members, { records, stateHeight: executor.height, observeOnly: false });
    else executor.adopt(unfinished);
  }

  private createMembership(
    home: OpenedHome,
    {
      holder,
      protocol,
      ...parts
    }: Pick<MembershipParts, "executor" | "guard" | "clock"> & {
      readonly holder: KeyHolder;
      readonly protocol: Protocol;
    },
  ): Membership {
    const { loop, ingress } = protocol;
    return new Membership({
      ...parts,
      home,
      signer: holder.signer,
      hasher: holder.hasher,
      transport: must(this.transport, "the transport"),
      admit: (peers) => this.admission?.admit(peers),
      onSeat: () => this.goOn("this node's key has got a seat; starting again as a member"),
      isCaughtUp: () =>
        this.finals.newest >= (loop.told.believed(loop.book.newest) ?? Number.POSITIVE_INFINITY),
      submit: (bytes) => void ingress.submit(bytes),
      said: (what) => this.log.info(what),
    });
  }

  /** N-64: nothing is signed before the others have said that the log has all that was. */
  private async join(members: Membership, start: LoopStart): Promise<void> {
    try {
      await members.maySign;
      if (this.stopping !== undefined) return;
      this.loop?.start(start);
    } catch (error) {
      if (!(error instanceof NodeError)) throw error;
      this.failed(error);
    }
  }

  /** The same home is started again, in this process. */
  private goOn(why: string): void {
    this.loop?.stop();
    this.log.info(why);
    this.isToGoOn = this.stopping === undefined;
    void this.end(undefined);
  }

  /** N-47: then the same home is started again, from the new state or, where nobody had it, from the old one. */
  private async fetchState(executor: ExecutorThread, height: Height, first: ImportWants): Promise<void> {
    const { log, metrics } = this;
    const transport = must(this.transport, "the transport");
    const admission = must(this.admission, "who is admitted");
    log.info("the state is behind; fetching a newer one", { height, here: executor.height });
    const fetch = fetchFromPeers(height, { transport, executor, metrics, log, admission });
    this.opened.add(fetch, (it) => it.stop());
    try {
      await fetch.run(first);
      this.log.info("the state is here; starting from it", { height });
    } catch (error) {
      if (!(error instanceof StateGone)) throw error;
      this.log.warn("the state can't be fetched; starting again", { height, what: error.message });
      await setTimeout(AGAIN_AFTER_MS);
    }
    this.isToGoOn = this.stopping === undefined;
    await this.end(undefined);
  }

  private createListener(config: OpenedHome["config"]): LoopListener {
    const { metrics } = this;
    return {
      fact: (fact) => {
        metrics.fact(fact);
        if (fact.kind === "clockAhead") this.clocks?.ahead(fact.by);
        if (fact.kind === "unserved" && config["storage.archive"])
          this.log.warn(UNSERVED, { height: fact.height });
      },
      pong: (from, pong) => this.clocks?.answered(from, pong),
      sighted: (batch) => metrics.stages.sighted(batch),
      delivered: (block) => metrics.delivered(block),
      executed: ({ height, writeMs }) => {
        metrics.executed(height, writeMs);
        this.membership?.executed();
        this.finals.executed(height);
      },
      final: (height, finality) => this.finals.final(height, finality),
      refused: (_from, code) => metrics.refused(code),
      fault: (from, fault) => this.admission?.fault(from, fault),
      unsigned: (error) => void this.withoutSigner(error, config["signer.socket"]),
      evidence: (against, evidence) => {
        this.log.warn("a validator signed two different batches", { key: bytesToHex(against) });
        this.membership?.accuse(against, evidence);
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
      requests: [...REQUESTS, ...MEMBER_REQUESTS],
      followersMax: config["p2p.followers"],
      onRefusal: ({ code, by, address }) => this.log.warn("connection refused", { code, by, address }),
      onEveryRefusal: (notice) => this.admission?.refused(notice),
      isBarred: (address) => this.admission?.isBarred(address) === true,
      isBanned: (key) => this.admission?.isBanned(key) === true,
    });
  }

  private startApi(
    { paths, config }: OpenedHome,
    executor: ExecutorThread,
    { ingress, submit }: Protocol,
  ): Promise<ApiThread> {
    const { log } = this;
    const admission = must(this.admission, "who is admitted");
    const clocks = must(this.clocks, "the validators' clocks");
    const door = this.opened.add(new AdminDoor(paths.admin, config["admin.port"]), (it) => it.close());
    const stop = (): void => void this.stop();
    const admin = new Admin({ log, admission, profilePath: paths.profile, stop });
    return ApiThread.start({
      path: paths.chain,
      admin: door,
      finalHeight: this.finals.newest,
      api: { host: config["api.host"], port: config["api.port"] },
      metrics: { host: config["metrics.host"], port: config["metrics.port"] },
      readsPerSecond: config["api.reads-per-second"],
      proxies: listOf(config["api.proxies"]),
      origins: listOf(config["api.origins"]),
      host: {
        submit,
        held: (txid) => Promise.resolve(ingress.contentOf(txid)),
        status: () => Promise.resolve(this.status(executor)),
        peers: () => Promise.resolve(admission.report),
        clocks: () => Promise.resolve(clocks.report),
        metrics: () => Promise.resolve(this.measured(executor)),
        prove: (key) => executor.prove(key),
        perform: (action) => Promise.resolve(admin.perform(action)),
      },
      onMistake: (message) =>
        this.log.error("a request came to nothing by a mistake of the program", { message }),
      onFailure: (error) => this.failed(error),
    });
  }

  private measured(executor: ExecutorThread): string {
    const { metrics, clocks } = this;
    if (clocks !== undefined) metrics.clocks(clocks.report, (key) => this.loop?.book.newest.indexOf(key));
    const { first, view } = executor.reader;
    metrics.standing(this.status(executor), first, unknownVersion(view)?.from);
    return metrics.toText();
  }

  private status(executor: ExecutorThread): NodeStatus {
    const { book, told } = must(this.loop, "the loop");
    const { epoch, keys } = book.newest;
    return {
      key: this.key,
      chainId: this.chainId,
      genesis: executor.genesis.digest,
      version: VERSION,
      isValidator: keys.some((it) => it.every((byte, i) => byte === this.key[i])),
      epoch,
      finalHeight: this.finals.newest,
      peers: must(this.transport, "the transport").peers.length,
      validators: keys.length,
      toldHeight: told.believed(book.newest),
      halted: this.halted,
    };
  }

  /** N-102: a signer that is gone is waited for, and then the same home is started again; one that refuses isn't. */
  private async withoutSigner(error: NodeError, socket: string): Promise<void> {
    this.halt(error.message);
    if (error.code !== "SIGNER_AWAY") return;
    while (this.stopping === undefined && !(await signerAnswers(socket))) await setTimeout(AGAIN_AFTER_MS);
    if (this.stopping !== undefined) return;
    this.log.info("the signer is back; starting again");
    this.isToGoOn = true;
    await this.end(undefined);
  }

  /** The replica stops for good, and the API goes on saying why. */
  private halt(diagnosis: string): void {
    this.halted = diagnosis;
    this.log.error("halted: this node says nothing more", { diagnosis });
    this.api?.halted(diagnosis);
  }
}
