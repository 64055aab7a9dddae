/** Keeps webhooks away from internal addresses. */
import { lookup } from "node:dns/promises";
import { isIP, type LookupFunction } from "node:net";
import { networkInterfaces } from "node:os";
import { InputError } from "@touchmark/client";
import ipaddr from "ipaddr.js";

const URL_LENGTH_MAX = 2_048;
/** Other IPv6 ranges can embed an internal IPv4 address. */
const IPV6_GLOBAL = ipaddr.parseCIDR("2000::/3");
/** Azure serves its platform API on this public address. */
const CLOUD_PLATFORM_ADDRESS = "168.63.129.16";
const ADVICE =
  "Use a public HTTPS address, or ask the server's operator to add the origin to webhooks.allowed-origins.";

/** The host's own public addresses count as internal, because its firewall may trust connections from itself. */
export function isPublicAddress(text: string): boolean {
  if (!ipaddr.isValid(text)) return false;
  const address = ipaddr.process(text);
  const own = Object.values(networkInterfaces()).flatMap((list) => list?.map((it) => it.address) ?? []);
  const isListed = [CLOUD_PLATFORM_ADDRESS, ...own].some(
    (it) => ipaddr.process(it).toString() === address.toString(),
  );
  return (
    address.range() === "unicast" && (address.kind() === "ipv4" || address.match(IPV6_GLOBAL)) && !isListed
  );
}

export type Resolver = (host: string) => Promise<readonly string[]>;

async function resolveWithSystem(host: string): Promise<readonly string[]> {
  return (await lookup(host, { all: true })).map((it) => it.address);
}

function notAllowed(message: string): InputError {
  return new InputError(message, ADVICE, "TARGET_NOT_ALLOWED");
}

export class TargetPolicy {
  private readonly allowedOrigins: readonly string[];
  private readonly resolve: Resolver;

  constructor(allowedOrigins: readonly string[], resolve: Resolver = resolveWithSystem) {
    this.allowedOrigins = allowedOrigins;
    this.resolve = resolve;
  }

  /** Checks everything but the addresses of a host name. */
  parse(text: string): URL {
    const url = text.length <= URL_LENGTH_MAX ? URL.parse(text) : null;
    if (url === null || !/^https?:$/.test(url.protocol)) {
      throw new InputError("invalid webhook URL", "Give a URL such as https://erp.example/touchmark.");
    }
    if (url.username !== "" || url.password !== "") {
      throw new InputError("the webhook URL has a user name or password", "Verify the signature instead.");
    }

    if (this.allowedOrigins.includes(url.origin)) return url;
    if (url.protocol !== "https:") throw notAllowed(`${url.origin} does not use HTTPS`);
    const literal = url.hostname.replace(/^\[(.*)\]$/, "$1");
    if (isIP(literal) !== 0 && !isPublicAddress(literal)) {
      throw notAllowed(`${literal} is not a public address`);
    }
    return url;
  }

  /** Also resolves the host name, so that a subscriber learns of a mistake at once. */
  async check(text: string): Promise<URL> {
    const url = this.parse(text);
    const isName = isIP(url.hostname) === 0 && !url.hostname.startsWith("[");
    if (isName && !this.allowedOrigins.includes(url.origin)) await this.addressesOf(url);
    return url;
  }

  /** The socket connects to exactly the addresses that were checked, so DNS rebinding has no effect. */
  lookupFor(url: URL): LookupFunction {
    return (_, { all }, done) => {
      this.addressesOf(url).then(
        (found) => {
          const addresses = found.map((address) => ({ address, family: isIP(address) }));
          if (all) done(null, addresses);
          else done(null, addresses[0]?.address ?? "", addresses[0]?.family);
        },
        (error: Error) => done(error, ""),
      );
    };
  }

  private async addressesOf({ origin, hostname }: URL): Promise<readonly string[]> {
    if (this.allowedOrigins.includes(origin)) return await this.resolve(hostname);
    // An internal name gets the same error as an unknown one, so that a subscriber cannot list internal names.
    const addresses = await this.resolve(hostname).catch(() => []);
    if (addresses.length > 0 && addresses.every(isPublicAddress)) return addresses;
    throw notAllowed(`${hostname} does not resolve to public addresses only`);
  }
}
