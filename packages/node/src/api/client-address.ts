import { isIP } from "node:net";
import { sourceOf } from "../p2p/host.ts";

export interface ClientAddress {
  /** An IPv4 address, or the network of an IPv6 one. */
  readonly source: string;
  /** A program on this machine, and nobody behind it. */
  readonly isLocal: boolean;
}

/**
 * N-100: who asks. Behind a proxy every request comes from the proxy, which says in X-Forwarded-For for whom. That is
 * believed only of proxies that the operator has named, and only as far as they wrote it themselves: the last entry
 * that is no proxy. What stands in front of it the client may have made up.
 */
export class ClientAddresses {
  private readonly proxies: ReadonlySet<string>;

  constructor(proxies: readonly string[]) {
    this.proxies = new Set(proxies.map(plain));
  }

  of(remote: string, forwarded: string | undefined): ClientAddress {
    const source = sourceOf(remote);
    if (forwarded === undefined) return { source, isLocal: isLoopback(plain(remote)) };
    if (!this.proxies.has(plain(remote))) return { source, isLocal: false };
    const hops = forwarded.split(",").map((it) => it.trim());
    const client = hops.findLast((it) => !this.proxies.has(plain(it)));
    return { source: client === undefined || isIP(client) === 0 ? source : sourceOf(client), isLocal: false };
  }
}

/** A socket of IPv6 names IPv4 addresses in its own way. */
function plain(address: string): string {
  return address.toLowerCase().replace(/^::ffff:(?=\d+\.)/, "");
}

function isLoopback(address: string): boolean {
  return address === "::1" || address.startsWith("127.");
}
