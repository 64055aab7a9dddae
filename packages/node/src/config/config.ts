/** Reads, validates and renders the node configuration. */
import { readFileSync } from "node:fs";
import { isValidatorKey, type ValidatorKey } from "@touchmark/consensus";
import { bytesToHex, closestMatch, hexToBytes } from "@touchmark/core";
import { LAUNCHER_VARIABLES, nextProgram } from "@touchmark/core/internal/launcher";
import { parse, TomlError } from "smol-toml";
import { NodeError } from "../runtime/errors.ts";
import {
  descriptionOf,
  flagOf,
  SETTING_NAMES,
  SETTINGS,
  type Setting,
  type SettingKind,
  type SettingName,
  type Settings,
  variableOf,
} from "./settings.ts";

export interface ConfiguredPeer {
  readonly key: ValidatorKey;
  /** Multiaddresses, such as `/ip4/192.0.2.7/tcp/7701`. */
  readonly addresses: readonly string[];
}

export interface Config extends Settings {
  readonly peers: readonly ConfiguredPeer[];
}

export interface ConfigSources {
  readonly path: string;
  /** Command-line values by setting name. */
  readonly flags: Readonly<Partial<Record<SettingName, string>>>;
  readonly env: Readonly<Record<string, string | undefined>>;
}

type Value = string | number | boolean;

/** An unvalidated value and its source, for error messages. */
interface RawValue {
  readonly source: string;
  readonly value: unknown;
}

const FILE_BYTES_MAX = 1_048_576;
export const PEERS_MAX = 256;
export const ADDRESSES_MAX = 8;
export const ADDRESS_CHARS_MAX = 256;

function invalid(source: string, detail: string): NodeError {
  return new NodeError("CONFIG_INVALID", { at: source, detail });
}

/** N-376: the release that has started this process has accepted the names of settings, and may know more of them. */
function hasNextRelease(): boolean {
  return nextProgram("touchmark-node", process.env) !== undefined;
}

/** Precedence is flag, environment variable, file, default. Unknown names are errors. */
export function readConfig({ path, flags, env }: ConfigSources, text = readConfigText(path)): Config {
  const file = parseFile(path, text);
  const values: Partial<Record<SettingName, Value>> = {};
  for (const name of SETTING_NAMES) {
    const raw = rawValueOf(name, file, { path, flags, env });
    values[name] = raw === undefined ? defaultOf(name, Number(values["port-base"])) : parseValue(name, raw);
  }
  if (!hasNextRelease()) checkVariables(env);
  // biome-ignore lint/nursery/noUnsafeTypeAssertion: the loop above validated a value for every setting
  const settings = values as Settings;
  checkPorts(settings, path);
  checkHistory(settings, path);
  checkFollowers(settings, path);
  return { ...settings, peers: file.peers };
}

function rawValueOf(
  name: SettingName,
  file: ConfigFile,
  { path, flags, env }: ConfigSources,
): RawValue | undefined {
  const flag = flags[name];
  if (flag !== undefined) return { source: flagOf(name), value: flag };
  const variable = env[variableOf(name)];
  if (variable !== undefined) return { source: variableOf(name), value: variable };
  const value = file.values.get(name);
  return value === undefined ? undefined : { source: `${path}: ${name}`, value };
}

function defaultOf(name: SettingName, portBase: number): Value {
  const setting: SettingKind = SETTINGS[name];
  return setting.kind === "port" ? portBase + setting.offset : setting.defaultValue;
}

/** Flags and variables are always strings, while TOML values are typed. Both forms are accepted. */
function parseValue(name: SettingName, { source, value }: RawValue): Value {
  const setting: SettingKind = SETTINGS[name];
  switch (setting.kind) {
    case "switch": {
      if (value === true || value === "true") return true;
      if (value === false || value === "false") return false;
      throw invalid(source, `expected true or false, got ${value}`);
    }
    case "choice":
      if (typeof value === "string" && setting.choices.includes(value)) return value;
      throw invalid(source, `expected one of ${setting.choices.join(", ")}, got ${value}`);
    case "text":
      if (typeof value === "string" && setting.pattern.test(value)) return value;
      // The error is logged, and a URL can contain a password.
      throw invalid(source, `expected ${setting.expected}${name.endsWith("url") ? "" : `, got ${value}`}`);
    case "port":
      return parseInteger(source, value, 1, 65_535);
    case "integer":
      return parseInteger(source, value, setting.min, setting.max);
  }
}

function parseInteger(source: string, value: unknown, min: number, max: number): number {
  const number = typeof value === "string" && /^\d{1,9}$/.test(value) ? Number(value) : value;
  const isValid = typeof number === "number" && Number.isInteger(number) && number >= min && number <= max;
  if (isValid) return number;
  throw invalid(source, `expected an integer from ${min} to ${max}, got ${value}`);
}

function checkPorts(settings: Settings, path: string): void {
  const names = ["p2p.port", "api.port", "metrics.port"] as const;
  for (const [i, name] of names.entries()) {
    const other = names.slice(0, i).find((it) => settings[it] === settings[name]);
    if (other !== undefined) throw invalid(path, `${other} and ${name} both use port ${settings[name]}`);
  }
}

/** N-115: History is never pruned, so it would refill the space that pruning (N-49) frees. */
function checkHistory(settings: Settings, path: string): void {
  if (settings["storage.history"] && settings["storage.retention-days"] > 0) {
    throw invalid(path, "storage.history requires storage.retention-days = 0");
  }
}

/** N-148: A follower receives every block, so an unlisted one would bypass members mode. */
function checkFollowers(settings: Settings, path: string): void {
  if (settings["api.access"] === "members" && settings["p2p.max-followers"] > 0) {
    const fix = "admit each follower with `touchmark governance proposal create add-follower`";
    throw invalid(path, `p2p.max-followers must be 0 when api.access is members; ${fix}`);
  }
}

/** Rejects unknown TOUCHMARK_ variables so that a typo is not silently ignored. */
function checkVariables(env: ConfigSources["env"]): void {
  const known = [...SETTING_NAMES.map(variableOf), ...OTHER_VARIABLES];
  const unknown = Object.keys(env).find((name) => name.startsWith("TOUCHMARK_") && !known.includes(name));
  if (unknown !== undefined) throw invalid(unknown, `unknown environment variable${hint(unknown, known)}`);
}

/** Valid variables that are not settings. */
const OTHER_VARIABLES = [
  "TOUCHMARK_HOME",
  "TOUCHMARK_PASSPHRASE",
  "TOUCHMARK_VECTORS",
  ...LAUNCHER_VARIABLES,
];

function hint(word: string, known: readonly string[]): string {
  const suggestion = closestMatch(word, known);
  return suggestion === undefined ? "" : ` (did you mean ${suggestion}?)`;
}

/** Reads only the values that the file sets explicitly. */
export function readOverrides(path: string): ConfigOverrides {
  const { values, peers } = parseFile(path, readConfigText(path));
  return { settings: Object.fromEntries([...values].map(([name, value]) => [name, `${value}`])), peers };
}

interface ConfigFile {
  readonly values: ReadonlyMap<SettingName, unknown>;
  readonly peers: readonly ConfiguredPeer[];
}

export function readConfigText(path: string): string {
  try {
    return readFileSync(path, "utf8");
  } catch (cause) {
    throw new NodeError("CONFIG_MISSING", { at: path, cause });
  }
}

function parseFile(path: string, text: string): ConfigFile {
  if (text.length > FILE_BYTES_MAX) throw invalid(path, "the file is larger than 1 MiB");
  const root = parseToml(path, text);
  return { values: settingsOf(path, root), peers: peersOf(path, root["peer"]) };
}

function parseToml(path: string, text: string): Readonly<Record<string, unknown>> {
  try {
    return parse(text);
  } catch (cause) {
    const line = cause instanceof TomlError ? `:${cause.line}` : "";
    throw new NodeError("CONFIG_INVALID", { at: `${path}${line}`, detail: "invalid TOML", cause });
  }
}

function isTable(value: unknown): value is Readonly<Record<string, unknown>> {
  return typeof value === "object" && value !== null && !Array.isArray(value) && !(value instanceof Date);
}

function settingsOf(
  path: string,
  root: Readonly<Record<string, unknown>>,
): ReadonlyMap<SettingName, unknown> {
  const values = new Map<SettingName, unknown>();
  const set = (name: string, value: unknown): void => {
    const known = SETTING_NAMES.find((it) => it === name);
    if (known !== undefined) values.set(known, value);
    else if (!hasNextRelease()) throw invalid(path, `unknown setting ${name}${hint(name, SETTING_NAMES)}`);
  };
  for (const [name, value] of Object.entries(root)) {
    if (name === "peer") continue;
    if (!isTable(value)) set(name, value);
    else for (const [inner, it] of Object.entries(value)) set(`${name}.${inner}`, it);
  }
  return values;
}

function peersOf(path: string, list: unknown): readonly ConfiguredPeer[] {
  if (list === undefined) return [];
  if (!Array.isArray(list) || list.length > PEERS_MAX) {
    throw invalid(path, `expected at most ${PEERS_MAX} [[peer]] tables`);
  }
  const peers = list.map((it: unknown, i) => peerOf(`${path}: peer ${i + 1}`, it));
  const keys = new Set(peers.map((it) => it.key.join()));
  if (keys.size < peers.length) throw invalid(path, "two peers have the same key");
  return peers;
}

function peerOf(source: string, entry: unknown): ConfiguredPeer {
  if (!isTable(entry)) throw invalid(source, "expected a table with key and addresses");
  const unknown = Object.keys(entry).find((name) => name !== "key" && name !== "addresses");
  if (unknown !== undefined && !hasNextRelease()) {
    throw invalid(source, `unknown field ${unknown}${hint(unknown, ["key", "addresses"])}`);
  }
  const { key, addresses } = entry;
  const bytes = typeof key === "string" ? hexToBytes(key) : undefined;
  if (bytes === undefined || !isValidatorKey(bytes)) throw invalid(source, "key must be 64 hex digits");
  const isList = Array.isArray(addresses) && addresses.length >= 1 && addresses.length <= ADDRESSES_MAX;
  if (!isList || !addresses.every(isAddress)) {
    throw invalid(source, "addresses must be 1 to 8 multiaddresses such as /ip4/192.0.2.7/tcp/7701");
  }
  return { key: bytes, addresses };
}

/** True for a TCP multiaddress. */
export function isAddress(value: unknown): value is string {
  const isText = typeof value === "string" && value.length <= ADDRESS_CHARS_MAX;
  return isText && /^\/(?:ip4|ip6|dns|dns4|dns6)\/[^/]+\/tcp\/\d{1,5}$/.test(value);
}

/** Parses the value of `--peer`: KEY@ADDRESS[,ADDRESS...]. */
export function parsePeerFlag(text: string): ConfiguredPeer {
  const [key, list] = text.split("@");
  if (list === undefined) {
    throw invalid(`--peer ${text}`, "expected KEY@ADDRESS, such as KEY@/ip4/192.0.2.7/tcp/7701");
  }
  return peerOf(`--peer ${text}`, { key, addresses: list.split(",") });
}

/** Splits a comma-separated setting. */
export function splitList(text: string): readonly string[] {
  return text.split(",").filter((it) => it !== "");
}

export interface ConfigOverrides {
  /** The settings that differ from their defaults. */
  readonly settings: Readonly<Partial<Record<SettingName, string>>>;
  readonly peers: readonly ConfiguredPeer[];
}

export function tomlValue(kind: SettingKind["kind"], value: string): string {
  return kind === "text" || kind === "choice" ? JSON.stringify(value) : value;
}

/** Renders config.toml with a description of every setting. Defaults are commented out. */
export function renderConfig({ settings, peers }: ConfigOverrides): string {
  const lines = [
    "# Uncomment a setting to override its default.",
    "# `touchmark node admin reload` applies the reloadable settings and the peers. Others need a restart.",
    "",
  ];
  let section = "";
  for (const name of SETTING_NAMES) {
    const setting: Setting = SETTINGS[name];
    const [first = "", second] = name.split(".");
    if (second !== undefined && first !== section) {
      section = first;
      lines.push(`[${section}]`);
    }
    const override = settings[name];
    const defaultValue = setting.kind === "port" ? "" : String(setting.defaultValue);
    const value = override ?? defaultValue;
    lines.push(`# ${descriptionOf(name)}`);
    if (override !== undefined || value !== "") {
      lines.push(
        `${override === undefined ? "# " : ""}${second ?? first} = ${tomlValue(setting.kind, value)}`,
      );
    }
    lines.push("");
  }
  return [...lines, ...peers.map(renderPeer)].join("\n");
}

export function renderPeer({ key, addresses }: ConfiguredPeer): string {
  const quoted = addresses.map((it) => JSON.stringify(it)).join(", ");
  return `[[peer]]\nkey = "${bytesToHex(key)}"\naddresses = [${quoted}]\n`;
}
