/** N-1020: keeps this thread's custom modules equal to those that the ledger lists. */

import { getEnvironmentData, setEnvironmentData } from "node:worker_threads";
import {
  checkModuleChange,
  loadedModules,
  loadModules,
  ModuleError,
  type ModulePackage,
  readSavedModules,
} from "@touchmark/client/native";
import { assert, bytesToHex, equalBytes, must, propertiesOf } from "@touchmark/core";
import { ACCEPTED_MODULES } from "@touchmark/core/internal/launcher";
import { NodeError } from "@touchmark/node/runtime/errors";
import type { CustomModules } from "@touchmark/node/runtime/ledger";
import { type CustomModuleEntry, type StateView, versionsOf } from "@touchmark/state";

const DIRECTORY_KEY = "touchmark-module-directory";

/** Only a channel has one. Threads that start later inherit it. */
export function setModuleDirectory(directory: string | undefined): void {
  setEnvironmentData(DIRECTORY_KEY, directory ?? "");
}

function moduleDirectory(): string | undefined {
  return String(getEnvironmentData(DIRECTORY_KEY) ?? "") || undefined;
}

function isLoaded({ digest }: CustomModuleEntry): boolean {
  return loadedModules().some((it) => equalBytes(it.digest, digest));
}

function areLoaded(listed: readonly CustomModuleEntry[]): boolean {
  return listed.length === loadedModules().length && listed.every(isLoaded);
}

export function haveModulesChanged(state: StateView): boolean {
  return moduleDirectory() !== undefined && !areLoaded(versionsOf(state).modules);
}

function loadChainModules(listed: readonly CustomModuleEntry[]): void {
  const at = moduleDirectory();
  // N-474: without a module, this thread would reject its transactions and leave its records out of the state root.
  assert(at !== undefined || listed.every(isLoaded), "the custom modules of the chain must be loaded");
  if (at === undefined || areLoaded(listed)) return;
  try {
    loadModules(readSavedModules(at, listed));
  } catch (error) {
    throw error instanceof ModuleError
      ? new NodeError("MODULE_REQUIRED", { at, detail: error.message })
      : error;
  }
}

/** A check builds the whole registry, which is too slow to repeat every second. */
let lastCheck: { readonly modules: string; readonly problem: string | undefined } | undefined;

function moduleObstacle(entry: CustomModuleEntry): string | undefined {
  return problemOf(() => {
    const directory = must(moduleDirectory(), "the directory of the custom modules");
    const next = must(readSavedModules(directory, [entry])[0], "the module");
    const current = loadedModules();
    const modules = [...current, next].map((it) => it.name + bytesToHex(it.digest)).join();
    if (lastCheck?.modules !== modules) {
      lastCheck = { modules, problem: problemOf(() => void checkModuleChange(current, next)) };
    }
    return lastCheck.problem;
  });
}

/** A module that is only scheduled must not stop the node, whatever its code throws. */
function problemOf(check: () => string | undefined): string | undefined {
  try {
    return check();
  } catch (error) {
    return error instanceof Error ? error.message : String(error);
  }
}

/** N-376: the value of `ACCEPTED_MODULES` for the modules that this thread runs. */
export function loadedDigests(): string {
  return loadedModules()
    .map((it) => bytesToHex(it.digest))
    .sort()
    .join();
}

const MODULES_WORKER_KEY = "touchmark-modules";

interface ModulesWorkerData {
  readonly modules: readonly ModulePackage[];
  /** The URL of the thread's own code. */
  readonly entry: string;
}

/** N-474: A new thread gets the verified code of this thread's custom modules, and never reads it from disk. */
export function firstFileOf(url: URL): URL {
  const modules = loadedModules();
  if (modules.length === 0) return url;
  setEnvironmentData(MODULES_WORKER_KEY, { modules, entry: url.href } satisfies ModulesWorkerData);
  return new URL("./modules-worker.ts", import.meta.url);
}

function isModulesWorkerData(data: unknown): data is ModulesWorkerData {
  const { modules, entry } = propertiesOf(data);
  return Array.isArray(modules) && typeof entry === "string";
}

/** The data that `firstFileOf` set for this thread. */
export function modulesWorkerData(): ModulesWorkerData {
  const data: unknown = getEnvironmentData(MODULES_WORKER_KEY);
  assert(isModulesWorkerData(data), "the thread was started without its custom modules");
  return data;
}

export const CUSTOM_MODULES: CustomModules = {
  haveChanged: haveModulesChanged,
  load: loadChainModules,
  obstacleTo: moduleObstacle,
  areAcceptedByNextRelease: () => loadedDigests() === (process.env[ACCEPTED_MODULES] ?? ""),
  firstFileOf,
};
