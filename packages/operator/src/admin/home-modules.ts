/** N-473: Loads the custom modules of a home directory's chain. */
import { existsSync, readFileSync } from "node:fs";
import { loadedModules, loadModules, ModuleError, readSavedModules } from "@touchmark/client/native";
import { fromJson, isRejection, list, toJson } from "@touchmark/core";
import { type HomePaths, homePaths, readGenesisJson } from "@touchmark/node/config/home";
import { writePrivateFile } from "@touchmark/node/runtime/durable-file";
import { loadedDigests, setModuleDirectory } from "@touchmark/services/ledger/chain-modules";
import { CUSTOM_MODULES_MAX, customModuleEntry, genesisSchema } from "@touchmark/state";

const moduleList = list(customModuleEntry, 0, CUSTOM_MODULES_MAX);

/** For a command that changes a home without loading its chain. */
export function requireHomeFormat(home: string): void {
  const { genesis } = homePaths(home);
  if (existsSync(genesis)) readGenesisJson(genesis);
}

/**
 * Throws for a home of another format, before a command can change it. A missing or invalid genesis is left to the
 * command, which reports it with more context.
 */
export function loadHomeModules(home: string): void {
  const paths = homePaths(home);
  if (!existsSync(paths.genesis)) return;
  const genesis = fromJson(genesisSchema, readGenesisJson(paths.genesis));
  if (isRejection(genesis)) return;
  setModuleDirectory(genesis.body.channel && paths.modules);
  loadModules(readSavedModules(paths.modules, genesis.body.channel?.modules ?? []));
}

function readIfPresent(path: string): string | undefined {
  return existsSync(path) ? readFileSync(path, "utf8") : undefined;
}

/** N-376: tells a later release which modules to check. It cannot read them from a database that awaits a migration. */
export function recordActiveModules({ activeModules }: HomePaths): void {
  const text = JSON.stringify(toJson(moduleList, loadedModules()));
  if (text !== (readIfPresent(activeModules) ?? "[]")) writePrivateFile(activeModules, text);
}

/**
 * N-376: loads the modules that the node last ran, and returns the digests that this release accepts. After a failure,
 * the node can still run the previous program, which then does not declare that it is ready.
 */
export function acceptActiveModules(home: string, warn: (message: string) => void): string {
  const paths = homePaths(home);
  try {
    const listed = fromJson(moduleList, JSON.parse(readIfPresent(paths.activeModules) ?? "null"));
    if (!isRejection(listed)) loadModules(readSavedModules(paths.modules, listed));
    return loadedDigests();
  } catch (error) {
    if (!(error instanceof ModuleError || error instanceof SyntaxError)) throw error;
    warn(`The next ledger version cannot run this channel's custom modules: ${error.message}`);
    return "";
  }
}
