/** The commands that write and read backup files. */
import { type EncryptionKeyPair, recipientFromText } from "@touchmark/client/files";
import { KeyFileError, readEncryptionKeys } from "@touchmark/client/native";
import { type Command, InvalidArgumentError } from "commander";
import { type Decryption, type Encryption, RECIPIENTS_MAX } from "../backup/archive.ts";
import { createBackup } from "../backup/create.ts";
import { describeRestore } from "../backup/next-steps.ts";
import { restoreHome } from "../backup/restore.ts";
import { importBackup } from "../recovery/import-backup.ts";

/** The part of a run of the program that these commands use. */
interface Run {
  readonly home: string;
  readonly flags: { readonly passphraseFile?: string };
  passphrase(): string | undefined;
  requirePassphrase(): Promise<string>;
  newPassphrase(flags: object): string | undefined;
  usageError(message: string): never;
  print(result: unknown, text?: string): void;
}

interface WriteFlags {
  readonly to: string;
  readonly recipient?: readonly Uint8Array[];
}

interface ReadFlags {
  readonly backup: string;
  readonly identity?: string;
}

interface RestoreFlags extends ReadFlags {
  readonly sha256?: string;
  readonly insecurePlainKeys?: true;
}

const PASS_PASSPHRASE = "Pass --passphrase-file or set TOUCHMARK_PASSPHRASE";
const DIGEST_REQUIRED =
  "--identity needs --sha256, because anyone who knows the public key can forge a backup. Pass the digest that `backup` printed. Take it from your log, not from the file or the backup store.";

function addRecipient(text: string, earlier: readonly Uint8Array[] = []): readonly Uint8Array[] {
  const key = recipientFromText(text);
  if (key === undefined) {
    throw new InvalidArgumentError("Expected a public key from age-keygen, such as age1….");
  }
  if (earlier.length === RECIPIENTS_MAX) {
    throw new InvalidArgumentError(`Name at most ${RECIPIENTS_MAX} recipients.`);
  }
  return [...earlier, key];
}

function parseSha256(text: string): string {
  if (!/^[0-9a-f]{64}$/i.test(text)) throw new InvalidArgumentError("Expected 64 hex digits.");
  return text.toLowerCase();
}

function encryptionOf(run: Run, { recipient }: WriteFlags): Encryption {
  if (recipient !== undefined) return { recipients: recipient };
  const passphrase = run.passphrase() ?? "";
  if (passphrase !== "") return { passphrase };
  return run.usageError(
    `a backup is always encrypted. ${PASS_PASSPHRASE}, or name a public key with --recipient.`,
  );
}

async function identitiesIn(run: Run, path: string): Promise<readonly EncryptionKeyPair[]> {
  const keys = await readEncryptionKeys(path, () => run.requirePassphrase());
  if (keys.length === 0) throw new KeyFileError("KEY_FILE_MISSING", { path });
  return keys;
}

async function loadDecryption(run: Run, { identity }: ReadFlags): Promise<Decryption> {
  return {
    identities: identity === undefined ? [] : await identitiesIn(run, identity),
    passphrase: () =>
      Promise.resolve(run.passphrase() ?? run.usageError(`the backup has a passphrase. ${PASS_PASSPHRASE}.`)),
  };
}

function addWriter(run: Run, command: Command, isExport: boolean): void {
  command
    .requiredOption("--to <path>", "file to create, or a directory in which to create a dated file")
    .option(
      "--recipient <key>",
      "encrypt to this age public key instead of the passphrase (repeatable)",
      addRecipient,
    )
    .action(async (flags: WriteFlags) => {
      const options = { home: run.home, to: flags.to, encryption: encryptionOf(run, flags), isExport };
      const result = await createBackup({ ...options, passphrase: () => run.requirePassphrase() });
      const { backup, height, bytes, sha256 } = result;
      const size = `${(bytes / 1e6).toFixed(1)} MB`;
      run.print(result, `Wrote and verified ${backup} (height ${height}, ${size}).\nSHA-256: ${sha256}`);
    });
}

function withReadFlags(command: Command): Command {
  return command
    .requiredOption("--backup <file>", "backup file")
    .option("--identity <file>", "age identity file, if the backup is encrypted to a recipient");
}

export function addBackupCommands(run: Run, program: Command): void {
  const summary = "write an encrypted backup of a running or stopped node, without its validator key";
  addWriter(run, program.command("backup").description(summary), false);
  withReadFlags(program.command("restore"))
    .description("create a home directory from a backup, with a new validator key")
    .option("--sha256 <digest>", "the digest that `backup` printed (required with --identity)", parseSha256)
    .option("--insecure-plain-keys", "store the keys unencrypted")
    .action(async (flags: RestoreFlags) => {
      if (flags.identity !== undefined && flags.sha256 === undefined) run.usageError(DIGEST_REQUIRED);
      // With --insecure-plain-keys, a passphrase only opens the backup.
      const passphrase = flags.insecurePlainKeys ? undefined : run.newPassphrase(flags);
      const options = { backup: flags.backup, sha256: flags.sha256, home: run.home, passphrase };
      const restored = await restoreHome({ ...options, decryption: await loadDecryption(run, flags) });
      run.print(restored, describeRestore(restored, run.flags.passphraseFile));
    });
}

/** K-5: Moves a chain between operators during a recovery. */
export function addTransferCommands(run: Run, recover: Command): void {
  const summary = "write this node's chain to an encrypted file for other operators, without any key";
  addWriter(run, recover.command("export").description(summary), true);
  withReadFlags(recover.command("import"))
    .description("replace this home's data with an export or a backup, after executing its blocks again")
    .option("--snapshot <file>", "replay from this snapshot if early blocks have been pruned")
    .action(async (flags: ReadFlags & { readonly snapshot?: string }) => {
      const options = { home: run.home, backup: flags.backup, snapshot: flags.snapshot };
      const height = await importBackup({ ...options, decryption: await loadDecryption(run, flags) });
      const next = "Next, run `touchmark node recover quorum`.";
      run.print({ height }, `Imported and verified the blocks up to height ${height}. ${next}`);
    });
}
