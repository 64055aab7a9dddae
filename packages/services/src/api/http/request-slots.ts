import { busy, Problem, RETRY_AFTER } from "@touchmark/api";
import type { Payer } from "@touchmark/client/native/scheduler";
import type { ApiLimits } from "../limits.ts";

/** The limit per address on a full server. It is not zero, so a few addresses cannot lock out the others. */
const REQUESTS_RESERVED = 8;

/** N-73: Limits the requests in progress per address, and the memory that their bodies use. */
export class RequestSlots {
  private readonly limits: ApiLimits;
  /** Only addresses with a request in progress have an entry. */
  private readonly byAddress = new Map<string, { requests: number; bytes: number }>();
  private readonly byGroup = new Map<Payer["group"], { bytes: number }>();
  private requests = 0;

  constructor(limits: ApiLimits) {
    this.limits = limits;
  }

  /** Throws a `Problem` if a limit is reached. Otherwise returns a function to call once after responding. */
  acquire(address: string, group: Payer["group"], bodyBytes: number): () => void {
    const { limits, byAddress, byGroup } = this;
    const total = byGroup.get(group) ?? { bytes: 0 };
    const used = byAddress.get(address) ?? { requests: 0, bytes: 0 };
    // A request outlives its connection, so the connection limit does not bound their number.
    const requestsMax = this.requests < limits.requests ? limits.requestsPerClient : REQUESTS_RESERVED;
    if (used.requests >= requestsMax) throw new Problem("TOO_MANY_REQUESTS", "", RETRY_AFTER);
    // Small bodies need no reservation, so clients that hold the whole budget cannot block ordinary transactions.
    const bytes = bodyBytes > limits.smallBodyBytes ? bodyBytes : 0;
    if (used.bytes + bytes > limits.bodyBytesPerClient) {
      throw busy("This address is sending too many large request bodies at once.");
    }
    if (total.bytes + bytes > limits.bodyBytes) {
      throw busy("The node is receiving too many large request bodies at once.");
    }
    this.requests += 1;
    used.requests += 1;
    used.bytes += bytes;
    total.bytes += bytes;
    byGroup.set(group, total);
    byAddress.set(address, used);
    return () => {
      this.requests -= 1;
      used.requests -= 1;
      used.bytes -= bytes;
      total.bytes -= bytes;
      if (used.requests === 0) byAddress.delete(address);
    };
  }
}
