import { Api, type Op, op, type SignedTransaction, Submitter, TransactionBuilder } from "@touchmark/client";
import { isValidatorKey } from "@touchmark/consensus";
import {
  Amount,
  bytesToHex,
  Duration,
  must,
  Nanos,
  SECOND,
  type Signer,
  toDigest,
  toId,
} from "@touchmark/core";
import type { PeerAddress } from "@touchmark/node";
import { TestNetwork } from "../support/network.ts";
import { claimPorts } from "../support/ports.ts";
import { itemAt } from "./load.ts";

const VALID_FOR = Duration.of(200n * SECOND);
const TIMEOUT_MS = 120_000;
const MINTED = Amount.of(1_000_000);
const PORTS_PER_NODE = 10;

export function range(from: number, count: number): readonly number[] {
  return Array.from({ length: count }, (_, i) => from + i);
}

const pause = (ms: number) => new Promise((resolve) => setTimeout(resolve, ms));

export async function until(what: string, condition: () => Promise<boolean>): Promise<void> {
  const deadline = Date.now() + TIMEOUT_MS;
  while (!(await condition().catch(() => false))) {
    if (Date.now() > deadline) throw new Error(`timed out waiting for ${what}`);
    await pause(250);
  }
}

export interface GossipNetworkOptions {
  readonly validators: number;
  readonly followers: number;
  /** The number of followers that connect to the validators. */
  readonly bridges: number;
  /** Permitted keys other than the followers'. */
  readonly otherKeys?: readonly Uint8Array[];
}

/**
 * Validators, bridges, and further followers that never dial a validator. Each of those is configured with
 * only one earlier follower, and must discover the rest. Only the validators list the followers' keys.
 */
export class GossipNetwork {
  readonly network: TestNetwork;
  readonly validators: readonly number[];
  readonly followers: readonly number[];
  readonly bridges: readonly number[];
  private readonly allowed: string;
  private readonly builders = new Map<Signer, TransactionBuilder>();

  private constructor(portBase: number, options: GossipNetworkOptions) {
    const network = new TestNetwork(options.validators, 2, portBase);
    this.network = network;
    this.validators = range(0, options.validators);
    this.followers = range(options.validators, options.followers);
    this.bridges = this.followers.slice(0, options.bridges);
    for (const i of this.followers) network.addHome(`${network.directory}/node-${i}`);
    const keys = [...this.followers.map((i) => network.signerOf(i).publicKey), ...(options.otherKeys ?? [])];
    this.allowed = keys.map(bytesToHex).join();
  }

  static async create(options: GossipNetworkOptions): Promise<GossipNetwork> {
    const portBase = await claimPorts(PORTS_PER_NODE * (options.validators + options.followers));
    const created = new GossipNetwork(portBase, options);
    const { validators, followers, bridges, network } = created;
    const init = (i: number) => {
      const isDirect = validators.includes(i) || bridges.includes(i);
      const parent = validators.length + Math.floor(followers.indexOf(i) / bridges.length) - 1;
      return network.initNode(i, { peers: isDirect ? validators.filter((it) => it !== i) : [parent] });
    };
    await Promise.all([...validators, ...followers].map(init));
    return created;
  }

  async start(nodes: readonly number[], ...flags: readonly string[]): Promise<void> {
    for (const i of nodes) {
      const role = this.validators.includes(i)
        ? ["--p2p-allowed-followers", this.allowed]
        : ["--p2p-dial-validators", `${this.bridges.includes(i)}`];
      this.network.start(i, "--index-enabled", "false", ...role, ...flags);
    }
    for (const i of nodes) await this.network.healthy(i);
  }

  api(i: number): Api {
    return new Api({ url: this.network.urlOf(i) });
  }

  keyOf(i: number): string {
    return bytesToHex(this.network.signerOf(i).publicKey);
  }

  addressOf(i: number): PeerAddress {
    const key = this.network.signerOf(i).publicKey;
    const addresses = [`/ip4/127.0.0.1/tcp/${this.network.portOf(i) + 1}`];
    return { key: must(isValidatorKey(key) ? key : undefined, "a validator key"), addresses };
  }

  async heightOf(i: number): Promise<number> {
    return (await this.api(i).status()).finalHeight;
  }

  async isReady(i: number): Promise<boolean> {
    return (await fetch(`http://127.0.0.1:${this.network.portOf(i) + 3}/ready`)).ok;
  }

  /** The sum of the series whose name and labels match. */
  async metric(i: number, series: RegExp): Promise<number> {
    const lines = (await this.network.metricsOf(i)).split("\n").filter((it) => series.test(it));
    return lines.reduce((sum, it) => sum + (it.startsWith("#") ? 0 : Number(it.split(" ").at(-1))), 0);
  }

  sign(signer: Signer, operation: Op): SignedTransaction {
    const { chainId } = this.network.genesis;
    const builder =
      this.builders.get(signer) ?? new TransactionBuilder({ chainId, signer, validFor: VALID_FOR });
    this.builders.set(signer, builder);
    return builder.build(operation);
  }

  payment(): SignedTransaction {
    const { parties, genesis } = this.network;
    const to = genesis.idOf(itemAt(parties, 1));
    return this.sign(itemAt(parties, 0), op("pay.transfer", { to, currency: "EUR", amount: Amount.of(1) }));
  }

  /** Submits to one node only, and waits until that node reports the outcome. */
  async submit(i: number, transaction = this.payment()): Promise<string> {
    return (await new Submitter({ apis: [this.api(i)] }).submit(transaction, { timeoutMs: TIMEOUT_MS })).kind;
  }

  async mint(): Promise<void> {
    const { attestor, parties, genesis } = this.network;
    const issuer = itemAt(parties, 0);
    const validUntil = Nanos.of(BigInt(Date.now()) * 1_000_000n + 3_600n * SECOND);
    const digest = toDigest(new Uint8Array(32).fill(7));
    const money = { currency: "EUR", amount: MINTED } as const;
    await this.submit(0, this.sign(attestor, op("currency.attest", { ...money, until: validUntil, digest })));
    await this.submit(0, this.sign(issuer, op("currency.mint", { ...money, to: genesis.idOf(issuer) })));
  }

  async removeValidator(i: number): Promise<void> {
    const { registrars, genesis } = this.network;
    const action = { kind: "validator.remove", participant: genesis.idOf(itemAt(registrars, i)) } as const;
    const closesAt = Nanos.of(BigInt(Date.now()) * 1_000_000n + 3_600n * SECOND);
    const opening = this.sign(itemAt(registrars, 0), op("proposal.open", { action, closesAt }));
    await this.submit(0, opening);
    const { events } = await this.api(0).transaction(opening.txid);
    const id = events.find((it) => it.kind === "proposal.opened")?.["proposal"];
    const proposal = toId("prop", must(id instanceof Uint8Array ? id : undefined, "the proposal id"));
    // The votes after the deciding one fail, which does no harm.
    for (const voter of this.validators)
      await this.submit(
        0,
        this.sign(itemAt(registrars, voter), op("proposal.vote", { proposal, approves: true })),
      );
  }

  /** Waits until the nodes have the validator's current block, and returns their distinct state roots. */
  async rootsAtHead(nodes: readonly number[]): Promise<ReadonlySet<string>> {
    const { finalHeight } = await this.api(0).status();
    for (const i of nodes)
      await until(
        `node ${i} to reach height ${finalHeight}`,
        async () => (await this.heightOf(i)) >= finalHeight,
      );
    const blocks = await Promise.all([0, ...nodes].map((i) => this.api(i).block(finalHeight)));
    return new Set(blocks.map((it) => bytesToHex(it.stateRoot)));
  }
}
