import { existsSync } from "node:fs";
import { join } from "node:path";
import { newEncryptionKeyPair, recipientToText } from "@touchmark/client/files";
import { addEncryptionKey, encryptionKeyPathOf } from "@touchmark/client/native";
import { command } from "../session/command.ts";
import { usageError } from "../terminal/errors.ts";

/** N-191: rotation only adds a key to the node's home. The node registers it when it next starts. */
export const addCustodianCommands = command("node custodian rotate", {
  summary: "Give the node in --home a new encryption key, and keep its earlier ones",
  examples: ["node custodian rotate --home /var/lib/touchmark"],
}).onSession(async (session) => {
  const { out } = session;
  const home = session.channel === undefined ? session.home : session.nodeHome;
  const keyFile = join(home, "config", "validator_key.json");
  const path = encryptionKeyPathOf(keyFile);
  if (!existsSync(join(home, "config", "config.toml"))) {
    throw usageError(`${home} is not the home of a node`, "Pass the node's directory with --home.");
  }
  const passphrase = await session.keys.custodianPassphrase(keyFile);
  const { publicKey } = await addEncryptionKey(path, newEncryptionKeyPair(), passphrase);
  out.record({ key: recipientToText(publicKey), file: path });
  out.note("Restart the node, which registers the new key. Then make a new backup.");
});
