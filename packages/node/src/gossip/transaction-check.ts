/** N-424: the checks that a transaction must pass before a follower publishes or forwards it by gossip. */
import {
  mayBeSighted,
  type Params,
  type TransactionMetadata,
  type VerificationResult,
} from "@touchmark/consensus";
import { must, type Nanos } from "@touchmark/core";
import { senderOf, transactionPrefix } from "@touchmark/engine";

export interface TransactionCheckOptions {
  readonly chainId: string;
  readonly params: Pick<Params, "ttl" | "minValidity" | "transactionBytesMax" | "clockAheadMax">;
  now(): Nanos;
  /** S-2 (b): whether the latest executed state allows this key to send transactions. */
  accepts(sender: Uint8Array): boolean;
  /** L-2: checks the encoding, chain id and signature of each transaction. */
  verify(bodies: readonly Uint8Array[]): Promise<readonly VerificationResult[]>;
}

/** The only rejection that a client should retry at once, since this node's state may be behind. */
export const UNKNOWN_SENDER = "UNKNOWN_SENDER";

type Pending = Pick<TransactionMetadata, "sender" | "validUntil">;

export class TransactionCheck {
  private readonly options: TransactionCheckOptions;
  private readonly prefix: Uint8Array;

  constructor(options: TransactionCheckOptions) {
    this.options = options;
    this.prefix = transactionPrefix(options.chainId);
  }

  /** Checks the format, chain, sender and signature. Unknown senders cost no signature verification. */
  async verify(bodies: readonly Uint8Array[]): Promise<readonly VerificationResult[]> {
    const codes = bodies.map((it) => this.checkHeader(it));
    const remaining = bodies.filter((_, i) => codes[i] === undefined);
    const verified = remaining.length === 0 ? [] : await this.options.verify(remaining);
    let next = 0;
    return codes.map((code) =>
      code === undefined ? must(verified[next++], "a result per transaction") : { metadata: undefined, code },
    );
  }

  /** Whether a validator would accept a verified transaction now (S-2). */
  mayPublish({ sender, validUntil }: Pending): boolean {
    const { now, params, accepts } = this.options;
    return mayBeSighted(validUntil, now(), params) && accepts(sender);
  }

  /** More lenient than `mayPublish`, to allow for the time in transit and for clock offsets. */
  mayRelay({ validUntil }: Pending): boolean {
    const { params } = this.options;
    const now = this.options.now();
    return now < validUntil && validUntil <= now + params.ttl + params.clockAheadMax;
  }

  private checkHeader(bytes: Uint8Array): string | undefined {
    if (bytes.length > this.options.params.transactionBytesMax) return "TRANSACTION_TOO_LONG";
    const sender = senderOf(this.prefix, bytes);
    if (sender === undefined) return "NO_TRANSACTION";
    return this.options.accepts(sender) ? undefined : UNKNOWN_SENDER;
  }
}
