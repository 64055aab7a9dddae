/** The top-level keys of the configuration file. */
import { readFileSync } from "node:fs";
import { BlockList, isIP } from "node:net";
import type { ConfigSection } from "@touchmark/client";
import { DAY, Duration, MILLISECOND, SECOND } from "@touchmark/core";
import ipaddr from "ipaddr.js";

export interface ServerSettings {
  /** Where the public routes are served. */
  readonly host: string;
  readonly port: number;
  /** Where the organisation's own systems reach all routes. */
  readonly privateHost: string;
  readonly privatePort: number;
  readonly privateUrl: string;
  /** The address at which other people reach this server, without a final slash. */
  readonly publicUrl: string;
  /** The public address of a node that serves the web passport, without a final slash. */
  readonly nodeUrl: string;
  readonly dataDirectory: string;
  /** A PostgreSQL URL. Without it, the shared database is a SQLite file in the data directory. */
  readonly databaseUrl?: string | undefined;
  readonly isSecondary: boolean;
  readonly keyFile: string | undefined;
  /** N-605: lets the server's key issue product credentials in the organisation's name. */
  readonly endorsement: string | undefined;
  readonly tls: { readonly certificateFile: string; readonly keyFile: string } | undefined;
  readonly trustedProxies: readonly string[];
  /** For each client address. It applies to requests without a valid API key. */
  readonly requestsPerMinute: number;
  /** Whether a new event log starts at the genesis or at the latest block. */
  readonly history: "all" | "none";
  /** How long the event log keeps an event after receiving it. Undefined keeps every event. */
  readonly eventRetentionMs: number | undefined;
}

export interface SettingDefaults {
  readonly nodeUrl: string;
  readonly dataDirectory: string;
}

const DEFAULT_HOST = "127.0.0.1";
const DEFAULT_PORT = 7800;
const PORT_MAX = 65_535;
const DEFAULT_REQUESTS_PER_MINUTE = 120;
const REQUESTS_PER_MINUTE_MAX = 1_000_000;
const DEFAULT_EVENT_RETENTION = Duration.of(30n * DAY);
const EVENT_RETENTION_MAX = Duration.of(3_650n * DAY);

export function isLoopback(address: string): boolean {
  return ipaddr.isValid(address) && ipaddr.process(address).range() === "loopback";
}

/** HTTPS, or HTTP on this host. */
export function isSecureUrl(text: string): boolean {
  const url = URL.parse(text);
  return (
    url?.protocol === "https:" ||
    (url?.protocol === "http:" && ["127.0.0.1", "localhost"].includes(url.hostname))
  );
}

/** Whether an address is in `trusted-proxies`. */
export function proxyMatcher({ trustedProxies }: ServerSettings): (address: string) => boolean {
  const list = new BlockList();
  const familyOf = (address: string) => (isIP(address) === 6 ? "ipv6" : "ipv4");
  for (const [address = "", bits] of trustedProxies.map((it) => it.split("/"))) {
    if (bits === undefined) list.addAddress(address, familyOf(address));
    else list.addSubnet(address, Number(bits), familyOf(address));
  }
  return (address) => isIP(address) !== 0 && list.check(address, familyOf(address));
}

export function readSecretFile(config: ConfigSection, key: string): string {
  const path = config.path(key) ?? config.missing(key);
  try {
    return readFileSync(path, "utf8").trim();
  } catch {
    return config.fail(key, `cannot read ${path}`);
  }
}

function readTls(config: ConfigSection): ServerSettings["tls"] {
  if (!config.has("tls-cert") && !config.has("tls-key")) return undefined;
  return {
    certificateFile: config.path("tls-cert") ?? config.missing("tls-cert"),
    keyFile: config.path("tls-key") ?? config.missing("tls-key"),
  };
}

function readProxies(config: ConfigSection): readonly string[] {
  const proxies = config.texts("trusted-proxies") ?? [];
  const invalid = proxies.find(
    (it) => isIP(it.replace(/\/.*/, "")) === 0 || (it.includes("/") && !ipaddr.isValidCIDR(it)),
  );
  if (invalid !== undefined) {
    config.fail("trusted-proxies", `${invalid} is not an IP address or a CIDR range`);
  }
  return proxies;
}

export function readOrigin(config: ConfigSection, key: string): string | undefined {
  const url = config.url(key);
  if (url === undefined) return undefined;
  const { origin, href } = new URL(url);
  return href === `${origin}/`
    ? origin
    : config.fail(key, `expected a URL without a path, such as ${origin}`);
}

function readRetentionMs(config: ConfigSection): number | undefined {
  const key = "event-retention";
  if (config.text(key) === "forever") return undefined;
  return Number((config.duration(key, SECOND, EVENT_RETENTION_MAX) ?? DEFAULT_EVENT_RETENTION) / MILLISECOND);
}

function readReplication(config: ConfigSection): Pick<ServerSettings, "databaseUrl" | "isSecondary"> {
  const databaseUrl = config.text("database-url");
  // The error leaves out the value, which may contain a password.
  if (databaseUrl !== undefined && !/^postgres(ql)?:\/\//.test(databaseUrl)) {
    config.fail("database-url", "expected a postgres:// URL");
  }
  const isSecondary = config.boolean("secondary") ?? false;
  if (isSecondary && databaseUrl === undefined) {
    config.missing("database-url", "Replicas must share a PostgreSQL database.");
  }
  return { databaseUrl, isSecondary };
}

function readHost(config: ConfigSection, key: string, isEncrypted: boolean): string {
  const host = config.parsed(key, "an IP address", (it) => (isIP(it) === 0 ? undefined : it)) ?? DEFAULT_HOST;
  if (isLoopback(host) || isEncrypted) return host;
  return config.fail(
    key,
    "API keys would cross the network unencrypted",
    "Set tls-cert and tls-key, or list the proxy that terminates TLS in trusted-proxies.",
  );
}

function urlOf(host: string, port: number, isTls: boolean): string {
  return `${isTls ? "https" : "http"}://${isIP(host) === 6 ? `[${host}]` : host}:${port}`;
}

export function readSettings(config: ConfigSection, defaults: SettingDefaults): ServerSettings {
  const tls = readTls(config);
  const trustedProxies = readProxies(config);
  const isEncrypted = tls !== undefined || trustedProxies.length > 0;
  const host = readHost(config, "host", isEncrypted);
  const privateHost = readHost(config, "private-host", isEncrypted);
  const port = config.integer("port", 1, PORT_MAX - 1) ?? DEFAULT_PORT;
  const privatePort = config.integer("private-port", 1, PORT_MAX) ?? port + 1;
  if (privatePort === port) {
    config.fail("private-port", `${port} is also the public port`, "Choose another port.");
  }
  const publicUrl = readOrigin(config, "public-url");
  if (!isLoopback(host) && publicUrl === undefined) {
    config.missing("public-url", "Set it to the address at which other people reach this server.");
  }
  return {
    host,
    port,
    privateHost,
    privatePort,
    // The certificate has the server's public name, so a client on loopback could not verify it.
    privateUrl: urlOf(privateHost, privatePort, tls !== undefined && !isLoopback(privateHost)),
    publicUrl: publicUrl ?? urlOf(host, port, tls !== undefined),
    nodeUrl: readOrigin(config, "public-node-url") ?? defaults.nodeUrl,
    dataDirectory: config.path("data") ?? defaults.dataDirectory,
    ...readReplication(config),
    keyFile: config.path("key-file"),
    endorsement: config.text("endorsement"),
    tls,
    trustedProxies,
    requestsPerMinute:
      config.integer("requests-per-minute", 1, REQUESTS_PER_MINUTE_MAX) ?? DEFAULT_REQUESTS_PER_MINUTE,
    history: config.choice("history", ["all", "none"]) ?? "all",
    eventRetentionMs: readRetentionMs(config),
  };
}
