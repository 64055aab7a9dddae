/** Reads `releases.json`, which lists every release, oldest first. */
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { ROOT } from "./checkout.ts";

export const RELEASES_FILE = "releases.json";

export interface Release {
  readonly release: string;
  readonly ledgerVersion: number;
  readonly commit: string;
  readonly diskFormat: number;
  /** Covers the code that decides results. */
  readonly digest: string;
}

export function readReleases(root = ROOT): readonly Release[] {
  return JSON.parse(readFileSync(join(root, RELEASES_FILE), "utf8"));
}
