/**
 * Every node setting, with its name in config.toml, valid values and default. The flag (`--api-port`)
 * and the environment variable (`TOUCHMARK_API_PORT`) are derived from the name. Values that all nodes must
 * share belong in the genesis instead.
 */
export type SettingKind =
  | {
      readonly kind: "text";
      readonly defaultValue: string;
      readonly pattern: RegExp;
      readonly expected: string;
    }
  | { readonly kind: "integer"; readonly defaultValue: number; readonly min: number; readonly max: number }
  | { readonly kind: "switch"; readonly defaultValue: boolean }
  /** A port that defaults to `port-base` plus `offset`. */
  | { readonly kind: "port"; readonly offset: number }
  | { readonly kind: "choice"; readonly defaultValue: string; readonly choices: readonly string[] };

export type Setting = SettingKind & { readonly description: string };

const HOST = /^[0-9A-Za-z.:-]{1,255}$/;
const host = { kind: "text", pattern: HOST, expected: "a host name or IP address" } as const;
const file = { kind: "text", pattern: /^.{0,4096}$/, expected: "a file path", defaultValue: "" } as const;

const PORT_BASE = 7_700;
const PORT_MAX = 65_535;

export const SETTINGS = {
  "port-base": {
    kind: "integer",
    defaultValue: PORT_BASE,
    min: 1_024,
    max: PORT_MAX - 3,
    description: "Base for the default ports: peers +1, API +2, metrics +3",
  },
  "p2p.host": { ...host, defaultValue: "127.0.0.1", description: "Address to listen on for peers" },
  "p2p.port": { kind: "port", offset: 1, description: "Port to listen on for peers" },
  "p2p.allow-list": {
    kind: "text",
    pattern: /^[0-9A-Fa-f.:,]{0,65536}$/,
    expected: "comma-separated hex keys and IP addresses",
    defaultValue: "",
    description: "Comma-separated peer keys and IP addresses that are never banned",
  },
  "p2p.announce": {
    kind: "text",
    defaultValue: "",
    pattern: /^(?:\/(?:ip4|ip6|dns|dns4|dns6)\/[^/]+\/tcp\/\d{1,5})?$/,
    expected: "a multiaddress such as /dns4/node.example.com/tcp/7701",
    description: "Address to advertise to other nodes, if it differs from the listen address",
  },
  "p2p.max-followers": {
    kind: "integer",
    defaultValue: 0,
    min: 0,
    max: 64,
    description:
      "Maximum number of followers to serve that no vote has admitted. Must be 0 if api.access is members",
  },
  "p2p.dial-validators": {
    kind: "switch",
    defaultValue: true,
    description:
      "Whether a follower connects to every validator. If false, it connects only to its configured peers and to other followers",
  },
  "p2p.gossip-peers": {
    kind: "integer",
    defaultValue: 4,
    min: 0,
    max: 32,
    description:
      "Number of discovered followers that a follower connects to, in addition to its configured peers",
  },
  "api.host": { ...host, defaultValue: "127.0.0.1", description: "Address to listen on for API requests" },
  "api.port": { kind: "port", offset: 2, description: "Port of the API" },
  "api.access": {
    kind: "choice",
    defaultValue: "members",
    choices: ["public", "members"],
    description: "Who can read: public (anyone reads everything) or members (private records need sign-in)",
  },
  "api.hosts": {
    kind: "text",
    pattern: /^(?:(?:[0-9A-Za-z._-]{1,255}|[0-9A-Fa-f]*:[0-9A-Fa-f]*:[0-9A-Fa-f:.]*)(?:,(?!$)|$)){0,64}$/,
    expected: "comma-separated host names or IP addresses without a port, such as api.example.com",
    defaultValue: "",
    description:
      "Comma-separated names by which clients reach the API and metrics ports. The address that a port listens on is always accepted",
  },
  "api.tls-cert": {
    ...file,
    description:
      "PEM file with the API's TLS certificate chain, relative to the home. Empty serves plain HTTP",
  },
  "api.tls-key": { ...file, description: "PEM file with the unencrypted private key of api.tls-cert" },
  "api.allow-insecure": {
    kind: "switch",
    defaultValue: false,
    description:
      "Serve plain HTTP on a non-loopback address without a trusted proxy. Anyone on the network path can then steal tokens",
  },
  "api.client-time-percent": {
    kind: "integer",
    defaultValue: 20,
    min: 1,
    max: 100,
    description: "Percentage of one core that the requests of one address, participant or peer may use",
  },
  "api.transactions-per-second": {
    kind: "integer",
    defaultValue: 10_000,
    min: 0,
    max: 1_000_000,
    description: "Submitted transactions per second for each client address. 0 disables the limit",
  },
  "api.trusted-proxies": {
    kind: "text",
    pattern: /^[0-9A-Fa-f.:,]{0,4096}$/,
    expected: "comma-separated IP addresses",
    defaultValue: "",
    description: "Comma-separated addresses of reverse proxies whose X-Forwarded-For header is trusted",
  },
  "api.cors-origins": {
    kind: "text",
    pattern: /^(?:\*|https?:\/\/[0-9a-z.:[\]-]{1,255}(?:,https?:\/\/[0-9a-z.:[\]-]{1,255}){0,31})?$/,
    expected: "* or comma-separated origins such as https://shop.example.com",
    defaultValue: "",
    description: "Comma-separated origins that may call the API from a browser, or * for all",
  },
  "web.enabled": {
    kind: "switch",
    defaultValue: true,
    description: "Serve the web app and product passports on the API port",
  },
  "web.devnet-service": {
    kind: "text",
    pattern: /^(?:http:\/\/127\.0\.0\.1:\d{1,5})?$/,
    expected: "a loopback origin such as http://127.0.0.1:7709",
    defaultValue: "",
    description: "Set by touchmark devnet: the service that gives the web app the devnet's test keys",
  },
  "metrics.host": {
    ...host,
    defaultValue: "127.0.0.1",
    description: "Address to listen on for metrics and health checks",
  },
  "metrics.port": { kind: "port", offset: 3, description: "Port for metrics and health checks" },
  "consensus.protocol": {
    kind: "text",
    pattern: /^(?:\/.{1,4095})?$/,
    expected: "an absolute path",
    defaultValue: "",
    description: "A file that replaces the consensus protocol, for research. Every node needs the same one",
  },
  "consensus.split-height": {
    kind: "integer",
    defaultValue: 0,
    min: 0,
    max: Number.MAX_SAFE_INTEGER,
    description:
      "Height at which the validators' state roots differed, or 0. Set it only as docs/guide/split-recovery.md says",
  },
  "recovery.key": {
    kind: "text",
    pattern: /^(?:[0-9a-f]{64})?$/,
    expected: "the 64 hex digits that `touchmark-node recover new-key` prints",
    defaultValue: "",
    description: "Public part of the offline key that restarts the chain after the loss of a quorum",
  },
  "signer.socket": {
    kind: "text",
    pattern: /^.{0,107}$/,
    expected: "a path of at most 107 characters",
    defaultValue: "",
    description: "Socket of a remote signer (touchmark-node signer). Empty uses the local key file",
  },
  "signer.address": {
    kind: "text",
    pattern: /^(?:[0-9a-f]{64}@[^@\s]{3,261})?$/,
    expected: "KEY@HOST:PORT, with the key that `touchmark node signer key` prints on the signer's host",
    defaultValue: "",
    description: "Remote signer on another host, as KEY@HOST:PORT. KEY is the signer's connection key",
  },
  "storage.sync": {
    kind: "switch",
    defaultValue: true,
    description:
      "Sync writes to disk. Disable only in tests: after a power failure the validator may need a new key",
  },
  "storage.min-free-mib": {
    kind: "integer",
    defaultValue: 64,
    min: 0,
    max: 100_000_000,
    description:
      "Pause the node when its disk has less free space than this. It resumes by itself at 32 MiB more",
  },
  "storage.tree-cache-mib": {
    kind: "integer",
    defaultValue: 128,
    min: 0,
    max: 4_096,
    description: "Memory for pages of the state tree. Each MiB holds about 3,800 entries",
  },
  "storage.archive": {
    kind: "switch",
    defaultValue: true,
    description:
      "Keep the lane batches of every block, so that the order can be audited. If false, old batches are deleted",
  },
  "storage.retention-days": {
    kind: "integer",
    defaultValue: 0,
    min: 0,
    max: 36_500,
    description: "Delete blocks, receipts and archived batches older than this many days. 0 keeps everything",
  },
  "storage.history": {
    kind: "switch",
    defaultValue: false,
    description:
      "Keep past values of all records for queries with ?height=. A new archive node then executes every block",
  },
  "files.replicate": {
    kind: "choice",
    defaultValue: "auto",
    choices: ["auto", "always", "never"],
    description:
      "Whether to keep a copy of every file: auto (only on a validator), always or never. Any node serves files by fetching them",
  },
  "files.s3-url": {
    kind: "text",
    pattern: /^(?:https?:\/\/[0-9A-Za-z.:[\]-]{1,255}(?:\/[\w.-]{1,255}){1,8})?$/,
    expected: "a bucket URL in path style, such as https://s3.eu-west-1.amazonaws.com/bucket/prefix",
    defaultValue: "",
    description:
      "S3-compatible bucket for files, with credentials from the AWS_* variables or an AWS role. Empty uses data/files",
  },
  "files.s3-region": {
    kind: "text",
    pattern: /^[\w-]{1,64}$/,
    expected: "a region such as eu-west-1",
    defaultValue: "us-east-1",
    description: "Region of the bucket",
  },
  "files.mib-per-second": {
    kind: "integer",
    defaultValue: 32,
    min: 1,
    max: 10_000,
    description:
      "Rate limit for sending files to peers, for fetching them and for scrubbing, each. Keep it below the link's speed",
  },
  "files.min-free-mib": {
    kind: "integer",
    defaultValue: 512,
    min: 0,
    max: 100_000_000,
    description: "Stop accepting files and messages when the disk has less free space than this",
  },
  "files.scrub-hours": {
    kind: "integer",
    defaultValue: 168,
    min: 0,
    max: 8_760,
    description: "Verify every stored file at this interval. 0 disables scrubbing",
  },
  "messages.retention-days": {
    kind: "integer",
    defaultValue: 180,
    min: 1,
    max: 36_500,
    description: "Delete messages this many days after their order has ended, or after an enquiry was sent",
  },
  "index.enabled": {
    kind: "switch",
    defaultValue: true,
    description: "Keep an index for search, the inbox and looking up records by name",
  },
  "index.url": {
    kind: "text",
    pattern: /^(?:postgres(?:ql)?:\/\/\S{1,2048})?$/,
    expected: "a URL such as postgres://touchmark@localhost/touchmark",
    defaultValue: "",
    description:
      "PostgreSQL database for the index, which no other node may use. Give the password in PGPASSWORD. Empty uses SQLite in data/index.sqlite",
  },
  "threads.verifiers": {
    kind: "integer",
    defaultValue: 1,
    min: 1,
    max: 64,
    description: "Number of signature verification threads",
  },
  "log.level": {
    kind: "choice",
    defaultValue: "info",
    choices: ["trace", "debug", "info", "warn", "error", "silent"],
    description: "Minimum log level",
  },
  "log.format": {
    kind: "choice",
    defaultValue: "json",
    choices: ["json", "pretty"],
    description: "Log format: json (one object per line) or pretty (for terminals)",
  },
  "doctor.backup-hours": {
    kind: "integer",
    defaultValue: 48,
    min: 0,
    max: 100_000,
    description: "Warn if the latest backup is older than this. 0 disables the check",
  },
  "doctor.certificate-days": {
    kind: "integer",
    defaultValue: 14,
    min: 0,
    max: 3_650,
    description: "Warn if the TLS certificate expires within this many days",
  },
  "doctor.clock-ms": {
    kind: "integer",
    defaultValue: 50,
    min: 1,
    max: 86_400_000,
    description: "Warn if a clock differs from the other validators' by more than this",
  },
  "doctor.disk-days": {
    kind: "integer",
    defaultValue: 14,
    min: 0,
    max: 3_650,
    description: "Warn if the disk will be full within this many days",
  },
  "doctor.disk-mib": {
    kind: "integer",
    defaultValue: 2_048,
    min: 0,
    max: 100_000_000,
    description: "Warn if the disk has less free space than this",
  },
  "doctor.fsync-ms": {
    kind: "integer",
    defaultValue: 20,
    min: 0,
    max: 600_000,
    description: "Warn if a synced write takes longer than this",
  },
  "doctor.lag-blocks": {
    kind: "integer",
    defaultValue: 100,
    min: 0,
    max: 100_000_000,
    description: "Warn if the node is more blocks than this behind the network",
  },
  "doctor.stall-seconds": {
    kind: "integer",
    defaultValue: 180,
    min: 1,
    max: 86_400,
    description:
      "Report a stalled chain if the latest block is older than this. An idle chain makes one every minute",
  },
  "doctor.timeout-seconds": {
    kind: "integer",
    defaultValue: 20,
    min: 1,
    max: 3_600,
    description: "How long the doctor waits for the node. A failing port takes up to 10 s",
  },
  "doctor.skip": {
    kind: "text",
    pattern: /^[a-z,-]{0,256}$/,
    expected: "comma-separated names of checks, such as backup,recovery-key",
    defaultValue: "",
    description: "Comma-separated checks that the doctor leaves out",
  },
} as const satisfies Readonly<Record<string, Setting>>;

export type SettingName = keyof typeof SETTINGS;

type ValueOfKind<K> = K extends { readonly kind: "switch" }
  ? boolean
  : K extends { readonly kind: "integer" | "port" }
    ? number
    : K extends { readonly choices: readonly (infer Choice)[] }
      ? Choice
      : string;

export type Settings = { readonly [Name in SettingName]: ValueOfKind<(typeof SETTINGS)[Name]> };

// biome-ignore lint/nursery/noUnsafeTypeAssertion: Object.keys of a literal object returns exactly its keys
export const SETTING_NAMES = Object.keys(SETTINGS) as readonly SettingName[];

const RELOADABLE: readonly SettingName[] = [
  "p2p.allow-list",
  "api.hosts",
  "api.tls-cert",
  "api.tls-key",
  "api.client-time-percent",
  "api.transactions-per-second",
  "api.trusted-proxies",
  "log.level",
];

/** N-1004: whether a running node can adopt a new value. */
export function isReloadable(name: string): boolean {
  return name.startsWith("doctor.") || RELOADABLE.some((it) => it === name);
}

export function descriptionOf(name: SettingName): string {
  return `${SETTINGS[name].description}${RELOADABLE.includes(name) ? " (reloadable)" : ""}`;
}

export function flagOf(name: SettingName): string {
  return `--${name.replaceAll(".", "-")}`;
}

export function variableOf(name: SettingName): string {
  return `TOUCHMARK_${name.replaceAll(/[.-]/g, "_").toUpperCase()}`;
}
