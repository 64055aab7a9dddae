import { existsSync } from "node:fs";
import { join } from "node:path";
import { recipientToText } from "@touchmark/client/files";
import { addEncryptionKey, encryptionKeyPathOf } from "@touchmark/client/native";
import type { Command } from "commander";
import type { SessionOf } from "../session/session.ts";
import { usageError } from "../terminal/errors.ts";
import { withExample } from "../terminal/flags.ts";
import { group } from "../terminal/groups.ts";

/** N-191: rotation only adds a key to the node's home. The node registers it when it next starts. */
export function addCustodianCommands(program: Command, sessionOf: SessionOf): void {
  const command = group(program, "node custodian")
    .command("rotate")
    .description("Give the node in --home a new encryption key, and keep its earlier ones")
    .action(async (_: object, self: Command) => {
      const session = sessionOf(self);
      const { out } = session;
      const home = session.channel === undefined ? session.home : session.nodeHome;
      const path = encryptionKeyPathOf(join(home, "config", "validator_key.json"));
      if (!existsSync(join(home, "config", "config.toml")))
        throw usageError(`${home} is not the home of a node`, "Pass the node's directory with --home.");
      out.record({ key: recipientToText((await addEncryptionKey(path)).publicKey), file: path });
      out.note("Back up the file. Then restart the node, which registers the new key.");
    });
  withExample(command, "node custodian rotate --home /var/lib/touchmark");
}
