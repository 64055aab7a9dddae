/** N-473: Loads the custom modules of a home directory's chain. */
import { existsSync } from "node:fs";
import { loadModules, readSavedModules } from "@touchmark/client/native";
import { fromJson, isRejection } from "@touchmark/core";
import { homePaths, readGenesisJson } from "@touchmark/node/config/home";
import { setModuleDirectory } from "@touchmark/services/ledger/chain-modules";
import { genesisSchema } from "@touchmark/state";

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
