import type { BatchResponse } from "@touchmark/api";
import {
  type Api,
  ApiError,
  createdId,
  op,
  type SignedTransaction,
  Submitter,
  TransactionBuilder,
} from "@touchmark/client";
import { ProofBuilder } from "@touchmark/client/light";
import { Amount, Duration, type Id, must, Nanos, Prng, SECOND, type Signer, toDigest } from "@touchmark/core";
import { nativeHasher } from "@touchmark/core/native";
import { OPS_MAX } from "@touchmark/state";
import { RAISED_BUDGET, TestNetwork } from "../../test/support/network.ts";
import { atTurn } from "../figure.ts";
import { drawSigner } from "../micro/signed.ts";
import { FACTORY_PARAMETERS, FACTORY_PARTICIPANTS } from "./factory-participants.ts";

/** The default number of validators. */
export const NODES = 4;
/** The senders in the genesis. They are enough that none reaches its quota (L-9). */
export const PARTIES = 64;
/** Sender n pays sender 7n + 1. */
export const PAYEE_STRIDE = 7;
const MINTED = 1_000_000;
const RESERVES = Amount.of(1_000_000 * MINTED);
/** The number of batches in flight. */
const CONNECTIONS = 16;
/** The minimum number of batches per connection. The rate is measured over the middle rounds. */
const ROUNDS = 4;
const BATCH_MIN = 16;
/**
 * The number of transactions in flight. Fewer do not saturate the network. Many more would overflow the
 * admission queues and measure overload instead.
 */
const IN_FLIGHT = 1_000;
/** The in-flight counts tried when searching for peak throughput. */
const DEPTHS = [IN_FLIGHT / 4, IN_FLIGHT] as const;
/**
 * The retry delay after a busy response: short enough to keep the queue full, long enough not to waste CPU.
 */
export const BUSY_MS = 200;
const HOUR = 3_600n;
/** Longer than any benchmark. */
const HOLD_HOURS = 24n;
const INTERRUPTIONS = ["SIGINT", "SIGTERM"] as const;
const EXIT_INTERRUPTED = 130;

/** The largest valid machine location. */
const LOCATION = {
  site: "s".repeat(64),
  region: "r".repeat(32),
  tags: Array.from({ length: 16 }, (_, i) => `${i}`.padStart(32, "t")),
};

/** Builds the nth transaction. Consecutive transactions have different senders. */
export type MakeTransaction = (number: number) => SignedTransaction;

/** A proxy between the nodes. */
export interface NetworkProxy {
  /** The port offset at which other nodes reach a node. */
  readonly port: number;
  open(network: TestNetwork, nodes: number): Promise<void>;
}

interface Sender {
  readonly id: Id<"acct">;
  readonly builder: TransactionBuilder;
}

export interface LoadOptions {
  readonly proxy?: NetworkProxy;
  readonly nodes?: number;
  /** Flags for every start of a node. */
  readonly flags?: readonly string[];
  /** Bundles of `touchmark-node`, which are assigned to the validators in turn. */
  readonly programs?: readonly string[];
  /** Runs before any node has started. */
  readonly prepare?: (network: TestNetwork) => Promise<void>;
}

/**
 * A network of validators and a load generator that sends pre-signed transactions to all of them in batches.
 * `--with` also loads this class from earlier commits, so renaming a member that it calls excludes them.
 */
export class Load {
  readonly network: TestNetwork;
  readonly apis: readonly Api[];
  readonly senders: Sender[];
  /** L-99: only transactions with several transfers can exceed the limits of a block. */
  private readonly rebuilders = new WeakMap<SignedTransaction, () => SignedTransaction>();
  /** One machine per party, after `addMachines`. */
  private machines: readonly Id<"mach">[] = [];
  private stopping: Promise<unknown> | undefined;

  private constructor(network: TestNetwork) {
    this.network = network;
    this.senders = network.parties.map((it) => ({ id: this.accountOf(it), builder: this.builderOf(it) }));
    this.apis = network.apis;
  }

  static async start({
    proxy,
    nodes = NODES,
    flags = [],
    programs,
    prepare,
  }: LoadOptions = {}): Promise<Load> {
    const network = await TestNetwork.create({
      validators: nodes,
      flags,
      isTimed: true,
      parties: PARTIES,
      others: FACTORY_PARTICIPANTS,
      parameters: { ...RAISED_BUDGET, ...FACTORY_PARAMETERS },
      peerPortOffset: proxy?.port,
    });
    const load = new Load(network);
    try {
      await prepare?.(network);
      await load.launch(proxy, programs ?? [network.main]);
      return load;
    } catch (error) {
      await load.stop();
      throw error;
    }
  }

  private async launch(proxy: NetworkProxy | undefined, programs: readonly string[]): Promise<void> {
    const { network } = this;
    for (const signal of INTERRUPTIONS) process.on(signal, this.interrupted);
    await proxy?.open(network, this.apis.length);
    for (const node of network.validators) network.startWith(node, { main: atTurn(programs, node) });
    for (const node of network.validators) await network.healthy(node);
    await this.attestReserves();
    await this.fund(this.senders);
  }

  /** Stops the nodes and removes their data. */
  async stop(): Promise<void> {
    this.stopping ??= this.network.stop();
    await this.stopping;
    for (const signal of INTERRUPTIONS) process.off(signal, this.interrupted);
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.stop();
  }

  /** Cleans up processes and directories when the benchmark is interrupted. */
  private readonly interrupted = (): void => {
    void this.stop().finally(() => process.exit(EXIT_INTERRUPTED));
  };

  private async attestReserves(): Promise<void> {
    const until = Nanos.of(BigInt(Date.now()) * 1_000_000n + HOUR * SECOND);
    const digest = toDigest(new Uint8Array(32));
    const attest = op("currency.attest", { currency: "EUR", amount: RESERVES, until, digest });
    await this.submit(this.builderOf(this.network.attestor).build(attest), 0);
  }

  private async fund(senders: readonly Sender[]): Promise<void> {
    const mints = senders.map(({ id: to }) =>
      op("currency.mint", { currency: "EUR", to, amount: Amount.of(MINTED) }),
    );
    await this.submit(this.builderOf(this.network.party(0)).build(...mints), 0);
  }

  /** Registers and funds senders until there are `total`. A genesis holds too few participants. */
  async addSenders(total: number): Promise<void> {
    const registrar = must(this.network.registrars[0], "a registrar");
    const proofs = new ProofBuilder(this.network.genesis.chainId);
    const prng = new Prng(total).fork("senders");
    while (this.senders.length < total) {
      const length = Math.min(OPS_MAX, total - this.senders.length);
      const signers = Array.from({ length }, () => drawSigner(prng, "ed25519"));
      const registrations = signers.map((signer) => {
        const applicant = {
          legalDigest: nativeHasher.sha256(signer.publicKey),
          name: undefined,
          country: "DE",
        };
        const proof = proofs.firstKey(signer, applicant, this.accountOf(registrar));
        return op("participant.register", { ...applicant, key: signer.publicKey, proof });
      });
      const transaction = this.builderOf(registrar).build(...registrations);
      await this.submit(transaction, 0);
      const added = signers.map((signer, at) => ({
        id: createdId("acct", transaction, at),
        builder: this.builderOf(signer),
      }));
      await this.fund(added);
      this.senders.push(...added);
    }
    // Every node must know the new keys before it receives their transactions.
    await Promise.all(this.apis.map((_, node) => this.submit(this.transfer(node), node)));
  }

  private builderOf(signer: Signer): TransactionBuilder {
    const { chainId } = this.network.genesis;
    return new TransactionBuilder({ chainId, signer, validFor: Duration.of(240n * SECOND) });
  }

  private accountOf(signer: Signer) {
    return this.network.genesis.idOf(signer);
  }

  /** A transaction with `ops` transfers. */
  transfer(number: number, ops = 1): SignedTransaction {
    return this.transfersTo(number, new Array(ops).fill(this.payeeOf(number)));
  }

  transfersTo(number: number, payees: readonly Id<"acct">[]): SignedTransaction {
    const transfers = payees.map((to) => op("pay.transfer", { to, currency: "EUR", amount: Amount.of(1) }));
    const signed = atTurn(this.senders, number).builder.build(...transfers);
    if (payees.length > 1) this.rebuilders.set(signed, () => this.transfersTo(number, payees));
    return signed;
  }

  /** A transaction with `ops` holds, each of which adds state entries. */
  holds(number: number, ops: number): SignedTransaction {
    const payee = this.payeeOf(number);
    const until = Nanos.of(BigInt(Date.now()) * 1_000_000n + HOLD_HOURS * HOUR * SECOND);
    const fields = { currency: "EUR", amount: Amount.of(1), releaser: payee, payee, until };
    return this.build(number, op("pay.hold", fields), ops);
  }

  /** Registers one machine per party. */
  async addMachines(): Promise<void> {
    const { chainId } = this.network.genesis;
    const prng = new Prng(1);
    const registrations = this.network.parties.map((party, i) => {
      const machine = drawSigner(prng, "ed25519");
      const proof = new ProofBuilder(chainId).machineKey(machine, this.accountOf(party));
      const identity = { type: "fabricator", model: "Bench", serial: `${i}`, parent: undefined } as const;
      return this.build(
        i,
        op("machine.register", { ...identity, ...LOCATION, key: machine.publicKey, proof }),
        1,
      );
    });
    await this.submitAll(registrations, 0);
    this.machines = registrations.map((it) => createdId("mach", it));
  }

  /** A machine update that is four times the size of a transfer. */
  largeUpdate(number: number): SignedTransaction {
    const machine = must(this.machines[number % PARTIES], "a machine");
    return this.build(number % PARTIES, op("machine.update", { machine, ...LOCATION }), 1);
  }

  private payeeOf(number: number): Id<"acct"> {
    return atTurn(this.senders, PAYEE_STRIDE * number + 1).id;
  }

  private build(number: number, operation: ReturnType<typeof op>, ops: number): SignedTransaction {
    const operations = Array.from({ length: ops }, () => operation);
    return atTurn(this.senders, number).builder.build(...operations);
  }

  /** Rotates through the nodes. */
  apiOf(turn: number): Api {
    return must(this.apis[turn % this.apis.length], "an API");
  }

  /** Submits a transaction. Returns the milliseconds until it is final. */
  async submit(transaction: SignedTransaction, turn: number): Promise<number> {
    const api = this.apiOf(turn);
    const startedAt = performance.now();
    const { kind } = await new Submitter({ apis: [api] }).submit(transaction);
    if (kind !== "ok") throw new Error(`a payment ended with status ${kind}`);
    return performance.now() - startedAt;
  }

  /** Submits a transaction in one request, which returns when it is final. */
  async submitOne(transaction: SignedTransaction, turn: number): Promise<void> {
    const { status } = await this.apiOf(turn).submit(transaction, { wait: "final" });
    if (status !== "ok") throw new Error(`a payment ended with status ${status}`);
  }

  /**
   * Measures finalized transactions per second with a fixed number in flight. Ramp-up and ramp-down are
   * excluded.
   */
  async sustain(
    count: number,
    make: MakeTransaction = (number) => this.transfer(number),
    inFlight: number = IN_FLIGHT,
  ): Promise<number> {
    const size = Math.max(BATCH_MIN, Math.ceil(Math.min(inFlight, count / ROUNDS) / CONNECTIONS));
    const batches = Array.from({ length: Math.ceil(count / size) }, (_, batch) =>
      Array.from({ length: Math.min(size, count - batch * size) }, (_unused, i) => make(batch * size + i)),
    );
    const finishTimes = [performance.now()];
    let next = 0;
    const send = async (): Promise<void> => {
      for (let at = next++; at < batches.length; at = next++) {
        await this.submitAll(must(batches[at], "a batch"), at);
        finishTimes.push(performance.now());
      }
    };
    await Promise.all(Array.from({ length: CONNECTIONS }, send));
    // Measure over whole rounds, because the connections' batches often finish together.
    const rounds = Math.floor(batches.length / CONNECTIONS);
    const [from, to] = rounds < ROUNDS ? [0, batches.length] : [CONNECTIONS, (rounds - 1) * CONNECTIONS];
    const ms = must(finishTimes[to], "the end time") - must(finishTimes[from], "the start time");
    return (Math.min(count, size * (to - from)) * 1_000) / ms;
  }

  /** Finds the peak throughput and its in-flight count, sending `count` transactions per attempt. */
  async findPeak(
    count: number,
    make?: MakeTransaction,
  ): Promise<{ readonly rate: number; readonly depth: number }> {
    let best = { rate: 0, depth: 0 };
    // Skip depths at which a connection would have fewer than ROUNDS batches.
    for (const depth of DEPTHS.filter((it, i) => i === 0 || it <= count / ROUNDS)) {
      const rate = await this.sustain(count, make, depth);
      if (rate > best.rate) best = { rate, depth };
    }
    return best;
  }

  /** Submits transactions and waits until all are final. */
  submitAll(transactions: readonly SignedTransaction[], turn: number): Promise<void> {
    return sendAll(this.apiOf(turn), transactions, (it) => this.rebuilders.get(it)?.());
  }
}

/** Resends the transactions that the node rejected as busy. */
export async function sendAll(
  api: Api,
  all: readonly SignedTransaction[],
  signAgain?: (refused: SignedTransaction) => SignedTransaction | undefined,
): Promise<void> {
  let pending = all;
  for (;;) {
    const transactions = await submitBatch(api, pending);
    pending = pending.flatMap((it, i) => {
      const code = transactions[i]?.failure?.code;
      if (code === undefined) return transactions[i]?.status === "ok" ? [] : [it];
      const next = code === "BLOCK_FULL" ? signAgain?.(it) : undefined;
      if (next === undefined) throw new Error(`a transaction failed: ${code}`);
      return [next];
    });
    if (pending.length === 0) return;
    await new Promise((resolve) => setTimeout(resolve, BUSY_MS));
  }
}

/** Returns no results if the node rejected the whole batch as busy. */
async function submitBatch(
  api: Api,
  batch: readonly SignedTransaction[],
): Promise<BatchResponse["transactions"]> {
  try {
    return (await api.batch(batch, { wait: "final" })).transactions;
  } catch (error) {
    if (error instanceof ApiError && error.isRetryable) return [];
    throw error;
  }
}
