import {
  Api,
  ApiProblem,
  type BatchAnswer,
  op,
  type SignedTransaction,
  Statements,
  Submitter,
  TransactionBuilder,
} from "@touchmark/client";
import { Amount, deriveId, type Id, must, Nanos, Prng, SECOND, type Signer, toDigest } from "@touchmark/core";
import { nativeHasher } from "@touchmark/core/native";
import { Network } from "../../test/support/network.ts";
import { claimPorts } from "../../test/support/ports.ts";
import { drawSigner } from "../micro/signed.ts";
import { cpuSeconds } from "../verifying.ts";

export const NODES = 4;
/** Enough that no quota is reached (L-9). */
export const PARTIES = 64;
const MINTED = 1_000_000;
/** So many batches are on their way at once. */
const SENDERS = 16;
/** Each sender has so many at least: a rate is taken of the middle ones. */
const ROUNDS = 4;
const BATCH_LEAST = 16;
/**
 * And so many transactions. Fewer don't fill the network; of many more most wait at its doors, and are refused and sent
 * again: that is what it does beyond its most.
 */
const UNDER_WAY = 1_000;
/** With so many the most is looked for. */
const DEPTHS = [UNDER_WAY / 4, UNDER_WAY] as const;
/** Who is told that a node is busy comes back after so long: before its door is empty, and not so often that the most suffers. */
const BUSY_MS = 200;
const HOUR = 3_600n;
/** Longer than a bench takes. */
const HOLD_HOURS = 24n;
const INTERRUPTIONS = ["SIGINT", "SIGTERM"] as const;
const EXIT_INTERRUPTED = 130;

/** The most that is said of where a machine stands. */
const PLACE = {
  site: "s".repeat(64),
  region: "r".repeat(32),
  tags: Array.from({ length: 16 }, (_, i) => `${i}`.padStart(32, "t")),
};

/** The transaction whose turn it is: nobody sends two in a row. */
export type Make = (number: number) => SignedTransaction;

/** Who stands between the nodes. */
export interface Between {
  /** Of a node's ports, counted from its first, the one at which the others reach it. */
  readonly port: number;
  open(network: Network): Promise<void>;
}

/** Four validators, and payments that are signed before and sent in batches through all of them. */
export class Load {
  readonly network: Network;
  readonly apis: readonly Api[];
  /** Processor time of this program while the last `sustain` sent and waited: on a small machine it takes from the nodes. */
  sendingSeconds = 0;
  private readonly builders: readonly TransactionBuilder[];
  /** One of each party, once there are some. */
  private machines: readonly Id<"mach">[] = [];
  private stopping: Promise<unknown> | undefined;

  private constructor(network: Network, nodes: number) {
    this.network = network;
    const { chainId } = network.genesis;
    const validFor = Nanos.of(240n * SECOND);
    this.builders = network.parties.map((signer) => new TransactionBuilder({ chainId, signer, validFor }));
    this.apis = Array.from({ length: nodes }, (_, i) => new Api({ url: network.urlOf(i) }));
  }

  static async begin({ between, nodes = NODES }: { between?: Between; nodes?: number } = {}): Promise<Load> {
    const load = new Load(new Network(nodes, PARTIES, await claimPorts()), nodes);
    try {
      await load.start(between);
      return load;
    } catch (error) {
      await load.stop();
      throw error;
    }
  }

  private async start(between: Between | undefined): Promise<void> {
    const { network } = this;
    for (const signal of INTERRUPTIONS) process.on(signal, this.interrupted);
    await network.init(between?.port);
    await between?.open(network);
    for (let i = 0; i < this.apis.length; i++) network.start(i);
    for (let i = 0; i < this.apis.length; i++) await network.healthy(i);
    await this.mint();
  }

  /** Ends the nodes, and removes what they wrote. */
  async stop(): Promise<void> {
    this.stopping ??= this.network.stop();
    await this.stopping;
    for (const signal of INTERRUPTIONS) process.off(signal, this.interrupted);
  }

  /** Whoever ends a bench in its middle finds neither processes nor folders of it. */
  private readonly interrupted = (): void => {
    void this.stop().finally(() => process.exit(EXIT_INTERRUPTED));
  };

  private async mint(): Promise<void> {
    const { network } = this;
    const amount = Amount.of(MINTED * PARTIES);
    const until = Nanos.of(BigInt(Date.now()) * 1_000_000n + HOUR * SECOND);
    const digest = toDigest(new Uint8Array(32));
    const attest = op("currency.attest", { currency: "EUR", amount, until, digest });
    const { chainId } = network.genesis;
    await this.end(new TransactionBuilder({ chainId, signer: network.attestor }).build(attest), 0);
    const mints = network.parties.map((signer) =>
      op("currency.mint", { currency: "EUR", to: this.accountOf(signer), amount: Amount.of(MINTED) }),
    );
    await this.end(must(this.builders[0], "the issuer").build(...mints), 0);
  }

  private accountOf(signer: Signer) {
    return this.network.genesis.idOf(signer);
  }

  /** Of so many payments at once. */
  transfer(number: number, ops = 1): SignedTransaction {
    const to = this.partyAfter(number);
    return this.build(number, op("pay.transfer", { to, currency: "EUR", amount: Amount.of(1) }), ops);
  }

  /** So much money that is put aside for somebody, each a thing of its own in the state. */
  holds(number: number, ops: number): SignedTransaction {
    const payee = this.partyAfter(number);
    const until = Nanos.of(BigInt(Date.now()) * 1_000_000n + HOLD_HOURS * HOUR * SECOND);
    const fields = { currency: "EUR", amount: Amount.of(1), releaser: payee, payee, until };
    return this.build(number, op("pay.hold", fields), ops);
  }

  /** Each party has one from now on. */
  async addMachines(): Promise<void> {
    const { chainId } = this.network.genesis;
    const prng = new Prng(1);
    const registrations = this.network.parties.map((party, i) => {
      const machine = drawSigner(prng, "ed25519");
      const proof = new Statements(chainId).machineKey(machine, this.accountOf(party));
      const made = { type: "fabricator", model: "Bench", serial: `${i}`, parent: undefined } as const;
      return this.build(i, op("machine.register", { ...made, ...PLACE, key: machine.publicKey, proof }), 1);
    });
    await this.endAll(registrations, 0);
    this.machines = registrations.map(({ txid }) => deriveId(nativeHasher, "mach", txid, 0, 0));
  }

  /** A party says where its machine stands, at length: for each byte of a payment there are four. */
  place(number: number): SignedTransaction {
    const machine = must(this.machines[number % PARTIES], "a machine");
    return this.build(number, op("machine.update", { machine, ...PLACE }), 1);
  }

  private partyAfter(number: number) {
    return this.accountOf(must(this.network.parties[(number + 1) % PARTIES], "a party"));
  }

  private build(number: number, operation: ReturnType<typeof op>, ops: number): SignedTransaction {
    const operations = Array.from({ length: ops }, () => operation);
    return must(this.builders[number % PARTIES], "a builder").build(...operations);
  }

  /** Of the node whose turn it is. */
  apiOf(turn: number): Api {
    return must(this.apis[turn % this.apis.length], "an API");
  }

  /** Milliseconds until it is final. */
  async end(transaction: SignedTransaction, turn: number): Promise<number> {
    const api = this.apiOf(turn);
    const startedAt = performance.now();
    const { kind } = await new Submitter({ apis: [api] }).submit(transaction);
    if (kind !== "ok") throw new Error(`a payment ended as ${kind}`);
    return performance.now() - startedAt;
  }

  /** Transactions a second that become final while as many as may are on their way: neither the beginning nor the end counts. */
  async sustain(
    count: number,
    make: Make = (number) => this.transfer(number),
    underWay: number = UNDER_WAY,
  ): Promise<number> {
    const size = Math.max(BATCH_LEAST, Math.ceil(Math.min(underWay, count / ROUNDS) / SENDERS));
    const batches = Array.from({ length: Math.ceil(count / size) }, (_, batch) =>
      Array.from({ length: Math.min(size, count - batch * size) }, (_unused, i) => make(batch * size + i)),
    );
    const ends = [performance.now()];
    const before = cpuSeconds();
    let next = 0;
    const send = async (): Promise<void> => {
      for (let at = next++; at < batches.length; at = next++) {
        await this.endAll(must(batches[at], "a batch"), at);
        ends.push(performance.now());
      }
    };
    await Promise.all(Array.from({ length: SENDERS }, send));
    this.sendingSeconds = cpuSeconds() - before;
    // Whole rounds of all senders: their batches often end together.
    const rounds = Math.floor(batches.length / SENDERS);
    const [from, to] = rounds < ROUNDS ? [0, batches.length] : [SENDERS, (rounds - 1) * SENDERS];
    const ms = must(ends[to], "an end") - must(ends[from], "an end before");
    return (Math.min(count, size * (to - from)) * 1_000) / ms;
  }

  /** The most that the network does, and how many are on their way for it: of so many sent for each try. */
  async most(count: number, make?: Make): Promise<{ readonly rate: number; readonly depth: number }> {
    let best = { rate: 0, depth: 0 };
    // No more than leave each sender its rounds.
    for (const depth of DEPTHS.filter((it, i) => i === 0 || it <= count / ROUNDS)) {
      const rate = await this.sustain(count, make, depth);
      if (rate > best.rate) best = { rate, depth };
    }
    return best;
  }

  /** Until all of them are final. */
  endAll(transactions: readonly SignedTransaction[], turn: number): Promise<void> {
    return this.sendAll(this.apiOf(turn), transactions);
  }

  /** What a node was too busy for is sent again. */
  private async sendAll(api: Api, all: readonly SignedTransaction[]): Promise<void> {
    let left = all;
    for (;;) {
      const transactions = await answersOf(api, left);
      const codes = transactions.flatMap((it) => it.failure?.code ?? []);
      if (codes.length > 0) throw new Error(`a transaction failed: ${codes[0]}`);
      left = left.filter((_, i) => transactions[i]?.status !== "ok");
      if (left.length === 0) return;
      await new Promise((resolve) => setTimeout(resolve, BUSY_MS));
    }
  }
}

/** None where the node was too busy for the batch as a whole. */
async function answersOf(
  api: Api,
  batch: readonly SignedTransaction[],
): Promise<BatchAnswer["transactions"]> {
  try {
    return (await api.batch(batch, { wait: "final" })).transactions;
  } catch (error) {
    if (error instanceof ApiProblem && error.isPassing) return [];
    throw error;
  }
}
