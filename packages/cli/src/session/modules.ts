/** N-473: where the CLI keeps a channel's custom modules. Its node has a copy of its own. */
import { existsSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { requireGenesisFormat } from "@touchmark/client";
import {
  checkModuleChange,
  isModuleSaved,
  loadedModules,
  loadModules,
  ModuleError,
  type ModulePackage,
  moduleLabel,
  readModulePackage,
  readSavedModules,
  requireListed,
  saveModule,
} from "@touchmark/client/native";
import { equalBytes, fromJson, isRejection, type Json, list, toJson } from "@touchmark/core";
import {
  CUSTOM_MODULES_MAX,
  type CustomModuleEntry,
  customModuleEntry,
  genesisSchema,
  withModule,
} from "@touchmark/state";
import { CliError, EXIT, usageError } from "../terminal/errors.ts";
import { requireFreeCommands } from "./new-modules.ts";
import type { Session } from "./session.ts";

export function modulesOfGenesis(json: Json): readonly CustomModuleEntry[] {
  requireGenesisFormat(json);
  const genesis = fromJson(genesisSchema, json);
  if (isRejection(genesis)) {
    throw usageError(`invalid genesis: ${genesis}`, "Use an unedited copy of the chain's genesis.");
  }
  return genesis.body.channel?.modules ?? [];
}

function directoryOf({ channels }: Session, channel: string): string {
  return join(channels.directoryOf(channel), "modules");
}

export function nodeModulesDirectory(nodeHome: string): string {
  return join(nodeHome, "config", "modules");
}

/** Saves the modules for the CLI, and for the channel's node if its home exists. */
export async function saveChannelModules(
  session: Session,
  channel: string,
  modules: readonly ModulePackage[],
): Promise<void> {
  const nodeHome = session.channels.nodeHomeOf(channel);
  for (const modulePackage of modules) {
    await saveModule(directoryOf(session, channel), modulePackage);
    if (existsSync(join(nodeHome, "config"))) {
      await saveModule(nodeModulesDirectory(nodeHome), modulePackage);
    }
  }
}

const JOIN_ADVICE =
  "Get each package from the channel's creator, review its code, and pass it with --module PACKAGE.";

function withJoinAdvice(error: ModuleError): CliError {
  return new CliError(
    error.code,
    EXIT.usage,
    error.message,
    `None of its code was run. ${JOIN_ADVICE}`,
    error,
  );
}

/** Finds each listed module among the packages in `sources`, or else among those that an earlier join saved. */
export function modulesForJoin(
  session: Session,
  channel: string,
  listed: readonly CustomModuleEntry[],
  sources: readonly string[],
): readonly ModulePackage[] {
  const given = sources.map(readModulePackage);
  try {
    for (const it of given) requireListed(listed, it);
  } catch (cause) {
    throw cause instanceof ModuleError ? withJoinAdvice(cause) : cause;
  }
  const others = listed.filter(({ name }) => !given.some((it) => it.name === name));
  try {
    return [...given, ...readSavedModules(directoryOf(session, channel), others)];
  } catch (cause) {
    throw usageError(
      `the channel ${channel} runs ${others.map(moduleLabel).join(" and ")}`,
      JOIN_ADVICE,
      cause,
    );
  }
}

const selectionSchema = list(customModuleEntry, 0, CUSTOM_MODULES_MAX);

function selectionFile({ channels }: Session, channel: string): string {
  return join(channels.directoryOf(channel), "modules.json");
}

/** N-1022: the ledger's modules at the last `chain status`. Commands are built before the CLI can sign in. */
function selectedModules(session: Session, channel: string): readonly CustomModuleEntry[] {
  const file = selectionFile(session, channel);
  if (!existsSync(file)) return modulesOfGenesis(session.channels.get(channel).genesis);
  try {
    const selected = fromJson(selectionSchema, JSON.parse(readFileSync(file, "utf8")));
    if (!isRejection(selected)) return selected;
    throw new Error(`${selected}`);
  } catch (cause) {
    throw usageError(`cannot read ${file}`, "Delete it, and run `touchmark chain status`.", cause);
  }
}

/** N-1021: runs a package that is new to this channel, to check it against the active ones. */
export async function installChannelModule(
  session: Session,
  channel: string,
  found: ModulePackage,
): Promise<void> {
  const directory = directoryOf(session, channel);
  const selected = selectedModules(session, channel);
  const genesis = modulesOfGenesis(session.channels.get(channel).genesis);
  const isKnown = [...genesis, ...selected].some((it) => equalBytes(it.digest, found.digest));

  if (!isKnown) requireUnmodified([...genesis, ...selected], found);
  if (withModule<CustomModuleEntry>(selected, found).length > CUSTOM_MODULES_MAX) {
    throw usageError(`the channel already runs ${CUSTOM_MODULES_MAX} modules`, "Extend one of them instead.");
  }
  if (!isKnown && !isModuleSaved(directory, found)) {
    const current = readSavedModules(directory, selected);
    checkModuleChange(current, found);
    requireFreeCommands(withModule(current, found));
  }

  await saveChannelModules(session, channel, [found]);
}

function isLoaded({ digest }: CustomModuleEntry): boolean {
  return loadedModules().some((it) => equalBytes(it.digest, digest));
}

/** N-1022: makes later commands use the active modules, if all of them are installed. */
export function selectModules(session: Session, active: readonly CustomModuleEntry[]): void {
  const { channel } = session;
  if (channel === undefined || active.every(isLoaded)) return;
  const directory = directoryOf(session, channel);
  if (!active.every((it) => isModuleSaved(directory, it))) return;
  // The list is not proven, and one that cannot be loaded would break every later command.
  loadModules(readSavedModules(directory, active));
  writeFileSync(selectionFile(session, channel), JSON.stringify(toJson(selectionSchema, active)));
}

/** N-1022: other code would show the signer the description of other rules than those that apply. */
export function requireActiveModules(active: readonly CustomModuleEntry[]): void {
  const changed = active.filter((it) => !isLoaded(it));
  if (changed.length === 0) return;
  throw new CliError(
    "MODULE_CHANGED",
    EXIT.usage,
    `the channel now runs ${changed.map(moduleLabel).join(" and ")}, so nothing new was signed`,
    "Review and install each package with `touchmark channel module install PACKAGE`, unless you already have. Then run `touchmark chain status` to switch to it.",
  );
}

/** Throws for other code under a known name and version. */
export function requireUnmodified(known: readonly CustomModuleEntry[], found: ModulePackage): void {
  const same = known.filter((it) => moduleLabel(it) === moduleLabel(found));
  if (same.length > 0) requireListed(same, found);
}

/** Loads the modules of the session's channel, and none without one. */
export function loadSessionModules(session: Session | undefined): void {
  if (session?.channel === undefined) {
    loadModules([]);
  } else {
    loadModules(
      readSavedModules(directoryOf(session, session.channel), selectedModules(session, session.channel)),
    );
  }
}
