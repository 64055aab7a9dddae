/** A real replica with a host that takes no time, for replaying the traces of a specification. */
import {
  type Block,
  batchDigest,
  type Chain,
  Committee,
  defaultParams,
  type Effect,
  type Input,
  type LaneBatch,
  type Message,
  ownMessage,
  type Params,
  Replica,
  RULES,
  type Rules,
  type Sighting,
  type Tip,
  type TransactionMetadata,
  type ValidatorIndex,
  type ValidatorKey,
  type WalRecord,
} from "@touchmark/consensus";
import {
  compareBytes,
  Epoch,
  Height,
  MILLISECOND,
  MINUTE,
  must,
  Nanos,
  Prng,
  Seq,
  SIGNATURE_BYTES,
  toDigest,
  toTxid,
  ZERO_DIGEST,
} from "@touchmark/core";
import { ACCEPT_ALL, echoesOf, executedOf, speculatedOf } from "../../src/explore/instant-host.ts";
import { SimSignatures, simHasher } from "../../src/world/crypto.ts";
import { RUN_EPOCH } from "../../src/world/time.ts";

export const CHAIN: Chain = { chainId: "specification", hasher: simHasher };
export const EPOCH = Epoch.of(0);
/** The host verifies signatures, so a replica accepts any. */
export const SIGNATURE = new Uint8Array(SIGNATURE_BYTES);

const signatures = new SimSignatures();
const prng = new Prng(1);
/** Four validators and a follower. */
const KEYS = Array.from({ length: 5 }, () => signatures.createKey(prng)).sort(compareBytes);
export const FOLLOWER = 4;
export const COMMITTEE = new Committee(EPOCH, KEYS.slice(0, FOLLOWER));
export const GENESIS = {
  digest: toDigest(prng.bytes(32)),
  time: RUN_EPOCH,
  stateRoot: ZERO_DIGEST,
  validators: COMMITTEE.keys,
};

const keyOf = (id: number): ValidatorKey => must(KEYS[id], "a key");
export const indexOf = (id: number): ValidatorIndex => must(COMMITTEE.indexes[id], "a validator");
/** A specification's time is a number of milliseconds. */
export const timeOf = (time: number): Nanos => Nanos.of(RUN_EPOCH + BigInt(time) * MILLISECOND);

export function transactionOf(number: number): TransactionMetadata {
  const txid = toTxid(new Uint8Array(32).fill(number));
  return { txid, sender: new Uint8Array(1), validUntil: Nanos.of(RUN_EPOCH + 4n * MINUTE), bytes: 100 };
}

export function tipOf(batch: LaneBatch | undefined): Tip {
  return batch === undefined
    ? { seq: Seq.of(0), digest: ZERO_DIGEST }
    : { seq: batch.seq, digest: batchDigest(CHAIN, batch) };
}

export function laneOf(
  id: number,
  contents: readonly { head: Nanos; sightings: readonly Sighting[] }[],
): LaneBatch[] {
  const batches: LaneBatch[] = [];
  for (const it of contents) {
    const { seq, digest: prev } = tipOf(batches.at(-1));
    batches.push({ epoch: EPOCH, lane: keyOf(id), seq: Seq.of(seq + 1), prev, ...it, signature: SIGNATURE });
  }
  return batches;
}

type UntimedInput = Input extends infer I ? (I extends unknown ? Omit<I, "now"> : never) : never;

export interface ReplayOptions {
  readonly rules?: Rules | undefined;
  /** Filters the WAL at a restart, to plant a fault. */
  readonly recover?: ((records: readonly WalRecord[]) => readonly WalRecord[]) | undefined;
}

export class ReplayHost {
  /** Every message that the replica has signed once and stored, in order. */
  readonly signed: Extract<WalRecord, { kind: "sent" }>["message"][] = [];
  /** The blocks that the replica has delivered since it started. */
  delivered: Block[] = [];
  private readonly id: number;
  private readonly params: Params;
  private readonly options: ReplayOptions;
  private readonly records: WalRecord[];
  private replica: Replica | undefined;
  private now = timeOf(10_000);
  private wakeAt = this.now;

  /** `records` are the batches and transactions that the replica starts with. */
  constructor(id: number, params: Partial<Params>, records: readonly WalRecord[], options: ReplayOptions) {
    this.id = id;
    this.params = { ...defaultParams(COMMITTEE.n), ...params };
    this.options = options;
    this.records = [...records];
    this.restart();
  }

  restart(): void {
    const { params, options } = this;
    const signer = signatures.signerOf(keyOf(this.id));
    const { rules = RULES } = options;
    // These specifications have no pings, so no clock would be confirmed.
    const lanes = { ...rules.lanes, trustsClock: () => true };
    this.replica = new Replica({ chain: CHAIN, params, genesis: GENESIS, signer }, { ...rules, lanes });
    this.delivered = [];
    const records = options.recover?.(this.records) ?? [...this.records];
    this.step({
      kind: "start",
      recovered: { records, stateHeight: Height.of(0), admission: ACCEPT_ALL, observeOnly: false },
    });
  }

  receive(message: Message, from = (this.id + 1) % COMMITTEE.n): void {
    this.step({ kind: "message", from: keyOf(from), message: ownMessage(message) });
  }

  submit(transaction: TransactionMetadata, ref: number): void {
    this.step({ kind: "arrived", refs: [ref] });
    this.step({ kind: "checked", bodies: [{ ref, transaction }] });
  }

  /** Advances the clock to the replica's next timer. */
  wake(): void {
    this.now = this.wakeAt;
    this.step({ kind: "tick" });
  }

  private step(first: UntimedInput): void {
    const inputs = [first];
    for (const input of inputs)
      for (const effect of this.replica?.step({ ...input, now: this.now }) ?? [])
        inputs.push(...this.perform(effect));
  }

  private perform(effect: Effect): readonly UntimedInput[] {
    if (effect.kind === "halt") throw new Error(`replica ${this.id} halted: ${effect.diagnosis}`);
    if (effect.kind === "wake") this.wakeAt = effect.at;
    if (effect.kind === "persist") this.records.push(effect.record);
    if (effect.kind === "persist" && effect.record.kind === "sent") this.signed.push(effect.record.message);
    if (effect.kind === "deliver") {
      this.delivered.push(effect.block);
      return [{ kind: "executed", executed: executedOf(effect.block) }];
    }
    if (effect.kind === "speculate") return [{ kind: "speculated", ...speculatedOf(effect.block) }];
    if (effect.kind !== "broadcast") return [];
    // In a specification, any replica whose timer fires may leave its view.
    if (effect.message.kind === "complaint") return echoesOf(effect.message, COMMITTEE.keys);
    // A specification delivers certificates only in steps of their own.
    const message =
      effect.message.kind === "preprepare"
        ? { ...effect.message, parentCertificate: undefined }
        : effect.message;
    return [{ kind: "message", from: keyOf(this.id), message: ownMessage(message) }];
  }
}
