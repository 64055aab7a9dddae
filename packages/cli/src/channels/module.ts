/** N-473: the `module` commands. */

import { existsSync } from "node:fs";
import { join } from "node:path";
import { type ModulePackage, readModulePackage, requireListed, saveModule } from "@touchmark/client/native";
import { bytesToHex } from "@touchmark/core";
import type { Command } from "commander";
import { modulesOfGenesis, nodeModulesDirectory, saveChannelModules } from "../session/modules.ts";
import type { Session, SessionOf } from "../session/session.ts";
import { usageError } from "../terminal/errors.ts";
import { readJson } from "../terminal/files.ts";
import { withExample } from "../terminal/flags.ts";
import { group } from "../terminal/groups.ts";

function fieldsOf({ name, version, digest }: ModulePackage) {
  return { name, version, digest: bytesToHex(digest) };
}

async function install(session: Session, found: ModulePackage): Promise<void> {
  const { channel, channels, root, io } = session;
  if (channel !== undefined) {
    requireListed(modulesOfGenesis(channels.get(channel).genesis), found);
    return await saveChannelModules(session, channel, [found]);
  }
  const genesis = join(root, "config", "genesis.json");
  if (!existsSync(genesis))
    throw usageError("no channel given", "Pass --channel NAME, or --home with the home of a channel's node.");
  requireListed(modulesOfGenesis(await readJson(io, genesis)), found);
  await saveModule(nodeModulesDirectory(root), found);
}

export function addModuleCommands(program: Command, sessionOf: SessionOf): void {
  const noun = group(program, "channel")
    .command("module")
    .description("Inspect and install the custom modules of a channel");
  const digest = noun
    .command("digest <package>")
    .summary("Print the name, version and digest of a module, without running it")
    .description(
      "Print the name, version and digest of a module, without running it. The package is an npm tarball, a directory or the name of an installed package.",
    )
    .action((source: string, _: object, command: Command) =>
      sessionOf(command).out.record(fieldsOf(readModulePackage(source))),
    );
  withExample(digest, "channel module digest touchmark-tool-lending-1.0.0.tgz");
  const installCommand = noun
    .command("install <package>")
    .summary("Install a module that the channel's genesis lists")
    .description(
      "Install a module that the genesis lists, for the CLI and the node of --channel, or for the node in --home. `channel join` does this for you.",
    )
    .action(async (source: string, _: object, command: Command) => {
      const [session, found] = [sessionOf(command), readModulePackage(source)];
      await install(session, found);
      session.out.record(fieldsOf(found));
    });
  withExample(installCommand, "channel module install touchmark-tool-lending-1.0.0.tgz --channel supply");
}
