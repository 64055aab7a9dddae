/** N-1020: keeps this thread's custom modules equal to those that the ledger lists. */
import { getEnvironmentData, setEnvironmentData } from "node:worker_threads";
import {
  checkModuleChange,
  loadedModules,
  loadModules,
  ModuleError,
  readSavedModules,
} from "@touchmark/client/native";
import { assert, bytesToHex, equalBytes, must } from "@touchmark/core";
import { type CustomModuleEntry, type StateView, versionsOf } from "@touchmark/state";
import { NodeError } from "./errors.ts";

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

/** Whether the state lists other modules than this thread runs. */
export function haveModulesChanged(state: StateView): boolean {
  return moduleDirectory() !== undefined && !areLoaded(versionsOf(state).modules);
}

export function loadModulesOf(state: StateView): void {
  if (haveModulesChanged(state)) loadChainModules(versionsOf(state).modules);
}

export function loadChainModules(listed: readonly CustomModuleEntry[]): void {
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

/** N-1021: why this node cannot add the module to those that it runs. Undefined if it can. */
export function moduleObstacle(entry: CustomModuleEntry): string | undefined {
  return problemOf(() => {
    const directory = must(moduleDirectory(), "the directory of the custom modules");
    const next = must(readSavedModules(directory, [entry])[0], "the module");
    const current = loadedModules();
    const modules = [...current, next].map((it) => it.name + bytesToHex(it.digest)).join();
    if (lastCheck?.modules !== modules)
      lastCheck = { modules, problem: problemOf(() => void checkModuleChange(current, next)) };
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
