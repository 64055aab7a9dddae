/** N-473: the `module` commands. */

import { existsSync } from "node:fs";
import { join } from "node:path";
import { type ModulePackage, readModulePackage, saveModule } from "@touchmark/client/native";
import { bytesToHex } from "@touchmark/core";
import { command, commands } from "../../session/command.ts";
import {
  installChannelModule,
  modulesOfGenesis,
  nodeModulesDirectory,
  requireUnmodified,
} from "../../session/modules.ts";
import type { Session } from "../../session/session.ts";
import { usageError } from "../../terminal/errors.ts";
import { readJson } from "../../terminal/files.ts";

function fieldsOf({ name, version, digest }: ModulePackage) {
  return { name, version, digest: bytesToHex(digest), reference: `${name}@${version}:${bytesToHex(digest)}` };
}

async function install(session: Session, found: ModulePackage): Promise<void> {
  const { channel, root, io } = session;
  if (channel !== undefined) return await installChannelModule(session, channel, found);
  const genesis = join(root, "config", "genesis.json");
  if (!existsSync(genesis)) {
    throw usageError("no channel given", "Pass --channel NAME, or --home with the home of a channel's node.");
  }
  requireUnmodified(modulesOfGenesis(await readJson(io, genesis)), found);
  await saveModule(nodeModulesDirectory(root), found);
}

const digestCommand = command("channel module digest <package>", {
  summary: "Print the name, version and digest of a module, without running it",
  details: "The package is an npm tarball, a directory or the name of an installed package.",
  examples: ["channel module digest touchmark-tool-lending-1.0.0.tgz"],
}).onSession((session, source: string) => session.out.record(fieldsOf(readModulePackage(source))));

const installCommand = command("channel module install <package>", {
  summary: "Install a module that the channel runs, or will run after a vote",
  details:
    "It is installed for the CLI and the node of --channel, or for the node in --home. With --channel, it runs the code to check that it is compatible, so review the package first. A running node needs no restart. After the module has started, `touchmark chain status` switches the CLI to it.",
  examples: ["channel module install touchmark-tool-lending-1.0.0.tgz --channel supply"],
}).onSession(async (session, source: string) => {
  const found = readModulePackage(source);
  await install(session, found);
  session.out.record(fieldsOf(found));
});

export const addModuleCommands = commands(digestCommand, installCommand);
