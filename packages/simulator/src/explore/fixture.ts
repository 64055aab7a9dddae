import {
  type Chain,
  Committee,
  type Cut,
  type DigestSigner,
  defaultParams,
  type Genesis,
  type Input,
  type LaneBatch,
  type Message,
  MessageVerifier,
  ownMessage,
  type Params,
  Replica,
  type ReplicaConfig,
  type Rules,
  type TransactionMetadata,
  type ValidatorKey,
} from "@touchmark/consensus";
import {
  bytesToKey,
  compareBytes,
  type Digest,
  Duration,
  Epoch,
  Height,
  MILLISECOND,
  MINUTE,
  must,
  Nanos,
  Prng,
  toDigest,
  toTxid,
} from "@touchmark/core";
import {
  CORRECT_HOST,
  type HostBehaviour,
  type PlantedFault,
  rulesWith,
} from "../planted-faults/planted-faults.ts";
import { SimSignatures, simHasher } from "../world/crypto.ts";
import { inLeaderOrder } from "../world/leader-order.ts";
import { RUN_EPOCH } from "../world/time.ts";
import { CommitteeWithQuorum } from "../world/world.ts";
import { ACCEPT_ALL, InstantHost } from "./instant-host.ts";

/** The smallest cluster that tolerates a fault. Each further replica multiplies the state space. */
export const CLUSTER_SIZE = 4;
const ROOT_BYTES = 32;
const TRANSACTIONS = 2;
/** Batch interval in minutes, long enough that no heartbeat is sent. All batches are created up front. */
const BATCH_INTERVAL_MINUTES = 60n;

/**
 * The state from which the model checker starts every run: keys, parameters, transactions and batches.
 *
 * Replicas 1 to 3 sight two transactions and broadcast their batches. Replica 0, the first leader, proposes
 * before it has created all of its own batches. A later leader has every batch, so it proposes a different
 * cut unless the view change forbids that. If a buggy view change loses a certificate, the two cuts conflict.
 */
export class Fixture {
  readonly chain: Chain = { chainId: "exploration", hasher: simHasher };
  readonly params: Params;
  readonly genesis: Genesis;
  readonly keys: readonly ValidatorKey[];
  readonly committee: Committee;
  readonly verifier: MessageVerifier;
  readonly hostBehaviour: HostBehaviour;
  /** The inputs that each replica receives before the exploration starts. */
  readonly initialInputs: readonly (readonly Input[])[];
  /** All batches, by lane. */
  readonly batches: readonly (readonly LaneBatch[])[];
  readonly heights: number;
  /** The time at which the exploration starts. */
  readonly startTime: Nanos;
  private readonly rules: Rules;
  private readonly signatures = new SimSignatures();

  constructor(heights: number, plantedFault: PlantedFault | undefined, rules?: Rules) {
    const prng = new Prng(1);
    const keys = Array.from({ length: CLUSTER_SIZE }, () => this.signatures.createKey(prng)).sort(
      compareBytes,
    );
    this.rules = rulesWith(plantedFault, rules);
    this.keys = inLeaderOrder(keys, this.rules.election);
    this.hostBehaviour = { ...CORRECT_HOST, ...plantedFault?.hostBehaviour };

    const digest = toDigest(prng.bytes(ROOT_BYTES));
    const stateRoot = toDigest(prng.bytes(ROOT_BYTES));
    this.genesis = { digest, time: RUN_EPOCH, stateRoot, validators: keys };
    this.params = {
      ...defaultParams(CLUSTER_SIZE),
      window: 2,
      batchInterval: Duration.of(BATCH_INTERVAL_MINUTES * MINUTE),
      batchingDelay: Duration.of(0n),
      // One batch per sighting gives each lane several tips to choose from.
      batchSightingsMax: 1,
      // The two transactions fill either one block or two.
      blockTransactionsMax: heights === 1 ? TRANSACTIONS : 1,
    };

    const correctCommittee = new Committee(Epoch.of(0), keys);
    this.committee = new CommitteeWithQuorum(
      Epoch.of(0),
      keys,
      this.rules.election,
      this.hostBehaviour.quorum(correctCommittee),
    );
    this.verifier = new MessageVerifier(this.chain, () => this.committee, this.signatures);
    this.heights = heights;

    const transactionInputs = this.transactionInputs(prng);
    const start: Input = {
      now: this.at(0n),
      kind: "start",
      recovered: { records: [], observeOnly: false, stateHeight: Height.of(0), admission: ACCEPT_ALL },
    };
    const followers = this.keys.map((_, index) => {
      return index === 0 ? [] : batchesOf(this, index, [start, ...transactionInputs(1n)]);
    });
    const leaderInputs = [start, ...this.batchInputs(followers.flat(), 2n), ...transactionInputs(3n)];
    this.batches = [batchesOf(this, 0, leaderInputs), ...followers.slice(1)];

    this.initialInputs = this.keys.map((_, index) => {
      if (index === 0) return leaderInputs;
      const others = this.batches.filter((_batches, lane) => lane !== index);
      return [start, ...transactionInputs(1n), ...this.batchInputs(others.flat(), 4n)];
    });
    this.startTime = this.at(10n);
  }

  key(index: number): ValidatorKey {
    return must(this.keys[index], "the key of a replica");
  }

  /** The replica that leads a view. */
  leaderOf(view: number): number {
    return this.indexOf(this.committee.keyOf(this.committee.leaderOf(view)));
  }

  signerOf(index: number): DigestSigner {
    return this.signatures.signerOf(this.key(index));
  }

  create(index: number): Replica {
    const { chain, params, genesis } = this;
    const config: ReplicaConfig = { chain, params, genesis, signer: this.signerOf(index) };
    const { rules } = this;
    // The explored schedules contain no pings, so no clock would be confirmed.
    return new Replica(config, { ...rules, lanes: { ...rules.lanes, trustsClock: () => true } });
  }

  /** The cut of height 2 that extends `parent` with the same tips. */
  childCut(parent: Cut, digest: Digest): Cut {
    const heads = this.batches.map((lane) => must(lane.at(-1), "a batch").head);
    const horizon = heads.reduce((a, b) => (a < b ? a : b));
    return { height: Height.of(parent.height + 1), parent: digest, horizon, tips: parent.tips };
  }

  private at(milliseconds: bigint): Nanos {
    return Nanos.of(this.genesis.time + milliseconds * MILLISECOND);
  }

  indexOf(key: Uint8Array): number {
    const name = bytesToKey(key);
    return this.keys.findIndex((it) => bytesToKey(it) === name);
  }

  private batchInputs(batches: readonly LaneBatch[], milliseconds: bigint): readonly Input[] {
    return batches.map((batch) => {
      const message: Message = { kind: "batch", batch };
      return { now: this.at(milliseconds), kind: "message", from: batch.lane, message: ownMessage(message) };
    });
  }

  /**
   * Builds the inputs in which both transactions arrive and are then verified in reverse order. A lane
   * records sightings in arrival order, so the second transaction waits for the first. Both are then sighted
   * in one step, and the leader cannot propose the first alone.
   */
  private transactionInputs(prng: Prng): (milliseconds: bigint) => readonly Input[] {
    const transactions = Array.from({ length: TRANSACTIONS }, (): TransactionMetadata => {
      const txid = toTxid(prng.bytes(ROOT_BYTES));
      const validUntil = Nanos.of(this.genesis.time + 4n * MINUTE);
      return { txid, sender: new Uint8Array(0), validUntil, bytes: 100 };
    });
    return (milliseconds) => {
      const now = this.at(milliseconds);
      const arrived = transactions.map((_, ref): Input => ({ now, kind: "arrived", refs: [ref] }));
      const checked = transactions.map(
        (transaction, ref): Input => ({ now, kind: "checked", bodies: [{ ref, transaction }] }),
      );
      return [...arrived, ...checked.reverse()];
    };
  }
}

function batchesOf(fixture: Fixture, index: number, inputs: readonly Input[]): readonly LaneBatch[] {
  const host = new InstantHost(fixture, index);
  return inputs.flatMap((input) =>
    host
      .step(input)
      .flatMap((it) => (it.kind === "sent" && it.message.kind === "batch" ? [it.message.batch] : [])),
  );
}
