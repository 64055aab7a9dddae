import {
  keyFromRecoveryCode,
  keyFromSeed,
  newKey,
  RECOVERY_CODE_BYTES,
  SEED_BYTES,
} from "@touchmark/client/keys";
import { bytesToHex, hexToBytes, type SecretKey } from "@touchmark/core";
import { command, commands } from "../session/command.ts";
import type { Session } from "../session/session.ts";
import { usageError } from "../terminal/errors.ts";
import { readText } from "../terminal/files.ts";
import { requiredOption } from "../terminal/flags.ts";

interface SaveOptions {
  readonly insecurePlainKeys?: boolean;
}

async function saveKey({ keys, out }: Session, name: string, secret: SecretKey, options: SaveOptions) {
  await keys.write(name, secret, { isPlain: options.insecurePlainKeys === true });
  out.record({ name, publicKey: await keys.publicKey(name), file: keys.path(name) });
}

const PLAIN_FLAG = ["--insecure-plain-keys", "Store the key unencrypted"] as const;

const createCommand = command("key create <name>", {
  summary: "Generate a key",
  examples: ["key create acme"],
  flags: [PLAIN_FLAG],
}).onSession(async (session, name: string, options: SaveOptions) => {
  await saveKey(session, name, newKey(), options);
});

const listCommand = command("key list", {
  summary: "List your keys",
  examples: ["key list"],
  csv: true,
}).onSession(async ({ keys, out }) => {
  const rows = await Promise.all(
    keys.names().map(async (name) => ({ name, publicKey: await keys.publicKey(name) })),
  );
  out.list(["name", "publicKey"], rows, "No keys yet. Create one with `touchmark key create NAME`.");
});

const showCommand = command("key show <name>", {
  summary: "Show a key's public key and file",
  examples: ["key show acme"],
  flags: [["--public", "Print only the public key"]],
}).onSession(async ({ keys, out }, name: string, options: { public?: boolean }) => {
  const publicKey = await keys.publicKey(name);
  if (options.public === true) out.value("publicKey", publicKey);
  else out.record({ name, publicKey, file: keys.path(name) });
});

const importCommand = command("key import <name> <file>", {
  summary: "Import a secret key in hex, or a recovery code, from a file, or - for standard input",
  examples: ["key import acme secret.txt"],
  flags: [PLAIN_FLAG],
}).onSession(async (session, name: string, file: string, options: SaveOptions) => {
  const text = await readText(session.io, file);
  const seed = hexToBytes(text.replaceAll(/[\s-]/g, ""));
  if (seed?.length === RECOVERY_CODE_BYTES) {
    return await saveKey(session, name, keyFromRecoveryCode(text), options);
  }
  if (seed?.length !== SEED_BYTES) {
    throw usageError("invalid secret key", "Expected 64 hex digits, or a recovery code of 32.");
  }
  await saveKey(session, name, keyFromSeed(seed), options);
});

const exportCommand = command("key export <name>", {
  summary: "Print a secret key. Anyone who sees it can sign as you",
  examples: ["key export acme --secret"],
  flags: [requiredOption("--secret", "Confirm that the secret should be printed")],
}).onSession(async ({ keys, out }, name: string) => {
  out.value("secret", bytesToHex((await keys.read(name)).bytes));
});

/** Key management commands. */
export const addKeyCommands = commands(createCommand, listCommand, showCommand, importCommand, exportCommand);
