/** The clients that run during the faults, and the channel's relayer. */
import { setTimeout as sleep } from "node:timers/promises";
import { op } from "@touchmark/client";
import { LightClient } from "@touchmark/client/light";
import { NATIVE_CRYPTO } from "@touchmark/client/native";
import { Amount, DAY, Duration, hexToBytes, must, SECOND, toTxid, ZERO_DIGEST } from "@touchmark/core";
import { nativeHasher } from "@touchmark/core/native";
import { balances, channelJoinDigest, channelOutboxes } from "@touchmark/state";
import { signerNamed } from "../support/memory-chain.ts";
import { missingWork, mustBeInBlock } from "./checker.ts";
import { type Clients, fromNow } from "./clients.ts";
import { CURRENCY, TRADERS } from "./genesis.ts";
import type { ChainName } from "./history.ts";
import type { Host } from "./host.ts";
import { ignoreRequestError, type Network } from "./network.ts";
import { Orders } from "./orders.ts";
import { CrashingRelayer } from "./relayer.ts";
import { SavedProofs } from "./saved-proofs.ts";

const CHAINS: readonly ChainName[] = ["main", "channel"];
const STARTING_BALANCE = 1_000_000_000;
const FIRST_DEPOSIT = 10_000_000;
const TRANSFER_MAX = 5_000;
/** The pause of each client between two requests. Together they send about five transactions a second. */
const PAUSE_MS = { payment: 600, sendOnce: 900, order: 1_000, channel: 1_000, transfer: 3_000, read: 300 };
const RELAY_INTERVAL_MS = 1_000;
const PROOF_INTERVAL_MS = 3_000;
/** A payment with this validity expires if the chain is stopped, which makes its client sign again. */
const SHORT_VALIDITY = Duration.of(2n * SECOND);

export class Workload {
  readonly proofs: SavedProofs;
  private readonly network: Network;
  private readonly clients: Clients;
  private readonly sessions = new Map<string, LightClient>();
  private readonly stopClients = new AbortController();
  private readonly stopRelayer = new AbortController();
  private running = 0;
  private transfers = 0;

  constructor(network: Network, clients: Clients) {
    this.network = network;
    this.clients = clients;
    this.proofs = new SavedProofs(network, clients.random);
  }

  /** Issues the money, opens the channel and starts the clients. */
  async start(): Promise<void> {
    const { network, clients } = this;
    const { random } = clients;
    const [orders] = await Promise.all([Orders.prepare(clients, network.genesis.main), this.fund()]);
    await network.until("the first proof file", () => this.proofs.save());
    const pay = () => {
      const firstValidFor = random.chance(0.3) ? SHORT_VALIDITY : undefined;
      return clients.run({ ...clients.payment("main"), firstValidFor });
    };
    const sendOnce = () => clients.sendOnce(clients.payment("main"), random.pick(network.validators("main")));
    const transfer = () => {
      const chain = this.transfers++ % 2 === 0 ? "channel" : "main";
      return this.transfer(
        chain,
        random.pick(network.genesis.channel.accounts),
        random.between(1, TRANSFER_MAX),
      );
    };
    this.repeat(PAUSE_MS.payment, pay);
    this.repeat(PAUSE_MS.payment, pay);
    this.repeat(PAUSE_MS.sendOnce, sendOnce);
    this.repeat(PAUSE_MS.order, () => orders.runOne());
    this.repeat(PAUSE_MS.channel, () => clients.run(clients.payment("channel")));
    this.repeat(PAUSE_MS.transfer, transfer);
    this.repeat(PAUSE_MS.read, () => this.read(random.pick(network.nodes())));
    this.repeat(PROOF_INTERVAL_MS, () => this.proofs.save().catch(ignoreRequestError));
  }

  /** Lets every request and every transfer finish. */
  async finish(): Promise<void> {
    const { network, clients } = this;
    const { history } = network;
    // The network has recovered from the last fault, so the clients need not leave it time any longer.
    network.slowdown = 1;
    await network.until("enough acknowledged work", () => missingWork(history).length === 0);
    this.stopClients.abort();
    // An expiry can be proven only by a later block, and an idle chain makes only one a minute.
    await network.until("the clients to finish", async () => {
      await Promise.all(CHAINS.map((it) => clients.probe(it)));
      return this.running === 0 && !(await this.hasPendingTransfers());
    });
    this.stopRelayer.abort();
    const api = network.api(must(network.nodes("main")[0], "a node"));
    const promised = history.acknowledgements.filter(
      (it) => it.outcome === "received" && mustBeInBlock(history, it),
    );
    for (const { txid, node } of promised) {
      const id = toTxid(must(hexToBytes(txid), "a txid"));
      const isFinal = async () => (await api.transaction(id)).status !== "received";
      await network.until(`transaction ${txid}, which ${node} had received`, isFinal);
    }
  }

  private repeat(pauseMs: number, request: () => Promise<unknown>): void {
    this.running++;
    void this.loop(pauseMs, request, this.stopClients.signal).then(() => this.running--);
  }

  private async loop(pauseMs: number, request: () => Promise<unknown>, stop: AbortSignal): Promise<void> {
    const signal = AbortSignal.any([stop, this.network.failed]);
    try {
      while (!signal.aborted) {
        await request();
        await sleep(pauseMs * this.network.slowdown, undefined, { signal });
      }
    } catch (error) {
      if (!(error instanceof Error && error.name === "AbortError")) this.network.reportError(error);
    }
  }

  private async fund(): Promise<void> {
    const { network, clients } = this;
    const { channel } = network.genesis;
    await Promise.all([this.mint(), this.openChannel()]);
    await Promise.all(channel.accounts.map((it) => this.transfer("main", it, FIRST_DEPOSIT)));
    // The first node may be behind, and would then show the relayer and `hasPendingTransfers` no deposit.
    await network.untilReady(network.nodes("main"), clients.heights.main);
    const relayer = new CrashingRelayer(network, clients.random);
    void this.loop(RELAY_INTERVAL_MS, () => relayer.round(), this.stopRelayer.signal);
    await network.until("the first deposits to arrive", async () => !(await this.hasPendingTransfers()));
  }

  private async mint(): Promise<void> {
    const { accounts, idOf } = this.network.genesis.main;
    const amount = Amount.of(STARTING_BALANCE);
    const reserves = {
      amount: Amount.of(amount * accounts.length),
      until: fromNow(DAY),
      digest: ZERO_DIGEST,
    };
    const attestation = [op("currency.attest", { currency: CURRENCY, ...reserves })];
    await this.clients.run({ chain: "main", signer: "auditor", ops: attestation });
    const ops = accounts.map((it) => op("currency.mint", { currency: CURRENCY, to: idOf(it), amount }));
    await this.clients.run({
      chain: "main",
      signer: "bank",
      ops,
      effect: { kind: "mint", accounts, amount },
    });
  }

  private async openChannel(): Promise<void> {
    const { network, clients } = this;
    const { main, channel } = network.genesis;
    const { id, registration } = channel;
    await clients.run({ chain: "main", signer: TRADERS[0], ops: [op("channel.register", { registration })] });
    const joins = network.validators("channel").map(({ keyName, operator = "" }) => {
      const [key, chain] = [signerNamed(keyName), { chainId: main.trusted.chainId, hasher: nativeHasher }];
      const proof = key.sign(channelJoinDigest(chain, id, main.idOf(operator)));
      const ops = [op("channel.join", { channel: id, validator: key.publicKey, proof })];
      return clients.run({ chain: "main", signer: operator, ops });
    });
    await Promise.all(joins);
  }

  /** A deposit starts on the main chain, and a withdrawal in the channel. The relayer delivers both. */
  private async transfer(chain: ChainName, from: string, amount: number): Promise<void> {
    const { id } = this.network.genesis.channel;
    const fields = { channel: id, currency: CURRENCY, amount: Amount.of(amount), deadline: fromNow(DAY) };
    const ops = [chain === "main" ? op("channel.deposit", fields) : op("channel.withdraw", fields)];
    const effect = { kind: "send", from, amount } as const;
    await this.clients.run({ chain, signer: from, ops, effect, mayFailWith: "TOO_MANY_OPEN" });
  }

  private async hasPendingTransfers(): Promise<boolean> {
    const { network, clients } = this;
    for (const chain of CHAINS) {
      const light = this.lightClient(must(network.nodes(chain)[0], "a node"), TRADERS[0]);
      const minHeight = clients.heights[chain];
      const { value } = await light.read(channelOutboxes, network.genesis.channel.id, { minHeight });
      if (value !== undefined && value.pending.length > 0) return true;
    }
    return false;
  }

  private lightClient(host: Host, member: string): LightClient {
    const { network } = this;
    return new LightClient(network.api(host, member), network.genesis[host.chain].trusted, NATIVE_CRYPTO);
  }

  /** Half of the reads ask for the latest write that any client has seen. A node that is behind must fail them. */
  private async read(host: Host): Promise<void> {
    const { network, clients, sessions } = this;
    const { chain } = host;
    const { accounts, idOf } = network.genesis[chain];
    const account = clients.random.pick(accounts);
    // A member of a channel can read only its own balance.
    const session = chain === "main" ? host.name : `${account} on ${host.name}`;
    const light = sessions.get(session) ?? this.lightClient(host, account);
    sessions.set(session, light);
    const [minHeight, startedAt] = [clients.random.chance(0.5) ? clients.heights[chain] : 0, Date.now()];
    const key = { account: idOf(account), currency: CURRENCY };
    const proven = await light.read(balances, key, { minHeight }).catch(ignoreRequestError);
    if (proven === undefined) return;
    const { height, value: { free, held } = { free: 0, held: 0 } } = proven;
    network.history.reads.push({ chain, session, account, startedAt, minHeight, height, free, held });
  }
}
