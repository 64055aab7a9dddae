/** The oracle's records of transfers between chains. */
export interface ModelTransfer {
  readonly channel: string;
  /** The participant on this chain. */
  readonly holder: string;
  readonly currency: string;
  readonly amount: bigint;
  readonly deadline: bigint;
}

export class ChannelModel {
  /** On the main chain: deposits and, with negative amounts, withdrawals and refunds. */
  movements: ModelTransfer[] = [];
  /** The number of transfers sent, by channel. */
  sent = new Map<string, number>();
  /** Keyed by channel and number, like `received`. */
  pending = new Map<string, ModelTransfer>();
  received = new Set<string>();
  /** H-17: the money owed to each account, keyed by channel and currency. */
  claims = new Map<string, ReadonlyMap<string, bigint>>();
  /** In a channel: whether its closure has been proven. */
  isClosed = false;

  copy(): ChannelModel {
    const copy = new ChannelModel();
    copy.movements = [...this.movements];
    copy.sent = new Map(this.sent);
    copy.pending = new Map(this.pending);
    copy.received = new Set(this.received);
    copy.claims = new Map(this.claims);
    copy.isClosed = this.isClosed;
    return copy;
  }

  /** By account. */
  netDeposits(channel: string, currency: string): ReadonlyMap<string, bigint> {
    const nets = new Map<string, bigint>();
    for (const it of this.movements)
      if (it.channel === channel && it.currency === currency)
        nets.set(it.holder, (nets.get(it.holder) ?? 0n) + it.amount);
    return nets;
  }

  pool(channel: string, currency: string): bigint {
    return [...this.netDeposits(channel, currency).values()].reduce((sum, it) => sum + it, 0n);
  }
}
