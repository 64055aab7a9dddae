import { keyFromSeed, newKey, SEED_BYTES } from "@touchmark/client/keys";
import { bytesToHex, hexToBytes, type SecretKey } from "@touchmark/core";
import type { Command } from "commander";
import type { Session, SessionOf } from "../session/session.ts";
import { withCsv } from "../terminal/csv.ts";
import { usageError } from "../terminal/errors.ts";
import { readText } from "../terminal/files.ts";
import { requiredOption, withExample } from "../terminal/flags.ts";
import { group } from "../terminal/groups.ts";

interface SaveOptions {
  readonly insecurePlainKeys?: boolean;
}

async function saveKey({ keys, out }: Session, name: string, secret: SecretKey, options: SaveOptions) {
  await keys.write(name, secret, { isPlain: options.insecurePlainKeys === true });
  out.record({ name, publicKey: await keys.publicKey(name), file: keys.path(name) });
}

/** Key management commands. */
export function addKeyCommands(program: Command, sessionOf: SessionOf): void {
  const key = group(program, "key");
  const plain = ["--insecure-plain-keys", "Store the key unencrypted"] as const;

  withExample(key.command("create <name>"), "key create acme")
    .description("Generate a key")
    .option(...plain)
    .action(async (name: string, options: SaveOptions, command: Command) => {
      await saveKey(sessionOf(command), name, newKey(), options);
    });

  withExample(withCsv(key.command("list")), "key list")
    .description("List your keys")
    .action(async (_: object, command: Command) => {
      const { keys, out } = sessionOf(command);
      const rows = await Promise.all(
        keys.names().map(async (name) => ({ name, publicKey: await keys.publicKey(name) })),
      );
      out.list(["name", "publicKey"], rows, "No keys yet. Create one with `touchmark key create NAME`.");
    });

  withExample(key.command("show <name>"), "key show acme")
    .description("Show a key's public key and file")
    .option("--public", "Print only the public key")
    .action(async (name: string, options: { public?: boolean }, command: Command) => {
      const { keys, out } = sessionOf(command);
      const publicKey = await keys.publicKey(name);
      if (options.public === true) out.value("publicKey", publicKey);
      else out.record({ name, publicKey, file: keys.path(name) });
    });

  withExample(key.command("import <name> <file>"), "key import acme secret.txt")
    .description("Import a secret key in hex from a file, or - for standard input")
    .option(...plain)
    .action(async (name: string, file: string, options: SaveOptions, command: Command) => {
      const session = sessionOf(command);
      const text = await readText(session.io, file);
      const seed = hexToBytes(text.trim());
      if (seed?.length !== SEED_BYTES) throw usageError("invalid secret key", "Expected 64 hex digits.");
      await saveKey(session, name, keyFromSeed(seed), options);
    });

  withExample(key.command("export <name>"), "key export acme --secret")
    .description("Print a secret key. Anyone who sees it can sign as you")
    .addOption(requiredOption("--secret", "Confirm that the secret should be printed"))
    .action(async (name: string, _: object, command: Command) => {
      const { keys, out } = sessionOf(command);
      out.value("secret", bytesToHex((await keys.read(name)).bytes));
    });
}
