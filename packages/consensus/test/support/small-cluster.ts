import * as core from "@touchmark/core";
import { must } from "@touchmark/core";
import { nativeHasher, nativeSigner, nativeVerifier } from "@touchmark/core/native";
import { executedOf, MemoryArchive, SimSignatures } from "@touchmark/simulator";
import * as consensus from "../../src/index.ts";

interface QueuedEvent<T> {
  readonly at: bigint;
  readonly order: number;
  readonly value: T;
}

function isEarlier<T>(a: QueuedEvent<T>, b: QueuedEvent<T>): boolean {
  return a.at < b.at || (a.at === b.at && a.order < b.order);
}

/** A min-heap of events by time. Events with equal times come out in insertion order. */
class EventQueue<T> {
  private readonly heap: QueuedEvent<T>[] = [];
  private order = 0;

  put(at: bigint, value: T): void {
    const { heap } = this;
    const event = { at, order: this.order++, value };
    let index = heap.length;
    heap.push(event);
    while (index > 0) {
      const parent = (index - 1) >> 1;
      const above = must(heap[parent], "event");
      if (isEarlier(above, event)) break;
      heap[index] = above;
      index = parent;
    }
    heap[index] = event;
  }

  get nextAt(): bigint | undefined {
    return this.heap[0]?.at;
  }

  take(): T {
    const { heap } = this;
    const first = must(heap[0], "event");
    const last = must(heap.pop(), "event");
    if (heap.length > 0) this.sink(last);
    return first.value;
  }

  private sink(event: QueuedEvent<T>): void {
    const { heap } = this;
    let index = 0;
    for (;;) {
      const left = heap[2 * index + 1];
      const right = heap[2 * index + 2];
      if (left === undefined) break;
      const isRight = right !== undefined && isEarlier(right, left);
      const child = isRight ? right : left;
      if (isEarlier(event, child)) break;
      heap[index] = child;
      index = 2 * index + (isRight ? 2 : 1);
    }
    heap[index] = event;
  }
}

export const CHAIN: consensus.Chain = { chainId: "small-cluster", hasher: nativeHasher };

export interface SmallNode {
  readonly index: number;
  readonly signer: consensus.DigestSigner;
  /** A change takes effect at the next restart. */
  config: consensus.ReplicaConfig;
  readonly archive: MemoryArchive;
  readonly key: consensus.ValidatorKey;
  replica: consensus.Replica;
  /** Incremented on each crash. Events addressed to an earlier incarnation are dropped. */
  incarnation: number;
  isDown: boolean;
  wakeAt: bigint | undefined;
  steps: number;
  halted: string | undefined;
  records: consensus.WalRecord[];
  /** The node crashes as soon as its WAL has this many records. Later effects are discarded. */
  crashAt: number | undefined;
  /** Execution cannot start before this time, because an adopted state is being installed. */
  installsUntil: bigint;
  /** P-9: the node's event loop is blocked until this time. */
  busyUntil: bigint;
  /** The events that arrived while the node was busy, oldest first. */
  readonly backlog: EventQueue<Event>;
  readonly blocks: Map<number, consensus.Block>;
  /** Execution results by height. They survive crashes. */
  readonly executed: Map<number, consensus.ExecutionResult>;
  /** Y-1: the heights of the checkpoints that the replica started from. */
  readonly adopted: number[];
  readonly released: core.Txid[];
  readonly archivedBodies: core.Txid[];
  readonly deliveredAt: Map<number, bigint>;
  readonly finalAt: Map<number, bigint>;
  readonly events: { readonly at: bigint; readonly event: consensus.ReplicaEvent }[];
  readonly sent: { readonly at: bigint; readonly message: consensus.Message }[];
}

function createNode(
  index: number,
  key: consensus.ValidatorKey,
  config: consensus.ReplicaConfig,
  rules: consensus.Rules,
): SmallNode {
  const { signer } = config;
  const archive = new MemoryArchive(
    config.chain,
    config.archives === true ? undefined : config.params.retainedHeights,
  );
  const replica = new consensus.Replica(config, rules);
  const history = { records: [], blocks: new Map(), deliveredAt: new Map(), finalAt: new Map() };
  const execution = { executed: new Map<number, consensus.ExecutionResult>(), adopted: [] };
  const state = { incarnation: 0, isDown: false, wakeAt: undefined, steps: 0, halted: undefined };
  const faults = { crashAt: undefined, installsUntil: 0n, busyUntil: 0n, backlog: new EventQueue<Event>() };
  return {
    index,
    signer,
    config,
    archive,
    key,
    replica,
    ...state,
    ...faults,
    ...history,
    ...execution,
    released: [],
    archivedBodies: [],
    events: [],
    sent: [],
  };
}

export const T0 = core.Nanos.of(1_780_000_000_000_000_000n);
type UntimedInput = consensus.Input extends infer I ? (I extends unknown ? Omit<I, "now"> : never) : never;
type Event = { readonly to: SmallNode; readonly incarnation: number | undefined } & (
  | { readonly input: UntimedInput; readonly wakeFor?: bigint }
  | { readonly message: consensus.Message; readonly from: consensus.ValidatorKey }
);

export interface Options {
  readonly params?: Partial<consensus.Params>;
  readonly rules?: consensus.Rules;
  /** The message delay, and the time to execute a block. */
  readonly delay?: bigint;
  readonly execution?: bigint;
  /** P-9: how late every tick arrives. */
  readonly wakeDelay?: bigint;
  /** P-9: how long every message, including the replica's own, waits in a queue before it is read. */
  readonly queueDelay?: bigint;
  /** Y-1: the indexes of the archive nodes. */
  readonly archives?: readonly number[];
  /** Signs with Ed25519, which costs more than the rest of a run. The default is the simulator's keyed hash. */
  readonly hasRealSignatures?: boolean;
}

/** A deterministic cluster of real replicas in virtual time, on a network with one fixed delay. */
export class SmallCluster {
  readonly nodes: readonly SmallNode[];
  readonly config: Omit<consensus.ReplicaConfig, "signer">;
  now: bigint = T0;
  /** Messages for which this returns true are dropped. */
  drops: (from: SmallNode, to: SmallNode, message: consensus.Message) => boolean = () => false;
  /** The execution time of a block on a node. Undefined means that execution never finishes. */
  execution: (node: SmallNode, height: number) => bigint | undefined;
  /** Replaces fields of the execution result of a height. */
  resultAt: (height: number) => Partial<consensus.ExecutionResult> = () => ({});
  /** P-11: whether a node executes blocks before they are committed. */
  speculates: (node: SmallNode) => boolean = () => true;
  /** The time for which a node is busy after an input. */
  cost: (node: SmallNode, input: consensus.Input) => bigint = () => 0n;
  /** A node in place of an event means that the node handles the oldest event of its backlog. */
  private readonly queue = new EventQueue<Event | SmallNode>();
  readonly signatures: core.SignatureVerifier;
  readonly verifier: consensus.MessageVerifier;
  /** All recipients share one message object, so it is verified once. */
  private readonly verified = new WeakMap<consensus.Message, consensus.Verified>();
  readonly bodies = new Map<string, consensus.TransactionMetadata>();
  private readonly delay: bigint;
  private readonly wakeDelay: bigint;
  private readonly queueDelay: bigint;
  private readonly rules: consensus.Rules;
  private refs = 0;

  constructor(n: number, options: Options = {}) {
    const prng = new core.Prng(1);
    const simulated = options.hasRealSignatures === true ? undefined : new SimSignatures();
    const signers = Array.from({ length: n }, () =>
      simulated === undefined
        ? nativeSigner(core.secretKeyFromSeed("ed25519", prng.bytes(32)))
        : simulated.signerOf(simulated.createKey(prng)),
    );
    signers.sort((a, b) => core.compareBytes(a.publicKey, b.publicKey));
    const keys = signers.map((signer) => signer.publicKey).filter(consensus.isValidatorKey);
    const digest = nativeHasher.sha256(core.utf8ToBytes("genesis"));
    const genesis = { digest, time: T0, stateRoot: core.ZERO_DIGEST, validators: keys };
    const params = { ...consensus.defaultParams(n), ...options.params };
    this.config = { chain: CHAIN, params, genesis };
    this.rules = options.rules ?? consensus.RULES;
    this.delay = options.delay ?? core.MILLISECOND;
    this.wakeDelay = options.wakeDelay ?? 0n;
    this.queueDelay = options.queueDelay ?? 0n;
    this.execution = () => options.execution ?? 0n;
    const committeeOf = (epoch: core.Epoch) => new consensus.Committee(epoch, keys);
    this.signatures = simulated ?? nativeVerifier;
    this.verifier = new consensus.MessageVerifier(CHAIN, committeeOf, this.signatures);
    this.nodes = signers.map((signer, index) =>
      createNode(
        index,
        core.must(keys[index], "key"),
        {
          ...this.config,
          signer,
          ...(options.archives?.includes(index) === true ? { archives: true } : {}),
        },
        this.rules,
      ),
    );
    for (const node of this.nodes) this.start(node);
  }

  private start(node: SmallNode, observeOnly = false): void {
    // Executed state survives crashes.
    const stateHeight = core.Height.of(Math.max(0, ...node.executed.keys()));
    const admission = { accepts: () => true };
    const recovered = { records: [...node.records], stateHeight, admission, observeOnly };
    this.put(this.now, node, { kind: "start", recovered });
  }

  at(index: number): SmallNode {
    return core.must(this.nodes[index], "node");
  }

  crash(node: SmallNode): void {
    node.isDown = true;
    node.incarnation++;
  }

  /** Restarts a node from its WAL. `blocks` then lists only the blocks that the new incarnation delivers. */
  restart(node: SmallNode, observeOnly = false): void {
    this.crash(node);
    node.isDown = false;
    node.blocks.clear();
    node.replica = new consensus.Replica(node.config, this.rules);
    this.start(node, observeOnly);
  }

  private put(at: bigint, to: SmallNode, input: UntimedInput): void {
    this.queue.put(at, { to, incarnation: to.incarnation, input });
  }

  /** Submits a transaction to the `entry` node. The others receive its body one delay later. */
  submit(at: bigint, name: string, entry = 0, validFor: bigint = core.MINUTE): core.Txid {
    const txid = core.toTxid(CHAIN.hasher.sha256(core.utf8ToBytes(name)));
    const validUntil = core.Nanos.of(at + validFor);
    this.bodies.set(core.bytesToKey(txid), { txid, sender: new Uint8Array(32), validUntil, bytes: 200 });
    for (const node of this.nodes) this.arrive(node.index === entry ? at : at + this.delay, node, txid);
    return txid;
  }

  private arrive(at: bigint, node: SmallNode, txid: core.Txid): void {
    const transaction = core.must(this.bodies.get(core.bytesToKey(txid)), "body");
    const ref = this.refs++;
    // Bodies are not tied to an incarnation, so they still arrive after a restart.
    this.queue.put(at, {
      to: node,
      incarnation: undefined,
      input: { kind: "arrived", refs: [ref] },
    });
    this.queue.put(at, {
      to: node,
      incarnation: undefined,
      input: { kind: "checked", bodies: [{ ref, transaction }] },
    });
  }

  /** Delivers a message made by the test. */
  inject(from: SmallNode, to: SmallNode, message: consensus.Message): void {
    this.queue.put(this.now, { to, incarnation: to.incarnation, message, from: from.key });
  }

  /** Processes all events up to and including this time. */
  run(until: bigint): void {
    for (let at = this.queue.nextAt; at !== undefined && at <= until; at = this.queue.nextAt) {
      this.now = at;
      const next = this.queue.take();
      if ("backlog" in next) this.resume(next);
      else this.receive(next);
    }
    this.now = until;
  }

  private receive(event: Event): void {
    const { to } = event;
    const isFirst = to.backlog.nextAt === undefined;
    if (isFirst && to.busyUntil <= this.now) this.handle(event);
    else {
      to.backlog.put(this.now, event);
      if (isFirst) this.queue.put(to.busyUntil, to);
    }
  }

  private resume(node: SmallNode): void {
    if (node.busyUntil <= this.now) this.handle(node.backlog.take());
    if (node.backlog.nextAt !== undefined)
      this.queue.put(node.busyUntil > this.now ? node.busyUntil : this.now, node);
  }

  private step(node: SmallNode, input: consensus.Input): void {
    this.perform(node, node.replica.step(input));
    node.busyUntil = this.now + this.cost(node, input);
  }

  private handle(event: Event): void {
    const { to } = event;
    if (to.isDown || (event.incarnation ?? to.incarnation) !== to.incarnation) return;
    const now = core.Nanos.of(this.now);
    if ("message" in event) {
      const isOwn = core.equalBytes(event.from, to.key);
      const needed = isOwn ? event.message : to.replica.screen(event.message);
      if (needed === undefined) return;
      const message = this.verify(needed);
      this.step(to, { now, kind: "message", from: event.from, message });
    } else if (event.wakeFor === undefined || event.wakeFor === to.wakeAt) {
      this.step(to, { now, ...event.input } as consensus.Input);
    }
    to.steps++;
  }

  private verify(message: consensus.Message): consensus.Verified {
    const known = this.verified.get(message) ?? this.verifier.verify(message);
    if (core.isRejection(known)) throw new Error(`a valid ${message.kind} was rejected: ${String(known)}`);
    this.verified.set(message, known);
    return known;
  }

  private post(from: SmallNode, to: SmallNode, message: consensus.Message): void {
    if (this.drops(from, to, message)) return;
    const at = this.now + (from === to ? 0n : this.delay);
    this.queue.put(at + this.queueDelay, { to, incarnation: to.incarnation, message, from: from.key });
  }

  private reply(from: SmallNode, key: consensus.ValidatorKey, message: consensus.Message): void {
    for (const to of this.nodes) if (core.equalBytes(to.key, key)) this.post(from, to, message);
  }

  private perform(node: SmallNode, effects: readonly consensus.Effect[]): void {
    for (const effect of effects) if (!node.isDown) this.performOne(node, effect);
  }

  private performOne(node: SmallNode, effect: consensus.Effect): void {
    const at = this.now;
    if (effect.kind === "send" || effect.kind === "broadcast")
      node.sent.push({ at, message: effect.message });
    switch (effect.kind) {
      case "persist":
        node.records.push(effect.record);
        if (node.records.length === node.crashAt) this.crash(node);
        break;
      case "send":
        this.reply(node, effect.to, effect.message);
        break;
      case "broadcast":
        for (const to of this.nodes) this.post(node, to, effect.message);
        break;
      case "wake":
        node.wakeAt = effect.at;
        this.queue.put(effect.at + this.wakeDelay, {
          to: node,
          incarnation: node.incarnation,
          input: { kind: "tick" },
          wakeFor: effect.at,
        });
        break;
      case "fetch":
        for (const txid of effect.txids) this.arrive(at + 2n * this.delay, node, txid);
        break;
      case "deliver":
        this.deliver(node, effect.block);
        break;
      case "speculate":
        this.speculate(node, effect.block);
        break;
      case "adopt":
        this.adopt(node, effect.finality.height);
        break;
      case "final":
        if (!node.finalAt.has(effect.height)) node.finalAt.set(effect.height, at);
        break;
      case "halt":
        node.halted = effect.diagnosis;
        break;
      case "observe":
        node.events.push({ at, event: effect.event });
        break;
      case "archive":
        node.archive.keep(effect.block);
        break;
      case "serve":
        for (const message of consensus.serveFromArchive(node.archive, effect.request))
          this.performOne(node, { kind: "send", to: effect.to, message });
        break;
      case "release":
        node.released.push(...effect.txids);
        break;
      case "archiveBodies":
        node.archivedBodies.push(...effect.txids);
        break;
      case "trust":
      case "dropped":
      case "evidence":
        break;
    }
  }

  /** A node that lacks the state copies it from any node that has executed the height. */
  private adopt(node: SmallNode, height: number): void {
    const known = this.nodes.map((it) => it.executed.get(height)).find((it) => it !== undefined);
    const executed = node.executed.get(height) ?? core.must(known, "state of a final height");
    node.adopted.push(height);
    node.executed.set(height, executed);
    node.installsUntil = this.now + this.delay;
    this.put(node.installsUntil, node, { kind: "executed", executed });
  }

  /** A block that takes time to execute is executed again on delivery. */
  private speculate(node: SmallNode, block: consensus.Block): void {
    const { height, blockHash } = block;
    const duration = this.speculates(node) ? this.execution(node, height) : undefined;
    if (duration === undefined) return;
    const { stateRoot } = executedOf(block);
    this.put(this.now + duration, node, { kind: "speculated", height, blockHash, stateRoot });
  }

  private deliver(node: SmallNode, block: consensus.Block): void {
    const { height } = block;
    node.blocks.set(height, block);
    if (!node.deliveredAt.has(height)) node.deliveredAt.set(height, this.now);
    const duration = this.execution(node, height);
    if (duration === undefined) return;
    const executed = { ...executedOf(block), ...this.resultAt(height) };
    node.executed.set(height, executed);
    const at = this.now + duration;
    this.put(at > node.installsUntil ? at : node.installsUntil, node, { kind: "executed", executed });
  }
}
