/** An IPv4-mapped IPv6 address. */
const MAPPED = /^::ffff:(\d+\.\d+\.\d+\.\d+)$/i;
/** An IPv6 user typically controls a whole /64 network. */
const NETWORK_GROUPS = 4;
const GROUPS = 8;

/** N-53: the identity used for limits and bans: an IPv4 address, or the /64 network of an IPv6 address. */
export function sourceOf(address: string): string {
  const mapped = MAPPED.exec(address)?.[1];
  if (mapped !== undefined) return mapped;
  if (!address.includes(":")) return address;
  const [front = "", back] = address.split("%")[0]?.toLowerCase().split("::") ?? [];
  const first = front === "" ? [] : front.split(":");
  const last = back === undefined || back === "" ? [] : back.split(":");
  const zeros = back === undefined ? 0 : Math.max(0, GROUPS - first.length - last.length);
  const groups = [...first, ...Array.from({ length: zeros }, () => "0"), ...last];
  return `${groups
    .slice(0, NETWORK_GROUPS)
    .map((it) => it.replace(/^0+(?=.)/, ""))
    .join(":")}::`;
}

/** Converts an IPv4-mapped IPv6 address to IPv4. */
export function normalizeAddress(address: string): string {
  return MAPPED.exec(address)?.[1] ?? address.toLowerCase();
}

/** True for `localhost` and for loopback addresses without brackets. */
export function isLoopback(host: string): boolean {
  return host === "localhost" || host === "::1" || /^127(?:\.\d{1,3}){3}$/.test(host);
}

/** The host part of a multiaddr. */
export function hostOf(address: string): string {
  return address.split("/")[2] ?? address;
}

/** The multiaddr to listen on. */
export function listenAddress(host: string, port: number): string {
  const kind = /^[\d.]+$/.test(host) ? "ip4" : host.includes(":") ? "ip6" : "dns4";
  return `/${kind}/${host}/tcp/${port}`;
}
