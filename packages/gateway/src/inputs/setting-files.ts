/** Files that the configuration names, such as passwords and certificates. */
import { readFileSync } from "node:fs";
import type { ConfigSection } from "@touchmark/client";

export function readSettingFile(section: ConfigSection, key: string): Buffer | undefined {
  const path = section.path(key);
  try {
    return path === undefined ? undefined : readFileSync(path);
  } catch {
    return section.fail(key, `cannot read ${path}`, "Check the path and the file's permissions.");
  }
}

/** Editors usually add a final newline, which is not part of the secret. */
export function readSecret(section: ConfigSection, key: string): string | undefined {
  const secret = readSettingFile(section, key)
    ?.toString("utf8")
    .replace(/\r?\n$/, "");
  return secret === "" ? section.fail(key, "the file is empty") : secret;
}
