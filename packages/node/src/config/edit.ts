/** `touchmark node config set`: changes one line of config.toml, and keeps the operator's comments. */
import {
  closeSync,
  fchmodSync,
  openSync,
  readFileSync,
  realpathSync,
  renameSync,
  rmSync,
  statSync,
  writeFileSync,
} from "node:fs";
import { closestMatch } from "@touchmark/core";
import { syncDirectoryOf } from "../runtime/durable-file.ts";
import { NodeError } from "../runtime/errors.ts";
import { readConfig, tomlValue } from "./config.ts";
import { homePaths, toHomeError } from "./home.ts";
import { SETTING_NAMES, SETTINGS, type SettingName } from "./settings.ts";

function withSetting(text: string, name: SettingName, value: string): string {
  const [section, key] = name.includes(".") ? name.split(".") : [undefined, name];
  const assignment = `${key} = ${tomlValue(SETTINGS[name].kind, value)}`;

  const lines = text.split("\n");
  const header = lines.findIndex((it) => new RegExp(`^\\s*\\[\\s*${section}\\s*\\]`).test(it));
  if (section !== undefined && header < 0) return `${text}\n[${section}]\n${assignment}\n`;

  const start = header + 1;
  const next = lines.findIndex((it, at) => at >= start && /^\s*\[/.test(it));
  const find = (prefix: string) =>
    lines.findIndex(
      (it, at) => at >= start && (next < 0 || at < next) && new RegExp(`^\\s*${prefix}${key}\\s*=`).test(it),
    );

  // Replace the setting, or else its commented default.
  const old = [find(""), find("#\\s*")].find((it) => it >= 0);
  return lines.toSpliced(old ?? start, old === undefined ? 0 : 1, assignment).join("\n");
}

/** Replaces the file only if the result is valid. */
export function setSetting(home: string, text: string, value: string): void {
  const name = SETTING_NAMES.find((it) => it === text);
  if (name === undefined) {
    const match = closestMatch(text, SETTING_NAMES);
    const detail = `unknown setting${match === undefined ? "" : ` (did you mean ${match}?)`}`;
    throw new NodeError("CONFIG_INVALID", { at: text, detail });
  }

  const { config } = homePaths(home);
  readConfig({ path: config, flags: { [name]: value }, env: {} });

  const path = realpathSync(config);
  const temporary = `${path}.new-${process.pid}`;
  try {
    const { mode } = statSync(path);
    const changed = withSetting(readFileSync(path, "utf8"), name, value);
    writeNewFile(temporary, changed, mode);
    readConfig({ path: temporary, flags: {}, env: {} });
    renameSync(temporary, path);
    syncDirectoryOf(path);
  } catch (error) {
    rmSync(temporary, { force: true });
    throw toHomeError(error, path);
  }
}

function writeNewFile(path: string, text: string, mode: number): void {
  const descriptor = openSync(path, "wx", 0o600);
  try {
    fchmodSync(descriptor, mode);
    writeFileSync(descriptor, text, { flush: true });
  } finally {
    closeSync(descriptor);
  }
}
