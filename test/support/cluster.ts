import type { BlockResponse } from "@touchmark/api";
import { Api, op, type SignedTransaction, Submitter, TransactionBuilder } from "@touchmark/client";
import {
  Amount,
  bytesToHex,
  Duration,
  Height,
  must,
  Nanos,
  SECOND,
  type Signer,
  toDigest,
} from "@touchmark/core";
import type { Op } from "@touchmark/state";
import { expect } from "vitest";
import { TestNetwork } from "./network.ts";
import { claimPorts } from "./ports.ts";

export const NODES = 4;
export const PARTIES = 4;
/** Long enough that transactions do not expire on a slow host. The ledger allows at most 240 s. */
const VALID_FOR = Duration.of(200n * SECOND);
const TIMEOUT_MS = 240_000;
const POLL_INTERVAL_MS = 100;
const MINTED = 100_000;

/** The txids in hex of a block, given its first page. */
async function txidsOf(api: Api, { height, transactions, next }: BlockResponse): Promise<readonly string[]> {
  const rest = next === undefined ? [] : await txidsOf(api, await api.block(height, { from: next }));
  return [...transactions.map((it) => bytesToHex(it.txid)), ...rest];
}

/** A running four-validator network, with helpers that act as its clients. */
export class Cluster {
  private static readonly running: Cluster[] = [];
  readonly network: TestNetwork;
  /** The APIs of the validators in the genesis. */
  readonly apis: readonly Api[];
  private readonly builders = new Map<Signer, TransactionBuilder>();

  protected constructor(network: TestNetwork) {
    Cluster.running.push(this);
    this.network = network;
    this.apis = network.validatorKeys.map((_, i) => new Api({ url: network.urlOf(i) }));
  }

  /** Initialises the nodes' homes without starting them. */
  static async create(): Promise<Cluster> {
    const network = new TestNetwork(NODES, PARTIES, await claimPorts());
    const cluster = new Cluster(network);
    await network.init();
    return cluster;
  }

  /** The flags are passed to the `start` command of every node. */
  static async start(...flags: readonly string[]): Promise<Cluster> {
    const cluster = await Cluster.create();
    const { network } = cluster;
    for (let i = 0; i < NODES; i++) network.start(i, ...flags);
    for (let i = 0; i < NODES; i++) await network.healthy(i);
    return cluster;
  }

  /** Stops every cluster that was started in this test file. */
  static async stopAll(): Promise<void> {
    for (const { network } of Cluster.running.splice(0)) await network.stop();
  }

  private builderOf(signer: Signer): TransactionBuilder {
    const cached = this.builders.get(signer);
    const builder =
      cached ??
      new TransactionBuilder({ chainId: this.network.genesis.chainId, signer, validFor: VALID_FOR });
    this.builders.set(signer, builder);
    return builder;
  }

  party(i: number): Signer {
    return must(this.network.parties[i], "party");
  }

  async submit(transaction: SignedTransaction, node: number): Promise<string> {
    return await this.submitTo(must(this.apis[node], "api"), transaction);
  }

  async submitTo(api: Api, transaction: SignedTransaction): Promise<string> {
    const outcome = await new Submitter({ apis: [api] }).submit(transaction, { timeoutMs: TIMEOUT_MS });
    return outcome.kind;
  }

  sign(signer: Signer, operation: Op): SignedTransaction {
    return this.builderOf(signer).build(operation);
  }

  send(signer: Signer, operation: Op, node: number): Promise<string> {
    return this.submit(this.sign(signer, operation), node);
  }

  /** Submits to the given node first and fails over to the others. */
  async submitWithFailover(transaction: SignedTransaction, first: number): Promise<string> {
    const apis = this.apis.map((_, i) => must(this.apis[(first + i) % this.apis.length], "api"));
    const outcome = await new Submitter({ apis }).submit(transaction, { timeoutMs: TIMEOUT_MS });
    return outcome.kind;
  }

  /** Gives every party a starting balance. */
  async mint(): Promise<void> {
    const until = Nanos.of(BigInt(Date.now()) * 1_000_000n + 3_600n * SECOND);
    const digest = toDigest(new Uint8Array(32).fill(7));
    const amount = Amount.of(MINTED * PARTIES);
    const attest = op("currency.attest", { currency: "EUR", amount, until, digest });
    expect(await this.submit(this.builderOf(this.network.attestor).build(attest), 0)).toBe("ok");
    const mints = this.network.parties.map((signer) =>
      op("currency.mint", {
        currency: "EUR",
        to: this.network.genesis.idOf(signer),
        amount: Amount.of(MINTED),
      }),
    );
    expect(await this.submit(this.builderOf(this.party(0)).build(...mints), 0)).toBe("ok");
  }

  payment(from: number, to: number, amount: number): SignedTransaction {
    const account = this.network.genesis.idOf(this.party(to));
    const pay = op("pay.transfer", { to: account, currency: "EUR", amount: Amount.of(amount) });
    return this.builderOf(this.party(from)).build(pay);
  }

  /** The free balance of each party, as reported by one node. */
  balancesAt(node: number): Promise<readonly number[]> {
    return this.balancesOf(must(this.apis[node], "api"));
  }

  private async balancesOf(api: Api): Promise<readonly number[]> {
    const all = await Promise.all(
      this.network.parties.map((signer) => api.balances(this.network.genesis.idOf(signer))),
    );
    return all.map(({ items }) => items[0]?.balance.free ?? 0);
  }

  async until(what: string, condition: () => boolean | Promise<boolean>): Promise<void> {
    const deadline = Date.now() + TIMEOUT_MS;
    while (!(await Promise.resolve(condition()).catch(() => false))) {
      if (Date.now() > deadline) throw new Error(`timed out waiting for ${what}`);
      await new Promise((resolve) => setTimeout(resolve, POLL_INTERVAL_MS));
    }
  }

  /** Checks that all nodes agree on every final block and on all balances. Returns the chain's txids in hex. */
  async expectOneChain(apis: readonly Api[] = this.apis): Promise<readonly string[]> {
    const txids: string[] = [];
    const finalHeights = async () =>
      (await Promise.all(apis.map((it) => it.status()))).map((it) => it.finalHeight);
    await this.until("equal heights", async () => new Set(await finalHeights()).size === 1);
    const height = must((await finalHeights())[0], "height");
    for (let h = 1; h <= height; h++) {
      const blocks = await Promise.all(apis.map((it) => it.block(Height.of(h))));
      const summaries = blocks.map(({ blockHash, stateRoot, transactions }) =>
        [
          bytesToHex(blockHash),
          bytesToHex(stateRoot),
          ...transactions.map((it) => bytesToHex(it.txid)),
        ].join(),
      );
      expect(new Set(summaries).size).toBe(1);
      txids.push(...(await txidsOf(must(apis[0], "api"), must(blocks[0], "a block"))));
    }
    const balances = await Promise.all(apis.map((api) => this.balancesOf(api)));
    for (const it of balances) expect(it).toEqual(balances[0]);
    expect(balances[0]?.reduce((sum, it) => sum + it, 0)).toBe(MINTED * PARTIES);
    return txids;
  }
}
