/** Decides whether the host name in a request belongs to this node. */
import { isLoopback, normalizeAddress } from "@touchmark/node/p2p/addresses";

/** The name in a Host header or URL: in lower case, without the port and the brackets of an IPv6 address. */
export function hostNameOf(host: string): string {
  return (/^\[(.*)\](?::\d+)?$/.exec(host)?.[1] ?? host.replace(/^([^:]*):\d+$/, "$1")).toLowerCase();
}

/**
 * N-140: The names of this node. Rejecting other names stops DNS rebinding. It also stops another server from
 * relaying a sign-in, which is why the IP addresses of other hosts are rejected too.
 */
export class OwnHosts {
  private readonly names: ReadonlySet<string>;

  /** Takes the entries of `api.hosts`. */
  constructor(names: readonly string[]) {
    this.names = new Set(names.map(hostNameOf));
  }

  /**
   * `name` comes from `hostNameOf`. `localAddress` is the address that the client connected to. It is undefined
   * for a request that a proxy forwarded, because that client connected to the proxy.
   */
  includes(name: string, localAddress: string | undefined): boolean {
    if (this.names.has(name)) return true;
    if (localAddress === undefined) return false;
    const local = normalizeAddress(localAddress);
    return name === local || (isLoopback(local) && isLoopback(name));
  }
}
