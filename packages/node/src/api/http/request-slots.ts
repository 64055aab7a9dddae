import { busy, Problem, RETRY_AFTER } from "@touchmark/api";
import type { ApiLimits } from "../limits.ts";

/** N-73: Limits the requests in progress per address, and the memory that their bodies use. */
export class RequestSlots {
  private readonly limits: ApiLimits;
  /** Only addresses with a request in progress have an entry. */
  private readonly byAddress = new Map<string, { requests: number; bytes: number }>();
  private bytes = 0;

  constructor(limits: ApiLimits) {
    this.limits = limits;
  }

  /** Throws a `Problem` if a limit is reached. Otherwise returns a function to call once after responding. */
  acquire(address: string, bodyBytes: number): () => void {
    const { limits, byAddress } = this;
    const used = byAddress.get(address) ?? { requests: 0, bytes: 0 };
    if (used.requests >= limits.requestsPerClient) throw new Problem("TOO_MANY_REQUESTS", "", RETRY_AFTER);
    // Small bodies need no reservation, so clients that hold the whole budget cannot block ordinary transactions.
    const bytes = bodyBytes > limits.smallBodyBytes ? bodyBytes : 0;
    if (used.bytes + bytes > limits.bodyBytesPerClient)
      throw busy("This address is sending too many large request bodies at once.");
    if (this.bytes + bytes > limits.bodyBytes)
      throw busy("The node is receiving too many large request bodies at once.");
    used.requests += 1;
    used.bytes += bytes;
    this.bytes += bytes;
    byAddress.set(address, used);
    return () => {
      used.requests -= 1;
      used.bytes -= bytes;
      this.bytes -= bytes;
      if (used.requests === 0) byAddress.delete(address);
    };
  }
}
