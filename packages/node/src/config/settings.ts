/**
 * N-10: everything that an operator can set, in one table: the name in config.toml, what it may be, and what it is
 * where nobody says. The name of the flag (`--api-port`) and of the variable (`TOUCHMARK_API_PORT`) follow from it.
 * What all nodes of a chain must agree on isn't here: it stands in the genesis.
 */
export type SettingKind =
  | { readonly kind: "text"; readonly standard: string; readonly pattern: RegExp; readonly means: string }
  | { readonly kind: "integer"; readonly standard: number; readonly least: number; readonly most: number }
  | { readonly kind: "switch"; readonly standard: boolean }
  /** A port; where it isn't said, so many above `port-base`. */
  | { readonly kind: "port"; readonly above: number }
  | { readonly kind: "choice"; readonly standard: string; readonly of: readonly string[] };

interface Described {
  readonly about: string;
}

const HOST = /^[0-9A-Za-z.:-]{1,255}$/;
const host = { kind: "text", pattern: HOST, means: "a host name or address" } as const;

const PORT_BASE = 7_700;
const PORT_MOST = 65_535;

export const SETTINGS = {
  "port-base": {
    kind: "integer",
    standard: PORT_BASE,
    least: 1_024,
    most: PORT_MOST - 4,
    about: "the four ports follow from it: peers +1, API +2, metrics +3, admin +4",
  },
  "p2p.host": { ...host, standard: "127.0.0.1", about: "where peers are listened for" },
  "p2p.port": { kind: "port", above: 1, about: "the port for peers" },
  "p2p.allow-list": {
    kind: "text",
    pattern: /^[0-9A-Fa-f.:,]{0,65536}$/,
    means: "keys in hexadecimal and host addresses, with commas between",
    standard: "",
    about: "keys and hosts, with commas between, that are never banned",
  },
  "p2p.announce": {
    kind: "text",
    standard: "",
    pattern: /^(?:\/(?:ip4|ip6|dns|dns4|dns6)\/[^/]+\/tcp\/\d{1,5})?$/,
    means: "an address such as /dns4/node.example.com/tcp/7701",
    about: "where other members reach this node, if that isn't where it listens",
  },
  "p2p.followers": {
    kind: "integer",
    standard: 0,
    least: 0,
    most: 64,
    about: "how many nodes that are no members of the chain, nor peers below, may follow it through this one",
  },
  "api.host": { ...host, standard: "127.0.0.1", about: "where the API is served" },
  "api.port": { kind: "port", above: 2, about: "the API's port" },
  "api.reads-per-second": {
    kind: "integer",
    standard: 500,
    least: 0,
    most: 1_000_000,
    about:
      "what one address may read in a second; a tenth as many lists and proofs, four times as many transactions; 0 sets no limit",
  },
  "api.proxies": {
    kind: "text",
    pattern: /^[0-9A-Fa-f.:,]{0,4096}$/,
    means: "addresses, with commas between",
    standard: "",
    about: "addresses of proxies in front of the API, whose X-Forwarded-For is believed",
  },
  "api.origins": {
    kind: "text",
    pattern: /^(?:\*|https?:\/\/[0-9a-z.:[\]-]{1,255}(?:,https?:\/\/[0-9a-z.:[\]-]{1,255}){0,31})?$/,
    means: "* or sites such as https://shop.example.com, with commas between",
    standard: "",
    about: "sites whose pages may use the API from a browser; * for all of them",
  },
  "metrics.host": { ...host, standard: "127.0.0.1", about: "where metrics and health are served" },
  "metrics.port": { kind: "port", above: 3, about: "the port of metrics and health" },
  "admin.port": { kind: "port", above: 4, about: "the port for the operator, on loopback only" },
  "signer.socket": {
    kind: "text",
    pattern: /^.{0,107}$/,
    means: "a path of at most 107 characters",
    standard: "",
    about:
      "the socket of a signer (touchmark-node signer) that holds the validator's key; empty: the key is here",
  },
  "storage.sync": {
    kind: "switch",
    standard: true,
    about:
      "false leaves writes with the operating system: for tests only, since a power failure may then cost the key",
  },
  "storage.archive": {
    kind: "switch",
    standard: true,
    about: "keep every block with all its batches, so that the order can be audited",
  },
  "storage.keep-days": {
    kind: "integer",
    standard: 0,
    least: 0,
    most: 36_500,
    about: "delete blocks, receipts and archived batches that are older, in days; 0 keeps all",
  },
  "storage.history": {
    kind: "switch",
    standard: false,
    about: "keep what every record was, so that the API tells the state of any height from now on (?height=)",
  },
  "storage.cache-mib": {
    kind: "integer",
    standard: 64,
    least: 8,
    most: 65_536,
    about: "memory for what is read from disk",
  },
  "threads.verifiers": {
    kind: "integer",
    standard: 1,
    least: 1,
    most: 64,
    about: "threads that check signatures",
  },
  "log.level": {
    kind: "choice",
    standard: "info",
    of: ["trace", "debug", "info", "warn", "error", "silent"],
    about: "how much is logged",
  },
  "log.format": {
    kind: "choice",
    standard: "json",
    of: ["json", "pretty"],
    about: "one JSON object a line, or for a person's eyes",
  },
} as const satisfies Readonly<Record<string, SettingKind & Described>>;

export type SettingName = keyof typeof SETTINGS;

type ValueOfKind<K> = K extends { readonly kind: "switch" }
  ? boolean
  : K extends { readonly kind: "integer" | "port" }
    ? number
    : string;

export type Settings = { readonly [Name in SettingName]: ValueOfKind<(typeof SETTINGS)[Name]> };

// biome-ignore lint/nursery/noUnsafeTypeAssertion: the keys of a literal object are its names
export const SETTING_NAMES = Object.keys(SETTINGS) as readonly SettingName[];

export function flagOf(name: SettingName): string {
  return `--${name.replaceAll(".", "-")}`;
}

export function variableOf(name: SettingName): string {
  return `TOUCHMARK_${name.replaceAll(/[.-]/g, "_").toUpperCase()}`;
}
