import { readFileSync } from "node:fs";
import { isValidatorKey, type ValidatorKey } from "@touchmark/consensus";
import { hexToBytes, nearest } from "@touchmark/core";
import { parse, TomlError } from "smol-toml";
import { NodeError } from "../runtime/errors.ts";
import type { ConfigText } from "./config-text.ts";
import {
  SETTING_NAMES,
  SETTINGS,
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
  /** What flags say, by the settings' names. */
  readonly flags: Readonly<Partial<Record<SettingName, string>>>;
  readonly env: Readonly<Record<string, string | undefined>>;
}

type Value = string | number | boolean;

/** Where a value comes from, for whoever reads the error. */
interface Said {
  readonly where: string;
  readonly value: unknown;
}

const FILE_BYTES_MAX = 1_048_576;
const PEERS_MAX = 256;
export const ADDRESSES_MAX = 8;
export const ADDRESS_CHARS_MAX = 256;

function wrong(where: string, what: string): NodeError {
  return new NodeError("CONFIG_INVALID", { at: where, what });
}

/** N-10: flag before variable before file before standard; whatever isn't known is an error. */
export function readConfig({ path, flags, env }: ConfigSources): Config {
  const file = readFile(path);
  const values: Partial<Record<SettingName, Value>> = {};
  for (const name of SETTING_NAMES) {
    const said = saidOf(name, file, { path, flags, env });
    values[name] =
      said === undefined ? standardOf(name, Number(values["port-base"])) : judge(SETTINGS[name], said);
  }
  checkVariables(env);
  // biome-ignore lint/nursery/noUnsafeTypeAssertion: every name has a value of its kind
  const settings = values as Settings;
  checkPorts(settings, path);
  checkHistory(settings, path);
  return { ...settings, peers: file.peers };
}

function saidOf(name: SettingName, file: ConfigFile, { path, flags, env }: ConfigSources): Said | undefined {
  const flag = flags[name];
  if (flag !== undefined) return { where: `--${name.replaceAll(".", "-")}`, value: flag };
  const variable = env[variableOf(name)];
  if (variable !== undefined) return { where: variableOf(name), value: variable };
  const value = file.values.get(name);
  return value === undefined ? undefined : { where: `${path}: ${name}`, value };
}

function standardOf(name: SettingName, portBase: number): Value {
  const setting: SettingKind = SETTINGS[name];
  return setting.kind === "port" ? portBase + setting.above : setting.standard;
}

/** Texts from flags and variables are read as what the setting is; a file has types of its own. */
function judge(setting: SettingKind, { where, value }: Said): Value {
  switch (setting.kind) {
    case "switch": {
      if (value === true || value === "true") return true;
      if (value === false || value === "false") return false;
      throw wrong(where, "it is true or false");
    }
    case "choice":
      if (typeof value === "string" && setting.of.includes(value)) return value;
      throw wrong(where, `it is one of ${setting.of.join(", ")}`);
    case "text":
      if (typeof value === "string" && setting.pattern.test(value)) return value;
      throw wrong(where, `it is ${setting.means}`);
    case "port":
      return integerOf(where, value, 1, 65_535);
    case "integer":
      return integerOf(where, value, setting.least, setting.most);
  }
}

function integerOf(where: string, value: unknown, least: number, most: number): number {
  const number = typeof value === "string" && /^\d{1,9}$/.test(value) ? Number(value) : value;
  const isGood = typeof number === "number" && Number.isInteger(number) && number >= least && number <= most;
  if (isGood) return number;
  throw wrong(where, `it is a whole number from ${least} to ${most}`);
}

function checkPorts(settings: Settings, path: string): void {
  const names = ["p2p.port", "api.port", "metrics.port", "admin.port"] as const;
  for (const [i, name] of names.entries()) {
    const other = names.slice(0, i).find((it) => settings[it] === settings[name]);
    if (other !== undefined) throw wrong(path, `${other} and ${name} are the same port, ${settings[name]}`);
  }
}

/** N-115: what records were is never deleted, so the room that N-49 gives back would be filled again. */
function checkHistory(settings: Settings, path: string): void {
  if (settings["storage.history"] && settings["storage.keep-days"] > 0)
    throw wrong(path, "storage.history keeps everything: it goes with storage.keep-days = 0");
}

/** A misspelt variable would be passed over in silence. */
function checkVariables(env: ConfigSources["env"]): void {
  const known = [...SETTING_NAMES.map(variableOf), ...OTHER_VARIABLES];
  const unknown = Object.keys(env).find((name) => name.startsWith("TOUCHMARK_") && !known.includes(name));
  if (unknown !== undefined) throw wrong(unknown, `no such variable${hint(unknown, known)}`);
}

/** What other parts read from the environment. */
const OTHER_VARIABLES = ["TOUCHMARK_HOME", "TOUCHMARK_PASSPHRASE", "TOUCHMARK_VECTORS"];

function hint(word: string, known: readonly string[]): string {
  const near = nearest(word, known);
  return near === undefined ? "" : `: is ${near} meant?`;
}

/** What the file itself says otherwise than the standard. */
export function saidIn(path: string): ConfigText {
  const { values, peers } = readFile(path);
  return { settings: Object.fromEntries([...values].map(([name, value]) => [name, `${value}`])), peers };
}

interface ConfigFile {
  readonly values: ReadonlyMap<SettingName, unknown>;
  readonly peers: readonly ConfiguredPeer[];
}

function readFile(path: string): ConfigFile {
  let text: string;
  try {
    text = readFileSync(path, "utf8");
  } catch (cause) {
    throw new NodeError("CONFIG_MISSING", { at: path, cause });
  }
  if (text.length > FILE_BYTES_MAX) throw wrong(path, "it is larger than a mebibyte");
  return {
    values: settingsOf(path, parseToml(path, text)),
    peers: peersOf(path, parseToml(path, text)["peer"]),
  };
}

function parseToml(path: string, text: string): Readonly<Record<string, unknown>> {
  try {
    return parse(text);
  } catch (cause) {
    const line = cause instanceof TomlError ? `:${cause.line}` : "";
    throw new NodeError("CONFIG_INVALID", { at: `${path}${line}`, what: "this is no TOML", cause });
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
  const take = (name: string, value: unknown): void => {
    const known = SETTING_NAMES.find((it) => it === name);
    if (known === undefined) throw wrong(path, `no setting is called ${name}${hint(name, SETTING_NAMES)}`);
    values.set(known, value);
  };
  for (const [name, value] of Object.entries(root)) {
    if (name === "peer") continue;
    if (!isTable(value)) take(name, value);
    else for (const [inner, it] of Object.entries(value)) take(`${name}.${inner}`, it);
  }
  return values;
}

function peersOf(path: string, listed: unknown): readonly ConfiguredPeer[] {
  if (listed === undefined) return [];
  if (!Array.isArray(listed) || listed.length > PEERS_MAX)
    throw wrong(path, `[[peer]] stands up to ${PEERS_MAX} times`);
  const peers = listed.map((it: unknown, i) => peerOf(`${path}: peer ${i + 1}`, it));
  const keys = new Set(peers.map((it) => it.key.join()));
  if (keys.size < peers.length) throw wrong(path, "a peer's key stands twice");
  return peers;
}

function peerOf(where: string, entry: unknown): ConfiguredPeer {
  if (!isTable(entry)) throw wrong(where, "it is a table of key and addresses");
  const unknown = Object.keys(entry).find((name) => name !== "key" && name !== "addresses");
  if (unknown !== undefined)
    throw wrong(where, `a peer has no ${unknown}${hint(unknown, ["key", "addresses"])}`);
  const { key, addresses } = entry;
  const bytes = typeof key === "string" ? hexToBytes(key) : undefined;
  if (bytes === undefined || !isValidatorKey(bytes)) throw wrong(where, "key is 64 hexadecimal digits");
  const isList = Array.isArray(addresses) && addresses.length >= 1 && addresses.length <= ADDRESSES_MAX;
  if (!isList || !addresses.every(isAddress))
    throw wrong(where, "addresses are 1 to 8 texts such as /ip4/192.0.2.7/tcp/7701");
  return { key: bytes, addresses };
}

/** Of a peer, as a multiaddress. */
export function isAddress(value: unknown): value is string {
  const isText = typeof value === "string" && value.length <= ADDRESS_CHARS_MAX;
  return isText && /^\/(?:ip4|ip6|dns|dns4|dns6)\/[^/]+\/tcp\/\d{1,5}$/.test(value);
}

/** A peer as it is written on a command line: KEY@ADDRESS, with more addresses behind commas. */
export function peerOfText(text: string): ConfiguredPeer {
  const [key = "", listed = ""] = text.split("@");
  return peerOf(`--peer ${text}`, { key, addresses: listed.split(",") });
}

/** What a setting lists, between commas. */
export function listOf(text: string): readonly string[] {
  return text.split(",").filter((it) => it !== "");
}
