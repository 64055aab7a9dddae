import { readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";

/** The directory of the innermost installed package in a path. */
const PACKAGE_DIRECTORY = /^(.*[\\/]node_modules[\\/](?:@[^\\/]+[\\/])?[^\\/]+)[\\/]/;
const LICENCE_FILE = /^(?:licen[cs]e|copying|notice)/i;

function noticeOf(directory: string): string {
  const { name, version, license } = JSON.parse(readFileSync(join(directory, "package.json"), "utf8"));
  const texts = readdirSync(directory, { withFileTypes: true })
    .filter((it) => it.isFile() && LICENCE_FILE.test(it.name))
    .map((it) => readFileSync(join(directory, it.name), "utf8").trim());
  return [`## ${name} ${version} (${license})`, ...texts].join("\n\n");
}

/** The licences of the third-party packages in a bundle. Most licences require that every copy includes them. */
export function licencesOf(moduleIds: readonly string[]): string {
  const directories = new Set(moduleIds.flatMap((it) => PACKAGE_DIRECTORY.exec(it)?.[1] ?? []));
  const notices = [...directories].map(noticeOf).sort((a, b) => a.localeCompare(b, "en"));
  return `${["# Licences of bundled packages", ...notices].join("\n\n")}\n`;
}
