import {
  addNanos,
  type Digest,
  Duration,
  decode,
  Epoch,
  encode,
  Height,
  type Id,
  isRejection,
  must,
  type Nanos,
  SECOND,
  SIGNATURE_BYTES,
  type SignedItem,
  toTxid,
} from "@touchmark/core";
import { nativeHasher, nativeIsRegistrableKey, nativeVerifier } from "@touchmark/core/native";
import {
  type AppliedBlock,
  type BlockInput,
  type Chain,
  type ChainOp,
  Engine,
  type EngineOptions,
  type GenesisBody,
  type InitialState,
  initialStateOf,
  type Keyspace,
  keys,
  type Ledger,
  type LedgerSecret,
  type LimitName,
  type Named,
  numberOfKey,
  participants,
  perCatalog,
  type Receipt,
  type Registry,
  raisedLimits,
  storeKey,
  type Transaction,
  viewOf,
  type Write,
} from "@touchmark/engine";
import { recentList as recentListSchema } from "../../src/execution/recent-transactions.ts";
import { referenceCertificates } from "./certificates.ts";
import { DecodedStore } from "./decoded-store.ts";
import { genesisBytesOf, genesisName, LATER_SECRETS, SECRET } from "./genesis.ts";
import { digestOf, keyOf } from "./parties.ts";
import { SumCommitment } from "./sum-commitment.ts";
import { testLedger } from "./test-domain.ts";

export interface TestChainOptions {
  /** Defaults to `testLedger`. */
  readonly ledger?: Ledger;
  readonly genesis?: Partial<GenesisBody>;
  readonly secret?: LedgerSecret;
  /** Replaces the operations and timers of the ledger. */
  readonly registry?: Registry;
  readonly createEngine?: (options: EngineOptions) => Engine;
  readonly cacheSize?: number;
  readonly blockTimersMax?: number;
  /** L-50: by default, a fault in a handler throws and so fails the test. */
  readonly containsFaults?: boolean;
  /** L-24: whether the engine reports upcoming signatures. Defaults to true. */
  readonly preverifies?: boolean;
}

export interface Sent {
  /** The name of a test participant, or of any other key. */
  readonly by: string;
  /** Replaces the key that `by` names. */
  readonly sender?: Uint8Array;
  readonly ops: readonly Named[];
  readonly time: Nanos;
  readonly for?: Id<"acct"> | undefined;
  readonly at?: Nanos;
  readonly validUntil?: Nanos;
  readonly chainId?: string;
  /** The encoded size that is passed to the engine. */
  readonly bytes?: number;
}

const STEP = SECOND;
const VALID_FOR = Duration.of(60n * SECOND);

export const PORTS = {
  hasher: nativeHasher,
  verifier: nativeVerifier,
  isRegistrableKey: nativeIsRegistrableKey,
  certificates: referenceCertificates,
};

const initialStates = new Map<Ledger, Map<string, InitialState>>();

/** Cached, because building a genesis takes forty signatures. */
export function cachedInitialState(genesis: Partial<GenesisBody>, ledger = testLedger): InitialState {
  const name = genesisName(genesis);
  const known = initialStates.get(ledger) ?? new Map<string, InitialState>();
  const state = known.get(name) ?? initialStateOf(ledger, PORTS, genesisBytesOf(genesis, ledger));
  if (isRejection(state)) throw new Error(`genesis: ${state}`);
  initialStates.set(ledger, known.set(name, state));
  return state;
}

type StoredState = Pick<TestChain, "store" | "commitment" | "lists">;

const genesisStates = new Map<readonly Write[], StoredState>();

function genesisState(writes: readonly Write[]): StoredState {
  const known = genesisStates.get(writes);
  if (known !== undefined) return known;
  const state: StoredState = { store: new DecodedStore(), commitment: new SumCommitment(), lists: new Map() };
  state.store.write(writes);
  state.commitment.update(writes);
  genesisStates.set(writes, state);
  return state;
}

export function chainOf(chainId: string, secret = SECRET): Chain {
  return { ...PORTS, chainId, secret, laterSecrets: LATER_SECRETS };
}

/**
 * Runs a ledger in memory, without consensus. Transactions are unsigned, because the engine does not verify them. By
 * default each transaction gets its own block, one second after the previous one.
 */
export class TestChain<Op extends Named = ChainOp> {
  readonly ledger: Ledger;
  readonly store: DecodedStore;
  readonly genesisWrites: readonly Write[];
  readonly lists: Map<number, Uint8Array>;
  readonly chain: Chain;
  readonly registry: Registry;
  readonly commitment: SumCommitment;
  readonly blocks: AppliedBlock[];
  /** L-24: the signatures that the engine reported for preverification. */
  readonly preverified: SignedItem[];
  engine: Engine;
  now: Nanos;
  epoch: Epoch;
  private sent: number;
  private readonly preverifies: boolean;
  private readonly createEngine: (options: EngineOptions) => Engine;
  /** A change applies from the next restart. */
  limits: Pick<TestChainOptions, "cacheSize" | "blockTimersMax" | "containsFaults">;

  /** With `origin`, which must have the same options, it starts as an independent copy of that chain. */
  constructor(
    {
      ledger = testLedger,
      genesis = {},
      secret = SECRET,
      registry = ledger.registry,
      createEngine = (options) => new Engine(options),
      preverifies = true,
      ...limits
    }: TestChainOptions = {},
    origin?: TestChain<Op>,
  ) {
    const { chainId, writes, time } = cachedInitialState(genesis, ledger);
    this.ledger = ledger;
    this.chain = chainOf(chainId, secret);
    this.registry = registry;
    this.createEngine = createEngine;
    this.limits = origin?.limits ?? limits;
    this.preverifies = preverifies;
    this.genesisWrites = writes;
    const { store, commitment, lists } = origin ?? genesisState(writes);
    this.store = store.copy();
    this.commitment = commitment.copy();
    this.lists = new Map(lists);
    this.blocks = [...(origin?.blocks ?? [])];
    this.preverified = [...(origin?.preverified ?? [])];
    this.now = origin?.now ?? time;
    this.epoch = origin?.epoch ?? Epoch.of(0);
    this.sent = origin?.sent ?? 0;
    this.engine = this.open();
  }

  /** Creates a new engine on the stored state, as a restart would. */
  open(): Engine {
    const { registry, chain, store, commitment, lists, limits } = this;
    const recentList = (height: Height) => lists.get(height);
    const preverify = (items: readonly SignedItem[]): unknown => this.preverified.push(...items);
    const preverification = this.preverifies ? { preverify } : {};
    return this.createEngine({
      ledger: { ...this.ledger, registry },
      chain,
      reader: store,
      commitment,
      recentList,
      ...preverification,
      ...limits,
    });
  }

  restart(): void {
    this.engine = this.open();
  }

  /** Writes a state entry directly, for setups that no operation can produce. */
  plant<K, V>(space: Keyspace<K, V>, key: K, value: V): void {
    this.plantAll(space, [key], value);
  }

  plantAll<K, V>(space: Keyspace<K, V>, entryKeys: readonly K[], value: V): void {
    const writes = entryKeys.map((key) => ({ key: storeKey(space, key), value: encode(space.value, value) }));
    this.store.write(writes);
    this.commitment.update(writes);
    this.restart();
  }

  /** Raises a participant's limits without a proposal. */
  plantLimits(name: string, limits: Readonly<Record<LimitName, number>>): void {
    const id = this.id(name);
    this.plant(participants, id, { ...must(this.view.get(participants, id), name), hasRaisedLimits: true });
    this.plant(raisedLimits, id, limits);
  }

  /** The id of the participant or managed account that owns the named key. */
  id(name: string): Id<"acct"> {
    const record = this.store.find(keys, keyOf(name));
    if (record?.kind !== "participant" && record?.kind !== "device")
      throw new Error(`${name} is not a participant`);
    return record.id;
  }

  /** L-9: the quota units charged for the last transaction of the last block. */
  get lastCost(): number {
    return lastCostOf(must(this.blocks.at(-1), "a block"));
  }

  get view() {
    return viewOf(this.store);
  }

  transaction({
    by,
    sender = keyOf(by),
    ops,
    time,
    for: actsFor,
    at = time,
    validUntil,
    chainId,
    bytes = 300,
  }: Sent): Transaction {
    this.sent++;
    return {
      txid: toTxid(digestOf(`transaction ${this.sent}`)),
      chainId: chainId ?? this.chain.chainId,
      sender,
      for: actsFor,
      at,
      validUntil: validUntil ?? addNanos(at, VALID_FOR),
      ops,
      signature: new Uint8Array(SIGNATURE_BYTES),
      bytes,
    };
  }

  /** Applies one block. The transactions must be in timestamp order. */
  block(
    sent: readonly Sent[],
    timersUntil: Nanos = this.now,
    keyChanges?: BlockInput["keyChanges"],
  ): AppliedBlock {
    const height = Height.of(this.engine.height + 1);
    const last = sent.at(-1)?.time ?? this.now;
    const until = timersUntil > last ? timersUntil : last;
    const applied = this.engine.applyBlock({
      height,
      epoch: this.epoch,
      blockHash: blockHashOf(height),
      timersUntil: until,
      keyChanges,
      transactions: sent.map((it) => {
        const body = this.transaction(it);
        return { txid: body.txid, time: it.time, body };
      }),
    });
    // Tests of the engine replace the registry with toy modules, which have no manifests.
    if (this.registry === this.ledger.registry) assertListed(this.ledger, applied.writes);
    this.store.write(applied.writes);
    if (applied.recentList !== undefined) this.lists.set(height, applied.recentList);
    for (const expired of applied.expiredRecent) this.lists.delete(expired);
    this.now = until;
    this.blocks.push(applied);
    return applied;
  }

  /** Sends one transaction in its own block. */
  send(by: string, ...ops: readonly Op[]): Receipt {
    return this.sendAny({ by, ops });
  }

  /** Like `send`, but with control over the envelope and without type-checking the operations. */
  sendAny(sent: Omit<Sent, "time"> & { readonly time?: Nanos }): Receipt {
    const time = sent.time ?? addNanos(this.now, STEP);
    const { receipts } = this.block([{ ...sent, time }]);
    return must(
      receipts.find((it) => it.kind === "transaction"),
      "a receipt",
    );
  }

  /** Advances time with an empty block, which runs the timers that fall due. */
  wait(duration: bigint): AppliedBlock {
    return this.block([], addNanos(this.now, Duration.of(duration)));
  }

  newEpoch(): void {
    this.epoch = Epoch.of(this.epoch + 1);
  }
}

const listedNumbers = perCatalog((it) => new Set(it.keyspaceNumbers));

/** L-1: the engine accepts such a write, but snapshots and rebuilt trees would lack the entry. */
function assertListed({ catalog }: Ledger, writes: readonly Write[]): void {
  for (const number of writes.map((it) => numberOfKey(it.key)))
    if (!listedNumbers(catalog).has(number))
      throw new Error(`keyspace ${number} is in no manifest. Add it to "keyspaces" in its domain's manifest`);
}

export function lastCostOf({ recentList }: AppliedBlock): number {
  const entries = recentList === undefined ? [] : decode(recentListSchema, recentList);
  if (isRejection(entries)) throw new Error(`recent transactions: ${entries}`);
  return must(entries.at(-1), "a transaction").cost;
}

function blockHashOf(height: number): Digest {
  return digestOf(`block ${height}`);
}

/** The refusal code, or "ok". */
export function codeOf(receipt: Receipt): string {
  return receipt.refusal?.code ?? "ok";
}

/** The names of the receipt's events. */
export function eventsOf(receipt: Receipt): readonly string[] {
  return receipt.events.map((it) => it.kind);
}
