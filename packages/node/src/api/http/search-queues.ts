import pLimit, { type LimitFunction } from "p-limit";

const SEARCHES_PER_CLIENT = 4;

/**
 * N-100: runs a few searches of each address at a time. One search can take seconds, and the index serves its
 * queries in order, so a rate limit alone would let one client queue hundreds of them ahead of all others.
 */
export class SearchQueues {
  /** Only addresses with a search in progress have an entry. `RequestSlots` bounds each queue. */
  private readonly queues = new Map<string, { readonly limit: LimitFunction; size: number }>();

  async run<T>(address: string, search: () => T | Promise<T>): Promise<T> {
    const queue = this.queues.get(address) ?? { limit: pLimit(SEARCHES_PER_CLIENT), size: 0 };
    this.queues.set(address, queue);
    queue.size++;
    try {
      return await queue.limit(search);
    } finally {
      if (--queue.size === 0) this.queues.delete(address);
    }
  }
}
