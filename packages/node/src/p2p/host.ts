/** An IPv4 address that a socket of IPv6 speaks of. */
const MAPPED = /^::ffff:(\d+\.\d+\.\d+\.\d+)$/i;
/** Whoever has an IPv6 address has a network of 2^64 of them. */
const NETWORK_GROUPS = 4;
const GROUPS = 8;

/** N-53: by what outsiders are told apart: an IPv4 address, or the network of an IPv6 one. */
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

/** Of a multiaddr: its host, since whoever dials has another port each time. */
export function hostOf(address: string): string {
  return address.split("/")[2] ?? address;
}

/** Where a node listens, as a multiaddress. */
export function listenAddress(host: string, port: number): string {
  const kind = /^[\d.]+$/.test(host) ? "ip4" : host.includes(":") ? "ip6" : "dns4";
  return `/${kind}/${host}/tcp/${port}`;
}
