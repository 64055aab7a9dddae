import {
  type Checkpoint,
  type Committee,
  DEFAULT_SETTINGS,
  type DigestSigner,
  type Effect,
  type FinalityCertificate,
  type Input,
  type Message,
  ownMessage,
  type ReplicaConfig,
  type Rules,
  rulesAt,
  type SpeculativeResult,
  type StateMachine,
  serveFromArchive,
  startingPoint,
  type ValidatorKey,
  type WalRecord,
} from "@touchmark/consensus";
import {
  assert,
  assertNever,
  Epoch,
  equalBytes,
  isRejection,
  MILLISECOND,
  Nanos,
  type Prng,
} from "@touchmark/core";
import { CORRECT_HOST, type HostBehaviour, type PlantedFault } from "../planted-faults/planted-faults.ts";
import { type Adversary, type AdversaryContext, type CreateAdversary, isOutgoing } from "./adversary.ts";
import { type BodyOrigin, BodyStore, type BodyStorePorts, type BodyTiming } from "./body-store.ts";
import { Disk, type DiskSpeed, WalTruncator } from "./disk.ts";
import { type ExecutionSpeed, Executor } from "./executor.ts";
import { MemoryArchive } from "./memory-archive.ts";
import type { ModelState } from "./model-state.ts";
import type { Resources } from "./resources.ts";
import { Clock, type SimTime, toSimTime, WakeTimer } from "./time.ts";
import { acceptsSender, type SimTransaction } from "./transactions.ts";
import type { Endpoint, World } from "./world.ts";

/** Any state machine that turns inputs into effects can be simulated. */
export type CreateReplica = (config: ReplicaConfig, rules: Rules) => StateMachine<Input, Effect>;

export interface HostTraits {
  /** Index into `World.keys`. Two hosts with the same key are called twins. */
  readonly key: number;
  /** 0, or 1 for the second of two twins. */
  readonly twinIndex: number;
  /** The adversary that controls the host, if any. */
  readonly adversary: string | undefined;
  readonly clock: { readonly offset: number; readonly driftPpm: number };
  readonly disk: DiskSpeed;
  readonly execution: ExecutionSpeed;
  /** P-11: the host ignores requests to execute speculatively, or reports each result up to `delayMax` late. */
  readonly speculation?: "off" | { readonly delayMax: SimTime } | undefined;
  readonly bodyTiming: BodyTiming;
  /** Y-1: the host is an archive node and stores all blocks. */
  readonly archives?: true;
}

export interface HostSetup {
  readonly traits: HostTraits;
  readonly createReplica: CreateReplica;
  readonly createAdversary: CreateAdversary | undefined;
  readonly plantedFault: PlantedFault | undefined;
}

export type StartKind = "genesis" | "restart" | "wiped" | "joiner";

/** The simulated executor can install any state, but after a crash of all real hosts no peer may have it. */
function checkStartingPoint(effects: readonly Effect[], stateHeight: number): void {
  assert(
    effects.every((it) => it.kind !== "adopt" || it.finality.height <= stateHeight),
    "Y-1: a replica must start from a checkpoint whose state is durable",
  );
}

/**
 * A simulated host: runs a replica and performs its effects, with its own clock, disk, body store and
 * executor.
 */
export class Host implements Endpoint {
  readonly number: number;
  readonly key: ValidatorKey;
  readonly clock: Clock;
  readonly disk: Disk;
  readonly executor: Executor;
  readonly bodies: BodyStore;
  readonly archive: MemoryArchive;
  readonly isCorrect: boolean;
  /** Undefined if the host has unlimited CPU time and bandwidth. */
  readonly resources: Resources | undefined;
  private readonly world: World;
  private readonly setup: HostSetup;
  private readonly recoverWal: HostBehaviour["recover"];
  private readonly prng: Prng;
  private readonly wake: WakeTimer;
  private readonly truncation: WalTruncator;
  readonly committees: CommitteeHistory;
  private replica: StateMachine<Input, Effect> | undefined;
  private adversary: Adversary | undefined;
  private status: "down" | "up" | "halted" = "down";
  /** Incremented on every stop, which cancels the callbacks scheduled before it. */
  private incarnation = 0;
  /** S-3: a host that has lost its WAL never signs again. */
  private lostWal = false;
  /** The signatures that the replica has made and not yet used in a message. */
  private readonly freshSignatures = new WeakSet<Uint8Array>();
  private delivered = 0;
  private final = 0;
  /** M-5: the number of epochs whose end is on this host's disk. */
  private endedEpochs = 0;
  private adoptedHeight = 0;
  /** P-9: the time between the turns of a slow host, or zero. */
  private turnInterval: SimTime = 0;
  /** The inputs that wait for the next turn. */
  private queued: (() => void)[] = [];
  private queuedSince = Nanos.min;

  constructor(world: World, number: number, setup: HostSetup) {
    const { traits, plantedFault } = setup;
    const behaviour = { ...CORRECT_HOST, ...plantedFault?.hostBehaviour };
    const { scheduler } = world;

    this.world = world;
    this.number = number;
    this.setup = setup;
    this.recoverWal = behaviour.recover;
    this.key = world.keyAt(traits.key);
    this.isCorrect = setup.createAdversary === undefined;
    if (!this.isCorrect) world.colluders.add(this.key);

    // Changing a `prng.fork` label changes the random numbers of every run.
    this.prng = world.prng.fork(`machine ${number}`);
    this.clock = new Clock(traits.clock.offset, traits.clock.driftPpm);
    this.resources = world.createResources();

    const diskTimer = {
      get now() {
        return scheduler.now;
      },
      after: (delay: SimTime, run: () => void) => scheduler.after(delay, () => this.onConsensusThread(run)),
    };
    this.disk = new Disk(diskTimer, this.prng.fork("disk"), traits.disk, behaviour.waitsForDisk);

    this.executor = new Executor(world.ledger, scheduler, this.prng.fork("executor"), traits.execution, {
      compute: (time, done) =>
        this.resources === undefined ? scheduler.after(time, done) : this.resources.executor.work(time, done),
      onExecuted: (state) => this.onConsensusThread(() => this.executed(state)),
      onSpeculated: (result) => this.onConsensusThread(() => this.speculated(result)),
      onInvalidBlock: (diagnosis) => this.fail("delivery", diagnosis),
    });
    this.bodies = new BodyStore(
      world.params,
      this.bodyStorePorts(),
      traits.bodyTiming,
      behaviour.timestampsArrival,
    );
    this.archive = new MemoryArchive(
      world.chain,
      traits.archives === true ? undefined : world.params.retainedHeights,
    );

    this.truncation = new WalTruncator(this.disk, this.executor, this.prng, (delay, run) =>
      this.after(delay, run),
    );
    this.wake = new WakeTimer(scheduler, this.clock, () =>
      this.inTurn(() => this.step({ kind: "tick", now: this.time })),
    );
    this.committees = new CommitteeHistory(world, this.key);
  }

  get isUp(): boolean {
    return this.status === "up";
  }

  get hasLostWal(): boolean {
    return this.lostWal;
  }

  get deliveredHeight(): number {
    return this.delivered;
  }

  get finalHeight(): number {
    return this.final;
  }

  private get time(): Nanos {
    return this.clock.read(this.world.scheduler.now);
  }

  start(how: StartKind): void {
    if (this.status !== "down") return;
    this.status = "up";

    const { chain, params, genesis, events } = this.world;
    const records = this.recoverWal(this.disk.read());
    const { height: stateHeight, executed } = this.executor.newest;
    const recovered = { records, stateHeight, admission: executed.admission, observeOnly: this.lostWal };
    // Y-1: a host that has lost the state of an adopted snapshot returns to its earlier epoch.
    if (stateHeight < this.adoptedHeight) this.endedEpochs = 0;
    this.bodies.restore(startingPoint(recovered).records, stateHeight);

    const own = { chain, params, genesis, signer: this.recordingSigner() };
    const config: ReplicaConfig = this.setup.traits.archives === true ? { ...own, archives: true } : own;
    this.replica = this.setup.createReplica(config, this.world.rules);
    this.adversary = this.setup.createAdversary?.(this.adversaryContext());

    const origin = { at: events.at, host: this.number, key: this.key, correct: this.isCorrect };
    events.emit({ ...origin, kind: "started", how });
    this.step({ kind: "start", now: this.time, recovered });
  }

  /** Loses all memory, and random suffixes of the unsynced WAL records and of the executed heights. */
  crash(): void {
    if (this.status !== "up") return;
    this.stop("down");
    const { events } = this.world;
    events.emit({ at: events.at, host: this.number, kind: "crashed" });
    this.disk.crash();
    this.bodies.crash();
    this.executor.crash();
    this.archive.rollBack(this.executor.newest.height);
  }

  /** Replaces the disk of a stopped host with an empty one or an old copy. */
  loseWal(keptRecords: number): void {
    if (this.status !== "down") return;
    this.lostWal = true;
    this.endedEpochs = 0;
    this.disk.wipe(keptRecords);
    this.executor.wipe();
  }

  jumpClock(by: number): void {
    const { events } = this.world;
    events.emit({ at: events.at, host: this.number, kind: "clockSet", clock: this.time });
    this.clock.jump(this.world.scheduler.now, by);
    this.wake.clockJumped();
  }

  /** P-9: the host handles messages, transactions and timers only once in `factor` milliseconds. */
  slow(factor: number): void {
    this.turnInterval = factor > 1 ? factor * toSimTime(MILLISECOND) : 0;
    if (factor <= 1) this.takeTurn();
  }

  private inTurn(run: () => void): void {
    if (!this.isUp) return;
    if (this.turnInterval === 0) this.onConsensusThread(run);
    else if (this.queued.push(run) === 1) this.scheduleTurn();
  }

  private scheduleTurn(): void {
    this.queuedSince = this.world.events.at;
    this.after(this.turnInterval, () => this.takeTurn());
  }

  private onConsensusThread(run: () => void): void {
    if (this.resources === undefined) run();
    else this.resources.consensus.enqueue(this.unlessStopped(run));
  }

  private takeTurn(): void {
    if (this.queued.length === 0) return;

    const { events } = this.world;
    events.emit({ at: events.at, host: this.number, kind: "stalled", since: this.queuedSince });
    for (const run of this.queued.splice(0)) if (this.isUp) run();
  }

  receive(from: Endpoint, message: Message): void {
    this.inTurn(() => this.handleMessage(from, message));
  }

  private handleMessage(from: Endpoint, message: Message): void {
    const { events, verification } = this.world;
    const verified =
      from === this ? ownMessage(message) : verification.verifyCached(message, this.committees.known);
    if (events.wants("received")) {
      const rejection = isRejection(verified) ? verified.code : undefined;
      events.emit({
        at: events.at,
        host: this.number,
        kind: "received",
        message,
        from: from.number,
        rejection,
      });
    }
    if (isRejection(verified)) return;

    // M-4: a real host screens first. The order does not matter to the replica, and the checkers need every result.
    const needed =
      from === this || this.replica?.screen === undefined ? verified : this.replica.screen(verified);
    if (needed === undefined) return;

    const step = () =>
      this.step({ kind: "message", now: this.time, from: from.key, message: ownMessage(needed) });
    if (this.resources === undefined || from === this) {
      step();
    } else {
      this.resources.verifyMessage(
        verification.signaturesIn(needed, this.committees.known),
        this.unlessStopped(step),
      );
    }
  }

  /** M-5: the checker does not see the message, so it reports any vote that depends on it as unjustified. */
  receiveForgery(from: Endpoint, forgery: Message, epoch: Epoch): void {
    if (!this.isCorrect || epoch >= this.endedEpochs) return;
    const message = this.world.verification.verifyCached(forgery, this.committees.known);
    if (!isRejection(message)) this.step({ kind: "message", now: this.time, from: from.key, message });
  }

  /** Receives a client's request. */
  submit(...transactions: readonly SimTransaction[]): void {
    this.inTurn(() => this.bodies.submit(transactions));
  }

  receiveBodies(from: Endpoint, bodies: readonly SimTransaction[], origin: BodyOrigin): void {
    this.inTurn(() => this.bodies.receive(from.key, bodies, origin));
  }

  onBodyRequest(by: Endpoint, bodies: readonly SimTransaction[]): void {
    const served = bodies.filter((it) => this.bodies.serves(it));
    if (this.isUp) this.sendBodies(by, served, "fetched");
  }

  private sendBodies(to: Endpoint, bodies: readonly SimTransaction[], origin: BodyOrigin): void {
    const sent = bodies.filter((it) => this.adversary?.sendsBody?.(it, to.key) !== false);
    if (sent.length > 0) this.world.sendBodies(this, to, sent, origin);
  }

  private step(input: Input): void {
    const { replica, adversary } = this;
    if (!this.isUp || replica === undefined) return;
    try {
      const effects = replica.step(input);
      this.resources?.chargeStep(input, effects);
      if (input.kind === "start") checkStartingPoint(effects, input.recovered.stateHeight);
      for (const effect of adversary?.intercept(input, effects) ?? effects) this.perform(effect);
    } catch (thrown) {
      this.fail("assertion", String(thrown), thrown);
    }
  }

  private recordingSigner(): DigestSigner {
    const signer = this.world.signerOf(this.key);
    const sign: DigestSigner["sign"] = (digest) => {
      const signature = signer.sign(digest);
      this.freshSignatures.add(signature);
      this.resources?.chargeSignature();
      return signature;
    };
    return { ...signer, sign };
  }

  private signedParts(message: Message) {
    if (message.kind === "custom") return message.signers;
    const body = message.kind === "batch" ? message.batch : message;
    return "signature" in body ? [body] : [];
  }

  private reportSignature(message: Message): void {
    const { events } = this.world;
    const isFresh = this.signedParts(message).some((it) => this.freshSignatures.delete(it.signature));
    if (isFresh) {
      events.emit({ at: events.at, host: this.number, kind: "signed", message });
    } else if (message.kind === "complaint") {
      events.emit({ at: events.at, host: this.number, kind: "complaintRepeated" });
    }
  }

  private perform(effect: Effect): void {
    const { disk } = this;
    if (isOutgoing(effect)) this.reportSignature(effect.message);
    switch (effect.kind) {
      case "persist":
        this.persist(effect.record);
        // P-13: a COMMIT may be sent later, or never.
        if (effect.record.kind === "sent" && effect.record.message.kind === "commit") {
          this.reportSignature(effect.record.message);
        }
        if (effect.record.kind === "checkpoint") this.checkpoint(effect.record.checkpoint);
        break;
      case "trust":
        this.committees.learnSet(effect.epoch, effect.validators);
        break;
      case "adopt":
        this.committees.adopt(effect.finality.epoch, effect.validators, effect.version);
        disk.whenDurable(() => this.adopt(effect.finality));
        break;
      case "send":
        disk.whenDurable(() => this.send(effect.to, effect.message));
        break;
      case "broadcast":
        disk.whenDurable(() => this.broadcast(effect.message));
        break;
      case "wake":
        this.wake.set(effect.at);
        break;
      case "fetch":
        this.bodies.mempool.fetch(effect.txids, effect.from);
        break;
      case "release":
        this.bodies.mempool.release(effect.txids);
        break;
      case "dropped":
        for (const txid of this.bodies.mempool.dropped(effect.refs)) {
          this.observe({ kind: "observe", event: { kind: "declined", txid, reason: "OVERDUE" } });
        }
        break;
      case "deliver":
        this.bodies.delivered(effect.block.height, effect.block.transactions);
        disk.whenDurable(() => this.deliver(effect));
        break;
      case "speculate":
        if (this.setup.traits.speculation !== "off") this.executor.speculate(effect.block);
        break;
      case "final":
        disk.whenDurable(() => this.finalize(effect));
        break;
      case "archive":
        disk.whenDurable(() => this.archive.keep(effect.block));
        break;
      case "archiveBodies":
        // The simulated mempool serves them until they are released.
        break;
      case "serve":
        disk.whenDurable(() => this.serve(effect));
        break;
      case "evidence":
        this.after(0, () => this.accuse(effect.against));
        break;
      case "observe":
        if (effect.event.kind === "declined") {
          this.bodies.mempool.declined(effect.event.txid, effect.event.reason);
        }
        this.observe(effect);
        break;
      case "halt":
        this.fail("halt", effect.diagnosis);
        break;
      default:
        assertNever(effect);
    }
  }

  private persist(record: WalRecord): void {
    const { events } = this.world;
    this.disk.append(record);
    if (events.wants("persisted")) {
      events.emit({ at: events.at, host: this.number, kind: "persisted", record });
    }
  }

  private checkpoint(checkpoint: Checkpoint): void {
    const { events } = this.world;
    const { data, finality, epochEnds, retained } = checkpoint;
    const contents = { state: data.order, certified: finality.height, past: data.past, epochEnds, retained };
    const wal = this.disk.read().slice(0, -1);
    events.emit({ at: events.at, host: this.number, kind: "checkpoint", ...contents, wal });
    this.truncation.onCheckpoint(checkpoint, (stage) =>
      events.emit({
        at: events.at,
        host: this.number,
        kind: "checkpointStored",
        height: data.order.height,
        stage,
      }),
    );
  }

  private serve({ to, request }: Extract<Effect, { readonly kind: "serve" }>): void {
    for (const message of serveFromArchive(this.archive, request)) this.send(to, message);
  }

  private adopt(finality: FinalityCertificate): void {
    const { events } = this.world;
    const { height } = finality;
    this.adoptedHeight = Math.max(this.adoptedHeight, height);
    this.passEpochs(finality);
    this.delivered = Math.max(this.delivered, height);
    this.final = Math.max(this.final, height);
    events.emit({ at: events.at, host: this.number, kind: "adopted", height });
    this.executor.adopt(finality);
  }

  /** S-5: resubmits the evidence until the accused is suspended or has left. */
  private accuse(against: ValidatorKey): void {
    const { world, executor } = this;
    const { validators, joiners, suspended } = executor.newest;
    const accused = world.keys.find((key) => equalBytes(key, against));
    const signers = [...validators, ...joiners.map((it) => it.key)];
    if (accused === undefined || !signers.includes(accused) || suspended.includes(accused)) return;
    world.accuse(this.number, accused);
    this.after(toSimTime(world.params.ttl), () => this.accuse(accused));
  }

  private send(to: ValidatorKey, message: Message): void {
    for (const endpoint of this.world.endpointsOf(to)) {
      // A message to the host's own key does not go to another host with that key.
      if (endpoint === this || endpoint.key !== this.key) this.world.transmit(this, endpoint, message);
    }
  }

  private broadcast(message: Message): void {
    for (const key of this.committees.others) this.send(key, message);
    this.world.transmit(this, this, message);
  }

  private deliver({ block }: Extract<Effect, { readonly kind: "deliver" }>): void {
    const { events } = this.world;
    this.delivered = Math.max(this.delivered, block.height);
    events.emit({ at: events.at, host: this.number, kind: "delivered", block });
    this.executor.deliver(block);
  }

  private finalize({ height, finality }: Extract<Effect, { readonly kind: "final" }>): void {
    const { events } = this.world;
    this.final = Math.max(this.final, height);
    events.emit({ at: events.at, host: this.number, kind: "final", height, finality });
    this.passEpochs(finality);
  }

  private passEpochs({ epoch, nextValidatorsHash }: FinalityCertificate): void {
    this.endedEpochs = Math.max(this.endedEpochs, nextValidatorsHash === undefined ? epoch : epoch + 1);
  }

  private observe({ event: replicaEvent }: Extract<Effect, { readonly kind: "observe" }>): void {
    const { events } = this.world;
    if (events.wants("replicaEvent")) {
      events.emit({ at: events.at, host: this.number, kind: "replicaEvent", replicaEvent });
    }
  }

  private executed(state: ModelState): void {
    const { events } = this.world;
    const { executed } = state;
    this.committees.learn(state);
    this.bodies.mempool.executed(executed.height);
    events.emit({ at: events.at, host: this.number, kind: "executed", executed });
    this.step({ kind: "executed", now: this.time, executed });
  }

  private speculated(result: SpeculativeResult): void {
    const { speculation } = this.setup.traits;
    const report = () => this.step({ kind: "speculated", now: this.time, ...result });
    if (typeof speculation === "object") this.after(this.prng.below(speculation.delayMax + 1), report);
    else report();
  }

  /** Halts the host. This counts as a failure of the run only if the host is correct. */
  private fail(property: string, detail: string, cause?: unknown): void {
    if (this.isCorrect) this.world.failures.push({ host: this.number, property, detail, cause });
    const { events } = this.world;
    this.stop("halted");
    events.emit({ at: events.at, host: this.number, kind: "halted", diagnosis: detail });
  }

  private stop(status: "down" | "halted"): void {
    this.status = status;
    this.incarnation += 1;
    this.replica = undefined;
    this.queued = [];
    this.wake.cancel();
  }

  private after(delay: SimTime, run: () => void): void {
    this.world.scheduler.after(
      delay,
      this.unlessStopped(() => this.onConsensusThread(run)),
    );
  }

  private unlessStopped(run: () => void): () => void {
    const { incarnation } = this;
    return () => {
      if (incarnation === this.incarnation) run();
    };
  }

  private get otherEndpoints(): readonly Endpoint[] {
    return this.committees.others.flatMap((key) => this.world.endpointsOf(key));
  }

  private bodyStorePorts(): BodyStorePorts {
    const { world } = this;
    const { events } = world;
    return {
      pool: world.pool,
      prng: this.prng.fork("content"),
      resources: this.resources,
      after: (delay, run) => this.after(delay, run),
      unlessStopped: (run) => this.unlessStopped(run),
      step: (input) => this.step({ ...input, now: this.time }),
      now: () => this.time,
      elapsed: () => world.scheduler.now,
      accepts: (sender) => acceptsSender(sender, this.executor.newest.height),
      whenDurable: (run) => this.disk.whenDurable(run),
      arrived: (txid) =>
        events.emit({ at: events.at, host: this.number, kind: "arrived", txid, clock: this.time }),
      gossip: (bodies) => {
        for (const to of this.otherEndpoints) this.sendBodies(to, bodies, "bundle");
      },
      request: (peer, bodies) => {
        for (const endpoint of world.endpointsOf(peer)) world.requestBodies(this, endpoint, bodies);
      },
    };
  }

  private reportAttack(description: string): void {
    const { events } = this.world;
    const adversary = this.setup.traits.adversary ?? "";
    events.emit({ at: events.at, host: this.number, kind: "attack", adversary, description });
  }

  private retiredKeys(): AdversaryContext["retired"] {
    const { world } = this;
    const { known } = this.committees;
    return {
      prng: world.forgeryPrng,
      committees: () => Array.from({ length: this.endedEpochs }, (_, it) => known.get(it) ?? []).flat(),
      hasLeft: (key) => known.get(this.endedEpochs)?.keys.every((it) => !equalBytes(it, key)) === true,
      signerOf: (key) => world.signerOf(key),
      send: (keys, forgery, epoch) => {
        this.reportAttack(`forged a ${forgery.kind} with the keys of epoch ${epoch}`);
        for (const to of keys.flatMap((it) => world.endpointsOf(it))) {
          const receive = () => to.receiveForgery(this, forgery, epoch);
          world.network.send(this.number, to.number, forgery.kind, receive, forgery);
        }
      },
    };
  }

  private adversaryContext(): AdversaryContext {
    const { world, committees } = this;
    return {
      chain: world.chain,
      params: world.params,
      genesis: world.genesis,
      key: this.key,
      signer: world.signerOf(this.key),
      prng: this.prng.fork("adversary"),
      pool: world.pool,
      twinIndex: this.setup.traits.twinIndex,
      shared: world.sharedBy(this.key),
      colluders: [...world.colluders],
      colluderTransactions: world.colluderTransactions,
      createTransaction: (sender, validUntil, bytes) =>
        world.createColluderTransaction(this.prng, sender, validUntil, bytes),
      committee: () => committees.committee,
      peers: () => committees.others,
      reportAttack: (act) => this.reportAttack(act),
      retired: this.retiredKeys(),
      later: (delay, effects) => {
        this.after(delay, () => {
          for (const effect of effects) this.perform(effect);
        });
      },
      sendBody: (transaction, to) => {
        for (const key of to) {
          for (const endpoint of world.endpointsOf(key)) {
            world.sendBodies(this, endpoint, [transaction], "bundle");
          }
        }
      },
    };
  }
}

/** The committees that one host has learned from its executed states. */
class CommitteeHistory {
  private readonly world: World;
  private readonly committees = new Map<number, Committee>();
  private adoptedEpoch = 0;
  private current: Committee;
  /** Broadcast recipients: all other keys, including non-validators, which follow the chain (E-2). */
  readonly others: readonly ValidatorKey[];

  constructor(world: World, own: ValidatorKey) {
    this.world = world;
    const { validators, settings = DEFAULT_SETTINGS } = world.genesis;
    this.current = this.learnSet(Epoch.of(0), validators, settings.version);
    this.learn(world.ledger.genesis);
    this.others = world.keys.filter((key) => key !== own);
  }

  get known(): ReadonlyMap<number, Committee> {
    return this.committees;
  }

  /** The committee of the newest executed height. */
  get committee(): Committee {
    return this.current;
  }

  learn(state: ModelState): void {
    this.current = this.learnSet(state.epoch, state.validators);
    if (state.epoch + 1 !== this.adoptedEpoch) {
      this.learnSet(Epoch.of(state.epoch + 1), state.nextValidators, state.nextSettings.version);
    }
  }

  /** Y-1: a checkpoint's committee is final, even if an earlier block is still being executed. */
  adopt(epoch: Epoch, keys: readonly ValidatorKey[], version: number): void {
    this.adoptedEpoch = epoch;
    this.learnSet(epoch, keys, version);
  }

  /** Y-1: records the committee of an epoch, which may be ahead of this host's state. */
  learnSet(epoch: Epoch, keys: readonly ValidatorKey[], version?: number): Committee {
    const { election } =
      version === undefined
        ? (this.committees.get(epoch) ?? this.current)
        : rulesAt(this.world.rules, version);
    const committee = this.world.committee(epoch, keys, election);
    this.committees.set(epoch, committee);
    return committee;
  }
}
