/**
 * Imports a user's workload file. Its imports of the SDK are linked to this program's own modules. The release
 * archive has no packages to resolve, and the errors of a second copy would fail every `instanceof`.
 */
import { statSync } from "node:fs";
import { registerHooks } from "node:module";
import { pathToFileURL } from "node:url";
import { propertiesOf } from "@touchmark/core";
import { DOMAINS } from "@touchmark/tasks/internal/domains";
import { CliError, didYouMean, EXIT, toCliError, usageError } from "../terminal/errors.ts";
import type { WorkloadDefinition } from "./workload-api.ts";

const SDK: Readonly<Record<string, () => Promise<object>>> = {
  "cli/workload": () => import("./workload-api.ts"),
  api: () => import("@touchmark/api"),
  client: () => import("@touchmark/client"),
  "client/files": () => import("@touchmark/client/files"),
  "client/keys": () => import("@touchmark/client/keys"),
  "client/light": () => import("@touchmark/client/light"),
  "client/native": () => import("@touchmark/client/native"),
  "client/text": () => import("@touchmark/client/text"),
  core: () => import("@touchmark/core"),
  importer: () => import("@touchmark/importer"),
  state: () => import("@touchmark/state"),
  tasks: () => import("@touchmark/tasks"),
  "tasks/labels": () => import("@touchmark/tasks/labels"),
  "tasks/views": () => import("@touchmark/tasks/views"),
  ...Object.fromEntries(Object.entries(DOMAINS).map(([name, it]) => [`tasks/${name}`, it.load])),
};
const SCOPE = "@touchmark/";
const ADVICE = 'See "Write your own workload" in docs/guide/load-testing.md, and examples/load/holds.ts.';

/** The URLs of the workload file and of the files that it imports. */
const userFiles = new Set<string>();
let linking: Promise<void> | undefined;

/** Returns the URL of a module that has the same exports. */
async function urlOfCopy(name: string, exported: object): Promise<string> {
  const names = Object.keys(exported).join();
  const source = `/* ${name} */ export let ${names}; export default ($) => { ({ ${names} } = $); };`;
  const url = `data:text/javascript,${encodeURIComponent(source)}`;
  (await import(url)).default(exported);
  return url;
}

/** The hook is synchronous, so every entry point is loaded in advance. */
async function linkSdk(): Promise<void> {
  const urls = new Map<string, string>();
  for (const [name, load] of Object.entries(SDK)) urls.set(SCOPE + name, await urlOfCopy(name, await load()));
  registerHooks({
    resolve(specifier, context, next) {
      if (!userFiles.has(specifier) && !userFiles.has(context.parentURL ?? "")) {
        return next(specifier, context);
      }
      const url = urls.get(specifier);
      if (url !== undefined) return { url, shortCircuit: true };
      if (specifier.startsWith(SCOPE)) {
        throw new Error(`a workload cannot import ${specifier}${didYouMean(specifier, [...urls.keys()])}`);
      }
      const resolved = next(specifier, context);
      if (resolved.url.startsWith("file:")) userFiles.add(resolved.url);
      // The nearest package.json may declare CommonJS, as that of `npm init` does.
      return resolved.url.endsWith(".ts") ? { ...resolved, format: "module-typescript" } : resolved;
    },
  });
}

/** An error's message, with the first line of a workload file in its stack. */
export function describeFailure(error: unknown): string {
  if (!(error instanceof Error)) return String(error);
  const frame = [...(error.stack ?? "").matchAll(/(file:\/\/\S+?\/([^/\s]+?)):(\d+)/g)].find(([, url = ""]) =>
    userFiles.has(url),
  );
  return frame === undefined ? error.message : `${error.message} (${frame[2]}:${frame[3]})`;
}

function workloadError(phase: string, cause: unknown): CliError {
  const { code = "USAGE", exit = EXIT.usage, advice = "" } = toCliError(cause) ?? {};
  const message = `the workload failed in ${phase}: ${describeFailure(cause)}`;
  return new CliError(code, exit, message, advice || ADVICE, cause);
}

/** Runs the user's code, whose exceptions are not internal errors. */
export async function inWorkload<T>(phase: string, run: () => T | Promise<T>): Promise<T> {
  try {
    return await run();
  } catch (cause) {
    throw workloadError(phase, cause);
  }
}

function checkDefinition(value: unknown): asserts value is WorkloadDefinition {
  const { keys, setup, start, teardown, ...others } = propertiesOf(value);
  if (typeof start !== "function") {
    throw new Error("its default export must be defineWorkload({ keys, start })");
  }
  if (!Array.isArray(keys) || keys.length === 0 || keys.some((it) => typeof it !== "string")) {
    throw new Error("keys must list at least one key name");
  }
  if ([setup, teardown].some((it) => it !== undefined && typeof it !== "function")) {
    throw new Error("setup and teardown must be functions");
  }
  const [unknown] = Object.keys(others);
  if (unknown !== undefined) {
    throw new Error(`unknown field ${unknown}, expected keys, setup, start or teardown`);
  }
}

export async function importWorkload(path: string): Promise<WorkloadDefinition> {
  if (statSync(path, { throwIfNoEntry: false })?.isFile() !== true) {
    throw usageError(`there is no workload file ${path}`, "Check the path.");
  }
  linking ??= linkSdk();
  await linking;
  const url = pathToFileURL(path).href;
  userFiles.add(url);
  try {
    const exported: unknown = (await import(url)).default;
    checkDefinition(exported);
    return exported;
  } catch (cause) {
    throw usageError(`cannot load the workload ${path}: ${describeFailure(cause)}`, ADVICE);
  }
}
