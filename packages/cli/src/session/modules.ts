/** N-473: where the CLI keeps a channel's custom modules. Its node has a copy of its own. */
import { existsSync } from "node:fs";
import { join } from "node:path";
import { requireGenesisFormat } from "@touchmark/client";
import {
  loadModules,
  ModuleError,
  type ModulePackage,
  moduleLabel,
  readModulePackage,
  readSavedModules,
  requireListed,
  saveModule,
} from "@touchmark/client/native";
import { fromJson, isRejection, type Json } from "@touchmark/core";
import { type CustomModuleEntry, genesisSchema } from "@touchmark/state";
import { CliError, EXIT, usageError } from "../terminal/errors.ts";
import type { Session } from "./session.ts";

export function modulesOfGenesis(json: Json): readonly CustomModuleEntry[] {
  requireGenesisFormat(json);
  const genesis = fromJson(genesisSchema, json);
  if (isRejection(genesis))
    throw usageError(`invalid genesis: ${genesis}`, "Use an unedited copy of the chain's genesis.");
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
  for (const it of modules) {
    await saveModule(directoryOf(session, channel), it);
    if (existsSync(join(nodeHome, "config"))) await saveModule(nodeModulesDirectory(nodeHome), it);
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

/** Loads the modules of the session's channel, and none without one. */
export async function loadSessionModules(session: Session | undefined): Promise<void> {
  if (session?.channel === undefined) return loadModules([]);
  const { channel, channels } = session;
  const listed = modulesOfGenesis(channels.get(channel).genesis);
  loadModules(readSavedModules(directoryOf(session, channel), listed));
}
