/** Runs real replicas and ledgers on node homes, in one thread and with a simulated clock. */

import { rmSync } from "node:fs";
import { readKeyFile } from "@touchmark/client/native";
import {
  defaultParams,
  type Effect,
  type Input,
  laneBatch,
  type Message,
  ownMessage,
  Replica,
  type ValidatorKey,
  type WalRecord,
} from "@touchmark/consensus";
import {
  addNanos,
  bytesToKey,
  Duration,
  encode,
  equalBytes,
  type Height,
  isRejection,
  MILLISECOND,
  must,
  type Nanos,
  toTxid,
} from "@touchmark/core";
import { nativeHasher, nativeSigner } from "@touchmark/core/native";
import { homePaths, readGenesis } from "@touchmark/node/config/home";
import { BlockExecutor } from "@touchmark/node/execution/block-executor";
import { toValidatorKeys } from "@touchmark/node/execution/chain-genesis";
import { laneHeaderOf } from "@touchmark/node/execution/lane-history";
import { createWal, readWal } from "@touchmark/node/storage/wal/offline-wal";
import { nodeLedger } from "@touchmark/services/ledger/node-ledger";
import { decodeTransaction, envelopeSchema, registry, toMetadata } from "@touchmark/state";

export const PARAMS = { ...defaultParams(4), snapshotEvery: 3, epochHeights: 7 };
const TICK = Duration.of(50n * MILLISECOND);
const TICKS_MAX = 120;
const admission = { accepts: () => true };
const envelope = envelopeSchema(registry);

interface Host {
  readonly home: string;
  readonly key: ValidatorKey;
  readonly replica: Replica;
  readonly executor: BlockExecutor;
  readonly records: WalRecord[];
  readonly bodies: Map<string, Uint8Array>;
}

export function txidKey(body: Uint8Array): string {
  return bytesToKey(toTxid(nativeHasher.sha256(body)));
}

export class HomeNetwork {
  now: Nanos;
  /** The txids of the blocks that were delivered since the start. */
  readonly ordered = new Set<string>();
  drops: (message: Message) => boolean = () => false;
  private readonly hosts: Host[] = [];
  private readonly queue: (readonly [Host, Input])[] = [];
  private refs = 0;

  constructor(now: Nanos) {
    this.now = now;
  }

  async start(home: string): Promise<void> {
    const paths = homePaths(home);
    const executor = await BlockExecutor.open(nodeLedger, {
      path: paths.chain,
      genesis: readGenesis(nodeLedger, paths.genesis).bytes,
      sync: false,
    });
    const { chain, genesis } = executor.start;
    const signer = nativeSigner(await readKeyFile(paths.validatorKey, () => Promise.resolve("")));
    const { records, bodies } = await readWal(paths.wal, chain);
    const host = {
      home,
      key: must(toValidatorKeys([signer.publicKey])[0], "a key"),
      replica: new Replica({ chain, params: PARAMS, genesis, signer }),
      executor,
      records: [...records],
      bodies: new Map([...bodies.values()].map((it) => [txidKey(it), it])),
    };
    this.hosts.push(host);
    const recovered = { records, stateHeight: executor.store.height, admission, observeOnly: false };
    this.queue.push([host, { kind: "start", now: this.now, recovered }]);
  }

  async stop(): Promise<void> {
    for (const { home, executor, records, bodies } of this.hosts) {
      const { wal } = homePaths(home);
      rmSync(wal, { recursive: true, force: true });
      await createWal(wal, executor.start.chain, records, [...bodies.values()]);
      await executor.store.close();
    }
  }

  /** Returns false if the hosts have not all executed the transactions after six simulated seconds. */
  submit(bodies: readonly Uint8Array[]): boolean {
    this.drain();
    for (const host of this.hosts) for (const body of bodies) this.receive(host, body);
    for (let tick = 0; tick < TICKS_MAX; tick++) {
      this.drain();
      const heights = new Set(this.hosts.map((it) => it.executor.store.height));
      if (heights.size === 1 && bodies.every((it) => this.ordered.has(txidKey(it)))) return true;
      this.now = addNanos(this.now, TICK);
      for (const host of this.hosts) this.queue.push([host, { kind: "tick", now: this.now }]);
    }
    return false;
  }

  private drain(): void {
    for (const [host, input] of this.queue) for (const it of host.replica.step(input)) this.perform(host, it);
    this.queue.length = 0;
  }

  private receive(host: Host, body: Uint8Array): void {
    const decoded = decodeTransaction(envelope, nativeHasher, body);
    const [ref, { now }] = [this.refs++, this];
    const transaction = isRejection(decoded) ? undefined : toMetadata(decoded);
    host.bodies.set(txidKey(body), body);
    this.queue.push(
      [host, { kind: "arrived", now, refs: [ref] }],
      [host, { kind: "checked", now, bodies: [{ ref, transaction }] }],
    );
  }

  private send({ key: from }: Host, message: Message, to?: ValidatorKey): void {
    if (this.drops(message)) return;
    for (const host of this.hosts.filter((it) => equalBytes(it.key, to ?? it.key)))
      this.queue.push([host, { kind: "message", now: this.now, from, message: ownMessage(message) }]);
  }

  private reportExecuted(host: Host, height: Height): void {
    const executed = { ...host.executor.store.outcome(height), admission };
    this.queue.push([host, { kind: "executed", now: this.now, executed }]);
  }

  private perform(host: Host, effect: Effect): void {
    const { executor, bodies } = host;
    if (effect.kind === "halt") throw new Error(effect.diagnosis);
    if (effect.kind === "persist") host.records.push(effect.record);
    if (effect.kind === "send") this.send(host, effect.message, effect.to);
    if (effect.kind === "broadcast") this.send(host, effect.message);
    if (effect.kind === "adopt") this.reportExecuted(host, effect.finality.height);
    if (effect.kind === "final") executor.store.storeFinality(effect.finality);
    if (effect.kind === "archive")
      executor.store.archive(
        laneHeaderOf(effect.block),
        effect.block.batches.map((it) => encode(laneBatch, it)),
      );
    if (effect.kind !== "deliver") return;
    const txids = effect.block.transactions.map((it) => bytesToKey(it.txid));
    executor.execute(
      effect.block,
      txids.map((it) => must(bodies.get(it), "a body")),
    );
    for (const txid of txids) this.ordered.add(txid);
    this.reportExecuted(host, effect.block.height);
  }
}
