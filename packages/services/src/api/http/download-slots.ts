import { busy, Problem, RETRY_AFTER } from "@touchmark/api";
import type { Payer } from "@touchmark/client/native/scheduler";
import type { ApiLimits } from "../limits.ts";

/** N-183: limits the downloads in progress, each of which holds up to about 1 MiB of memory. */
export class DownloadSlots {
  private readonly limits: ApiLimits;
  /** The address of each download. */
  private readonly byGroup = new Map<Payer["group"], string[]>();

  constructor(limits: ApiLimits) {
    this.limits = limits;
  }

  /** Throws a `Problem` if a limit is reached. Otherwise returns a function to call once at the end. */
  acquire(address: string, group: Payer["group"]): () => void {
    const { byGroup, limits } = this;
    const addresses = byGroup.getOrInsert(group, []);
    if (addresses.filter((it) => it === address).length >= limits.downloadsPerClient) {
      throw new Problem("TOO_MANY_REQUESTS", "This address has too many downloads in progress.", RETRY_AFTER);
    }
    if (addresses.length >= limits.downloads) throw busy("The node has too many downloads in progress.");
    addresses.push(address);
    return () => void addresses.splice(addresses.indexOf(address), 1);
  }
}
