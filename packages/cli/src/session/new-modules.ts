/** N-476: the checks that a custom module passes before a channel runs it. */

import { loadModules, ModuleError, type ModulePackage, readModulePackage } from "@touchmark/client/native";
import { CUSTOM_MODULES_MAX, catalog, isCustomNumber, registry } from "@touchmark/state";
import { Command } from "commander";
import { usageError } from "../terminal/errors.ts";
import { withFlags } from "../terminal/flags.ts";
import { TRANSACTION_FLAGS } from "./transaction-flags.ts";

/** A module's nouns become subcommands of `chain` and of `chain op`, next to these. */
export const CHAIN_COMMANDS = [
  "block",
  "clocks",
  "events",
  "list",
  "op",
  "peers",
  "proof",
  "status",
  "top",
  "tx",
  "validators",
];

/** The nouns and the flags of the loaded custom modules that the CLI already uses for something else. */
function conflictsWith(builtInManifests: number): readonly string[] {
  const flags = [
    ...withFlags(new Command(), TRANSACTION_FLAGS).options.map((it) => it.attributeName()),
    "help",
  ];
  const nouns = catalog.manifests.slice(builtInManifests).flatMap((it) => Object.keys(it.commands));
  const custom = registry.operations.filter((it) => isCustomNumber(it.number));
  const fields = custom.flatMap((it) => Object.keys(it.fields));
  return [
    ...nouns.filter((it) => CHAIN_COMMANDS.includes(it)).map((it) => `the command ${it}`),
    ...fields.filter((it) => flags.includes(it)).map((it) => `a flag for the field ${it}`),
  ];
}

/** Reads and runs the modules of a new channel. A problem must show before a genesis lists them. */
export function readNewModules(sources: readonly string[]): ModulePackage[] {
  const packages = sources.map(readModulePackage);
  if (packages.length > CUSTOM_MODULES_MAX || new Set(packages.map((it) => it.name)).size < packages.length) {
    throw usageError(
      "invalid --module flags",
      `Pass up to ${CUSTOM_MODULES_MAX} packages with different names.`,
    );
  }
  requireFreeCommands(packages);
  return packages;
}

export function requireFreeCommands(packages: readonly ModulePackage[]): void {
  loadModules([]);
  const builtInManifests = catalog.manifests.length;
  loadModules(packages);
  const [conflict] = conflictsWith(builtInManifests);
  loadModules([]);
  if (conflict === undefined) return;
  throw new ModuleError("MODULE_INVALID", {
    message: `a module would add ${conflict}, which touchmark already has`,
  });
}
