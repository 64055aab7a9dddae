import { bytesToHex } from "@touchmark/core";
import type { ConfiguredPeer } from "./config.ts";
import { SETTING_NAMES, SETTINGS, type SettingKind, type SettingName } from "./settings.ts";

export interface ConfigText {
  /** What is said otherwise than its standard. */
  readonly settings: Readonly<Partial<Record<SettingName, string>>>;
  readonly peers: readonly ConfiguredPeer[];
}

function valueText(kind: SettingKind["kind"], value: string): string {
  return kind === "text" || kind === "choice" ? JSON.stringify(value) : value;
}

/** N-11: a file that a person can edit: each setting with what it is for; those that nobody has changed as comments. */
export function configText({ settings, peers }: ConfigText): string {
  const lines = ["# What each setting is for stands above it; a line without # overrides the standard.", ""];
  let section = "";
  for (const name of SETTING_NAMES) {
    const setting: SettingKind & { readonly about: string } = SETTINGS[name];
    const [first = "", second] = name.split(".");
    if (second !== undefined && first !== section) {
      section = first;
      lines.push(`[${section}]`);
    }
    const said = settings[name];
    const standard = setting.kind === "port" ? "" : String(setting.standard);
    const value = said ?? standard;
    lines.push(`# ${setting.about}`);
    if (said !== undefined || value !== "") {
      lines.push(`${said === undefined ? "# " : ""}${second ?? first} = ${valueText(setting.kind, value)}`);
    }
    lines.push("");
  }
  for (const { key, addresses } of peers) {
    const listed = addresses.map((it) => JSON.stringify(it)).join(", ");
    lines.push("[[peer]]", `key = "${bytesToHex(key)}"`, `addresses = [${listed}]`, "");
  }
  return lines.join("\n");
}
