import { bytesToHex } from "@touchmark/core";
import { NodeError } from "../runtime/errors.ts";
import {
  type Config,
  type ConfigSources,
  type ConfiguredPeer,
  readConfig,
  readConfigText,
} from "./config.ts";
import { checkConfig, type OpenedHome } from "./home.ts";
import { isReloadable, SETTING_NAMES, type SettingName } from "./settings.ts";
import { readTlsFiles } from "./tls.ts";

export type Overrides = Omit<ConfigSources, "path">;

export interface ReloadPlan {
  /** The running node's home, with the changes that need no restart. */
  readonly home: OpenedHome;
  /** Names without values, because a value such as `index.url` can contain a password. */
  readonly changed: readonly string[];
  readonly needsRestart: readonly SettingName[];
}

function peerChanges(before: readonly ConfiguredPeer[], after: readonly ConfiguredPeer[]): readonly string[] {
  const byKey = (peers: typeof before) =>
    new Map(peers.map((it) => [bytesToHex(it.key), it.addresses.join()]));
  const old = byKey(before);
  const next = byKey(after);
  return [...new Set([...old.keys(), ...next.keys()])]
    .filter((key) => old.get(key) !== next.get(key))
    .map((key) => `peer ${key} (${next.get(key) ?? "removed"})`);
}

/** A file that is cut short, as by a full disk or a write in progress, is often valid TOML. */
function whyIncomplete(text: string, current: Config, wanted: Config): string | undefined {
  if (text.trim() === "") return "it is empty";
  if (!text.endsWith("\n")) return "it does not end with a line break";
  const settings = SETTING_NAMES.filter((it) => isReloadable(it) && wanted[it] !== current[it]);
  const peers = wanted.peers.length < current.peers.length ? current.peers : [];
  const missing =
    settings.find((it) => !new RegExp(`\\b${it.split(".").at(-1)}["']?\\s*=`).test(text)) ??
    peers.map((it) => bytesToHex(it.key)).find((it) => !text.toLowerCase().includes(it));
  return missing && `it no longer mentions ${missing}. To remove a setting or a peer, comment it out`;
}

/** N-1004: reads and validates the configuration and the TLS files again. It changes nothing. */
export function planReload(current: OpenedHome, overrides: Overrides): ReloadPlan {
  const { paths } = current;
  const text = readConfigText(paths.config);
  const wanted = readConfig({ path: paths.config, ...overrides }, text);
  const reason = whyIncomplete(text, current.config, wanted);
  if (reason !== undefined) {
    throw new NodeError("CONFIG_INVALID", {
      at: paths.config,
      detail: `the file may be incomplete: ${reason}`,
    });
  }
  checkConfig({ ...current, config: wanted });
  const wantedTls = readTlsFiles(paths.home, wanted, current.tls);
  // A listener cannot switch between HTTP and HTTPS.
  const switchesTls = (wantedTls === undefined) !== (current.tls === undefined);
  const isLive = (name: SettingName) => isReloadable(name) && !(switchesTls && name.startsWith("api.tls-"));
  const different = SETTING_NAMES.filter((it) => wanted[it] !== current.config[it]);
  const live = different.filter(isLive);
  const config = {
    ...current.config,
    ...Object.fromEntries(live.map((it) => [it, wanted[it]])),
    peers: wanted.peers,
  };
  const home = { ...current, config, tls: switchesTls ? current.tls : wantedTls };
  // The mixture of old and new settings must be safe too.
  checkConfig(home);
  const certificate = home.tls?.cert === current.tls?.cert ? [] : ["TLS certificate"];
  return {
    home,
    changed: [...live, ...certificate, ...peerChanges(current.config.peers, wanted.peers)],
    needsRestart: different.filter((it) => !isLive(it)),
  };
}
