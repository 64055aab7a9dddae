/** N-476: the checks that a custom module passes before a genesis lists it. */

import { loadModules, ModuleError, type ModulePackage, readModulePackage } from "@touchmark/client/native";
import { CUSTOM_MODULES_MAX, isCustomNumber, MANIFESTS, registry } from "@touchmark/state";
import { Command } from "commander";
import { usageError } from "../terminal/errors.ts";
import { group } from "../terminal/groups.ts";
import { withTransactionFlags } from "./transaction-flags.ts";

/** The nouns and the flags of the loaded custom modules that `program` already uses for something else. */
function conflictsWith(program: Command, builtInManifests: number): readonly string[] {
  const commands = [...group(program, "chain").commands.map((it) => it.name()), "list"];
  const flags = [...withTransactionFlags(new Command()).options.map((it) => it.attributeName()), "help"];
  const nouns = MANIFESTS.slice(builtInManifests).flatMap((it) => Object.keys(it.commands));
  const custom = registry.operations.filter((it) => isCustomNumber(it.number));
  const fields = custom.flatMap((it) => Object.keys(it.fields));
  return [
    ...nouns.filter((it) => commands.includes(it)).map((it) => `the command ${it}`),
    ...fields.filter((it) => flags.includes(it)).map((it) => `a flag for the field ${it}`),
  ];
}

/** Reads and runs the modules of a new channel. A genesis cannot change, so any problem must show now. */
export async function readNewModules(program: Command, sources: readonly string[]): Promise<ModulePackage[]> {
  const packages = sources.map(readModulePackage);
  if (packages.length > CUSTOM_MODULES_MAX || new Set(packages.map((it) => it.name)).size < packages.length)
    throw usageError(
      "invalid --module flags",
      `Pass up to ${CUSTOM_MODULES_MAX} packages with different names.`,
    );
  await loadModules([]);
  const builtInManifests = MANIFESTS.length;
  await loadModules(packages);
  const [conflict] = conflictsWith(program, builtInManifests);
  await loadModules([]);
  if (conflict === undefined) return packages;
  throw new ModuleError("MODULE_INVALID", {
    message: `a module would add ${conflict}, which touchmark already has`,
  });
}
