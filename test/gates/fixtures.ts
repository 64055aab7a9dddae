import { spawnSync } from "node:child_process";
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import { onTestFinished } from "vitest";
import type { Finding, Tree } from "../../scripts/tidy/tree.ts";

export const ROOT = join(import.meta.dirname, "../..");

/** Builds an in-memory tree from a map of paths to file contents. */
export function treeOf(files: Readonly<Record<string, string>>): Tree {
  return Object.entries(files).map(([path, text]) => ({ path, text }));
}

export function messagesOf(findings: readonly Finding[]): readonly string[] {
  return findings.map(({ path, line, message }) => `${path}:${line} ${message}`);
}

/** Joins the parts of a banned word, so that the test file itself does not contain the word. */
export function joined(...parts: readonly string[]): string {
  return parts.join("");
}

/** Writes files to a temporary directory, which is removed after the test. */
export function writeFixture(files: Readonly<Record<string, string>>): string {
  const directory = mkdtempSync(join(tmpdir(), "touchmark-gate-"));
  onTestFinished(() => rmSync(directory, { recursive: true }));
  for (const [path, text] of Object.entries(files)) {
    mkdirSync(dirname(join(directory, path)), { recursive: true });
    writeFileSync(join(directory, path), text);
  }
  return directory;
}

export interface GateRun {
  readonly code: number | null;
  readonly stdout: string;
  readonly stderr: string;
}

/** Runs a tool from node_modules/.bin. */
export function runGate(name: "tsc" | "biome" | "vitest", args: readonly string[], cwd: string): GateRun {
  const run = spawnSync(join(ROOT, "node_modules/.bin", name), args, { cwd, encoding: "utf8" });
  return { code: run.status, stdout: run.stdout, stderr: run.stderr };
}
