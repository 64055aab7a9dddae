/** N-424: carries transactions from any follower to the followers that are connected to a validator. */
import {
  bytesToKey,
  decode,
  encode,
  type Hasher,
  isRejection,
  Nanos,
  SECOND,
  type Txid,
  toTxid,
  tuple,
} from "@touchmark/core";
import { splitIntoBundles } from "../mempool/forwarder.ts";
import { bundle } from "../mempool/ports.ts";
import type { GossipNetwork, GossipResult } from "../p2p/gossip.ts";
import type { TransactionCheck } from "./transaction-check.ts";

/** `sentAt` gives a repeated bundle a new message id. Gossipsub would otherwise drop it as a duplicate. */
export const gossipedTransactions = tuple({ sentAt: Nanos.schema, transactions: bundle });

/** N-56: the sender may run a newer version or have a newer state, so no other code counts against it. */
const PENALISED_CODES: ReadonlySet<string | undefined> = new Set([
  "BAD_SIGNATURE",
  "WRONG_CHAIN",
  "NO_TRANSACTION",
  "TRANSACTION_TOO_LONG",
]);
/** A forwarded transaction is remembered for one to two periods, which is less than the outbox's interval. */
const REMEMBER_PERIOD = SECOND / 2n;

export interface TransactionGossipOptions {
  readonly hasher: Hasher;
  readonly network: GossipNetwork;
  readonly check: Pick<TransactionCheck, "verify" | "mayPublish" | "mayRelay">;
  now(): Nanos;
  isInBlock(txid: Txid): boolean;
  /** N-67: sends transactions to f + 1 validators, or to as many as are connected. */
  forward(transactions: readonly Uint8Array[]): void;
}

export class TransactionGossip {
  private readonly options: TransactionGossipOptions;
  private recent = new Set<string>();
  private previous = new Set<string>();
  private period = 0n;

  constructor(options: TransactionGossipOptions) {
    this.options = options;
  }

  publish(all: readonly Uint8Array[]): void {
    const { network, now } = this.options;
    for (const transactions of splitIntoBundles(all)) {
      network.publish("transactions", encode(gossipedTransactions, { sentAt: now(), transactions }));
    }
  }

  /** Gossipsub forwards a message whole or not at all, so every transaction in it must pass. */
  async validate(bytes: Uint8Array): Promise<GossipResult> {
    const { hasher, check, isInBlock, forward } = this.options;
    const message = decode(gossipedTransactions, bytes);
    if (isRejection(message)) return "MALFORMED";

    const { transactions } = message;
    const txids = transactions.map((it) => toTxid(hasher.sha256(it)));
    this.rotate();
    // Without this check, a peer could flood the network by repeating valid transactions.
    if (txids.every((it) => this.isRecent(it) || isInBlock(it))) return "ignore";

    const results = await check.verify(transactions);
    if (results.some(({ code }) => PENALISED_CODES.has(code))) return "SIGNATURE";
    if (!results.every(({ metadata }) => metadata !== undefined && check.mayRelay(metadata))) return "ignore";

    // The next peer may ignore the message if a transaction is at the edge of its validity. The others must
    // then not count as forwarded, or an attacker could suppress them by bundling them with such a transaction.
    const isMarginal = results.map(({ metadata }) => metadata !== undefined && !check.mayPublish(metadata));
    const remembered = isMarginal.includes(true) ? txids.filter((_, i) => isMarginal[i]) : txids;
    if (remembered.every((it) => this.isRecent(it))) return "ignore";

    for (const txid of remembered) this.recent.add(bytesToKey(txid));
    forward(transactions);
    return "accept";
  }

  private isRecent(txid: Txid): boolean {
    const key = bytesToKey(txid);
    return this.recent.has(key) || this.previous.has(key);
  }

  private rotate(): void {
    const period = this.options.now() / REMEMBER_PERIOD;
    if (period === this.period) return;
    this.previous = period === this.period + 1n ? this.recent : new Set();
    this.recent = new Set();
    this.period = period;
  }
}
